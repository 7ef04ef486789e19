package org.jpmxcfs.log.util;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PollingTest {
    private final AtomicInteger looks = new AtomicInteger();

    @Test
    void shouldLookUntilItHasHappened() {
        assertTrue(Polling.await(Duration.ofMinutes(10), () -> looks.incrementAndGet() == 3));
        assertEquals(3, looks.get());
    }

    @Test
    void shouldReturnWhatEndedTheWaitOrWasSeenLast() {
        assertEquals(3, Polling.until(Duration.ofMinutes(10), looks::incrementAndGet, n -> n > 2));
        int last = Polling.until(Duration.ofMillis(10), looks::incrementAndGet, n -> false);
        assertEquals(looks.get(), last);
    }

    @Test
    void shouldLookOnceWithoutTime() {
        assertTrue(Polling.await(Duration.ZERO, () -> true));
    }

    @Test
    void shouldGiveUpAfterItsTimeAndFewLooks() {
        // given
        Duration within = Duration.ofMillis(500);
        long startNanos = System.nanoTime();

        // when
        boolean hasHappened = Polling.await(within, () -> looks.incrementAndGet() < 0);

        // then
        assertFalse(hasHappened);
        assertTrue(System.nanoTime() - startNanos >= within.toNanos());
        assertTrue(looks.get() < 100, looks::toString);
    }
}
