package org.jpmxcfs.bench.disturbance;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import org.jpmxcfs.bench.disturbance.DisturbedCluster.Engine;
import org.jpmxcfs.bench.mount.ProcessUsage;

/**
 * Puts the loads of a {@link BusyHost} on one node of three. The clusters run in turns, since a
 * load takes the whole machine.
 */
final class BusyHostComparison {
    static final String HEADING =
            "load | on | longest call there | elsewhere | failed calls | elections |"
                    + " watchdogs expired | resident";

    private static final long CALL_MILLIS_MAX = 1_000;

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
                                    target.engine == Engine.RAFT ? elections : "",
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
        System.err.println("disturbances: starting " + Target.NODE_COUNT + " nodes");
        try (DisturbedCluster cluster = DisturbedCluster.of(target.engine, Target.NODE_COUNT)) {
            Map<DisturbedNode, BusyHost> hosts = new HashMap<>();
            for (DisturbedNode node : cluster.nodes()) { // any of them may become the leader
                String name = target + "." + node.number();
                hosts.put(node, new BusyHost(name, node, cluster.disks()));
            }
            for (BusyHost.Load load : loads) {
                DisturbedNode node = target.choose(cluster);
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
        long term = target.termOf(List.of(node));
        cluster.nodes().forEach(DisturbedNode::forgetCalls);
        long[] residentMib = new long[1];
        ClientReport report =
                new DisturbedRun(cluster, threads)
                        .during(_ -> {
                            host.begin(load);
                            Thread.sleep(length.toMillis());
                            residentMib[0] =
                                    ProcessUsage.residentMebibytes(
                                            node.processes().getFirst().pid());
                            host.end();
                        });
        return new Result(
                load,
                target,
                node.calls().longestMillis(),
                cluster.nodes().stream()
                        .filter(other -> !other.equals(node))
                        .mapToLong(other -> other.calls().longestMillis())
                        .max()
                        .orElseThrow(),
                target.termOf(List.of(node)) - term,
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
}
