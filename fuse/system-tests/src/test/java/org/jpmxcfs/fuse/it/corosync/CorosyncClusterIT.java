package org.jpmxcfs.fuse.it.corosync;

import static org.jpmxcfs.fuse.it.cluster.Cluster.patiently;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.Random;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.it.ConstantReaders;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.fuse.it.InProcess;
import org.jpmxcfs.fuse.it.cluster.Recorder;
import org.jpmxcfs.fuse.it.cluster.Recording;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.log.TestSeed;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Four daemons in one Corosync cluster, and what can happen to them. */
class CorosyncClusterIT {
    private static final int COUNT = 4;
    // A cut is found within 2 s with the token of the test's network; the rest is the machine's.
    private static final Duration REFUSED_WITHIN = Duration.ofMinutes(1);
    // Counted from when the Corosync of its node has found the others; pmxcfs takes up to 12 s.
    private static final Duration BACK_WITHIN = Duration.ofMinutes(1);
    private static final int LOSS_PERCENT = 5;

    private static CorosyncCluster cluster;

    @BeforeAll
    static void startCluster() throws IOException {
        cluster = CorosyncCluster.of(CorosyncClusterIT.class, COUNT);
    }

    @AfterAll
    static void stopCluster() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }

    @BeforeEach
    void awaitWhole() {
        cluster.awaitWhole();
    }

    @Test
    void shouldShowEverywhereWhatIsWrittenAnywhere() throws Exception {
        // given
        for (int id = 1; id <= COUNT; id++) {
            Path directory = cluster.node(id).path("anywhere" + id);
            String text = "of node " + id;
            patiently(() -> Files.createDirectory(directory));
            patiently(() -> Files.writeString(directory.resolve("file"), text));
        }
        cluster.awaitEqual();

        // when
        Path moved = cluster.node(1).path("anywhere3/moved");
        patiently(() -> Files.move(cluster.node(1).path("anywhere2/file"), moved));
        patiently(() -> Files.delete(cluster.node(2).path("anywhere3/file")));
        try (RandomAccessFile file =
                new RandomAccessFile(cluster.node(4).path("anywhere4/file").toFile(), "rw")) {
            file.setLength(100);
            file.setLength(4);
        }

        // then
        cluster.awaitEqual();
        for (CorosyncNode node : cluster.nodes()) {
            assertEquals("of node 1", Files.readString(node.path("anywhere1/file")));
            assertEquals("of node 2", Files.readString(node.path("anywhere3/moved")));
            assertTrue(Files.notExists(node.path("anywhere3/file")));
            assertEquals("of n", Files.readString(node.path("anywhere4/file")));
            String log = Files.readString(node.path(".clusterlog"));
            for (int id = 1; id <= COUNT; id++) {
                assertTrue(log.contains("\"node\": \"node" + id + "\""), log);
            }
        }
        requireVerified(2);
    }

    @Test
    void shouldRecordTheLogLinesOfOtherNodesOnceAlsoAcrossARestart() throws Exception {
        // given
        Daemon writer = cluster.node(2).daemon();
        Daemon reader = cluster.node(1).daemon();
        Supplier<String> notes =
                () -> reader.runOnData("log", "--node=node2", "--by=jpmxcfs").out();
        writer.runOnData("log", "--add=before the stop").requireSuccess();
        Until.holds("recorded", () -> notes.get().contains("before the stop"));

        // when
        cluster.node(1).stop();
        writer.runOnData("log", "--add=during the stop").requireSuccess();
        cluster.node(1).start();

        // then
        Until.holds("recorded", () -> notes.get().contains("during the stop"));
        assertEquals(2, notes.get().lines().count(), notes);
        cluster.awaitEqual();
    }

    @Test
    void shouldTakeOverWhatHappenedWhileADaemonWasDead() throws Exception {
        // given
        patiently(() -> Files.writeString(cluster.node(1).path("gone"), "there before"));
        cluster.awaitEqual();
        patiently(() -> Files.writeString(cluster.node(3).path("last"), "acknowledged"));
        cluster.node(3).kill();

        // when
        Until.holds("it is missed", () -> cluster.node(1).onlineCount() == COUNT - 1);
        patiently(() -> Files.writeString(cluster.node(1).path("while-dead"), "news"));
        patiently(() -> Files.delete(cluster.node(2).path("gone")));
        cluster.node(3).launch();
        cluster.node(3).daemon().awaitMounted();

        // then
        cluster.awaitEqual();
        assertEquals("news", Files.readString(cluster.node(3).path("while-dead")));
        assertTrue(Files.notExists(cluster.node(3).path("gone")));
        assertEquals("acknowledged", Files.readString(cluster.node(3).path("last")));
        String log = cluster.node(3).daemon().foregroundErr();
        assertTrue(log.contains("tree copied from node "), log);
        // It had seen what was deleted meanwhile, and changed nothing of it itself.
        assertFalse(log.contains("supersede"), log);
        requireVerified(1);
    }

    @Test
    void shouldKeepItsTreeWhenItsFilesAreDeletedWhileItRuns() throws Exception {
        // given
        CorosyncNode node = cluster.node(2);
        patiently(() -> Files.writeString(node.path("kept"), "before"));

        // when
        node.daemon().deleteData("*");
        patiently(() -> Files.writeString(node.path("kept"), "after"));

        // then
        Until.holds(
                "its files are back",
                () -> node.status().database().mended().contains("no change is lost"));
        cluster.awaitEqual();
        node.stop();
        node.start();
        cluster.awaitEqual();
        assertEquals("after", Files.readString(node.path("kept")));
    }

    @Test
    void shouldBringBackWhatAMergeTookAway() throws Exception {
        // given a node that goes on alone while the others do so without it
        CorosyncNode node = cluster.node(3);
        node.stop();
        node.startAlone();
        patiently(() -> Files.writeString(node.path("mine"), "worth keeping"));
        node.stop();
        for (int i = 0; i < 5; i++) {
            Path theirs = cluster.node(1).path("theirs" + i);
            patiently(() -> Files.writeString(theirs, "x"));
        }

        // when
        node.start();
        cluster.awaitEqual();

        // then
        Path mine = node.path("mine");
        assertTrue(Files.notExists(mine));
        String superseded =
                InProcess.run("history", "--superseded", mine.toString()).requireSuccess().out();
        String line = superseded.lines().filter(l -> l.endsWith("mine")).findFirst().orElseThrow();
        String at = "--at=" + line.strip().split(" ")[0];
        InProcess.run("restore", "--yes", mine.toString(), at).requireSuccess();
        cluster.awaitEqual();
        assertEquals("worth keeping", Files.readString(cluster.node(1).path("mine")));
    }

    /** Corosync delivers a message to its sender before another node has it. */
    @Test
    void shouldKeepInItsJournalAnAcknowledgedChangeThatNoOtherNodeHasGot() throws Exception {
        // given
        Path file = cluster.node(3).path("unreplicated");
        String content = "x".repeat(2000);
        patiently(() -> Files.writeString(file, "old"));
        cluster.awaitEqual();

        // when
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            for (int id : new int[] {1, 2, 4}) {
                Assumptions.assumeTrue(
                        cluster.lan().host(id).ignoreAbove(900, cluster.lan().host(3)),
                        "nft is missing");
            }
            open.writeBytes(content);
            cluster.lan().host(3).unplug();
            Until.holds("the others go on", () -> cluster.node(1).onlineCount() == COUNT - 1);
            for (int i = 0; i < 5; i++) {
                patiently(() -> Files.writeString(cluster.node(1).path("meanwhile"), "x"));
            }
        } finally {
            cluster.nodes().forEach(node -> node.corosync().host().lose(0));
            cluster.lan().host(3).plugIn();
        }
        cluster.awaitWhole();
        cluster.awaitEqual();

        // then
        assertEquals("old", Files.readString(file));
        String superseded =
                InProcess.run("history", "--superseded", file.toString()).requireSuccess().out();
        assertTrue(superseded.contains("unreplicated"), superseded);
    }

    /** As {@code pvecm add} leaves a node that has run alone. */
    @Test
    void shouldTakeTheTreeOfTheClusterWhereItsDatabaseWasDeleted() throws Exception {
        // given a tree that has changed more often than that of the cluster
        patiently(() -> Files.writeString(cluster.node(1).path("of-the-cluster"), "kept"));
        CorosyncNode node = cluster.node(3);
        node.stop();
        node.startAlone();
        for (int i = 0; i < 50; i++) {
            Files.writeString(node.path("own"), "x" + i);
        }
        assertTrue(node.treeVersion() > cluster.node(1).treeVersion());
        node.stop();

        // when
        Files.delete(node.daemon().data("config.db"));
        node.start();

        // then
        cluster.awaitEqual();
        for (CorosyncNode member : cluster.nodes()) {
            assertEquals("kept", Files.readString(member.path("of-the-cluster")));
            assertTrue(Files.notExists(member.path("own")));
        }
        patiently(() -> Files.writeString(node.path("of-the-cluster"), "changed"));
        cluster.awaitEqual();
        assertEquals("changed", Files.readString(cluster.node(1).path("of-the-cluster")));
    }

    @Test
    void shouldRevertNothingWithAnOlderCopyOfItsDatabase() throws Exception {
        // given
        CorosyncNode node = cluster.node(3);
        patiently(() -> Files.writeString(node.path("copied"), "old"));
        node.stop();
        Path database = node.daemon().data("config.db");
        byte[] copy = Files.readAllBytes(database);
        node.start();
        patiently(() -> Files.writeString(node.path("copied"), "newer"));
        node.stop();
        patiently(() -> Files.writeString(cluster.node(1).path("copied"), "newest"));

        // when
        Files.write(database, copy);
        node.start();

        // then
        cluster.awaitEqual();
        for (CorosyncNode member : cluster.nodes()) {
            assertEquals("newest", Files.readString(member.path("copied")));
        }
    }

    @Test
    void shouldBeReadOnlyWithoutCorosyncAndComeBackWithIt() throws Exception {
        // given
        CorosyncNode node = cluster.node(2);
        patiently(() -> Files.writeString(node.path("lasting"), "kept"));
        assertTrue(isWritable(node.path("lasting")));

        // when
        int seen = node.corosync().output().length();
        node.corosync().kill();

        // then
        Until.holds("it knows", () -> !node.status().quorate());
        assertThrows(
                AccessDeniedException.class, () -> Files.writeString(node.path("refused"), "x"));
        assertEquals("kept", Files.readString(node.path("lasting")));
        Until.holds("its files show it", () -> !isWritable(node.path("lasting")));

        // when
        node.corosync().start();
        Until.holds(
                "its Corosync is back",
                () -> node.corosync().output().lastIndexOf("Members[" + COUNT + "]") > seen);
        long start = System.nanoTime();

        // then
        Until.holds("it takes changes", node::isReady);
        Duration away = Duration.ofNanos(System.nanoTime() - start);
        assertTrue(away.compareTo(BACK_WITHIN) < 0, away::toString);
        Until.holds("its files show it", () -> isWritable(node.path("lasting")));
        cluster.awaitWhole();
        patiently(() -> Files.writeString(node.path("back"), "again"));
        cluster.awaitEqual();
        assertEquals("again", Files.readString(cluster.node(1).path("back")));
    }

    private static boolean isWritable(Path file) {
        try {
            return Files.getPosixFilePermissions(file).contains(PosixFilePermission.OWNER_WRITE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void shouldRefuseChangesOnTheSmallerSideOfACut() throws Exception {
        // given
        CorosyncNode cut = cluster.node(3);

        // when
        cluster.lan().host(3).unplug();
        long start = System.nanoTime();
        assertThrows(
                IOException.class,
                () -> {
                    while (System.nanoTime() - start < REFUSED_WITHIN.toNanos()) {
                        Files.writeString(cut.path("lost"), "x");
                    }
                });
        Duration waited = Duration.ofNanos(System.nanoTime() - start);
        Until.holds("the others go on", () -> cluster.node(1).onlineCount() == COUNT - 1);
        patiently(() -> Files.writeString(cluster.node(1).path("of-others"), "x"));

        // then
        assertTrue(waited.compareTo(REFUSED_WITHIN) < 0, waited::toString);
        assertThrows(
                AccessDeniedException.class, () -> Files.writeString(cut.path("refused"), "x"));

        // when
        cluster.lan().host(3).plugIn();

        // then
        cluster.awaitEqual();
        assertEquals("x", Files.readString(cut.path("of-others")));
        requireVerified(3);
    }

    @Test
    @LongTest(Subject.COROSYNC)
    void shouldTakeNoChangeInEitherHalfOfTheCluster() throws Exception {
        // given
        patiently(() -> Files.writeString(cluster.node(1).path("whole"), "x"));

        // when
        cluster.lan().host(3).moveToIsland();
        cluster.lan().host(4).moveToIsland();

        // then
        for (CorosyncNode node : cluster.nodes()) {
            Until.holds("it knows", () -> !node.status().quorate());
            assertThrows(
                    AccessDeniedException.class, () -> Files.writeString(node.path("half"), "x"));
        }

        // when
        cluster.lan().host(3).plugIn();
        cluster.lan().host(4).plugIn();

        // then
        cluster.awaitWhole();
        patiently(() -> Files.writeString(cluster.node(4).path("whole"), "again"));
        cluster.awaitEqual();
        assertEquals("again", Files.readString(cluster.node(1).path("whole")));
        assertTrue(Files.notExists(cluster.node(1).path("half")));
    }

    @Test
    @LongTest(Subject.COROSYNC)
    void shouldKeepOneTreeWhileOneOfTwentyPacketsIsLost() throws Exception {
        // given
        for (CorosyncNode node : cluster.nodes()) {
            Prerequisites.require(
                    node.corosync().host().lose(LOSS_PERCENT), "the package nftables");
        }

        // when
        for (int i = 0; i < 12; i++) {
            Path file = cluster.node(1 + i % COUNT).path("lossy" + i % 7);
            Until.holds("it is written", () -> isWritten(file));
        }
        cluster.nodes().forEach(node -> node.corosync().host().lose(0));

        // then
        cluster.awaitEqual();
        requireVerified(1);
    }

    private static boolean isWritten(Path file) {
        try {
            Files.writeString(file, "x");
            return true;
        } catch (IOException refused) {
            return false; // without quorum for a moment, where too much was lost
        }
    }

    @Test
    void shouldGiveAllChangesOneOrderWhileDaemonsDieAndStandStill() throws Exception {
        // given
        patiently(() -> Files.createDirectories(cluster.node(1).path(Recorder.FILES)));
        patiently(() -> Files.createDirectories(cluster.node(1).path(Recorder.LOCKS)));
        cluster.awaitEqual();
        CorosyncNode dying = cluster.node(4);
        long seed = TestSeed.get();
        try (Recording recording = new Recording(CorosyncClusterIT.class, new Random(seed));
                ConstantReaders readers =
                        ConstantReaders.start(
                                COUNT, 1, (id, path) -> cluster.node(id).path(path))) {
            for (int id = 1; id <= COUNT; id++) {
                recording.start(id, cluster.node(id)::path);
            }

            // when
            recording.meet(dying::kill);
            dying.start();
            recording.start(COUNT, dying::path);
            cluster.awaitWhole();
            recording.meet(() -> cluster.node(2).signal("STOP"));
            recording.meet(() -> cluster.node(2).signal("CONT"));
            recording.join();

            // then
            readers.requireWholeReads();
            cluster.awaitEqual();
            recording.requireOneOrder();
        }
    }

    private static void requireVerified(int id) {
        Until.holds(
                "all have the same tree",
                () -> {
                    CommandRun run = cluster.node(id).clusterStatus("--verify");
                    return run.status() == 0 && run.out().contains("node" + COUNT);
                });
    }
}
