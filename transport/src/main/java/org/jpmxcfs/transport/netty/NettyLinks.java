package org.jpmxcfs.transport.netty;

import io.netty.channel.EventLoop;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.LinkAddress;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.transport.RareWarnings;
import org.jpmxcfs.transport.raft.node.Alarm;
import org.jpmxcfs.transport.raft.node.LinkIdentity;
import org.jpmxcfs.transport.raft.node.LinkListener;
import org.jpmxcfs.transport.raft.node.LinkStatus;
import org.jpmxcfs.transport.raft.node.Links;
import org.jpmxcfs.transport.raft.wire.Message;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Links over TCP to all members that this node knows, and the socket where other nodes connect. A
 * node without known members is joining; one whose members are all silent may have been away while
 * they were replaced. Both accept any node of the cluster that dials them, except nodes that they
 * know to be removed. What is not public is for the loop thread.
 */
public final class NettyLinks implements Links, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NettyLinks.class);
    private static final long CLOSE_SECONDS_MAX = 2;

    /** Limit for simultaneous handshakes: on a busy machine, more would all exceed their time. */
    private static final int SECURING_MAX = 4;

    /** Most retained keys: the status entries of a node, and as many deleted ones. */
    static final int KEYS_MAX = 8192;

    /**
     * For each peer, the pause after values were sent. Values come in bursts, and those of a pause
     * share one packet to each peer.
     */
    private static final long VALUES_PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

    /** While this process was suspended, it could not hear others: a longer gap counts as this. */
    private static final long GAP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long IDLE_TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Shorter than the interval of heartbeats, with which ticks need no wake-up of their own. */
    private static final long AWAKE_TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(70);

    private static final long BUSY_TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private record Publication(byte[] value, boolean isRetained) {}

    // What all connections share.
    final EventLoop loop;
    final LinkSettings settings;
    final LinkIdentity identity;
    final long incarnation = new SecureRandom().nextLong(); // of this start of the node
    final LinkListener listener;
    final EnrolmentService enrolment;
    final Tls tls;
    final RareWarnings log = new RareWarnings(LOG, System::nanoTime);
    final FrameCodec codec = new FrameCodec();
    // By key. A deleted one is empty, since members that are not connected must still learn of it.
    final Map<String, byte[]> values = new LinkedHashMap<>();
    final HostNames names = new HostNames(this::updateSockets);
    final RandomGenerator random = new SplittableRandom();
    final List<PeerConnection> unflushed = new ArrayList<>();
    final Map<Integer, LinkStatus> status = new ConcurrentHashMap<>(); // by node id
    final Map<Integer, Boolean> knowsSyncs = new ConcurrentHashMap<>(); // by node id
    final Set<PeerConnection> unidentified = new LinkedHashSet<>();
    final Exclusion exclusion = new Exclusion(this);
    final ListeningSockets sockets;
    long nanos; // time that this process was awake, as of the last tick

    private final Alarm nextTick;
    private long tickedNanos = System.nanoTime();
    private boolean isTickSoon;
    // By key: however long the loop is held up, one value of each waits for it. Any thread.
    private final Map<String, Publication> unpublished = new LinkedHashMap<>(); // guarded by itself
    private final Alarm nextValues;
    private long valuesDueNanos = System.nanoTime(); // the earliest time for more values
    private final Map<Integer, PeerLink> byId = new HashMap<>();
    private MtuProbe probe; // the newest; null before the first
    private long probedNanos;
    private int probeCount;
    private boolean hasMembers;
    private long lastLinkedNanos; // when any peer was last linked
    private List<Member> members = List.of(); // at the last call of connect()
    private Map<Integer, List<LinkAddress>> addresses = Map.of(); // by node id
    private Map<Integer, List<LinkAddress>> detours = Map.of();
    private final AtomicBoolean closed = new AtomicBoolean();

    /**
     * Starts to listen. Waits for the loop thread, which therefore must not be the caller.
     *
     * @param loop the thread that owns the connections; remains the caller's
     * @param listen address to listen on; port 0 takes a free one
     * @param listener receives incoming messages, on the loop thread
     * @throws IOException if the address cannot be used; the message is one line
     */
    public NettyLinks(
            LoopThread loop,
            LinkIdentity identity,
            InetSocketAddress listen,
            LinkSettings settings,
            LinkListener listener,
            EnrolmentService enrolment)
            throws IOException {
        this(loop, identity, listen, true, settings, listener, enrolment);
    }

    /**
     * Like the constructor, but also starts while the port is taken, which any local user can
     * cause. The links then only dial until the port is free; see {@link #listenTrouble}.
     */
    public static NettyLinks evenIfPortIsTaken(
            LoopThread loop,
            LinkIdentity identity,
            InetSocketAddress listen,
            LinkSettings settings,
            LinkListener listener,
            EnrolmentService enrolment)
            throws IOException {
        NettyLinks links =
                new NettyLinks(loop, identity, listen, false, settings, listener, enrolment);
        links.updateSockets();
        return links;
    }

    private NettyLinks(
            LoopThread loop,
            LinkIdentity identity,
            InetSocketAddress listen,
            boolean isPortRequired,
            LinkSettings settings,
            LinkListener listener,
            EnrolmentService enrolment)
            throws IOException {
        this.loop = loop.eventLoop();
        this.settings = settings;
        this.identity = identity;
        this.listener = listener;
        this.enrolment = enrolment;
        this.tls = new Tls(identity);
        this.nextTick = new Alarm(this.loop, this::tick);
        this.nextValues = new Alarm(this.loop, this::sendUnpublished);
        dateTrouble().ifPresent(LOG::warn);
        try {
            sockets = new ListeningSockets(this.loop, listen, isPortRequired, names, this::accept);
        } catch (IOException e) {
            endThreads();
            throw e;
        }
    }

    /** The address on which it began to listen. */
    public InetSocketAddress address() {
        return sockets.first();
    }

    /**
     * Listens on these IP addresses or host names and no others, unless it began on all. One that
     * the machine does not have is used as soon as it has it. Any thread. It follows a name's
     * address.
     */
    public void listenOnHosts(Set<String> own) {
        runOnLoop(() -> sockets.listenOn(own));
    }

    /**
     * Keeps the last address of each host name in this file, for a start while the name service is
     * down. Reads the file; call it before any member is known.
     */
    public void keepHostNamesIn(Path file) {
        names.keepIn(file);
    }

    private void updateSockets() {
        runOnLoop(() -> sockets.update());
    }

    /** Why this node does not listen yet, in one line with the remedy; normally empty. */
    public Optional<String> listenTrouble() {
        return sockets.trouble();
    }

    /** Why this node's own certificate does not fit its clock, in one line; empty if it does. */
    public Optional<String> dateTrouble() {
        return tls.trust.dateTrouble(identity.certificate());
    }

    /**
     * Why this process has no links although its peers answer: another one runs as the same member.
     * One line with the remedy; normally empty. Any thread.
     */
    public Optional<String> exclusionTrouble() {
        return exclusion.trouble();
    }

    // --- members --------------------------------------------------------------------------------

    @Override
    public void connect(List<Member> others) {
        members = others;
        hasMembers = true;
        Map<Integer, Member> wanted = new HashMap<>();
        others.stream()
                .filter(member -> member.id() != identity.nodeId())
                .forEach(member -> wanted.put(member.id(), member));
        for (PeerLink peerLink : List.copyOf(byId.values())) {
            if (!wanted.containsKey(peerLink.member().id())) {
                drop(peerLink);
            }
        }
        for (Member member : wanted.values()) {
            configure(byId.computeIfAbsent(member.id(), id -> new PeerLink(this, member)), member);
        }
        tick();
        tickSoon();
    }

    /**
     * Says where members are reached, by node id. Any thread.
     *
     * @param configured addresses in the order of priority. A member without an entry is reached at
     *     {@link Member#address}. This node dials from the addresses of its own entry
     * @param additional addresses that are dialled as well, and used where the others fail: to
     *     check them, and for nodes that cannot reach each other to agree on them
     */
    public void setAddresses(
            Map<Integer, List<LinkAddress>> configured,
            Map<Integer, List<LinkAddress>> additional) {
        runOnLoop(() -> {
            addresses = configured;
            detours = additional;
            // Also if it never dials: the name service may be down when it needs them.
            for (LinkAddress own : configured.getOrDefault(identity.nodeId(), List.of())) {
                var unused = resolve(own);
            }
            // Only those that it knows: connect() would end the link to an unknown leader.
            for (Member member : members) {
                PeerLink peerLink = byId.get(member.id());
                if (peerLink != null) {
                    configure(peerLink, member);
                }
            }
            tickSoon();
        });
    }

    private void configure(PeerLink peerLink, Member member) {
        peerLink.configure(
                member,
                addresses.getOrDefault(member.id(), List.of(LinkAddress.of(member))),
                detours.getOrDefault(member.id(), List.of()));
    }

    /** This node's address on the link of a path; for a detour, its additional one comes first. */
    Optional<LinkAddress> ownAddress(PeerPath path) {
        return (path.isDetour() ? Stream.of(detours, addresses) : Stream.of(addresses))
                .flatMap(table -> table.getOrDefault(identity.nodeId(), List.of()).stream())
                .filter(own -> own.link() == path.number % PeerPath.FIRST_DETOUR)
                .findFirst();
    }

    CompletionStage<InetSocketAddress> resolve(LinkAddress to) {
        return names.resolve(to.host()).thenApply(host -> new InetSocketAddress(host, to.port()));
    }

    private void drop(PeerLink peerLink) {
        byId.remove(peerLink.member().id());
        peerLink.close();
    }

    // --- nodes that dial ------------------------------------------------------------------------

    /**
     * Limits connections that are not identified: the oldest is closed first. After a start of this
     * node, all members may dial on all links at once.
     */
    private void accept(SocketChannel fresh) {
        unidentified.add(PeerConnection.accept(this, fresh));
        tickSoon();
        if (unidentified.size() > LinkSettings.UNIDENTIFIED_MAX + paths().size()) {
            unidentified.iterator().next().end("");
            log.warn(
                    NettyLinks.class,
                    "too many connections have not identified themselves: the oldest are closed");
        }
    }

    /**
     * Why a node that dialled is refused; empty when it may speak.
     *
     * @param certifiedNames names in its certificate, which the cluster's authority has issued
     */
    Optional<String> objection(Frame.Hello hello, List<String> certifiedNames) {
        String id = Integer.toUnsignedString(hello.nodeId());
        if (!hello.clusterId().equals(identity.clusterId())) {
            return Optional.of(
                    "the connecting node belongs to cluster "
                            + hello.clusterId()
                            + ", not to cluster "
                            + identity.clusterId());
        }
        if (!certifiedNames.contains(hello.name())) {
            return Optional.of(
                    "the connecting node calls itself "
                            + hello.name()
                            + ", but its certificate is for "
                            + certifiedNames.get(0));
        }
        if (hello.nodeId() == identity.nodeId() || hello.name().equals(identity.nodeName())) {
            return Optional.of(
                    "both ends of the connection claim node id " + id + " or name " + hello.name());
        }
        PeerLink known = byId.get(hello.nodeId());
        if (known == null) {
            return acceptsUnknown(hello.nodeId())
                    ? Optional.empty()
                    : Optional.of(
                            "%s with id %s is not a member in corosync.conf; a removed node must join the cluster again"
                                    .formatted(hello.name(), id));
        }
        String knownName = known.member().name();
        return certifiedNames.contains(knownName)
                ? Optional.empty()
                : Optional.of(
                        "node id " + id + " belongs to " + knownName + ", not to " + hello.name());
    }

    private boolean acceptsUnknown(int nodeId) {
        boolean isStranded = !byId.isEmpty() && nanos - lastLinkedNanos > settings.strandedNanos();
        return (!hasMembers || isStranded)
                && byId.size() < Limits.MEMBERS_MAX
                && !enrolment.hasLeft(nodeId);
    }

    /**
     * Returns the link to a node that has dialled without an {@link #objection}; adds it if new.
     */
    PeerLink getOrAdd(Frame.Hello hello, String host) {
        Member here = new Member(hello.nodeId(), hello.name(), host, hello.port(), false);
        return byId.computeIfAbsent(here.id(), id -> new PeerLink(this, here));
    }

    // --- time -----------------------------------------------------------------------------------

    /**
     * Checks all deadlines, and dials where a connection is missing. Catches exceptions, which
     * would end all later ticks.
     */
    private void tick() {
        long restNanos = IDLE_TICK_NANOS;
        try {
            advance(System.nanoTime());
            checkAll();
            probeMtu();
            restNanos = Math.max(BUSY_TICK_NANOS, dialMissing());
        } catch (RuntimeException e) {
            LOG.error("unexpected error while serving the connections to other nodes", e);
        }
        boolean isIdle = byId.isEmpty() && unidentified.isEmpty();
        isTickSoon = false;
        nextTick.set(isIdle ? Long.MAX_VALUE : restNanos, tickedNanos);
    }

    void advance(long nowNanos) {
        nanos += Math.min(nowNanos - tickedNanos, GAP_NANOS_MAX);
        tickedNanos = nowNanos;
    }

    /** Brings the next tick forward, because something has changed. */
    void tickSoon() {
        if (!isTickSoon) {
            isTickSoon = true;
            nextTick.set(BUSY_TICK_NANOS, System.nanoTime());
        }
    }

    private void checkAll() {
        exclusion.tick();
        List.copyOf(unidentified).forEach(PeerConnection::tick);
        for (PeerLink peerLink : List.copyOf(byId.values())) {
            peerLink.tick();
            lastLinkedNanos = peerLink.isUp() ? nanos : lastLinkedNanos;
        }
    }

    private void probeMtu() {
        if (probe != null) {
            probe.tick();
        }
        if (nanos - probedNanos < MtuProbe.INTERVAL_NANOS) {
            return;
        }
        probedNanos = nanos;
        List<PeerPath> paths = paths().stream().filter(PeerPath::canBeProbed).toList();
        if (!paths.isEmpty()) {
            closeProbe();
            probe = new MtuProbe(this, paths.get(Math.floorMod(probeCount++, paths.size())));
        }
    }

    private void closeProbe() {
        if (probe != null) {
            probe.close();
        }
    }

    List<PeerPath> paths() {
        List<PeerPath> paths = new ArrayList<>();
        byId.values().forEach(peerLink -> paths.addAll(peerLink.paths()));
        return paths;
    }

    /** Returns the time until more is to be dialled, up to that of an idle tick. */
    private long dialMissing() {
        List<PeerPath> paths = paths();
        long securing = paths.stream().filter(PeerPath::isSecuring).count();
        long restNanos = IDLE_TICK_NANOS;
        for (PeerPath path : paths) {
            if (securing < SECURING_MAX && path.restNanos() <= 0) {
                path.dial();
                securing++;
            }
            restNanos = Math.min(restNanos, path.restNanos());
        }
        return restNanos;
    }

    // --- messages and values --------------------------------------------------------------------

    @Override
    public void send(int to, Message message) {
        PeerLink peerLink = byId.get(to);
        if (peerLink != null) {
            peerLink.send(message);
        }
    }

    @Override
    public void flush() {
        for (int i = 0; i < unflushed.size(); i++) {
            unflushed.get(i).flush();
        }
        unflushed.clear();
        if (System.nanoTime() - tickedNanos >= AWAKE_TICK_NANOS) {
            tick();
        }
    }

    /**
     * Publishes a value of this node that is not stored. Only the newest value of each key counts;
     * a member that connects later receives it then. Any thread.
     *
     * <p>Up to {@value #KEYS_MAX} keys: further ones are logged and not published.
     *
     * @param key up to 256 bytes, in the form of {@link org.jpmxcfs.log.model.Names}
     * @param value up to 32 KiB; empty removes the key
     * @throws IllegalArgumentException if the key or value is too long, or the key is empty
     */
    public void publish(String key, byte[] value) {
        publish(key, value, true);
    }

    /** As {@link #publish}, but only for the members that are connected now. */
    public void publishOnce(String key, byte[] value) {
        publish(key, value, false);
    }

    private void publish(String key, byte[] value, boolean isRetained) {
        if (key.isEmpty()
                || key.length() > FrameCodec.KEY_BYTES_MAX
                || value.length > FrameCodec.VALUE_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "cannot send a status entry to other nodes: its key is empty, or the entry is too large (key: "
                            + key.length()
                            + " bytes, value: "
                            + value.length
                            + " bytes)");
        }
        boolean isFirst;
        synchronized (unpublished) {
            isFirst = unpublished.isEmpty();
            unpublished.put(key, new Publication(value.clone(), isRetained));
        }
        if (isFirst) {
            runOnLoop(this::sendUnpublishedWhenDue);
        }
    }

    private void sendUnpublishedWhenDue() {
        long nowNanos = System.nanoTime();
        if (nowNanos - valuesDueNanos >= 0) {
            sendUnpublished();
        } else {
            nextValues.set(valuesDueNanos - nowNanos, nowNanos);
        }
    }

    private void sendUnpublished() {
        Map<String, Publication> taken;
        synchronized (unpublished) {
            taken = new LinkedHashMap<>(unpublished);
            unpublished.clear();
        }
        Map<String, byte[]> sent = new LinkedHashMap<>();
        taken.forEach((key, next) -> {
            if (!next.isRetained() || store(key, next.value())) {
                sent.put(key, next.value());
            }
        });
        byId.values().forEach(peerLink -> peerLink.sendValues(sent));
        valuesDueNanos = System.nanoTime() + VALUES_PAUSE_NANOS * byId.size();
    }

    /** Returns false if there is no room for a further key. */
    private boolean store(String key, byte[] value) {
        if (values.size() >= KEYS_MAX && !values.containsKey(key)) {
            // A disconnected member that has a deleted value keeps it until this node restarts.
            values.values().removeIf(old -> old.length == 0);
            if (values.size() >= KEYS_MAX) {
                String text =
                        "status entry %s is not sent to other nodes: this node has reached the limit of %d status entries";
                log.warn("values", text.formatted(key, KEYS_MAX));
                return false;
            }
        }
        values.put(key, value);
        return true;
    }

    /** Each linked member by node id. Any thread. */
    public Map<Integer, LinkStatus> status() {
        return Map.copyOf(status);
    }

    @Override
    public boolean hasMemberWithoutSyncReports() {
        return knowsSyncs.containsValue(false);
    }

    /** Stops listening and closes every link. Any thread; returns within two seconds. */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        if (loop.inEventLoop()) {
            closeAll();
        } else {
            try {
                loop.submit(this::closeAll).await(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
            } catch (RejectedExecutionException e) {
                LOG.debug(
                        "the network thread stopped before the connections to other nodes were closed",
                        e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        endThreads();
    }

    private void closeAll() {
        nextValues.clear();
        sendUnpublished();
        sockets.close();
        closeProbe();
        List.copyOf(unidentified).forEach(connection -> connection.end(""));
        List.copyOf(byId.values()).forEach(this::drop);
        nextTick.clear();
    }

    private void endThreads() {
        tls.close();
        names.close();
    }

    private void runOnLoop(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("the connections to other nodes are closed", e);
        }
    }
}
