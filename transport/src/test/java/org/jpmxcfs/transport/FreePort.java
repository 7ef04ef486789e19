package org.jpmxcfs.transport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Ports for servers that are told where to listen. Tests run side by side, so a port that was only
 * probed could be taken before its server starts, or while it restarts.
 *
 * <p>Each port therefore stays bound to a socket that does not listen. Linux then assigns it to no
 * other socket, but lets a server with {@code SO_REUSEADDR}, Java's default, listen on it.
 */
public final class FreePort {
    /** The garbage collector would close an unreachable socket. */
    private static final Queue<Socket> RESERVATIONS = new ConcurrentLinkedQueue<>();

    private FreePort() {}

    /** A port on which nobody listens, reserved until this JVM ends. */
    public static int next() {
        Socket reservation = new Socket();
        RESERVATIONS.add(reservation);
        try {
            reservation.setReuseAddress(true);
            reservation.bind(new InetSocketAddress(0));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return reservation.getLocalPort();
    }
}
