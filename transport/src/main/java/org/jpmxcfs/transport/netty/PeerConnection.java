package org.jpmxcfs.transport.netty;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.NetworkChannel;
import java.security.cert.X509Certificate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.log.model.LinkAddress;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.transport.RareWarnings;
import org.jpmxcfs.transport.pki.Certificates;
import org.jpmxcfs.transport.raft.node.LinkIdentity;
import org.jpmxcfs.transport.raft.wire.Message;

/**
 * A connection to another node, from its first packet to its end. For the loop thread.
 *
 * <ol>
 *   <li>TLS proves that both nodes belong to the cluster ({@link Stage#SECURING}).
 *   <li>The node that dialled sends {@link Frame.Hello}. The other one answers with {@link
 *       Frame.Welcome}, or with {@link Frame.Refused} and closes ({@link Stage#GREETING}).
 *   <li>Each side lets its {@link Admission} decide on the other process before it goes on ({@link
 *       Stage#HELD}). That takes time only while another process of the peer is connected.
 *   <li>Both send messages, published values and pings ({@link Stage#OPEN}).
 *   <li>Either closes it, or a ping has no answer ({@link Stage#ENDED}). {@link PeerPath} decides
 *       when to dial again.
 * </ol>
 *
 * <p>A node without a certificate can only send an enrolment request.
 *
 * <p>Heartbeats, votes and pings are sent at once. Large messages wait in a queue of their own and
 * are sent in pieces, as the network takes them, so that on a slow line nothing urgent waits behind
 * them. Published values take turns with them.
 *
 * <p>An idle connection is probed every {@link LinkSettings#QUIET_NANOS}. A message that is
 * unanswered after {@link LinkSettings#pingNanos} triggers a ping.
 */
final class PeerConnection extends SimpleChannelInboundHandler<Frame> {
    private enum Stage {
        SECURING,
        GREETING,
        HELD,
        OPEN,
        /** A node without a certificate has not sent its request yet. */
        ENROLLING,
        ANSWERING,
        ENDED
    }

    /**
     * Bytes that the kernel, and then this process, hold for a slow network. What is sent at once
     * still waits behind them: a tenth of a second with 10 Mbit/s.
     */
    private static final int SOCKET_BYTES = 64 << 10;

    private static final WriteBufferWaterMark WRITTEN_BYTES =
            new WriteBufferWaterMark(16 << 10, 32 << 10);

    /**
     * One arena with chunks of 512 KiB. With Netty's default, the adaptive allocator, a write takes
     * a tenth longer while the processor's caches are cold.
     */
    private static final ByteBufAllocator BUFFERS =
            new PooledByteBufAllocator(
                    /* preferDirect= */ true,
                    /* nHeapArena= */ 1,
                    /* nDirectArena= */ 1,
                    /* pageSize= */ 8 << 10,
                    /* maxOrder= */ 6,
                    PooledByteBufAllocator.defaultSmallCacheSize(),
                    PooledByteBufAllocator.defaultNormalCacheSize(),
                    /* useCacheForAllThreads= */ false);

    /** What a connection sends before the thread serves its other connections and its timers. */
    private static final int TURN_BYTES = 256 << 10;

    private static final long FAREWELL_SECONDS_MAX = 1;

    private final NettyLinks links;
    final boolean isDialled;
    private final FrameDecoder decoder = new FrameDecoder(FrameCodec.HELLO_BYTES_MAX);
    final Tls.Handshake handshake;
    private PeerPath path; // null before an accepted connection is open
    private Channel channel; // null before a dialled connection has an address
    private InetSocketAddress from; // the other end; null before a dialled connection has one
    private Frame.Hello hello; // null if dialled
    private long incarnation; // of the peer
    private final List<Frame> heldFrames = new ArrayList<>();
    private Stage stage = Stage.SECURING;
    private long stageNanos; // when this stage began
    private List<String> certifiedNames = List.of(); // in the peer's certificate, newest first

