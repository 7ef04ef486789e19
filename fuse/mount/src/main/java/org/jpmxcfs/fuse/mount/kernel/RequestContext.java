package org.jpmxcfs.fuse.mount.kernel;

import java.util.concurrent.ThreadLocalRandom;
import org.jpmxcfs.fuse.mount.kernel.protocol.FuseRequest;
import org.jpmxcfs.fuse.mount.kernel.protocol.Negotiation;
import org.jpmxcfs.fuse.mount.kernel.protocol.Reply;
import org.jpmxcfs.fuse.mount.ops.Caller;
import org.jpmxcfs.fuse.mount.ops.FileStatus;
import org.jpmxcfs.materializer.tree.ByteSink;

/** The buffers of one thread for a request, its answer and intermediate results. */
final class RequestContext {
    /** The result of a request that needs no answer, or that another thread answers. */
    static final int NO_ANSWER = Integer.MIN_VALUE;

    // Headers in addition to the data of a request.
    private static final int HEADERS_BYTES_MAX = 4096;
    private static final int BYTES_MAX = Negotiation.WRITE_BYTES_MAX + HEADERS_BYTES_MAX;

    final NativeBuffer in = NativeBuffer.allocate(BYTES_MAX);
    final NativeBuffer out = NativeBuffer.allocate(BYTES_MAX);

    final FuseRequest request = new FuseRequest(in.bytes());
    final Reply reply;
    final FileStatus status = new FileStatus();

    /** The negative error number of the last operation that was refused. */
    int refusal;

    /** Whether its change was made by another process. */
    boolean hasChanged;

    /** Appends bytes to the answer. */
    final ByteSink byteSink;

    RequestContext(int ownerGid) {
        reply = new Reply(out.bytes(), ownerGid);
        byteSink = reply::putBytes;
    }

    /** A number for an open file; several processes may serve one mount in turn. */
    static long newHandle() {
        return ThreadLocalRandom.current().nextLong();
    }

    /** Frees the buffers. */
    void free() {
        in.free();
        out.free();
    }

    /** The process that made the request. */
    Caller caller() {
        return new Caller(request.uid(), request.pid(), hasChanged);
    }

    /** A copy of a complete answer of {@code size} bytes, to be sent later. */
    byte[] keepAnswer(int size) {
        byte[] answer = new byte[size];
        out.bytes().get(answer);
        return answer;
    }
}
