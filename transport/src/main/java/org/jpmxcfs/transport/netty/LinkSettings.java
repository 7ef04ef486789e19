package org.jpmxcfs.transport.netty;

import java.util.concurrent.TimeUnit;

/**
 * Times and limits of a node's connections.
 *
 * @param pingNanos age of an unanswered message at which a ping is sent
 * @param silenceNanos age of an unanswered ping at which the connection is closed
 * @param handshakeNanos limit for each step of the handshake, for the dialling node, which then
 *     tries again; a slow peer gets up to eight times as long then
 * @param greetingNanos limit for the dialling node to identify itself, and for a new node to send
 *     its enrolment request: that machine may be slow, and tries once
 * @param patienceNanos time without a connection after which the node with the higher id dials, too
 * @param strandedNanos time without any connected member after which this node accepts unknown
 *     nodes that prove to be of its cluster: all members that it knows may have been replaced. Also
 *     the time without a refusal after which a second process of a member tries all peers again
 * @param queueBytesMax limit for the bytes that wait on one connection; further messages are
 *     dropped
 */
public record LinkSettings(
        long pingNanos,
        long silenceNanos,
        long handshakeNanos,
        long greetingNanos,
        long patienceNanos,
        long strandedNanos,
        int queueBytesMax) {
    /** Interval between pings on an idle connection. */
    static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Limit for the answer to an enrolment request. */
    static final long ENROLMENT_NANOS = TimeUnit.SECONDS.toNanos(20);

    /**
     * Pause before the first new attempt to dial; doubles up to the longest, and is shortened by up
     * to a half at random.
     */
    static final long RETRY_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(50);

    static final long RETRY_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    /** Limit for unauthenticated connections, besides one for each path to a member. */
    static final int UNIDENTIFIED_MAX = 64;

    /** A ping after 500 ms, 2 s of silence, 3 s until both nodes dial, queues of 8 MiB. */
    public static LinkSettings defaults() {
        return new LinkSettings(
                TimeUnit.MILLISECONDS.toNanos(500),
                TimeUnit.SECONDS.toNanos(2),
                TimeUnit.SECONDS.toNanos(3),
                TimeUnit.SECONDS.toNanos(10),
                TimeUnit.SECONDS.toNanos(3),
                TimeUnit.SECONDS.toNanos(10),
                8 << 20);
    }
}
