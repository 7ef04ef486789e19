package org.jpmxcfs.transport.raft.core;

/** Numbers the requests of one start of a node. The numbers grow over all starts. */
public final class RequestNumbers {
    private final Identity identity;
    private final Arbiter arbiter;
    private long next;

    public RequestNumbers(Identity identity, Arbiter arbiter) {
        this.identity = identity;
        this.arbiter = arbiter;
        this.next = identity.firstRequestId();
    }

    /**
     * The number of the next request, to be asked for only while the replica is quorate. The state
     * knows higher numbers than expected if the data directory is an older copy, or if a clone of
     * this node has made requests. More of those may be in flight, so a random distance is skipped.
     */
    public long next() {
        long known = arbiter.newestRequestId(identity.self());
        if (known >= next) {
            next = known + Submissions.WINDOW + (identity.incarnation() >>> Integer.SIZE);
        }
        return next++;
    }
}
