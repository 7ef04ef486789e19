package org.jpmxcfs.bench.disturbance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jpmxcfs.bench.disturbance.DisturbedCluster.Engine;
import org.jpmxcfs.bench.disturbance.Target.Placement;
import org.jpmxcfs.fuse.it.LoopDisk;
import org.jpmxcfs.fuse.it.cluster.Member;
import org.jpmxcfs.fuse.it.corosync.PeerDaemon;
import org.jpmxcfs.fuse.status.JsonDefaults;
import org.jpmxcfs.fuse.testing.Checkout;
import org.jpmxcfs.log.util.DaemonThreads;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Compares what clients see of both programs under random disturbances. The two clusters run at the
 * same time, and go on from seed to seed.
 */
@Command(
        name = "disturbances",
        description = {
            "Apply random disturbances to three nodes with Raft while clients save, lock, move"
                    + " guests, read, and replay the rounds of Proxmox's HA.",
            "Each fourth seed has five nodes and loses two of them, for about 90 s.",
            "JPMXCFS_PEER names the program of pmxcfs, whose nodes get the same sequences.",
            "With --operator, a seed is three changes of the members or accidents, without pmxcfs.",
            "With --guests, three nodes run on busy hypervisors, and there are no seeds.",
            "The exit status is 1 if a guarantee was broken, or if pmxcfs did better."
        },
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Examples:",
            "  JPMXCFS_PEER=/usr/bin/pmxcfs bench/run disturbances --seeds=100",
            "  bench/run disturbances --seed=17 --only=3,4 --json",
            "  bench/run disturbances --operator --seeds=20",
            "  bench/run disturbances --guests=swap,all --on=leader",
            "  bench/run disturbances --guests=backup --on=raft-all,raft-kill --file-system=xfs",
            "  bench/run disturbances --guests=restart,crash,throttle --on=follower,corosync"
        })
public final class DisturbanceBenchmark implements Callable<Integer> {
    /** The programs that are compared. */
    enum Program {
        JPMXCFS,
        PMXCFS;

        DisturbedCluster startCluster(int nodeCount) throws Exception {
            return DisturbedCluster.of(this == JPMXCFS ? Engine.RAFT : Engine.PMXCFS, nodeCount);
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** {@code shortest} is the sequence itself unless it was shrunk; empty for an operator. */
    record SeedResult(
            long seed,
            Map<Program, ClientReport> reports,
            List<String> shortfalls,
            List<Disturbance> shortest) {}

    private final ExecutorService threads =
            Executors.newCachedThreadPool(DaemonThreads.factory("disturbances"));
    private final Map<Program, DisturbedCluster> clusters = new ConcurrentHashMap<>();

    @Option(names = "--seed", description = "The first seed (default: ${DEFAULT-VALUE}).")
    private long firstSeed = 1;

    @Option(names = "--seeds", description = "How many seeds (default: ${DEFAULT-VALUE}).")
    private int seedCount = 10;

    @Option(
            names = "--seconds",
            description = "Length of a seed (default: 60), or of a load of guests (default: 120).")
    private Optional<Integer> givenSeconds = Optional.empty();

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "N",
            description = "Only these disturbances or steps of one seed.")
    private List<Integer> only = new ArrayList<>();

    @Option(names = "--operator", description = "Run an operator in place of the disturbances.")
    private boolean hasOperator;

    @Option(
            names = "--guests",
            arity = "0..1",
            fallbackValue = "swap,cache,fragments,processors,all,backup,restore",
            split = ",",
            paramLabel = "LOAD",
            description = {
                "Run these loads of guests (default: ${FALLBACK-VALUE}).",
                "Further loads: restart and crash (of a daemon during a backup), and throttle."
            })
    private List<BusyHost.Load> loads = new ArrayList<>();

    @Option(
            names = "--on",
            split = ",",
            paramLabel = "NODES",
            description = {
                "Where the guests run: leader, follower or corosync (one node with that engine).",
                "For backup and restore also raft-all and corosync-all (all nodes), and raft-kill"
                        + " and corosync-kill (all nodes, and the leader dies).",
                "For restart and crash also raft-all and corosync-all.",
                "Default: all without a kill."
            })
    private List<Target> targets =
            List.of(
                    Target.LEADER,
                    Target.FOLLOWER,
                    Target.RAFT_ALL,
                    Target.COROSYNC,
                    Target.COROSYNC_ALL);

