package org.jpmxcfs.materializer.history;

import java.util.HashMap;
import java.util.Map;

/**
 * Finds the last entry at a time, although clocks of nodes may be wrong.
 *
 * <p>The order of the entries is certain. So where the times of a node go back, its clock was
 * wrong: ahead since its start, if all entries since then are later than the next one, otherwise
 * behind. What remains shows where each node's clock has passed the time. If the nodes differ, most
 * of them are right.
 *
 * <p>That is a guess wherever times go back around the wanted one, so the result says so.
 */
final class TimeSearch {
    /** The result if all entries are newer. */
    static final long NONE = -1;

    /** Clocks that are this close to each other agree. */
    static final long SKEW_MILLIS_MAX = 10_000;

    /** A change may wait for so long before it is ordered, and keeps its time. */
    static final long WAIT_MILLIS_MAX = 120_000;

    /** A clock that shows a time so far from the wanted one says nothing about that. */
    private static final long NEAR_MILLIS = 86_400_000;

    private final long timeMillis;
    private final long futureMillis;
    private final Map<Integer, Clock> clocks = new HashMap<>(); // by node
    private long lastBefore = NONE; // newest entry at the time or before it
    private long newestMillis = Long.MIN_VALUE; // of any node
    private long passedMillis = NONE; // of the first newer entry after `lastBefore`
    private long lastContradiction = NONE; // newest entry whose time goes back around the time

    /** What the entries of one node say. */
    private static final class Clock {
        private long surelyBefore = NONE; // its last entry that is clearly older than the time
        private long after = Long.MAX_VALUE; // its first one that is newer
        private long surelyAfter = Long.MAX_VALUE; // its first one that is clearly newer
        private long lastBefore; // the newest entry of any node at the time, as of `after`
        private long lastMillis = Long.MIN_VALUE; // of its newest entry
        private long segment; // of its newest entry
        private long startIndex; // its first entry since the last start
        private long startMillis; // time of that entry
        private long beforeStartMillis = Long.MAX_VALUE; // time of the one before, if there is one

        /** Whether an entry is in its order, or shows that those before it are not. */
        boolean accept(long index, long entryMillis, long entrySegment) {
            boolean isFirst = lastMillis == Long.MIN_VALUE;
            if (!isFirst && lastMillis - entryMillis > WAIT_MILLIS_MAX) {
                if (entryMillis < beforeStartMillis || entryMillis >= startMillis) {
                    return false;
                }
                if (after >= startIndex) {
                    after = Long.MAX_VALUE;
                    surelyAfter = Long.MAX_VALUE;
                }
                start(index, entryMillis);
            } else if (isFirst) {
                start(index, entryMillis);
            } else if (entrySegment != segment && entryMillis - lastMillis > WAIT_MILLIS_MAX) {
                beforeStartMillis = lastMillis;
                start(index, entryMillis);
            }
            lastMillis = entryMillis;
            segment = entrySegment;
            return true;
        }

        private void start(long index, long entryMillis) {
            startIndex = index;
            startMillis = entryMillis;
        }

        /** Whether this clock, too, may have passed the time where the other one has. */
        boolean agreesWith(Clock other) {
            return surelyBefore < other.after && other.after <= surelyAfter;
        }
    }

    /** Searches for a time. Entries from {@code futureMillis} on are dated by a wrong clock. */
    TimeSearch(long timeMillis, long futureMillis) {
        this.timeMillis = timeMillis;
        this.futureMillis = futureMillis;
    }

    /** Whether the clock of a node has passed the time. */
    boolean isPassed() {
        return clocks.values().stream().anyMatch(clock -> clock.after != Long.MAX_VALUE);
    }

    /** Takes the next entry. Each start of this node begins a segment. */
    void add(long index, int node, long entryMillis, long segment) {
        Clock clock = clocks.computeIfAbsent(node, n -> new Clock());
        if (entryMillis >= futureMillis) {
            return;
        }
        boolean goesFarBack = entryMillis + NEAR_MILLIS < clock.lastMillis;
        boolean isAccepted = clock.accept(index, entryMillis, segment);
        // A start with a clock that was days ahead must not put all those days in doubt.
        newestMillis =
                goesFarBack && isAccepted ? entryMillis : Math.max(newestMillis, entryMillis);
        if (contradictsOrder(entryMillis)) {
            lastContradiction = index;
        }
        if (!isAccepted) {
            return;
        }
        if (entryMillis > timeMillis && passedMillis == NONE) {
            passedMillis = entryMillis;
        }
        if (entryMillis <= timeMillis) {
            lastBefore = index;
            passedMillis = NONE;
        } else if (clock.after == Long.MAX_VALUE) {
            clock.after = index;
            clock.lastBefore = lastBefore;
        }
        if (clock.after == Long.MAX_VALUE && entryMillis < timeMillis - SKEW_MILLIS_MAX) {
            clock.surelyBefore = index;
        }
        if (entryMillis - SKEW_MILLIS_MAX > timeMillis) {
            clock.surelyAfter = Math.min(clock.surelyAfter, index);
        }
    }

    /**
     * Whether an entry is so much older than an earlier one that the time may be on either side.
     */
    private boolean contradictsOrder(long entryMillis) {
        if (entryMillis > timeMillis) {
            return entryMillis + WAIT_MILLIS_MAX < passedMillis
                    && entryMillis - timeMillis < NEAR_MILLIS;
        }
        return entryMillis + WAIT_MILLIS_MAX < newestMillis
                && (passedMillis == NONE || timeMillis - entryMillis < NEAR_MILLIS);
    }

    /** What {@link #found} gives, and whether that is a guess. */
    EntryAtTime result() {
        long index = found();
        return new EntryAtTime(index, lastContradiction != NONE && lastContradiction >= index);
    }

    /** The last entry at the time, or {@link #NONE}. */
    long found() {
        Clock best = new Clock(); // as if the time was after all entries
        best.lastBefore = lastBefore;
        long bestCount = count(best);
        for (Clock clock : clocks.values()) {
            long count = count(clock);
            boolean isBetter = count == bestCount ? clock.after < best.after : count > bestCount;
            if (clock.after != Long.MAX_VALUE && isBetter) {
                best = clock;
                bestCount = count;
            }
        }
        return best.lastBefore;
    }

    private long count(Clock chosen) {
        return clocks.values().stream().filter(clock -> clock.agreesWith(chosen)).count();
    }
}
