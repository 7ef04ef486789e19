package org.jpmxcfs.transport.ipc.qb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;
import jnr.ffi.Pointer;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.transport.broadcast.StatusEntries;
import org.jpmxcfs.transport.ipc.RequestReader;
import org.jpmxcfs.transport.libc.Native;

/**
 * Reads and sets the status entries and the cluster log of a running pmxcfs through its IPC
 * service, as Proxmox's tools do. Keys and node names are in the form of {@link Names}.
 *
 * <p>All connections of a client share one native buffer for the request and its answer. Only one
 * thread at a time may therefore use a client or any of its connections.
 */
public final class StatusClient {
    private static final int SET_STATUS = 4;
    private static final int GET_STATUS = 5;
    private static final int ADD_LOG_LINE = 7;
    private static final int GET_LOG = 8;
    private static final int GET_LOG_BYTES = 17; // a count, three reserved words, and no user
    private static final int NAME_BYTES = 256;
    private static final int ANSWER_HEADER_BYTES = 24;
    private static final int ERROR_AT = 16;
    private static final int ENOENT = 2;
    private static final int STATUS_BYTES = 2 * StatusEntries.VALUE_BYTES_MAX;

    /** The 128 KiB of pmxcfs's log take up to 330 KiB as JSON. */
    private static final int LOG_BYTES = 512 << 10;

    private static final int TIMEOUT_MILLIS = 5_000;

    private final String service;
    private final LibQbClient library;
    private final int bufferBytes;
    private final Pointer buffer; // a request, then its answer
    private final Pointer vector; // struct iovec

    /** A client of the service with this name, which is {@code pve2} on Proxmox VE. */
    public StatusClient(String service) throws IOException {
        this(service, STATUS_BYTES);
    }

    /** A client whose buffers are large enough for {@link Connection#dumpLog}. */
    public static StatusClient forLog(String service) throws IOException {
        return new StatusClient(service, LOG_BYTES);
    }

    private StatusClient(String service, int bufferBytes) throws IOException {
        this.bufferBytes = bufferBytes;
        this.buffer = Native.bytes(bufferBytes);
        this.vector = Native.pointers(buffer, buffer);
        this.service = service;
        try {
            library = Native.load(LibQbClient.class, LibQb.SONAME);
        } catch (LinkageError missing) {
            throw new IOException("no library " + LibQb.SONAME + "; install libqb100", missing);
        }
    }

    /** Connects. This waits for as long as the service is frozen. */
    public Connection connect() throws IOException {
        Pointer handle = library.qb_ipcc_connect(service, bufferBytes);
        if (handle == null) {
            throw new IOException("the IPC service " + service + " accepts no connection");
        }
        return new Connection(handle);
    }

    /** An open connection. After a failure it can only be closed. */
    public final class Connection implements AutoCloseable {
        private final Pointer handle;

        private Connection(Pointer handle) {
            this.handle = handle;
        }

        /** The entry of a node; empty if it has none. */
        public Optional<byte[]> get(String node, String key) throws IOException {
            return request(GET_STATUS, field(key), field(node));
        }

        /** Sets an entry of this node, which the service sends to all others. */
        public void set(String key, byte[] value) throws IOException {
            if (value.length > StatusEntries.VALUE_BYTES_MAX) {
                throw new IllegalArgumentException("status entry of " + value.length + " bytes");
            }
            request(SET_STATUS, field(key), value);
        }

        /** All lines of the cluster log, in the form of {@code .clusterlog}. */
        public byte[] dumpLog() throws IOException {
            ByteBuffer all = ByteBuffer.allocate(GET_LOG_BYTES).order(ByteOrder.nativeOrder());
            return request(GET_LOG, all.putInt(Integer.MAX_VALUE).array(), new byte[0])
                    .orElseThrow(
                            () -> new IOException("the IPC service " + service + " has no log"));
        }

        /** Adds a line to the cluster log. The service fills in the node and this process. */
        public void log(LogMessage line) throws IOException {
            byte[] head = {
                (byte) line.priority(),
                (byte) (line.user().length() + 1),
                (byte) (line.tag().length() + 1)
            };
            String texts = line.user() + '\0' + line.tag() + '\0' + line.text() + '\0';
            request(ADD_LOG_LINE, head, Names.toBytes(texts));
        }

        private Optional<byte[]> request(int number, byte[] head, byte[] body) throws IOException {
            int size = RequestReader.HEADER_BYTES + head.length + body.length;
            ByteBuffer request = ByteBuffer.allocate(size).order(ByteOrder.nativeOrder());
            request.putInt(number).putInt(0).putInt(size).putInt(0).put(head).put(body);
            buffer.put(0, request.array(), 0, size);
            vector.putLong(Long.BYTES, size);
            long result =
                    library.qb_ipcc_sendv_recv(
                            handle, vector, 1, buffer, bufferBytes, TIMEOUT_MILLIS);
            if (result < ANSWER_HEADER_BYTES) {
                throw new IOException("the IPC service " + service + " does not answer");
            }
            int errno = -buffer.getInt(ERROR_AT);
            if (errno == ENOENT) {
                return Optional.empty();
            }
            if (errno > 0) {
                throw new IOException(
                        "the IPC service %s refuses a request: errno %d".formatted(service, errno));
            }
            byte[] data = new byte[(int) result - ANSWER_HEADER_BYTES];
            buffer.get(ANSWER_HEADER_BYTES, data, 0, data.length);
            return Optional.of(data);
        }

        @Override
        public void close() {
            library.qb_ipcc_disconnect(handle);
        }
    }

    /** The service takes the last byte for a NUL, so a longer name is cut off. */
    private static byte[] field(String name) {
        return Arrays.copyOf(Names.toBytes(name), NAME_BYTES);
    }
}
