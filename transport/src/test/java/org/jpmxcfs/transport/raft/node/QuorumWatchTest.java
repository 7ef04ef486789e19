package org.jpmxcfs.transport.raft.node;

import static org.jpmxcfs.transport.raft.node.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jpmxcfs.transport.raft.core.QuorumLease;
import org.jpmxcfs.transport.raft.core.RaftSettings;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Readers on a node whose loop thread takes no more steps. */
class QuorumWatchTest {
    private static final long READS_END = 1_000_000;

    private final AtomicLong now = new AtomicLong();
    private final AtomicInteger news = new AtomicInteger();
    @AutoClose private final QuorumWatch watch = new QuorumWatch(now::get, news::incrementAndGet);
    private final FutureTask<Boolean> read =
            new FutureTask<>(() -> {
                watch.awaitCurrent();
                return true;
            });

    @BeforeEach
    void fallBehindAndRead() {
        follow(RaftSettings.LEASE_NANOS, READS_END);
        assertFalse(watch.isBehind());
        now.set(READS_END);
        assertTrue(watch.isBehind());
        Thread reader = new Thread(read);
        reader.start();
        await("a wait", () -> read.isDone() || reader.getState() == Thread.State.TIMED_WAITING);
        assertFalse(read.isDone());
    }

    @Test
    void shouldTellTheListenerAndEndTheWaitWhenTheNodeHasCaughtUp() throws Exception {
        await("cached attributes are invalidated", () -> news.get() > 1);

        follow(RaftSettings.LEASE_NANOS, READS_END + 1);

        assertTrue(read.get());
    }

    @Test
    void shouldEndTheWaitWithTheQuorum() throws Exception {
        watch.follow(QuorumLease.NONE, QuorumLease.UNLIMITED, now.get());

        assertTrue(read.get());
    }

    @Test
    void shouldEndTheWaitAfterTenSecondsThoughTheNodeStaysBehind() throws Exception {
        now.addAndGet(RaftSettings.LEASE_NANOS);
        follow(2 * RaftSettings.LEASE_NANOS, READS_END);

        assertTrue(read.get());
        assertTrue(watch.isBehind());
    }

    @Test
    void shouldEndTheWaitBeforeAStop() throws Exception {
        watch.prepareStop();

        assertTrue(read.get());
    }

    private void follow(long endNanos, long readsEndNanos) {
        watch.follow(
                new QuorumLease.Until(endNanos), new QuorumLease.Until(readsEndNanos), now.get());
    }
}
