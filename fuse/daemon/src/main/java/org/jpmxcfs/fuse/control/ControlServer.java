package org.jpmxcfs.fuse.control;

import java.io.EOFException;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;
import jdk.net.ExtendedSocketOptions;
import org.jpmxcfs.fuse.machine.DaemonSockets;
import org.jpmxcfs.fuse.machine.LocalConnection;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.log.FileIdentity;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.log.util.UserException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The socket of a daemon. Only its own user, normally root, may connect; each connection carries
 * one request and its reply. The node serves also while the socket cannot be opened.
 */
public final class ControlServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ControlServer.class);
    private static final int REQUEST_BYTES_MAX = 1 << 20;
    private static final int THREADS = 16;
    private static final int WAITING_MAX = 64;
    private static final Duration CLIENT_WITHIN = Duration.ofSeconds(10);
    private static final Duration LOOK_EVERY = Duration.ofSeconds(20);
    private static final Duration ACCEPT_AGAIN_AFTER = Duration.ofMillis(100);

    private final Path socket;
    private final Handlers handlers;
    private final ExecutorService workers = DaemonThreads.pool("request", THREADS, WAITING_MAX);
    private final BackgroundTask watch;
    private ServerSocketChannel server; // null while there is none; guarded by this
    private FileIdentity file; // of the socket of that server; guarded by this

    /** A server that does not listen yet. */
    public ControlServer(Path socket, Handlers handlers) {
        this.socket = socket;
        this.handlers = handlers;
        watch =
                new BackgroundTask(
                        "control-watch",
                        LOOK_EVERY.toNanos(),
                        this::keepOpen,
                        (reason, _) -> LOG.warn("commands cannot reach this daemon: {}", reason));
    }

    /**
     * Opens the socket, and again whenever another program has deleted it.
     *
     * @param takesOver whether another daemon loses the socket. It is true for the daemon that has
     *     just mounted there: the one before may still be stopping.
     */
    public void start(boolean takesOver) {
        if (takesOver) {
            delete();
        }
        watch.startAfter(watch.attempt());
    }

    /** The socket, and why commands cannot reach it. */
    public NodeStatus.Server status() {
        return new NodeStatus.Server("unix:" + socket, watch.trouble());
    }

    private synchronized long keepOpen() throws IOException {
        if (server == null || !file.isInPlace()) {
            stopListening();
            if (DaemonSockets.isServed(socket)) {
                throw new UserException(
                        socket + " belongs to another daemon; give each its own mount point");
            }
            listen();
        }
        return LOOK_EVERY.toNanos();
    }

    private void listen() throws IOException {
        Files.createDirectories(socket.getParent());
        Files.deleteIfExists(socket); // of a daemon that was killed
        ServerSocketChannel opened = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            opened.bind(UnixDomainSocketAddress.of(socket));
            Files.setPosixFilePermissions(socket, PosixFilePermissions.fromString("rw-------"));
            UserPrincipal owner = Files.getOwner(socket);
            file = FileIdentity.of(socket);
            server = opened;
            DaemonThreads.create("control", () -> accept(opened, owner)).start();
        } catch (IOException e) {
            opened.close();
            throw e;
        }
    }

    private void accept(ServerSocketChannel listening, UserPrincipal owner) {
        while (listening.isOpen()) {
            try {
                SocketChannel client = listening.accept();
                try {
                    workers.execute(() -> serve(client, owner));
                } catch (RejectedExecutionException tooMany) {
                    client.close();
                }
            } catch (IOException closedOrOutOfDescriptors) {
                LockSupport.parkNanos(ACCEPT_AGAIN_AFTER.toNanos());
            }
        }
    }

    private void serve(SocketChannel client, UserPrincipal owner) {
        try (LocalConnection connection = new LocalConnection(client)) {
            // Anybody may have connected before the socket had its permissions.
            UserPrincipal user = client.getOption(ExtendedSocketOptions.SO_PEERCRED).user();
            if (user.equals(owner) || user.getName().equals("root")) {
                byte[] request = connection.receiveLine(REQUEST_BYTES_MAX, CLIENT_WITHIN);
                connection.send(handlers.reply(request), CLIENT_WITHIN);
            }
        } catch (EOFException probe) {
            // It has only looked whether a daemon is here.
        } catch (IOException gone) {
            LOG.debug("a client of the socket got no reply", gone);
        }
    }

    private synchronized void stopListening() {
        if (server == null) {
            return;
        }
        if (file.isInPlace()) { // otherwise it is that of the next daemon
            delete();
        }
        try {
            server.close();
        } catch (IOException e) {
            LOG.debug("{} was not closed", socket, e);
        }
        server = null;
    }

    private void delete() {
        try {
            Files.deleteIfExists(socket);
        } catch (IOException e) {
            LOG.debug("{} was not deleted", socket, e);
        }
    }

    /** Accepts no further requests; those that have begun are not interrupted. */
    @Override
    public void close() {
        watch.close();
        stopListening();
        workers.shutdown();
    }
}
