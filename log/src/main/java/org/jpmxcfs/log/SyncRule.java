package org.jpmxcfs.log;

/** Decides how long appended entries may wait for their sync. Called while others append. */
@FunctionalInterface
public interface SyncRule {
    enum SyncDelay {
        /** No delay beyond that of every entry. */
        NONE,
        /** For the sync window that the user has set, if any. */
        WINDOW,
        /** The time after which the kernel writes a changed file back: 30 s. */
        KERNEL
    }

    SyncRule NONE = (syncedIndex, lastIndex) -> SyncDelay.NONE;

    /** How long entries after {@code syncedIndex} may wait, counted from the first of them. */
    SyncDelay delay(long syncedIndex, long lastIndex);
}
