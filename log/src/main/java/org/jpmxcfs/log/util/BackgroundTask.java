package org.jpmxcfs.log.util;

import java.io.IOException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/**
 * Repeats a step in a thread of its own, and rests in between. A step that fails is repeated, too;
 * its reason is reported unless it is that of the failure before.
 */
public final class BackgroundTask implements AutoCloseable {
    /** A step returns this when only {@link #wake} can bring something to do. */
    public static final long UNTIL_WOKEN = Long.MAX_VALUE;

    /** The last step returns this. */
    public static final long END = -1;

    private static final long STOP_MILLIS_MAX = 30_000;

    private final long retryNanos;
    private final Step step;
    private final BiConsumer<String, Exception> report;
    private final Thread thread;
    private long firstNanos;
    private volatile boolean isWoken; // since the last step began
    private volatile boolean isStopped;
    private volatile String trouble = "";

    /** What is repeated. It should end soon once {@link #isStopped}. */
    public interface Step {
        /** Does what is due, and returns after how many nanoseconds something else is. */
        long run() throws IOException;
    }

    /** A task that rests this long after a failure. */
    public BackgroundTask(
            String name, long retryNanos, Step step, BiConsumer<String, Exception> report) {
        this.retryNanos = retryNanos;
        this.step = step;
        this.report = report;
        this.thread = DaemonThreads.create(name, this::repeat);
    }

    /** Starts the thread, which rests before the first step. */
    public void startAfter(long nanos) {
        firstNanos = nanos;
        thread.start();
    }

    public void start() {
        startAfter(0);
    }

    private void repeat() {
        long next = firstNanos;
        while (next != END && !isStopped) {
            if (!isWoken) {
                rest(next);
            }
            isWoken = false;
            next = isStopped ? END : attempt();
        }
    }

    /** Does one step; returns after how many nanoseconds the next is due. */
    public long attempt() {
        try {
            long next = step.run();
            trouble = "";
            return next;
        } catch (IOException | RuntimeException e) {
            String reason = FailureText.of(e);
            if (!reason.equals(trouble)) {
                trouble = reason;
                report.accept(reason, e);
            }
            return retryNanos;
        }
    }

    /** Forgets the last failure: the present step goes on for long, and works. */
    public void recovered() {
        trouble = "";
    }

    /** Why the last step failed; empty if it did not. */
    public String trouble() {
        return trouble;
    }

    public boolean isStopped() {
        return isStopped;
    }

    /** Rests this long, or until it is woken. Called by the step. */
    public void rest(long nanos) {
        if (!isStopped) { // a lock that the step waited for may have used up the last wake
            LockSupport.parkNanos(this, nanos);
        }
    }

    /**
     * Rests this long although it is woken, unless the condition ends. Called by the step, which
     * {@link #rest} would not hold: the wake that began the step may have left a permit.
     */
    public void restWhile(BooleanSupplier condition, long nanos) {
        long endNanos = System.nanoTime() + nanos;
        while (condition.getAsBoolean() && !isStopped && endNanos - System.nanoTime() > 0) {
            rest(endNanos - System.nanoTime());
        }
    }

    /** There is something to do now. */
    public void wake() {
        isWoken = true; // the step itself may rest at this moment
        LockSupport.unpark(thread);
    }

    /** Wakes the thread for the last time, and waits until it has ended; false after 30 s. */
    public boolean stop() {
        askToStop();
        return DaemonThreads.join(thread, STOP_MILLIS_MAX);
    }

    /** Lets no further step begin, and returns at once. */
    public void askToStop() {
        isStopped = true;
        wake();
    }

    /** As {@link #stop}, for a step that waits only for the disk, however slow that is. */
    public void stopWithoutLimit() {
        askToStop();
        DaemonThreads.join(thread, Long.MAX_VALUE);
    }

    @Override
    public void close() {
        stop();
    }
}
