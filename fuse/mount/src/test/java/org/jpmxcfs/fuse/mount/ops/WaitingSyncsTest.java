package org.jpmxcfs.fuse.mount.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.transport.Sequencer;
import org.jpmxcfs.transport.WaitLimit;
import org.junit.jupiter.api.Test;

final class WaitingSyncsTest {
    private static final int WRITTEN = 7;

    private long nowNanos;

    @Test
    void shouldTimeOutAfter20SecondsInAllWithQueuedWritesThatSync() {
        WaitingSyncs syncs = withFlushOf(Duration.ofSeconds(12));

        assertEquals(WRITTEN, writeWithSync(syncs, caller(1)));
        assertEquals(-Errnos.ETIMEDOUT, writeWithSync(syncs, caller(2)));
        assertEquals(-Errnos.ETIMEDOUT, writeWithSync(syncs, caller(3)));

        assertEquals(SyncDeadlines.LIMIT_NANOS, nowNanos);
    }

    @Test
    void shouldEndASlowSyncAtASignal() {
        WaitingSyncs syncs = withFlushOf(Duration.ofSeconds(12));

        assertEquals(-Errnos.EINTR, syncs.ofFile(caller(1), () -> true));

        assertEquals(WaitingSyncs.POLL_NANOS, nowNanos);
    }

    @Test
    void shouldIgnoreASignalDuringAQuickSync() {
        assertEquals(0, withFlushOf(Duration.ofMillis(300)).ofDirectory(caller(1), () -> true));
    }

    @Test
    void shouldNotSyncAfterAWriteThatIsRefused() {
        WaitingSyncs syncs = withFlushOf(Duration.ofSeconds(12));

        assertEquals(-Errnos.ENOSPC, syncs.afterWrite(caller(1), () -> -Errnos.ENOSPC));

        assertEquals(0, nowNanos);
    }

    @Test
    void shouldRefuseMoreCallersThanMayWaitButNeverDenyAWriteThatIsMade() throws Exception {
        CountDownLatch waiting = new CountDownLatch(WaitingSyncs.COUNT_MAX);
        CompletableFuture<Outcome> disk = new CompletableFuture<>();
        WaitingSyncs syncs =
                new WaitingSyncs(engine(_ -> disk.join()), waiting::countDown, () -> 0);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                for (int i = 0; i < WaitingSyncs.COUNT_MAX; i++) {
                    threads.execute(() -> syncs.ofFile(caller(1), () -> false));
                }
                waiting.await();

                assertTrue(syncs.isAnyWaiting());
                assertEquals(-Errnos.EBUSY, syncs.ofFile(caller(2), () -> false));
                assertEquals(-Errnos.ETIMEDOUT, writeWithSync(syncs, caller(2)));
            } finally {
                disk.complete(Outcome.done());
            }
            syncs.awaitPresentOnes();
            assertFalse(syncs.isAnyWaiting());
        }
    }

    private static int writeWithSync(WaitingSyncs syncs, Caller caller) {
        return syncs.afterWrite(
                caller,
                () -> {
                    syncs.answered(caller); // as each change does
                    return WRITTEN;
                });
    }

    /** The clock advances while a caller waits. */
    private WaitingSyncs withFlushOf(Duration flush) {
        return new WaitingSyncs(engine(limit -> await(flush, limit)), () -> {}, () -> nowNanos);
    }

    private Outcome await(Duration flush, WaitLimit limit) {
        long endNanos = nowNanos + flush.toNanos();
        while (nowNanos < endNanos && !limit.isReached()) {
            nowNanos = Math.min(endNanos, nowNanos + limit.restNanos());
        }
        return nowNanos == endNanos ? Outcome.done() : Outcome.refused(Refusal.TIMED_OUT);
    }

    private static Sequencer engine(Function<WaitLimit, Outcome> sync) {
        return new Sequencer() {
            @Override
            public Outcome submit(Mutation mutation, Author by) {
                throw new AssertionError("a sync has submitted " + mutation);
            }

            @Override
            public Outcome sync(WaitLimit limit) {
                return sync.apply(limit);
            }
        };
    }

    private static Caller caller(int thread) {
        return new Caller(0, thread, false);
    }
}
