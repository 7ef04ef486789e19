package org.jpmxcfs.bench.disturbance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.bench.disturbance.BusyDiskComparison.Calls;
import org.jpmxcfs.bench.disturbance.BusyDiskComparison.Result;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a load of a disk misses an aim. */
class BusyDiskComparisonTest {
    private static final Result PEER =
            result(Target.PMXCFS_ALL, 0, new Calls(0, Map.of(), 25_000, 25_000, 25_000, 30_000));

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "all at their limits, RAFT_ALL,  0,   0, 0, 1000, 1000, 5000, 10000, 0",
        "an election,         RAFT_ALL,  1,   0, 0, 1000, 1000, 5000, 10000, 1",
        "a lost quorum,       RAFT_ALL,  0, 200, 0, 1000, 1000, 5000, 10000, 1",
        "a failed call,       RAFT_ALL,  0,   0, 1, 1000, 1000, 5000, 10000, 1",
        "a long read,         RAFT_ALL,  0,   0, 0, 1001, 1000, 5000, 10000, 1",
        "a long IPC call,     RAFT_ALL,  0,   0, 0, 1000, 1001, 5000, 10000, 1",
        "a long save,         RAFT_ALL,  0,   0, 0, 1000, 1000, 5001, 10000, 1",
        "a late renewal,      RAFT_ALL,  0,   0, 0, 1000, 1000, 5000, 10001, 1",
        "all after a kill,    RAFT_KILL, 1, 200, 1, 1001, 1001, 5001, 10001, 0"
    })
    void shouldJudgeBesideThePeer(
            String what,
            Target target,
            long elections,
            long millisWithoutQuorum,
            int refusalCount,
            long readMillis,
            long ipcMillis,
            long saveMillis,
            long renewalMillis,
            int shortfallCount) {
        Map<String, Integer> refusals = refusalCount == 0 ? Map.of() : Map.of("save", refusalCount);
        Calls calls =
                new Calls(
                        millisWithoutQuorum,
                        refusals,
                        readMillis,
                        ipcMillis,
                        saveMillis,
                        renewalMillis);

        Result own = result(target, elections, calls);

        assertEquals(shortfallCount, own.shortfalls(Optional.of(PEER)).size(), what);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a restart at its limits,   RESTART,  10000, 200, 0, 9000, 20000, 0",
        "a slow restart,            RESTART,  10001, 200, 0, 9000, 20000, 1",
        "a late renewal,            RESTART,  10000, 200, 0, 9000, 20001, 1",
        "a failed call,             RESTART,  10000, 200, 1, 9000, 20000, 1",
        "a failed call at a crash,  CRASH,    10000, 200, 1, 9000, 20000, 0",
        "a slow start after it,     CRASH,    10001, 200, 1, 9000, 20000, 1",
        "a throttle at its limit,   THROTTLE,     0,   0, 0, 2000,  4000, 0",
        "a long throttled call,     THROTTLE,     0,   0, 0, 2001,  4000, 1",
        "a quorum lost to it,       THROTTLE,     0, 200, 0, 2000,  4000, 1"
    })
    void shouldJudgeARestartAndAThrottleByTheirOwnAims(
            String what,
            BusyHost.Load load,
            long restartMillis,
            long millisWithoutQuorum,
            int refusalCount,
            long saveMillis,
            long renewalMillis,
            int shortfallCount) {
        Map<String, Integer> refusals = refusalCount == 0 ? Map.of() : Map.of("save", refusalCount);
        Calls calls = new Calls(millisWithoutQuorum, refusals, 0, 0, saveMillis, renewalMillis);

        Result own =
                new Result(load, Target.LEADER, 0, 0, 1, restartMillis, calls, ClientReport.NONE);

        assertEquals(shortfallCount, own.shortfalls(Optional.empty()).size(), what);
    }

    private static Result result(Target target, long elections, Calls calls) {
        return new Result(
                BusyHost.Load.BACKUP, target, 0, 0, elections, 0, calls, ClientReport.NONE);
    }
}
