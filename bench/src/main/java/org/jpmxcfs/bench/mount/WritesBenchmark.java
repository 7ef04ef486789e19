package org.jpmxcfs.bench.mount;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.bench.Scratch;
import org.jpmxcfs.bench.Table;
import org.jpmxcfs.bench.ha.HaRecording;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Measures what an idle cluster, edits of guests, and replaces without a pause write to the disk.
 * It is counted at the device after a sync, so it includes the metadata of the file system. Sync
 * window, flush delay and the timers of the file system run in real time.
 */
@Command(
        name = "writes",
        description = {
            "Count what an idle cluster, and edits of guests, write to the disk.",
            "At the same time for pmxcfs, whose program JPMXCFS_PEER names."
        },
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Examples:",
            "  bench/run writes --disk=EXT4,XFS --sample=360 --rest=60",
            "  bench/run writes --mount=/etc/pve --device=vda1"
        })
public final class WritesBenchmark implements Callable<Integer> {
    private static final double SECONDS_A_DAY = 86_400;
    private static final long FIRST_START_SECONDS = 20;

    @Option(
            names = "--disk",
            split = ",",
            defaultValue = "EXT4,XFS",
            description =
                    "File systems of the loop device: EXT4, XFS, BTRFS (default: the first two).")
    private List<BlockDevice.FileSystem> disks;

    @Option(names = "--sample", description = "Seconds of the idle cluster (default: 120).")
    private int sampleSeconds = 120;

    @Option(
            names = "--rest",
            description = "Seconds without changes after them that count, too (default: 0).")
    private int restSeconds;

    @Option(
            names = "--first-start",
            description =
                    "Count from 20 s after the first start. That includes what is written only once: the view of the history, and the first status files.")
    private boolean isFirstStart;

    @Option(
            names = "--sync-window",
            split = ",",
            description = "Settings of the daemon to compare, such as none,5s (default: none).")
    private List<String> syncWindows = List.of("none");

    @Option(
            names = "--replay",
            split = ",",
            description =
                    "Further recordings of HA to replay: MIGRATION, RECOVERY (default: none).")
    private List<HaRecording> events = List.of();

    @Option(names = "--edits", description = "Edits of 50 guests, ten in a second (default: 500).")
    private int edits = 500;

    @Option(
            names = "--dense",
            description = "Replaces of one file without a pause (default: 2000).")
    private int dense = 2_000;

    @Option(
            names = "--mount",
            description = "Measure what is mounted here instead, such as the original's.")
    private Path mount;

    @Option(
            names = "--device",
            description = "With --mount: block device that its data lies on, such as vda1.")
    private String device;

    @Mixin private BuiltProgram program;
    @Mixin private Table table;

    public static void main(String[] args) {
        System.exit(commandLine().execute(args));
    }

    public static CommandLine commandLine() {
        return new CommandLine(new WritesBenchmark()).setCaseInsensitiveEnumValuesAllowed(true);
    }

    @Override
    public Integer call() throws Exception {
        // Each writeback also writes the pages that a sync of the journal leaves out.
        table.line(
                "vm.dirty_expire_centisecs is %s; the kernel's default is 3000",
                Files.readAllLines(Path.of("/proc/sys/vm/dirty_expire_centisecs")).get(0));
        table.line(
                "%-12s %-14s %8s %12s %12s %12s",
                "disk", "load", "changes", "device B", "B a change", "MB a day");
        if (mount != null) {
            measure(device, mount, new BlockDevice(device));
            return 0;
        }
        for (BlockDevice.FileSystem disk : disks) {
            FutureTask<Void> peer = new FutureTask<>(() -> measurePeer(disk));
            new Thread(peer).start();
            for (String syncWindow : syncWindows) {
                measure(disk, syncWindow);
            }
            peer.get();
        }
        return 0;
    }

    private void measure(BlockDevice.FileSystem disk, String syncWindow) throws Exception {
        try (Scratch scratch = Scratch.make("writes")) {
            Path data = scratch.directory().resolve("data");
            BlockDevice loop =
                    BlockDevice.loop(disk, scratch.directory().resolve("disk.img"), data);
            List<String> options =
                    syncWindow.equals("none") ? List.of() : List.of("--sync-window=" + syncWindow);
            try (Daemon daemon = program.start(scratch.directory(), options)) {
                String name = disk.name().toLowerCase(Locale.ROOT) + " " + syncWindow;
                measure(name, daemon.mountPoint(), loop);
            } finally {
                BlockDevice.unmount(data);
            }
        }
    }

    private Void measurePeer(BlockDevice.FileSystem disk) throws Exception {
        if (!Peer.isNamed()) {
            return null;
        }
        try (Scratch scratch = Scratch.make("writes")) {
            Path data = scratch.directory().resolve("data");
            BlockDevice loop =
                    BlockDevice.loop(disk, scratch.directory().resolve("disk.img"), data);
            try (Peer peer = Peer.startIfNamed(scratch.directory())) {
                measure(disk.name().toLowerCase(Locale.ROOT) + " pmxcfs", peer.mountPoint(), loop);
            } finally {
                BlockDevice.unmount(data);
            }
        }
        return null;
    }

    private void measure(String name, Path point, BlockDevice disk) throws Exception {
        ReplacedFiles files = new ReplacedFiles(point);
        if (isFirstStart) {
            TimeUnit.SECONDS.sleep(FIRST_START_SECONDS);
        } else {
            HaRecording.REST.setUp(node -> point);
            disk.awaitQuiet(5L * sampleSeconds); // a sample of some seconds is rough in any case
        }
        print(
                name,
                isFirstStart ? "first minutes" : "idle cluster",
                isFirstStart ? 0 : sampleSeconds,
                disk,
                () -> {
                    if (isFirstStart) {
                        HaRecording.REST.setUp(node -> point);
                    }
                    int changes =
                            HaRecording.REST.replay(
                                    node -> point, Duration.ofSeconds(sampleSeconds));
                    TimeUnit.SECONDS.sleep(restSeconds);
                    return changes;
                });
        for (HaRecording event : events) {
            event.setUp(node -> point);
            disk.awaitQuiet(5L * sampleSeconds);
            print(
                    name,
                    event.name().toLowerCase(Locale.ROOT),
                    0,
                    disk,
                    () -> event.replay(node -> point, event.length()));
        }
        files.createGuests();
        print(name, "edits", 0, disk, () -> files.edits(edits));
        print(name, "without pause", 0, disk, () -> files.dense(dense));
    }

    /** Runs a load, which counts its changes. {@code seconds} is 0 unless it goes on all day. */
    private void print(
            String name, String what, int seconds, BlockDevice disk, Callable<Integer> load)
            throws Exception {
        disk.flush();
        long before = disk.bytesWritten();
        int changes = load.call();
        disk.flush();
        long bytes = disk.bytesWritten() - before;
        table.line(
                "%-12s %-14s %8d %12d %12.0f %12s",
                name,
                what,
                changes,
                bytes,
                (double) bytes / Math.max(1, changes),
                seconds == 0 ? "" : "%.0f".formatted(bytes * SECONDS_A_DAY / seconds / 1e6));
    }
}
