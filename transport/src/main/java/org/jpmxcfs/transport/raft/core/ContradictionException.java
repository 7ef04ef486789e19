package org.jpmxcfs.transport.raft.core;

/**
 * The leader has other entries than those that are committed here. This happens only after a
 * majority has lost entries: in a power failure, or by older copies of its data directories.
 */
public final class ContradictionException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    private final long fromIndex;

    ContradictionException(long fromIndex, long committedIndex, int leader) {
        super(
                "entries %d to %d, which are final here, are others at node %d, which leads"
                        .formatted(fromIndex, committedIndex, leader));
        this.fromIndex = fromIndex;
    }

    public long fromIndex() {
        return fromIndex;
    }
}
