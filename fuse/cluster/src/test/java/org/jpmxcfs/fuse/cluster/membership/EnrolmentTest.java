package org.jpmxcfs.fuse.cluster.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.cluster.stopped.NewCluster;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.files.Leaderless;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.LinkAddress;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Member.Kind;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.Sha256;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.Logged;
import org.jpmxcfs.transport.corosync.conf.ConfiguredCluster;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.pki.Authority;
import org.jpmxcfs.transport.pki.Certificates;
import org.jpmxcfs.transport.pki.Keys;
import org.jpmxcfs.transport.pki.Pem;
import org.jpmxcfs.transport.raft.node.LinkIdentity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

@Tag("slow")
class EnrolmentTest {
    /** The lock that Proxmox\'s tools take, too. */
    private static final String CONF_LOCK = "priv/lock/file-corosync_conf";

    private static final Instant NOW = Instant.parse("2026-11-22T12:00:00Z");
    private static final InstantSource CLOCK = InstantSource.fixed(NOW);
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir Path dir;
    private StoppedNode node;
    private SharedFiles files;
    private ClusterIdentity founder;
    private Set<Integer> usedIds = Set.of(0, 1);

    @BeforeEach
    void found() throws Exception {
        node = StoppedNode.open(new DataDirectory(dir), System.err::println);
        files = node.files();
        founder =
                NewCluster.inTree(
                        files,
                        new ClusterAuthority(files, CLOCK),
                        "home",
                        new Member(1, "node1", "10.0.0.1", 5410, true),
                        List.of(),
                        false);
    }

    @AfterEach
    void close() throws Exception {
        node.close();
    }

    @Test
    void shouldMakeAnInvitedNodeAMember() throws Exception {
        // given
        Token token = Token.parse(invite("node2").toText());

        // when
        ClusterIdentity joined =
                joining(desk(CLOCK), CLOCK).join(token, 0, Optional.of("10.0.0.2"), 6000);

        // then
        assertEquals("home", joined.clusterName());
        assertEquals(founder.link().clusterId(), joined.link().clusterId());
        assertEquals(founder.link().authority(), joined.link().authority());
        assertEquals("node2", Certificates.commonName(joined.link().certificate()));
        assertTrue(Keys.belong(joined.link().key(), joined.link().certificate()));
        assertEquals(
                List.of(
                        new Member(1, "node1", "10.0.0.1", 5410, true),
                        new Member(2, "node2", "10.0.0.2", 6000, true)),
                membership().read().members());
        assertEquals(2, membership().read().configVersion());
        assertEquals(null, node.tree().find(CONF_LOCK));
    }

    @Test
    void shouldAddAWitnessThatProxmoxDoesNotSee() throws Exception {
        // given
        String before = new String(membership().read().toBytes(), StandardCharsets.US_ASCII);
        Token token = invite("pi", Kind.WITNESS);
        Token ofOlderVersion =
                new Token(
                        "pi",
                        token.address(),
                        token.port(),
                        token.authority(),
                        token.secret(),
                        null,
                        null);

        // when
        assertRefused("install the version that the cluster runs", () -> join(ofOlderVersion));
        ClusterIdentity witness = join(token);
        ClusterIdentity standby =
                joining(desk(CLOCK), CLOCK)
                        .join(invite("office", Kind.STANDBY), 0, Optional.of("10.0.0.8"), 5410);

        // then
        assertEquals(Kind.WITNESS, witness.kind());
        assertEquals(Kind.STANDBY, standby.kind());
        assertEquals(
                List.of(
                        new Member(1, "node1", "10.0.0.1", 5410, true),
                        new Member(1000, "pi", "192.0.2.7", 5410, true, Kind.WITNESS),
                        new Member(1001, "office", "10.0.0.8", 5410, false, Kind.STANDBY)),
                membership().read().members());
        assertEquals(
                List.of("node1"),
                ConfiguredCluster.read(membership().read().toBytes()).nodes().stream()
                        .map(ConfiguredCluster.Node::name)
                        .toList());
        assertRefused("a witness already", () -> join(invite("pi2", Kind.WITNESS)));

        // when
        membership().remove("pi");
        membership().remove("office");

        // then
        assertEquals(
                before.replace("config_version: 1", "config_version: 5"),
                new String(membership().read().toBytes(), StandardCharsets.US_ASCII));
    }