    private final Queue<ByteBuf> queue = new ArrayDeque<>(); // messages; the first sent in part
    private long queuedBytes;
    private final Map<String, byte[]> unsentValues = new LinkedHashMap<>();
    private boolean isValueNext;
    private long sentBytes; // since the connection was made
    private boolean isTurnScheduled;
    private boolean isSending;
    private boolean hasUnflushedMessages;

    private boolean hasReceived; // a frame after the greeting
    private boolean hasPong;
    private boolean isPingPending; // a ping is not answered yet
    private boolean isMessagePending; // a message was sent, and nothing was received since
    private long heardNanos;
    private long pingedNanos;
    private long messageNanos;
    private boolean isRefused;
    private boolean isProbe; // of the MTU, whose end is no fault

    // By System.nanoTime(), since the time of the last tick is too coarse to compare paths.
    private long exactHeardNanos;
    private long exactMessageNanos;
    private long exactHeldNanos;
    private long exactAnsweredNanos; // when the last answered ping was sent

    private PeerConnection(NettyLinks links, boolean isDialled) {
        this.links = links;
        this.isDialled = isDialled;
        this.handshake = links.tls.new Handshake();
        this.stageNanos = links.nanos;
    }

    // --- begin ----------------------------------------------------------------------------------

    static PeerConnection dial(
            NettyLinks links, PeerPath path, CompletionStage<InetSocketAddress> target) {
        PeerConnection connection = new PeerConnection(links, true);
        connection.path = path;
        target.whenCompleteAsync(
                (address, failure) -> {
                    if (failure != null) {
                        connection.end(LinkText.describe(failure));
                    } else if (connection.stage != Stage.ENDED) {
                        connection.connect(address);
                    }
                },
                links.loop);
        return connection;
    }

    static PeerConnection accept(NettyLinks links, SocketChannel channel) {
        PeerConnection connection = new PeerConnection(links, false);
        connection.from = channel.remoteAddress();
        channel.pipeline().addLast(new MtuProbe.Responder(connection));
        connection.prepare(channel);
        return connection;
    }

    private void connect(InetSocketAddress address) {
        from = address;
        Optional<InetAddress> source = path.sourceFor(address.getAddress());
        channel =
                new Bootstrap()
                        .group(links.loop)
                        .channelFactory((ChannelFactory<Channel>) () -> newChannel(source))
                        .handler(
                                new ChannelInitializer<SocketChannel>() {
                                    @Override
                                    protected void initChannel(SocketChannel fresh) {
                                        prepare(fresh);
                                    }
                                })
                        .connect(address)
                        .addListener(connected -> {
                            if (!connected.isSuccess()) {
                                end(LinkText.describe(connected.cause()));
                            }
                        })
                        .channel();
    }

    private static Channel newChannel(Optional<InetAddress> source) {
        try {
            var socket = SmallSegments.open();
            source.ifPresent(own -> bindIfLocal(socket, own));
            return new NioSocketChannel(socket);
        } catch (IOException e) {
            throw new ChannelException(e);
        }
    }

    private static void bindIfLocal(NetworkChannel socket, InetAddress own) {
        try {
            socket.bind(new InetSocketAddress(own, 0));
        } catch (IOException notOnMachine) {
            // As behind address translation. The kernel chooses the source.
        }
    }

    /** This node's address in an open connection. */
    InetAddress ownAddress() {
        return ((InetSocketAddress) channel.localAddress()).getAddress();
    }

    private void prepare(SocketChannel fresh) {
        channel = fresh;
        fresh.config()
                .setTcpNoDelay(true)
                .setKeepAlive(true)
                .setSendBufferSize(SOCKET_BYTES)
                .setAllocator(BUFFERS)
                .setWriteBufferWaterMark(WRITTEN_BYTES);
        try {
            fresh.pipeline()
                    .addLast(links.tls.handler(isDialled, handshake))
                    .addLast(decoder)
                    .addLast(this);
        } catch (IOException e) {
            // Later, because an accepted connection is not counted yet.
            links.loop.execute(() -> end(LinkText.describe(e)));
        }
    }

    // --- TLS and greeting -----------------------------------------------------------------------

