package org.jpmxcfs.fuse.it.cluster;

import static org.jpmxcfs.fuse.it.cluster.Cluster.patiently;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cluster.membership.Token;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.transport.corosync.conf.ConfigVersion;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** A cluster that begins with one full node, grows to three and shrinks again. */
@Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@LongTest(Subject.RAFT)
class ClusterGrowthIT {
    /** Together they need three parts of a snapshot, which is compressed. */
    private static final int FILES = Integer.getInteger("cluster.files", 400);

    private static final int FILE_BYTES = 3_000;

    /** More than the history keeps, and than the parts of a snapshot that are sent at once. */
    private static final int LARGE_FILES = 2;

    private static final int MEBIBYTE = 1 << 20;
    private static final String GUEST = "nodes/node2/qemu-server/100.conf";

    @AutoClose private Cluster cluster;
    private String usedToken;
    private Member removed;

    @BeforeAll
    void prepare() throws IOException {
        cluster =
                Cluster.ofOne(
                        ClusterGrowthIT.class,
                        3,
                        Cluster.SMALL,
                        ClusterGrowthIT::makeManyFiles,
                        "--history=1MiB");
    }

    /** One life of a cluster: each part goes on where the one before has left it. */
    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldGrowLoseItsLeaderAndTakeItBack() throws Exception {
        bringTheTreeToANodeThatJoins();
        sayInOneLineWhyANodeCannotJoin();
        bringTheStateToANodeWhoseEntriesAreGone();
        keepAVoterThatTheQuorumNeeds();
        goOnWhenTheLeaderIsRemoved();
        keepTheRemovedNodeOutWhetherItRunsOrIsStartedAgain();
        takeTheRemovedNodeAgainWithAnIdThatNoneHasHad();
        confirmTheRemovalOfTheNodeThatIsAsked();
        separateTheLeaderOfTwo();
    }

    private static void makeManyFiles(Member first) throws IOException {
        first.start();
        Files.createDirectory(first.path("many"));
        for (int i = 0; i < FILES; i++) {
            Files.writeString(first.path("many/" + i), text(i));
        }
        first.daemon().umount();
    }

    private static String text(int file) {
        byte[] bytes = new byte[FILE_BYTES / 2];
        new Random(file).nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    private void bringTheTreeToANodeThatJoins() throws IOException {
        // given
        Member first = cluster.member(1);
        Until.holds("node1 takes changes", first::isQuorate);
        usedToken = cluster.invite(2);
        Member joiner = cluster.member(2);
        makeGuest(joiner);

        // when
        cluster.join(2, usedToken, "--yes").requireSuccess();
        long begin = System.nanoTime();
        joiner.start();
        cluster.awaitEqual(List.of(first, joiner));

        // then
        System.out.printf(
                "ClusterGrowthIT: a node has %d files %d ms after its start%n",
                FILES, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin));
        try (Stream<Path> files = Files.list(joiner.path("many"))) {
            assertEquals(FILES, files.count());
        }
        assertEquals(text(333), Files.readString(joiner.path("many/333")));
        Until.holds("node2 takes changes", joiner::isQuorate);
        Until.holds("its guest came along", () -> Files.exists(first.path(GUEST)));
        assertEquals("memory: 512\n", Files.readString(first.path(GUEST)));
        patiently(() -> Files.writeString(joiner.path("from-joiner"), "x"));
        cluster.awaitEqual(List.of(first, joiner));
    }

    private static void makeGuest(Member single) throws IOException {
        DataDirectory data = new DataDirectory(single.daemon().data());
        try (StoppedNode node = StoppedNode.open(data, System.err::println)) {
            SequencedFiles files = node.files();
            files.makeDirectoriesAbove(GUEST);
            files.replace(GUEST, "memory: 512\n".getBytes(StandardCharsets.US_ASCII));
        }
    }

    private void sayInOneLineWhyANodeCannotJoin() throws IOException {
        Member first = cluster.member(1);
        String half = usedToken.substring(0, usedToken.length() / 2);
        requireLine(
                "token is for node node2, but this node is named node3",
                cluster.join(3, usedToken));
        requireLine("the node has no open invitation", cluster.joinAs("node2", 3, usedToken));
        requireLine("the token is incomplete", cluster.join(3, half));
        requireLine("has a node node2 already", first.command("invite", "node2"));
        String brief = cluster.invite(3, "--valid=1s");
        Instant end = Instant.now().plusSeconds(1);
        Until.holds("a second is over", () -> Instant.now().isAfter(end));
        requireLine("token expired", cluster.join(3, brief));
        String token = cluster.invite(3);
        requireLine("node id 1 has been given to another node", cluster.join(3, token, "--id=1"));
        requireLine("cannot be reached (No route to host)", cluster.join(3, astray(token)));
        cluster.join(3, token).requireSuccess();
    }

