package org.jpmxcfs.transport.netty;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.transport.RareWarnings;
import org.jpmxcfs.transport.raft.node.LinkStatus;
import org.jpmxcfs.transport.raft.wire.Message;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Another node and the connection to it. The node with the lower id dials; the other one does so,
 * too, when there was no connection for {@link LinkSettings#patienceNanos}, because a firewall may
 * let only one of them through. If both have dialled, the higher one closes its connection. For the
 * loop thread.
 */
final class PeerLink {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);

    /** After a connection that lived this long, pauses are short again. */
    private static final long GOOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int DOUBLINGS_MAX = 20;

    /**
     * After as many interruptions, each soon after the last, the link counts as up only when it has
     * lasted. Otherwise a peer that closes each connection, because it is too old to read a
     * message, would be reported as linked and lost several times a second.
     */
    private static final int INTERRUPTIONS_MAX = 3;

    private static final long STABLE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final NettyLinks links;
    private Member member;
    final boolean isMember;
    private final boolean isLower; // whether this node has the lower id
    private final List<PeerConnection> connections = new ArrayList<>(); // the newest open one last
    private long dialAtNanos;
    private int failures;
    private boolean hasIncarnation;
    private long incarnation; // random number of the newest start
    private long roundTripNanos;
    private String fault = "";
    private boolean linked; // messages pass both ways
    private long linkedAtNanos; // when that has changed
    private int interruptions;
    private boolean up; // what the listener knows
    private boolean reviewDue;
    private boolean closed;

    /**
     * A link without a connection.
     *
     * @param isMember whether the node is known to be a member, and not only to be of this cluster
     */
    PeerLink(NettyLinks links, Member member, boolean isMember) {
        this.links = links;
        this.member = member;
        this.isMember = isMember;
        this.isLower = Integer.compareUnsigned(links.identity.nodeId(), member.id()) < 0;
        this.dialAtNanos = links.nanos + (isLower ? 0 : links.settings.patienceNanos());
        publishStatus();
    }

    Member member() {
        return member;
    }

    void setMember(Member renamed) {
        member = renamed;
    }

    /** Whether messages pass both ways, as of the last review, and are likely to go on. */
    boolean isUp() {
        return up;
    }

    static boolean isSamePlace(Member one, Member other) {
        return one.address().equals(other.address()) && one.port() == other.port();
    }

    // --- connections ----------------------------------------------------------------------------

    void tick() {
        for (PeerConnection connection : List.copyOf(connections)) {
            if (isRedundant(connection)) {
                connection.end("");
            } else {
                connection.tick();
            }
        }
        if (linked && !up) {
            review();
        }
    }

    /** Time until the peer is to be dialled; unlimited while there is a connection. */
    long restNanos() {
        return connections.isEmpty() ? dialAtNanos - links.nanos : Long.MAX_VALUE;
    }

    void dial() {
        connections.add(PeerConnection.dial(links, this));
    }

    /** Whether a handshake is under way. Open connections come after one that is not. */
    boolean isSecuring() {
        return !connections.isEmpty() && connections.get(0).isSecuring();
    }

    private boolean isRedundant(PeerConnection own) {
        return !isLower
                && own.isDialled
                && own.isOpen() // the peer would log an aborted handshake
                && connections.stream().anyMatch(other -> !other.isDialled && other.isConfirmed());
    }

    /**
     * A connection of either side was established. After a restart of the peer, its published
     * values are void, and connections to the earlier start are dead.
     *
     * @param newest random number of the peer's start
     */
    void onOpened(PeerConnection fresh, long newest) {
        boolean isRestarted = hasIncarnation && newest != incarnation;
        hasIncarnation = true;
        incarnation = newest;
        for (PeerConnection earlier : List.copyOf(connections)) {
            boolean isReplaced = !earlier.isDialled && !fresh.isDialled;
            if (earlier != fresh && earlier.isOpen() && (isRestarted || isReplaced)) {
                earlier.end("");
            }
        }
        connections.remove(fresh);
        if (isRestarted) {
            review();
            notify("the restart", () -> links.listener.restarted(member.id()));
        }
        connections.add(fresh);
        fresh.sendValues(links.values.keySet());
        scheduleReview();
    }

    /**
     * A connection has ended, or could not be established.
     *
     * @param why empty if it was closed on purpose
     */
    void onEnded(PeerConnection ended, long openNanos, String why) {
        connections.remove(ended);
        boolean isFailure = ended.isDialled && !why.isEmpty();
        failures = openNanos > GOOD_NANOS || !isFailure ? 0 : Math.min(failures + 1, DOUBLINGS_MAX);
        // Where this node has dialled, the peer may be unable to.
        boolean isLeftToPeer = !isLower && !ended.isDialled && openNanos > 0;
        dialAtNanos = links.nanos + (isLeftToPeer ? links.settings.patienceNanos() : pauseNanos());
        if (isFailure && !closed) {
            fault = RareWarnings.oneLine(why);
            publishStatus();
            links.log.warn(member.id(), "no link to " + text() + ": " + why + "; trying again");
        }
        scheduleReview();
    }

    private long pauseNanos() {
        long doubled = LinkSettings.RETRY_NANOS_MIN << Math.max(0, failures - 1);
        long longest = Math.min(doubled, LinkSettings.RETRY_NANOS_MAX);
        return longest / 2 + links.random.nextLong(longest / 2 + 1);
    }

    void close() {
        closed = true;
        List.copyOf(connections).forEach(connection -> connection.end(""));
        links.status.remove(member.id());
        links.log.forget(member.id());
        scheduleReview();
    }

    // --- messages -------------------------------------------------------------------------------

    /**
     * Sends a message on the newest open connection. Without one, or if too much waits there, it is
     * lost.
     */
    void send(Message message) {
        for (int i = connections.size() - 1; i >= 0; i--) {
            if (connections.get(i).isOpen()) {
                connections.get(i).send(message);
                return;
            }
        }
    }

    /** Sends the values of changed keys on all connections: any may be closed soon. */
    void sendValues(Iterable<String> keys) {
        for (PeerConnection connection : connections) {
            if (connection.isOpen()) {
                connection.sendValues(keys);
            }
        }
    }

    // --- status ---------------------------------------------------------------------------------

    void onRoundTrip(long nanos) {
        roundTripNanos = Math.max(1, nanos);
        publishStatus();
    }

    private void notify(String event, Runnable call) {
        try {
            call.run();
        } catch (RuntimeException e) {
            logListenerFailure(event, e);
        }
    }

    void logListenerFailure(String event, RuntimeException failure) {
        LOG.error(
                "{} of node {} was not taken",
                event,
                Integer.toUnsignedString(member.id()),
                failure);
    }

    /**
     * Schedules a review of whether the link is up, after a connection was opened or closed. Not at
     * once: the caller may be in the midst of a step of the replica.
     */
    void scheduleReview() {
        if (!reviewDue) {
            reviewDue = true;
            links.loop.execute(this::review);
            links.tickSoon();
        }
    }

    private void review() {
        reviewDue = false;
        long now = links.nanos;
        boolean wasLinked = linked;
        // An accepted connection counts only after the peer has sent data: it may be shutting down.
        linked = !closed && connections.stream().anyMatch(c -> c.isOpen() && c.isConfirmed());
        if (linked != wasLinked) {
            if (wasLinked) {
                interruptions = now - linkedAtNanos < STABLE_NANOS ? interruptions + 1 : 0;
            }
            linkedAtNanos = now;
        }
        boolean passes =
                linked
                        && (interruptions < INTERRUPTIONS_MAX
                                || now - linkedAtNanos >= STABLE_NANOS);
        if (passes == up) {
            return;
        }
        up = passes;
        fault = up ? "" : fault;
        publishStatus();
        if (up) {
            LOG.info("linked with {}", text());
            links.log.forget(member.id());
        }
        notify("the link", () -> links.listener.changed(member.id(), up));
    }

    private void publishStatus() {
        if (!closed) {
            links.status.put(member.id(), new LinkStatus(up, roundTripNanos, up ? "" : fault));
        }
    }

    private String text() {
        InetSocketAddress address =
                InetSocketAddress.createUnresolved(member.address(), member.port());
        return member.name() + " (" + LinkText.address(address) + ")";
    }
}