    @Test
    void shouldTakeTheAddressThatTheNodeComesFrom() throws Exception {
        // when
        ClusterIdentity joined =
                joining(desk(CLOCK), CLOCK).join(invite("node2"), 9, Optional.empty(), 5410);

        // then
        assertEquals("192.0.2.7", joined.address());
        assertEquals(
                new Member(9, "node2", "192.0.2.7", 5410, true),
                membership().read().member("node2").orElseThrow());
    }

    @Test
    void shouldRefuseATokenThatWasUsed() throws Exception {
        // given
        Token token = invite("node2");
        join(token);
        membership().change(conf -> conf.withoutNode("node2"));

        // when / then
        assertRefused(
                "this token is not valid for node node2: the node has no open invitation, and each token works only once; make a new token on a member with 'jpmxcfs cluster invite node2'",
                () -> join(token));
    }

    @Test
    void shouldRefuseAWrongToken() throws Exception {
        // given
        Token good = invite("node2");
        Token wrong =
                new Token(
                        "node2",
                        good.address(),
                        good.port(),
                        good.authority(),
                        new byte[Invitations.SECRET_BYTES],
                        null,
                        null);

        // when / then
        assertRefused("not belong to the node's newest invitation", () -> join(wrong));
        assertRefused(
                "not valid for node node3",
                () ->
                        join(
                                new Token(
                                        "node3",
                                        good.address(),
                                        good.port(),
                                        good.authority(),
                                        good.secret(),
                                        null,
                                        null)));
        join(good);
    }

    @Test
    void shouldRefuseATokenThatHasExpired() throws Exception {
        // given
        InstantSource later = InstantSource.fixed(NOW.plus(HOUR));
        Token token = invite("node2");

        // when / then
        assertRefused(
                "this token expired at 2026-11-22T13:00:00Z; make a new token on a member with 'jpmxcfs cluster invite node2'",
                () -> joining(desk(later), later).join(token, 0, Optional.empty(), 5410));
    }

    @Test
    void shouldKeepOnlyAHashOfANewSecretForEachInvitation() throws Exception {
        // given
        Token earlier = invite("node2");

        // when
        Token token = invite("node2");

        // then
        String stored = Names.ofBytes(files.read(Invitations.DIRECTORY + "/node2").orElseThrow());
        assertTrue(stored.contains(HexFormat.of().formatHex(Sha256.of(token.secret()))), stored);
        assertFalse(stored.contains(HexFormat.of().formatHex(token.secret())), stored);
        assertRefused("not belong to the node's newest invitation", () -> join(earlier));
        for (String damaged : List.of("{}", "{\"secretSha256\":\"\"}")) {
            files.replace(Invitations.DIRECTORY + "/node2", Names.toBytes(damaged));
            assertRefused("no open invitation", () -> join(token));
        }
    }

    @Test
    void shouldRefuseAnInvitationThatEndsDuringTheJoin() throws Exception {
        // given
        Token token = invite("node2");
        Supplier<Set<Integer>> ending =
                () -> {
                    node.sequencer()
                            .submit(
                                    new Mutation.Delete(
                                            Location.of(Invitations.DIRECTORY + "/node2")));
                    return usedIds;
                };
        MemberEnrolment desk =
                new MemberEnrolment(files, ending, founder.link(), CLOCK, Runnable::run);

        // when / then
        assertRefused(
                "has just been used",
                () -> joining(desk, CLOCK).join(token, 0, Optional.empty(), 5410));
        assertEquals(1, membership().read().members().size());
    }

    @Test
    void shouldEndTheInvitationOfANodeThatIsRemoved() throws Exception {
        // given
        join(invite("node2"));
        Token token = invite("node2");

        // when
        membership().remove("node2");

        // then
        assertRefused("no open invitation", () -> join(token));
    }

    /** Only the joining node compares the CA with that of its token, and it need not. */
    @Test
    void shouldRecoverWithNoKeyAndNoInvitationOfTheLostCluster() throws Exception {
        // given
        Token token = invite("node2");
        LinkIdentity lost = founder.link();
        Member self = membership().read().members().get(0);

        // when
        founder =
                NewCluster.inTree(
                        files, new ClusterAuthority(files, CLOCK), "home", self, List.of(), true);

        // then
        LinkIdentity link = founder.link();
        assertNotEquals(lost.clusterId(), link.clusterId());
        assertFalse(Certificates.isIssuedBy(lost.certificate(), link.authority()));
        assertNotEquals(lost.key(), link.key());
        assertRefused("no open invitation", () -> join(token));
    }

