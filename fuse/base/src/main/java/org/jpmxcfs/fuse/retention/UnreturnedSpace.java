package org.jpmxcfs.fuse.retention;

import org.jpmxcfs.fuse.data.DiskLimits;

/**
 * The space of deleted segments that has not become free: copy-on-write frees it seconds later, or
 * with the last snapshot that holds it. It counts as free. Otherwise one shortage would cause
 * deletion after deletion, until no history is left.
 */
final class UnreturnedSpace {
    private long bytes;
    private long lastJournalBytes;
    private long lastFreeBytes;

    DiskLimits addTo(DiskLimits disk, long journalBytes) {
        long deleted = lastJournalBytes - journalBytes;
        long missing = deleted - (disk.freeBytes() - lastFreeBytes);
        boolean isShort = disk.freeBytes() < Math.max(disk.reserveBytes(), disk.tenthBytes());
        // Other programs have taken what is missing beyond the deleted bytes.
        bytes = isShort ? Math.max(0, bytes + Math.min(missing, Math.max(0, deleted))) : 0;
        lastJournalBytes = journalBytes;
        lastFreeBytes = disk.freeBytes();
        return disk.plusFree(bytes);
    }
}
