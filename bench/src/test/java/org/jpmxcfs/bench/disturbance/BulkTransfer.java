package org.jpmxcfs.bench.disturbance;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.jpmxcfs.fuse.it.cluster.Lan;
import org.jpmxcfs.log.util.DaemonThreads;

/**
 * Delays all that a host sends, as a backup over the same link does: it limits the link's rate and
 * keeps a fixed number of packets in its queue. Unlike netem, this works with every kernel.
 */
final class BulkTransfer {
    private static final int BYTES_PER_MILLI = 250;
    private static final int PACKET_BYTES = 1_400;

    private final Lan.Host host;
    private final DatagramSocket sender;
    private final DatagramSocket receiver;
    private final FutureTask<Void> transfer;
    private volatile boolean isStopped;

    private BulkTransfer(Lan.Host from, Lan.Host to, int delayMillis) {
        host = from;
        sender = from.inside(DatagramSocket::new);
        receiver = to.inside(() -> new DatagramSocket(new InetSocketAddress(to.address(), 0)));
        transfer = new FutureTask<>(() -> keepQueueFilled(delayMillis));
    }

    static BulkTransfer start(Lan.Host from, Lan.Host to, int delayMillis) {
        BulkTransfer started = new BulkTransfer(from, to, delayMillis);
        from.limitRate(BYTES_PER_MILLI * 1_000);
        DaemonThreads.factory("bulk-transfer").newThread(started.transfer).start();
        return started;
    }

    void stop() throws InterruptedException, ExecutionException {
        isStopped = true;
        host.unlimitRate();
        try (sender;
                receiver) {
            transfer.get();
        }
    }

    private Void keepQueueFilled(int delayMillis) throws IOException {
        receiver.setSoTimeout(delayMillis);
        byte[] bytes = new byte[PACKET_BYTES];
        DatagramPacket sent =
                new DatagramPacket(bytes, bytes.length, receiver.getLocalSocketAddress());
        int window = delayMillis * BYTES_PER_MILLI / PACKET_BYTES;
        int inFlight = 0;
        while (!isStopped) {
            for (; inFlight < window; inFlight++) {
                sender.send(sent);
            }
            try {
                receiver.receive(new DatagramPacket(bytes, bytes.length));
                inFlight--;
            } catch (SocketTimeoutException droppedByAnotherDisturbance) {
                inFlight = 0;
            }
        }
        return null;
    }
}
