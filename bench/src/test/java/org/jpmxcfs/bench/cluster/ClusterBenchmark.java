package org.jpmxcfs.bench.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.bench.mount.PacedCalls;
import org.jpmxcfs.fuse.it.cluster.Cluster;
import org.jpmxcfs.fuse.it.cluster.Comparison;
import org.jpmxcfs.fuse.it.cluster.Latencies;
import org.jpmxcfs.fuse.it.cluster.Load;
import org.jpmxcfs.fuse.it.cluster.Member;
import org.jpmxcfs.fuse.it.cluster.Writes;
import org.jpmxcfs.fuse.it.corosync.CorosyncDaemon;
import org.jpmxcfs.fuse.it.corosync.MixedCluster;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.log.model.Limits;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * What a user of the mount feels in a cluster of daemons on one machine; {@code bench/run cluster}
 * starts it. Where {@code JPMXCFS_PEER} names the program of pmxcfs, as many daemons of it in a
 * Corosync cluster of their own take turns with them. A percentile is taken within a round; the
 * median of the rounds is printed.
 */
@Command(
        name = "cluster",
        description = {
            "Measure a cluster of daemons with mounts in network namespaces.",
            "Beside them as many of pmxcfs, whose program JPMXCFS_PEER names."
        },
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Examples:",
            "  bench/run cluster --kills=20",
            "  bench/run cluster --nodes=7 --delay=0,250,1000"
        })
public final class ClusterBenchmark implements Callable<Integer> {
    private static final int FEW = 20;
    private static final double MILLIS = 1e3;

    @Option(
            names = "--nodes",
            defaultValue = "3",
            description = "Nodes of each cluster, 3 to 64 (default: ${DEFAULT-VALUE}).")
    private int nodeCount;

    @Option(
            names = "--delay",
            paramLabel = "MICROSECONDS",
            split = ",",
            description =
                    "Measure only paced calls, after a warm-up, with each of these times that a"
                            + " packet takes from one node to another.")
    private List<Integer> delaysMicros = List.of();

    @Option(
            names = "--count",
            defaultValue = "2000",
            description = "Operations of each cheap kind in a round (default: ${DEFAULT-VALUE}).")
    private int count;

    @Option(
            names = "--rounds",
            defaultValue = "5",
            description =
                    "Rounds of each cheap kind; 0 for only the paced calls (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--warm-up",
            defaultValue = "15000",
            description =
                    "Small operations before, on each node, and later a hundredth of it large"
                            + " ones (default: ${DEFAULT-VALUE}).")
    private int warmUp;

    @Option(
            names = "--kills",
            defaultValue = "20",
            description = "How often the leader is killed under load (default: ${DEFAULT-VALUE}).")
    private int kills;

    @Option(
            names = "--durability",
            defaultValue = "batch",
            description = "As for the command mount (default: ${DEFAULT-VALUE}).")
    private String durability;

    @Option(
            names = "--java-options",
            paramLabel = "OPTIONS",
            defaultValue = "",
            description = "For this program's daemons, such as what a profiler needs.")
    private String javaOptions;

    @Mixin private PacedCalls paced;
    @Spec private CommandSpec spec;

    private Cluster cluster;
    private MixedCluster peers; // null where there are none

