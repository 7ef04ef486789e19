package org.jpmxcfs.log.chronicle;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.SplittableRandom;
import org.jpmxcfs.log.util.DiskSpace;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that only takes up space. The journal deletes it when the disk is full, so that some
 * thousand small changes go on until there is space again; so does a start on a full disk. One
 * thread.
 */
final class DiskReserve {
    static final long BYTES = 2 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(ChronicleJournal.class);

    /** Space that others must have left before any is set aside. */
    private static final long FREE_BYTES_MIN = 8 * BYTES;

    /** Enough for the files of a start. */
    private static final long START_BYTES = BYTES / 4;

    private static final int PIECE_BYTES = 64 << 10;

    final Path file;

    DiskReserve(Path directory) {
        this.file = directory.resolve("reserve");
    }

    /** Sets the space aside, unless it is there or the disk has little. */
    void fill() {
        if (hasRoom()) {
            fill(BYTES);
        }
    }

    void releaseForStart() {
        if (!hasRoom()) {
            release();
        }
    }

    private boolean hasRoom() {
        return DiskSpace.freeBytes(file.getParent()) >= FREE_BYTES_MIN;
    }

    /** Sets aside what the end of a run has freed, on a full disk only a part. */
    void fillForStart() {
        long bytes = BYTES;
        while (bytes >= START_BYTES && !fill(bytes)) {
            bytes /= 2;
        }
    }

    private boolean fill(long bytes) {
        if (Files.exists(file)) {
            return true;
        }
        try (FileChannel channel =
                JournalDirectory.open(
                        file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            // Zeros would take no space on a file system that compresses.
            SplittableRandom random = new SplittableRandom();
            ByteBuffer noise = ByteBuffer.allocate(PIECE_BYTES);
            for (long written = 0; written < bytes; written += channel.write(noise.clear())) {
                random.nextBytes(noise.array());
            }
            return true;
        } catch (IOException e) {
            LOG.debug("cannot reserve {} bytes of disk space for the journal", bytes, e);
            release();
            return false;
        }
    }

    boolean release() {
        try {
            return Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.debug(
                    "cannot delete {} to release the disk space reserved for the journal", file, e);
            return false;
        }
    }
}
