package org.jpmxcfs.bench.disturbance;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import org.jpmxcfs.bench.mount.ProcessUsage;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.RaftStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.testing.Until;

/**
 * Puts the loads of a {@link BusyHost} on one node of three. The clusters run in turns, since a
 * load takes the whole machine.
 */
final class BusyHostComparison {
    static final String HEADING =
            "load | on | longest call there | elsewhere | failed calls | elections |"
                    + " watchdogs expired | resident";

    private static final int NODE_COUNT = 3;
    private static final long CALL_MILLIS_MAX = 1_000;

    /** The node under load; pmxcfs comes first, since the others are compared with it. */
    enum Target {
        PMXCFS,
        LEADER,
        FOLLOWER,
        COROSYNC;

        boolean isOfRaft() {
            return this == LEADER || this == FOLLOWER;
        }

        DisturbedCluster startCluster() throws Exception {
            return switch (this) {
                case PMXCFS -> DisturbedCluster.ofPmxcfs(NODE_COUNT);
                case LEADER, FOLLOWER -> DisturbedCluster.ofRaft(NODE_COUNT);
                case COROSYNC -> DisturbedCluster.ofCorosync(NODE_COUNT);
            };
        }
    }

    /**
     * The outcome of one load.
     *
     * @param longestMillis of a call on the node under load
     * @param residentMib of its daemon at the end of the load
     */
    record Result(
            BusyHost.Load load,
            Target target,
            long longestMillis,
            long longestElsewhereMillis,
            long elections,
            long residentMib,
            ClientReport report) {

        /** The aims that this result misses, beside that of pmxcfs if it was measured. */
        List<String> shortfalls(Optional<Result> peer) {
            List<String> found = report.violations();
            long peerMillis = peer.map(Result::longestMillis).orElse(0L);
            if (load != BusyHost.Load.ALL
                    && longestMillis > Math.max(CALL_MILLIS_MAX, 2 * peerMillis)) {
                found.add("a call took more than 1 s, and more than twice as long as with pmxcfs");
            }
            if (elections > 0) {
                found.add("the load caused an election");
            }
            int peerWatchdogs = peer.map(other -> other.report.expiredWatchdogs()).orElse(0);
            if (report.expiredWatchdogs() > peerWatchdogs) {
                found.add("more watchdogs expired");
            }
            return found;
        }

        /** The cells below {@link #HEADING}. */
        String cells() {
            return String.format(
                                    Locale.ROOT,
                                    "%s | %s | %d ms | %d ms | %d | %s | %d | %d",
                                    load,
                                    target,
                                    longestMillis,
                                    longestElsewhereMillis,
                                    report.failedCalls(),
                                    target.isOfRaft() ? elections : "",
                                    report.expiredWatchdogs(),
                                    residentMib)
                            .toLowerCase(Locale.ROOT)
                    + " MiB";
        }
    }

    private final ExecutorService threads;
    private final Duration length;
    private final Consumer<String> out;
    private final List<Result> results = new ArrayList<>();
    private boolean hasShortfall;

    BusyHostComparison(ExecutorService threads, Duration length, Consumer<String> out) {
        this.threads = threads;
        this.length = length;
        this.out = out;
    }

    List<Result> results() {
        return List.copyOf(results);
    }

    boolean hasShortfall() {
        return hasShortfall;
    }

    /** Runs the loads on a new cluster. Only results of pmxcfs that exist by now are compared. */
    void run(Target target, List<BusyHost.Load> loads) throws Exception {
        System.err.println("disturbances: starting " + NODE_COUNT + " nodes");
        try (DisturbedCluster cluster = target.startCluster()) {
            Map<DisturbedNode, BusyHost> hosts = new HashMap<>();
            for (DisturbedNode node : cluster.nodes()) { // any of them may become the leader
                String name = target + "." + node.number();
                hosts.put(node, new BusyHost(name, node, cluster.disks()));
            }
            for (BusyHost.Load load : loads) {
                DisturbedNode node = choose(cluster, target);
                Result result = measure(cluster, node, hosts.get(node), target, load);
                add(result);
                if (!result.report().hasRecovered()) {
                    return;
                }
            }
        }
    }

    private Result measure(
            DisturbedCluster cluster,
            DisturbedNode node,
            BusyHost host,
            Target target,
            BusyHost.Load load)
            throws Exception {
        long term = target.isOfRaft() ? raftOf(node).term() : 0;
        long[] residentMib = new long[1];
        ClientReport report =
                new DisturbedRun(cluster, threads)
                        .during(
                                () -> {
                                    host.begin(load);
                                    Thread.sleep(length.toMillis());
                                    residentMib[0] =
                                            ProcessUsage.residentMebibytes(
                                                    node.processes().get(0).pid());
                                    host.end();
                                    return null;
                                });
        return new Result(
                load,
                target,
                node.takeLongestCallMillis(),
                cluster.nodes().stream()
                        .mapToLong(DisturbedNode::takeLongestCallMillis)
                        .max()
                        .orElseThrow(),
                target.isOfRaft() ? raftOf(node).term() - term : 0,
                residentMib[0],
                report);
    }

    private void add(Result result) {
        out.accept("| " + result.cells() + " |");
        if (result.target() != Target.PMXCFS) {
            List<String> shortfalls =
                    result.shortfalls(
                            results.stream()
                                    .filter(other -> other.target() == Target.PMXCFS)
                                    .filter(other -> other.load() == result.load())
                                    .findAny());
            shortfalls.forEach(shortfall -> out.accept("  " + shortfall));
            hasShortfall |= !shortfalls.isEmpty();
        }
        results.add(result);
    }

    private static DisturbedNode choose(DisturbedCluster cluster, Target target)
            throws IOException {
        for (DisturbedNode node : cluster.nodes()) {
            Until.holds("a change is taken", () -> DisturbedRun.takesChange(node.path("barrier")));
        }
        for (DisturbedNode node : cluster.nodes()) {
            if (!target.isOfRaft()
                    || raftOf(node).role().equals("leader") == (target == Target.LEADER)) {
                return node;
            }
        }
        throw new IOException("the cluster has no leader");
    }

    private static RaftStatus raftOf(DisturbedNode node) throws IOException {
        byte[] status = Files.readAllBytes(node.path(".jpmxcfs"));
        return (RaftStatus) StatusJson.read(status, NodeStatus.class).order().cluster();
    }
}
