package org.jpmxcfs.bench.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jpmxcfs.fuse.it.cluster.Cluster;
import org.jpmxcfs.fuse.it.cluster.Lan;
import org.jpmxcfs.fuse.it.cluster.Member;
import org.jpmxcfs.fuse.it.corosync.CorosyncLan;
import org.jpmxcfs.fuse.it.corosync.MixedCluster;
import org.jpmxcfs.fuse.it.corosync.PeerDaemon;
import org.jpmxcfs.fuse.status.JsonDefaults;
import org.jpmxcfs.log.model.Limits;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/**
 * Measures how long changes stop when a cluster loses a node. A client on another node writes every
 * 10 ms while the leader's cable is pulled; the result is the longest time between two successful
 * writes. Clusters of pmxcfs, which have no leader, lose their first node.
 */
@Command(
        name = "failover",
        description = {
            "Measure how long changes stop when a node is lost. Two nodes have a witness.",
            "JPMXCFS_PEER names the program of pmxcfs, to measure clusters of it, too."
        },
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Examples:",
            "  bench/run failover 3 16 --rounds=5",
            "  JPMXCFS_PEER=/usr/bin/pmxcfs bench/run failover 3 --json"
        })
public final class FailoverBenchmark implements Callable<Integer> {
    private static final int NODES_MIN = 2;
    private static final int NODES_MAX = Limits.MEMBERS_MAX;
    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long BEFORE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long GAP_NANOS_MAX = TimeUnit.MINUTES.toNanos(2);
    private static final Map<Integer, CorosyncLan.Transport> BY_COEFFICIENT =
            Map.of(
                    650,
                    CorosyncLan.Transport.UDPU_DEFAULT_TOKEN,
                    125,
                    CorosyncLan.Transport.UDPU_PROXMOX_TOKEN);
    private static final byte[] CONTENT = new byte[512];

    @Spec private CommandSpec spec;

    @Parameters(
            paramLabel = "N",
            arity = "0..*",
            description = "Numbers of nodes, 2 to 64 (default: 3 16 32).")
    private List<Integer> sizes = List.of(3, 16, 32);

    @Option(
            names = "--rounds",
            defaultValue = "5",
            description = "Lost nodes for each cluster (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--token-coefficient",
            paramLabel = "650|125",
            split = ",",
            description =
                    "Of Corosync, for the clusters of pmxcfs: its own default 650, or 125 as"
                            + " 'pvecm create' sets it (default: both).")
    private List<Integer> coefficients = List.of(650, 125);

    @Option(names = "--json", description = "Print one JSON object when all is measured.")
    private boolean isJson;

    /** How long changes stopped, in seconds, for each lost node of one cluster; sorted. */
    private record Result(String program, int nodes, double[] seconds) {
        double median() {
            return seconds[seconds.length / 2];
        }

        double longest() {
            return seconds[seconds.length - 1];
        }

        Map<String, Object> json() {
            return Map.of("program", program, "nodes", nodes, "seconds", seconds);
        }
    }

    /** Loses a node of a running cluster and heals the cluster; returns the gap in nanoseconds. */
    private interface Loss {
        long measure() throws IOException;
    }

    /** Runs the benchmark as its own program. */
    public static void main(String[] args) {
        System.exit(
                new CommandLine(new FailoverBenchmark())
                        .setExecutionExceptionHandler(FailoverBenchmark::report)
                        .execute(args));
    }

    private static int report(Exception e, CommandLine command, ParseResult parsed) {
        System.err.println("failover: " + e.getMessage());
        return 1;
    }

    @Override
    public Integer call() throws IOException {
        requireOptions();
        if (!isJson) {
            System.out.printf("%-10s %6s %10s %10s%n", "program", "nodes", "median s", "longest s");
        }
        List<Result> results = new ArrayList<>();
        for (int size : sizes) {
            add(results, ofOwnEngine(size));
            if (PeerDaemon.isNamed()) {
                for (int coefficient : coefficientsFor(size)) {
                    add(results, ofPeers(size, coefficient));
                }
            }
        }
        if (isJson) {
            List<?> all = results.stream().map(Result::json).toList();
            System.out.println(
                    JsonDefaults.builder().build().writeValueAsString(Map.of("gaps", all)));
        }
        return 0;
    }

    /** Corosync applies the coefficient to each node beyond the second. */
    private List<Integer> coefficientsFor(int size) {
        return size == NODES_MIN ? List.of(650) : coefficients;
    }

