package org.jpmxcfs.bench.disturbance;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jpmxcfs.bench.disturbance.DisturbedCluster.Engine;
import org.jpmxcfs.bench.disturbance.Target.Placement;
import org.jpmxcfs.fuse.it.LoopDisk;

/**
 * Puts the loads of a {@link BusyDisk} on clusters of three nodes. Each load and target has its own
 * cluster with its own disks, and all run at the same time.
 */
final class BusyDiskComparison {
    private static final String HEADING =
            "load | on | small sync | new segments | elections | without quorum | failed calls |"
                    + " longest read | IPC call | save | between renewals | serves again";

    private static final long READ_MILLIS_MAX = 1_000;
    private static final long RENEWAL_MILLIS_MAX = 10_000;
    private static final int SAVE_SPEEDUP_MIN = 5;
    private static final long RESTART_MILLIS_MAX = 10_000;
    private static final long RESTART_RENEWAL_MILLIS_MAX = 20_000;
    private static final long THROTTLED_CALL_MILLIS_MAX = 2_000;

    /** Each node saves every 3 s, which is closer to a cluster at night. */
    private static final int CLIENT_SLOWDOWN = 10;

    /** Java compiles after a start, and all clusters would do so under the load. */
    private static final Duration WARM_UP = Duration.ofSeconds(20);

    /**
     * What the clients saw. Times are those of the worst node, and a killed node does not count.
     *
     * @param refusals the number of calls that returned an error; a wait is no failure here
     * @param renewalMillis the longest time between two renewals of a lock
     */
    record Calls(
            long millisWithoutQuorum,
            Map<String, Integer> refusals,
            long readMillis,
            long ipcMillis,
            long saveMillis,
            long renewalMillis) {

        static Calls of(List<DisturbedNode> nodes, long renewalMillis) {
            Map<String, Integer> refusals = new TreeMap<>();
            for (DisturbedNode node : nodes) {
                node.calls()
                        .refusals()
                        .forEach((what, count) -> refusals.merge(what, count, Integer::sum));
            }
            return new Calls(
                    worst(nodes, CallRecord::millisWithoutQuorum),
                    refusals,
                    worst(nodes, calls -> calls.longestMillis(ProxmoxClients.READ)),
                    worst(nodes, calls -> calls.longestMillis(Probes.IPC)),
                    worst(nodes, calls -> calls.longestMillis(ProxmoxClients.SAVE)),
                    renewalMillis);
        }

        private static long worst(List<DisturbedNode> nodes, ToLongFunction<CallRecord> measure) {
            return nodes.stream().map(DisturbedNode::calls).mapToLong(measure).max().orElseThrow();
        }
    }

