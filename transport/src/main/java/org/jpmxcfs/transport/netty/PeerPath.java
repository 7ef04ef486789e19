package org.jpmxcfs.transport.netty;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jpmxcfs.log.model.LinkAddress;
import org.jpmxcfs.transport.RareWarnings;
import org.jpmxcfs.transport.raft.node.LinkStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One address of another node, and the connections to that address. This class decides when to
 * dial, backs off after failures, and closes redundant connections. Only the loop thread uses it.
 *
 * <p>The node with the lower ID dials. The other node dials too if there has been no connection for
 * {@link LinkSettings#patienceNanos}, because a firewall may allow only one direction. If both have
 * dialled, the node with the higher ID closes the connection that it has dialled. At most one open
 * connection was dialled by the peer, because a new one replaces the previous one.
 *
 * <p>A <em>detour</em> is a path to an address that is not in the configuration, but was passed to
 * {@link NettyLinks#setAddresses} as an additional one. The rules on IDs do not apply to it: this
 * node always dials a detour itself. An incoming connection does not make a detour count as
 * connected, since it does not show that the address is right.
 */
final class PeerPath {
    /**
     * Both nodes identify a path by its number. Each address belongs to one of the cluster's
     * numbered networks, its <em>link</em>. A path to a configured address has the number of that
     * link, and a detour has that number plus this constant.
     */
    static final int FIRST_DETOUR = LinkAddress.LINKS_MAX;

    static final int NUMBER_MAX = FIRST_DETOUR + LinkAddress.LINKS_MAX - 1;

    private static final Logger LOG = LoggerFactory.getLogger(PeerPath.class);

    /** A connection that has stayed open for longer than this resets the backoff. */
    private static final long GOOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int DOUBLINGS_MAX = 20;
    private static final int HANDSHAKE_DOUBLINGS_MAX = 3;

    /**
     * Multiplies the longest pause between attempts while another path to the peer works, so that
     * attempts to reach unconnected peers come first.
     */
    private static final int SPARE_FACTOR = 4;

    final PeerLink peer;
    final int number;
    private final NettyLinks links;

    /**
     * Attempts that are not open yet come first, followed by the open connections, oldest first.
     */
    final List<PeerConnection> connections = new ArrayList<>();

    private LinkAddress address; // null if only the peer knows this path

    /** The earliest time of the next attempt. */
    private long dialAtNanos;

    /** The number of consecutive failed attempts. Each one doubles the pause, up to a limit. */
    private int failures;

    /** Whether the next attempt uses the host's candidate address; see {@link #nextTarget}. */
    private boolean isCandidateNext;

    /**
     * Whether the kernel chooses the source address of the next attempt; see {@link #sourceFor}.
     */
    private boolean isSourceLeftToKernel;

    private int expiredHandshakes; // since the last connection

    /** Why the last attempt failed, for the status; empty once a connection has opened. */
    private String fault = "";

    /** Whether that failure was a refusal by the peer. */
    private boolean isRefused;

    private boolean dropsLargePackets;

    PeerPath(NettyLinks links, PeerLink peer, int number) {
        this.links = links;
        this.peer = peer;
        this.number = number;
    }

    LinkAddress address() {
        return address;
    }

    boolean isDetour() {
        return number >= FIRST_DETOUR;
    }

    /** Dials another address from now on; null for none. */
    void setAddress(LinkAddress next) {
        if (Objects.equals(address, next)) {
            return;
        }
        boolean hasMoved = address != null && next != null;
        for (PeerConnection connection : List.copyOf(connections)) {
            if (hasMoved || connection.isDialled) {
                connection.end("");
            }
        }
        address = next;
        if (next != null) {
            // Also where the peer dials first: the name service may be down when this node must.
            var _ = links.resolve(next);
        }
        dropsLargePackets = false;
        isSourceLeftToKernel = false;
        failures = 0;
        expiredHandshakes = 0;
        fault = "";
        isRefused = false;
        dialAtNanos = links.nanos + (dialsFirst() ? 0 : links.settings.patienceNanos());
    }

    private boolean dialsFirst() {
        return peer.isLower || isDetour();
    }

    /** Whether this path has neither an address nor a connection, so that it can be removed. */
    boolean isUnused() {
        return address == null && connections.isEmpty();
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
    }

    private boolean isRedundant(PeerConnection own) {
        return !dialsFirst()
                && own.isDialled
                && own.isOpen() // the peer would log an aborted handshake
                && connections.stream().anyMatch(other -> !other.isDialled && other.isConfirmed());
    }

    /** Time until the address is to be dialled; unlimited while there is a connection. */
    long restNanos() {
        boolean isServed = connections.stream().anyMatch(this::counts);
        return address == null || isServed || !links.exclusion.mayDial(peer)
                ? Long.MAX_VALUE
                : dialAtNanos - links.nanos;
    }

    private boolean counts(PeerConnection connection) {
        return connection.isDialled || !isDetour();
    }

    void dial() {
        connections.add(0, PeerConnection.dial(links, this, nextTarget()));
    }

    /** The remembered address of the host and its candidate take turns; see {@link HostNames}. */
    private CompletionStage<InetSocketAddress> nextTarget() {
        Optional<InetAddress> candidate = links.names.candidate(address.host());
        CompletionStage<InetSocketAddress> remembered = links.resolve(address); // starts a lookup
        boolean takesCandidate = isCandidateNext && candidate.isPresent();
        isCandidateNext = !takesCandidate;
        return takesCandidate
                ? CompletableFuture.completedFuture(
                        new InetSocketAddress(candidate.get(), address.port()))
                : remembered;
    }

    /**
     * The address to dial from; empty if the kernel chooses. Firewall rules name this node's own
     * address on the link, but a peer in another network may have no route to that address. So the
     * two take turns until one works.
     */
    Optional<InetAddress> sourceFor(InetAddress target) {
        return links.ownAddress(this)
                .filter(_ -> !isSourceLeftToKernel)
                .flatMap(own -> links.names.resolveNow(own.host()))
                .filter(own -> own.getClass().isInstance(target))
                .filter(own -> !own.isLoopbackAddress() || target.isLoopbackAddress());
    }

    /** The peer has answered a ping on a connection between these addresses. */
    void confirm(InetAddress own, InetAddress ofPeer) {
        links.sockets.confirm(own);
        links.ownAddress(this).ifPresent(configured -> links.names.confirm(configured.host(), own));
        if (address != null) {
            links.names.confirm(address.host(), ofPeer);
        }
    }

    /** Dials to learn which process answers here, unless this node has dialled already. */
    void dialOnce() {
        if (connections.stream().noneMatch(own -> own.isDialled)) {
            dial();
        }
    }

    /** Whether this node has dialled, and that connection is not open yet. */
    boolean isDialling() {
        return connections.stream().anyMatch(own -> !own.isOpen());
    }

    /** The limit for each step of a handshake; it doubles with each one that has expired. */
    long handshakeNanos() {
        return links.settings.handshakeNanos() << expiredHandshakes;
    }

    void onHandshakeExpired() {
        expiredHandshakes = Math.min(expiredHandshakes + 1, HANDSHAKE_DOUBLINGS_MAX);
    }

    /**
     * Whether a handshake is under way. Only the first connection can be in one, as the open ones
     * come last.
     */
    boolean isSecuring() {
        return !connections.isEmpty() && connections.getFirst().isSecuring();
    }

    /** A connection of either side was established; it replaces one that the peer has dialled. */
    void onOpened(PeerConnection fresh) {
        connections.remove(fresh);
        List<PeerConnection> earlier = List.copyOf(connections);
        connections.add(fresh);
        expiredHandshakes = 0;
        if (!fresh.isDialled) {
            earlier.stream().filter(other -> !other.isDialled).forEach(other -> other.end(""));
        }
        if (counts(fresh)) {
            if (!fault.isEmpty() && peer.isUp()) {
                LOG.info("link {} to {} is up", address.link(), text());
            }
            fault = "";
            isRefused = false;
            isCandidateNext = false;
        }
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
        if (isFailure && openNanos == 0 && !isCandidateDue()) {
            isSourceLeftToKernel = !isSourceLeftToKernel;
        }
        // Where this node has dialled, the peer may be unable to.
        boolean isLeftToPeer =
                !dialsFirst() && !ended.isDialled && ended.isConfirmed() && openNanos > 0;
        dialAtNanos = links.nanos + (isLeftToPeer ? links.settings.patienceNanos() : pauseNanos());
        if (openNanos > GOOD_NANOS) {
            links.log.forget(this);
        }
        if (isFailure && !isUp()) {
            fault = RareWarnings.oneLine(why);
            isRefused = ended.isRefused();
            String what = peer.hasSeveralPaths() ? "no link " + address.link() : "no link";
            links.log.warn(this, what + " to " + text() + ": " + why + "; trying again");
        }
        peer.onEnded();
    }

    /** Whether the host has a candidate that is still to be tried from the present source. */
    private boolean isCandidateDue() {
        return isCandidateNext
                && address != null
                && links.names.candidate(address.host()).isPresent();
    }

    private long pauseNanos() {
        long doubled = LinkSettings.RETRY_NANOS_MIN << Math.max(0, failures - 1);
        boolean isSpare = peer.isUp() || links.exclusion.isActive();
        long limit = LinkSettings.RETRY_NANOS_MAX * (isSpare ? SPARE_FACTOR : 1);
        long longest = Math.min(doubled, limit);
        return longest / 2 + links.random.nextLong(longest / 2 + 1);
    }

    /** Forgets a connection until {@link #onOpened}. */
    void detach(PeerConnection fresh) {
        connections.remove(fresh);
    }

    Stream<PeerConnection> openConnections() {
        return connections.stream().filter(PeerConnection::isOpen);
    }

    void endOpen() {
        openConnections().toList().forEach(connection -> connection.end(""));
    }

    void close() {
        List.copyOf(connections).forEach(connection -> connection.end(""));
        links.log.forget(this);
    }

    // --- messages -------------------------------------------------------------------------------

    /** The newest open connection; null if there is none. */
    PeerConnection open() {
        for (int i = connections.size() - 1; i >= 0; i--) {
            if (connections.get(i).isOpen()) {
                return connections.get(i);
            }
        }
        return null;
    }

    /** Sends the values of changed keys on all connections: any may be closed soon. */
    void sendValues(Map<String, byte[]> values) {
        for (PeerConnection connection : List.copyOf(connections)) {
            if (connection.isOpen()) {
                connection.sendValues(values);
            }
        }
    }

    // --- status ---------------------------------------------------------------------------------

    /** An accepted connection counts only after the peer has sent data: it may be shutting down. */
    boolean passesMessages() {
        return connections.stream().anyMatch(c -> c.isOpen() && c.isConfirmed());
    }

    boolean isUp() {
        return connections.stream().anyMatch(c -> c.isOpen() && c.isConfirmed() && counts(c));
    }

    boolean isRefused() {
        return isRefused;
    }

    boolean canBeProbed() {
        return address != null && !isDetour() && isUp();
    }

    /** Takes the result of an {@link MtuProbe}. */
    void setDropsLargePackets(boolean drops) {
        if (drops == dropsLargePackets) {
            return;
        }
        dropsLargePackets = drops;
        if (drops) {
            LOG.warn("link {} to {} drops large packets: check its MTU", number, text());
        } else {
            LOG.info("link {} to {} carries large packets again", number, text());
        }
        peer.scheduleReview();
    }

    LinkStatus.Path status() {
        return new LinkStatus.Path(address, isUp(), fault, dropsLargePackets);
    }

    /** The peer, and its address on this path if that is known. */
    String text() {
        String name = peer.member().name();
        if (address == null) {
            return name;
        }
        InetSocketAddress place =
                InetSocketAddress.createUnresolved(address.host(), address.port());
        return name + " (" + LinkText.address(place) + ")";
    }
}
