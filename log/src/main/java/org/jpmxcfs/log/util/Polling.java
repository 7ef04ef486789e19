package org.jpmxcfs.log.util;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** Waits for what another process or thread brings about without a signal. */
public final class Polling {
    private static final long PAUSE_NANOS_MIN = Duration.ofMillis(2).toNanos();
    private static final long PAUSE_NANOS_MAX = Duration.ofMillis(250).toNanos();

    private Polling() {}

    @FunctionalInterface
    public interface Look<T, E extends Exception> {
        T take() throws E;
    }

    /** Whether the condition becomes true within the time limit. */
    public static <E extends Exception> boolean await(Duration within, Look<Boolean, E> look)
            throws E {
        return until(within, look, Boolean::booleanValue);
    }

    /** Returns the last value seen. Each pause is a 20th of the time waited so far. */
    public static <T, E extends Exception> T until(
            Duration within, Look<T, E> look, Predicate<T> endsWait) throws E {
        long startNanos = System.nanoTime();
        while (true) {
            T seen = look.take();
            long waited = System.nanoTime() - startNanos;
            if (endsWait.test(seen) || waited > within.toNanos()) {
                return seen;
            }
            LockSupport.parkNanos(look, Math.min(PAUSE_NANOS_MIN + waited / 20, PAUSE_NANOS_MAX));
        }
    }
}
