package org.jpmxcfs.transport.raft.core;

import java.util.HashMap;
import java.util.Map;

/**
 * When this replica last heard a leader or, as the leader, a majority. The others may have gone on
 * without it since, so its quorum ends {@link RaftSettings#LEASE_NANOS} later.
 *
 * <p>Unlike election timeouts, these times include pauses of this replica: its state ages in them.
 */
final class LeaderContact {
    private final int self;
    private final Map<Integer, Long> answeredNanos = new HashMap<>(); // by peer, since the election
    private long electedNanos;
    private QuorumLease lease = QuorumLease.NONE;

    LeaderContact(int self) {
        this.self = self;
    }

    QuorumLease lease() {
        return lease;
    }

    void heardLeader(long atNanos) {
        lease = new QuorumLease.Until(atNanos + RaftSettings.LEASE_NANOS);
    }

    void elected(long nowNanos) {
        answeredNanos.clear();
        electedNanos = nowNanos;
    }

    /** A peer has replied to this replica as its leader. */
    void answered(int peer, long nowNanos) {
        answeredNanos.put(peer, nowNanos);
    }

    /** Renews the lease of a leader from the time since which a majority has answered. */
    void leads(Membership members, long nowNanos) {
        if (members.isVoter(self) && members.voterCount() == 1) {
            lease = QuorumLease.UNLIMITED;
            return;
        }
        answeredNanos.put(self, nowNanos);
        long sinceElection =
                members.reachedByMajority(
                        id -> answeredNanos.getOrDefault(id, electedNanos) - electedNanos);
        heardLeader(electedNanos + sinceElection);
    }
}
