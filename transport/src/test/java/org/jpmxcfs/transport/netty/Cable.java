package org.jpmxcfs.transport.netty;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jpmxcfs.log.model.LinkAddress;
import org.jpmxcfs.log.util.DaemonThreads;

/** A relay to a node that can fail as a network does: nothing passes, and nobody is told. */
final class Cable implements AutoCloseable {
    private final InetAddress loopback = InetAddress.getLoopbackAddress();
    private final ServerSocket server = new ServerSocket(0, 0, loopback);
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
    private final AtomicLong bytes = new AtomicLong();
    private boolean isPulled; // guarded by this

    Cable(TestNode to) throws IOException {
        DaemonThreads.create("cable", () -> accept(to.port())).start();
    }

    LinkAddress asLink(int link) {
        return new LinkAddress(link, loopback.getHostAddress(), server.getLocalPort());
    }

    /** Bytes that have passed in both directions. */
    long bytes() {
        return bytes.get();
    }

    synchronized void setPulled(boolean pulled) {
        isPulled = pulled;
        notifyAll();
    }

    private void accept(int port) {
        try {
            while (true) {
                Socket near = server.accept();
                sockets.add(near);
                Socket far = new Socket(loopback, port);
                sockets.add(far);
                DaemonThreads.create("cable-out", () -> copy(near, far)).start();
                DaemonThreads.create("cable-in", () -> copy(far, near)).start();
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private void copy(Socket from, Socket to) {
        byte[] buffer = new byte[1 << 16];
        try (from;
                to) {
            int count;
            while ((count = from.getInputStream().read(buffer)) >= 0) {
                awaitPlugged();
                bytes.addAndGet(count);
                to.getOutputStream().write(buffer, 0, count);
            }
            awaitPlugged();
        } catch (IOException | InterruptedException closed) {
            // Both ends are closed now.
        }
    }

    private synchronized void awaitPlugged() throws InterruptedException {
        while (isPulled) {
            wait();
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        setPulled(false);
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
