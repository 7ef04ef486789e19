package org.jpmxcfs.transport.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LastDayCounterTest {
    private long hours;

    @Test
    void shouldForgetEachEventAfterADay() {
        LastDayCounter counter = new LastDayCounter(() -> TimeUnit.HOURS.toNanos(hours));
        counter.add();
        hours = 23;
        counter.add();
        assertEquals(2, counter.count());

        hours = 24;

        assertEquals(1, counter.count());
    }
}
