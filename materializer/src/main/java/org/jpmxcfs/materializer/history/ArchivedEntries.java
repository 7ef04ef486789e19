package org.jpmxcfs.materializer.history;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.chronicle.JournalStat;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.tree.Tree;

/**
 * The entries of an archive, under the indexes that they had in the journal. Unlike those of other
 * sources, their indexes are not consecutive: a reader starts at the next entry that was kept.
 *
 * <p>An archive is an ordinary journal, whose entries are called <i>records</i> here. The record of
 * a kept entry has the entry's index as its term. The records of a {@link Skip} precede it and have
 * the term 0: a write to the root with the header, and then the parts. One thread.
 */
public final class ArchivedEntries implements EntrySource {
    private static final long SKIP_TERM = 0;
    private static final Location ROOT = Location.of("");

    /** The offset of a position has the number of its record above these bits. */
    private static final int OFFSET_BITS = 28;

    private final EntrySource records;
    private final long[] segmentStarts; // numbers of records
    private final long firstIndex;
    private final long lastIndex;

    /**
     * Reads the range of an archive.
     *
     * @param records a snapshot of the archive's journal
     * @param baseIndex the last entry of the state that the archive begins with
     */
    public ArchivedEntries(EntrySource records, JournalStat segments, long baseIndex)
            throws JournalException {
        this.records = records;
        long firstRecord = records.firstIndex();
        long lastRecord = records.lastIndex();
        segmentStarts =
                segments.segments().stream()
                        .mapToLong(JournalStat.SegmentStat::firstIndex)
                        .filter(first -> first >= firstRecord && first <= lastRecord)
                        .sorted()
                        .toArray();
        try (Reader reader = new Reader(firstRecord, null, 0)) {
            Entry first = reader.next();
            firstIndex = first == null ? baseIndex + 1 : reader.precedingIndex(first) + 1;
        }
        lastIndex = Math.max(baseIndex, newestIndex());
    }

    /** A crash may have left the records of a skip without their entry. */
    private long newestIndex() throws JournalException {
        long end = records.lastIndex();
        for (long count = 1; end >= records.firstIndex(); count *= 2) {
            long start = Math.max(records.firstIndex(), end - count + 1);
            long newest = SKIP_TERM;
            try (JournalReader reader = records.reader(start)) {
                for (long number = start; number <= end; number++) {
                    newest = Math.max(newest, reader.next().term());
                }
            }
            if (newest != SKIP_TERM) {
                return newest;
            }
            end = start - 1;
        }
        return 0;
    }

    // --- records --------------------------------------------------------------------------------

    /** The record with this number for a kept entry. */
    static Entry recordOf(long number, Entry entry) {
        return renumbered(entry, number, entry.index());
    }

    /** The records of a skip, numbered from {@code number} on. */
    static List<Entry> recordsOf(long number, Skip skip, long timeMillis) {
        List<Mutation> mutations = new ArrayList<>();
        mutations.add(new Mutation.Write(ROOT, 0, skip.header()));
        mutations.addAll(skip.parts());
        List<Entry> all = new ArrayList<>();
        for (Mutation mutation : mutations) {
            all.add(new Entry(number + all.size(), SKIP_TERM, 0, 0, timeMillis, mutation));
        }
        return all;
    }

    /** The kept entry in a record; empty if the record belongs to a skip. */
    public static Optional<Entry> entryIn(Entry record) {
        return record.term() == SKIP_TERM
                ? Optional.empty()
                : Optional.of(renumbered(record, record.term(), 0));
    }

    private static Entry renumbered(Entry entry, long index, long term) {
        return new Entry(
                index,
                term,
                entry.origin(),
                entry.requestId(),
                entry.timeMillis(),
                entry.by(),
                entry.mutation());
    }

    /** The number of the first record that is needed to read the entries from an index on. */
    public long firstRecordFrom(long index) throws JournalException {
        try (Reader reader = reader(index, null)) {
            return reader.next() == null ? records.lastIndex() + 1 : numberOf(reader.position());
        }
    }

