package org.jpmxcfs.bench.disturbance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The time in which a node could not save. */
class GapsTest {
    private long nowNanos;
    private long bootNanos;
    private final Gaps gaps = new Gaps(() -> nowNanos, () -> bootNanos);

    @Test
    void shouldSumTheOutagesWithoutTheUsualPauses() {
        markAt(300, 600, 7_600, 7_900, 9_900);

        assertEquals(9, gaps.outageSeconds());
        assertEquals(7, gaps.longestSeconds());
    }

    @Test
    void shouldCountALostNodeOnlyFromItsBoot() {
        markAt(300);
        bootNanos = TimeUnit.SECONDS.toNanos(70);
        markAt(74_000);

        assertEquals(4, gaps.outageSeconds());
        assertEquals(4, gaps.longestSeconds());
    }

    private void markAt(long... millis) {
        for (long each : millis) {
            nowNanos = TimeUnit.MILLISECONDS.toNanos(each);
            gaps.mark();
        }
    }
}
