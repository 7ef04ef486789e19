package org.jpmxcfs.transport.raft.node;

import static org.jpmxcfs.transport.raft.node.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.transport.Durability;
import org.jpmxcfs.transport.WaitLimit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a caller of fsync is told. These journals sync only on request. */
class ClusterSyncTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @EnumSource(Durability.class)
    void shouldReturnWhenAMajorityHasSynced(Durability durability) throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 3, durability)) {
            for (TestNode writer : cluster.nodes()) {
                assertTrue(writer.submit("of" + writer.id()).isDone());
                long index = writer.state().appliedIndex();

                assertTrue(writer.sequencer().sync(WaitLimit.NONE).isDone());

                long syncedCount =
                        cluster.nodes().stream()
                                .filter(node -> node.journal().syncedIndex() >= index)
                                .count();
                assertTrue(syncedCount >= 2, "synced on " + syncedCount);
            }
        }
    }

    @Test
    void shouldWaitForASecondDiskWhileOtherWritesDoNot() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 3)) {
            TestNode writer = cluster.follower();
            List<CompletableFuture<Void>> disks = hangOtherDisks(cluster, writer);
            try {
                CompletableFuture<Outcome> fsync = writeAndSyncOwnDisk(writer);

                assertTrue(writer.submit("lock").isDone());
                assertFalse(fsync.isDone());

                disks.getFirst().complete(null);
                assertTrue(fsync.get().isDone());
            } finally {
                disks.forEach(disk -> disk.complete(null));
            }
        }
    }

    @Test
    void shouldTimeOutAtTheCallersLimitAndSucceedOnceASecondDiskHasSynced() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 3)) {
            TestNode writer = cluster.follower();
            List<CompletableFuture<Void>> disks = hangOtherDisks(cluster, writer);
            try {
                assertTrue(writer.submit("file").isDone());
                long index = writer.state().appliedIndex();
                WaitLimit afterOwnDisk = () -> writer.journal().syncedIndex() < index ? 100_000 : 0;

                assertEquals(Refusal.TIMED_OUT, writer.sequencer().sync(afterOwnDisk).refusal());
            } finally {
                disks.forEach(disk -> disk.complete(null));
            }
            assertTrue(writer.sequencer().sync(WaitLimit.NONE).isDone());
        }
    }

    @Test
    @Tag("slow")
    void shouldTimeOutWhenTheQuorumEndsAndThenBeRefused() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 3)) {
            TestNode writer = cluster.follower();
            List<CompletableFuture<Void>> disks = hangOtherDisks(cluster, writer);
            try {
                CompletableFuture<Outcome> fsync = writeAndSyncOwnDisk(writer);

                cluster.network().cut(writer.id());
                cluster.clock().hurryUntil("quorum is lost", () -> !writer.sequencer().isQuorate());

                assertEquals(Refusal.TIMED_OUT, fsync.get().refusal());
                assertEquals(Refusal.NO_QUORUM, writer.sequencer().sync(WaitLimit.NONE).refusal());
            } finally {
                disks.forEach(disk -> disk.complete(null));
            }
        }
    }

    private static List<CompletableFuture<Void>> hangOtherDisks(TestCluster cluster, TestNode own) {
        return cluster.nodes().stream()
                .filter(node -> node != own)
                .map(node -> node.journal().hangSyncs())
                .toList();
    }

    /** Returns the call of fsync, once that has synced the writer's own disk. */
    private static CompletableFuture<Outcome> writeAndSyncOwnDisk(TestNode writer) {
        assertTrue(writer.submit("file").isDone());
        long index = writer.state().appliedIndex();
        CompletableFuture<Outcome> fsync =
                CompletableFuture.supplyAsync(() -> writer.sequencer().sync(WaitLimit.NONE));
        await("its own sync", () -> writer.journal().syncedIndex() >= index);
        return fsync;
    }
}
