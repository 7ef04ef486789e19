package org.jpmxcfs.log.model;

/**
 * One mutation at its place in the total order. It contains everything that the state machine
 * needs, which has no clock.
 *
 * @param index position in the order: 1 for the first entry, each next one higher by 1
 * @param term leadership term that ordered it; 0 on a node without a cluster
 * @param origin id of the requesting node, unsigned 32 bit; 0 on a node without a cluster
 * @param requestId number that the origin gave to the request; 0 if requests are never repeated
 * @param timeMillis the origin's clock at the request, in milliseconds since 1970
 * @param by its author, for the history; the state machine ignores it
 */
public record Entry(
        long index,
        long term,
        int origin,
        long requestId,
        long timeMillis,
        Author by,
        Mutation mutation) {
    public Entry(
            long index, long term, int origin, long requestId, long timeMillis, Mutation mutation) {
        this(index, term, origin, requestId, timeMillis, Author.UNKNOWN, mutation);
    }

    /** False for the entries that a Raft leader adds on its own, since its core has no clock. */
    public boolean hasTime() {
        return timeMillis != 0;
    }

    /** Modification time of what it touches: whole seconds, unsigned 32 bit. */
    public long timeSeconds() {
        return Math.floorDiv(timeMillis, 1000L) & Limits.U32_MAX;
    }
}