    @Option(
            names = "--file-system",
            paramLabel = "KIND",
            description = "For the loads of a disk: ext4 (default), xfs or btrfs.")
    private LoopDisk.Kind fileSystem = LoopDisk.Kind.EXT4;

    @Option(names = "--no-shrink", description = "Do not search for the shortest sequence.")
    private boolean skipsShrinking;

    @Option(names = "--json", description = "Print the results of all seeds as JSON.")
    private boolean isJson;

    /** Runs the benchmark as its own program. */
    public static void main(String[] args) {
        CommandLine command = new CommandLine(new DisturbanceBenchmark());
        System.exit(command.setCaseInsensitiveEnumValuesAllowed(true).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        return loads.isEmpty() ? runSeeds() : runLoads();
    }

    private int runLoads() throws Exception {
        Duration length = Duration.ofSeconds(givenSeconds.orElse(120));
        Set<Target> all = EnumSet.copyOf(targets);
        if (PeerDaemon.isNamed()) {
            targets.forEach(target -> all.add(target.peer()));
        }
        List<Target> single = all.stream().filter(one -> one.placement == Placement.ONE).toList();
        List<BusyHost.Load> ofHost = loads.stream().filter(load -> !load.isOfDisk()).toList();
        List<BusyHost.Load> ofDisk = loads.stream().filter(BusyHost.Load::isOfDisk).toList();
        for (BusyHost.Load load : loads) {
            if (all.stream().noneMatch(target -> target.takes(load))) {
                System.err.printf(
                        "disturbances: the load %s does not run on these nodes; use --on=leader%n",
                        load.name().toLowerCase(Locale.ROOT));
                return CommandLine.ExitCode.USAGE;
            }
        }

        BusyHostComparison hosts = new BusyHostComparison(threads, length, this::print);
        if (!ofHost.isEmpty()) {
            print("| " + BusyHostComparison.HEADING + " |");
            for (Target target : single) {
                hosts.run(target, ofHost);
            }
        }
        BusyDiskComparison disks = new BusyDiskComparison(threads, length, fileSystem, this::print);
        if (!ofDisk.isEmpty()) {
            disks.run(all, ofDisk);
        }
        List<Record> results = new ArrayList<>(hosts.results());
        results.addAll(disks.results());
        printJson(results);
        return hosts.hasShortfall() || disks.hasShortfall() ? 1 : 0;
    }

    private int runSeeds() throws Exception {
        List<SeedResult> results = new ArrayList<>();
        print("| seed | program | " + ClientReport.HEADING + " |");
        try {
            for (long seed : seeds()) {
                results.add(hasOperator ? runOperator(seed) : runSeed(seed));
            }
        } finally {
            for (DisturbedCluster cluster : clusters.values()) {
                cluster.close();
            }
        }
        for (Program program : programs()) {
            ClientReport total =
                    results.stream()
                            .map(result -> result.reports().get(program))
                            .reduce(ClientReport.NONE, ClientReport::plus);
            print("| all | " + program + " | " + total.cells() + " |");
        }
        printJson(results);
        return results.stream().allMatch(result -> result.shortfalls().isEmpty()) ? 0 : 1;
    }

    private List<Program> programs() {
        return PeerDaemon.isNamed() && !hasOperator
                ? List.of(Program.values())
                : List.of(Program.JPMXCFS);
    }

    /** Sorted by their number of nodes, so that each cluster is started once. */
    private List<Long> seeds() {
        return LongStream.range(firstSeed, firstSeed + (only.isEmpty() ? seedCount : 1))
                .boxed()
                .sorted(
                        Comparator.comparingInt(
                                hasOperator
                                        ? OperatorStep::nodeCountOf
                                        : DisturbanceSequence::nodeCountOf))
                .toList();
    }

    private SeedResult runSeed(long seed) throws Exception {
        int seconds = givenSeconds.orElse(60);
        DisturbanceSequence whole =
                DisturbanceSequence.of(seed, TimeUnit.SECONDS.toMillis(seconds));
        DisturbanceSequence sequence = only.isEmpty() ? whole : whole.only(only);
        Map<Program, ClientReport> reports = runOnAll(sequence);
        reports.forEach((program, report) ->
                print("| " + seed + " | " + program + " | " + report.cells() + " |"));
        List<String> shortfalls = shortfalls(reports);
        if (!shortfalls.isEmpty()) {
            print("seed " + seed + ": " + String.join("; ", shortfalls));
            reports.forEach((program, report) -> print("  " + program + ": " + report.failures()));
            if (!skipsShrinking) {
                sequence = sequence.shrink(shorter -> showsAny(shorter, shortfalls));
            }
            sequence.disturbances().forEach(one -> print("  " + one.describe()));
            print(
                    "  bench/run disturbances --seed=%d --seconds=%d --only=%s"
                            .formatted(seed, seconds, join(sequence.indexes())));
        }
        return new SeedResult(seed, reports, shortfalls, sequence.disturbances());
    }

    private SeedResult runOperator(long seed) throws Exception {
        List<OperatorStep> steps =
                OperatorStep.of(seed).stream()
                        .filter(step -> only.isEmpty() || only.contains(step.index()))
                        .toList();
        DisturbedCluster cluster = clusterOf(Program.JPMXCFS, OperatorStep.nodeCountOf(seed));
        ClientReport report = new DisturbedRun(cluster, threads).operate(steps);
        print("| " + seed + " | " + Program.JPMXCFS + " | " + report.cells() + " |");
        if (!report.violations().isEmpty()) {
            print("seed " + seed + ": " + String.join("; ", report.violations()));
            steps.forEach(step -> print("  " + step.describe()));
            print("  the logs of the daemons are in " + keepLogs(cluster, seed));
            clusters.remove(Program.JPMXCFS).close();
        }
        return new SeedResult(
                seed, Map.of(Program.JPMXCFS, report), report.violations(), List.of());
    }

    private static Path keepLogs(DisturbedCluster cluster, long seed) throws IOException {
        Path directory =
                Files.createDirectories(
                        Checkout.FUSE.resolveSibling("bench/target/operator/" + seed));
        for (Member member : cluster.raft().members()) {
            Files.writeString(
                    directory.resolve(member.name() + ".log"), member.daemon().foregroundErr());
        }
        return directory;
    }

    private boolean showsAny(DisturbanceSequence sequence, List<String> shortfalls)
            throws Exception {
        System.err.println("disturbances: shrinking; trying " + join(sequence.indexes()));
        return shortfalls(runOnAll(sequence)).stream().anyMatch(shortfalls::contains);
    }

    /** Failed calls and times depend on the sequence, so only the peer can judge them. */
    private static List<String> shortfalls(Map<Program, ClientReport> reports) {
        ClientReport own = reports.get(Program.JPMXCFS);
        ClientReport peer = reports.get(Program.PMXCFS);
        return peer == null ? own.violations() : own.shortfallsBeside(peer);
    }

    private Map<Program, ClientReport> runOnAll(DisturbanceSequence sequence) throws Exception {
        for (Program program : programs()) {
            clusterOf(program, sequence.nodeCount());
        }
        Map<Program, Future<ClientReport>> running = new EnumMap<>(Program.class);
        for (Program program : programs()) {
            DisturbedRun run = new DisturbedRun(clusters.get(program), threads);
            running.put(program, threads.submit(() -> run.apply(sequence)));
        }
        Map<Program, ClientReport> reports = new EnumMap<>(Program.class);
        for (Program program : programs()) {
            reports.put(program, running.get(program).get());
            if (!reports.get(program).hasRecovered()) {
                clusters.remove(program).close();
            }
        }
        return reports;
    }

    /** Starts the cluster, unless one of this size runs. */
    private DisturbedCluster clusterOf(Program program, int nodeCount) throws Exception {
        if (clusters.containsKey(program) && clusters.get(program).nodes().size() != nodeCount) {
            clusters.remove(program).close();
        }
        if (!clusters.containsKey(program)) {
            System.err.println("disturbances: starting " + nodeCount + " nodes of " + program);
            clusters.put(
                    program,
                    hasOperator
                            ? DisturbedCluster.forOperator(nodeCount)
                            : program.startCluster(nodeCount));
        }
        return clusters.get(program);
    }

    private void print(String line) {
        (isJson ? System.err : System.out).println(line);
    }

    private void printJson(List<? extends Record> results) throws IOException {
        if (isJson) {
            System.out.println(JsonDefaults.builder().build().writeValueAsString(results));
        }
    }

    private static String join(List<Integer> numbers) {
        return numbers.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
