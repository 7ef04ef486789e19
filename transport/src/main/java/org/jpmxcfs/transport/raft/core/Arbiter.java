package org.jpmxcfs.transport.raft.core;

import org.jpmxcfs.log.model.Mutation;

/**
 * Decides requests on the leader before they are ordered. What depends on a clock is decided once
 * and is then the same on all nodes. Called by the thread that owns the replica; must return soon.
 */
public interface Arbiter {
    /**
     * The mutation to order for a request of any node: the request itself, or one that also depends
     * on the leader's clock. A request that is sent again may be decided again; the state machine
     * applies the first ordered one.
     */
    Mutation decide(Mutation request);

    /**
     * Highest number of a request of a node that the state holds; 0 for none. Every replica asks
     * this, not only a leader.
     */
    long newestRequestId(int nodeId);
}
