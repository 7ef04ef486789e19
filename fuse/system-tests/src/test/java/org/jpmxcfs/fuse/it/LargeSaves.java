package org.jpmxcfs.fuse.it;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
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

    private LargeSaves() {}

    /** Saves random contents of this size in all, and returns the last. A refusal is thrown. */
    public static byte[] replace(Path file, long totalBytes) throws IOException {
        Random random = new Random(totalBytes);
        byte[] content = new byte[FILE_BYTES];
        for (long saved = 0; saved < totalBytes; saved += FILE_BYTES) {
            random.nextBytes(content);
            // Files.write would take a hundred calls.
            try (OutputStream out = new FileOutputStream(file.toFile())) {
                out.write(content);
            }
        }
        return content;
    }

    /** Makes some history, lets the file {@code ballast} take all free space, and saves more. */
    public static byte[] replaceOnFilledDisk(Path file, LoopDisk disk) throws IOException {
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
