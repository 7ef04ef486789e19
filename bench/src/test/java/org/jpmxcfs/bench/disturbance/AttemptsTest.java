package org.jpmxcfs.bench.disturbance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What refusals and waits cost a client that calls every 500 ms. */
class AttemptsTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a quick success, false, 3, 0",
        "a wait that Proxmox sits out, false, 9999, 0",
        "a quick refusal, true, 3, 1",
        "a refusal after a wait, true, 5000, 11",
        "a success after 29 s, false, 29000, 59"
    })
    void shouldCountALongWaitLikeRefusalsForTheSameTime(
            String what, boolean isRefused, long tookMillis, int failures) {
        assertEquals(
                failures,
                Attempts.countFailures(isRefused, tookMillis, 500, Attempts.LOCK_MILLIS_MAX),
                what);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the wait for a lost target, false, 12500, 0",
        "that wait with an election, false, 20000, 0",
        "a longer wait than is promised, false, 29000, 59",
        "a refusal after the wait, true, 12500, 26"
    })
    void shouldNotCountThePromisedWaitOfAMove(
            String what, boolean isRefused, long tookMillis, int failures) {
        assertEquals(
                failures,
                Attempts.countFailures(isRefused, tookMillis, 500, Attempts.MOVE_MILLIS_MAX),
                what);
    }
}