    @Override
    public void userEventTriggered(ChannelHandlerContext channelContext, Object event) {
        if (event instanceof SslHandshakeCompletionEvent completion && stage == Stage.SECURING) {
            if (completion.isSuccess()) {
                greet();
            } else {
                end(LinkText.describe(completion.cause()));
            }
        }
    }

    private void greet() {
        Optional<X509Certificate> certificate = Tls.certificate(tls());
        if (certificate.isEmpty()) {
            enter(Stage.ENROLLING);
            decoder.allow(FrameCodec.ENROL_BYTES_MAX);
            return;
        }
        certifiedNames = Certificates.nodeNames(certificate.get());
        enter(Stage.GREETING);
        links.tls
                .trust
                .dateTrouble(certificate.get())
                .ifPresent(why ->
                        links.log.warn(
                                certifiedNames,
                                "connection accepted despite a certificate problem: " + why));
        if (isDialled) {
            LinkIdentity self = links.identity;
            sendNow(
                    new Frame.Hello(
                            self.clusterId(),
                            self.nodeId(),
                            self.nodeName(),
                            links.incarnation,
                            links.address().getPort(),
                            path.number));
        }
    }

    private SslHandler tls() {
        return channel.pipeline().get(SslHandler.class);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext channelContext, Frame frame) {
        if (frame instanceof Frame.Refused refused
                && refused.kind() != Frame.Refused.Kind.OTHER
                && path != null
                && isOfMember()
                && stage != Stage.ENDED) {
            receiveExclusion(refused);
        } else if (stage == Stage.OPEN) {
            receive(frame);
        } else if (stage == Stage.HELD) {
            heldFrames.add(frame);
            channel.config().setAutoRead(false); // limits these frames to those of one read
        } else if (stage == Stage.GREETING && !Tls.hasCommonProtocol(tls())) {
            refuse(
                    "the jpmxcfs versions of the two nodes have no protocol in common; upgrade the older one");
        } else if (stage == Stage.GREETING && isDialled) {
            receiveAnswer(frame);
        } else if (stage == Stage.GREETING && frame instanceof Frame.Hello first) {
            hello = first;
            receiveHello();
        } else if (stage == Stage.ENROLLING && frame instanceof Frame.Enrol enrol) {
            enrol(enrol);
        } else {
            misplaced(frame);
        }
    }

    private void receiveHello() {
        Optional<String> objection = links.objection(hello, certifiedNames);
        if (objection.isPresent()) {
            refuse(objection.get());
            return;
        }
        hold(links.getOrAdd(hello, host()), hello.incarnation());
    }

    /** Whether the certificate is that of the path's member. Any node can answer at its address. */
    private boolean isOfMember() {
        return certifiedNames.contains(path.peer.member().name());
    }

    private void receiveExclusion(Frame.Refused refused) {
        String why = RareWarnings.oneLine(Names.toText(refused.text()));
        isRefused = true;
        end("the other node refuses this node: " + why);
        links.exclusion.onRefused(path.peer, why, refused.kind());
    }

    private void receiveAnswer(Frame frame) {
        if (frame instanceof Frame.Refused refused) {
            isRefused = true;
            end(
                    "the other node refuses this node: "
                            + RareWarnings.oneLine(Names.toText(refused.text())));
        } else if (!(frame instanceof Frame.Welcome welcome)) {
            end(
                    "the other node answered with an unexpected message of type "
                            + frame.getClass().getSimpleName());
        } else if (!welcome.clusterId().equals(links.identity.clusterId())) {
            end("the other node belongs to another cluster, " + welcome.clusterId());
        } else if (welcome.nodeId() != path.peer.member().id()
                || !isOfMember()
                || !certifiedNames.contains(welcome.name())) {
            end(
                    "a different node answers at this address: %s with id %d; is the address in corosync.conf right?"
                            .formatted(
                                    certifiedNames.get(0),
                                    Integer.toUnsignedLong(welcome.nodeId())));
        } else {
            hold(path.peer, welcome.incarnation());
        }
    }

    private void hold(PeerLink peer, long ofPeer) {
        enter(Stage.HELD);
        incarnation = ofPeer;
        exactHeldNanos = System.nanoTime();
        decoder.allow(FrameCodec.FRAME_BYTES_MAX);
        peer.admission.onGreeted(this);
    }

