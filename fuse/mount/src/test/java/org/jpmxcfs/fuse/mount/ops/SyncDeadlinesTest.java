package org.jpmxcfs.fuse.mount.ops;

import static org.jpmxcfs.fuse.mount.ops.SyncDeadlines.Locked.DIRECTORY;
import static org.jpmxcfs.fuse.mount.ops.SyncDeadlines.Locked.FILE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.mount.ops.SyncDeadlines.Locked;
import org.jpmxcfs.fuse.mount.ops.SyncDeadlines.Sync;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Threads are small numbers, and times are milliseconds. */
final class SyncDeadlinesTest {
    private long nowNanos = Long.MAX_VALUE - TimeUnit.SECONDS.toNanos(10); // the clock may overflow
    private final SyncDeadlines deadlines = new SyncDeadlines(() -> nowNanos);

    @ParameterizedTest
    @ValueSource(longs = {300, 4_000, 12_000, 19_900, 45_000})
    void shouldHoldALockFor20SecondsHoweverManySyncsAreQueuedForIt(long flushMillis) {
        long heldMillis = 0;
        for (int thread = 1; thread <= 100; thread++) {
            heldMillis += run(thread, FILE, flushMillis);
        }

        assertEquals(20_000, heldMillis);
    }

    @Test
    void shouldCountOnlyTheTimeSinceAQueuedThreadHasOpenedItsFile() {
        Sync first = begin(1, FILE);
        pass(10_000);
        deadlines.answered(2);
        pass(2_000);
        deadlines.end(first, true);

        assertEquals(18_000, restMillis(begin(2, FILE)));
    }

    @Test
    void shouldLetSyncsOf12SecondsSucceedOneAfterAnother() {
        for (int round = 1; round <= 5; round++) {
            assertEquals(12_000, run(1, FILE, 12_000), "of the same thread");
            deadlines.answered(100 + round);
            assertEquals(12_000, run(100 + round, FILE, 12_000), "of a new process");
            assertEquals(12_000, run(100 + round, DIRECTORY, 12_000), "of its directory");
            deadlines.answered(1);
        }
    }

    @Test
    void shouldNotAddUpQuickSyncsOfThreadsThatWereIdle() {
        for (int thread = 1; thread <= 5_000; thread++) {
            assertEquals(10, run(thread, FILE, 10));
            pass(10);
        }
    }

    @Test
    void shouldEndAllWaitsTogetherIfTheDisksStallAndThenResetTheLimit() {
        Sync first = begin(1, DIRECTORY);
        pass(15_000);
        Sync ofOtherLock = begin(2, FILE);
        deadlines.answered(3); // it queues in the kernel
        pass(5_000);

        deadlines.end(first, false);

        assertEquals(0, restMillis(ofOtherLock));
        assertEquals(0, restMillis(begin(3, FILE)));
        Sync repeated = begin(1, FILE);
        pass(100);
        deadlines.end(ofOtherLock, false);
        assertEquals(19_900, restMillis(repeated));
    }

    @Test
    void shouldLetOthersWaitOnIfTheDisksAreOnlySlow() {
        Sync successful = begin(1, FILE);
        Sync late = begin(2, FILE);
        pass(12_000);
        deadlines.end(successful, true);
        Sync next = begin(1, FILE);
        pass(8_000);

        deadlines.end(late, false);

        assertEquals(12_000, restMillis(next));
    }

    @Test
    void shouldLetOthersWaitOnIfASignalEndsASync() {
        Sync signalled = begin(1, FILE);
        Sync other = begin(2, FILE);
        pass(1_000);

        deadlines.end(signalled, false);

        assertEquals(19_000, restMillis(other));
    }

    @ParameterizedTest
    @ValueSource(longs = {6_000, 15_500, 19_000, 45_000})
    void shouldLeaveADirectoryToOthersAfter20SecondsOfSlowSyncsInARow(long flushMillis) {
        long heldMillis = 0;
        while (heldMillis < 20_000) {
            heldMillis += run(1, DIRECTORY, flushMillis);
        }
        assertEquals(20_000, heldMillis);

        for (int call = 0; call < 6; call++) {
            assertEquals(500, run(1, DIRECTORY, flushMillis));
        }

        pass(1);
        deadlines.answered(1);
        assertEquals(20_000, restMillis(begin(1, DIRECTORY)));
    }

    @Test
    void shouldDelayEachCallOnlyBrieflyAfterASeriesHoweverManyProgramsSync() {
        assertEquals(20_000, run(1, DIRECTORY, 45_000));

        for (int call = 0; call < 6; call++) {
            long heldMillis = 0;
            for (int thread = 1; thread <= 5; thread++) {
                heldMillis += run(thread, DIRECTORY, 45_000);
            }
            assertTrue(heldMillis <= 500, "held for " + heldMillis);
        }
    }

    @Test
    void shouldCountAQueueOfQuickSyncsOfADirectoryAsSlow() {
        long heldMillis = 0;
        for (int round = 0; round < 2; round++) {
            for (int thread = 1; thread <= 4; thread++) {
                heldMillis += run(thread, DIRECTORY, 4_000);
            }
        }

        assertTrue(heldMillis <= 25_000, "held for " + heldMillis);
    }

    @Test
    void shouldNotLimitASeriesOfSyncsThatDelayEachCallOnlyALittle() {
        for (int round = 0; round < 50; round++) {
            assertEquals(3_000, run(1, DIRECTORY, 3_000));
        }
        assertTrue(restMillis(begin(1, DIRECTORY)) > 19_000);
    }

    /** Lets a sync wait for a flush or until its deadline, and returns how long it has waited. */
    private long run(int thread, Locked locked, long flushMillis) {
        Sync sync = begin(thread, locked);
        long waitedMillis = Math.min(flushMillis, restMillis(sync));
        pass(waitedMillis);
        deadlines.end(sync, waitedMillis == flushMillis);
        return waitedMillis;
    }

    private Sync begin(int thread, Locked locked) {
        return deadlines.begin(thread, locked, deadlines.queuedNanos(thread));
    }

    private long restMillis(Sync sync) {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadlines.restNanos(sync)));
    }

    private void pass(long millis) {
        nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
