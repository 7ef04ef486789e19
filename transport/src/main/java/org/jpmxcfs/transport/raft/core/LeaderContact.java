package org.jpmxcfs.transport.raft.core;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * When this replica's state was last known to be current. The others may have gone on without it
 * since, so its quorum ends {@link RaftSettings#LEASE_NANOS} later.
 *
 * <p>A follower's state is current as of a message of the leader, once it has applied what that
 * message said is committed. A leader's is current as of the answers of a majority, once it has
 * applied what was committed then.
 *
 * <p>Unlike election timeouts, these times include pauses of this replica: its state ages in them.
 */
final class LeaderContact {
    private record Contact(long committedIndex, long atNanos) {}

    /** After a pause, messages that have waited are read within this time. */
    private static final long BACKLOG_NANOS = RaftSettings.ELECTION_NANOS_MIN;

    private final int self;
    private final Deque<Contact> unapplied = new ArrayDeque<>(); // the oldest first
    private final Map<Integer, Long> answeredNanos = new HashMap<>(); // by peer, since the election
    private long electedNanos;
    private long nowNanos;
    private long pausedAtNanos;
    private long backlogNanos; // until the messages from that pause count as read
    private long currentNanos; // when the lease begins
    private boolean hasPaused; // since then
    private long pausedNanos; // the sum of those pauses
    private long storingNanos; // the sum of the waits for the disk since then
    private QuorumLease lease = QuorumLease.NONE;

    LeaderContact(int self, long nowNanos) {
        this.self = self;
        this.nowNanos = nowNanos;
    }

    QuorumLease lease() {
        return lease;
    }

    /** How much of the lease has passed in pauses and waits for the disk, which cannot renew it. */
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
            // Pauses in a row count one by one, or a slow disk would end the quorum. But messages
            // that are too old for a lease must not look new because of one more pause.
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

    /** When the message of this step has arrived, at the earliest. */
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

    /** A leader's contact is the time since which a majority has answered. */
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
