package org.jpmxcfs.fuse.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.jpmxcfs.fuse.cli.CommandRun.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cluster.adoption.AdoptionTask;
import org.jpmxcfs.fuse.cluster.adoption.FormerTree;
import org.jpmxcfs.fuse.cluster.membership.ClusterAuthority;
import org.jpmxcfs.fuse.cluster.membership.ClusterFiles;
import org.jpmxcfs.fuse.cluster.membership.ClusterIdentity;
import org.jpmxcfs.fuse.cluster.membership.Invitations;
import org.jpmxcfs.fuse.cluster.membership.MemberEnrolment;
import org.jpmxcfs.fuse.cluster.membership.StoredMember;
import org.jpmxcfs.fuse.cluster.membership.Token;
import org.jpmxcfs.fuse.cluster.separation.NodeSeparation;
import org.jpmxcfs.fuse.data.BootId;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.NodeRecord;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.fuse.data.Recovery;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.netty.LinkSettings;
import org.jpmxcfs.transport.netty.LoopThread;
import org.jpmxcfs.transport.netty.NettyLinks;
import org.jpmxcfs.transport.pki.Certificates;
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code cluster join} against the links and the desk of a member in the same process. */
@Tag("slow")
class ClusterJoinTest {
    private static final String TREE_ID = "a".repeat(20);

    @TempDir Path dir;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private SharedFiles tree;
    private ClusterIdentity member;
    private InetSocketAddress address;

    @BeforeEach
    void startMember() throws Exception {
        Path home = dir.resolve("node1");
        CommandRun created =
                CommandRun.of(
                        "cluster",
                        "create",
                        "home",
                        "--node=node1",
                        "--address=127.0.0.1",
                        "--data-dir=" + home);
        assertEquals(0, created.status(), created.err());
        member = ClusterFiles.in(new DataDirectory(home)).load();
        StoppedNode node = StoppedNode.open(new DataDirectory(home), System.err::println);
        opened.add(node);
        tree = node.files();
        LoopThread loop = new LoopThread("links");
        opened.add(loop);
        ExecutorService desk = Executors.newSingleThreadExecutor();
        opened.add(desk::shutdownNow);
        NettyLinks links =
                new NettyLinks(
                        loop,
                        member.link(),
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        LinkSettings.defaults(),
                        (from, message) -> {},
                        new MemberEnrolment(
                                tree, Set::of, member.link(), InstantSource.system(), desk));
        opened.add(links);
        address = links.address();
    }

    @AfterEach
    void stop() throws Exception {
        for (int i = opened.size() - 1; i >= 0; i--) {
            opened.get(i).close();
        }
    }

    @Test
    void shouldBecomeAMemberByATokenThatIsGoodOnce() throws Exception {
        // given
        String token = token("node2", Certificates.fingerprint(member.link().authority()));

        // when
        // As editors of Windows save it.
        String saved = "\ufeff" + token + "\r\n";
        Path file = Files.writeString(dir.resolve("token"), saved);
        CommandRun joined =
                join("node2", "--token-file=" + file, "--address=10.0.0.2", "--port=6000", "--yes");
        CommandRun again =
                join(
                        "other",
                        token.substring(0, 76),
                        token.substring(76),
                        "--address=10.0.0.3",
                        "--yes");

        // then
        assertEquals(0, joined.status(), joined.err());
        assertEquals(
                "node2 is now in cluster home: id 2, address 10.0.0.2, port 6000; start the node with 'jpmxcfs mount %s-mount --data-dir=%<s' to receive the cluster's tree\n"
                        .formatted(dir.resolve("node2")),
                joined.out());
        ClusterFiles files = ClusterFiles.in(new DataDirectory(dir.resolve("node2")));
        assertEquals(member.link().clusterId(), files.load().link().clusterId());
        assertTrue(joined.err().startsWith("10.0.0.2 is not an address of this"), joined.err());
        assertEquals(Optional.of("10.0.0.2"), files.listenAddress());
        MarkFile mark = MarkFile.open(new DataDirectory(dir.resolve("node2")).mark());
        assertEquals(new SnapshotMetadata(0, 0, List.of()), mark.mark());
        assertTrue(mark.isNewcomer());
        assertEquals(List.of("node1", "node2"), names());
        assertRefused("this token is not valid for node node2", again);
    }

