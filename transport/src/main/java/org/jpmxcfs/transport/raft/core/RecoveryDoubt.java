package org.jpmxcfs.transport.raft.core;

import org.jpmxcfs.log.Doubt;

/**
 * Whether this replica may have forgotten what it promised: entries that it acknowledged, and votes
 * that it gave. That is so after a power cut, after damage to its journal, and when its data
 * directory is an older copy. Until a leader vouches for it, it is doubtful: its acknowledgements
 * do not count for a commit, and its vote counts only when all voters agree. Then the winner's
 * journal is at least as complete as any that is left, so nothing is lost that still exists
 * anywhere, and a cluster that lost power as a whole comes back.
 *
 * <p>One that stays away must not keep the others read-only forever. After a power failure only
 * entries that were not synced are missing, never a vote. So once nothing was committed for a
 * minute, such a replica counts again: a majority then has everything that was synced in time.
 *
 * <p>A leader vouches once the others have acknowledged an entry that it appended after it had
 * heard this start of the replica, see {@link Leader}. An old leader that is cut off cannot do so:
 * this replica may have elected a later one before it forgot that.
 *
 * <p>A start without doubt also waits for its leader's newest entry before it sends requests. The
 * state then holds every request of earlier starts, so that no number is used twice.
 */
public final class RecoveryDoubt {
    private static final long NONE = -1;
    private static final long WAIT_NANOS_MAX = 60_000_000_000L;

    private long incarnation;
    private Doubt doubt;
    private boolean overdue;
    private long waitsSinceNanos; // since the last commit that it heard of
    private boolean settled;
    private long target = NONE; // the leader's newest entry when it had heard of this start

    RecoveryDoubt(long incarnation, Doubt doubt, long nowNanos) {
        this.incarnation = incarnation;
        this.doubt = doubt;
        this.waitsSinceNanos = nowNanos;
    }

    long incarnation() {
        return incarnation;
    }

    boolean isDoubtful() {
        return doubt != Doubt.NONE;
    }

    public Doubt doubt() {
        return doubt;
    }

    /**
     * Whether this replica lost power and then waited in vain for those that may have newer
     * entries: the cluster goes on without what only they have.
     */
    public boolean wasOverdue() {
        return overdue;
    }

    /** Begins again, as after a power failure. The new incarnation tells the leader so. */
    void rolledBack(long newIncarnation, Step step) {
        incarnation = newIncarnation;
        doubt = doubt.or(Doubt.UNSYNCED);
        waitsSinceNanos = step.nowNanos;
        settled = false;
        target = NONE;
        step.recordsRollback = true;
    }

    /** A majority has committed something. */
    void heardCommit(long nowNanos) {
        waitsSinceNanos = nowNanos;
    }

    /** Ends a doubt about unsynced entries that no other node has resolved in time. */
    void expire(Step step) {
        if (doubt == Doubt.UNSYNCED && step.nowNanos - waitsSinceNanos >= WAIT_NANOS_MAX) {
            overdue = true;
            endDoubt(step);
        }
    }

    /** Whether the state holds every request that earlier starts of this node made. */
    boolean isSettled() {
        return settled;
    }

    /** Drops the target: it was that of another term's leader. */
    void enterTerm() {
        target = NONE;
    }

    /**
     * A message of the leader has arrived.
     *
     * @param echo the incarnation that the leader vouches for; 0 for none. Its newest entry then
     *     bounds everything that earlier ones can have acknowledged or asked for
     */
    void heardLeader(long echo, long leaderLastIndex) {
        if (!settled && target == NONE && echo == incarnation) {
            target = leaderLastIndex;
        }
    }

    /** The journal durably equals the leader's up to {@code index}. */
    void caughtUp(long index, Step step) {
        if (target != NONE && index >= target) {
            endDoubt(step);
        }
    }

    /** Elected: nothing more complete is left. The entry at {@code openedAt} opens the term. */
    void elected(long openedAt, Step step) {
        target = openedAt;
        endDoubt(step);
    }

    void delivered(long index) {
        settled |= !isDoubtful() && target != NONE && index >= target;
    }

    private void endDoubt(Step step) {
        if (isDoubtful()) {
            doubt = Doubt.NONE;
            step.recordsTrust = true;
        }
    }
}
