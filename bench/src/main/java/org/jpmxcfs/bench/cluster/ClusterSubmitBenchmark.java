package org.jpmxcfs.bench.cluster;

import java.util.List;
import java.util.concurrent.Callable;
import org.jpmxcfs.bench.Scratch;
import org.jpmxcfs.bench.Table;
import org.jpmxcfs.transport.Sequencer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Measures throughput and latency of small writes that a cluster orders. All nodes share one
 * process and its processors, so a real cluster of several machines does better.
 */
@Command(
        name = "cluster-submit",
        description = "Measure writes of 600 bytes that a cluster of one process orders.",
        mixinStandardHelpOptions = true,
        footer = {"", "Example:", "  bench/run cluster-submit --nodes=1,3 --seconds=10"})
public final class ClusterSubmitBenchmark implements Callable<Integer> {
    @Option(names = "--nodes", split = ",", description = "Sizes of clusters (default: 1,3,5,7).")
    private List<Integer> sizes = List.of(1, 3, 5, 7);

    @Option(
            names = "--in-flight",
            split = ",",
            description = "Writes under way at a time (default: 1,64).")
    private List<Integer> threadCounts = List.of(1, 64);

    @Option(names = "--seconds", description = "Length of each measurement (default: 10).")
    private int seconds = 10;

    @Option(names = "--warm-up", description = "Seconds before each measurement (default: 10).")
    private int warmUpSeconds = 10;

    @Mixin private Table table;

    public static void main(String[] args) {
        System.exit(new CommandLine(new ClusterSubmitBenchmark()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        table.line(
                "%-6s %-10s %-10s %12s %12s %12s %12s",
                "nodes",
                "in flight",
                "asked at",
                "writes/s",
                "median us",
                "p99 us",
                "CPU us/write");
        for (int size : sizes) {
            try (Scratch scratch = Scratch.make("cluster");
                    BenchCluster cluster = new BenchCluster(scratch.directory(), size)) {
                cluster.awaitLeader();
                for (int threadCount : threadCounts) {
                    row(cluster, size, threadCount, "leader");
                    if (size > 1 && threadCount > 1) {
                        row(cluster, size, threadCount, "all");
                    }
                }
            }
        }
        return 0;
    }

    /** Measures and prints one row, so that a later failure does not lose it. */
    private void row(BenchCluster cluster, int size, int threadCount, String askedAt)
            throws Exception {
        System.err.printf("%d nodes, %d in flight, asked at %s%n", size, threadCount, askedAt);
        List<? extends Sequencer> targets =
                askedAt.equals("all") ? cluster.sequencers() : List.of(cluster.leader());
        SubmitLoad load = new SubmitLoad(targets, threadCount);
        load.run(warmUpSeconds);
        SubmitLoad.Result result = load.run(seconds);
        table.line(
                "%-6d %-10d %-10s %12.0f %12.0f %12.0f %12.1f",
                size,
                threadCount,
                askedAt,
                result.perSecond(),
                result.micros(0.5),
                result.micros(0.99),
                result.cpuMicros());
    }
}
