package org.jpmxcfs.log.chronicle;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jpmxcfs.log.EntryLookup;
import org.jpmxcfs.log.EntryRange;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalException.Reason;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.model.Entry;

/**
 * A journal that another process may be writing. A {@linkplain ReaderLock lock} keeps its segments
 * until the readers that follow the writer have reached the newest one. One thread.
 */
public final class ReadOnlyJournal implements EntrySource, AutoCloseable {
    private final Path directory;
    private final ReaderLock lock;
    private final Set<SegmentReader> behind = new HashSet<>(); // not at the newest segment
    private final Tail tail = new Tail();
    private SegmentTable segments;
    private long newestBytes;
    private long seenIndex;
    private RecordPosition seenAt; // of entry seenIndex; null before the first
    private long committedIndex;
    private Runnable onDamage = () -> {};

    private ReadOnlyJournal(Path directory, ReaderLock lock, SegmentTable segments) {
        this.directory = directory;
        this.lock = lock;
        this.segments = segments;
    }

    /** Whether a directory contains segments of a journal, readable or not. */
    public static boolean isIn(Path directory) throws JournalException {
        try {
            return SystemError.exists(directory) && !JournalDirectory.list(directory).isEmpty();
        } catch (IOException e) {
            throw IoErrors.failed("cannot read the journal " + directory, e);
        }
    }

    public static Path lockFile(Path directory) {
        return directory.resolve(ReaderLock.FILE);
    }

    public static ReadOnlyJournal open(Path directory) throws JournalException {
        if (!Files.isDirectory(directory)) {
            throw none(directory);
        }
        ReaderLock lock;
        try {
            lock = ReaderLock.take(directory);
        } catch (IOException e) {
            throw IoErrors.failed("cannot read the journal " + directory, e);
        }
        try {
            SegmentTable segments = SegmentTable.read(directory, new SegmentTable(List.of()));
            if (segments.isEmpty()) {
                throw none(directory);
            }
            return new ReadOnlyJournal(directory, lock, segments);
        } catch (JournalException e) {
            lock.close();
            throw e;
        }
    }

    private static JournalException none(Path directory) {
        return new JournalException(
                Reason.FOREIGN, "there is no journal in " + directory + "; check the path");
    }

    /** Calls {@code listener} whenever a later reader meets a damaged segment. */
    public ReadOnlyJournal onDamage(Runnable listener) {
        onDamage = listener;
        return this;
    }

    public UUID id() {
        return segments.newest().start().journal();
    }

    @Override
    public long firstIndex() throws JournalException {
        tail.refresh();
        return segments.firstIndex();
    }

    @Override
    public long lastIndex() throws JournalException {
        tail.refresh();
        return newestIndex();
    }

    /** Index of the last entry that is recorded as committed; 0 without a cluster. */
    public long committedIndex() throws JournalException {
        lastIndex();
        return committedIndex;
    }

    /**
     * Starts the next search for the journal's end at a committed entry, if it is still there.
     * Searching a full segment from its beginning takes more than 100 ms.
     */
    public void searchEndFrom(long index, RecordPosition position) {
        if (segments.holds(index, position)
                && position.segment() == segments.newest().start().number()) {
            seenIndex = index;
            seenAt = position;
            committedIndex = Math.max(committedIndex, index);
        }
    }

    @Override
    public boolean holds(long index, RecordPosition position) {
        return segments.holds(index, position);
    }

    /** Index of the last record in the newest segment, the only one that can still grow. */
    private long newestIndex() throws JournalException {
        Segment newest = segments.newest();
        boolean isKnown = seenAt != null && seenAt.segment() == newest.start().number();
        long last = isKnown ? seenIndex - 1 : newest.start().firstIndex() - 1;
        if (!isKnown) { // a restart of the journal takes it back
            committedIndex = Math.min(newest.start().committedIndex(), last);
        }
        try (SegmentScan scan = SegmentScan.open(newest.file(), isKnown ? seenAt.offset() : 0)) {
            for (ByteBuffer record = scan.next(); record != null; record = scan.next()) {
                committedIndex = Math.max(committedIndex, RecordCodec.committedIndex(record));
                boolean isEntry = RecordCodec.isEntry(record);
                if (RecordCodec.index(record) != last + (isEntry ? 1 : 0)) {
                    break;
                }
                if (isEntry) {
                    last++;
                    seenIndex = last;
                    seenAt = new RecordPosition(newest.start().number(), scan.recordOffset());
                }
            }
            newestBytes = scan.offset();
            return last;
        } catch (IOException e) {
            throw IoErrors.failed("cannot read " + newest.file(), e);
        }
    }

