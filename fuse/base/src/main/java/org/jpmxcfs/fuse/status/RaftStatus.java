package org.jpmxcfs.fuse.status;

import com.fasterxml.jackson.annotation.JsonInclude;

/**
 * A Raft cluster as one member sees it. Its JSON names no engine.
 *
 * @param leader name of the leader; empty while none is known
 * @param term newest term of a leader
 * @param id of the cluster, which its certificates bear
 * @param quorumLossesLastDay of this node, in the last 24 hours and since its daemon started; null
 *     from an older daemon
 * @param electionsLastDay that it has seen to succeed in the same time; null likewise
 */
public record RaftStatus(
        String name,
        long configVersion,
        boolean quorate,
        String leader,
        String role,
        long term,
        String trouble,
        long verifiedIndex,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) String fencingRisk,
        String id,
        Integer quorumLossesLastDay,
        Integer electionsLastDay)
        implements OrderStatus.Cluster {
    public RaftStatus {
        fencingRisk = fencingRisk == null ? "" : fencingRisk;
    }

    /** Whether changes are ordered now. Quorum alone outlasts the leader by some seconds. */
    public boolean hasLeader() {
        return quorate && !leader.isEmpty();
    }
}
