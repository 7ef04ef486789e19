package org.jpmxcfs.bench.disturbance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** When a seed counts as worse than with pmxcfs. */
class ClientReportTest {
    private static final ClientReport BAD =
            new ClientReport(
                    10,
                    1,
                    Map.of("node1 save: refused", 2),
                    3,
                    12,
                    1,
                    1,
                    5,
                    9,
                    61,
                    1,
                    1,
                    List.of(),
                    false);

    @Test
    void shouldNameEachWayInWhichThePeerDidBetter() {
        assertEquals(
                List.of(
                        "acknowledged changes were lost",
                        "the watchdog of a healthy node expired",
                        "the cluster did not recover",
                        "the target of a move lacked its guest",
                        "more watchdogs expired",
                        "a watchdog went longer without an update",
                        "nodes could not save for longer",
                        "more calls failed"),
                BAD.shortfallsBeside(ClientReport.NONE));
        assertEquals(List.of(), ClientReport.NONE.shortfallsBeside(BAD));
    }

    @Test
    void shouldNotExcuseABrokenGuaranteeThatThePeerBreaksToo() {
        assertEquals(4, BAD.shortfallsBeside(BAD).size());
    }

    @Test
    void shouldJudgeTimesAlsoIfNoCallFailedAndNoWatchdogExpired() {
        assertEquals(
                List.of("nodes could not save for longer"),
                waited(29, 20).shortfallsBeside(waited(8, 20)));
        assertEquals(
                List.of("a watchdog went longer without an update"),
                waited(8, 46).shortfallsBeside(waited(8, 32)));
        assertEquals(List.of(), waited(9, 20).shortfallsBeside(waited(8, 12)));
    }

    @Test
    void shouldFailNoSeedForWaitsWithinTheirLimit() {
        ClientReport patient =
                new ClientReport(10, 0, Map.of(), 4, 12.5, 0, 0, 0, 0, 0, 0, 0, List.of(), true);

        assertEquals(List.of(), patient.shortfallsBeside(ClientReport.NONE));
    }

    @Test
    void shouldFailASeedInWhichTheOperatorFoundABrokenRule() {
        List<String> rules = List.of("a removal left no majority that runs");

        assertEquals(
                rules,
                new ClientReport(10, 0, Map.of(), 0, 0, 0, 0, 0, 0, 0, 0, 0, rules, true)
                        .violations());
    }

    private static ClientReport waited(double secondsUnableToSave, double secondsWithoutRenewal) {
        return new ClientReport(
                10,
                0,
                Map.of(),
                0,
                0,
                0,
                0,
                0,
                secondsUnableToSave,
                secondsWithoutRenewal,
                0,
                0,
                List.of(),
                true);
    }

    @Test
    void shouldSumCountsAndTakeTheLongerTimes() {
        assertEquals(
                "20 | 2 | 4 | 6, up to 12.0 s | 2 | 2 | 5.0 s | 18.0 s | 61.0 s | 2; no recovery",
                BAD.plus(BAD).cells());
    }
}
