package org.jpmxcfs.materializer.history;

import java.nio.file.Path;

/** Gives the tests of other packages an index with checkpoints after few entries. */
public final class SmallIndexer {
    private static final int PART_ENTRIES_MIN = 12;
    private static final int FREQUENT_CHANGES_MIN = 4;
    private static final int FILE_BYTES_MAX = 4096;

    private SmallIndexer() {}

    public static HistoryIndexer of(Path journal, Path base) {
        return new HistoryIndexer(
                journal, base, PART_ENTRIES_MIN, FREQUENT_CHANGES_MIN, FILE_BYTES_MAX);
    }
}
