package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.log.util.DiskSpace;
import org.jpmxcfs.log.util.FileTree;

/**
 * The free space of a node's disk. Three marks apply, from the highest to the lowest:
 *
 * <ol>
 *   <li>Below {@link #reserveBytes}, the journal gives up what the archive leaves out. A temporary
 *       view leaves that much free.
 *   <li>The view and the index stop growing halfway between the two other marks.
 *   <li>When the disk {@linkplain #isFull is full}, changes wait while the view is deleted.
 * </ol>
 *
 * @param usableBytes what any user can still write
 * @param freeBytes what the node can still write, which is more for root on ext4
 * @param databaseBytes the size of {@code config.db}, and so about that of a new base
 * @param foreignBytes what the node leaves to pmxcfs
 */
public record DiskLimits(
        long totalBytes, long usableBytes, long freeBytes, long databaseBytes, long foreignBytes) {
    /** An observer records nothing while less is free, and leaves the rest to pmxcfs. */
    public static final long LEFT_TO_PMXCFS_BYTES = 128L << 20;

    /** Enough for the changes in flight, and for a transaction of the database. */
    private static final long WORKING_BYTES = 8L << 20;

    /** See {@link #ownBytes}. */
    private static final long OBSERVER_FLOOR_BYTES = 32L << 20;

    private static final long RESERVE_BYTES_MAX = 512L << 20;
    private static final int RESERVE_PART = 10;

    /** Stands for the size of a file system that reports none. */
    private static final long UNLIMITED_BYTES = 1L << 60;

    /** Measures the disk of the journal. */
    public static DiskLimits of(DataDirectory data) {
        return of(data, data.journal());
    }

    /** Measures the disk of a directory that holds a part of the history. */
    public static DiskLimits of(DataDirectory data, Path directory) {
        boolean isObserver = Files.exists(data.observerMark());
        long usableBytes = directory.toFile().getUsableSpace();
        long freeBytes = isObserver ? usableBytes : DiskSpace.freeBytes(directory);
        long totalBytes = directory.toFile().getTotalSpace();
        long databaseBytes = data.database().toFile().length();
        if (totalBytes == 0) { // also a directory that was moved, which must not cost the history
            return new DiskLimits(
                    UNLIMITED_BYTES, UNLIMITED_BYTES, UNLIMITED_BYTES, databaseBytes, 0);
        }
        return new DiskLimits(
                totalBytes,
                usableBytes,
                freeBytes,
                databaseBytes,
                isObserver ? LEFT_TO_PMXCFS_BYTES : 0);
    }

    /** Records whether the node is an observer, for all processes that write its history. */
    public static void setObserver(DataDirectory data, boolean isObserver) throws IOException {
        if (!isObserver) {
            Files.deleteIfExists(data.observerMark());
        } else if (Files.notExists(data.observerMark())) {
            Files.createFile(data.observerMark(), FileTree.OWNER_FILE);
        }
    }

    /** Whether the disk is certainly not {@linkplain #isLow low}; needs only two system calls. */
    public static boolean hasPlenty(DataDirectory data) {
        return data.journal().toFile().getUsableSpace()
                >= RESERVE_BYTES_MAX + 3 * data.database().toFile().length();
    }

    /** Whether other programs have less than the {@linkplain #reserveBytes reserve}. */
    public boolean isLow() {
        return usableBytes < reserveBytes();
    }

    /** What is lacking to a quarter more than the reserve, which a low disk is brought back to. */
    public long lackingBytes() {
        return Math.max(0, reserveBytes() + reserveBytes() / 4 - usableBytes);
    }

    public boolean isFull() {
        return freeBytes < fullBytes();
    }

    /** Whether other programs have so little space that none is kept for other nodes. */
    public boolean isNearlyFull() {
        return usableBytes < fullBytes() + databaseBytes;
    }

    public boolean isOfObserver() {
        return foreignBytes > 0;
    }

    private long fullBytes() {
        return foreignBytes + WORKING_BYTES + databaseBytes;
    }

    /** What is free beyond a {@linkplain #isFull full} disk; smaller figures are not exact. */
    public long spareBytes() {
        return Math.max(0, freeBytes - fullBytes());
    }

    /**
     * What stays free for other programs: a tenth of the disk, 512 MiB at most. It is more if
     * advancing the base needs more, which writes two copies of it.
     */
    public long reserveBytes() {
        long advancingBytes = fullBytes() + WORKING_BYTES + 2 * databaseBytes;
        return Math.max(advancingBytes, Math.min(RESERVE_BYTES_MAX, totalBytes / RESERVE_PART));
    }

    /** How much the view or the index may still write; 0 for nothing. */
    public long derivedBytesMax() {
        return Math.max(0, freeBytes - (reserveBytes() + fullBytes()) / 2);
    }

    /**
     * What archive and base may take for a while, to free more. An observer leaves pmxcfs enough to
     * write its whole database.
     */
    public long ownBytes() {
        return isOfObserver()
                ? Math.max(0, freeBytes - OBSERVER_FLOOR_BYTES - databaseBytes)
                : freeBytes;
    }

    /** Whether the two copies fit that a replay into a base writes. */
    public boolean hasSpaceToAdvanceBase() {
        return ownBytes() > replayBytes();
    }

    /** Whether a limit can be applied to the archive, whose first tree is advanced like a base. */
    public boolean hasSpaceToTrimArchive() {
        return freeBytes > replayBytes();
    }

    private long replayBytes() {
        return 2 * databaseBytes + WORKING_BYTES;
    }

    /** Whether a copy of the database fits without filling the disk for other programs. */
    public boolean hasSpaceForBase() {
        return ownBytes() > databaseBytes + WORKING_BYTES / 8;
    }
}
