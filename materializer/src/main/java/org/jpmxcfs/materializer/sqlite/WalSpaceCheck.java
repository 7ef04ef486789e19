package org.jpmxcfs.materializer.sqlite;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.concurrent.ThreadLocalRandom;
import org.jpmxcfs.log.chronicle.SystemError;
import org.jpmxcfs.log.util.DiskSpace;
import org.sqlite.SQLiteErrorCode;

/**
 * Checks the disk space for the index of the write-ahead log, which SQLite maps into memory. A
 * store for which the disk has no block ends in a signal that kills the process. With
 * copy-on-write, any store may need a block. Elsewhere only new pages do, if blocks are smaller
 * than pages, as on a small ext4: SQLite allocates one block for each page.
 */
final class WalSpaceCheck {
    /** Enough to open a database. */
    static final long OPENING_BYTES = 256 << 10;

    /** Needed for the log and its index, in addition to three times the bytes of a transaction. */
    private static final long COMMIT_BYTES = 1 << 20;

    /** From this much free space on, the file system's figure is taken without a trial. */
    private static final long PLENTY_BYTES = 4L << 30;

    private static final int TRIAL_BYTES_MAX = 8 << 20;
    private static final int TRIAL_PIECE_BYTES = 64 << 10;

    private static final int MEMORY_PAGE_BYTES = 4096;

    private record Disk(Path directory, long totalBytes, boolean hidesQuota) {}

    private static volatile Disk lastDisk; // null before the first check

    private WalSpaceCheck() {}

    /**
     * Refuses to open a database if there is no space for its index. An index that exists does not
     * help: the first connection truncates it, and builds it again.
     */
    static void requireForOpening(Path file) throws SQLException {
        require(file, OPENING_BYTES);
    }

    /** Whether an index that exists can be changed, as a checkpoint does. */
    static boolean mayChangeIndex(Path file) {
        return hasSpace(file, OPENING_BYTES) || !DiskSpace.isCopyOnWrite(directory(file));
    }

    static void requireForChange(Path file) throws SQLException {
        if (!mayChangeIndex(file)) {
            throw full();
        }
    }

    /** Refuses a transaction for which the space may not suffice. */
    static void requireForCommit(Path file, long bytes) throws SQLException {
        require(file, COMMIT_BYTES + 3 * bytes);
    }

    /**
     * Whether the disk is almost full. XFS creates no files in the last few hundred KiB, because it
     * allocates space for many at a time.
     */
    static boolean isDiskFull(Path file) {
        File directory = directory(file).toFile();
        // Both are 0 where the file system does not say.
        return directory.getTotalSpace() > 0
                && (directory.getUsableSpace() < COMMIT_BYTES || !hasSpace(file, COMMIT_BYTES));
    }

    private static void require(Path file, long bytes) throws SQLException {
        Path directory = directory(file);
        if (!hasSpace(file, bytes)
                && (DiskSpace.isCopyOnWrite(directory) || mayHaveSmallBlocks(directory))) {
            throw full();
        }
    }

    private static SQLException full() {
        return new SQLException(
                "no disk space for the index of SQLite's write-ahead log",
                null,
                SQLiteErrorCode.SQLITE_FULL.code);
    }

    /** Whether this much can be written beside a database; true if that is unknown. */
    static boolean hasSpace(Path file, long bytes) {
        Path directory = directory(file);
        if (hasPlenty(directory) || directory.toFile().getTotalSpace() == 0) {
            return true;
        }
        return DiskSpace.freeBytes(directory) >= bytes
                && (!DiskSpace.isCopyOnWrite(directory) || accepts(directory, bytes));
    }

    private static boolean hasPlenty(Path directory) {
        return directory.toFile().getUsableSpace() >= PLENTY_BYTES && !hidesQuota(directory);
    }

    /** Each commit asks, so the table of mounts is read only for another directory or disk. */
    private static boolean hidesQuota(Path directory) {
        long totalBytes = directory.toFile().getTotalSpace();
        Disk disk = lastDisk;
        if (disk == null
                || !disk.directory().equals(directory)
                || disk.totalBytes() != totalBytes) {
            disk = new Disk(directory, totalBytes, DiskSpace.hidesQuota(directory));
            lastDisk = disk;
        }
        return disk.hidesQuota();
    }

    /** Tries it out, because btrfs calls space free that it has promised to unwritten pages. */
    private static boolean accepts(Path directory, long bytes) {
        Path trial =
                directory.resolve(
                        ".space-" + Long.toHexString(ThreadLocalRandom.current().nextLong()));
        byte[] zeros = new byte[TRIAL_PIECE_BYTES];
        try (OutputStream out =
                Files.newOutputStream(
                        trial, StandardOpenOption.CREATE_NEW, StandardOpenOption.DELETE_ON_CLOSE)) {
            for (long left = Math.min(bytes, TRIAL_BYTES_MAX); left > 0; left -= zeros.length) {
                out.write(zeros);
            }
            return true;
        } catch (IOException e) {
            return !SystemError.isDiskFull(e);
        }
    }

    /**
     * Whether blocks may be smaller than memory pages. Java finds the file system in the table of
     * mounts, which lacks that of a chroot.
     */
    private static boolean mayHaveSmallBlocks(Path directory) {
        try {
            return Files.getFileStore(directory).getBlockSize() < MEMORY_PAGE_BYTES;
        } catch (IOException unknown) {
            return true;
        }
    }

    private static Path directory(Path file) {
        return file.toAbsolutePath().getParent();
    }
}
