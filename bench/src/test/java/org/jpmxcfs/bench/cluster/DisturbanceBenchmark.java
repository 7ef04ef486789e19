package org.jpmxcfs.bench.cluster;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.DoubleAccumulator;
import org.jpmxcfs.bench.cluster.DisturbedCluster.Node;
import org.jpmxcfs.fuse.it.corosync.PeerDaemon;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.util.DaemonThreads;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Measures what clients see while the network or the disks of a cluster are disturbed. Each of
 * three nodes saves a file five times a second, and looks at the quorum as Proxmox does. The
 * clusters of both programs run at the same time, and meet each disturbance together.
 */
@Command(
        name = "disturbances",
        description = {
            "Measure errors, waits and losses of quorum while network or disks stall.",
            "JPMXCFS_PEER names the program of pmxcfs, to measure a cluster of it, too."
        },
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Examples:",
            "  JPMXCFS_PEER=/usr/bin/pmxcfs bench/run disturbances",
            "  bench/run disturbances frozen --json"
        })
public final class DisturbanceBenchmark implements Callable<Integer> {
    private static final long SAVE_MILLIS = 200;
    private static final long LOOK_MILLIS = 100;
    private static final long CALM_MILLIS = 2_000;
    private static final double NANOS_PER_SECOND = 1e9;

    private final ExecutorService threads =
            Executors.newCachedThreadPool(DaemonThreads.factory("client"));

    @Parameters(
            paramLabel = "WORD",
            arity = "0..1",
            description = "Only the disturbances whose name contains it.")
    private String word = "";

    @Option(names = "--json", description = "Print one JSON object when all is measured.")
    private boolean isJson;

    /** What the clients of a cluster saw; times are those of the worst node. */
    record Result(int failedSaves, double longestSaveSeconds, double withoutQuorumSeconds) {
        String text() {
            return String.format(
                    Locale.ROOT,
                    "%d; %.1f s; %.1f s",
                    failedSaves,
                    longestSaveSeconds,
                    withoutQuorumSeconds);
        }
    }

    /** Runs the benchmark as its own program. */
    public static void main(String[] args) {
        System.exit(new CommandLine(new DisturbanceBenchmark()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        List<Disturbance> chosen =
                Disturbance.ALL.stream().filter(one -> one.name().contains(word)).toList();
        if (chosen.isEmpty()) {
            System.err.println("disturbances: none has '" + word + "' in its name; try 'links'");
            return 2;
        }
        System.err.println("disturbances: starting the clusters");
        Map<String, DisturbedCluster> clusters = new LinkedHashMap<>();
        try {
            clusters.put("jpmxcfs", DisturbedCluster.ofRaft());
            if (PeerDaemon.isNamed()) {
                clusters.put("pmxcfs", DisturbedCluster.ofPmxcfs());
            }
            measureAll(chosen, clusters);
        } finally {
            for (DisturbedCluster cluster : clusters.values()) {
                cluster.close();
            }
        }
        return 0;
    }

    private void measureAll(List<Disturbance> chosen, Map<String, DisturbedCluster> clusters)
            throws IOException, InterruptedException, ExecutionException {
        print("failed saves; longest save; time without quorum%n");
        print("| disturbance | %s |%n", String.join(" | ", clusters.keySet()));
        Map<String, Map<String, Result>> all = new LinkedHashMap<>();
        for (Disturbance disturbance : chosen) {
            Map<String, Future<Result>> running = new LinkedHashMap<>();
            clusters.forEach(
                    (program, cluster) ->
                            running.put(
                                    program, threads.submit(() -> measure(disturbance, cluster))));
            Map<String, Result> row = new LinkedHashMap<>();
            for (Map.Entry<String, Future<Result>> one : running.entrySet()) {
                row.put(one.getKey(), one.getValue().get());
            }
            all.put(disturbance.name(), row);
            List<String> cells = row.values().stream().map(Result::text).toList();
            print("| %s | %s |%n", disturbance.name(), String.join(" | ", cells));
        }
        if (isJson) {
            System.out.println(JsonMapper.builder().build().writeValueAsString(all));
        }
    }

    private void print(String format, Object... values) {
        (isJson ? System.err : System.out).printf(format, values);
    }

    private Result measure(Disturbance disturbance, DisturbedCluster cluster) throws Exception {
        List<Node> nodes = cluster.awaitWhole();
        Clients clients = new Clients(disturbance.saveBytes());
        List<Future<?>> running = new ArrayList<>();
        for (Node node : nodes) {
            Files.createDirectories(node.directory());
            running.add(threads.submit(() -> clients.save(node)));
            running.add(threads.submit(() -> clients.look(node)));
        }
        Thread.sleep(CALM_MILLIS);
        disturbance.happenTo(nodes);
        for (Node node : nodes) {
            Until.holds(
                    "a save succeeds", () -> clients.trySave(node.directory().resolve("healed")));
        }
        Thread.sleep(CALM_MILLIS);
        clients.isStopped = true;
        for (Future<?> client : running) {
            client.get();
        }
        return new Result(clients.failed.get(), clients.longest.get(), clients.withoutQuorum.get());
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / NANOS_PER_SECOND;
    }

    /** The clients of one cluster during one disturbance. */
    private static final class Clients {
        private final byte[] content;
        private final AtomicInteger failed = new AtomicInteger();
        private final DoubleAccumulator longest = new DoubleAccumulator(Math::max, 0);
        private final DoubleAccumulator withoutQuorum = new DoubleAccumulator(Math::max, 0);
        private volatile boolean isStopped;

        Clients(int saveBytes) {
            content = new byte[saveBytes];
        }

        Void save(Node node) throws InterruptedException {
            Path file = node.directory().resolve("saved");
            while (!isStopped) {
                long beginNanos = System.nanoTime();
                if (!trySave(file)) {
                    failed.incrementAndGet();
                }
                longest.accumulate(secondsSince(beginNanos));
                Thread.sleep(SAVE_MILLIS);
            }
            return null;
        }

        boolean trySave(Path file) {
            try {
                Path fresh = Files.write(Path.of(file + ".tmp"), content);
                Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
                return true;
            } catch (IOException refused) {
                return false;
            }
        }

        Void look(Node node) throws IOException, InterruptedException {
            double seconds = 0;
            while (!isStopped) {
                boolean isQuorate =
                        Files.getPosixFilePermissions(
                                        node.mount().resolve("local"), LinkOption.NOFOLLOW_LINKS)
                                .contains(PosixFilePermission.OWNER_WRITE);
                long beginNanos = System.nanoTime();
                Thread.sleep(LOOK_MILLIS);
                seconds += isQuorate ? 0 : secondsSince(beginNanos);
            }
            withoutQuorum.accumulate(seconds);
            return null;
        }
    }
}
