package org.jpmxcfs.transport.raft.core;

/**
 * Measures how fast a lagging peer receives the entries that it lacks, so that the leader can
 * decide whether to send it a snapshot instead.
 *
 * <p>Entries are preferred, because a snapshot leaves a permanent gap in the peer's history. But
 * the peer has no quorum until it has caught up. So it gets entries for one period, and the leader
 * then switches to a snapshot if the rest would take more than a few further periods and is larger
 * than the snapshot.
 *
 * <p>The counters cover only the current period, which restarts after a long silence of the peer.
 * The leader has one instance for each peer, and only the thread that owns the {@link Replica} uses
 * it.
 */
final class CatchUpRate {
    private static final long NANOS_PER_SECOND = 1_000_000_000;
    private static final long PERIOD_NANOS = 10 * NANOS_PER_SECOND;

    /**
     * How many more periods the remaining entries may take. That is enough for the entries that HA
     * writes in a weekend, on a slow machine. The real time is shorter than the estimate, since the
     * first period includes the warm-up of a peer that has just started.
     */
    private static final int FURTHER_PERIODS_MAX = 3;

    /** A period with a longer silence has measured an outage, and does not count. */
    private static final long SILENCE_NANOS_MAX = 3 * NANOS_PER_SECOND;

    private long periodStartNanos;
    private long receivedCount; // entries, in this period
    private long receivedBytes;

    CatchUpRate(long nowNanos) {
        periodStartNanos = nowNanos;
    }

    /** Notes a message from the peer that follows a silence of {@code silentNanos}. */
    void heard(long silentNanos, long nowNanos) {
        if (silentNanos > SILENCE_NANOS_MAX) {
            restart(nowNanos);
        }
    }

    /** Notes that the peer has acknowledged this many entries and bytes. */
    void received(int count, int bytes) {
        receivedCount += count;
        receivedBytes += bytes;
    }

    /** Whether a whole period has been measured. */
    boolean isMeasured(long nowNanos) {
        return nowNanos - periodStartNanos >= PERIOD_NANOS;
    }

    /** Whether the missing entries would take too long, and longer than a snapshot. */
    boolean favoursSnapshot(long missingCount, long snapshotBytes) {
        return receivedCount > 0
                && missingCount > FURTHER_PERIODS_MAX * receivedCount
                && missingCount * (receivedBytes / receivedCount) > snapshotBytes;
    }

    void restart(long nowNanos) {
        periodStartNanos = nowNanos;
        receivedCount = 0;
        receivedBytes = 0;
    }
}
