package org.jpmxcfs.fuse.it;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Random;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.testing.Until;

/** Replaces one file again and again, so that the history grows and the tree does not. */
public final class LargeSaves {
    private static final int FILE_BYTES = 900 << 10;
    private static final long HISTORY_BYTES = 12 << 20;

    /** Replaces the content of the file. */
    @FunctionalInterface
    public interface Saver {
        void save(byte[] content) throws IOException;
    }

    private LargeSaves() {}

    /** Saves with one write; {@code Files.write} would take a hundred. A refusal is thrown. */
    public static Saver to(Path file) {
        return content -> {
            try (FileChannel out = FileChannel.open(file, CREATE, TRUNCATE_EXISTING, WRITE)) {
                assertEquals(content.length, out.write(ByteBuffer.wrap(content)));
            }
        };
    }

    /** Saves random contents of this size in all, and returns the last. */
    public static byte[] replace(Saver file, long totalBytes) throws IOException {
        Random random = new Random(totalBytes);
        byte[] content = new byte[FILE_BYTES];
        for (long saved = 0; saved < totalBytes; saved += FILE_BYTES) {
            random.nextBytes(content);
            file.save(content);
        }
        return content;
    }

    /** Makes some history, lets the file {@code ballast} take all free space, and saves more. */
    public static byte[] replaceOnFilledDisk(Saver file, LoopDisk disk) throws IOException {
        // Retention may free the history just before or during the fill, for the ballast to take.
        Until.holds(
                "the full disk holds history",
                () -> {
                    Files.deleteIfExists(disk.resolve("ballast"));
                    replace(file, HISTORY_BYTES);
                    disk.fill("ballast");
                    return segmentBytes(disk.resolve("journal")) >= HISTORY_BYTES / 2;
                });
        return replace(file, 2 * HISTORY_BYTES);
    }

    /** The size of the ended segments; the newest one has a size that it does not take yet. */
    private static long segmentBytes(Path journal) throws IOException {
        try (Stream<Path> files = Files.list(journal)) {
            return files.filter(segment -> segment.toString().endsWith(".cq4"))
                    .sorted(Comparator.reverseOrder())
                    .skip(1)
                    .mapToLong(segment -> segment.toFile().length())
                    .sum();
        }
    }
}