    @Test
    void shouldRefuseOnlyTheGuestIdsThatAnotherNodeHas() throws Exception {
        // given
        for (String guest : List.of("node1/qemu-server/100.conf", "node2/qemu-server/101.conf")) {
            files.makeDirectoriesAbove("nodes/" + guest);
            files.replace("nodes/" + guest, new byte[0]);
        }
        ClusterJoin join = new ClusterJoin(invite("node2"), 5410);
        byte[] request = join.request(0, List.of(), List.of(100L, 101L, 102L), CLOCK.millis());

        // when
        byte[] answer =
                desk(CLOCK)
                        .answer(request, InetAddress.getLoopbackAddress())
                        .toCompletableFuture()
                        .join();

        // then
        assertEquals(
                List.of(100L),
                assertThrows(ClusterJoin.TakenIdsException.class, () -> join.identity(answer))
                        .taken);
    }

    @Test
    void shouldAdmitNobodyAndCallNobodyRemovedAfterAnInternalError() throws Exception {
        Token token = invite("node2");
        usedIds = null;

        assertRefused("an internal error on node1 (NullPointerException)", () -> join(token));
        assertFalse(desk(CLOCK).hasLeft(7));
    }

    @Test
    void shouldAcceptAClockThatIsOffByFiveMinutes() throws Exception {
        InstantSource ahead = InstantSource.fixed(NOW.plus(Duration.ofMinutes(5)));

        joining(desk(CLOCK), ahead).join(invite("node2"), 0, Optional.empty(), 5410);

        assertEquals(2, membership().read().members().size());
    }

    @Test
    void shouldRefuseARequestWithoutTheListOfItsGuests() throws Exception {
        // given
        ClusterJoin join = new ClusterJoin(invite("node2"), 5410);
        byte[] request = join.request(0, List.of(), null, CLOCK.millis());

        // when
        byte[] answer =
                desk(CLOCK)
                        .answer(request, InetAddress.getLoopbackAddress())
                        .toCompletableFuture()
                        .join();

        // then
        assertRefused("cannot read the join request", () -> join.identity(answer));
        assertEquals(1, membership().read().members().size());
    }

    @Test
    void shouldKeepTheKeyOfTheAuthorityBelowPriv() throws Exception {
        String key = Names.ofBytes(files.read("priv/jpmxcfs/ca.key").orElseThrow());

        assertTrue(Keys.belong(Pem.privateKey("ca.key", key), founder.link().authority()));
    }

    @Test
    void shouldMakeANewKeyForEachJoinAndEachServer() throws Exception {
        Token token = invite("node2");
        ClusterAuthority authority = new ClusterAuthority(files, CLOCK);

        assertNotEquals(
                new ClusterJoin(token, 5410).keys().getPublic(),
                new ClusterJoin(token, 5410).keys().getPublic());
        assertFalse(
                Arrays.equals(authority.certify("node1").key(), authority.certify("node1").key()));
    }

    /** A name becomes a path in the tree, and the other fields become text in corosync.conf. */
    @Test
    void shouldRefuseEachMalformedFieldOfAnInvitedNode() throws Exception {
        // given
        Token token = invite("node2");
        ObjectNode good =
                (ObjectNode)
                        StatusJson.parse(
                                new ClusterJoin(token, 5410)
                                        .request(0, List.of(), List.of(), CLOCK.millis()));
        String lines = "10.0.0.2\n}";
        ObjectNode further = good.deepCopy();
        further.putArray("furtherAddresses").add("10.1.0.2").add(lines);

        // when / then
        assertRefusal("the name of", good.deepCopy().put("node", "../ca.key"));
        assertRefusal("the --address of", good.deepCopy().put("address", lines));
        assertRefusal("the --address of", further);
        assertRefusal("the --port of", good.deepCopy().put("port", 0));
        assertRefusal("the --port of", good.deepCopy().put("port", 65_536));
        assertRefusal("the --id of", good.deepCopy().put("nodeId", -1));
        assertRefusal("the --id of", good.deepCopy().put("nodeId", Limits.U32_MAX + 1));
        assertRefusal("cannot read the join request", good.deepCopy().put("version", 2));
        for (String field : List.of("node", "secret", "publicKey")) {
            assertRefusal("cannot read the join request", good.deepCopy().putNull(field));
        }
        joining(desk(CLOCK), CLOCK).join(token, Limits.U32_MAX, Optional.empty(), 65_535);
    }

