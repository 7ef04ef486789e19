package org.jpmxcfs.log.chronicle;

import java.util.Optional;

/**
 * How far the journal is on stable storage.
 *
 * @param oldestUnsyncedMillis how long the oldest entry that is not there has waited; 0 for none
 * @param longestWaitMillis the longest that an entry has waited since the start, but for those that
 *     may wait longer
 * @param writtenBytes what the journal has put on the disk since the start, in whole pages
 * @param failure why changes are refused: the disk has failed, or no segment could begin yet
 */
public record SyncStatus(
        long syncedIndex,
        long oldestUnsyncedMillis,
        long longestWaitMillis,
        long syncCount,
        long writtenBytes,
        Optional<String> failure) {}
