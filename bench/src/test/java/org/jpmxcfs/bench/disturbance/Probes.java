package org.jpmxcfs.bench.disturbance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import org.jpmxcfs.log.util.Polling;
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
    private static final int SAVE_COUNT = 40;
    private static final long SAVE_MILLIS = 200;

    private final Attempts attempts;
    private final List<Gaps> renewals = new ArrayList<>();
    private final List<Future<Void>> running = new ArrayList<>();

    /** Starts the clients. */
    Probes(List<DisturbedNode> nodes, Observations seen, ExecutorService threads)
            throws IOException {
        attempts = new Attempts(seen);
        for (DisturbedNode node : nodes) {
            running.add(threads.submit(() -> askRepeatedly(node)));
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

    /** Saves files on a node under a lock, one after the other, as a script does. */
    void saveMany(DisturbedNode node) throws IOException, InterruptedException {
        Files.createDirectory(node.path("many"));
        Path lock = node.path("priv/lock/many");
        for (int i = 0; i < SAVE_COUNT; i++) {
            String path = "many/" + i;
            attempts.run(
                    node,
                    "script",
                    SAVE_MILLIS,
                    () -> {
                        Files.createDirectory(lock);
                        ProxmoxClients.saveByRename(node, path, ProxmoxClients.CONTENT);
                        Files.delete(lock);
                    });
            Thread.sleep(SAVE_MILLIS);
        }
    }

    private Void askRepeatedly(DisturbedNode node) throws Exception {
        try (IpcClient client = new IpcClient(node)) {
            return attempts.every(IPC_MILLIS, node, IPC, client::read).call();
        }
    }

    private static void renew(DisturbedNode node, Gaps renewals) throws IOException {
        Files.setLastModifiedTime(lockOf(node), FileTime.from(Instant.now()));
        renewals.mark();
    }

    private static Path lockOf(DisturbedNode node) {
        return node.path("priv/lock/renewed_by_node" + node.number());
    }

    /** Like Proxmox's client, it repeats a request once if its daemon has ended. */
    private static final class IpcClient implements AutoCloseable {
        /** How long Proxmox's client tries to connect after a restart. */
        private static final Duration CONNECT_WITHIN = Duration.ofSeconds(10);

        private final DisturbedNode node;
        private QbClient connection; // null while there is none

        IpcClient(DisturbedNode node) {
            this.node = node;
        }

        void read() throws IOException {
            QbClient.Reply reply = ask();
            if (reply.result() < 0) {
                close();
                reply = ask();
            }
            if (reply.data().length != ProxmoxClients.CONTENT.length()) {
                throw new IOException("errno " + -Math.min(reply.result(), reply.error()));
            }
        }

        private QbClient.Reply ask() throws IOException {
            if (connection == null
                    && !node.host().inside(() -> Polling.await(CONNECT_WITHIN, this::connect))) {
                throw new IOException("no connection");
            }
            return connection.ask(Messages.readConfig(ProxmoxClients.CONSTANT));
        }

        private boolean connect() {
            try {
                connection = QbClient.connect(DisturbedCluster.IPC_SERVICE);
                return true;
            } catch (IOException notYet) {
                return false;
            }
        }

        @Override
        public void close() {
            if (connection != null) {
                connection.close();
                connection = null;
            }
        }
    }
}
