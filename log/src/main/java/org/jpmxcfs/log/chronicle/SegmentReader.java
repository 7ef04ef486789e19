package org.jpmxcfs.log.chronicle;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jpmxcfs.log.FileIdentity;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalException.Reason;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.MalformedException;

/**
 * A cursor over the entries in the segments of a journal, which may grow meanwhile. It verifies
 * every record. If entries that it has returned are truncated, it goes back and returns the new
 * entries at those indexes. One thread.
 */
final class SegmentReader implements JournalReader {
    interface Source {
        SegmentTable segments();

        /** Index of the last entry that may be read; the largest long if only the files show it. */
        long lastIndex();

        /** Looks for new segments; returns whether there are any. */
        default boolean refresh() throws JournalException {
            return false;
        }

        /** Returns the segment that holds an entry, and keeps it until the next call. */
        default Segment pin(SegmentReader reader, long index) throws JournalException {
            return segments().holding(index);
        }

        /** Ends the pin. The entry that was returned last is at this position. */
        default void release(SegmentReader reader, long lastIndex, RecordPosition position) {}

        /** Runs before a reader fails on a damaged segment. */
        Runnable onDamage();
    }

    private final Source source;
    private RecordPosition near; // null once it was used
    private SegmentTable table;
    private Segment segment; // null before the first
    private FileIdentity file; // of the segment
    private SegmentScan scan; // null while no segment is open
    private long segmentEnd; // index after the last valid entry of the segment
    private long nextIndex;

    SegmentReader(Source source, long fromIndex, RecordPosition near) throws JournalException {
        this.source = source;
        this.near = near;
        this.nextIndex = fromIndex;
        this.table = source.segments();
        source.pin(this, fromIndex);
    }

    @Override
    public Entry next() throws JournalException {
        try {
            while (true) {
                adopt(source.segments());
                if (nextIndex > source.lastIndex()) {
                    return null;
                }
                ByteBuffer record = find();
                if (record != null) {
                    nextIndex++;
                    return RecordCodec.decodeEntry(record);
                } else if (source.segments() == table && !isContinued()) {
                    return atEnd();
                }
            }
        } catch (MalformedException e) {
            throw damaged("holds a record that cannot be read: " + e.getMessage());
        } catch (JournalException e) {
            throw e; // also before there is a segment
        } catch (IOException e) {
            throw IoErrors.failed("cannot read " + segment.file(), e);
        }
    }

    /** Switches to a newer table. Its segments may have truncated entries that were returned. */
    private void adopt(SegmentTable current) throws JournalException {
        if (current == table) {
            return;
        }
        long number = table.newest().start().number();
        long rewound = current.rewound(nextIndex, number);
        if (current.restartNumber() > number || rewound < current.firstIndex()) {
            throw dropped(nextIndex);
        }
        if (rewound != nextIndex) {
            nextIndex = rewound;
            closeSegment();
        }
        // Where the segment ends may have changed with the table.
        segmentEnd = scan == null ? 0 : current.endOf(segment);
        table = current;
    }

    private ByteBuffer find() throws IOException {
        if (scan == null || nextIndex >= segmentEnd) {
            open();
        }
        ByteBuffer record = nextRecord();
        while (record != null && !RecordCodec.isNewer(record)) {
            long index = RecordCodec.index(record);
            if (index > nextIndex) {
                throw damaged("skips ahead to entry " + index);
            }
            if (index == nextIndex && RecordCodec.isEntry(record)) {
                return record;
            }
            record = nextRecord();
        }
        return null;
    }

    /** Damage that precedes the wanted entry does not matter. */
    private ByteBuffer nextRecord() throws IOException {
        ByteBuffer record = scan.next();
        return record == null && !mayEndHere() && scan.skipDamage() ? scan.next() : record;
    }

    /** Whether nothing says that the next entry exists. */
    private boolean mayEndHere() {
        return source.lastIndex() == Long.MAX_VALUE && segmentEnd == Long.MAX_VALUE;
    }

    private void open() throws IOException {
        closeSegment();
        segment = source.pin(this, nextIndex);
        segmentEnd = table.endOf(segment);
        file = FileIdentity.of(segment.file());
        boolean isNear = near != null && near.segment() == segment.start().number();
        scan =
                isNear
                        ? SegmentScan.open(segment.file(), near.offset())
                        : SegmentScan.openBefore(segment.file(), nextIndex);
        near = null;
    }

    private boolean isContinued() throws IOException {
        // A writer marks the end of a segment before it begins the next one. A repair may have
        // replaced the file.
        return (scan.isClosed() || !file.isInPlace()) && source.refresh();
    }

    private Entry atEnd() throws IOException {
        if (!mayEndHere() && scan.isClosed() && table.lacksSegmentAfter(segment)) {
            source.onDamage().run();
            throw segment.lacksSuccessor(nextIndex, table.holding(segmentEnd));
        }
        if (!mayEndHere() || scan.isBroken()) {
            throw segment.exists() ? damaged("is damaged or incomplete") : dropped(nextIndex);
        }
        return null;
    }

    private JournalException damaged(String how) {
        source.onDamage().run();
        return segment.damaged(how, nextIndex);
    }

    @Override
    public RecordPosition position() {
        return scan == null
                ? null
                : new RecordPosition(segment.start().number(), scan.recordOffset());
    }

    static JournalException dropped(long index) {
        return new JournalException(
                Reason.DAMAGED,
                "entry "
                        + index
                        + " is no longer in the journal, because old entries were deleted; start from a later entry");
    }

    private void closeSegment() {
        if (scan != null) {
            scan.close();
            scan = null;
        }
    }

    @Override
    public void close() {
        source.release(this, nextIndex - 1, position());
        closeSegment();
    }
}
