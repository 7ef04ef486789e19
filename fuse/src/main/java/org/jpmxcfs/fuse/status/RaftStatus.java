package org.jpmxcfs.fuse.status;

import com.fasterxml.jackson.annotation.JsonInclude;

/**
 * A Raft cluster as one member sees it. Its JSON names no engine.
 *
 * @param leader name of the leader; empty while none is known
 * @param term newest term of a leader
 * @param id of the cluster, which its certificates bear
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
        String id)
        implements OrderStatus.Cluster {
    public RaftStatus {
        fencingRisk = fencingRisk == null ? "" : fencingRisk;
    }
}
