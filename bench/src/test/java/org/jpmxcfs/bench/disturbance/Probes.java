package org.jpmxcfs.bench.disturbance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import org.jpmxcfs.transport.ipc.Messages;
import org.jpmxcfs.transport.ipc.qb.QbClient;

/**
 * Two more clients on each node: one reads by IPC, and one renews a lock. HA's own renewals are a
 * round apart, which would hide a shorter wait.
 */
final class Probes {
    static final String IPC = "ipc";

    private static final long IPC_MILLIS = 200;
    private static final long RENEWAL_MILLIS = 2_000;

    private final Attempts attempts;
    private final List<Gaps> renewals = new ArrayList<>();
    private final List<Future<Void>> running = new ArrayList<>();

    /** Starts the clients. The nodes must keep their daemons until {@link #stop}. */
    Probes(List<DisturbedNode> nodes, Observations seen, ExecutorService threads)
            throws IOException {
        attempts = new Attempts(seen);
        for (DisturbedNode node : nodes) {
            QbClient client =
                    node.host().inside(() -> QbClient.connect(DisturbedCluster.IPC_SERVICE));
            running.add(threads.submit(() -> askRepeatedly(node, client)));
            Files.createDirectory(lockOf(node));
            Gaps gaps = new Gaps(System::nanoTime, node::bootNanos);
            renewals.add(gaps);
            running.add(
                    threads.submit(
                            attempts.every(
                                    RENEWAL_MILLIS, node, "renewal", () -> renew(node, gaps))));
        }
    }

    /** Waits for the clients' end, and returns the longest time between two renewals in seconds. */
    double stop() throws InterruptedException, ExecutionException {
        attempts.stop();
        for (Future<Void> client : running) {
            client.get();
        }
        renewals.forEach(Gaps::mark);
        return renewals.stream().mapToDouble(Gaps::longestSeconds).max().orElseThrow();
    }

    private Void askRepeatedly(DisturbedNode node, QbClient client) throws Exception {
        try (client) {
            return attempts.every(IPC_MILLIS, node, IPC, () -> ask(client)).call();
        }
    }

    private static void ask(QbClient client) throws IOException {
        QbClient.Reply reply = client.ask(Messages.readConfig(ProxmoxClients.CONSTANT));
        if (reply.data().length != ProxmoxClients.CONTENT.length()) {
            throw new IOException("errno " + -Math.min(reply.result(), reply.error()));
        }
    }

    private static void renew(DisturbedNode node, Gaps renewals) throws IOException {
        Files.setLastModifiedTime(lockOf(node), FileTime.from(Instant.now()));
        renewals.mark();
    }

    private static Path lockOf(DisturbedNode node) {
        return node.path("priv/lock/renewed_by_node" + node.number());
    }
}