    @Test
    void shouldNotGiveTheIdOfAMemberThatHasChangedNothingYet() throws Exception {
        join(invite("node2"));
        Token token = invite("node3");

        assertRefused(
                "node id 2 has been given",
                () -> joining(desk(CLOCK), CLOCK).join(token, 2, Optional.empty(), 6000));
    }

    @Test
    void shouldLogOneRefusalASecond() throws Exception {
        // given
        MemberEnrolment desk = desk(InstantSource.fixed(NOW.plusSeconds(7)));
        try (Logged log = Logged.withInfoBy(MemberEnrolment.class)) {
            // when
            for (int i = 0; i < 3; i++) {
                assertNotNull(answerOf(desk, new byte[1]).get("refusal"));
            }

            // then
            assertEquals(1, log.messages().size(), log.messages()::toString);
        }
    }

    @Test
    void shouldTakeOnlyACertificateOfItsAuthorityForItsKeyAndName() throws Exception {
        // given
        ClusterJoin join = new ClusterJoin(invite("node2"), 5410);
        ObjectNode good =
                answerOf(desk(CLOCK), join.request(0, List.of(), List.of(), CLOCK.millis()));
        Authority own = new ClusterAuthority(files, CLOCK).load();
        Authority other = Authority.create("home", new SecureRandom(), CLOCK);
        PublicKey key = join.keys().getPublic();
        List<ObjectNode> wrong = new ArrayList<>();
        for (X509Certificate certificate :
                List.of(
                        other.issue("node2", key, 1, CLOCK),
                        own.issue("node3", key, 1, CLOCK),
                        own.issue("node2", other.certificate().getPublicKey(), 1, CLOCK))) {
            wrong.add(good.deepCopy().put("certificate", Pem.of(certificate)));
        }
        wrong.add(good.deepCopy().putNull("clusterId"));
        wrong.add(good.deepCopy().put("nodeId", 0));
        wrong.add(good.deepCopy().put("nodeId", Limits.U32_MAX + 1));

        // when / then
        assertEquals(2, join.identity(StatusJson.bytes(good)).link().nodeId());
        for (ObjectNode answer : wrong) {
            assertRefused("cannot read the answer", () -> join.identity(StatusJson.bytes(answer)));
        }
        assertRefused(
                "the join: one two",
                () -> join.identity(StatusJson.bytes(good.put("refusal", "one\n\033two"))));
    }

    private void assertRefusal(String part, ObjectNode request) throws IOException {
        ObjectNode answer = answerOf(desk(CLOCK), StatusJson.bytes(request));
        assertTrue(answer.path("refusal").asString().contains(part), answer::toString);
    }

    private static ObjectNode answerOf(MemberEnrolment desk, byte[] request) throws IOException {
        return (ObjectNode)
                StatusJson.parse(
                        desk.answer(request, InetAddress.getLoopbackAddress())
                                .toCompletableFuture()
                                .join());
    }

    @Test
    void shouldRefuseAClockThatIsOffByAnHour() throws Exception {
        // given
        Token token = invite("node2");
        InstantSource ahead = InstantSource.fixed(NOW.plus(HOUR));
        InstantSource behind = InstantSource.fixed(NOW.minus(HOUR));

        // when / then
        assertRefused(
                "the clock of node2 is 60 min ahead of that of node1; correct the time, for instance"
                        + " with timedatectl, and join again",
                () -> joining(desk(CLOCK), ahead).join(token, 0, Optional.empty(), 5410));
        assertRefused(
                "the clock of node2 is 60 min behind that of node1",
                () -> joining(desk(CLOCK), behind).join(token, 0, Optional.empty(), 5410));
        join(token);
    }

    @Test
    void shouldRefuseWhatIsTakenAndLeaveTheTokenGood() throws Exception {
        // given
        Token taken = invite("node1");
        Token token = invite("node2");

        // when / then
        assertRefused("cluster home has a node node1 already", () -> join(taken));
        assertRefused(
                "node id 1 has been given to another node of cluster home",
                () -> joining(desk(CLOCK), CLOCK).join(token, 1, Optional.empty(), 5410));
        assertRefused(
                "address 10.0.0.1 with port 5410 is already used by node1 in cluster home",
                () -> joining(desk(CLOCK), CLOCK).join(token, 0, Optional.of("10.0.0.1"), 5410));
        join(token);
    }

