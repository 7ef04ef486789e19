package org.jpmxcfs.transport.raft.core;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks when this replica's state was last known to be current, and derives the quorum lease from
 * that time. The lease is the period in which this replica may assume that it belongs to a working
 * majority. It ends {@link RaftSettings#LEASE_NANOS} after that time, because the other members may
 * have continued without this replica.
 *
 * <p>A <em>contact</em> says that a certain index was committed at a certain time. A follower gets
 * one with a message from the leader, and a leader gets one from the replies of a majority. A
 * contact renews the lease only after the replica has applied that index, and the renewed lease
 * runs from the time of the contact. The end of the lease never moves backwards.
 *
 * <p>A <em>pause</em> is an interval between two calls of {@link #advance} that exceeds the longest
 * election timeout, for example because the process was suspended or its thread waited for the
 * disk. Election timeouts ignore pauses, but the lease does not, because the state ages during a
 * pause too. A message that is read shortly after a pause may have arrived during it, so it is
 * dated to the beginning of the pause.
 *
 * <p>Only the thread that owns the {@link Replica} uses this class.
 */
final class LeaderContact {
    private record Contact(long committedIndex, long atNanos) {}

    /** Messages queue up during a pause. Reading them is assumed to take at most this long. */
    private static final long BACKLOG_NANOS = RaftSettings.ELECTION_NANOS_MIN;

    private final int self;

    /** The contacts whose index is not applied yet, oldest first and with ascending indexes. */
    private final Deque<Contact> unapplied = new ArrayDeque<>();

    /** By node ID, when each member last replied to this replica since its election as leader. */
    private final Map<Integer, Long> answeredNanos = new HashMap<>();

    private long electedNanos;
    private long nowNanos;

    /** The beginning of the pause to which waiting messages are dated. */
    private long pausedAtNanos;

    /** The time left until the messages from that pause count as read; not positive afterwards. */
    private long backlogNanos;

    /** When the state was last known to be current, which is when the lease began. */
    private long currentNanos;

    /** Whether this process has paused since {@link #currentNanos}. */
    private boolean hasPaused;

    /** The total length of the pauses since {@link #currentNanos}. */
    private long pausedNanos;

    /** The total time since {@link #currentNanos} for which writes have waited for the disk. */
    private long storingNanos;

    private QuorumLease lease = QuorumLease.NONE;

    LeaderContact(int self, long nowNanos) {
        this.self = self;
        this.nowNanos = nowNanos;
    }

    QuorumLease lease() {
        return lease;
    }

    /**
     * How much of the lease was spent in pauses or waiting for the disk, when this replica could
     * not renew it.
     */
    long pausedNanos() {
        return pausedNanos + storingNanos;
    }

    /**
     * The latest time at which the state is presumed current. Silence is no evidence of lag: the
     * leader may be dead. An unapplied committed entry is evidence, and so is a pause.
     */
    long presumedCurrentNanos() {
        return unapplied.isEmpty() && !hasPaused ? nowNanos : currentNanos;
    }

    /**
     * A step begins.
     *
     * @param wasStoring whether writes have waited for the disk since the last step
     */
    void advance(long newNanos, boolean wasStoring) {
        long elapsedNanos = newNanos - nowNanos;
        if (elapsedNanos > RaftSettings.ELECTION_NANOS_MAX) {
            // A slow disk causes many pauses in a row. Messages are dated to the latest one, since
            // dating them to the first would end the lease. But messages that are too old for a
            // lease must not look new because of one more pause.
            boolean hasExpiredBacklog = nowNanos - arrivalNanos() >= RaftSettings.LEASE_NANOS;
            if (!hasExpiredBacklog) {
                pausedAtNanos = nowNanos;
            }
            backlogNanos = BACKLOG_NANOS;
            hasPaused = true;
            pausedNanos += elapsedNanos;
        } else {
            backlogNanos -= elapsedNanos;
            storingNanos += wasStoring ? elapsedNanos : 0;
        }
        nowNanos = newNanos;
    }

    /** The earliest time at which the message of this step can have arrived. */
    private long arrivalNanos() {
        return backlogNanos > 0 ? pausedAtNanos : nowNanos;
    }

    /** The leader has said that entries up to {@code committedIndex} are committed. */
    void heardLeader(long committedIndex) {
        add(committedIndex, arrivalNanos());
    }

    private void add(long committedIndex, long atNanos) {
        long newestIndex = unapplied.isEmpty() ? -1 : unapplied.getLast().committedIndex();
        if (committedIndex < newestIndex) {
            return; // a newer message has overtaken it
        }
        if (committedIndex == newestIndex) {
            unapplied.removeLast();
        }
        // The evidence of lag must not expire before the lease does.
        boolean isLeaseNewer = lease.holdsAt(atNanos + RaftSettings.LEASE_NANOS);
        unapplied.addLast(new Contact(committedIndex, isLeaseNewer ? currentNanos : atNanos));
    }

    /**
     * Renews the lease by the contacts that the state has caught up with; discards expired ones.
     */
    void applied(long index) {
        while (!unapplied.isEmpty()) {
            Contact oldest = unapplied.getFirst();
            if (oldest.committedIndex() <= index) {
                renew(oldest.atNanos());
            } else if (nowNanos - oldest.atNanos() < RaftSettings.LEASE_NANOS) {
                return;
            }
            unapplied.removeFirst();
        }
    }

    void elected() {
        answeredNanos.clear();
        electedNanos = arrivalNanos();
    }

    /** A peer has replied to this replica as its leader. */
    void answered(int peer) {
        answeredNanos.put(peer, arrivalNanos());
    }

    /** Adds a leader's contact. Its time is the latest one since which a majority has replied. */
    void leads(Membership members, long committedIndex) {
        answeredNanos.put(self, nowNanos);
        long sinceElection =
                members.reachedByMajority(
                        id -> answeredNanos.getOrDefault(id, electedNanos) - electedNanos);
        add(committedIndex, electedNanos + sinceElection);
    }

    private void renew(long atNanos) {
        long endNanos = atNanos + RaftSettings.LEASE_NANOS;
        if (!lease.holdsAt(endNanos - 1)) {
            lease = new QuorumLease.Until(endNanos);
            currentNanos = atNanos;
            hasPaused &= atNanos - pausedAtNanos <= 0;
            pausedNanos = hasPaused ? Math.min(pausedNanos, nowNanos - atNanos) : 0;
            storingNanos = Math.min(storingNanos, nowNanos - atNanos - pausedNanos);
        }
    }
}