    /** Runs the benchmark as its own program. */
    public static void main(String[] args) {
        System.exit(new CommandLine(new ClusterBenchmark()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        if (nodeCount < 3
                || nodeCount > Limits.MEMBERS_MAX
                || delaysMicros.stream().anyMatch(micros -> micros < 0)) {
            throw new ParameterException(
                    spec.commandLine(), "give 3 to 64 nodes, and no negative delay");
        }
        printEnvironment();
        String options = "--durability=" + durability;
        try (Cluster started =
                        Cluster.ofServices(
                                ClusterBenchmark.class, nodeCount, javaOptions, options);
                MixedCluster beside = MixedCluster.ofPeers(nodeCount)) {
            cluster = started;
            peers = beside;
            if (delaysMicros.isEmpty()) {
                measureAll();
            } else {
                measureWithDelays();
            }
        }
        return 0;
    }

    private void measureWithDelays() throws IOException, InterruptedException {
        System.err.println("cluster benchmark: warm-up");
        Member follower = cluster.others(cluster.awaitLeader()).get(0);
        List<Path> mounts = pacedMounts(follower);
        PacedCalls.warmUp(mounts);
        List<DelayedSwitch> switches = new ArrayList<>();
        try {
            for (int micros : new TreeSet<>(delaysMicros)) {
                System.out.printf("on a follower, with %d µs each way:%n", micros);
                if (micros > 0) {
                    delayPackets(micros, switches);
                }
                paced.runWarm(mounts);
                if (cluster.awaitLeader() == follower) {
                    throw new IOException("the measured follower has become the leader; run again");
                }
            }
        } finally {
            switches.forEach(DelayedSwitch::close);
        }
    }

    private List<Path> pacedMounts(Member follower) {
        Path own = Path.of("/proc/self/root" + follower.path(""));
        return peers == null ? List.of(own) : List.of(own, peers.path(""));
    }

    private void delayPackets(int delayMicros, List<DelayedSwitch> switches) throws IOException {
        DelayedSwitch own =
                new DelayedSwitch(
                        cluster.members().stream().map(Member::host).toList(), delayMicros);
        switches.add(own);
        if (peers != null) {
            switches.add(
                    new DelayedSwitch(
                            peers.lan().daemons().stream().map(CorosyncDaemon::host).toList(),
                            delayMicros));
        }
        System.out.printf(Locale.ROOT, "a bare round trip takes %.0f µs%n", own.roundTripMicros());
    }

    private void measureAll() throws Exception {
        Member leader = cluster.awaitLeader();
        Member follower = cluster.others(leader).get(0);
        System.out.println("on a follower:");
        paced.run(pacedMounts(follower));
        if (rounds == 0) {
            return;
        }
        System.err.println("cluster benchmark: warm-up");
        warmUp(leader);
        warmUp(follower);
        System.out.printf("%-42s %21s %21s %15s%n", "", "jpmxcfs", "pmxcfs", "to pmxcfs");
        System.out.printf(
                "%-42s %10s %10s %10s %10s %7s %7s%n",
                "operation", "p50", "p99", "p50", "p99", "p50", "p99");
        measure("on the leader", leader);
        measure("on a follower", follower);
        measureLarge("on the leader", leader);
        measureLarge("on a follower", follower);
        measureKills();
    }

    private void warmUp(Member member) throws IOException {
        Path directory = Files.createDirectory(member.path("warm-up-" + member.name()));
        for (int i = 0; i < warmUp; i++) {
            Writes.overwrite(Writes.create(directory, i / FEW));
        }
    }

    private void measure(String where, Member member) throws IOException {
        String directory = directory(member);
        Files.createDirectory(member.path(directory));
        if (peers != null) {
            Files.createDirectory(peers.path(directory));
        }
        print("create + write 512 B " + where + ", µs", 1, rounds, count, member, Writes::create);
        print(
                "overwrite 512 B " + where + ", µs",
                1,
                rounds,
                count,
                member,
                (d, i) -> Writes.overwrite(d.resolve("f0")));
        print(
                "500 KB in 512 B writes " + where + ", ms",
                MILLIS,
                1,
                3,
                member,
                (d, i) -> Writes.writeSmall(d.resolve("f1")));
    }

    /** Last, since the disk is busy with what was written for a while. */
    private void measureLarge(String where, Member member) throws IOException {
        Path file = member.path(directory(member)).resolve("f2");
        byte[] large = new byte[1 << 20];
        for (int i = 0; i < warmUp / 100; i++) {
            Writes.replace(file, large);
        }
        print(
                "1 MiB in one write " + where + ", ms",
                MILLIS,
                1,
                FEW,
                member,
                (d, i) -> Writes.replace(d.resolve("f2"), large));
    }

    private static String directory(Member member) {
        return "bench-" + member.name();
    }

    private void measureKills() throws Exception {
        if (kills == 0) {
            return;
        }
        long[] gaps = new long[kills];
        try (Load load = new Load(cluster)) {
            for (int i = 0; i < kills; i++) {
                System.err.println("cluster benchmark: kill " + (i + 1) + " of " + kills);
                load.awaitProgress(cluster.members());
                gaps[i] = load.killLeader();
            }
            load.stop();
            load.verify();
        }
        print(
                "kill -9 of the leader to next write, ms",
                MILLIS,
                List.of(Latencies.of(gaps)),
                List.of());
    }

    private void print(
            String what,
            double microsOfUnit,
            int roundCount,
            int times,
            Member member,
            Comparison.Work work)
            throws IOException {
        Path directory = member.path(directory(member));
        List<Latencies> own = new ArrayList<>();
        List<Latencies> other = new ArrayList<>();
        for (int round = 0; round < roundCount; round++) {
            int first = round * times;
            Comparison.Work numbered = (d, i) -> work.run(d, first + i);
            if (peers == null) {
                own.add(Latencies.of(times, i -> numbered.run(directory, i)));
            } else {
                Path beside = peers.path(directory(member));
                Comparison found = Comparison.inLongTurns(times, directory, beside, numbered);
                own.add(found.own());
                other.add(found.other());
            }
        }
        print(what, microsOfUnit, own, other);
    }

    private static void print(
            String what, double microsOfUnit, List<Latencies> own, List<Latencies> other) {
        double p50 = medianMicros(own, 0.5) / microsOfUnit;
        double p99 = medianMicros(own, 0.99) / microsOfUnit;
        System.out.printf(Locale.ROOT, "%-42s %10.1f %10.1f", what, p50, p99);
        if (!other.isEmpty()) {
            double otherP50 = medianMicros(other, 0.5) / microsOfUnit;
            double otherP99 = medianMicros(other, 0.99) / microsOfUnit;
            System.out.printf(
                    Locale.ROOT,
                    " %10.1f %10.1f %7.2f %7.2f",
                    otherP50,
                    otherP99,
                    p50 / otherP50,
                    p99 / otherP99);
        }
        System.out.println();
    }

    /** The median over the rounds of one percentile, given as a share from 0 to 1. */
    private static double medianMicros(List<Latencies> rounds, double share) {
        double[] sorted =
                rounds.stream().mapToDouble(round -> round.micros(share)).sorted().toArray();
        return sorted[sorted.length / 2];
    }

    private void printEnvironment() throws IOException {
        CommandRun commit = CommandRun.of("git", "rev-parse", "--short", "HEAD");
        Matcher model =
                Pattern.compile("model name\\s*: (.*)")
                        .matcher(Files.readString(Path.of("/proc/cpuinfo")));
        System.out.printf(
                "%d daemons in network namespaces, one writer; commit %s, %d processors (%s), Linux %s,"
                        + " Java %s, durability %s, %d rounds of %d operations of a cheap kind%n",
                nodeCount,
                commit.status() == 0 ? commit.out().strip() : "unknown",
                Runtime.getRuntime().availableProcessors(),
                model.find() ? model.group(1).strip() : "unknown",
                System.getProperty("os.version"),
                System.getProperty("java.version"),
                durability,
                rounds,
                count);
    }
}