    /** The same token with an address that no host has. */
    private static String astray(String token) throws IOException {
        Token good = Token.parse(token);
        return new Token(
                        good.node(),
                        "10.77.0.99",
                        good.port(),
                        good.authority(),
                        good.secret(),
                        null,
                        null)
                .toText();
    }

    private void bringTheStateToANodeWhoseEntriesAreGone() throws Exception {
        // given
        Member away = cluster.member(3);
        away.start();
        cluster.awaitEqual();
        long needed = away.status().journal().lastIndex() + 1;
        away.stop();
        List<Member> present = cluster.others(away);
        Until.holds("quorum of two", () -> present.stream().allMatch(Member::isQuorate));
        byte[] content = new byte[MEBIBYTE];
        new Random(1).nextBytes(content); // the journal stays as large when it is compressed
        for (int i = 0; i < LARGE_FILES; i++) {
            Path large = present.get(0).path("large-" + i);
            patiently(() -> Files.createFile(large));
            patiently(() -> Writes.replace(large, content));
        }
        patiently(() -> Files.delete(present.get(0).path("many/333")));
        cluster.awaitEqual(present);
        for (Member member : present) {
            member.stop();
            member.start();
            Until.holds("old entries are gone", () -> firstIndex(member) > needed);
        }
        cluster.awaitLeader(present);

        // when
        away.start();

        // then
        cluster.awaitEqual();
        assertTrue(Files.notExists(away.path("many/333")));
        assertEquals(MEBIBYTE, Files.size(away.path("large-" + (LARGE_FILES - 1))));
        cluster.awaitQuorate();
        patiently(() -> Files.writeString(away.path("from-returned"), "x"));
        cluster.awaitEqual();
    }

    private void keepAVoterThatTheQuorumNeeds() throws Exception {
        // given
        Member down = cluster.member(3);
        List<Member> running = cluster.others(down);
        down.stop();
        Member needed = cluster.awaitLeader(running);
        Member other = running.get(running.get(0) == needed ? 1 : 0);
        Until.holds("node3 is offline", () -> other.status().order().onlineCount() == 2);
        Path file = other.path(CorosyncConf.PATH);
        byte[] before = Files.readAllBytes(file);

        // when the command is asked, then it refuses
        requireLine("first start or remove node3", other.command("remove", needed.name()));
        requireLine("first start or remove node3", new ServiceSeparation(other, other::stop).run());
        assertArrayEquals(before, Files.readAllBytes(file));

        // when the file is edited, and there is an election
        byte[] edited = CorosyncConf.parse(before).withoutNode(needed.name()).toBytes();
        patiently(() -> Files.write(file, edited));
        needed.stop();
        needed.start();

        // then the removal waits, and Proxmox still sees the node
        for (Member member : running) {
            patiently(() -> Files.writeString(member.path("while-it-waits"), "x"));
            Until.holds(
                    member.name() + " says why",
                    () -> member.status().order().cluster().trouble().contains("waits for node3"));
            String shown = Files.readString(member.path(".members"));
            assertTrue(shown.contains("\"" + needed.name() + "\": {"), shown);
        }
        patiently(() -> Files.write(file, ConfigVersion.successor(before, edited)));
        for (Member member : running) {
            Until.holds(
                    "it is cancelled", () -> member.status().order().cluster().trouble().isEmpty());
        }
        down.start();
        cluster.awaitQuorate();
        cluster.awaitEqual();
        for (Member member : running) {
            Until.holds("all are online", () -> member.status().order().onlineCount() == 3);
        }
    }

