package org.jpmxcfs.fuse.retention;

import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jpmxcfs.fuse.data.History;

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

    /** The period in which it has not been set, as far as calls show; none if that is shorter. */
    History.Run runOfAtLeast(Duration time) {
        long nanos = nanoTime.getAsLong();
        long millis = clock.millis();
        long ahead = millis - TimeUnit.NANOSECONDS.toMillis(nanos);
        if (Math.abs(ahead - aheadMillis) >= STEP_MILLIS_MIN) {
            begin();
        }
        long steadyMillis = TimeUnit.NANOSECONDS.toMillis(nanos - sinceNanos);
        return steadyMillis >= time.toMillis()
                ? new History.Run(millis - steadyMillis, millis)
                : History.Run.NONE;
    }
}
