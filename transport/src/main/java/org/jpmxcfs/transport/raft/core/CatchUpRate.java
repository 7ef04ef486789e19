package org.jpmxcfs.transport.raft.core;

/**
 * Measures how fast a peer that is behind receives the entries that it lacks.
 *
 * <p>Entries are better than a snapshot, which leaves a permanent gap in the peer's history. But
 * the peer has no quorum until it has all of them. So it gets entries for one period, and further
 * ones only if a few more periods would complete them.
 */
final class CatchUpRate {
    private static final long NANOS_PER_SECOND = 1_000_000_000;
    private static final long PERIOD_NANOS = 10 * NANOS_PER_SECOND;

    /**
     * The limit for the rest, in periods. It covers a weekend of HA on a slow machine. The real
     * time is shorter, since the first period includes the warm-up of a peer that has just started.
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

    /** The peer has sent a message, the first one for {@code silentNanos}. */
    void heard(long silentNanos, long nowNanos) {
        if (silentNanos > SILENCE_NANOS_MAX) {
            restart(nowNanos);
        }
    }

    /** The peer has confirmed a message with so many entries. */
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