    @Test
    void shouldNotGiveTheIdOfARemovedNodeAgain() throws Exception {
        // given
        join(invite("node2"));
        usedIds = Set.of(0, 1, 2);
        assertFalse(desk(CLOCK).hasLeft(2));
        membership().change(conf -> conf.withoutNode("node2"));

        // when
        Token token = invite("node2");

        // then
        assertTrue(desk(CLOCK).hasLeft(2));
        assertFalse(desk(CLOCK).hasLeft(3), "nothing is known of it");
        assertRefused(
                "node id 2 has been given to another node of cluster home, and ids are never reused",
                () -> joining(desk(CLOCK), CLOCK).join(token, 2, Optional.empty(), 5410));
        assertEquals(3, join(token).link().nodeId());
    }

    @Test
    void shouldUseATokenOnceWhenManyTryAtTheSameTime() throws Exception {
        // given
        Token token = invite("node2");
        ExecutorService threads = Executors.newFixedThreadPool(4);
        List<Future<ClusterIdentity>> tries = new ArrayList<>();

        // when
        for (int i = 0; i < 4; i++) {
            String address = "10.0.1." + i;
            tries.add(
                    threads.submit(() ->
                            joining(desk(CLOCK), CLOCK)
                                    .join(token, 0, Optional.of(address), 5410)));
        }
        threads.shutdown();
        assertTrue(threads.awaitTermination(10, TimeUnit.MINUTES));

        // then
        int joined = 0;
        for (Future<ClusterIdentity> tried : tries) {
            try {
                tried.get();
                joined++;
            } catch (ExecutionException refused) {
                assertEquals(UserException.class, refused.getCause().getClass());
            }
        }
        assertEquals(1, joined);
        assertEquals(2, membership().read().members().size());
    }

    @Test
    void shouldSayThatThereIsNoQuorum() throws Exception {
        // given
        Token token = invite("node2");
        SharedFiles readOnly =
                new SequencedFiles(node::tree, new Leaderless(node.sequencer(), change -> false));
        MemberEnrolment desk =
                new MemberEnrolment(readOnly, Set::of, founder.link(), CLOCK, Runnable::run);

        // when / then
        assertRefused(
                "there is no quorum: start more nodes of the cluster, then try it again",
                () -> joining(desk, CLOCK).join(token, 0, Optional.empty(), 5410));
    }

    @Test
    void shouldTellACallerToComeBackWhenThereAreTooMany() {
        // given
        MemberEnrolment busy =
                new MemberEnrolment(
                        files,
                        Set::of,
                        founder.link(),
                        CLOCK,
                        task -> {
                            throw new RejectedExecutionException();
                        });

        // when / then
        assertRefused(
                "node1 is busy",
                () -> joining(busy, CLOCK).join(invite("node2"), 0, Optional.empty(), 5410));
    }

    @Test
    void shouldAdmitTheSixtyFourthMemberAndRefuseTheNext() throws Exception {
        // given
        growTo(63);

        // when
        join(invite("node64"));

        // then
        assertRefused("has 64 members, which is the maximum", () -> join(invite("node65")));
    }

    private void growTo(int count) throws IOException {
        CorosyncConf conf = new MembershipFile(files).read();
        for (int id = 2; id <= count; id++) {
            conf = conf.withNode(new Member(id, "n" + id, "10.0.0." + id, 5410, true));
        }
        files.replace(CorosyncConf.PATH, conf.toBytes());
    }

    @Test
    void shouldAnswerAnyBytesWithARefusal() throws Exception {
        // given
        long seed = TestSeed.get();
        Random bytes = new Random(seed);
        byte[] good =
                StatusJson.bytes(
                        new ClusterJoin.Request(
                                1,
                                "node2",
                                0,
                                new byte[24],
                                0,
                                null,
                                null,
                                5410,
                                new byte[91],
                                List.of(100L),
                                null,
                                64));
        long before = node.lastIndex();

        for (int i = 0; i < 3_000; i++) {
            // when
            byte[] request = i % 2 == 0 ? good.clone() : new byte[bytes.nextInt(200)];
            if (i % 2 == 0) {
                request[bytes.nextInt(request.length)] = (byte) bytes.nextInt();
            } else {
                bytes.nextBytes(request);
            }
            byte[] answer =
                    desk(CLOCK)
                            .answer(request, InetAddress.getLoopbackAddress())
                            .toCompletableFuture()
                            .get(10, TimeUnit.MINUTES);

            // then
            assertTrue(
                    StatusJson.read(answer, ClusterJoin.Answer.class).refusal() != null,
                    "seed " + seed);
        }
        assertEquals(before, node.lastIndex(), "seed " + seed);
    }

