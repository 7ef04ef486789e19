package org.jpmxcfs.bench.disturbance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** When a seed counts as worse than with pmxcfs. */
class ClientReportTest {
    private static final ClientReport BAD =
            new ClientReport(10, 1, Map.of("node1 save: refused", 2), 1, 1, 5, 61, 1, false);

    @Test
    void shouldNameEachWayInWhichThePeerDidBetter() {
        assertEquals(
                List.of(
                        "acknowledged changes were lost",
                        "the target of a move lacked its guest",
                        "the cluster did not recover",
                        "more watchdogs expired",
                        "more calls failed"),
                BAD.shortfallsBeside(ClientReport.NONE));
        assertEquals(List.of(), ClientReport.NONE.shortfallsBeside(BAD));
    }

    @Test
    void shouldNotExcuseABrokenGuaranteeThatThePeerBreaksToo() {
        assertEquals(3, BAD.shortfallsBeside(BAD).size());
    }

    @Test
    void shouldSumCountsAndTakeTheLongerTimes() {
        assertEquals("20 | 2 | 4 | 2 | 2 | 5.0 s | 61.0 s | 2; no recovery", BAD.plus(BAD).cells());
    }
}
