package org.jpmxcfs.transport.ipc.qb;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import jnr.ffi.Pointer;
import org.jpmxcfs.transport.RareWarnings;
import org.jpmxcfs.transport.ipc.ChunkedAnswers;
import org.jpmxcfs.transport.ipc.ChunkedAnswers.Chunk;
import org.jpmxcfs.transport.ipc.Client;
import org.jpmxcfs.transport.ipc.Client.Access;
import org.jpmxcfs.transport.ipc.IpcErrno;
import org.jpmxcfs.transport.ipc.IpcResponse;
import org.jpmxcfs.transport.ipc.IpcService;
import org.jpmxcfs.transport.ipc.RequestReader;
import org.jpmxcfs.transport.ipc.RunningProcess;
import org.jpmxcfs.transport.libc.Native;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections of the service: their clients, and the messages on them. libqb calls every method
 * on the loop's thread, and no exception may reach it. A client waits without a time limit, so
 * every message is answered, or its connection is ended.
 *
 * <p>An answer has a header of 24 bytes, which holds the request's number at 0, the size of header
 * and data at 8, and the error at 16; the data follows. For a client that accepts chunks it has 40
 * bytes, with flags at 24 and the index of the chunk at 32.
 */
final class QbConnections {
    private static final Logger LOG = LoggerFactory.getLogger(QbConnections.class);
    private static final int ACCEPTED = 0;
    // pmxcfs answers 1, which is no errno; clients show it as "unknown error".
    private static final int REJECTED = 1;
    private static final int STATS_BYTES = 64;
    private static final int HEADER_BYTES = 24;
    private static final int SIZE_AT = 8;
    private static final int ERROR_AT = 16;
    private static final int CHUNK_HEADER_BYTES = 40;
    private static final int FLAGS_AT = 24;
    private static final int INDEX_AT = 32;
    private static final int MORE = 2;
    private static final int LAST = 4;
    private static final int PIECE_BYTES = 16;
    private static final int BUFFER_BYTES_MIN = 64 << 10;
    private static final String TOO_LARGE =
            "IPC: the answer to request %d is larger than the %d bytes that a client takes (EMSGSIZE): ask for less, or read the files of the mount";
    private static final String NO_BUFFERS =
            "IPC: a client could not connect: each needs 3 MiB in /dev/shm, and file descriptors of the daemon; check 'df /dev/shm' and the daemon's limit of open files";
    private static final Connected ENDING = new Connected(null, 0);

    /** A client chooses the size of its buffer. That of Proxmox's tools has 1 MiB. */
    private static final int REQUEST_BYTES_MAX = 2 << 20;

    private final LibQb qb;
    private final QbLoop loop;
    private final IpcService service;
    private final QbConfig config;
    private final Map<Long, Connected> clients = new HashMap<>();
    private final ChunkedAnswers chunks = new ChunkedAnswers();
    private final RareWarnings warnings = new RareWarnings(LOG, System::nanoTime);
    private final Pointer stats = Native.bytes(STATS_BYTES); // begins with the process id
    private final Pointer piece = Native.bytes(PIECE_BYTES); // address and size of the answer
    private ByteBuffer answer; // reused for each
    private final LibQb.ConnectionAccept accept = this::accept;
    private final LibQb.MessageProcess process = this::process;
    private final LibQb.ConnectionEvent created = this::onCreated;
    private final LibQb.ConnectionEvent destroyed = this::onDestroyed;
    private final Pointer handlers;
    private long rejected; // the connection that libqb destroys next; 0 for none
    private final Set<Long> established = new HashSet<>();
    private volatile Optional<String> trouble = Optional.empty();

    private record Connected(Client client, int messageBytesMax) {}

    QbConnections(LibQb qb, QbLoop loop, IpcService service, QbConfig config) {
        this.qb = qb;
        this.loop = loop;
        this.service = service;
        this.config = config;
        makeRoom(BUFFER_BYTES_MIN);
        handlers =
                Native.pointers(
                        Native.function(LibQb.ConnectionAccept.class, accept),
                        Native.function(LibQb.ConnectionEvent.class, created),
                        Native.function(LibQb.MessageProcess.class, process),
                        null,
                        Native.function(LibQb.ConnectionEvent.class, destroyed));
    }

    /** The structure {@code qb_ipcs_service_handlers}; lives as long as this object. */
    Pointer handlers() {
        return handlers;
    }

    /** Why the newest client with permission could not connect; normally empty. Any thread. */
    Optional<String> trouble() {
        return trouble;
    }

    private int accept(long connection, int uid, int gid) {
        int verdict = admit(connection, uid, gid);
        rejected = verdict == ACCEPTED ? 0 : connection;
        return verdict;
    }

    private int admit(long connection, int uid, int gid) {
        try {
            Access access = Access.of(uid, gid, config.readersGid());
            if (access == Access.REFUSED) {
                warnings.warn("user", "IPC: uid %d gid %d may not connect".formatted(uid, gid));
                return REJECTED;
            }
            if (clients.size() >= config.connectionsMax()) {
                report("limit", "IPC: client refused, " + clients.size() + " are connected");
                return REJECTED;
            }
            boolean hasStats = qb.qb_ipcs_connection_stats_get(connection, stats, 0) == 0;
            Client client = new Client(uid, hasStats ? stats.getInt(0) : 0, access);
            int bytesMax = qb.qb_ipcs_connection_get_buffer_size(connection);
            clients.put(connection, new Connected(client, bytesMax));
            return ACCEPTED;
        } catch (Throwable broken) {
            LOG.error("IPC: accepting a connection failed", broken);
            return REJECTED;
        }
    }

