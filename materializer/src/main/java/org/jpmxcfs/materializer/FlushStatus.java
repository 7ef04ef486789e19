package org.jpmxcfs.materializer;

import java.util.Optional;

/**
 * How far the database is behind the journal, as of one moment.
 *
 * @param flushedIndex index of the last entry that the database holds; never above the applied one
 * @param lagMillis age of the oldest change that is not in the database; 0 when all are
 * @param isWhole whether {@code config.db} alone holds all that readers see
 * @param writtenBytes bytes written to the database and its write-ahead log since the start
 * @param lastError why the last attempt failed; empty once one has succeeded again
 */
public record FlushStatus(
        long flushedIndex,
        long pendingBytes,
        long lagMillis,
        long flushCount,
        long failureCount,
        boolean isWhole,
        long writtenBytes,
        Optional<String> lastError) {}
