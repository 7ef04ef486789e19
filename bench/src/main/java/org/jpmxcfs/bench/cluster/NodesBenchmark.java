package org.jpmxcfs.bench.cluster;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.bench.CostGrowth;
import org.jpmxcfs.bench.Scratch;
import org.jpmxcfs.bench.Table;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Measures the cost of a cluster with a growing number of nodes, idle and for each write. All nodes
 * share one process and its processors. {@code bench/run nodes} gives them a network of their own,
 * so that all counted packets are theirs.
 */
@Command(
        name = "nodes",
        description = "Measure clusters of one process with more and more nodes.",
        mixinStandardHelpOptions = true,
        footer = {"", "Example:", "  bench/run nodes 3 32"})
public final class NodesBenchmark implements Callable<Integer> {
    @Parameters(
            paramLabel = "N",
            defaultValue = "3 7 15 32",
            split = " ",
            description = "Sizes of clusters (default: 3 7 15 32).")
    private List<Integer> sizes;

    @Option(names = "--seconds", description = "Length of each measurement (default: 10).")
    private int seconds = 10;

    @Mixin private CostGrowth growth;
    @Mixin private Table table;

    /** The cost of one node, which should not depend on the number of nodes. */
    private record OfOne(double socketsForAPeer, double packetsPerSecond, double switchesOfAWrite) {
        boolean isAsOf(OfOne smallest, CostGrowth growth) {
            return growth.isWithin(
                            "sockets for each peer", smallest.socketsForAPeer, socketsForAPeer)
                    & growth.isWithin(
                            "packets a second of an idle node",
                            smallest.packetsPerSecond,
                            packetsPerSecond)
                    & growth.isWithin(
                            "switches of a node for each write",
                            smallest.switchesOfAWrite,
                            switchesOfAWrite);
        }
    }

    public static void main(String[] args) {
        System.exit(new CommandLine(new NodesBenchmark()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        table.line(
                "%-6s %8s %13s %15s %8s %10s %10s %10s %10s %10s",
                "nodes",
                "linked s",
                "sockets/peer",
                "packets/s/node",
                "idle CPU",
                "writes/s",
                "median us",
                "p99 us",
                "CPU us",
                "switches");
        OfOne smallest = row(sizes.get(0));
        OfOne largest = smallest;
        for (int size : sizes.subList(1, sizes.size())) {
            largest = row(size);
        }
        return largest.isAsOf(smallest, growth) ? 0 : 1;
    }

    private OfOne row(int size) throws Exception {
        try (Scratch scratch = Scratch.make("nodes");
                BenchCluster cluster = new BenchCluster(scratch.directory(), size)) {
            double linkedSeconds = cluster.awaitLinks();
            cluster.awaitLeader();
            TimeUnit.MILLISECONDS.sleep(500L * seconds); // the start may still cause work
            Usage before = Usage.now();
            TimeUnit.SECONDS.sleep(seconds);
            Usage idle = Usage.now().since(before);
            SubmitLoad load = new SubmitLoad(List.of(cluster.leader()), 1);
            load.run(seconds);
            SubmitLoad.Result result = load.run(seconds);
            double switches = (double) result.usage().switches() / result.nanos().length;
            OfOne node =
                    new OfOne(
                            (double) Usage.connectedSockets() / (size * Math.max(1, size - 1)),
                            idle.packets() / idle.seconds() / size,
                            switches / size);
            table.line(
                    "%-6d %8.1f %13.1f %15.1f %7.1f%% %10.0f %10.0f %10.0f %10.0f %10.1f",
                    size,
                    linkedSeconds,
                    node.socketsForAPeer(),
                    node.packetsPerSecond(),
                    100 * idle.cpuSeconds() / idle.seconds(),
                    result.perSecond(),
                    result.micros(0.5),
                    result.micros(0.99),
                    result.cpuMicros(),
                    switches);
            return node;
        }
    }
}