    /** Opens a connection that was held; see {@link PeerLink#onOpened}. */
    void admit(PeerLink peer, boolean isRestarted) {
        if (!isDialled) {
            path = peer.dialledOn(hello.path(), host(), hello.port());
            LinkIdentity self = links.identity;
            sendNow(
                    new Frame.Welcome(
                            self.clusterId(), self.nodeId(), self.nodeName(), links.incarnation));
        }
        enter(Stage.OPEN);
        links.unidentified.remove(this);
        heardNanos = stageNanos;
        pingedNanos = stageNanos - LinkSettings.QUIET_NANOS;
        exactHeardNanos = System.nanoTime();
        path.peer.onOpened(path, this, isRestarted);
        tick(); // sends a ping: a peer that has accepted a connection waits for a frame
        heldFrames.forEach(frame -> channelRead0(null, frame));
        heldFrames.clear();
        channel.config().setAutoRead(true);
    }

    /** Tells a second process of the peer why it is refused, and ends the connection. */
    void refuseAsSecond(Frame.Refused refusal) {
        sendNow(refusal);
        end(isDialled ? "a second process of that node answers at this address" : "");
    }

    private void enrol(Frame.Enrol frame) {
        enter(Stage.ANSWERING);
        CompletableFuture.completedFuture(frame.request())
                .thenCompose(request -> links.enrolment.answer(request, from.getAddress()))
                .whenCompleteAsync(
                        (answer, failure) -> {
                            if (failure == null
                                    && answer.length <= EnrolmentService.ANSWER_BYTES_MAX) {
                                sendLast(new Frame.Enrolled(answer));
                                return;
                            }
                            String why =
                                    failure == null
                                            ? "the answer to the join request is too large ("
                                                    + answer.length
                                                    + " bytes)"
                                            : LinkText.describe(failure);
                            refuse("the join request could not be answered: " + why);
                        },
                        links.loop);
    }

    // --- what path and peer ask -----------------------------------------------------------------

    boolean isOpen() {
        return stage == Stage.OPEN;
    }

    boolean isHeld() {
        return stage == Stage.HELD;
    }

    /** The random number of the peer's start; known once the connection is held. */
    long incarnation() {
        return incarnation;
    }

    /** The IP address of the other end. */
    String host() {
        return NetUtil.toAddressString(from.getAddress());
    }

    /** Null if the peer has dialled. */
    LinkAddress dialledAddress() {
        return isDialled ? path.address() : null;
    }

    /** The time in the present stage. */
    long ageNanos() {
        return links.nanos - stageNanos;
    }

    /** Whether the peer has answered a ping that was sent after another connection was held. */
    boolean hasAnsweredSince(PeerConnection newcomer) {
        return hasPong && exactAnsweredNanos - newcomer.exactHeldNanos >= 0;
    }

    /** Whether it counts as a handshake under way. One with a silent peer soon ceases to. */
    boolean isSecuring() {
        return isConnected()
                && !isOpen()
                && (handshake.hasBegun() || ageNanos() <= links.settings.handshakeNanos());
    }

    private boolean isConnected() {
        return channel != null && channel.isActive();
    }

    /** Whether the peer is known to take the connection for open. */
    boolean isConfirmed() {
        return isDialled || hasReceived;
    }

    /** Whether the peer has ended it with a refusal. */
    boolean isRefused() {
        return isRefused;
    }

    /** Whether the version of the peer answers a {@link Message.SyncQuery}. */
    boolean knowsSyncs() {
        return Tls.knowsSyncs(tls());
    }

    /** Whether the peer reads this message. An older version would close the connection. */
    boolean reads(Message message) {
        return switch (message) {
            case Message.Append _,
                    Message.AppendReply _,
                    Message.Committed _,
                    Message.Forward _,
                    Message.Heartbeat _,
                    Message.HeartbeatReply _,
                    Message.SnapshotChunk _,
                    Message.SnapshotReply _,
                    Message.VoteRequest _,
                    Message.VoteReply _,
                    Message.CampaignNow _,
                    Message.AppliedQuery _,
                    Message.AppliedReply _,
                    Message.RelayQuery _,
                    Message.RelayReply _,
                    Message.Stopped _,
                    Message.Reminder _ ->
                    true;
            case Message.SyncQuery _, Message.SyncReply _ -> knowsSyncs();
        };
    }

