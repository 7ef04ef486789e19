package org.jpmxcfs.transport.netty;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.log.model.LinkAddress;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.transport.raft.core.RaftSettings;
import org.jpmxcfs.transport.raft.node.LinkStatus;
import org.jpmxcfs.transport.raft.wire.Message;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Another node and the paths to it, one for each link of the cluster. For the loop thread.
 *
 * <p>Every path keeps a connection, so that the loss of one costs no handshake. Messages take the
 * first path that answers. While that one is silent, urgent messages take all paths, and their
 * answers show which one works. Thus a lost link costs one heartbeat, and no election.
 */
final class PeerLink {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);

    /** Silence of a path after which urgent messages take all: a heartbeat is overdue by then. */
    private static final long DOUBT_NANOS = RaftSettings.HEARTBEAT_NANOS * 6 / 5;

    /** A path is passed over if another one was heard so long after its own answer became due. */
    private static final long OVERTAKEN_NANOS = RaftSettings.HEARTBEAT_NANOS * 2 / 3;

    /**
     * After as many interruptions, each soon after the last, the link counts as up only when it has
     * lasted. Otherwise a peer that closes each connection, because it is too old to read a
     * message, would be reported as linked and lost several times a second.
     */
    private static final int INTERRUPTIONS_MAX = 3;

    private static final long STABLE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final NettyLinks links;
    final Admission admission;
    private Member member;
    private boolean isMember; // known to be a member, and not only to be of this cluster
    final boolean isLower; // whether this node has the lower id
    private List<PeerPath> paths = List.of(); // in the order of priority
    private PeerPath valuePath; // has all published values; null while no path is open
    private long roundTripNanos;
    private boolean linked; // messages pass both ways
    private long linkedAtNanos; // when that has changed
    private int interruptions;
    private boolean up; // what the listener knows
    private boolean reviewDue;
    private boolean closed;

    /** A peer without a path. */
    PeerLink(NettyLinks links, Member member) {
        this.links = links;
        this.admission = new Admission(links, this);
        this.member = member;
        this.isLower = Integer.compareUnsigned(links.identity.nodeId(), member.id()) < 0;
        publishStatus();
    }

    Member member() {
        return member;
    }

    /** Whether messages pass both ways, as of the last review, and are likely to go on. */
    boolean isUp() {
        return up;
    }

    // --- paths ----------------------------------------------------------------------------------

    /**
     * The peer is a member with these addresses. Connections to addresses that stay are kept.
     *
     * @param addresses in the order of priority
     */
    void configure(Member renamed, List<LinkAddress> addresses, List<LinkAddress> detours) {
        member = renamed;
        isMember = true;
        Map<PeerPath, LinkAddress> wanted = new LinkedHashMap<>();
        addresses.forEach(address -> wanted.put(path(address.link()), address));
        detours.forEach(detour -> wanted.put(path(PeerPath.FIRST_DETOUR + detour.link()), detour));
        paths.forEach(path -> wanted.putIfAbsent(path, null));
        paths = List.copyOf(wanted.keySet());
        wanted.forEach(PeerPath::setAddress);
        chooseValuePath();
        publishStatus();
    }

    /** The path on which the peer has dialled. If it is no known member, it is dialled there. */
    PeerPath dialledOn(int number, String host, int port) {
        PeerPath path = path(number);
        if (!isMember && !path.isDetour()) {
            path.setAddress(new LinkAddress(number, host, port));
        }
        return path;
    }

    private PeerPath path(int number) {
        for (PeerPath path : paths) {
            if (path.number == number) {
                return path;
            }
        }
        PeerPath added = new PeerPath(links, this, number);
        paths = Stream.concat(paths.stream(), Stream.of(added)).toList();
        return added;
    }

    List<PeerPath> paths() {
        return paths;
    }

    /** The paths to the addresses that the configuration has for the peer. */
    List<PeerPath> configuredPaths() {
        return paths.stream()
                .filter(path -> isMember && path.address() != null && !path.isDetour())
                .toList();
    }

    List<PeerConnection> openConnections() {
        return paths.stream().flatMap(PeerPath::openConnections).toList();
    }

    boolean hasSeveralPaths() {
        return paths.size() > 1;
    }

    // --- connections ----------------------------------------------------------------------------

    void tick() {
        paths.forEach(PeerPath::tick);
        admission.tick();
        if (hasSeveralPaths() && paths.stream().anyMatch(PeerPath::isUnused)) {
            paths = paths.stream().filter(path -> !path.isUnused()).toList();
        }
        if (linked && !up) {
            review();
        }
    }

    /**
     * A connection of either side was admitted.
     *
     * @param isRestarted whether it leads to another process than the last one did, whose published
     *     values are void then
     */
    void onOpened(PeerPath path, PeerConnection fresh, boolean isRestarted) {
        links.knowsSyncs.put(member.id(), fresh.knowsSyncs());
        if (isRestarted) {
            path.detach(fresh); // so that the listener learns of the interruption
            review();
            notify("the restart", () -> links.listener.restarted(member.id()));
        }
        path.onOpened(fresh);
        if (path == valuePath) {
            fresh.sendValues(links.values);
        }
        chooseValuePath();
        scheduleReview();
    }

    void onEnded() {
        admission.scheduleDecision();
        chooseValuePath();
        scheduleReview();
    }

    void close() {
        closed = true;
        admission.close();
        paths.forEach(PeerPath::close);
        links.status.remove(member.id());
        links.knowsSyncs.remove(member.id());
        scheduleReview();
    }

    // --- messages -------------------------------------------------------------------------------

    /** Sends a message. Without an open connection, or if too much waits there, it is lost. */
    void send(Message message) {
        PeerConnection chosen = firstAnswering();
        if (chosen == null) {
            return;
        }
        if (!chosen.reads(message)) {
            if (message instanceof Message.SyncQuery query) {
                Message reply = new Message.SyncReply(query.term(), query.index(), false);
                links.loop.execute(() -> links.listener.received(member.id(), reply));
            }
            return;
        }
        chosen.send(message);
        if (hasSeveralPaths()
                && PeerConnection.isUrgent(message)
                && chosen.isSilentFor(DOUBT_NANOS)) {
            for (PeerPath path : paths) {
                PeerConnection other = path.open();
                if (other != null && other != chosen) {
                    other.send(message);
                }
            }
        }
    }

    /** Null only if no connection is open: nothing overtakes the one that was heard last. */
    private PeerConnection firstAnswering() {
        for (PeerPath path : paths) {
            PeerConnection connection = path.open();
            if (connection != null && !isOvertaken(connection)) {
                return connection;
            }
        }
        return null;
    }

    private boolean isOvertaken(PeerConnection connection) {
        for (PeerPath path : paths) {
            PeerConnection other = path.open();
            if (other != null && connection.isOvertakenBy(other, OVERTAKEN_NANOS)) {
                return true;
            }
        }
        return false;
    }

    /** Sends the values of changed keys. They keep to one path, so that they stay in order. */
    void sendValues(Map<String, byte[]> values) {
        if (valuePath != null) {
            valuePath.sendValues(values);
        }
    }

    /** Takes the first open path for values, and repeats all there: some may have been lost. */
    private void chooseValuePath() {
        PeerPath first =
                paths.stream().filter(path -> path.open() != null).findFirst().orElse(null);
        if (first != valuePath && !closed) {
            valuePath = first;
            sendValues(links.values);
        }
    }

    // --- status ---------------------------------------------------------------------------------

    void onRoundTrip(long nanos) {
        roundTripNanos = Math.max(1, nanos);
        admission.scheduleDecision();
        publishStatus();
    }

    void notify(String event, Runnable call) {
        try {
            call.run();
        } catch (RuntimeException e) {
            logListenerFailure(event, e);
        }
    }

    void logListenerFailure(String event, RuntimeException failure) {
        LOG.error(
                "{} of node {} could not be processed because of an internal error; please report it",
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
        linked = !closed && paths.stream().anyMatch(PeerPath::passesMessages);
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
        boolean isChanged = passes != up;
        up = passes;
        publishStatus();
        if (!isChanged) {
            return;
        }
        if (up) {
            PeerPath path =
                    paths.stream().filter(PeerPath::passesMessages).findFirst().orElseThrow();
            LOG.info("linked with {}", path.text());
            links.log.forget(path);
        }
        notify("the link", () -> links.listener.changed(member.id(), up));
    }

    private void publishStatus() {
        if (closed) {
            return;
        }
        List<LinkStatus.Path> configured = new ArrayList<>();
        List<LinkStatus.Path> detours = new ArrayList<>();
        for (PeerPath path : paths) {
            if (path.address() != null) {
                (path.isDetour() ? detours : configured).add(path.status());
            }
        }
        links.status.put(
                member.id(),
                new LinkStatus(
                        up,
                        roundTripNanos,
                        up ? "" : faultOf(configured),
                        !up && paths.stream().anyMatch(PeerPath::isRefused),
                        List.copyOf(configured),
                        List.copyOf(detours)));
    }

    /** Why no path works; empty while one has not failed yet. */
    private static String faultOf(List<LinkStatus.Path> paths) {
        List<String> faults = paths.stream().map(LinkStatus.Path::fault).distinct().toList();
        if (faults.contains("")) {
            return "";
        }
        return faults.size() == 1
                ? faults.get(0)
                : paths.stream()
                        .map(path -> "link " + path.address().link() + ": " + path.fault())
                        .collect(Collectors.joining("; "));
    }
}
