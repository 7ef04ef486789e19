package org.jpmxcfs.materializer.history;

import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.log.model.Entry;

/** What the tests of the repair need of this package's own members. */
public final class HistoryInternals {
    private HistoryInternals() {}

    /** An indexer that stores a state every few hundred entries. */
    public static HistoryIndexer eagerIndexer(Path directory, Path baseFile) {
        return new HistoryIndexer(directory, baseFile, 200, 20, 1 << 20);
    }

    /** Whether a replay of these entries would find half a bridge. */
    public static boolean hasTear(List<Entry> entries) {
        return entries.stream().anyMatch(new Bridge.TearSearch()::findsTearWith);
    }
}
