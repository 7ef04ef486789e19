package org.jpmxcfs.bench.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;
import org.jpmxcfs.bench.ha.HaRecording;
import org.jpmxcfs.bench.mount.BlockDevice;
import org.jpmxcfs.fuse.it.cluster.Cluster;
import org.jpmxcfs.fuse.it.cluster.Member;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** What a witness costs its machine; {@code bench/run witness} starts it. */
@Command(
        name = "witness",
        description = {
            "Measure memory, disk writes and processor time of a witness beside three nodes,",
            "while they write what Proxmox's HA writes in a cluster where nothing happens.",
            "Disk writes are counted at the device, an ext4 of its own."
        },
        mixinStandardHelpOptions = true,
        footer = {"", "Example:", "  bench/run witness 3600"})
public final class WitnessBenchmark implements Callable<Integer> {
    private static final int NODES = 3;
    private static final int ROWS = 6;

    @Parameters(
            paramLabel = "SECONDS",
            defaultValue = "3600",
            description = "How long to measure (default: ${DEFAULT-VALUE}).")
    private int seconds;

    /** Runs the benchmark as its own program. */
    public static void main(String[] args) {
        System.exit(new CommandLine(new WitnessBenchmark()).execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        BlockDevice[] disk = new BlockDevice[1];
        try (Cluster cluster = Cluster.of(WitnessBenchmark.class, NODES, "")) {
            Member witness = cluster.addWitness("", stopped -> disk[0] = diskOf(stopped));
            IntFunction<Path> mounts = node -> cluster.members().get(node - 1).path("");
            HaRecording.REST.setUp(mounts);
            BlockDevice.sync();
            long bytesBefore = disk[0].bytesWritten();
            Duration workBefore = work(witness);
            int changes = 0;
            System.out.printf(
                    "%8s %8s %10s %10s %12s%n",
                    "seconds", "changes", "memory MB", "disk MB", "CPU s");
            for (int row = 1; row <= ROWS; row++) {
                changes += HaRecording.REST.replay(mounts, Duration.ofSeconds(seconds / ROWS));
                BlockDevice.sync();
                System.out.printf(
                        Locale.ROOT,
                        "%8d %8d %10.0f %10.2f %12.1f%n",
                        row * (seconds / ROWS),
                        changes,
                        residentBytes(witness) / 1e6,
                        (disk[0].bytesWritten() - bytesBefore) / 1e6,
                        work(witness).minus(workBefore).toMillis() / 1e3);
            }
        }
        return 0;
    }

    /** Puts the data directory of a node on a disk of its own, which goes with the cluster. */
    private static BlockDevice diskOf(Member stopped) throws IOException {
        Path image = stopped.daemon().beside("disk.img");
        return BlockDevice.loop(BlockDevice.FileSystem.EXT4, image, stopped.daemon().data());
    }

    private static Duration work(Member member) throws IOException {
        return member.daemon().process().info().totalCpuDuration().orElseThrow();
    }

    private static long residentBytes(Member member) throws IOException {
        Path status = Path.of("/proc", "" + member.daemon().process().pid(), "status");
        return Files.readAllLines(status).stream()
                .filter(line -> line.startsWith("VmRSS:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
                .findFirst()
                .orElseThrow();
    }
}