    @Test
    void shouldNotWarnAMemberThatListensBehindAddressTranslation() throws Exception {
        String token = token("node2", Certificates.fingerprint(member.link().authority()));

        CommandRun joined = join("node2", token, "--address=192.0.2.2", "--listen=0.0.0.0");

        assertEquals(0, joined.status(), joined.err());
        assertEquals("", joined.err());
    }

    @Test
    void shouldNotAskWhenTheTreeHoldsOnlyItsClusterId() throws Exception {
        DataDirectory data = new DataDirectory(Files.createDirectory(dir.resolve("node2")));
        try (StoppedNode old = StoppedNode.open(data, System.err::println)) {
            old.files().replace("cluster-id", "abcdefghijklmnopqrst\n".getBytes(UTF_8));
        }
        String token = token("node2", Certificates.fingerprint(member.link().authority()));

        CommandRun joined = join("node2", token, "--port=6000");

        assertEquals(0, joined.status(), joined.err());
    }

    @Test
    void shouldPutATreeAsideWhenAskedTo() throws Exception {
        // given
        Path home = nodeWithGuest("node2");
        String token = token("node2", Certificates.fingerprint(member.link().authority()));

        // when
        CommandRun refused = join("node2", token);
        CommandRun joined = join("node2", token, "--replace", "--yes", "--port=6000");

        // then
        assertRefused("if you are sure, give --yes", refused);
        assertEquals(0, joined.status(), joined.err());
        assertTrue(
                joined.out()
                        .startsWith(
                                "only in the backup: nodes/node2/lxc/101.conf\n"
                                        + "1 guest will be backed up with this node's tree, and not added to the cluster\n"),
                joined.out());
        assertTrue(NodeState.isMember(new DataDirectory(home)));
        assertFalse(Files.exists(home.resolve("config.db")));
        assertFalse(Files.exists(home.resolve("journal")));
        assertEquals(1, FormerTree.putAsideIn(new DataDirectory(home)).size());
        assertFalse(NodeRecord.of(new DataDirectory(home)).hasPendingGuests());
    }

    @Test
    void shouldNotBringGuestsThatWerePutAside() throws Exception {
        // given
        DataDirectory data = new DataDirectory(nodeWithGuest("node2"));
        String token = token("node2", Certificates.fingerprint(member.link().authority()));
        assertEquals(0, join("node2", token, "--replace", "--yes", "--port=6000").status());
        Path aside = FormerTree.putAsideIn(data).get(0);
        assertNotNull(NodeRecord.of(data).adoption());

        // when
        try (BackgroundTask task = AdoptionTask.of(data, "node2", tree)) {
            task.start();
            Until.holds("the record is gone", () -> NodeRecord.of(data).adoption() == null);
        }

        // then
        assertEquals(SharedFiles.Kind.NOTHING, tree.kind("nodes/node2"));
        assertEquals(List.of(aside), FormerTree.putAsideIn(data));
    }