    /** The first entry of the oldest segment that may have been written to since a time. */
    public long firstIndexSince(long timeMillis) {
        return segments.firstIndexSince(timeMillis);
    }

    /** Splits the entries that it holds of a range by their segments, oldest first. */
    public List<EntryRange> segmentsOf(long firstIndex, long lastIndex) {
        List<EntryRange> ranges = new ArrayList<>();
        long first = Math.max(firstIndex, segments.firstIndex());
        while (first <= lastIndex) {
            long last = Math.min(lastIndex, segments.endAfter(first) - 1);
            ranges.add(new EntryRange(first, last));
            first = last + 1;
        }
        return ranges;
    }

    /** The entries that exist at present. */
    public EntrySource snapshot() throws JournalException {
        return snapshot(Long.MAX_VALUE);
    }

    public EntrySource snapshot(long lastIndex) throws JournalException {
        long last = Math.min(lastIndex(), lastIndex);
        return new Snapshot(segments, last, onDamage);
    }

    record Snapshot(SegmentTable segments, long lastIndex, Runnable onDamage)
            implements EntrySource, SegmentReader.Source {
        @Override
        public long firstIndex() {
            return segments.firstIndex();
        }

        @Override
        public JournalReader reader(long fromIndex, RecordPosition near) throws JournalException {
            return new SegmentReader(this, fromIndex, near);
        }

        @Override
        public boolean holds(long index, RecordPosition position) {
            return index <= lastIndex && segments.holds(index, position);
        }

        @Override
        public EntryLookup lookup() {
            return new SegmentLookup(this, segments);
        }
    }

    /** A cursor that follows the writer: after the end, it continues once an entry was appended. */
    @Override
    public JournalReader reader(long fromIndex, RecordPosition near) throws JournalException {
        // Listing the segments takes milliseconds, and the reader does it when it needs a new one.
        boolean isKnown = near != null && segments.holds(fromIndex, near);
        if (!isKnown && fromIndex < firstIndex()) {
            throw new IllegalArgumentException(
                    "the journal has no entry "
                            + fromIndex
                            + "; its first entry is "
                            + firstIndex());
        }
        return new SegmentReader(tail, fromIndex, near);
    }

    @Override
    public Entry entry(long index, RecordPosition position) throws JournalException {
        return new Snapshot(segments, Long.MAX_VALUE, onDamage).entry(index, position);
    }

    @Override
    public EntryLookup lookup() {
        return new SegmentLookup(this, segments);
    }

    public JournalStat stat() throws JournalException {
        long last = lastIndex();
        return JournalStat.of(directory, segments, Segment::compressedBytes, newestBytes, last);
    }

    /** Whether it had entries before its first one, which were dropped. */
    public boolean hasDroppedEntries() {
        return segments.hasDroppedEntries();
    }

    /** Lets the writer delete segments from now on. Reading an entry of those then fails. */
    public void unlock() {
        lock.close();
    }

    @Override
    public void close() {
        lock.close();
    }

    private final class Tail implements SegmentReader.Source {
        @Override
        public SegmentTable segments() {
            return segments;
        }

        @Override
        public long lastIndex() {
            return Long.MAX_VALUE;
        }

        @Override
        public Runnable onDamage() {
            return onDamage;
        }

        @Override
        public boolean refresh() throws JournalException {
            SegmentTable table = SegmentTable.read(directory, segments);
            if (table.isEmpty() || table.newest().equals(segments.newest())) {
                return false;
            }
            segments = table;
            return true;
        }

        @Override
        public Segment pin(SegmentReader reader, long index) {
            Segment segment = segments.holding(index);
            if (segment.equals(segments.newest())) {
                behind.remove(reader);
            } else {
                behind.add(reader);
            }
            if (behind.isEmpty()) {
                lock.close();
            }
            return segment;
        }

        @Override
        public void release(SegmentReader reader, long lastIndex, RecordPosition position) {
            behind.remove(reader);
        }
    }
}
