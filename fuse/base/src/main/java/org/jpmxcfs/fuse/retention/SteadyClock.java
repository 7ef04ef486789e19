package org.jpmxcfs.fuse.retention;

import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Knows for how long the machine's clock was not set: before, it may be years wrong. */
final class SteadyClock {
    private static final long STEP_MILLIS_MIN = TimeUnit.MINUTES.toMillis(1);

    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private long sinceNanos;
    private long aheadMillis; // of the monotonic clock, which cannot be set

    SteadyClock(InstantSource clock, LongSupplier nanoTime) {
        this.clock = clock;
        this.nanoTime = nanoTime;
        begin();
    }

    private void begin() {
        sinceNanos = nanoTime.getAsLong();
        aheadMillis = clock.millis() - TimeUnit.NANOSECONDS.toMillis(sinceNanos);
    }

    /** Whether it has not been set for this long, as far as the calls of this method show. */
    boolean isSteadyFor(Duration time) {
        long now = nanoTime.getAsLong();
        long ahead = clock.millis() - TimeUnit.NANOSECONDS.toMillis(now);
        if (Math.abs(ahead - aheadMillis) >= STEP_MILLIS_MIN) {
            begin();
        }
        return nanoTime.getAsLong() - sinceNanos >= time.toNanos();
    }
}