    private void requireOptions() {
        if (!BY_COEFFICIENT.keySet().containsAll(coefficients)) {
            throw new ParameterException(
                    spec.commandLine(), "--token-coefficient: give 650 or 125");
        }
        for (int size : sizes) {
            if (size < NODES_MIN || size > NODES_MAX) {
                throw new ParameterException(
                        spec.commandLine(), size + " nodes: give numbers from 2 to 64");
            }
        }
        if (rounds < 1) {
            throw new ParameterException(spec.commandLine(), "--rounds: give 1 or more");
        }
        if (PeerDaemon.isNamed()
                && !Files.isExecutable(Path.of(System.getenv(PeerDaemon.VARIABLE)))) {
            throw new ParameterException(
                    spec.commandLine(),
                    System.getenv(PeerDaemon.VARIABLE) + ", named by JPMXCFS_PEER, is no program");
        }
    }

    private void add(List<Result> results, Result result) {
        results.add(result);
        if (!isJson) {
            System.out.printf(
                    Locale.ROOT,
                    "%-10s %6d %10.2f %10.2f%n",
                    result.program,
                    result.nodes,
                    result.median(),
                    result.longest());
        }
    }

    private Result ofOwnEngine(int size) throws IOException {
        reportStart("jpmxcfs", size);
        try (Cluster cluster = Cluster.of(FailoverBenchmark.class, size, Cluster.SMALL)) {
            List<Member> nodes = cluster.members();
            if (size == 2) {
                cluster.addWitness(Cluster.SMALL, stopped -> {});
            }
            return measure(
                    "jpmxcfs",
                    size,
                    () -> {
                        Member leader = cluster.awaitLeader(nodes);
                        Member client = nodes.get(leader == nodes.get(0) ? 1 : 0);
                        long gap = longestGap(client.path("failover"), leader.host());
                        leader.host().plugIn();
                        return gap;
                    });
        }
    }

    private Result ofPeers(int size, int coefficient) throws IOException {
        String program = "pmxcfs/" + coefficient;
        reportStart(program, size);
        try (MixedCluster cluster =
                MixedCluster.of(MixedCluster.class, size, 0, BY_COEFFICIENT.get(coefficient))) {
            return measure(
                    program,
                    size,
                    () -> {
                        cluster.awaitWhole();
                        Lan.Host lost = cluster.lan().daemon(1).host();
                        Path file = cluster.nodes().get(size - 1).path("failover");
                        long gap = longestGap(file, lost);
                        lost.plugIn();
                        return gap;
                    });
        }
    }

    private Result measure(String program, int size, Loss loss) throws IOException {
        double[] seconds = new double[rounds];
        for (int i = 0; i < rounds; i++) {
            seconds[i] = loss.measure() / (double) TimeUnit.SECONDS.toNanos(1);
            System.err.printf(
                    Locale.ROOT,
                    "failover: %s, %d nodes: loss %d of %d: %.2f s%n",
                    program,
                    size,
                    i + 1,
                    rounds,
                    seconds[i]);
        }
        Arrays.sort(seconds);
        return new Result(program, size, seconds);
    }

    private static void reportStart(String program, int size) {
        System.err.printf("failover: %s: starting %d nodes%n", program, size);
    }

    /** The longest time between two successful writes around the loss of a host, in nanoseconds. */
    private static long longestGap(Path file, Lan.Host lost) throws IOException {
        long begin = System.nanoTime();
        long last = begin;
        long longest = 0;
        boolean isCut = false;
        long cutNanos = 0;
        while (!isCut || last - cutNanos < BEFORE_NANOS) {
            if (!isCut && System.nanoTime() - begin >= BEFORE_NANOS) {
                lost.unplug();
                isCut = true;
                cutNanos = System.nanoTime();
                longest = 0;
            }
            if (isWritten(file)) {
                long now = System.nanoTime();
                longest = Math.max(longest, now - last);
                last = now;
            } else if (System.nanoTime() - last > GAP_NANOS_MAX) {
                throw new IOException(file + ": no write for 2 minutes after the loss of a node");
            }
            LockSupport.parkNanos(PERIOD_NANOS);
        }
        return longest;
    }

    private static boolean isWritten(Path file) {
        try {
            Files.write(file, CONTENT, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            return true;
        } catch (IOException refused) {
            return false; // without quorum, or not finished in time
        }
    }
}