    /**
     * The outcome of one load.
     *
     * @param syncMillis of a small write on the slowest disk, which shows how hard the load was
     * @param newSegments that the nodes under load had begun at its end
     * @param restartMillis until a replaced daemon served again; 0 if none was replaced
     */
    record Result(
            BusyHost.Load load,
            Target target,
            long syncMillis,
            long newSegments,
            long elections,
            long restartMillis,
            Calls calls,
            ClientReport report) {

        /** The aims that this result misses, beside that of pmxcfs if it was measured. */
        List<String> shortfalls(Optional<Result> peer) {
            List<String> found =
                    target.engine == Engine.RAFT
                            ? report.violations()
                            : report.violationsOfAnyEngine();
            if (target.placement == Placement.ALL_WITH_KILL) {
                return found;
            }
            if (load != BusyHost.Load.CRASH && !calls.refusals.isEmpty()) {
                found.add("calls failed");
            }
            if (!load.replacesDaemon() && calls.millisWithoutQuorum > 0) {
                found.add("a node lost its quorum");
            }
            switch (load) {
                case RESTART, CRASH -> judgeRestart(found);
                case THROTTLE -> judgeThrottle(found);
                default -> judgeSaturation(found, peer);
            }
            return found;
        }

        private void judgeRestart(List<String> found) {
            if (restartMillis > RESTART_MILLIS_MAX) {
                found.add("the node did not serve for more than 10 s");
            }
            if (calls.renewalMillis > RESTART_RENEWAL_MILLIS_MAX) {
                found.add("a lock was not renewed for more than 20 s");
            }
        }

        private void judgeThrottle(List<String> found) {
            long longest = Math.max(calls.saveMillis, Math.max(calls.readMillis, calls.ipcMillis));
            if (longest > THROTTLED_CALL_MILLIS_MAX) {
                found.add("a call took more than 2 s");
            }
        }

        private void judgeSaturation(List<String> found, Optional<Result> peer) {
            if (elections > 0) {
                found.add("the load caused an election");
            }
            if (Math.max(calls.readMillis, calls.ipcMillis) > READ_MILLIS_MAX) {
                found.add("a read or an IPC call took more than 1 s");
            }
            if (peer.isPresent()
                    && SAVE_SPEEDUP_MIN * calls.saveMillis > peer.get().calls.saveMillis) {
                found.add("a save took more than a fifth of pmxcfs's longest");
            }
            if (calls.renewalMillis > RENEWAL_MILLIS_MAX) {
                found.add("a lock was not renewed for more than 10 s");
            }
        }

        /** The cells below {@link #HEADING}. */
        String cells() {
            return String.format(
                    Locale.ROOT,
                    "%s | %s | %.1f s | %s | %s | %.1f s | %d | %.2f s | %.2f s | %.2f s | %.1f s | %s",
                    load.name().toLowerCase(Locale.ROOT),
                    target,
                    syncMillis / 1e3,
                    target.engine == Engine.PMXCFS ? "" : newSegments,
                    target.engine == Engine.RAFT ? elections : "",
                    calls.millisWithoutQuorum / 1e3,
                    calls.refusals.values().stream().mapToInt(Integer::intValue).sum(),
                    calls.readMillis / 1e3,
                    calls.ipcMillis / 1e3,
                    calls.saveMillis / 1e3,
                    calls.renewalMillis / 1e3,
                    load.replacesDaemon()
                            ? String.format(Locale.ROOT, "%.1f s", restartMillis / 1e3)
                            : "");
        }
    }

    private final ExecutorService threads;
    private final Duration length;
    private final LoopDisk.Kind fileSystem;
    private final Consumer<String> out;
    private final List<Result> results = new ArrayList<>();
    private boolean hasShortfall;

    BusyDiskComparison(
            ExecutorService threads,
            Duration length,
            LoopDisk.Kind fileSystem,
            Consumer<String> out) {
        this.threads = threads;
        this.length = length;
        this.fileSystem = fileSystem;
        this.out = out;
    }

    List<Result> results() {
        return List.copyOf(results);
    }

    boolean hasShortfall() {
        return hasShortfall;
    }

    /** A target is compared only with a peer that precedes it. */
    void run(Collection<Target> targets, List<BusyHost.Load> loads) throws Exception {
        List<Measurement> measurements = new ArrayList<>();
        try {
            for (BusyHost.Load load : loads) {
                for (Target target : targets) {
                    if (target.takes(load)) {
                        measurements.add(new Measurement(load, target));
                    }
                }
            }
            System.err.println("disturbances: running all loads");
            List<Future<Result>> finished = threads.invokeAll(measurements);
            out.accept("| " + HEADING + " |");
            for (int i = 0; i < finished.size(); i++) {
                try {
                    add(finished.get(i).get());
                } catch (ExecutionException e) { // the results of the other clusters still hold
                    out.accept(measurements.get(i).name + " was not measured: " + e.getCause());
                    hasShortfall = true;
                }
            }
        } finally {
            for (Measurement measurement : measurements) {
                measurement.cluster.close();
            }
        }
    }

