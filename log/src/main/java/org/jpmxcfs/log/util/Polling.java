package org.jpmxcfs.log.util;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Waits for what another process or thread brings about without a signal. */
public final class Polling {
    private static final long PAUSE_NANOS_MIN = Duration.ofMillis(2).toNanos();
    private static final long PAUSE_NANOS_MAX = Duration.ofMillis(250).toNanos();

    private Polling() {}

    @FunctionalInterface
    public interface Event<E extends Exception> {
        boolean hasHappened() throws E;
    }

    /** Whether it happens in time. A pause is a 20th of the time so far: long waits cost little. */
    public static <E extends Exception> boolean await(Duration within, Event<E> event) throws E {
        long startNanos = System.nanoTime();
        while (!event.hasHappened()) {
            long waited = System.nanoTime() - startNanos;
            if (waited > within.toNanos()) {
                return false;
            }
            LockSupport.parkNanos(event, Math.min(PAUSE_NANOS_MIN + waited / 20, PAUSE_NANOS_MAX));
        }
        return true;
    }
}
