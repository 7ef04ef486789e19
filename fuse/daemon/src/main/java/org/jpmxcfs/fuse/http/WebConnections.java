package org.jpmxcfs.fuse.http;

import io.netty.channel.Channel;
import io.netty.channel.socket.SocketChannel;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.http.access.FailedAttempts;

/**
 * The connections of a server. Their number is limited, and so is the time that clients have to
 * send a complete request and to take its answer, however slowly the bytes move. New connections
 * replace those that wait for their clients, first those of the client with the most, so that no
 * client can lock others out. Used by the server's event loop only.
 */
final class WebConnections {
    /** How long a waiting connection is safe from clients that have as many. */
    private static final long PLACE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A client has a second more for each of these parts of an answer. */
    private static final int ANSWER_BYTES_PER_SECOND = 32 << 10;

    private final HttpServer.Limits limits;

    /** Those that wait for their clients. */
    private final Map<Channel, Wait> waiting = new HashMap<>();

    private final Map<Channel, Integer> busy = new HashMap<>(); // number of requests in progress

    /** The time from which on a wait counts, and the task that ends it by closing. */
    private record Wait(long sinceNanos, Future<?> closing) {}

    WebConnections(HttpServer.Limits limits) {
        this.limits = limits;
    }

    /** Accepts a new connection. Returns false and closes it if there are too many. */
    boolean opened(SocketChannel connection) {
        long now = System.nanoTime();
        boolean isFull = waiting.size() + busy.size() >= limits.connectionsMax();
        boolean isGone = connection.remoteAddress() == null;
        if (isGone || isFull && !makeRoom(connection, now)) {
            connection.close();
            return false;
        }
        await(connection, now);
        connection.closeFuture().addListener(closed -> forget(connection));
        return true;
    }

    void asked(Channel connection) {
        endWait(connection);
        busy.merge(connection, 1, Integer::sum);
    }

    /** Notes that a request is no longer in progress, and that the client has to take an answer. */
    void answered(Channel connection, int answerBytes) {
        if (busy.computeIfPresent(connection, (c, count) -> count == 1 ? null : count - 1) == null
                && connection.isActive()) {
            long more = TimeUnit.SECONDS.toNanos(answerBytes / ANSWER_BYTES_PER_SECOND);
            await(connection, System.nanoTime() + more);
        }
    }

    private void forget(Channel connection) {
        endWait(connection);
        busy.remove(connection);
    }

    private boolean makeRoom(SocketChannel newcomer, long now) {
        Map<InetAddress, List<Channel>> byClient =
                waiting.keySet().stream().collect(Collectors.groupingBy(WebConnections::client));
        List<Channel> most =
                byClient.values().stream()
                        .max(Comparator.comparingInt(List::size))
                        .orElse(List.of());
        Channel oldest =
                most.stream()
                        .min(Comparator.comparingLong(one -> waiting.get(one).sinceNanos - now))
                        .orElse(null);
        if (oldest == null) {
            return false;
        }
        int ownCount = byClient.getOrDefault(client(newcomer), List.of()).size();
        boolean isFair =
                most.size() > ownCount + 1 || now - waiting.get(oldest).sinceNanos >= PLACE_NANOS;
        if (isFair) {
            endWait(oldest);
            oldest.close();
        }
        return isFair;
    }

    private static InetAddress client(Channel connection) {
        return FailedAttempts.origin(((SocketChannel) connection).remoteAddress().getAddress());
    }

    /** Closes a connection unless its client does its part in time. */
    private void await(Channel connection, long sinceNanos) {
        endWait(connection);
        long left = sinceNanos + limits.requestWithin().toNanos() - System.nanoTime();
        Runnable close = connection::close;
        Future<?> closing = connection.eventLoop().schedule(close, left, TimeUnit.NANOSECONDS);
        waiting.put(connection, new Wait(sinceNanos, closing));
    }

    /** Without this, each request would take memory until its time is over. */
    private void endWait(Channel connection) {
        Wait wait = waiting.remove(connection);
        if (wait != null) {
            wait.closing.cancel(false);
        }
    }
}