    @Test
    void shouldBringItsGuestsUnlessTheirIdsAreTaken() throws Exception {
        // given
        Path home = nodeWithGuest("node2");
        for (String path : List.of("nodes", "nodes/node1", "nodes/node1/lxc")) {
            tree.makeDirectory(path);
        }
        tree.replace("nodes/node1/lxc/101.conf", "hostname: other\n".getBytes(UTF_8));
        String token = token("node2", Certificates.fingerprint(member.link().authority()));

        // when
        CommandRun taken = join("node2", token, "--yes");

        // then
        assertRefused("add --renumber=101:100", taken);
        assertTrue(taken.out().contains("old number: tank:subvol-101-disk-0\n"), taken.out());
        assertEquals(List.of("node1"), names());
        assertTrue(Files.exists(home.resolve("config.db")));

        // when
        CommandRun joined = join("node2", token, "--yes", "--renumber=101:100", "--port=6000");

        // then
        assertEquals(0, joined.status(), joined.err());
        assertTrue(joined.out().startsWith("guest 101 db becomes 100\n"), joined.out());
        assertFalse(Files.exists(home.resolve("config.db")));
        NodeRecord.Adoption pending = NodeRecord.of(new DataDirectory(home)).adoption();
        assertEquals(Map.of(101L, 100L), pending.renumbering());
        try (FormerTree former = FormerTree.in(home.resolve(pending.from()))) {
            assertEquals(101, former.tree().guests().list().get(0).id());
        }

        // when the daemon has the cluster's tree
        try (BackgroundTask task = AdoptionTask.of(new DataDirectory(home), "node2", tree)) {
            task.start();
            Until.holds(
                    "guests are there",
                    () -> NodeRecord.of(new DataDirectory(home)).adoption() == null);
        }

        // then
        assertEquals(
                "hostname: db\nrootfs: tank:subvol-101-disk-0\n",
                new String(tree.read("nodes/node2/lxc/100.conf").orElseThrow(), UTF_8));
    }

    @Test
    void shouldNotBringGuestsThatWereDeletedAfterAnInterruption() throws Exception {
        // given a join that was killed after it had moved the database
        DataDirectory data = new DataDirectory(nodeWithGuest("node2"));
        Path aside = Files.createDirectory(data.path().resolve("before-join.2026"));
        Files.writeString(data.path().resolve("adopting"), "{\"from\":\"before-join.2026\"}");
        Files.move(data.database(), aside.resolve("config.db"));
        DataDirLock.take(data).close();
        try (StoppedNode node = StoppedNode.open(data, line -> {})) {
            node.files().delete("nodes/node2/lxc/101.conf");
        }
        String token = token("node2", Certificates.fingerprint(member.link().authority()));

        // when
        CommandRun joined = join("node2", token, "--yes", "--port=6000");

        // then
        assertEquals(0, joined.status(), joined.err());
        assertTrue(joined.out().contains("which has no guests"), joined.out());
        assertFalse(NodeRecord.of(data).hasPendingGuests());
    }

    @ParameterizedTest
    @CsvSource({"--json, false", "--replace, false", "--json, true", "--replace, true"})
    void shouldHaveItsTreeAgainIfItLeavesBeforeItHasThatOfTheCluster(
            String option, boolean isStarted) throws Exception {
        // given
        DataDirectory data = new DataDirectory(nodeWithGuest("node2"));
        String token = token("node2", Certificates.fingerprint(member.link().authority()));
        assertEquals(0, join("node2", token, option, "--yes", "--port=6000").status());
        if (isStarted) { // and reaches no other member
            openOnce(data, "node2");
            assertTrue(Files.exists(data.database()));
        }

        // when
        CommandRun left =
                CommandRun.of(
                        "cluster",
                        "leave",
                        "--to-local",
                        "--yes",
                        "--purge",
                        "--data-dir=" + data.path());

        // then
        assertEquals(0, left.status(), left::toString);
        assertTrue(left.out().contains("keeps its own tree"), left::toString);
        assertNull(NodeRecord.of(data).adoption());
        try (StoppedNode node = StoppedNode.open(data, line -> {})) {
            assertEquals(101, node.tree().guests().list().get(0).id());
        }
    }

    @Test
    void shouldNotLeaveWhileItIsUnknownWhichTreeItHas() throws Exception {
        // given
        DataDirectory data = new DataDirectory(nodeWithGuest("node2"));
        String token = token("node2", Certificates.fingerprint(member.link().authority()));
        assertEquals(0, join("node2", token, "--yes", "--port=6000").status());
        openOnce(data, "node2");
        Files.writeString(data.mark(), "{");

        // when
        CommandRun left =
                CommandRun.of(
                        "cluster", "leave", "--to-local", "--yes", "--data-dir=" + data.path());

        // then
        assertEquals(1, left.status(), left::toString);
        assertTrue(left.err().contains(data.mark().toString()), left::toString);
        assertTrue(NodeState.isMember(data));
    }

