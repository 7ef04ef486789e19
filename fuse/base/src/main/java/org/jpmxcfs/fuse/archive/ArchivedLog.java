package org.jpmxcfs.fuse.archive;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.log.EntryRange;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.history.ArchivedEntries;
import org.jpmxcfs.materializer.history.Archiver;
import org.jpmxcfs.materializer.views.LogLine;

/**
 * The lines of the cluster log that an archive has of a range of entries. A gap of the archive
 * becomes a line with {@link LogLine#GAP_TAG}. One thread.
 */
public record ArchivedLog(OpenArchive archive, long firstIndex, long lastIndex) {
    /** It concerns all nodes. */
    private static final LogMessage GAP =
            LogLine.gap("-", "lines may be missing here: the history has a gap");

    /** The records to read for the lines since a time, split by their segments, oldest first. */
    public List<EntryRange> segmentsSince(long timeMillis) throws JournalException {
        if (firstIndex > lastIndex) {
            return List.of();
        }
        long first =
                Math.max(
                        archive.entries().firstRecordFrom(firstIndex),
                        archive.records().firstIndexSince(timeMillis));
        // A gap that begins in the range shows in the second record of the next entry's skip.
        long last = archive.entries().firstRecordFrom(lastIndex + 1) + 1;
        return archive.records().segmentsOf(first, Math.min(last, archive.records().lastIndex()));
    }

    /** The lines in some records, oldest first. */
    public List<LogLine> linesOf(EntryRange records) throws JournalException {
        List<LogLine> lines = new ArrayList<>();
        boolean isLost = false;
        try (JournalReader reader = archive.records().reader(records.first())) {
            for (Entry record = reader.next();
                    record != null && record.index() <= records.last();
                    record = reader.next()) {
                Optional<Entry> kept = ArchivedEntries.entryIn(record);
                boolean isGap =
                        record.mutation() instanceof Transfer.Begun begun && Archiver.isGap(begun);
                if (isGap || (ArchivedEntries.isPadding(record) && !isLost)) {
                    lines.add(gapAt(record));
                } else if (record.mutation() instanceof LogMessage message
                        && kept.orElseThrow().index() <= lastIndex) {
                    lines.add(LogLine.of(0, kept.get(), message));
                }
                isLost = ArchivedEntries.isPadding(record);
            }
        }
        return lines;
    }

    private LogLine gapAt(Entry record) throws JournalException {
        long index = Math.min(lastIndex, archive.entries().firstIndexFrom(record.index()));
        Entry end = ArchivedEntries.isPadding(record) ? archive.entries().entry(index, null) : null;
        long timeMillis = (end == null ? record : end).timeMillis(); // padding has no time
        return gapAt(index, timeMillis);
    }

    /** The line that stands for those of a gap in the history. */
    public static LogLine gapAt(long index, long timeMillis) {
        return LogLine.of(0, new Entry(index, 0, 0, 0, timeMillis, GAP), GAP);
    }
}
