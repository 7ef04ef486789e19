package org.jpmxcfs.bench.disturbance;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jpmxcfs.fuse.it.corosync.PeerDaemon;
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
            "The exit status is 1 if a guarantee was broken, or if pmxcfs did better."
        },
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Examples:",
            "  JPMXCFS_PEER=/usr/bin/pmxcfs bench/run disturbances --seeds=100",
            "  bench/run disturbances --seed=17 --only=3,4 --json"
        })
public final class DisturbanceBenchmark implements Callable<Integer> {
    /** The programs that are compared. */
    enum Program {
        JPMXCFS,
        PMXCFS;

        DisturbedCluster startCluster(int nodeCount) throws Exception {
            return this == JPMXCFS
                    ? DisturbedCluster.ofRaft(nodeCount)
                    : DisturbedCluster.ofPmxcfs(nodeCount);
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** {@code shortest} is the sequence itself unless it was shrunk. */
    record SeedResult(
            long seed,
            Map<Program, ClientReport> reports,
            List<String> shortfalls,
            List<Disturbance> shortest) {}

    private final ExecutorService threads =
            Executors.newCachedThreadPool(DaemonThreads.factory("disturbances"));
    private final List<Program> programs =
            PeerDaemon.isNamed() ? List.of(Program.values()) : List.of(Program.JPMXCFS);
    private final Map<Program, DisturbedCluster> clusters = new ConcurrentHashMap<>();

    @Option(names = "--seed", description = "The first seed (default: ${DEFAULT-VALUE}).")
    private long firstSeed = 1;

    @Option(names = "--seeds", description = "How many seeds (default: ${DEFAULT-VALUE}).")
    private int seedCount = 10;

    @Option(names = "--seconds", description = "Length of a seed (default: ${DEFAULT-VALUE}).")
    private int seconds = 60;

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "N",
            description = "Only these disturbances of one seed.")
    private List<Integer> only = new ArrayList<>();

    @Option(names = "--no-shrink", description = "Do not search for the shortest sequence.")
    private boolean skipsShrinking;

    @Option(names = "--json", description = "Print the results of all seeds as JSON.")
    private boolean isJson;

    /** Runs the benchmark as its own program. */
    public static void main(String[] args) {
        System.exit(new CommandLine(new DisturbanceBenchmark()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        List<SeedResult> results = new ArrayList<>();
        print("| seed | program | " + ClientReport.HEADING + " |");
        try {
            for (long seed : seeds()) {
                results.add(runSeed(seed));
            }
        } finally {
            for (DisturbedCluster cluster : clusters.values()) {
                cluster.close();
            }
        }
        for (Program program : programs) {
            ClientReport total =
                    results.stream()
                            .map(result -> result.reports().get(program))
                            .reduce(ClientReport.NONE, ClientReport::plus);
            print("| all | " + program + " | " + total.cells() + " |");
        }
        if (isJson) {
            System.out.println(JsonMapper.builder().build().writeValueAsString(results));
        }
        return results.stream().allMatch(result -> result.shortfalls().isEmpty()) ? 0 : 1;
    }

    /** Sorted by their number of nodes, so that each cluster is started once. */
    private List<Long> seeds() {
        return LongStream.range(firstSeed, firstSeed + (only.isEmpty() ? seedCount : 1))
                .boxed()
                .sorted(Comparator.comparingInt(DisturbanceSequence::nodeCountOf))
                .toList();
    }

    private SeedResult runSeed(long seed) throws Exception {
        DisturbanceSequence whole =
                DisturbanceSequence.of(seed, TimeUnit.SECONDS.toMillis(seconds));
        DisturbanceSequence sequence = only.isEmpty() ? whole : whole.only(only);
        Map<Program, ClientReport> reports = runOnAll(sequence);
        reports.forEach(
                (program, report) ->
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
        int nodeCount = sequence.nodeCount();
        for (Program program : programs) {
            if (clusters.containsKey(program)
                    && clusters.get(program).nodes().size() != nodeCount) {
                clusters.remove(program).close();
            }
            if (!clusters.containsKey(program)) {
                System.err.println("disturbances: starting " + nodeCount + " nodes of " + program);
                clusters.put(program, program.startCluster(nodeCount));
            }
        }
        Map<Program, Future<ClientReport>> running = new EnumMap<>(Program.class);
        for (Program program : programs) {
            DisturbedRun run = new DisturbedRun(clusters.get(program), threads);
            running.put(program, threads.submit(() -> run.apply(sequence)));
        }
        Map<Program, ClientReport> reports = new EnumMap<>(Program.class);
        for (Program program : programs) {
            reports.put(program, running.get(program).get());
            if (!reports.get(program).hasRecovered()) {
                clusters.remove(program).close();
            }
        }
        return reports;
    }

    private void print(String line) {
        (isJson ? System.err : System.out).println(line);
    }

    private static String join(List<Integer> numbers) {
        return numbers.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
