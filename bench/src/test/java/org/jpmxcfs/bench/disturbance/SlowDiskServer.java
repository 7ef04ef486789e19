package org.jpmxcfs.bench.disturbance;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import jnr.ffi.Pointer;
import ru.serce.jnrfuse.ErrorCodes;
import ru.serce.jnrfuse.FuseStubFS;
import ru.serce.jnrfuse.struct.FileStat;
import ru.serce.jnrfuse.struct.FuseFileInfo;

/**
 * The process behind {@link SlowDisks}. It serves disk images as the files 1, 2, … of a FUSE mount,
 * and reads lines "FILE MILLISECONDS", which set the time of a flush.
 */
public final class SlowDiskServer extends FuseStubFS {
    private final Map<String, FileChannel> images = new ConcurrentHashMap<>();
    private final Map<String, Integer> flushMillis = new ConcurrentHashMap<>();

    /** Takes the mount point and the images, and ends with its input. */
    public static void main(String[] args) throws IOException {
        SlowDiskServer server = new SlowDiskServer();
        for (int i = 1; i < args.length; i++) {
            Path image = Path.of(args[i]);
            server.images.put(
                    "/" + i,
                    FileChannel.open(image, StandardOpenOption.READ, StandardOpenOption.WRITE));
        }
        server.mount(Path.of(args[0]), false, false, new String[] {"-o", "big_writes"});
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                .lines()
                .map(line -> line.split(" ", 2))
                .forEach(
                        words -> server.flushMillis.put("/" + words[0], Integer.valueOf(words[1])));
        Runtime.getRuntime().halt(0);
    }

    @Override
    public int getattr(String path, FileStat stat) {
        FileChannel image = images.get(path);
        if (image == null) {
            stat.st_mode.set(FileStat.S_IFDIR | 0700);
            return path.equals("/") ? 0 : -ErrorCodes.ENOENT();
        }
        try {
            stat.st_mode.set(FileStat.S_IFREG | 0700);
            stat.st_size.set(image.size());
            return 0;
        } catch (IOException e) {
            return -ErrorCodes.EIO();
        }
    }

    @Override
    public int read(String path, Pointer buffer, long size, long offset, FuseFileInfo file) {
        byte[] bytes = new byte[(int) size];
        try {
            int count = Math.max(0, images.get(path).read(ByteBuffer.wrap(bytes), offset));
            buffer.put(0, bytes, 0, count);
            return count;
        } catch (IOException e) {
            return -ErrorCodes.EIO();
        }
    }

    @Override
    public int write(String path, Pointer buffer, long size, long offset, FuseFileInfo file) {
        byte[] bytes = new byte[(int) size];
        buffer.get(0, bytes, 0, bytes.length);
        try {
            return images.get(path).write(ByteBuffer.wrap(bytes), offset);
        } catch (IOException e) {
            return -ErrorCodes.EIO();
        }
    }

    @Override
    public int fsync(String path, int isDataOnly, FuseFileInfo file) {
        try {
            Thread.sleep(flushMillis.getOrDefault(path, 0));
            return 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return -ErrorCodes.EINTR();
        }
    }
}
