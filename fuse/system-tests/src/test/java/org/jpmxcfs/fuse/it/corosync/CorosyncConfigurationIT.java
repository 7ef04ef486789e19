package org.jpmxcfs.fuse.it.corosync;

import static org.jpmxcfs.fuse.it.cluster.Cluster.patiently;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.it.InProcess;
import org.jpmxcfs.fuse.status.CorosyncStatus;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What becomes of {@code corosync.conf} on three nodes when it is changed in the tree. */
@LongTest(Subject.COROSYNC)
class CorosyncConfigurationIT {
    private static final int COUNT = 3;
    private static final int CHANGES = Integer.getInteger("corosync.changes", COUNT);
    private static final int RELOADS_MAX = 2; // for each change
    private static final Duration STANDSTILL = Duration.ofMillis(500);

    private static CorosyncCluster cluster;
    private static int version = 1;

    @BeforeAll
    static void startCluster() throws IOException {
        cluster = CorosyncCluster.of(CorosyncConfigurationIT.class, COUNT);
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
    void shouldBringTheChangeOfEachNodeToEveryCorosyncOfABusyMachine() throws Exception {
        // given
        long reloadsBefore = cluster.node(1).corosync().reloadCount();
        AtomicBoolean isOver = new AtomicBoolean();
        List<Thread> load = load(isOver);
        try {
            for (int i = 0; i < CHANGES; i++) {
                // when another node gets no processor for a while
                CorosyncNode late = cluster.node(1 + (i + 1) % COUNT);
                late.signal("STOP");
                change(cluster.node(1 + i % COUNT), cluster.lan().config(++version));
                LockSupport.parkNanos(STANDSTILL.toNanos());
                late.signal("CONT");

                // then
                awaitVersion(version);
            }
        } finally {
            isOver.set(true);
            for (Thread thread : load) {
                thread.join();
            }
        }
        long reloads = cluster.node(1).corosync().reloadCount() - reloadsBefore;
        assertTrue(reloads <= CHANGES * RELOADS_MAX, reloads + " reloads");
        for (CorosyncNode node : cluster.nodes()) {
            assertEquals(cluster.lan().config(version), Files.readString(node.corosync().config()));
        }
    }

    @Test
    void shouldReloadAgainWhereAMemberHadNotWrittenItsFileInTime() throws Exception {
        // given
        CorosyncNode late = cluster.node(3);
        long reloadsBefore = late.corosync().reloadCount();
        late.signal("STOP");
        try {
            // when
            change(cluster.node(1), cluster.lan().config(++version));
            Until.holds(
                    "it has read the old file",
                    () -> late.corosync().reloadCount() > reloadsBefore);
        } finally {
            late.signal("CONT");
        }

        // then
        awaitVersion(version);
    }

    @Test
    void shouldReloadAfterASynchronisationThatBroughtANewFile() throws Exception {
        // given
        CorosyncNode away = cluster.node(2);
        away.stop();
        Until.holds("it is missed", () -> cluster.node(1).onlineCount() == COUNT - 1);
        change(cluster.node(1), cluster.lan().config(++version));
        Until.holds(
                "the others have it",
                () -> runs(cluster.node(1), version) && runs(cluster.node(3), version));

        // when
        away.start();

        // then
        awaitVersion(version);
    }

    @Test
    void shouldTakeAFileWithKeysThatItDoesNotNeed() throws Exception {
        // given
        String text =
                cluster.lan()
                                .config(++version)
                                .replace("name: node3", "")
                                .replaceFirst("quorum_votes: 1", "quorum_votes: 2")
                        + "something_new {\n  a: b\n}\n";

        // when
        change(cluster.node(2), text);

        // then
        awaitVersion(version);
        String unnamed = "\"" + cluster.lan().host(3).address() + "\": { \"id\": 3, \"online\": 1";
        for (CorosyncNode node : cluster.nodes()) {
            assertEquals(text, Files.readString(node.corosync().config()));
            Until.holds(
                    "a node without a name is called by its address",
                    () -> Files.readString(node.path(".members")).contains(unnamed));
        }
        change(cluster.node(1), cluster.lan().config(++version));
        awaitVersion(version);
    }

    @Test
    void shouldNameTheFileThatCorosyncRefuses() throws Exception {
        // given
        String text = cluster.lan().config(++version).replace("token: 1500", "token: long");

        // when
        change(cluster.node(1), text);

        // then
        awaitHealth(cluster.node(1), "Corosync refuses " + cluster.node(1).corosync().config());

        // when
        change(cluster.node(1), cluster.lan().config(++version));

        // then
        awaitVersion(version);
        awaitNoTrouble(cluster.node(1));
    }

    @Test
    void shouldSayWhatToDoWhereANodeHasMissedAChange() throws Exception {
        // given
        CorosyncNode away = cluster.node(3);
        away.stop();
        away.corosync().stop();
        Until.holds("it is missed", () -> cluster.node(1).onlineCount() == COUNT - 1);
        change(cluster.node(1), cluster.lan().config(++version));
        Until.holds(
                "the others have it",
                () -> runs(cluster.node(1), version) && runs(cluster.node(2), version));
        awaitHealth(cluster.node(1), "the cluster has %d: copy ".formatted(version));

        // when its Corosync is alone for a moment, as with the links of knet, and then meets others
        int seen = away.corosync().output().length();
        cluster.lan().host(3).moveToIsland();
        away.corosync().start();
        Until.holds("it is alone", () -> away.corosync().output().lastIndexOf("Members[1]") > seen);
        cluster.lan().host(3).plugIn();
        Until.holds("it ends itself", () -> !away.corosync().isRunning());
        away.start();

        // then
        Path file = away.corosync().config();
        awaitHealth(away, file + " is older than on the other nodes: copy it");

        // when
        Files.copy(cluster.node(1).corosync().config(), file, StandardCopyOption.REPLACE_EXISTING);
        away.corosync().start();

        // then
        cluster.awaitWhole();
        awaitVersion(version);
        awaitNoTrouble(away);
    }

    @Test
    void shouldWarnWhereTheLossOfOneNodeWouldRebootAll() throws Exception {
        // given
        CorosyncNode node = cluster.node(2);
        String text = cluster.lan().config(++version);
        assertEquals("", node.status().order().cluster().fencingRisk());

        // when
        change(node, text.replace("token: 1500", "token: 1500\n  token_coefficient: 30000"));
        awaitVersion(version);

        // then
        awaitHealth(node, "set 'token_coefficient: 125'");
        assertEquals(timeouts(node), nodeLossMillis(node));

        // when
        change(node, cluster.lan().config(++version));
        awaitVersion(version);

        // then
        Until.holds("no risk", () -> node.status().order().cluster().fencingRisk().isEmpty());
        assertEquals(timeouts(node), nodeLossMillis(node));
    }

    /** What Corosync itself has computed: how long it waits for a lost node. */
    private static long nodeLossMillis(CorosyncNode node) {
        return ((CorosyncStatus) node.status().order().cluster()).nodeLossMillis();
    }

    private static int timeouts(CorosyncNode node) {
        return Stream.of("token", "consensus")
                .map(key -> node.corosync().value("runtime.config.totem." + key).orElseThrow())
                .mapToInt(Integer::parseInt)
                .sum();
    }

    private static void awaitHealth(CorosyncNode node, String text) {
        Until.holds(
                "health says: " + text,
                () -> InProcess.run("health", node.path("").toString()).out().contains(text));
    }

    private static void awaitNoTrouble(CorosyncNode node) {
        Until.holds(
                "no trouble with the cluster",
                () -> node.status().order().cluster().trouble().isEmpty());
    }

    /** As Proxmox's tools do it: a file beside it, then a rename. */
    private static void change(CorosyncNode node, String text) {
        Path fresh = node.path("corosync.conf.new");
        patiently(() -> Files.writeString(fresh, text));
        patiently(() ->
                Files.move(fresh, node.path("corosync.conf"), StandardCopyOption.REPLACE_EXISTING));
    }

    private static void awaitVersion(int wanted) {
        Until.holds(
                "every Corosync has version " + wanted,
                () -> cluster.nodes().stream().allMatch(node -> runs(node, wanted)));
    }

    private static boolean runs(CorosyncNode node, int wanted) {
        return node.corosync()
                .value("totem.config_version")
                .equals(Optional.of(Integer.toString(wanted)));
    }

    /** Programs that leave the daemons little time. */
    private static List<Thread> load(AtomicBoolean isOver) {
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < 2 * Runtime.getRuntime().availableProcessors(); i++) {
            Thread thread =
                    new Thread(() -> {
                        long sum = 0;
                        while (!isOver.get()) {
                            sum += System.nanoTime();
                        }
                        assertTrue(sum != 0);
                    });
            thread.start();
            threads.add(thread);
        }
        return threads;
    }
}
