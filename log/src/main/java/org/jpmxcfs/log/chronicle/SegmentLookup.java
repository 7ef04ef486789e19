package org.jpmxcfs.log.chronicle;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jpmxcfs.log.EntryLookup;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.MalformedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads single entries by their recorded positions, and keeps the current segment open between
 * calls. Opening a reader for each entry would search the blocks of a compressed segment every
 * time.
 *
 * <p>A position is only a hint. The record found there is returned only if it is intact and has the
 * requested index; otherwise the entry is read through the {@link EntrySource}. At most one segment
 * is open at a time.
 *
 * <p>This class is not thread-safe.
 */
final class SegmentLookup implements EntryLookup {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentLookup.class);

    private final EntrySource entries;
    private final SegmentTable segments;
    private final RecordCodec codec = new RecordCodec();
    private SegmentBytes bytes; // null while no segment is open

    /** The number of the segment that {@link #bytes} reads. */
    private long openNumber;

    SegmentLookup(EntrySource entries, SegmentTable segments) {
        this.entries = entries;
        this.segments = segments;
    }

    @Override
    public Entry entry(long index, RecordPosition position) throws JournalException {
        try {
            if (position != null
                    && entries.holds(index, position)
                    && segments.holds(index, position)) {
                open(segments.holding(index));
                ByteBuffer record = documentAt(position.offset());
                if (!codec.isIntact(record) && GunzippedSegment.mayBeCoded(record)) {
                    bytes = GunzippedSegment.decoding(bytes);
                    record = documentAt(position.offset());
                }
                if (codec.isIntact(record)
                        && RecordCodec.isEntry(record)
                        && !RecordCodec.isNewer(record)
                        && RecordCodec.index(record) == index) {
                    return RecordCodec.decodeEntry(record);
                }
            }
        } catch (IOException | MalformedException e) {
            LOG.debug(
                    "entry {} was not found at its recorded position in the journal; searching the segment instead",
                    index,
                    e);
        }
        return entries.entry(index, position); // a reader finds it, or describes the damage
    }

    private void open(Segment segment) throws IOException {
        if (bytes == null || openNumber != segment.start().number()) {
            close();
            bytes = SegmentBytes.open(segment.file());
            openNumber = segment.start().number();
        }
    }

    private ByteBuffer documentAt(long offset) throws IOException {
        int length = SegmentScan.lengthOf(read(offset, Integer.BYTES).getInt());
        return read(offset + Integer.BYTES, Math.min(length, RecordCodec.RECORD_BYTES_MAX));
    }

    private ByteBuffer read(long offset, int length) throws IOException {
        ByteBuffer target = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        if (!CompressedSegment.fill(bytes, target, offset)) {
            throw new EOFException();
        }
        return target.flip();
    }

    @Override
    public void close() {
        try {
            if (bytes != null) {
                bytes.close();
            }
        } catch (IOException e) {
            LOG.debug("cannot close a journal segment after reading it", e);
        }
        bytes = null;
    }
}