    void markAsProbe() {
        isProbe = true;
    }

    boolean isSilentFor(long nanos) {
        return System.nanoTime() - exactHeardNanos >= nanos;
    }

    /** Whether another connection was heard so long after this one began to wait for an answer. */
    boolean isOvertakenBy(PeerConnection other, long nanos) {
        return isMessagePending && other.exactHeardNanos - exactMessageNanos >= nanos;
    }

    // --- send -----------------------------------------------------------------------------------

    /** Whether a message is small and must not wait behind others. */
    static boolean isUrgent(Message message) {
        return switch (message) {
            case Message.Append _,
                    Message.AppendReply _,
                    Message.Committed _,
                    Message.Forward _,
                    Message.SnapshotChunk _ ->
                    false;
            case Message.Heartbeat _,
                    Message.HeartbeatReply _,
                    Message.VoteRequest _,
                    Message.VoteReply _,
                    Message.SnapshotReply _,
                    Message.AppliedQuery _,
                    Message.AppliedReply _,
                    Message.RelayQuery _,
                    Message.RelayReply _,
                    Message.Stopped _,
                    Message.SyncQuery _,
                    Message.SyncReply _,
                    Message.Reminder _,
                    Message.CampaignNow _ ->
                    true;
        };
    }

    /**
     * Sends an urgent message, or queues another one until {@link #flush}. The message is dropped
     * if too much waits here.
     */
    void send(Message message) {
        boolean isUrgent = isUrgent(message);
        long waitingBytes = isUrgent ? writtenBytes() : queuedBytes;
        if (!channel.isActive() || waitingBytes > links.settings.queueBytesMax()) {
            return;
        }
        Frame frame = new Frame.Carried(message);
        if (isUrgent) {
            sendNow(frame);
        } else {
            ByteBuf encoded = encode(frame);
            queue.add(encoded);
            queuedBytes += encoded.readableBytes();
            if (!hasUnflushedMessages) {
                hasUnflushedMessages = true;
                links.unflushed.add(this);
            }
        }
        expectAnswer();
    }

    private void expectAnswer() {
        if (!isMessagePending) {
            isMessagePending = true;
            messageNanos = links.nanos;
            exactMessageNanos = System.nanoTime();
        }
    }

    void flush() {
        hasUnflushedMessages = false;
        sendQueued();
    }

    void sendValues(Map<String, byte[]> values) {
        unsentValues.putAll(values);
        if (path.peer.hasSeveralPaths()) {
            expectAnswer(); // so that values do not wait on a dead path for its next idle ping
        }
        sendQueued();
    }

    /** Returns after {@link #TURN_BYTES}, so that a large backlog delays no heartbeat. */
    private void sendQueued() {
        if (isSending) { // flushing can call this again
            return;
        }
        isSending = true;
        long endBytes = sentBytes + TURN_BYTES;
        try {
            while (sentBytes < endBytes && channel.isWritable() && writeNext()) {
                while (sentBytes < endBytes && channel.isWritable() && writeNext()) {
                    continue; // one run of TLS for all
                }
                channel.flush();
            }
        } finally {
            isSending = false;
        }
        if (sentBytes >= endBytes && !isTurnScheduled) {
            isTurnScheduled = true;
            // Unlike an executed task, a scheduled one runs only after the sockets were served.
            var unused = channel.eventLoop().schedule(this::takeTurn, 0, TimeUnit.NANOSECONDS);
        }
    }

    private void takeTurn() {
        isTurnScheduled = false;
        if (stage == Stage.OPEN) {
            sendQueued();
        }
    }