    @Test
    void shouldHaveItsTreeAgainIfItIsSeparatedBeforeItHasThatOfTheCluster() throws Exception {
        // given
        DataDirectory data = new DataDirectory(nodeWithGuest("node2"));
        String token = token("node2", Certificates.fingerprint(member.link().authority()));
        assertEquals(0, join("node2", token, "--yes", "--port=6000").status());
        openOnce(data, "node2");

        // when
        CommandRun separated =
                CommandRun.of(
                        "node",
                        "separate",
                        "--yes",
                        "--node=node2",
                        "--root=" + Files.createDirectory(dir.resolve("root")),
                        "--data-dir=" + data.path());

        // then
        assertEquals(0, separated.status(), separated::toString);
        assertFalse(NodeState.isMember(data));
        try (StoppedNode node = StoppedNode.open(data, line -> {})) {
            assertEquals(101, node.tree().guests().list().get(0).id());
        }
    }

    @Test
    void shouldNotLeaveTheGuestsOfARenamedHostBehind() throws Exception {
        // given
        Path home = nodeWithGuest("old");
        String token = token("node2", Certificates.fingerprint(member.link().authority()));

        // when
        CommandRun refused = join("node2", token, "--yes");
        CommandRun both = join("node2", token, "--replace", "--renumber=101:100");

        // then
        assertRefused("run 'jpmxcfs node rename old node2' first", refused);
        assertTrue(both.err().contains("--renumber has no effect"), both.toString());
        assertEquals(List.of("node1"), names());
        assertTrue(Files.exists(home.resolve("config.db")));
    }

    @Test
    void shouldBringOnlyTheGuestsThatAFormerMemberHasCreatedAlone() throws Exception {
        // given a cluster that has rescued guest 100, and has destroyed 101 and 102
        DataDirectory data = formerMember(false);
        writeGuest(tree, "node1", 100, 100);
        try (StoppedNode alone = StoppedNode.open(data, line -> {})) {
            writeGuest(alone.files(), "node2", 102, 999);
            writeGuest(alone.files(), "node2", 103, 103);
        }

        // when
        String token = token("node2", Certificates.fingerprint(member.link().authority()));
        CommandRun joined = join("node2", token, "--yes", "--port=6000");
        try (BackgroundTask task = AdoptionTask.of(data, "node2", tree)) {
            task.start();
            Until.holds("the guests are there", () -> NodeRecord.of(data).adoption() == null);
        }

        // then
        assertEquals(0, joined.status(), joined.err());
        assertTrue(joined.out().startsWith("2 guests from this node's earlier"), joined.out());
        assertFalse(joined.out().contains("only in the backup"), joined.out());
        assertEquals(
                Set.of("102.conf", "103.conf"), Set.copyOf(tree.list("nodes/node2/qemu-server")));
    }

    @Test
    void shouldRecognizeItsClusterByTheIdAndNotByNames() throws Exception {
        // given tokens of clusters with other CAs, as after a recovery
        formerMember(false);

        // when
        String same = join("node2", tokenOfTree(TREE_ID)).out();
        String replaced = join("node2", tokenOfTree(TREE_ID), "--replace").out();
        String other = join("node2", tokenOfTree("b".repeat(20))).out();

        // then
        assertTrue(same.contains("which has no new guests"), same);
        assertTrue(replaced.startsWith("33 guests will be backed up"), replaced);
        assertTrue(other.contains("\n3 guests will be added"), other);
        assertTrue(other.contains("219.conf\nand 10 more guests\n"), other);
    }

    @Test
    void shouldBringAllItsGuestsAfterASeparation() throws Exception {
        formerMember(true);

        String shown = join("node2", tokenOfTree(TREE_ID)).out();

        assertTrue(shown.contains("\n3 guests will be added"), shown);
    }

