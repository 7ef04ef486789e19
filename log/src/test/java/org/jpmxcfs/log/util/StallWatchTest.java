package org.jpmxcfs.log.util;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

class StallWatchTest {
    private final BlockingQueue<String> stalled = new LinkedBlockingQueue<>();

    @Test
    void shouldReportEachStalledCallOnceAndNoneThatHasEnded() throws InterruptedException {
        try (StallWatch<String> watch = new StallWatch<>("watch", stalled::add)) {
            for (int round = 0; round < 3; round++) {
                // given a call that a busy machine may stall, too
                String quick = "quick";
                watch.begin(quick);
                if (!watch.end(quick)) {
                    assertEquals(quick, stalled.take());
                }

                // when
                String slow = "slow " + round;
                watch.begin(slow);

                // then
                assertEquals(slow, stalled.take());
                assertFalse(watch.end(slow));
            }
        }
        assertNull(stalled.poll());
    }
}
