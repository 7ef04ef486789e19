package org.jpmxcfs.bench.mount;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A block device, for which the kernel counts what is written. */
public final class BlockDevice {
    private static final int SECTOR_BYTES = 512;
    private static final int SECTORS_WRITTEN_AT = 6;
    private static final long LOOP_BYTES = 320L << 20;
    private static final long COMMAND_SECONDS_MAX = 60;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** XFS writes its metadata every 30 s. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(32);

    private static final long QUIET_SECONDS_MAX = 50;

    /** File systems that Proxmox nodes have their data on, with the pages that they have there. */
    public enum FileSystem {
        // Otherwise the kernel goes on writing the file system's tables for minutes.
        EXT4("mkfs.ext4", "-q", "-F", "-b", "4096", "-E", "lazy_itable_init=0,lazy_journal_init=0"),
        XFS("mkfs.xfs", "-q", "-f"),
        BTRFS("mkfs.btrfs", "-q", "-f");

        private final List<String> command;

        FileSystem(String... command) {
            this.command = List.of(command);
        }
    }

    private final Path counters;
    private Path mountPoint; // null if unknown

    /** A device or a partition, such as {@code vda1} or {@code /dev/loop0}. */
    BlockDevice(String device) throws IOException {
        if (device == null) {
            throw new IOException("name the device that the data lies on with --device");
        }
        Path name = Path.of(device).getFileName();
        counters = Path.of("/sys/class/block", name.toString(), "stat");
        if (!Files.exists(counters)) {
            throw new IOException(device + ": no such block device");
        }
    }

    /** Creates a file system in the file {@code image} and mounts it by a loop device. */
    public static BlockDevice loop(FileSystem fileSystem, Path image, Path directory)
            throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(LOOP_BYTES);
        }
        Files.createDirectories(directory);
        List<String> format = new ArrayList<>(fileSystem.command);
        format.add(image.toString());
        run(format);
        run(List.of("mount", "-o", "loop", image.toString(), directory.toString()));
        BlockDevice device = new BlockDevice(Files.getFileStore(directory).name());
        device.mountPoint = directory;
        return device;
    }

    /** Unmounts a file system; the loop device goes with it. */
    static void unmount(Path directory) throws IOException {
        run(List.of("umount", "--lazy", directory.toString()));
    }

    public long bytesWritten() throws IOException {
        String[] fields = Files.readString(counters).strip().split("\\s+");
        return Long.parseLong(fields[SECTORS_WRITTEN_AT]) * SECTOR_BYTES;
    }

    /**
     * Waits until the device is idle, so that earlier writes are not counted with later ones.
     * Returns before changed files would count as quiet again, and within {@code secondsMax}.
     */
    void awaitQuiet(long secondsMax) throws IOException {
        long sinceNanos = System.nanoTime();
        long end = sinceNanos + TimeUnit.SECONDS.toNanos(Math.min(QUIET_SECONDS_MAX, secondsMax));
        long before = bytesWritten();
        while (System.nanoTime() - sinceNanos < QUIET_NANOS && System.nanoTime() - end < 0) {
            LockSupport.parkNanos(POLL_NANOS);
            long now = bytesWritten();
            if (now != before) {
                before = now;
                sinceNanos = System.nanoTime();
            }
        }
    }

    /** As {@link #sync}, where possible without touching a device that is measured beside it. */
    void flush() throws IOException {
        if (mountPoint == null) {
            sync();
        } else {
            run(List.of("sync", "--file-system", mountPoint.toString()));
        }
    }

    /** Makes the kernel write everything that it still holds in memory. */
    public static void sync() throws IOException {
        run(List.of("sync"));
    }

    private static void run(List<String> command) throws IOException {
        Process process = new ProcessBuilder(command).inheritIO().start();
        try {
            if (!process.waitFor(COMMAND_SECONDS_MAX, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new IOException(command + " does not end");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(command + " was interrupted", e);
        }
        if (process.exitValue() != 0) {
            throw new IOException(command + " ended with " + process.exitValue());
        }
    }
}
