package org.jpmxcfs.transport.raft.core;

/**
 * Identifies one start of one replica.
 *
 * @param self node id, never 0
 * @param incarnation random number, drawn at each start, never 0
 * @param firstRequestId higher than the number of any request of this node's earlier starts
 */
public record Identity(int self, long incarnation, long firstRequestId) {
    public Identity {
        if (self == 0 || incarnation == 0) {
            throw new IllegalArgumentException(
                    "internal error: the node id and the random id of this daemon run must not be 0");
        }
    }
}
