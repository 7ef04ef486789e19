package org.jpmxcfs.bench.jmh;

import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalStat;
import org.jpmxcfs.materializer.sqlite.SqliteStore;

/** The counters of a benchmark at one moment. Only the difference of two has a meaning. */
final class Counts {
    private final long operationCount;
    private final Map<Cost, Long> totals = new EnumMap<>(Cost.class);

    Counts(long operationCount) {
        this.operationCount = operationCount;
    }

    Counts add(Cost cost, long amount) {
        totals.merge(cost, amount, Long::sum);
        return this;
    }

    Counts add(ChronicleJournal journal) throws IOException {
        return add(Cost.JOURNAL_BYTES, bytesBeforeLastEntry(journal))
                .add(Cost.SYNCS, journal.syncStatus().syncCount());
    }

    /** The size of the newest segment grows in large steps, so its last record is looked up. */
    private static long bytesBeforeLastEntry(ChronicleJournal journal) throws IOException {
        JournalStat stat = journal.stat();
        if (stat.lastIndex() < stat.firstIndex()) {
            return 0;
        }
        long newestBytes = stat.segments().getLast().diskBytes();
        try (JournalReader reader = journal.reader(stat.lastIndex())) {
            reader.next();
            return stat.diskBytes() - newestBytes + reader.position().offset();
        }
    }

    Counts add(SqliteStore store) throws IOException {
        return add(Cost.ROWS, store.changedRowCount());
    }

    /** The costs of one operation since an earlier moment. */
    Map<Cost, Double> perOperationSince(Counts earlier) {
        double operations = (double) (operationCount - earlier.operationCount);
        Map<Cost, Double> costs = new EnumMap<>(Cost.class);
        totals.forEach(
                (cost, total) -> costs.put(cost, (total - earlier.totals.get(cost)) / operations));
        return costs;
    }
}