    @Test
    void shouldRefuseAnAnswerOfAnotherCluster() throws Exception {
        // given
        Token token = invite("node2");
        Token otherCluster =
                new Token(
                        "node2",
                        token.address(),
                        token.port(),
                        new byte[32],
                        token.secret(),
                        null,
                        null);

        // when / then
        assertRefused("cannot read the answer", () -> join(otherCluster));
        assertRefused(
                "cannot read the answer", () -> new ClusterJoin(token, 5410).identity(new byte[9]));
    }

    @Test
    void shouldWaitForTheLockOfAnother() throws Exception {
        // given
        files.makeDirectory("priv/lock");
        assertTrue(files.makeDirectory(CONF_LOCK));
        List<Long> pauses = new ArrayList<>();
        MembershipFile patient =
                new MembershipFile(
                        files,
                        nanos -> {
                            pauses.add(nanos);
                            if (pauses.size() == 3) {
                                node.sequencer()
                                        .submit(new Mutation.Delete(Location.of(CONF_LOCK)));
                            }
                        });
        MembershipFile unlucky = new MembershipFile(files, nanos -> {});

        // when
        patient.change(conf -> conf.withNode(new Member(5, "node5", "10.0.0.5", 5410, true)));
        files.makeDirectory(CONF_LOCK);

        // then
        assertEquals(3, pauses.size());
        assertRefused("is being changed by somebody else", () -> unlucky.change(conf -> conf));
    }

    @Test
    void shouldTakeAnAddressForEachLinkOfTheCluster() throws Exception {
        // given
        List<String> both = List.of("10.0.0.2", "10.1.0.2");
        Token token = invite("node2");
        assertRefused("no link for 10.1.0.2", () -> joinAt(token, both));
        membership().change(conf -> conf.withAddresses(Map.of("node1", Map.of(1, "10.1.0.1"))));

        // when
        Optional<String> ofBoth = joinAt(token, both);
        Optional<String> ofOne = joinAt(invite("node3"), List.of("10.0.0.3"));

        // then
        assertEquals(
                both, membership().read().links().of(2).stream().map(LinkAddress::host).toList());
        assertEquals(Optional.empty(), ofBoth);
        assertTrue(ofOne.orElseThrow().contains("the cluster has 2 links"), ofOne::toString);
    }

    /** Returns the warning about links. */
    private Optional<String> joinAt(Token token, List<String> addresses) throws IOException {
        ClusterJoin join = new ClusterJoin(token, 5410);
        byte[] answer =
                desk(CLOCK)
                        .answer(
                                join.request(0, addresses, List.of(), CLOCK.millis()),
                                InetAddress.getLoopbackAddress())
                        .toCompletableFuture()
                        .join();
        join.identity(answer);
        return ClusterJoin.linkWarning(answer, addresses.size());
    }

    private MembershipFile membership() {
        return new MembershipFile(files);
    }

    private Token invite(String name) throws IOException {
        return invite(name, null);
    }

    private Token invite(String name, Kind kind) throws IOException {
        byte[] secret = new Invitations(files, CLOCK).open(name, kind, HOUR);
        byte[] authority = Certificates.fingerprint(founder.link().authority());
        return new Token(name, "10.0.0.1", 5410, authority, secret, kind, null);
    }

    private MemberEnrolment desk(InstantSource clock) {
        return new MemberEnrolment(files, () -> usedIds, founder.link(), clock, Runnable::run);
    }

    private ClusterIdentity join(Token token) throws IOException {
        return joining(desk(CLOCK), CLOCK).join(token, 0, Optional.empty(), 5410);
    }

    private static Joining joining(MemberEnrolment desk, InstantSource clock) {
        return new Joining(desk, clock);
    }

    /** A new node, with its clock, that reaches this member. */
    private record Joining(MemberEnrolment desk, InstantSource clock) {
        ClusterIdentity join(Token token, long id, Optional<String> address, int port)
                throws IOException {
            ClusterJoin join = new ClusterJoin(token, port);
            byte[] request = join.request(id, address.stream().toList(), List.of(), clock.millis());
            return join.identity(
                    desk.answer(request, InetAddress.getByName("192.0.2.7"))
                            .toCompletableFuture()
                            .join());
        }
    }

    private interface Attempt {
        Object make() throws IOException;
    }

    private static void assertRefused(String part, Attempt attempt) {
        String message = assertThrows(UserException.class, attempt::make).getMessage();
        assertTrue(message.contains(part), message);
        assertEquals(1, message.lines().count(), message);
    }
}
