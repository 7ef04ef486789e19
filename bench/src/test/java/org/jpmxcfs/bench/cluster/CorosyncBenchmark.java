package org.jpmxcfs.bench.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jpmxcfs.bench.mount.PacedCalls;
import org.jpmxcfs.fuse.it.cluster.Comparison;
import org.jpmxcfs.fuse.it.cluster.Writes;
import org.jpmxcfs.fuse.it.corosync.CorosyncLan;
import org.jpmxcfs.fuse.it.corosync.CorosyncNode;
import org.jpmxcfs.fuse.it.corosync.GroupNode;
import org.jpmxcfs.fuse.it.corosync.PeerDaemon;
import org.jpmxcfs.fuse.testing.Until;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * What a user of the mount feels on a node of this program and on one of pmxcfs in one cluster of
 * three on one machine, call by call in turns; {@code bench/run corosync} starts it.
 */
@Command(
        name = "corosync",
        description = {
            "Measure a node of this program beside one of pmxcfs in one Corosync cluster of three.",
            "JPMXCFS_PEER names the program of pmxcfs."
        },
        mixinStandardHelpOptions = true,
        footer = {"", "Example:", "  JPMXCFS_PEER=/usr/bin/pmxcfs bench/run corosync --count=500"})
public final class CorosyncBenchmark implements Callable<Integer> {
    private static final int FEW = 10;
    private static final double MILLIS = 1e3;

    @Option(
            names = "--count",
            defaultValue = "1000",
            description = "Operations of each cheap kind on each node (default: ${DEFAULT-VALUE}).")
    private int count;

    @Option(
            names = "--warm-up",
            defaultValue = "8000",
            description = "Operations of each small kind before (default: ${DEFAULT-VALUE}).")
    private int warmUp;

    @Option(
            names = "--idle",
            paramLabel = "SECONDS",
            defaultValue = "20",
            description = "How long the idle daemons are watched (default: ${DEFAULT-VALUE}).")
    private int idleSeconds;

    @Option(
            names = "--files",
            defaultValue = "10000",
            description = "Files that a node without a tree gets (default: ${DEFAULT-VALUE}).")
    private int files;

    @Option(
            names = "--java-options",
            paramLabel = "OPTIONS",
            defaultValue = "",
            description = "For this program's daemon, such as what a profiler needs.")
    private String javaOptions;

    @Option(
            names = "--binding",
            defaultValue = "kernel",
            description = "How this program's daemon mounts (default: ${DEFAULT-VALUE}).")
    private String binding;

    @Mixin private PacedCalls paced;

    private CorosyncNode own;
    private PeerDaemon peer;

    /** Runs the benchmark as its own program. */
    public static void main(String[] args) {
        System.exit(new CommandLine(new CorosyncBenchmark()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        PeerDaemon.require();
        try (CorosyncLan lan =
                        CorosyncLan.of(CorosyncBenchmark.class, 3, 0, CorosyncLan.Transport.UDPU);
                CorosyncNode first = new CorosyncNode(lan.daemon(1), lan.root(1), javaOptions);
                PeerDaemon second = new PeerDaemon(lan.daemon(2), lan.root(2));
                PeerDaemon third = new PeerDaemon(lan.daemon(3), lan.root(3))) {
            own = first;
            first.daemon().with("--binding=" + binding);
            peer = second;
            second.start();
            third.start();
            first.launch();
            first.daemon().awaitMounted();
            Until.holds("all take part", () -> first.isReady() && first.onlineCount() == 3);
            Files.createDirectories(peer.path("priv/lock"));
            paced.run(List.of(Path.of("/proc/self/root" + own.path("")), peer.path("")));
            System.err.println("corosync benchmark: warm-up");
            warmUp();
            System.out.printf("%-34s %10s %10s %7s%n", "median", "this", "pmxcfs", "ratio");
            measure();
            measureIdle();
            measureJoin();
        }
        return 0;
    }

    private void warmUp() throws IOException {
        Path directory = Files.createDirectory(own.path("warm-up"));
        for (int i = 0; i < warmUp; i++) {
            Writes.overwrite(Writes.create(directory, i / FEW));
            replace(directory, i);
            lock(directory, i);
        }
    }

    private void measure() throws IOException {
        Files.createDirectory(own.path("own"));
        Files.createDirectory(own.path("peer"));
        print("create + write 512 B, µs", 1, count, Writes::create);
        print("overwrite 512 B, µs", 1, count, (d, i) -> Writes.overwrite(d.resolve("f0")));
        print("atomic replace 512 B, µs", 1, count, CorosyncBenchmark::replace);
        print("take and free a lock, µs", 1, count, CorosyncBenchmark::lock);
        print(
                "500 KB in 512 B writes, ms",
                MILLIS,
                3,
                (d, i) -> Writes.writeSmall(d.resolve("f1")));
        byte[] large = new byte[1 << 20];
        print(
                "1 MiB in one write, ms",
                MILLIS,
                2 * FEW,
                (d, i) -> Writes.replace(d.resolve("f2"), large));
    }

    private static void replace(Path directory, int number) throws IOException {
        Files.move(
                Writes.create(directory, -1),
                directory.resolve("f0"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    private static void lock(Path directory, int number) throws IOException {
        Path lock = directory.resolveSibling("priv/lock/" + directory.getFileName());
        Files.createDirectory(lock);
        Files.delete(lock);
    }

    private void print(String what, double microsOfUnit, int times, Comparison.Work work)
            throws IOException {
        Comparison found = Comparison.of(times, own.path("own"), peer.path("peer"), work);
        print(
                what,
                found.own().micros(0.5) / microsOfUnit,
                found.other().micros(0.5) / microsOfUnit);
    }

    private void measureIdle() {
        Callable<double[]> times =
                () -> new double[] {cpuMillis(own.daemon().process()), cpuMillis(peer.process())};
        try {
            LockSupport.parkNanos(
                    TimeUnit.SECONDS.toNanos(idleSeconds)); // what was written settles
            double[] before = times.call();
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(idleSeconds));
            double[] after = times.call();
            print(
                    "CPU of a second at rest, ms",
                    (after[0] - before[0]) / idleSeconds,
                    (after[1] - before[1]) / idleSeconds);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** From the start of a daemon without a tree until its mount shows the tree of the others. */
    private void measureJoin() throws IOException {
        Path directory = Files.createDirectory(own.path("many"));
        Path last = null;
        for (int i = 0; i < files; i++) {
            last = Writes.create(directory, i);
        }
        String awaited = "many/" + last.getFileName();
        Until.holds("all have it", () -> Files.exists(peer.path(awaited)));
        print("join with %,d files, ms".formatted(files), join(own, awaited), join(peer, awaited));
    }

    private static double join(GroupNode node, String awaited) throws IOException {
        node.stop();
        node.forget();
        long begin = System.nanoTime();
        node.start();
        Until.holds("it has the tree", () -> Files.exists(node.path(awaited)));
        return (System.nanoTime() - begin) / 1e6;
    }

    private static double cpuMillis(ProcessHandle process) {
        return process.info().totalCpuDuration().orElseThrow().toMillis();
    }

    private static void print(String what, double own, double other) {
        String ratio = other == 0 ? "-" : String.format(Locale.ROOT, "%.2f", own / other);
        System.out.printf(Locale.ROOT, "%-34s %10.1f %10.1f %7s%n", what, own, other, ratio);
    }
}
