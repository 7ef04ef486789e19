package org.jpmxcfs.transport.raft.core;

/**
 * Adapts the election timeouts to slow disks and links. Each is a multiple of its value in {@link
 * RaftSettings}.
 *
 * <p>A timeout grows only on evidence that it was too short. The death of a leader is none, nor is
 * a partition, so failover on healthy machines takes no longer for them.
 */
final class Timeouts {
    /** A leader may be silent for 2.4 to 4.8 s at most, so that an election fits into the lease. */
    private static final int SILENCE_FACTOR_MAX = 8;

    private static final int ELECTION_FACTOR_MAX = 16;

    /** Time without a long silence after which the timeout for it is halved. */
    private static final long CALM_NANOS = RaftSettings.LEASE_NANOS;

    /** What a first election may wait for syncs: a second one after a stall fits into the lease. */
    private static final long SYNC_ALLOWANCE_NANOS_MAX = 5 * RaftSettings.ELECTION_NANOS_MAX;

    private static final long NONE = -1;

    private int silenceFactor = 1;
    private long calmSinceNanos;
    private long suspectedTerm = NONE; // in which a silence has timed out
    private boolean hasSteppedDown; // and no leader was found since

    private int electionFactor = 1;
    private boolean isElecting; // no leader of the present term was heard

    // --- silence between a leader and its followers ---------------------------------------------

    /** Factor for the time that a follower waits for its leader, and a leader for a majority. */
    int silenceFactor() {
        return silenceFactor;
    }

    /** The leader of this term was silent for too long. */
    void suspect(long term) {
        suspectedTerm = term;
    }

    /** The majority of this leader was silent for too long; only its re-election refutes that. */
    void steppedDown() {
        hasSteppedDown = true;
    }

    /** A message between a leader and a follower has arrived; it may refute a suspicion. */
    void received(long term, long nowNanos) {
        if (term == suspectedTerm) {
            suspectedTerm = NONE;
            lengthen(nowNanos);
        }
    }

    /** The votes for this node took so long, and the first answers to it as a leader may, too. */
    void elected(long roundTripNanos, long nowNanos) {
        if (hasSteppedDown) {
            lengthen(nowNanos);
        }
        while (silenceFactor < SILENCE_FACTOR_MAX
                && 2 * roundTripNanos > silenceFactor * RaftSettings.ELECTION_NANOS_MAX) {
            lengthen(nowNanos);
        }
    }

    /**
     * Halves the timeout when half of it would have sufficed for a while, with a margin.
     *
     * @param baseNanos the timeout for this silence on healthy machines
     */
    void observe(long silentNanos, long baseNanos, long nowNanos) {
        if (silentNanos > silenceFactor * baseNanos * 3 / 8) {
            calmSinceNanos = nowNanos;
        } else if (silenceFactor > 1 && nowNanos - calmSinceNanos >= CALM_NANOS) {
            silenceFactor /= 2;
            calmSinceNanos = nowNanos;
        }
    }

    private void lengthen(long nowNanos) {
        silenceFactor = Math.min(2 * silenceFactor, SILENCE_FACTOR_MAX);
        calmSinceNanos = nowNanos;
    }

    // --- elections ------------------------------------------------------------------------------

    /** Factor for the time that an election may take; each term without a leader doubles it. */
    int electionFactor() {
        return electionFactor;
    }

    void termEntered() {
        if (isElecting) {
            electionFactor = Math.min(2 * electionFactor, ELECTION_FACTOR_MAX);
        }
        isElecting = true;
    }

    void leaderFound() {
        isElecting = false;
        electionFactor = 1;
        // What the nodes of an earlier term say from now on was held up by a partition.
        suspectedTerm = NONE;
        hasSteppedDown = false;
    }

    /** How much longer an election may take, if other disks are about as slow as this one. */
    long syncAllowanceNanos(long syncNanos) {
        return Math.min(2 * syncNanos, electionFactor * SYNC_ALLOWANCE_NANOS_MAX);
    }
}
