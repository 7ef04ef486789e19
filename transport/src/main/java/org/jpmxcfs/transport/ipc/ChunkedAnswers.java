package org.jpmxcfs.transport.ipc;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jpmxcfs.log.model.MalformedException;

/**
 * Splits large IPC answers into chunks, and keeps each answer until its client has fetched the last
 * chunk. The protocol is described in {@code docs/internals/mount.md}, under "IPC".
 *
 * <p>At most one answer is kept for each connection, and at most 32 MiB for all connections
 * together. Beyond that limit, the answer that has waited longest is discarded, so clients that
 * stop reading cannot block others.
 *
 * <p>This class is not thread-safe. The server calls it only on the thread of libqb's loop.
 */
public final class ChunkedAnswers {
    /** The number of the request for the next chunk. Its body is the chunk's index. */
    public static final int NEXT_CHUNK = 1 << 16;

    /** The largest answer, and so the most that is kept for one connection. */
    public static final int ANSWER_BYTES_MAX = 16 << 20;

    private static final int KEPT_BYTES_MAX = 2 * ANSWER_BYTES_MAX;

    /** By connection, the chunk sent last of an unfinished answer. The longest wait comes first. */
    private final Map<Long, Chunk> lastSent = new LinkedHashMap<>();

    /** The total size of the kept answers, including the chunks that were already sent. */
    private long keptBytes;

    /** The range of an answer's data that one message carries. */
    public record Chunk(IpcResponse answer, int index, int offset, int size) {
        public static Chunk whole(IpcResponse answer) {
            return new Chunk(answer, 0, 0, answer.data().length);
        }

        public boolean isLast() {
            return offset + size == answer.data().length;
        }
    }

    /** The first chunk of an answer of at most {@link #ANSWER_BYTES_MAX}. */
    public Chunk first(long connection, IpcResponse answer, int chunkBytesMax) {
        discard(connection);
        return cut(connection, answer, 0, 0, chunkBytesMax);
    }

    /** Answers a request {@link #NEXT_CHUNK}. A wrong one discards the rest and gets EINVAL. */
    public Chunk next(long connection, byte[] request, int chunkBytesMax) {
        Chunk last = lastSent.get(connection);
        discard(connection);
        try {
            RequestReader in = new RequestReader(request);
            RequestReader.require(
                    last != null && in.u32() == last.index + 1 && in.remaining() == 0);
        } catch (MalformedException _) {
            return Chunk.whole(IpcResponse.refused(IpcErrno.EINVAL));
        }
        return cut(connection, last.answer, last.index + 1, last.offset + last.size, chunkBytesMax);
    }

    /** Forgets the rest of a connection's answer, if there is one. */
    public void discard(long connection) {
        Chunk last = lastSent.remove(connection);
        if (last != null) {
            keptBytes -= last.answer.data().length;
        }
    }

    private Chunk cut(long connection, IpcResponse answer, int index, int offset, int sizeMax) {
        int length = answer.data().length;
        Chunk chunk = new Chunk(answer, index, offset, Math.min(sizeMax, length - offset));
        if (!chunk.isLast()) {
            lastSent.put(connection, chunk);
            keptBytes += length;
            while (keptBytes > KEPT_BYTES_MAX) {
                discard(lastSent.keySet().iterator().next());
            }
        }
        return chunk;
    }
}
