package org.jpmxcfs.transport.raft.node;

import java.util.Collection;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jpmxcfs.log.util.DaemonThreads;

/**
 * The time of a cluster in a test: it goes on with that of the machine, but no faster than all
 * nodes get their turn. So a busy machine makes a test slower, and no leader silent. A test that
 * only waits for a time-out lets the clock {@link #hurry}.
 */
final class PacedClock implements AutoCloseable {
    private static final long STEP_NANOS = 1_000_000;
    private static final long STEP_NANOS_MAX = 5 * STEP_NANOS;

    private record Timer(long dueNanos, Runnable action) {}

    private final Queue<Timer> timers =
            new PriorityBlockingQueue<>(1, (a, b) -> Long.signum(a.dueNanos() - b.dueNanos()));
    private final Supplier<Collection<? extends ExecutorService>> loops;
    private final int slowdown;
    private volatile long nanos = System.nanoTime();
    private volatile BooleanSupplier isHurrying = () -> false;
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

    /** Lets each turn of the nodes take the longest step during a wait. */
    void hurry(Runnable wait) {
        hurryWhile(() -> true, wait);
    }

    /** Hurries until a condition holds, and no further if the calling thread is late. */
    void hurryUntil(String what, BooleanSupplier condition) {
        hurryWhile(() -> !condition.getAsBoolean(), () -> TestCluster.await(what, condition));
    }

    private void hurryWhile(BooleanSupplier condition, Runnable wait) {
        isHurrying = condition;
        try {
            wait.run();
        } finally {
            isHurrying = () -> false;
        }
    }

    /** Returns when at least so much time has passed. */
    void pass(long durationNanos) {
        long end = nanos + durationNanos;
        hurryUntil("the time has passed", () -> nanos - end >= 0);
    }

    /** The thread of a node. Its delays end by this clock, if that is ahead of the machine's. */
    ScheduledThreadPoolExecutor newLoop(String name) {
        return new ScheduledThreadPoolExecutor(1, DaemonThreads.factory(name)) {
            @Override
            public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
                ScheduledFuture<?> future = super.schedule(task, delay, unit);
                if (delay > 0) {
                    timers.add(
                            new Timer(
                                    nanos + unit.toNanos(delay), () -> runNow(this, future, task)));
                }
                return future;
            }
        };
    }

    /** Runs a task in the place of its future, unless that has run or was cancelled. */
    private static void runNow(Executor loop, Future<?> future, Runnable task) {
        try {
            loop.execute(() -> {
                if (future.cancel(false)) {
                    task.run();
                }
            });
        } catch (RejectedExecutionException gone) {
            return;
        }
    }

    private void run() {
        long last = System.nanoTime();
        while (!isClosed) {
            boolean hurries = isHurrying.getAsBoolean();
            LockSupport.parkNanos(hurries ? STEP_NANOS / 10 : STEP_NANOS);
            loops.get().forEach(PacedClock::awaitTurn);
            long now = System.nanoTime();
            nanos += hurries ? STEP_NANOS_MAX : Math.min((now - last) / slowdown, STEP_NANOS_MAX);
            last = now;
            while (!timers.isEmpty() && nanos - timers.element().dueNanos() >= 0) {
                timers.remove().action().run();
            }
        }
    }

    /** Until a loop has done what it had to do when this was called, or is shut down. */
    private static void awaitTurn(ExecutorService loop) {
        try {
            Thread clock = Thread.currentThread();
            AtomicBoolean isDone = new AtomicBoolean();
            loop.execute(() -> {
                isDone.set(true);
                LockSupport.unpark(clock);
            });
            while (!isDone.get() && !loop.isShutdown()) {
                LockSupport.parkNanos(STEP_NANOS);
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
