package org.jpmxcfs.transport.raft.core;

/**
 * The period for which a node has quorum, unless its replica issues a new lease. A lease is
 * immutable and expires with time alone, so any thread can check it, and quorum ends even if the
 * thread that owns the replica hangs.
 */
public sealed interface QuorumLease {
    /** No quorum. */
    QuorumLease NONE = new Constant(false);

    /**
     * A lease that never ends. The only voter of a cluster has it, as no other node can commit
     * anything.
     */
    QuorumLease UNLIMITED = new Constant(true);

    /** Whether the node has quorum at this time, by the clock that its replica is given. */
    boolean holdsAt(long nowNanos);

    /** A lease that does not depend on the time. */
    record Constant(boolean holds) implements QuorumLease {
        @Override
        public boolean holdsAt(long nowNanos) {
            return holds;
        }
    }

    /** A lease that holds until just before {@code endNanos}. */
    record Until(long endNanos) implements QuorumLease {
        @Override
        public boolean holdsAt(long nowNanos) {
            return nowNanos - endNanos < 0;
        }
    }
}
