package org.jpmxcfs.transport.raft.node;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jpmxcfs.log.util.DaemonThreads;

/**
 * The time of a cluster in a test: it goes on with that of the machine, but no faster than all
 * nodes get their turn. So a busy machine makes a test slower, and no leader silent.
 */
final class PacedClock implements AutoCloseable {
    private static final long STEP_NANOS = 1_000_000;
    private static final long STEP_NANOS_MAX = 5 * STEP_NANOS;

    private final Supplier<Collection<? extends ExecutorService>> loops;
    private final int slowdown;
    private volatile long nanos = System.nanoTime();
    private volatile boolean isClosed;

    /** Begins to run; {@code loops} gives the threads of the nodes that are up. */
    PacedClock(Supplier<Collection<? extends ExecutorService>> loops) {
        this(loops, 1);
    }

    /** The same, but at least so many times slower than the machine's clock. */
    PacedClock(Supplier<Collection<? extends ExecutorService>> loops, int slowdown) {
        this.loops = loops;
        this.slowdown = slowdown;
        DaemonThreads.create("clock", this::run).start();
    }

    /** The time, in nanoseconds since some moment. */
    long nanos() {
        return nanos;
    }

    private void run() {
        long last = System.nanoTime();
        while (!isClosed) {
            LockSupport.parkNanos(STEP_NANOS);
            loops.get().forEach(PacedClock::awaitTurn);
            long now = System.nanoTime();
            nanos += Math.min((now - last) / slowdown, STEP_NANOS_MAX);
            last = now;
        }
    }

    /** Until a loop has done what it had to do when this was called, or is shut down. */
    private static void awaitTurn(ExecutorService loop) {
        try {
            CompletableFuture<Void> turn = CompletableFuture.runAsync(() -> {}, loop);
            while (!turn.isDone() && !loop.isShutdown()) {
                LockSupport.parkNanos(STEP_NANOS / 10);
            }
        } catch (RejectedExecutionException gone) {
            return;
        }
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
