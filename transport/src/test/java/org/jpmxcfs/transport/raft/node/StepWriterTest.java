package org.jpmxcfs.transport.raft.node;

import static org.jpmxcfs.transport.raft.node.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jpmxcfs.log.model.Refusal;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The writes of a member whose disk is slow or fails, seen from its sequencer and its journal. */
@Tag("slow")
class StepWriterTest {
    @TempDir private Path directory;

    @Test
    void shouldFinishTheWriteUnderWayAndDropTheOthersAtAStop() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 3)) {
            // given
            TestNode behind = cluster.follower();
            CompletableFuture<Void> disk = fallBehind(cluster, behind);
            long lastIndex = behind.journal().lastIndex();

            // when
            CompletableFuture<Void> closed = CompletableFuture.runAsync(behind.sequencer()::close);
            await("the stop", () -> behind.status().trouble().contains("stopping"));
            assertFalse(closed.isDone());
            disk.complete(null);
            closed.get();

            // then
            assertEquals(lastIndex + 1, behind.journal().lastIndex());
            assertTrue(behind.journal().committedIndex() <= lastIndex + 1);
        }
    }

    @Test
    void shouldWriteTogetherWhatHasWaitedTogether() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 3)) {
            // given
            TestNode behind = cluster.follower();
            CompletableFuture<Void> disk = fallBehind(cluster, behind);
            long batchCount = behind.journal().batchCount();

            // when
            disk.complete(null);
            cluster.awaitAgreement(List.of("waiting9"));

            // then
            assertEquals(batchCount + 1, behind.journal().batchCount());
        }
    }

    @Test
    void shouldNotAcknowledgeAnEntryWhoseAppendBrokeAnInvariant() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 1)) {
            TestNode node = cluster.leader();
            assertTrue(node.submit("a").isDone());

            node.journal().hang().completeExceptionally(new IllegalStateException("broken"));

            assertFalse(node.submit("b").isDone());
            assertEquals(Refusal.IO_ERROR, node.submit("c").refusal());
            assertEquals(List.of("a"), node.state().names());
        }
    }

    /** Lets the write of one entry hang until the result is completed. Ten more wait behind it. */
    private static CompletableFuture<Void> fallBehind(TestCluster cluster, TestNode follower) {
        TestNode leader = cluster.leader();
        assertTrue(follower.submit("before").isDone());
        await(
                "the last commit mark",
                () -> follower.journal().committedIndex() == leader.journal().lastIndex());
        CompletableFuture<Void> disk = follower.journal().hang();
        assertTrue(leader.submit("hanging").isDone());
        await("the hanging write", () -> disk.getNumberOfDependents() > 0);
        for (int i = 0; i < 10; i++) {
            assertTrue(leader.submit("waiting" + i).isDone());
        }
        await("the entries", () -> follower.status().lastIndex() == leader.journal().lastIndex());
        return disk;
    }
}