    private void goOnWhenTheLeaderIsRemoved() throws Exception {
        // given
        Member leader = cluster.awaitLeader();
        List<Member> others = cluster.others(leader);
        for (Member member : cluster.members()) {
            String log = member.daemon().foregroundErr();
            assertFalse(log.contains("was removed from the cluster"), member.name() + ": " + log);
        }

        // when
        Member one = others.get(0);
        one.command("remove", leader.name(), "--yes").requireSuccess();

        // then
        cluster.awaitLeader(others);
        Until.holds("it takes no more changes", () -> !leader.isQuorate());
        patiently(() -> Files.writeString(one.path("after-removal"), "x"));
        cluster.awaitEqual(others);
        removed = leader;
    }

    private void keepTheRemovedNodeOutWhetherItRunsOrIsStartedAgain() throws Exception {
        // given
        List<Member> others = cluster.others(removed);
        Member leader = cluster.awaitLeader(others);
        requireOutside();

        // when
        removed.stop();
        removed.start();

        // then
        Until.holds(
                "it is told why",
                () ->
                        removed.daemon()
                                .foregroundErr()
                                .contains("is not a member in corosync.conf; a removed node"));
        requireOutside();
        patiently(() -> Files.writeString(leader.path("without-it"), "x"));
        cluster.awaitEqual(others);
        removed.stop();
    }

    private void takeTheRemovedNodeAgainWithAnIdThatNoneHasHad() throws Exception {
        // given
        Member host = cluster.others(removed).get(0);
        removed.runOnData("cluster", "leave", "--to-local", "--yes").requireSuccess();

        // when
        CommandRun joined =
                removed.runOnData(
                                "cluster",
                                "join",
                                host.invite(removed.name()),
                                "--node=" + removed.name(),
                                "--address=" + removed.host().address(),
                                "--replace",
                                "--yes")
                        .requireSuccess();

        // then
        assertTrue(joined.out().contains(": id 4, "), joined.out()); // 1 to 3 were in use
        removed.start();
        cluster.awaitQuorate();
        cluster.awaitEqual();
        assertTrue(Files.exists(removed.path("without-it")));
    }

    private void confirmTheRemovalOfTheNodeThatIsAsked() {
        Member asked = cluster.others(removed).get(0);
        Until.holds("all are online", () -> asked.status().order().onlineCount() == 3);

        asked.command("remove", asked.name(), "--yes").requireSuccess();

        Until.holds("two are left", () -> removed.status().order().members().size() == 2);
    }

    private void separateTheLeaderOfTwo() throws Exception {
        // given
        List<Member> both = List.of(removed, cluster.others(removed).get(1));
        Member leader = cluster.awaitLeader(both);
        Member other = both.get(both.get(0) == leader ? 1 : 0);
        Path files = other.path("nodes/" + leader.name());
        patiently(() -> Files.createDirectories(files));
        Until.holds("both are online", () -> leader.status().order().onlineCount() == 2);

        // when
        new ServiceSeparation(leader, leader::stop).run().requireSuccess();

        // then the other node has quorum, and a script may still remove the separated one
        patiently(() -> Files.writeString(other.path("alone"), "x"));
        assertFalse(Files.exists(other.path("priv/lock/file-corosync_conf")));
        Path conf = other.path(CorosyncConf.PATH);
        assertTrue(CorosyncConf.parse(Files.readAllBytes(conf)).lists(leader.name()));
        other.command("remove", leader.name(), "--yes").requireSuccess();
        assertFalse(CorosyncConf.parse(Files.readAllBytes(conf)).lists(leader.name()));
    }

    /** The removed node says what it is, takes nothing, and has nothing of what came later. */
    private void requireOutside() {
        Until.holds(
                "it says so",
                () ->
                        removed.daemon()
                                .foregroundErr()
                                .contains("this node was removed from the cluster"));
        String trouble = removed.status().order().cluster().trouble();
        assertTrue(trouble.startsWith("this node was removed from the cluster"), trouble);
        assertFalse(removed.isQuorate());
        assertThrows(
                AccessDeniedException.class, () -> Files.createFile(removed.path("by-removed")));
        assertFalse(Files.exists(removed.path("after-removal")));
        assertFalse(Files.exists(removed.path("without-it")));
    }

    private static void requireLine(String part, CommandRun run) {
        System.out.println("ClusterGrowthIT: " + run.err().strip());
        assertEquals(1, run.status(), run::toString);
        assertEquals(1, run.err().lines().count(), run::toString);
        assertTrue(run.err().contains(part), run::toString);
    }

    private static long firstIndex(Member member) {
        return member.status().journal().firstIndex();
    }
}
