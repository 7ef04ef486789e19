package org.jpmxcfs.transport.raft.core;

/**
 * Adapts Raft's timeouts to slow disks and links. It keeps two factors by which the values in
 * {@link RaftSettings} are multiplied: one for the silence between a leader and its followers, and
 * one for the duration of an election. Each factor is a power of two between 1 and its maximum.
 *
 * <p>The silence factor grows only on evidence that the timeout was too short, such as a message
 * from a leader that was already given up. A dead leader or a partition is no such evidence, so
 * neither slows down later failovers on healthy machines. The election factor doubles with each
 * further term that has no leader, and returns to 1 when a leader is found.
 *
 * <p>Only the thread that owns the {@link Replica} uses this class.
 */
final class Timeouts {
    /** A leader may be silent for 2.4 to 4.8 s at most, so that an election fits into the lease. */
    private static final int SILENCE_FACTOR_MAX = 8;

    private static final int ELECTION_FACTOR_MAX = 16;

    /** The silence factor is halved after this much time without a long silence. */
    private static final long CALM_NANOS = RaftSettings.LEASE_NANOS;

    /**
     * The most extra time that a first election gets for slow syncs. It is short enough that a
     * second election after a stall still fits into the lease.
     */
    private static final long SYNC_ALLOWANCE_NANOS_MAX = 5 * RaftSettings.ELECTION_NANOS_MAX;

    private static final long NONE = -1;

    private int silenceFactor = 1;

    /** When the last long silence was observed, or the silence factor last changed. */
    private long calmSinceNanos;

    /** The term whose leader this node has given up as silent, or {@link #NONE}. */
    private long suspectedTerm = NONE;

    /** Whether this node has stepped down for lack of replies, and has found no leader since. */
    private boolean hasSteppedDown;

    private int electionFactor = 1;

    /** Whether no leader of the present term is known yet. */
    private boolean isElecting;

    // --- silence between a leader and its followers ---------------------------------------------

    /** Factor for the time that a follower waits for its leader, and a leader for a majority. */
    int silenceFactor() {
        return silenceFactor;
    }

    /** The leader of this term was silent for too long. */
    void suspect(long term) {
        suspectedTerm = term;
    }

    /**
     * This leader has stepped down because a majority was silent for too long. Only its re-election
     * shows that the timeout was too short.
     */
    void steppedDown() {
        hasSteppedDown = true;
    }

    /**
     * Notes a message between a leader and a follower. If it is from the suspected term, that
     * term's leader was given up too early, and the timeout grows.
     */
    void received(long term, long nowNanos) {
        if (term == suspectedTerm) {
            suspectedTerm = NONE;
            lengthen(nowNanos);
        }
    }

    /**
     * This node was elected, and the votes took {@code roundTripNanos}. The first replies to the
     * new leader may take as long, so the timeout grows until it covers twice that time, or reaches
     * its limit.
     */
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
     * Notes the length of a silence. The timeout is halved once all silences for {@link
     * #CALM_NANOS} have stayed well below half of it.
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
