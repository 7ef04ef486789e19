package org.jpmxcfs.transport.raft.core;

/**
 * How long a node has quorum unless its replica says otherwise. A lease ends by itself, so it also
 * ends if the thread that owns the replica hangs.
 */
public sealed interface QuorumLease {
    /** No quorum. */
    QuorumLease NONE = new Constant(false);

    /** That of the only voter: no other node can commit anything. */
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

    /** A lease that has ended at {@code endNanos}. */
    record Until(long endNanos) implements QuorumLease {
        @Override
        public boolean holdsAt(long nowNanos) {
            return nowNanos - endNanos < 0;
        }
    }
}
