package org.jpmxcfs.bench.disturbance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.bench.disturbance.BusyHost.Load;
import org.jpmxcfs.bench.disturbance.BusyHostComparison.Result;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a load of guests counts as worse than with pmxcfs. */
class BusyHostComparisonTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a call within a second,          SWAP,   900, 0, 0,    10, 0, 0",
        "a call within twice the peer's,  SWAP,  3000, 0, 0,  2000, 0, 0",
        "a call beyond both,              SWAP,  3000, 0, 0,  1400, 0, 1",
        "a long call under all loads,     ALL,   9000, 0, 0,    10, 0, 0",
        "an election,                     ALL,     10, 1, 0,    10, 0, 1",
        "an expired watchdog,             ALL,  70000, 0, 1,    10, 0, 1",
        "the same with the peer,          ALL,  70000, 0, 1, 70000, 1, 0"
    })
    void shouldJudgeBesideThePeer(
            String what,
            Load load,
            long millis,
            long elections,
            int watchdogs,
            long peerMillis,
            int peerWatchdogs,
            int shortfallCount) {
        Result own = new Result(load, Target.LEADER, millis, 0, elections, 0, report(watchdogs));
        Result peer = new Result(load, Target.PMXCFS, peerMillis, 0, 0, 0, report(peerWatchdogs));

        assertEquals(shortfallCount, own.shortfalls(Optional.of(peer)).size(), what);
    }

    private static ClientReport report(int expiredWatchdogs) {
        return new ClientReport(
                1, 0, Map.of(), 0, 0, 0, 0, 0, 0, 0, expiredWatchdogs, 0, List.of(), true);
    }
}
