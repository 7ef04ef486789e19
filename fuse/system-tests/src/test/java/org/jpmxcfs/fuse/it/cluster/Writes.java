package org.jpmxcfs.fuse.it.cluster;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** What programs do to files, to be measured. */
public final class Writes {
    private static final byte[] SMALL = new byte[512];
    private static final int SMALL_WRITES = 1_000;

    private Writes() {}

    /** Makes a file of 512 bytes, with a number for a name. */
    public static Path create(Path directory, int number) throws IOException {
        Path file = directory.resolve("f" + number);
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.WRITE, StandardOpenOption.CREATE)) {
            channel.write(ByteBuffer.wrap(SMALL));
        }
        return file;
    }

    /** Writes its first 512 bytes anew. */
    public static void overwrite(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(SMALL), 0);
        }
    }

    /** Cuts it to nothing and writes this by one call. */
    public static void replace(Path file, byte[] content) throws IOException {
        try (FileChannel channel =
                FileChannel.open(
                        file, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
            channel.write(ByteBuffer.wrap(content));
        }
    }

    /** Writes 500 KB by calls of 512 bytes. */
    public static void writeSmall(Path file) throws IOException {
        try (FileChannel channel =
                FileChannel.open(
                        file, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
            for (int i = 0; i < SMALL_WRITES; i++) {
                channel.write(ByteBuffer.wrap(SMALL));
            }
        }
    }
}