    /** A node that has left the cluster, which had 3 guests on node2 and 30 on node1. */
    private DataDirectory formerMember(boolean isPurged) throws IOException {
        DataDirectory data = new DataDirectory(Files.createDirectory(dir.resolve("node2")));
        try (StoppedNode node = StoppedNode.open(data, line -> {})) {
            SequencedFiles files = node.files();
            for (String path : List.of(CorosyncConf.PATH, ClusterAuthority.PATH)) {
                files.makeDirectoriesAbove(path);
                files.replace(path, tree.read(path).orElseThrow());
            }
            files.replace("cluster-id", (TREE_ID + "\n").getBytes(UTF_8));
            for (int id = 100; id <= 102; id++) {
                writeGuest(files, "node2", id, id);
            }
            for (int id = 200; id < 230; id++) {
                writeGuest(files, "node1", id, id);
            }
        }
        JournalConfig config = JournalConfig.of(data.journal(), BootId.read());
        try (ChronicleJournal journal = ChronicleJournal.open(config, InstantSource.system())) {
            journal.saveCommitted(journal.lastIndex());
        }
        new NodeSeparation(dir, data, Instant.now(), line -> {})
                .leave("node2", isPurged, warning -> {});
        return data;
    }

    private static void writeGuest(SharedFiles files, String node, int id, int uuid)
            throws IOException {
        String path = "nodes/%s/qemu-server/%d.conf".formatted(node, id);
        files.makeDirectoriesAbove(path);
        files.replace(path, "smbios1: uuid=%s\n".formatted(new UUID(0, uuid)).getBytes(UTF_8));
    }

    private String tokenOfTree(String treeId) {
        byte[] authority = new byte[Certificates.FINGERPRINT_BYTES];
        byte[] secret = new byte[Invitations.SECRET_BYTES];
        return new Token("node2", "127.0.0.1", address.getPort(), authority, secret, null, treeId)
                .toText();
    }

    @Test
    void shouldTellNothingToAnotherCluster() throws Exception {
        // given
        String token = token("node2", new byte[Certificates.FINGERPRINT_BYTES]);

        // when
        CommandRun run = join("node2", token);

        // then
        assertRefused("127.0.0.1", run);
        assertEquals(List.of("node1"), names());
        assertFalse(NodeState.isMember(new DataDirectory(dir.resolve("node2"))));
    }

    /** Opens the storage of a member once, as its daemon does. */
    private static void openOnce(DataDirectory data, String name) throws Exception {
        Recovery.Opened storage =
                Recovery.withDefaults(data, line -> {})
                        .open(StoredMember.of(data, name).map(StoredMember::marks));
        storage.materializer().close();
        storage.journal().close();
        storage.afterwards().close();
    }

    private Path nodeWithGuest(String name) throws IOException {
        Path home = Files.createDirectory(dir.resolve("node2"));
        try (StoppedNode old = StoppedNode.open(new DataDirectory(home), System.err::println)) {
            SequencedFiles files = old.files();
            String guests = "nodes/" + name + "/lxc";
            for (String path : List.of("nodes", "nodes/" + name, guests)) {
                files.makeDirectory(path);
            }
            files.replace(
                    guests + "/101.conf",
                    "hostname: db\nrootfs: tank:subvol-101-disk-0\n".getBytes(UTF_8));
        }
        return home;
    }

    private List<String> names() throws Exception {
        return CorosyncConf.parse(tree.read(CorosyncConf.PATH).orElseThrow()).members().stream()
                .map(node -> node.name())
                .toList();
    }

    private String token(String node, byte[] authority) throws IOException {
        byte[] secret = new Invitations(tree).open(node, null, Duration.ofMinutes(10));
        return new Token(node, "127.0.0.1", address.getPort(), authority, secret, null, null)
                .toText();
    }

    private CommandRun join(String directory, String token, String... options) {
        Stream<String> command =
                Stream.of(
                        "cluster",
                        "join",
                        token,
                        "--node=node2",
                        "--data-dir=" + dir.resolve(directory));
        return CommandRun.of(Stream.concat(command, Stream.of(options)).toArray(String[]::new));
    }
}
