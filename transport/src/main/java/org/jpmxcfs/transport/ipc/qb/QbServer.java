package org.jpmxcfs.transport.ipc.qb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import jnr.ffi.LibraryLoader;
import jnr.ffi.Pointer;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.transport.ipc.IpcService;
import org.jpmxcfs.transport.libc.LibC;
import org.jpmxcfs.transport.libc.Native;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves local clients by libqb, which is what Proxmox's tools speak. One thread of its own makes
 * the service, runs its loop, calls {@link IpcService} and takes the service down again: libqb's
 * servers belong to one thread.
 */
public final class QbServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(QbServer.class);
    private static final long START_SECONDS = 10;
    private static final long STOP_MILLIS = 5_000;
    private static final int SERVICE_ID = 1;

    private static final int ADDRESS_IN_USE = 98;
    private static final int UNIX = 1;
    private static final int STREAM_CLOSE_ON_EXEC = 1 | 02000000;
    private static final int ADDRESS_BYTES = 110; // struct sockaddr_un, as libqb gives it
    private static final int NAME_AT = 3; // behind the family and the zero of an abstract name
    private static final String STARTING_SUFFIX = ".starting";
    private static final Duration NAME_FREE_WITHIN = Duration.ofSeconds(5);

    private final QbConfig config;
    private final LibQb qb;
    private final LibC libc;
    private final IpcService ipc;
    private final CompletableFuture<QbLoop> started = new CompletableFuture<>();
    private final Thread thread;
    // Referenced here because libqb holds their addresses, which the garbage collector does not
    // see.
    private QbConnections connections;
    private Pointer service;

    private QbServer(QbConfig config, LibQb qb, LibC libc, IpcService ipc) {
        this.config = config;
        this.qb = qb;
        this.libc = libc;
        this.ipc = ipc;
        this.thread = DaemonThreads.create("ipc-" + config.name(), this::run);
    }

    /**
     * Starts to serve.
     *
     * @return the server; empty, after one warning, on a machine without libqb
     * @throws IOException the name is in use, or the machine is short of files or memory
     */
    public static Optional<QbServer> start(QbConfig config, IpcService ipc) throws IOException {
        LibQb qb;
        LibC libc;
        try {
            qb = Native.load(LibQb.class, LibQb.SONAME);
            libc = LibraryLoader.create(LibC.class).load(LibC.SONAME); // keeps errno, for bind
        } catch (LinkageError missing) {
            LOG.warn(
                    "IPC is off, Proxmox tools cannot connect: no library {}; install libqb100 ({})",
                    LibQb.SONAME,
                    missing.getMessage().lines().findFirst().orElse(""));
            return Optional.empty();
        }
        QbServer server = new QbServer(config, qb, libc, ipc);
        server.begin();
        return Optional.of(server);
    }

    /** Why clients cannot connect, until one has connected again; normally empty. */
    public Optional<String> trouble() {
        return connections.trouble();
    }

    /** Disconnects all clients and stops; returns within 5 seconds. */
    @Override
    public void close() {
        started.thenAccept(QbLoop::askToStop);
        if (!DaemonThreads.join(thread, STOP_MILLIS)) {
            LOG.warn("IPC: service {} did not stop within {} ms", config.name(), STOP_MILLIS);
        }
    }

    private void begin() throws IOException {
        StaleRings.remove(Path.of("/dev/shm"), config.name());
        thread.start();
        try {
            started.get(START_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException failed) {
            throw new IOException(failed.getCause().getMessage(), failed.getCause());
        } catch (TimeoutException slow) {
            throw new IOException("IPC: not started within " + START_SECONDS + " s", slow);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new IOException("IPC: interrupted while it started", stop);
        }
    }

    private void run() {
        QbLoop loop = null;
        try {
            loop = new QbLoop(qb, libc);
            listen(loop);
            started.complete(loop);
            loop.run();
            qb.qb_ipcs_destroy(service);
        } catch (Throwable broken) {
            if (!started.completeExceptionally(broken)) {
                LOG.error("IPC: service {} broke down", config.name(), broken);
            }
        } finally {
            if (loop != null) {
                loop.free();
            }
        }
    }

    private void listen(QbLoop loop) throws IOException {
        connections = new QbConnections(qb, loop, ipc, config);
        // If the name is taken, libqb closes its own socket twice, and the second close can hit a
        // file that another thread has just opened, such as the journal or the mount. So libqb gets
        // only a name that is free. Daemons that start at the same time wait for each other here.
        // Any user can bind an abstract name, so the start goes on when that wait is over.
        String name = config.name() + STARTING_SUFFIX;
        int starting =
                Polling.until(NAME_FREE_WITHIN, () -> bind(name), fd -> fd != -ADDRESS_IN_USE);
        try {
            int probe = bind(config.name());
            requireBound(probe);
            libc.close(probe);
            makeService(loop);
        } finally {
            if (starting >= 0) {
                libc.close(starting);
            }
        }
    }

    private void requireBound(int socket) throws IOException {
        if (socket < 0) {
            String reason =
                    socket == -ADDRESS_IN_USE
                            ? "another daemon on this machine does; stop that one, or use --no-ipc"
                            : "errno " + -socket;
            throw new IOException("IPC: cannot serve " + config.name() + ": " + reason);
        }
    }

    /** A socket that has the name, or a negative error number. */
    private int bind(String name) {
        int socket = libc.socket(UNIX, STREAM_CLOSE_ON_EXEC, 0);
        if (socket < 0) {
            return -Native.RUNTIME.getLastError();
        }
        ByteBuffer address = ByteBuffer.allocate(ADDRESS_BYTES).order(ByteOrder.nativeOrder());
        address.putShort(0, (short) UNIX);
        address.position(NAME_AT).put(name.getBytes(StandardCharsets.US_ASCII));
        if (libc.bind(socket, address.array(), ADDRESS_BYTES) == 0) {
            return socket;
        }
        int error = Native.RUNTIME.getLastError();
        libc.close(socket);
        return -error;
    }

    private void makeService(QbLoop loop) throws IOException {
        service =
                qb.qb_ipcs_create(
                        config.name(), SERVICE_ID, LibQb.IPC_SHARED_MEMORY, connections.handlers());
        if (service == null) {
            throw new IOException("IPC: libqb could not make a service: out of memory");
        }
        qb.qb_ipcs_poll_handlers_set(service, loop.handlers());
        // At any other rate libqb looks for new events once more between two requests.
        qb.qb_ipcs_request_rate_limit(service, LibQb.RATE_FAST);
        int result = qb.qb_ipcs_run(service);
        if (result != 0) {
            throw new IOException("IPC: cannot serve " + config.name() + ": errno " + -result);
        }
    }
}
