package org.jpmxcfs.fuse.mount.ops;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides when a sync of the mount times out. The kernel locks a file or directory while its sync
 * waits, and other calls queue behind that lock, including the renewal of HA's lock. Three rules
 * keep their wait to {@link #LIMIT_NANOS}:
 *
 * <ol>
 *   <li>The limit includes the time that a sync has spent in the kernel's queue. The kernel does
 *       not report that time, but a call cannot have begun before its thread's last answer.
 *   <li>If no sync has succeeded during the whole limit of one sync, all that are waiting or queued
 *       time out with it. A path can lead through the locks of several.
 *   <li>Slow syncs of directories that follow each other share one limit, and then only brief ones
 *       are allowed for a while. Otherwise one program could delay each of HA's calls in turn.
 * </ol>
 *
 * <p>Any thread may call it.
 */
final class SyncDeadlines {
    /** A third of the minute after which HA's watchdog resets a node. */
    static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(20);

    /** A queued sync reaches the daemon within this time after the one before it has ended. */
    static final long QUEUE_GAP_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** HA survives if each of its calls is delayed by less than this. */
    static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A series of slow syncs of directories ends after this time without one. */
    static final long SERIES_GAP_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The limit of a directory's sync, including its time in the queue, after its series. */
    static final long BRIEF_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** What a sync has locked. */
    enum Locked {
        FILE,
        DIRECTORY
    }

    /**
     * A sync that waits.
     *
     * @param calledNanos when the call may have begun in the kernel
     * @param startNanos when it began to wait here
     * @param seriesNanos when its series began; {@code startNanos} if it begins one
     */
    record Sync(int thread, Locked locked, long calledNanos, long startNanos, long seriesNanos) {}

    private record Period(long startNanos, long endNanos) {}

    private final LongSupplier nanoClock;

    // Guarded by this.
    private final SequencedMap<Integer, Long> answerNanos = new LinkedHashMap<>(); // by thread
    private int waitingCount;
    private Period longestCall; // of the syncs that have just ended
    private Period series; // of slow syncs of directories
    private long successNanos;
    private long stallNanos; // calls that began earlier time out

    /** False while no sync can be queued, so that a mount without syncs notes no answers. */
    private volatile boolean isNotingAnswers;

    SyncDeadlines(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        long longAgo = nanoClock.getAsLong() - 2 * LIMIT_NANOS;
        longestCall = new Period(longAgo, longAgo);
        series = longestCall;
        successNanos = longAgo;
        stallNanos = longAgo;
    }

    /** Notes that a thread gets an answer now, so that its next call begins later. */
    void answered(int thread) {
        if (isNotingAnswers) {
            noteAnswer(thread, nanoClock.getAsLong());
        }
    }

    private synchronized void noteAnswer(int thread, long now) {
        answerNanos.putLast(thread, now);
        while (now - answerNanos.firstEntry().getValue() > LIMIT_NANOS) {
            answerNanos.pollFirstEntry();
        }
        isNotingAnswers = waitingCount > 0 || queuedNanosMax(now) > 0;
    }

    /** How long the request that a thread makes now may have been queued behind syncs. */
    synchronized long queuedNanos(int thread) {
        long now = nanoClock.getAsLong();
        Long answer = answerNanos.get(thread);
        return answer == null ? queuedNanosMax(now) : Math.min(queuedNanosMax(now), now - answer);
    }

    // Without the gap, or the times of quick syncs would add up for ever.
    private long queuedNanosMax(long now) {
        long gap = now - longestCall.endNanos;
        long duration = longestCall.endNanos - longestCall.startNanos;
        return gap > QUEUE_GAP_NANOS ? 0 : Math.max(0, duration - gap);
    }

    /** Begins a wait, which {@link #end} must end. */
    synchronized Sync begin(int thread, Locked locked, long queuedNanos) {
        long now = nanoClock.getAsLong();
        waitingCount++;
        isNotingAnswers = true;
        boolean isInSeries =
                locked == Locked.DIRECTORY && now - series.endNanos <= SERIES_GAP_NANOS;
        return new Sync(
                thread, locked, now - queuedNanos, now, isInSeries ? series.startNanos : now);
    }

    /** How long a sync may still wait; 0 or less if it has timed out. */
    synchronized long restNanos(Sync sync) {
        if (sync.calledNanos - stallNanos < 0) {
            return 0;
        }
        long now = nanoClock.getAsLong();
        long restOfSeries =
                Math.max(
                        sync.seriesNanos + LIMIT_NANOS - now, sync.calledNanos + BRIEF_NANOS - now);
        return Math.min(sync.calledNanos + LIMIT_NANOS - now, restOfSeries);
    }

    synchronized void end(Sync sync, boolean hasSucceeded) {
        long now = nanoClock.getAsLong();
        waitingCount--;
        if (hasSucceeded) {
            successNanos = now;
        } else if (now - sync.calledNanos >= LIMIT_NANOS
                && successNanos - sync.calledNanos <= 0
                && stallNanos - sync.calledNanos <= 0) {
            stallNanos = now;
        }
        if (now - sync.calledNanos >= queuedNanosMax(now)) {
            longestCall = new Period(sync.calledNanos, now);
        }
        boolean hasUsedUpSeries =
                sync.startNanos - sync.seriesNanos < LIMIT_NANOS
                        && now - sync.seriesNanos >= LIMIT_NANOS;
        if (sync.locked == Locked.DIRECTORY
                && (now - sync.calledNanos >= SLOW_NANOS || hasUsedUpSeries)) {
            series = new Period(sync.seriesNanos, now);
        }
        noteAnswer(sync.thread, now);
    }
}
