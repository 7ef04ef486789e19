package org.jpmxcfs.transport.raft.core;

/**
 * Limits of a replica, and its times, which are the same on all nodes. {@link Timeouts} lengthens
 * those of elections on slow machines.
 *
 * @param batchBytesMax entries in one message, in bytes; one entry may be larger
 * @param batchCountMax entries in one message
 * @param windowBytesMax entries in flight to one peer, in bytes; at least one batch
 * @param tailBytesMax newest entries kept in memory, in bytes
 * @param backlogBytesMax uncommitted entries at which a leader refuses further requests
 * @param chunkBytesMax one part of a snapshot
 * @param requestCountMax requests of this node in flight
 */
public record RaftSettings(
        int batchBytesMax,
        int batchCountMax,
        int windowBytesMax,
        int tailBytesMax,
        int backlogBytesMax,
        int chunkBytesMax,
        int requestCountMax) {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** Interval of a leader's messages to each peer. */
    public static final long HEARTBEAT_NANOS = 150 * NANOS_PER_MILLI;

    /**
     * Silence of the leader after which a follower may start an election. Half of the longest, so
     * that timeouts spread over a full width (3.4), and two heartbeats, so that one may be late.
     */
    public static final long ELECTION_NANOS_MIN = 300 * NANOS_PER_MILLI;

    /** Longest such silence; also the time in which a leader must hear a majority. */
    public static final long ELECTION_NANOS_MAX = 600 * NANOS_PER_MILLI;

    /**
     * Time without a leader after which a node has no quorum. A stall of the network or of a disk
     * of 5 s fits in, with new connections and an election after it. Proxmox's HA moves the guests
     * of a node after 120 s at the earliest.
     */
    public static final long LEASE_NANOS = 10_000 * NANOS_PER_MILLI;

    /**
     * Time after a commit by which a node that lacks the entry has no quorum: a leader that is cut
     * off with it renews its lease for less than a second.
     */
    public static final long RECEIPT_NANOS_MAX = LEASE_NANOS + 1000 * NANOS_PER_MILLI;

    /**
     * Silence after which a leader knows that a peer has no quorum. If only the peer's messages are
     * lost, the leader renews its lease until it gives up the link, for 2.5 s.
     */
    public static final long LOST_NANOS = LEASE_NANOS + 2500 * NANOS_PER_MILLI;

    /** How far a node may know itself to be behind before its reads wait. */
    public static final long BEHIND_NANOS_MAX = 1000 * NANOS_PER_MILLI;

    /** Time after which an unanswered message is sent again. */
    public static final long RETRY_NANOS = 500 * NANOS_PER_MILLI;

    /**
     * How long a follower without requests of its own may wait for the news that entries are
     * committed; the next entries carry it without a further message.
     */
    public static final long NOTICE_NANOS = 2 * NANOS_PER_MILLI;

    /** How many callers of a node can wait for the cluster at once. */
    public static final int REQUEST_COUNT_MAX = 1024;

    /** Batches of 1 MiB in windows of 4. */
    public static RaftSettings defaults() {
        return new RaftSettings(
                1 << 20, 1024, 4 << 20, 4 << 20, 64 << 20, 256 << 10, REQUEST_COUNT_MAX);
    }
}
