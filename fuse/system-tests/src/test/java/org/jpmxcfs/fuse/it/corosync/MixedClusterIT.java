package org.jpmxcfs.fuse.it.corosync;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jpmxcfs.fuse.it.ConstantReaders;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.TestSeed;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Daemons of this program in a cluster with pmxcfs, where a program of it is at hand. */
class MixedClusterIT {
    private static final int COUNT = 3;
    private static final int CHANGES_EACH = Integer.getInteger("corosync.changes", 1_200);
    private static final Duration REJOIN_WITHIN = Duration.ofMinutes(2);

    @BeforeEach
    void requirePeer() {
        PeerDaemon.require();
    }

    @Test
    void shouldWriteTheClusterIdAgainAfterAnOlderPeerHasRemovedIt() throws Exception {
        try (MixedCluster cluster = MixedCluster.of(MixedClusterIT.class, 2, 1)) {
            GroupNode peer = cluster.nodes().get(1);
            Path file = peer.path("cluster-id");
            String id = Files.readString(file);
            assumeTrue(file.toFile().delete(), "this pmxcfs protects the file");

            peer.awaitClusterId();

            assertEquals(id, Files.readString(file));
            cluster.requireVerified();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldKeepOneTreeWithPeersWhoeverChangesIt(int ownCount) throws Exception {
        try (MixedCluster cluster = MixedCluster.of(MixedClusterIT.class, COUNT, ownCount)) {
            // given
            long seed = TestSeed.get();
            List<RandomChanges> writers = new ArrayList<>();
            for (GroupNode node : cluster.nodes()) {
                Random random = new Random(seed + writers.size());
                writers.add(new RandomChanges(node, random, CHANGES_EACH));
            }

            // when
            writers.forEach(RandomChanges::start);
            for (RandomChanges writer : writers) {
                writer.join();
            }

            // then
            cluster.awaitEqual("seed " + seed);
            cluster.requireVerified();
            GroupNode own = cluster.nodes().get(0);
            GroupNode peer = cluster.nodes().get(COUNT - 1);
            assertEquals(
                    Files.readString(peer.path(".clusterlog")),
                    Files.readString(own.path(".clusterlog")));
        }
    }

    /** Holds beside every version of pmxcfs, although they differ in the effect of these calls. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldKeepOneTreeAfterAnEnlargedFileAndARefusedRename(int ownId) throws Exception {
        try (MixedCluster cluster = MixedCluster.of(MixedClusterIT.class, COUNT, 0)) {
            // given
            cluster.replace(ownId, true);
            CorosyncNode own = (CorosyncNode) cluster.nodes().get(ownId - 1);
            GroupNode peer = cluster.nodes().get(COUNT - 1);

            // when: pmxcfs 9.1.6 crashes if it has to read or to send one of these files
            CommandRun.of("truncate", "--size=100", "" + peer.path("f"), "" + peer.path("g"))
                    .requireSuccess();

            // then
            int rejoinCount = requireEqualAfterRejoin(cluster, own, 0);

            // when
            Files.write(peer.path("g"), new byte[] {1, 2, 3}, StandardOpenOption.WRITE);
            Files.write(peer.path("f"), new byte[] {1, 2, 3}, StandardOpenOption.WRITE);
            Files.createFile(peer.path("h"));
            try (RandomAccessFile file = new RandomAccessFile(peer.path("h").toFile(), "rw")) {
                file.setLength(100);
                file.write(new byte[] {1, 2, 3});
            }

            // then
            rejoinCount = requireEqualAfterRejoin(cluster, own, rejoinCount);
            cluster.awaitEqual("after the short writes");

            // when
            Files.createDirectories(peer.path("full/entry"));
            Files.createDirectory(peer.path("empty"));
            assertThrows(
                    IOException.class,
                    () -> Files.move(peer.path("full"), peer.path("empty"), ATOMIC_MOVE));

            // then
            requireEqualAfterRejoin(cluster, own, rejoinCount);
            Files.createDirectories(peer.path("empty/moved"));
            cluster.awaitEqual("after the refused rename");
        }
    }

    /**
     * Waits for a further rejoin, and returns the number of all rejoins. A verification repairs
     * what it finds, so the logs must show that it has found nothing.
     */
    private static int requireEqualAfterRejoin(
            MixedCluster cluster, CorosyncNode own, int earlierCount) throws IOException {
        AtomicReference<String> seen = new AtomicReference<>();
        Until.holdsWithin(
                REJOIN_WITHIN,
                () -> "rejoin %d in this log:%n%s".formatted(earlierCount + 1, seen.get()),
                () -> {
                    seen.set(own.daemon().foregroundErr());
                    return rejoinCount(seen.get()) > earlierCount;
                });
        cluster.awaitWhole();
        cluster.requireVerified();
        String log = own.daemon().foregroundErr();
        assertFalse(log.contains("superseded"), log);
        for (GroupNode node : cluster.nodes()) {
            if (node instanceof PeerDaemon peer) {
                assertFalse(peer.output().contains("wrong checksum"), peer.output());
            }
        }
        return rejoinCount(log);
    }

    /** Several changes may share a rejoin, whose line names only one of them. */
    private static int rejoinCount(String log) {
        return (int) log.lines().filter(line -> line.contains("synchronised again: ")).count();
    }

    @Test
    void shouldChangeOverNodeByNodeAndBackUnderAWritingClient() throws Exception {
        try (MixedCluster cluster = MixedCluster.of(MixedClusterIT.class, COUNT, 0)) {
            for (int id = 1; id <= COUNT; id++) {
                change(cluster, id, true);
            }
            for (int id = 1; id <= COUNT; id++) {
                change(cluster, id, false);
            }
        }
    }

    /** The client works through a node that stays, so it must not see an error at all. */
    private static void change(MixedCluster cluster, int id, boolean toOwn) throws Exception {
        GroupNode staying = cluster.nodes().get(id % COUNT);
        Path file = staying.path("written-" + id + toOwn);
        AtomicBoolean isOver = new AtomicBoolean();
        List<IOException> errors = new ArrayList<>();
        int[] lines = new int[1];
        Thread client =
                new Thread(() -> {
                    while (!isOver.get() && errors.isEmpty()) {
                        try {
                            Files.writeString(file, "line " + ++lines[0] + "\n");
                        } catch (IOException e) {
                            errors.add(e);
                        }
                    }
                });
        client.start();
        try (ConstantReaders readers =
                ConstantReaders.start(
                        COUNT,
                        id % COUNT + 1,
                        (node, path) -> cluster.nodes().get(node - 1).path(path))) {
            cluster.replace(id, toOwn);
            readers.requireWholeReads();
        }
        Until.holds("the client goes on", () -> lines[0] > 10 || !errors.isEmpty());
        isOver.set(true);
        client.join();
        assertEquals(List.of(), errors, "while node " + id + " was changed");
        cluster.awaitEqual("after the change of node " + id);
        assertTrue(
                Files.readString(cluster.nodes().get(id - 1).path("" + file.getFileName()))
                        .contains("line " + lines[0]));
        cluster.requireVerified();
    }
}
