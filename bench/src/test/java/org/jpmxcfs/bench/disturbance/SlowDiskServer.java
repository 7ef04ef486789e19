package org.jpmxcfs.bench.disturbance;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import jnr.ffi.Pointer;
import ru.serce.jnrfuse.ErrorCodes;
import ru.serce.jnrfuse.FuseStubFS;
import ru.serce.jnrfuse.struct.FileStat;
import ru.serce.jnrfuse.struct.FuseFileInfo;

/**
 * The process behind {@link SlowDisks}. It serves disk images as the files 1, 2, … of a FUSE mount,
 * and reads lines "FILE flush MILLISECONDS" and "FILE speed MEGABYTES", as {@link SlowDisks} sends.
 */
public final class SlowDiskServer extends FuseStubFS {
    /** To spare the processors, a byte of a load counts as this many, and is not stored. */
    static final int LOAD_SCALE = 10;

    /** The only byte that {@code guests.c} writes. */
    private static final byte FILLER = (byte) 0xB7;

    private static final long SEEK_NANOS = TimeUnit.MILLISECONDS.toNanos(8);

    /** A disk makes up for this much of the time by which the machine has delayed it. */
    private static final long CATCH_UP_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** While it has a speed, a disk serves one request at a time. */
    private static final class Disk {
        final FileChannel image;
        volatile int flushMillis;
        volatile int megabytesPerSecond;
        private long headOffset;
        private long idleNanos = System.nanoTime();

        Disk(FileChannel image) {
            this.image = image;
        }

        synchronized void transfer(long offset, long size) {
            spend(size, offset != headOffset);
            headOffset = offset + size;
        }

        /** A load writes in sequence, far from all other files. */
        synchronized void transferLoad(long size) {
            spend(LOAD_SCALE * size, false);
            headOffset = -1;
        }

        synchronized void spend(long size, boolean seeks) {
            int speed = megabytesPerSecond;
            if (speed == 0) {
                return;
            }
            long nanos = size * 1_000 / speed + (seeks ? SEEK_NANOS : 0);
            idleNanos = Math.max(idleNanos, System.nanoTime() - CATCH_UP_NANOS) + nanos;
            LockSupport.parkNanos(idleNanos - System.nanoTime());
        }
    }

    private final Map<String, Disk> disks = new ConcurrentHashMap<>();

    /** Takes the mount point and the images, and ends with its input. */
    public static void main(String[] args) throws IOException {
        SlowDiskServer server = new SlowDiskServer();
        for (int i = 1; i < args.length; i++) {
            Path image = Path.of(args[i]);
            FileChannel channel =
                    FileChannel.open(image, StandardOpenOption.READ, StandardOpenOption.WRITE);
            server.disks.put("/" + i, new Disk(channel));
        }
        server.mount(Path.of(args[0]), false, false, new String[] {"-o", "big_writes,direct_io"});
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                .lines()
                .forEach(server::obey);
        Runtime.getRuntime().halt(0);
    }

    private void obey(String line) {
        String[] words = line.split(" ", 3);
        Disk disk = disks.get("/" + words[0]);
        int value = Integer.parseInt(words[2]);
        switch (words[1]) {
            case "flush" -> disk.flushMillis = value;
            case "speed" -> disk.megabytesPerSecond = value;
            default -> throw new IllegalArgumentException("unknown command: " + line);
        }
    }

    @Override
    public int getattr(String path, FileStat stat) {
        Disk disk = disks.get(path);
        if (disk == null) {
            stat.st_mode.set(FileStat.S_IFDIR | 0700);
            return path.equals("/") ? 0 : -ErrorCodes.ENOENT();
        }
        try {
            stat.st_mode.set(FileStat.S_IFREG | 0700);
            stat.st_size.set(disk.image.size());
            return 0;
        } catch (IOException _) {
            return -ErrorCodes.EIO();
        }
    }

    @Override
    public int read(String path, Pointer buffer, long size, long offset, FuseFileInfo file) {
        byte[] bytes = new byte[(int) size];
        Disk disk = disks.get(path);
        disk.transfer(offset, size);
        try {
            int count = Math.max(0, disk.image.read(ByteBuffer.wrap(bytes), offset));
            buffer.put(0, bytes, 0, count);
            return count;
        } catch (IOException _) {
            return -ErrorCodes.EIO();
        }
    }

    @Override
    public int write(String path, Pointer buffer, long size, long offset, FuseFileInfo file) {
        byte[] bytes = new byte[(int) size];
        buffer.get(0, bytes, 0, bytes.length);
        Disk disk = disks.get(path);
        if (isOfLoad(bytes)) {
            disk.transferLoad(size);
            return bytes.length;
        }
        disk.transfer(offset, size);
        try {
            return disk.image.write(ByteBuffer.wrap(bytes), offset);
        } catch (IOException _) {
            return -ErrorCodes.EIO();
        }
    }

    private static boolean isOfLoad(byte[] bytes) {
        int last = bytes.length - 1;
        return bytes[0] == FILLER && Arrays.equals(bytes, 0, last, bytes, 1, last + 1);
    }

    @Override
    public int fsync(String path, int isDataOnly, FuseFileInfo file) {
        Disk disk = disks.get(path);
        disk.spend(0, true);
        try {
            Thread.sleep(disk.flushMillis);
            return 0;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return -ErrorCodes.EINTR();
        }
    }
}