    /** Writes a value, a message or a piece of one; returns false if nothing is left. */
    private boolean writeNext() {
        ByteBuf message = queue.peek();
        if (!unsentValues.isEmpty() && (isValueNext || message == null)) {
            isValueNext = false;
            String key = unsentValues.keySet().iterator().next();
            byte[] queued = unsentValues.remove(key);
            // A newer value may have taken another path meanwhile.
            write(encode(new Frame.Value(key, links.values.getOrDefault(key, queued))));
            return true;
        }
        isValueNext = true;
        if (message == null) {
            return false;
        }
        boolean isWhole = message.writerIndex() <= FrameCodec.PIECE_BYTES;
        ByteBuf next = isWhole ? message : FrameCodec.takePiece(message, channel.alloc());
        if (isWhole || !message.isReadable()) {
            queue.remove();
            queuedBytes -= message.writerIndex();
        }
        if (!isWhole && !message.isReadable()) {
            message.release();
        }
        write(next);
        return true;
    }

    private void sendNow(Frame frame) {
        write(encode(frame));
        channel.flush();
    }

    private void write(ByteBuf bytes) {
        sentBytes += bytes.readableBytes();
        channel.write(bytes, channel.voidPromise());
    }

    private ByteBuf encode(Frame frame) {
        ByteBuffer encoded = links.codec.encode(frame);
        return channel.alloc().heapBuffer(encoded.remaining()).writeBytes(encoded);
    }

    private long writtenBytes() {
        ChannelOutboundBuffer written = channel.unsafe().outboundBuffer(); // null when closed
        return written == null ? 0 : written.totalPendingWriteBytes();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext channelContext) {
        if (stage == Stage.OPEN) {
            sendQueued();
        }
    }

    // --- receive --------------------------------------------------------------------------------

    private void receive(Frame frame) {
        noteAlive();
        try {
            switch (frame) {
                case Frame.Carried(Message message) ->
                        links.listener.received(path.peer.member().id(), message);
                case Frame.Value(String key, byte[] value) ->
                        links.listener.published(path.peer.member().id(), key, value);
                case Frame.Ping ping -> answer(ping);
                case Frame.Pong(long nanos) -> {
                    isPingPending = false;
                    hasPong = true;
                    exactAnsweredNanos = nanos;
                    path.confirm(ownAddress(), from.getAddress());
                    path.peer.onRoundTrip(System.nanoTime() - nanos);
                }
                case Frame.Hello _,
                        Frame.Welcome _,
                        Frame.Refused _,
                        Frame.Enrol _,
                        Frame.Enrolled _ ->
                        misplaced(frame);
            }
        } catch (RuntimeException e) {
            String event = frame instanceof Frame.Value ? "a status value" : "a message";
            path.peer.logListenerFailure(event, e);
        }
    }

    private void noteAlive() {
        if (!hasReceived) {
            hasReceived = true;
            links.exclusion.end(); // an excluded process gets here only if it was dialled
            path.peer.scheduleReview();
        }
        isMessagePending = false;
        heardNanos = links.nanos;
        exactHeardNanos = System.nanoTime();
    }

    private void answer(Frame.Ping ping) {
        if (writtenBytes() > links.settings.queueBytesMax()) {
            end("the other node does not read the answers sent to it");
        } else {
            sendNow(new Frame.Pong(ping.nanos()));
        }
    }

    // --- deadlines and end ----------------------------------------------------------------------

    void tick() {
        LinkSettings settings = links.settings;
        if (stage == Stage.SECURING && handshake.isPending()) {
            stageNanos = links.nanos; // the limit is for the peer
        }
        long ageNanos = ageNanos();
        switch (stage) {
            case SECURING, GREETING, HELD, ENROLLING -> {
                if (isDialled) {
                    expireIfDue(ageNanos);
                } else if (ageNanos > settings.greetingNanos()) {
                    end("the other side did not identify itself in time");
                }
            }
            case ANSWERING -> {
                if (ageNanos > LinkSettings.ENROLMENT_NANOS) {
                    refuse(
                            "the join request was not completed within %s; try again when 'jpmxcfs health' there says OK"
                                    .formatted(seconds(LinkSettings.ENROLMENT_NANOS)));
                }
            }
            case OPEN -> probe(links.nanos);
            case ENDED -> {}
        }
    }