    /** The first entry in a record or after it; {@code lastIndex() + 1} if there is none. */
    public long firstIndexFrom(long record) throws JournalException {
        try (Reader reader = new Reader(record, null, 0)) {
            Entry first = reader.next();
            return first == null ? lastIndex + 1 : first.index();
        }
    }

    private static long numberOf(RecordPosition position) {
        return position.offset() >>> OFFSET_BITS;
    }

    private static RecordPosition inSegment(RecordPosition position) {
        return new RecordPosition(
                position.segment(), position.offset() & ((1L << OFFSET_BITS) - 1));
    }

    // --- entries --------------------------------------------------------------------------------

    /** The first index that the archive covers, by an entry or a skip. */
    @Override
    public long firstIndex() {
        return firstIndex;
    }

    @Override
    public long lastIndex() {
        return lastIndex;
    }

    @Override
    public boolean holds(long index, RecordPosition position) {
        return index <= lastIndex && records.holds(numberOf(position), inSegment(position));
    }

    @Override
    public Reader reader(long fromIndex, RecordPosition near) throws JournalException {
        return near != null && records.holds(numberOf(near), inSegment(near))
                ? new Reader(numberOf(near), inSegment(near), fromIndex)
                : new Reader(segmentBefore(fromIndex), null, fromIndex);
    }

    /** The first record of the newest segment that begins with an earlier entry. */
    private long segmentBefore(long index) throws JournalException {
        long found = records.firstIndex();
        int low = 1;
        int high = index <= firstIndex ? 0 : segmentStarts.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (firstIndexFrom(segmentStarts[middle]) < index) {
                found = segmentStarts[middle];
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return found;
    }

    /** A cursor over the kept entries. A {@link Replayer} also applies their skips. */
    public final class Reader implements JournalReader {
        private final JournalReader source;
        private final long fromIndex;
        private RecordPosition position; // of the first record of the entry that was read last
        private byte[] header; // of that entry's skip; null if it has none
        private List<Transfer> parts = List.of();
        private boolean isTreeThin;

        private Reader(long record, RecordPosition near, long fromIndex) throws JournalException {
            this.source = records.reader(record, near);
            this.fromIndex = fromIndex;
        }

        @Override
        public Entry next() throws JournalException {
            header = null;
            for (Entry record = source.next(); record != null; record = source.next()) {
                if (record.term() == SKIP_TERM) {
                    addToSkip(record);
                } else if (record.term() < fromIndex) {
                    header = null;
                } else {
                    position = header == null ? positionOf(record) : position;
                    return renumbered(record, record.term(), 0);
                }
            }
            return null;
        }

        private void addToSkip(Entry record) {
            if (record.mutation() instanceof Mutation.Write write) {
                header = write.data();
                parts = new ArrayList<>();
                position = positionOf(record);
            } else if (header != null && record.mutation() instanceof Transfer part) {
                parts.add(part);
            }
        }

        private RecordPosition positionOf(Entry record) {
            RecordPosition at = source.position();
            return new RecordPosition(at.segment(), (record.index() << OFFSET_BITS) | at.offset());
        }

        @Override
        public RecordPosition position() {
            return position;
        }

        /** The entry that the archive has before the one that was read last. */
        private long precedingIndex(Entry last) {
            return header == null ? last.index() - 1 : Skip.of(header, parts).afterIndex();
        }

        /** Brings a tree to the state before the entry that was read last. */
        void prepare(Tree tree, Entry last) throws IOException {
            Skip skip = header == null ? null : Skip.of(header, parts);
            if (tree.appliedIndex() < (skip == null ? last.index() - 1 : skip.afterIndex())) {
                throw new JournalException(
                        JournalException.Reason.DAMAGED,
                        "the archive lacks entries before %d; run 'jpmxcfs journal verify'"
                                .formatted(last.index()));
            }
            if (skip != null) {
                skip.applyTo(tree, last.index() - 1, isTreeThin);
                isTreeThin = parts.isEmpty();
            }
            isTreeThin &= !(last.mutation() instanceof Transfer);
        }

        @Override
        public void close() {
            source.close();
        }
    }
}