    private void add(Result result) {
        out.accept("| " + result.cells() + " |");
        if (!result.calls().refusals().isEmpty()) {
            out.accept("  " + result.calls().refusals());
        }
        if (result.target().engine != Engine.PMXCFS) {
            List<String> shortfalls =
                    result.shortfalls(
                            results.stream()
                                    .filter(other -> other.target() == result.target().peer())
                                    .filter(other -> other.load() == result.load())
                                    .findAny());
            shortfalls.forEach(shortfall -> out.accept("  " + shortfall));
            hasShortfall |= !shortfalls.isEmpty();
        }
        results.add(result);
    }

    /** One load on its own cluster. */
    private final class Measurement implements Callable<Result> {
        private final BusyHost.Load load;
        private final Target target;
        private final String name;
        private final DisturbedCluster cluster;
        private final List<DisturbedNode> survivors;
        private long syncMillis;
        private long newSegments;
        private long firstTerm;
        private long renewalMillis;
        private long restartMillis;

        Measurement(BusyHost.Load load, Target target) throws Exception {
            this.load = load;
            this.target = target;
            name = load.name().toLowerCase(Locale.ROOT) + "." + target;
            System.err.println("disturbances: starting the cluster " + name);
            cluster =
                    DisturbedCluster.forDiskLoads(
                            name, target.engine, Target.NODE_COUNT, fileSystem, load);
            survivors = new ArrayList<>(cluster.nodes());
        }

        @Override
        public Result call() throws Exception {
            ClientReport report =
                    new DisturbedRun(cluster, threads, CLIENT_SLOWDOWN)
                            .during(seen -> {
                                Thread.sleep(WARM_UP.toMillis());
                                applyLoad(target.choose(cluster), seen);
                            });
            long elections = target.termOf(survivors) - firstTerm;
            Calls calls = Calls.of(survivors, renewalMillis);
            return new Result(
                    load, target, syncMillis, newSegments, elections, restartMillis, calls, report);
        }

        private void applyLoad(DisturbedNode chosen, Observations seen) throws Exception {
            boolean kills = target.placement == Placement.ALL_WITH_KILL;
            if (kills) {
                survivors.remove(chosen);
            }
            List<BusyDisk> disks = new ArrayList<>();
            for (DisturbedNode node :
                    target.placement == Placement.ONE ? List.of(chosen) : cluster.nodes()) {
                BusyDisk disk = new BusyDisk(node, cluster.disks());
                disk.holdFilesInCache();
                disks.add(disk);
            }
            long oldSegments = countSegments(disks);
            firstTerm = target.termOf(survivors);
            survivors.forEach(DisturbedNode::forgetCalls);
            Probes probes = new Probes(survivors, seen, threads);

            long startNanos = System.nanoTime();
            for (BusyDisk disk : disks) {
                disk.begin(load);
            }
            sleepUntil(startNanos, length.dividedBy(4));
            List<Future<Long>> syncs =
                    disks.stream().map(disk -> threads.submit(disk::timeSmallSync)).toList();
            if (kills) {
                chosen.lose();
            } else if (load == BusyHost.Load.THROTTLE) {
                probes.saveMany(cluster.after(chosen, 1));
            } else if (load.replacesDaemon()) {
                sleepUntil(startNanos, length.dividedBy(2));
                restartMillis =
                        new Restart(chosen, target.engine).time(load == BusyHost.Load.CRASH);
            } else if (target.engine != Engine.PMXCFS) {
                sleepUntil(startNanos, length.dividedBy(2));
                for (BusyDisk disk : disks) {
                    disk.endSegment();
                }
            }
            sleepUntil(startNanos, length);
            for (BusyDisk disk : disks) {
                disk.end();
            }

            newSegments = countSegments(disks) - oldSegments;
            for (Future<Long> sync : syncs) {
                syncMillis = Math.max(syncMillis, sync.get());
            }
            renewalMillis = Math.round(1e3 * probes.stop());
            if (kills) {
                chosen.boot();
            }
        }
    }

    private static long countSegments(List<BusyDisk> disks) throws IOException {
        long count = 0;
        for (BusyDisk disk : disks) {
            count += disk.countSegments();
        }
        return count;
    }

    private static void sleepUntil(long startNanos, Duration later) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(startNanos + later.toNanos() - System.nanoTime());
    }
}
