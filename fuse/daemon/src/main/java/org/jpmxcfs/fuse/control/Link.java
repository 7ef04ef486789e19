package org.jpmxcfs.fuse.control;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.UserException;

/**
 * One end of the pipes between a daemon and its history process. Both ends send requests, and
 * answer several at once. No caller blocks on the pipes, so a frozen peer costs it only the time
 * limit of its request.
 *
 * <p>A message is a number (8 bytes), a size (4 bytes) and a line of {@link WireFormat}. A request
 * has a positive number, and its reply the negative of it.
 */
public final class Link {
    private static final int REQUEST_BYTES_MAX = 2 << 20;
    private static final int REPLY_BYTES_MAX = 8 << 20;
    private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;
    private static final int THREADS = 16;
    private static final int WAITING_MAX = 16;

    /** The most that waits in memory for a peer that does not read. */
    private static final long UNSENT_BYTES_MAX = 2L * REPLY_BYTES_MAX;

    private final String peer;
    private final DataInputStream in;
    private final OutputStream out;
    private final Handlers handlers;
    private final ExecutorService sender = DaemonThreads.pool("link-send", 1, Integer.MAX_VALUE);
    private final ExecutorService workers = DaemonThreads.pool("link-answer", THREADS, WAITING_MAX);
    private final AtomicLong numbers = new AtomicLong();
    private final AtomicLong unsentBytes = new AtomicLong();
    private final Map<Long, CompletableFuture<byte[]>> unanswered = new ConcurrentHashMap<>();
    private volatile boolean hasEnded;

    /**
     * A link that receives nothing until {@link #receive} is called.
     *
     * @param peer the other end, for messages: {@code the daemon}
     */
    public Link(String peer, InputStream in, OutputStream out, Handlers handlers) {
        this.peer = peer;
        this.in = new DataInputStream(new BufferedInputStream(in));
        this.out = out;
        this.handlers = handlers;
    }

    /** Receives in the calling thread, until the peer ends or sends something malformed. */
    public void receive() {
        try (in) {
            while (true) {
                long number = in.readLong();
                int size = in.readInt();
                if (size < 0 || size > (number < 0 ? REPLY_BYTES_MAX : REQUEST_BYTES_MAX)) {
                    return;
                }
                byte[] line = new byte[size];
                in.readFully(line);
                dispatch(number, line);
            }
        } catch (IOException ended) {
            // The owner of the link learns why from the exit status of the peer.
        } finally {
            hasEnded = true;
            workers.shutdown();
            sender.shutdown();
            unanswered.values().forEach(reply -> reply.completeExceptionally(ended()));
        }
    }

    private void dispatch(long number, byte[] line) {
        if (number < 0) {
            CompletableFuture<byte[]> reply = unanswered.get(-number);
            if (reply != null) { // otherwise its time limit has passed
                reply.complete(line);
            }
            return;
        }
        try {
            workers.execute(() -> send(-number, limited(handlers.reply(line))));
        } catch (RejectedExecutionException busy) {
            send(-number, refusal("too many requests are waiting", "try it again"));
        }
    }

    /** The peer always gets a reply, since it may wait without a time limit. */
    private byte[] limited(byte[] reply) {
        if (reply.length > REPLY_BYTES_MAX) {
            return refusal("the reply has more than %d MiB".formatted(REPLY_BYTES_MAX >> 20), "");
        }
        return hasRoomFor(reply) ? reply : refusal("too many replies are waiting", "try it again");
    }

    private boolean hasRoomFor(byte[] line) {
        return unsentBytes.get() + line.length <= UNSENT_BYTES_MAX;
    }

    private static byte[] refusal(String reason, String remedy) {
        return WireFormat.encodeRefusal(new RefusedException(reason, remedy));
    }

    private void send(long number, byte[] line) {
        unsentBytes.addAndGet(line.length);
        try {
            sender.execute(() -> write(number, line));
        } catch (RejectedExecutionException ended) {
            unsentBytes.addAndGet(-line.length);
        }
    }

    private void write(long number, byte[] line) {
        try {
            out.write(
                    ByteBuffer.allocate(HEADER_BYTES).putLong(number).putInt(line.length).array());
            out.write(line);
            out.flush();
        } catch (IOException ended) {
            // The receiving thread notices it, too.
        } finally {
            unsentBytes.addAndGet(-line.length);
        }
    }

    /**
     * Sends a request and waits for its result.
     *
     * @throws SocketTimeoutException if the peer does not answer within the request's time limit
     */
    public <R extends Record> R ask(Request<R> request) throws IOException {
        byte[] reply = relay(WireFormat.encode(request), request.answerWithin());
        return WireFormat.decodeReply(reply, request);
    }

    /** As {@link #ask}, for the line of a request. Returns the line of the reply. */
    public byte[] relay(byte[] request, Duration limit) throws IOException {
        if (!hasRoomFor(request)) {
            throw new SocketTimeoutException(peer + " does not read its requests");
        }
        CompletableFuture<byte[]> reply = exchange(request);
        try {
            return reply.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException late) {
            throw new SocketTimeoutException(peer + " does not answer in time");
        } catch (ExecutionException failed) {
            throw ended();
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for " + peer);
        } finally {
            reply.cancel(false);
        }
    }

    /**
     * Sends a request without waiting, also if much is queued; so a caller has one pending at most.
     * The result has no time limit, but fails with the link.
     */
    public <R extends Record> CompletableFuture<R> askLater(Request<R> request) {
        return exchange(WireFormat.encode(request))
                .thenCompose(reply -> {
                    try {
                        return CompletableFuture.completedFuture(
                                WireFormat.decodeReply(reply, request));
                    } catch (IOException refused) {
                        return CompletableFuture.failedFuture(refused);
                    }
                });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the removal cannot fail
    private CompletableFuture<byte[]> exchange(byte[] request) {
        long number = numbers.incrementAndGet();
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        unanswered.put(number, reply);
        reply.whenComplete((_, _) -> unanswered.remove(number));
        if (hasEnded) {
            reply.completeExceptionally(ended());
        } else {
            send(number, request);
        }
        return reply;
    }

    private UserException ended() {
        return new UserException(peer + " has ended");
    }
}
