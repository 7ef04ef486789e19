package org.jpmxcfs.transport.netty;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * Finds out whether a path drops packets of the size that the interfaces allow. The links
 * themselves do not notice such a fault, because they use {@link SmallSegments}.
 *
 * <p>The probe is a plain TCP connection that sends a marker and then more bytes than a jumbo frame
 * holds. The peer closes it when all have arrived. If that does not happen although the peer
 * answers a ping on the link, large packets are lost.
 *
 * <p>An instance makes one probe, on the loop thread. Its stage only advances, and it reports at
 * most one result to the path. It reports lost packets only while the link is still open, and
 * reports nothing if the peer resets the probe.
 */
final class MtuProbe extends ChannelInboundHandlerAdapter {
    /** Interval between the probes of a node, which take its paths in turn. */
    static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final byte[] MARKER = "jpmxcfs MTU probe".getBytes(StandardCharsets.US_ASCII);
    private static final int FILLER_BYTES = 10 << 10;

    /** Time for TCP to repeat a packet that was lost by chance. */
    private static final long PING_AFTER_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long ANSWER_NANOS_MAX = TimeUnit.SECONDS.toNanos(6);

    private final NettyLinks links;
    private final PeerPath path;

    /** The path's regular connection, on which the ping is sent. */
    private final PeerConnection link;

    private Channel channel; // null until the address is resolved
    private long sentNanos;
    private Stage stage = Stage.CONNECTING;

    private enum Stage {
        CONNECTING,
        SENT,
        PINGED,
        ENDED
    }

    /** Probes a path that has an address and an open connection. */
    MtuProbe(NettyLinks links, PeerPath path) {
        this.links = links;
        this.path = path;
        this.link = path.open();
        var _ = links.resolve(path.address()).thenAcceptAsync(this::connect, links.loop);
    }

    private void connect(InetSocketAddress address) {
        if (stage == Stage.CONNECTING && link.isOpen()) {
            channel =
                    new Bootstrap()
                            .group(links.loop)
                            .channel(NioSocketChannel.class)
                            .option(ChannelOption.SO_LINGER, 0) // discards what is stuck
                            .handler(this)
                            .localAddress(link.ownAddress(), 0) // which a firewall admits
                            .connect(address)
                            .channel();
        }
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // a failure goes to exceptionCaught
    public void channelActive(ChannelHandlerContext context) {
        stage = Stage.SENT;
        sentNanos = links.nanos;
        context.writeAndFlush(Unpooled.wrappedBuffer(MARKER), context.voidPromise());
        context.writeAndFlush(
                Unpooled.wrappedBuffer(new byte[FILLER_BYTES]), context.voidPromise());
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (stage != Stage.ENDED) {
            path.setDropsLargePackets(false);
            close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        close(); // a reset says nothing of the MTU
    }

    void tick() {
        long ageNanos = links.nanos - sentNanos;
        if (stage == Stage.SENT && ageNanos >= PING_AFTER_NANOS && link.isOpen()) {
            stage = Stage.PINGED;
            link.ping(); // the link ends if it has no answer
        } else if (stage == Stage.PINGED && ageNanos >= ANSWER_NANOS_MAX) {
            if (link.isOpen()) {
                path.setDropsLargePackets(true);
            }
            close();
        }
    }

    void close() {
        stage = Stage.ENDED;
        if (channel != null) {
            var _ = channel.close();
        }
    }

    /**
     * The first handler of an accepted connection: answers a probe, and passes on anything else.
     */
    static final class Responder extends ChannelInboundHandlerAdapter {
        private final PeerConnection accepted;
        private int receivedBytes;

        Responder(PeerConnection accepted) {
            this.accepted = accepted;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            if (receivedBytes == 0 && !isMarked(bytes)) {
                context.pipeline().remove(this);
                context.fireChannelRead(bytes);
                return;
            }
            receivedBytes += bytes.readableBytes();
            bytes.release();
            accepted.markAsProbe();
            if (receivedBytes >= MARKER.length + FILLER_BYTES) {
                accepted.end("");
            }
        }

        private static boolean isMarked(ByteBuf bytes) {
            return ByteBufUtil.equals(
                    bytes, bytes.readerIndex(), Unpooled.wrappedBuffer(MARKER), 0, MARKER.length);
        }
    }
}
