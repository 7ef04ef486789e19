package org.jpmxcfs.fuse.testing;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Waits for a condition, with a deadline. */
public final class Until {
    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(300);

    private Until() {}

    /** Returns when the condition holds; fails the test when it never does. */
    public static void holds(String what, Callable<Boolean> condition) {
        holds(() -> what, condition);
    }

    /** The same, where the text is made only for the failure. */
    public static void holds(Supplier<String> what, Callable<Boolean> condition) {
        holdsWithin(CommandRun.LIMIT, what, condition);
    }

    /** The same, with a deadline other than {@link CommandRun#LIMIT}. */
    public static void holdsWithin(
            Duration limit, Supplier<String> what, Callable<Boolean> condition) {
        long first = System.nanoTime();
        long begin = first;
        while (!holdsNow(condition)) {
            long end = System.nanoTime();
            if (end - first > limit.toNanos()) {
                throw new AssertionError("not within " + limit.toSeconds() + " s: " + what.get());
            }
            if (Thread.currentThread().isInterrupted()) { // by the timeout of the test
                throw new AssertionError("interrupted before this held: " + what.get());
            }
            // What is waited for needs the processor more than a look that runs a command. A
            // long wait may end a twentieth later.
            long pause = Math.max(4 * (end - begin), (end - first) / 20);
            LockSupport.parkNanos(Math.min(Math.max(PAUSE_NANOS_MIN, pause), PAUSE_NANOS_MAX));
            begin = System.nanoTime();
        }
    }

    private static boolean holdsNow(Callable<Boolean> condition) {
        try {
            return condition.call();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}
