package org.jpmxcfs.transport.netty;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jpmxcfs.transport.raft.node.Alarm;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server sockets on which this node accepts connections from other nodes. All of them use the
 * same port. There is either one socket for all addresses, or one for each address of the wanted
 * hosts; {@link #update} opens and closes sockets as those addresses change, and retries a bind
 * that has failed.
 *
 * <p>The constructor waits for the loop thread, so it must run on another thread. After that only
 * the loop thread uses this class, except where a method says otherwise.
 */
final class ListeningSockets {
    private static final Logger LOG = LoggerFactory.getLogger(ListeningSockets.class);
    private static final int BACKLOG = 256;

    /** An interface may get its address long after the start of this node. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Interval at which the address of a host name is checked. */
    private static final long NAME_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final HostNames names;
    private final ServerBootstrap bootstrap;
    private final Alarm retry;

    /**
     * The address that the constructor has bound or tried to bind. Its port is that of all sockets.
     */
    private final InetSocketAddress first;

    /** The sockets that are bound or being bound, by their local address. */
    private final Map<InetAddress, Channel> sockets = new HashMap<>();

    private Set<String> wanted; // IP addresses and host names
    private boolean isClosed;
    private volatile Optional<String> trouble = Optional.empty();

    /**
     * Opens the first socket, and waits for the result.
     *
     * @param isRequired false to leave further attempts to {@link #update}
     * @throws IOException if a required address cannot be used; the message is one line
     */
    ListeningSockets(
            EventLoop loop,
            InetSocketAddress address,
            boolean isRequired,
            HostNames names,
            Consumer<SocketChannel> accept)
            throws IOException {
        this.names = names;
        retry = new Alarm(loop, this::update);
        bootstrap =
                new ServerBootstrap()
                        .group(loop)
                        .channel(NioServerSocketChannel.class)
                        .option(ChannelOption.SO_BACKLOG, BACKLOG)
                        .childHandler(
                                new ChannelInitializer<SocketChannel>() {
                                    @Override
                                    protected void initChannel(SocketChannel fresh) {
                                        accept.accept(fresh);
                                    }
                                });
        ChannelFuture bound = bootstrap.bind(address).awaitUninterruptibly();
        first = bound.isSuccess() ? (InetSocketAddress) bound.channel().localAddress() : address;
        if (bound.isSuccess()) {
            sockets.put(first.getAddress(), bound.channel());
            LOG.info("listening for other nodes on {}", LinkText.address(first));
        } else if (isRequired) {
            throw new IOException(
                    "cannot listen for other nodes on %s: %s; is another jpmxcfs running, or does the address belong to another machine?"
                            .formatted(LinkText.address(address), bound.cause().getMessage()),
                    bound.cause());
        } else {
            String text =
                    "cannot listen for other nodes on %s: %s; this node only dials them until the port is free: see 'ss -tlpn'"
                            .formatted(LinkText.address(address), bound.cause().getMessage());
            trouble = Optional.of(text);
            LOG.warn(text);
        }
        wanted = Set.of(first.getAddress().getHostAddress());
    }

    /** Why no socket has been opened yet, with the remedy; normally empty. Any thread. */
    Optional<String> trouble() {
        return trouble;
    }

    /** The address of the first socket. Any thread. */
    InetSocketAddress first() {
        return first;
    }

    /**
     * Listens on exactly these hosts from now on, unless the first socket listens on all addresses.
     * Established connections stay open.
     */
    void listenOn(Set<String> hosts) {
        if (!first.getAddress().isAnyLocalAddress()) {
            wanted = hosts;
            update();
        }
    }

    /**
     * Reports that a connection has worked with this local address; see {@link HostNames#confirm}.
     */
    void confirm(InetAddress own) {
        wanted.forEach(host -> names.confirm(host, own));
    }

    /** Opens and closes sockets, so that they match the present addresses of the wanted hosts. */
    void update() {
        if (isClosed) {
            return;
        }
        retry.clear();
        if (wanted.stream().anyMatch(HostNames::isName)) {
            retry.set(NAME_NANOS, System.nanoTime());
        }
        Set<InetAddress> addresses = new HashSet<>();
        for (String host : wanted) {
            names.resolveNow(host).ifPresent(addresses::add);
            names.candidate(host).ifPresent(addresses::add);
        }
        for (InetAddress address : Set.copyOf(sockets.keySet())) {
            if (!addresses.contains(address)) {
                close(address);
            }
        }
        for (InetAddress address : addresses) {
            if (!sockets.containsKey(address)) {
                bind(new InetSocketAddress(address, first.getPort()));
            }
        }
    }

    private void bind(InetSocketAddress address) {
        ChannelFuture bound = bootstrap.bind(address);
        sockets.put(address.getAddress(), bound.channel());
        bound.addListener(done -> {
            String text = LinkText.address(address);
            if (done.isSuccess()) {
                trouble = Optional.empty();
                LOG.info("listening for other nodes on {}", text);
            } else if (sockets.remove(address.getAddress(), bound.channel())) {
                // No warning: behind address translation this is the normal state.
                LOG.debug("not listening on {}: {}", text, done.cause().getMessage());
                retry.set(RETRY_NANOS, System.nanoTime());
            }
        });
    }

    void close() {
        isClosed = true;
        retry.clear();
        Set.copyOf(sockets.keySet()).forEach(this::close);
    }

    private void close(InetAddress address) {
        sockets.remove(address)
                .close()
                .addListener(_ -> LOG.debug("not listening for other nodes on {}", address));
    }
}