    private void onCreated(long connection) {
        established.add(connection);
        trouble = Optional.empty();
    }

    /**
     * libqb reports a failure to create the buffers only by omitting {@link #onCreated}. It also
     * omits that call for a client that was killed while it connected.
     */
    private void onDestroyed(long connection) {
        Connected ended = clients.remove(connection);
        chunks.discard(connection);
        if (!established.remove(connection) && connection != rejected && !hasExited(ended)) {
            report(NO_BUFFERS, NO_BUFFERS);
        }
        rejected = 0;
    }

    /** False if the process is unknown, such as one in another PID namespace. */
    private static boolean hasExited(Connected connected) {
        int pid = connected == null ? 0 : connected.client().pid();
        return pid != 0 && !RunningProcess.isThere(pid);
    }

    private void report(Object source, String text) {
        trouble = Optional.of(text);
        warnings.warn(source, text);
    }

    private int process(long connection, Pointer message, long size) {
        byte[] request = {};
        Chunk chunk;
        Connected from = clients.get(connection);
        if (from == ENDING) {
            return 0; // the client would mistake this answer for the one that was not sent
        }
        try {
            request = copy(message, size, from.messageBytesMax());
            chunk = respond(connection, from, request);
        } catch (Throwable broken) {
            LOG.error("IPC: request {} failed", RequestReader.number(request), broken);
            chunks.discard(connection);
            chunk = Chunk.whole(IpcResponse.refused(IpcErrno.EIO));
        }
        send(connection, request, chunk);
        return 0;
    }

    /**
     * The message as it is at this moment. It lies in memory that the client can change, and its
     * size is chosen by the client, so it is copied once and only the copy is checked.
     */
    static byte[] copy(Pointer message, long size, int sizeMax) {
        boolean isPossible =
                size >= RequestReader.HEADER_BYTES && size <= Math.min(sizeMax, REQUEST_BYTES_MAX);
        byte[] copy = new byte[isPossible ? (int) size : RequestReader.HEADER_BYTES];
        message.get(0, copy, 0, copy.length);
        return copy;
    }

    /** The message that answers a request: the whole answer, or one chunk of it. */
    private Chunk respond(long connection, Connected from, byte[] request) {
        int number = RequestReader.number(request);
        boolean isChunked = RequestReader.acceptsChunks(request);
        int room = from.messageBytesMax() - headerBytes(isChunked);
        if (isChunked && number == ChunkedAnswers.NEXT_CHUNK) {
            return chunks.next(connection, request, room);
        }
        IpcResponse response = service.answer(from.client(), request);
        int bytesMax = isChunked ? ChunkedAnswers.ANSWER_BYTES_MAX : room;
        if (response.data().length > bytesMax) {
            // libqb would try for two seconds, with all others waiting, and cut the client off.
            warnings.warn(number, TOO_LARGE.formatted(number, bytesMax));
            response = IpcResponse.refused(IpcErrno.EMSGSIZE);
        }
        return chunks.first(connection, response, room);
    }

    private static int headerBytes(boolean isChunked) {
        return isChunked ? CHUNK_HEADER_BYTES : HEADER_BYTES;
    }

    private void send(long connection, byte[] request, Chunk chunk) {
        try {
            fill(request, chunk);
            long sent = qb.qb_ipcs_response_sendv(connection, piece, 1);
            if (sent < 0) {
                warnings.warn(sent, "IPC: a client left or reads no answers, errno " + -sent);
                end(connection);
            }
        } catch (Throwable broken) {
            int number = RequestReader.number(request);
            LOG.error("IPC: sending the answer to request {} failed", number, broken);
            end(connection);
        }
    }

    /** Disconnects later, because libqb still uses the connection when the callback returns. */
    private void end(long connection) {
        clients.put(connection, ENDING);
        loop.later(() -> {
            if (clients.remove(connection, ENDING)) { // unless the client has left
                qb.qb_ipcs_disconnect(connection);
            }
        });
    }

    private void fill(byte[] request, Chunk chunk) {
        boolean isChunked = RequestReader.acceptsChunks(request);
        int size = headerBytes(isChunked) + chunk.size();
        if (size > answer.capacity()) {
            makeRoom(Math.max(size, 2 * answer.capacity()));
        }
        answer.putInt(0, RequestReader.number(request));
        answer.putInt(SIZE_AT, size);
        answer.putInt(ERROR_AT, chunk.answer().error());
        if (isChunked) {
            // The padding after each field still holds data of an answer to another client.
            answer.putLong(FLAGS_AT, 0).putInt(FLAGS_AT, chunk.isLast() ? LAST : MORE);
            answer.putLong(INDEX_AT, 0).putInt(INDEX_AT, chunk.index());
        }
        answer.put(headerBytes(isChunked), chunk.answer().data(), chunk.offset(), chunk.size());
        piece.putLong(Long.BYTES, size);
    }

    private void makeRoom(int bytes) {
        // Unlike a jnr Pointer a buffer is filled without a call into C.
        answer = ByteBuffer.allocateDirect(bytes).order(ByteOrder.nativeOrder());
        piece.putPointer(0, Pointer.wrap(Native.RUNTIME, answer));
    }
}