    /** A peer whose machine has accepted the connection may be slow, and gets longer next time. */
    private void expireIfDue(long ageNanos) {
        long limitNanos = isConnected() ? path.handshakeNanos() : links.settings.handshakeNanos();
        if (ageNanos > limitNanos) {
            if (isConnected()) {
                path.onHandshakeExpired();
            }
            end("no answer within " + seconds(limitNanos));
        }
    }

    /** Sends a ping when it is due; ends the connection if the peer is silent for too long. */
    private void probe(long nowNanos) {
        // Without messages the peer is silent, so its time to answer begins with the ping.
        long silence = nowNanos - (isPingPending ? Math.max(heardNanos, pingedNanos) : heardNanos);
        if (isPingPending && silence > links.settings.silenceNanos()) {
            end(
                    "nothing received from the other node for "
                            + seconds(links.settings.silenceNanos()));
        } else if (isPingDue(nowNanos)) {
            ping();
        }
    }

    /** Sends a ping, unless one waits for its answer. */
    void ping() {
        if (!isPingPending) {
            isPingPending = true;
            pingedNanos = links.nanos;
            sendNow(new Frame.Ping(System.nanoTime()));
        }
    }

    private boolean isPingDue(long nowNanos) {
        LinkSettings settings = links.settings;
        boolean isUnanswered = isMessagePending && nowNanos - messageNanos >= settings.pingNanos();
        long pauseNanos = isUnanswered ? settings.pingNanos() : LinkSettings.QUIET_NANOS;
        return nowNanos - pingedNanos >= pauseNanos;
    }

    /**
     * Ends the connection.
     *
     * @param why reason for the log; empty for none
     */
    void end(String why) {
        if (stage == Stage.ENDED) {
            return;
        }
        long openNanos = isOpen() ? links.nanos - stageNanos : 0;
        enter(Stage.ENDED);
        handshake.cancel();
        queue.forEach(ByteBuf::release);
        queue.clear();
        if (channel != null) {
            channel.close();
        }
        links.unidentified.remove(this);
        if (path != null) {
            path.onEnded(this, openNanos, why);
        }
        if (!isDialled && !isProbe && !why.isEmpty()) {
            links.log.warn(from.getAddress(), "connection from " + peerText() + " closed: " + why);
        }
    }

    /** Logs the reason, sends it if the peer has dialled, and ends the connection. */
    private void refuse(String text) {
        if (isDialled) {
            end(text);
        } else if (stage != Stage.ENDED) {
            links.log.warn(from.getAddress(), "refused " + peerText() + ": " + text);
            sendLast(new Frame.Refused(Names.ofText(RareWarnings.oneLine(text))));
        }
    }

    private void sendLast(Frame last) {
        if (stage != Stage.ENDED) {
            enter(Stage.ENDED);
            links.unidentified.remove(this);
            channel.writeAndFlush(encode(last)).addListener(ChannelFutureListener.CLOSE);
            links.loop.schedule(() -> channel.close(), FAREWELL_SECONDS_MAX, TimeUnit.SECONDS);
        }
    }

    private void misplaced(Frame frame) {
        String sender =
                certifiedNames.isEmpty()
                        ? "the other side has no certificate, and "
                        : "the other side ";
        end(sender + "sent an unexpected message of type " + frame.getClass().getSimpleName());
    }

    @Override
    public void channelInactive(ChannelHandlerContext channelContext) {
        end(isDialled ? "the other side closed the connection" : "");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext channelContext, Throwable cause) {
        if (stage != Stage.ENDED) {
            end(LinkText.describe(cause));
        }
    }

    private void enter(Stage next) {
        stage = next;
        stageNanos = links.nanos;
    }

    /**
     * Without the port, which differs each time: {@link RareWarnings} would not know a repetition.
     */
    private String peerText() {
        String host = from.getAddress().getHostAddress();
        return (certifiedNames.isEmpty() ? "" : certifiedNames.get(0) + " at ") + host;
    }

    private static String seconds(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos) / 1000.0 + " s";
    }
}
