package org.jpmxcfs.bench.disturbance;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jpmxcfs.bench.disturbance.DisturbedCluster.Engine;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.log.util.ShellWord;

/** The disk of one node's data directory, which a load can saturate or throttle. */
final class BusyDisk {
    private static final int BACKUP_MEGABYTES_PER_SECOND = 40;
    private static final int RESTORE_MEGABYTES_PER_SECOND = 100;
    private static final int REQUEST_KIB = 1_280 / SlowDiskServer.LOAD_SCALE;
    private static final long DIRTY_BYTES = (640L << 20) / SlowDiskServer.LOAD_SCALE;

    /** The kernel's default for a rotating disk, above which it throttles the writeback. */
    private static final int LATENCY_MICROS = 75_000;

    private static final int SMALL_WRITE_BYTES = 4_096;
    private static final byte SEGMENT_HOURS = 12;

    private final DisturbedNode node;
    private final SlowDisks disks;
    private final Path smallFile;
    private final GuestProcesses guests = new GuestProcesses();

    /** The node must have been started after {@link #prepare}. */
    BusyDisk(DisturbedNode node, SlowDisks disks) throws IOException {
        this.node = node;
        this.disks = disks;
        smallFile = Files.createFile(node.disk().resolve("small-write"));
        String mount = node.disk().resolve("").toString();
        CommandRun source = CommandRun.of("findmnt", "--noheadings", "--output=SOURCE", mount);
        Path loop = Path.of(source.requireSuccess().out().strip()).getFileName();
        Path device = Path.of("/sys/block").resolve(loop);
        set(device.resolve("queue/max_sectors_kb"), REQUEST_KIB);
        set(device.resolve("queue/wbt_lat_usec"), LATENCY_MICROS);
        Path writeback = writebackSettingsOf(device);
        set(writeback.resolve("strict_limit"), 1);
        restoreLater(writeback.resolve("max_ratio")); // the kernel keeps max_bytes as this ratio
        Files.writeString(writeback.resolve("max_bytes"), String.valueOf(DIRTY_BYTES));
    }

    /**
     * Lets the daemon of a stopped node start as the load needs it, and with a clock that {@link
     * #endSegment} can set.
     */
    static void prepare(DisturbedNode node, Engine engine, BusyHost.Load load) throws IOException {
        Files.write(clockShiftOf(node), new byte[] {0});
        // The second compilers of all clusters would take the processors.
        String javaOptions =
                "-XX:TieredStopAtLevel=1 " + System.getenv().getOrDefault("JPMXCFS_JAVA_OPTS", "");
        String libraries = GuestProcesses.PROGRAM.resolveSibling("clockshift.so").toString();
        if (load == BusyHost.Load.THROTTLE) {
            libraries += ":" + GuestProcesses.PROGRAM.resolveSibling("throttle.so");
        }
        List<String> wrapper = new ArrayList<>();
        if (load.replacesDaemon()) {
            wrapper.addAll(new Restart(node, engine).wrapper());
        }
        wrapper.addAll(
                List.of(
                        "env",
                        "JPMXCFS_JAVA_OPTS=" + javaOptions.strip(),
                        "LD_PRELOAD=" + libraries,
                        "CLOCK_SHIFT_FILE=" + clockShiftOf(node),
                        "THROTTLE_FILE=" + throttleOf(node)));
        if (load == BusyHost.Load.THROTTLE && engine != Engine.PMXCFS) { // as on ZFS
            wrapper.addAll(List.of("sh", "-c", "exec \"$@\" --write-method=plain", "sh"));
        }
        node.startThrough(wrapper);
    }

    private static Path throttleOf(DisturbedNode node) {
        return node.disk().resolve("throttle");
    }

    private static Path clockShiftOf(DisturbedNode node) {
        return node.disk().image().resolveSibling("clock-shift");
    }

    /** btrfs has settings of its own, and ignores those of the device. */
    private static Path writebackSettingsOf(Path device) throws IOException {
        Path btrfs = Path.of("/sys/fs/btrfs");
        if (Files.exists(btrfs)) {
            try (DirectoryStream<Path> fileSystems = Files.newDirectoryStream(btrfs)) {
                for (Path fileSystem : fileSystems) {
                    if (Files.exists(fileSystem.resolve("devices").resolve(device.getFileName()))) {
                        return fileSystem.resolve("bdi");
                    }
                }
            }
        }
        return device.resolve("bdi");
    }

    private static void set(Path setting, int value) throws IOException {
        restoreLater(setting);
        Files.writeString(setting, String.valueOf(value));
    }

    /** A loop device keeps its settings for its next user. */
    private static void restoreLater(Path setting) throws IOException {
        String value = Files.readAllLines(setting).getFirst();
        MachineChanges.undoBy("echo " + value + " >" + ShellWord.of(setting));
    }

    /**
     * Keeps the daemon's files in the page cache until {@link #end}. Some machines evict idle pages
     * although they have memory to spare, and each read would wait in the disk's queue.
     */
    void holdFilesInCache() throws IOException {
        String data = node.disk().resolve("").toString();
        guests.start(
                List.of(),
                "hold",
                data + "/config.db*",
                data + "/journal/*.cq4",
                data + "/journal/.queue/*.cq4t");
    }

    /** Returns when the load has begun. */
    void begin(BusyHost.Load load) throws IOException {
        if (load == BusyHost.Load.THROTTLE) {
            Files.createFile(throttleOf(node));
            return;
        }
        boolean isBackup = load != BusyHost.Load.RESTORE;
        disks.setSpeed(
                node.number(),
                isBackup ? BACKUP_MEGABYTES_PER_SECOND : RESTORE_MEGABYTES_PER_SECOND);
        String file = node.disk().resolve("guest").toString();
        guests.start(List.of(), isBackup ? "backup" : "restore", file);
    }

    /** Ends the load; fails if it has not lasted until now. */
    void end() throws IOException {
        Files.deleteIfExists(throttleOf(node));
        guests.kill();
        disks.setSpeed(node.number(), 0);
        guests.awaitEnd();
    }

    /** The milliseconds that a small write and its sync take now. */
    long timeSmallSync() throws IOException {
        long startNanos = System.nanoTime();
        try (FileChannel file = FileChannel.open(smallFile, StandardOpenOption.APPEND)) {
            file.write(ByteBuffer.allocate(SMALL_WRITE_BYTES));
            file.force(true);
            return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        }
    }

    /** Sets the daemon's clock ahead by the age at which a segment of its journal ends. */
    void endSegment() throws IOException {
        // The daemon has mapped the file, so it must not be truncated.
        Files.write(clockShiftOf(node), new byte[] {SEGMENT_HOURS}, StandardOpenOption.WRITE);
    }

    /** The number of the journal's segments; 0 for pmxcfs. */
    long countSegments() throws IOException {
        Path journal = node.disk().resolve("journal");
        if (!Files.exists(journal)) {
            return 0;
        }
        try (Stream<Path> files = Files.list(journal)) {
            return files.filter(file -> file.toString().endsWith(".cq4")).count();
        }
    }
}
