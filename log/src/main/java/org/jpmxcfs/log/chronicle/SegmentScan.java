package org.jpmxcfs.log.chronicle;

import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Optional;
import org.jpmxcfs.log.chronicle.plain.PlainAppender;

/**
 * Walks the documents of a queue file with plain reads, trusting nothing in it: Chronicle itself
 * has no checksums, and does not detect records after a hole. The file may grow meanwhile.
 *
 * <p>The form of the file: documents one after the other, each a little-endian word and its bytes,
 * filled up to a multiple of 4. The word holds the length in its low 30 bits, bit 30 for
 * Chronicle's own documents, bit 31 while a document is being written; both bits with length 0
 * close the file.
 */
final class SegmentScan implements AutoCloseable {
    @FunctionalInterface
    interface Visitor {
        /** Returns false to stop the walk. */
        boolean record(long offset, ByteBuffer bytes);
    }

    enum End {
        /** At the mark that closes a file, with nothing after it. */
        CLOSED,
        /** At unused space, with nothing after it. */
        OPEN,
        /** In a write that was not finished, with nothing after it. */
        TORN,
        /** At a record that is not intact. */
        BROKEN,
        /** At a position that ends the file, but with intact records after it. */
        HOLE,
        /** At or before a block that the disk cannot read. */
        BAD_BLOCK,
        /** The visitor had seen enough. */
        STOPPED
    }

    private static final int WORD_BYTES = 4;
    private static final int REREADS = 2;
    private static final int LENGTH_MASK = 0x3FFF_FFFF;
    private static final int META = 0x4000_0000;
    private static final int WRITING = 0x8000_0000;
    static final int CLOSE = 0xC000_0000;

    /** Enough for Chronicle's own documents and the first record. */
    private static final int FIRST_READ_BYTES = 64 << 10;

    private static final int READ_BYTES_MAX = 256 << 10;

    /** Read first from a known position, and at the end, where readers look again and again. */
    private static final int SMALL_READ_BYTES = 4 << 10;

    private final RecordCodec codec = new RecordCodec();
    private SegmentBytes bytes;
    private boolean hasTriedDecoding;
    private ByteBuffer window = ByteBuffer.allocate(0);
    private long windowAt;
    private int readBytes; // of the next read
    private long offset;
    private boolean isAtFileEnd; // when it was read last; it may have grown since
    private long recordOffset; // of the document of the last record
    private long recordEnd; // the offset without the documents of Chronicle that follow the record

    private SegmentScan(SegmentBytes bytes, long offset) {
        this.bytes = bytes;
        this.offset = offset;
        this.recordEnd = offset;
        this.readBytes = offset == 0 ? FIRST_READ_BYTES : SMALL_READ_BYTES;
    }

    /** How a scan ended, and the newest index after a hole; the smallest long for none. */
    record Found(End end, long offset, long newestIndexAfter) {
        Optional<Damage.Kind> damage() {
            return switch (end) {
                case BROKEN -> Optional.of(Damage.Kind.CHECKSUM);
                case HOLE -> Optional.of(Damage.Kind.HOLE);
                case BAD_BLOCK -> Optional.of(Damage.Kind.BAD_BLOCK);
                case CLOSED, OPEN, TORN, STOPPED -> Optional.empty();
            };
        }
    }

    /** How a segment begins. The start is null if the first record is another or missing. */
    record First(Found found, boolean isNewer, SegmentStart start) {
        static First of(SegmentStart start) {
            return new First(new Found(End.STOPPED, 0, Long.MIN_VALUE), false, start);
        }

        /** Whether there is no intact record, neither at the beginning nor after it. */
        boolean isNothing() {
            return found.end() != End.STOPPED && found.newestIndexAfter() == Long.MIN_VALUE;
        }

        /** Whether the whole file could be read, and is no segment. */
        boolean isForeign() {
            return isNothing() && found.end() != End.BAD_BLOCK;
        }

        /** Why there is no start. */
        Damage.Kind damage() {
            return found.end() == End.BAD_BLOCK ? Damage.Kind.BAD_BLOCK : Damage.Kind.CHECKSUM;
        }

        /** Whether a writer may have ended before it finished the first record. */
        boolean isUnfinished() {
            return isNothing() && found.damage().isEmpty();
        }
    }

    /** Reads the first record of {@code file}, which need not be intact. */
    static First first(Path file) throws IOException {
        try (SegmentScan scan = open(file, 0)) {
            ByteBuffer record = scan.next();
            if (record == null) {
                Found found = scan.end();
                // Chronicle's header precedes the first record, and is not needed to read it.
                record = scan.skipDamage() ? scan.next() : null;
                if (record == null || RecordCodec.kind(record) != RecordCodec.STARTED) {
                    return new First(found, false, null);
                }
            }
            boolean isNewer = RecordCodec.isNewer(record);
            return new First(
                    scan.stopped(), isNewer, isNewer ? null : RecordCodec.decodeStart(record));
        }
    }

    /** Opens a file from {@code offset} on, where a document begins. */
    static SegmentScan open(Path file, long offset) throws IOException {
        return new SegmentScan(SegmentBytes.open(file), offset);
    }

    /** Whether a segment is compressed, or its last bytes are the closing mark. */
    static boolean looksClosed(Path file) throws IOException {
        if (JournalDirectory.isCompressed(file)) {
            return true;
        }
        try (SegmentScan scan = open(file, Math.max(0, file.toFile().length() - WORD_BYTES))) {
            return scan.isClosed();
        }
    }

    /** Opens the file that Chronicle wrote, even if there is a compressed one. */
    static SegmentScan openUncompressed(Path file) throws IOException {
        return JournalDirectory.isGzipped(file)
                ? open(file, 0)
                : new SegmentScan(PlainSegment.open(file), 0);
    }

    static SegmentScan openBefore(Path file, long index) throws IOException {
        SegmentBytes bytes = SegmentBytes.open(file);
        try {
            return new SegmentScan(bytes, bytes.documentBefore(index));
        } catch (IOException e) {
            bytes.close();
            throw e;
        }
    }

    /** The next intact record, valid until the next call; null if there is none for now. */
    ByteBuffer next() throws IOException {
        ByteBuffer record = loaded();
        // The window may be older than the record, and the next one may be read while the record is
        // written. The writer completes a record with its first word, so the bytes that are read
        // after that word are whole.
        for (int i = 0; record == null && i < REREADS; i++) {
            VarHandle.acquireFence();
            window.limit(0);
            readBytes = SMALL_READ_BYTES;
            record = loaded();
        }
        return record;
    }

    private ByteBuffer loaded() throws IOException {
        isAtFileEnd = false;
        while (load(offset, WORD_BYTES)) {
            int word = wordAt(offset);
            int length = word & LENGTH_MASK;
            if (!isComplete(word)
                    || length > RecordCodec.RECORD_BYTES_MAX
                    || !load(offset, WORD_BYTES + length)) {
                return null;
            }
            boolean isRecord = (word & META) == 0;
            ByteBuffer record = at(offset + WORD_BYTES, length);
            if (isRecord && !codec.isIntact(record)) {
                if (!hasTriedDecoding && GunzippedSegment.mayBeCoded(record)) {
                    hasTriedDecoding = true;
                    bytes = GunzippedSegment.decoding(bytes);
                    window.limit(0);
                    continue;
                }
                return null;
            }
            recordOffset = offset;
            offset += WORD_BYTES + ((length + 3) & ~3);
            if (isRecord) {
                recordEnd = offset;
                return record;
            }
        }
        isAtFileEnd = true;
        return null;
    }

    static int lengthOf(int word) {
        return word & LENGTH_MASK;
    }

    /** Whether a record follows this word, and not a document of Chronicle or the closing mark. */
    static boolean isRecord(int word) {
        return isComplete(word) && (word & META) == 0;
    }

    private int wordAt(long position) {
        return window.getInt((int) (position - windowAt));
    }

    static boolean isComplete(int word) {
        return word != 0 && (word & WRITING) == 0;
    }

    /** Whether the file was closed where {@link #next} has found no further record. */
    boolean isClosed() throws IOException {
        return load(offset, WORD_BYTES) && wordAt(offset) == CLOSE;
    }

    /** Whether {@link #next} has found a record that is not intact. */
    boolean isBroken() throws IOException {
        return !isAtFileEnd && load(offset, WORD_BYTES) && isComplete(wordAt(offset));
    }

    /** Position after the last good document. */
    long offset() {
        return offset;
    }

    long recordOffset() {
        return recordOffset;
    }

    @Override
    public void close() {
        try {
            bytes.close();
        } catch (IOException e) {
            // It was only read.
        }
    }

    /** Passes all records of {@code file} to {@code visitor}, and finds out how the file ends. */
    static Found walk(Path file, Visitor visitor) throws IOException {
        try (SegmentScan scan = open(file, 0)) {
            for (ByteBuffer record = scan.next(); record != null; record = scan.next()) {
                if (!visitor.record(scan.recordOffset, record)) {
                    return scan.stopped();
                }
            }
            return scan.end();
        }
    }

    private Found stopped() {
        return new Found(End.STOPPED, recordOffset, Long.MIN_VALUE);
    }

    /** Finds out why there is no next record, and whether intact records follow. */
    Found end() throws IOException {
        // Chronicle's documents have no checksum, so a wrong length leads past intact records.
        long passed = recordEnd < offset ? nextIntact(recordEnd) : -1;
        Found found =
                passed >= 0 && passed < offset
                        ? new Found(End.BROKEN, recordEnd, newestIndexAfter(recordEnd))
                        : endAtOffset();
        boolean isCutShort = found.damage().isPresent() || isAtFileEnd;
        return isCutShort && bytes.hasBadBlockFrom(recordEnd)
                ? new Found(End.BAD_BLOCK, found.offset(), found.newestIndexAfter())
                : found;
    }

    private Found endAtOffset() throws IOException {
        if (isAtFileEnd || !load(offset, WORD_BYTES)) {
            return new Found(End.OPEN, offset, Long.MIN_VALUE);
        }
        int word = wordAt(offset);
        if (isComplete(word)) {
            return new Found(End.BROKEN, offset, newestIndexAfter(offset + WORD_BYTES));
        }
        // Chronicle writes the length word last, so a writer that died may have left a whole record
        // without it. That record was never acknowledged, so it does not indicate a gap.
        // Nor does one that an active writer completes only now.
        int skipped = word == CLOSE ? 0 : Math.max(WORD_BYTES, intactLength(offset + WORD_BYTES));
        long newestIndexAfter = newestIndexAfter(offset + WORD_BYTES + skipped);
        if (newestIndexAfter != Long.MIN_VALUE) {
            long end = offset;
            if (next() != null) { // written meanwhile, by a writer that is active
                return new Found(End.OPEN, end, Long.MIN_VALUE);
            }
            return load(offset, WORD_BYTES) && wordAt(offset) == PlainAppender.UNFINISHED
                    ? new Found(End.TORN, end, Long.MIN_VALUE)
                    : new Found(End.HOLE, end, newestIndexAfter);
        }
        End end = word == CLOSE ? End.CLOSED : word == 0 ? End.OPEN : End.TORN;
        return new Found(end, offset, newestIndexAfter);
    }

    /** Length of the intact record at a position; 0 if there is none. */
    private int intactLength(long at) throws IOException {
        if (!load(at, RecordCodec.HEADER_BYTES)) {
            return 0;
        }
        int length = RecordCodec.possibleLength(window, (int) (at - windowAt));
        boolean isWhole = length > 0 && load(at, length) && codec.isIntact(at(at, length));
        return isWhole ? length : 0;
    }

    /** The newest index of all intact records from here on; the smallest long for none. */
    private long newestIndexAfter(long from) throws IOException {
        long newest = Long.MIN_VALUE;
        for (long at = nextIntact(from); at >= 0; ) {
            int length = RecordCodec.possibleLength(window, (int) (at - windowAt));
            newest = Math.max(newest, RecordCodec.index(at(at, length)));
            at = nextIntact(at + length);
        }
        return newest;
    }

    /** Moves to the first intact document after damage; false if there is none. */
    boolean skipDamage() throws IOException {
        for (long at = nextIntact(recordEnd + 2 * WORD_BYTES); at >= 0; at = nextIntact(at + 1)) {
            int length = intactLength(at);
            if (load(at - WORD_BYTES, WORD_BYTES) && wordAt(at - WORD_BYTES) == length) {
                offset = at - WORD_BYTES;
                recordEnd = offset;
                return true;
            }
        }
        return false;
    }

    /**
     * Loads the first intact record from here on, and returns its position; -1 if there is none.
     */
    private long nextIntact(long from) throws IOException {
        long at = (from + 3) & ~3L;
        while (load(at, RecordCodec.HEADER_BYTES)) {
            if (intactLength(at) > 0) {
                return at;
            }
            // No header lies within zeros, of which an open segment has megabytes.
            int loaded = (int) (windowAt + window.limit() - at);
            int zeros = at(at, loaded).mismatch(SegmentFile.ZEROS);
            at += Math.max(WORD_BYTES, (zeros - RecordCodec.HEADER_BYTES) & ~3);
        }
        return -1;
    }

    private ByteBuffer at(long position, int length) {
        return window.slice((int) (position - windowAt), length).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Loads bytes into the window; false if the file ends before. */
    private boolean load(long position, int length) throws IOException {
        if (position >= windowAt && position + length <= windowAt + window.limit()) {
            return true;
        }
        int count = Math.max(length, readBytes);
        readBytes = Math.min(4 * readBytes, READ_BYTES_MAX);
        if (window.capacity() < count) {
            window = ByteBuffer.allocate(count).order(ByteOrder.LITTLE_ENDIAN);
        }
        window.clear().limit(count);
        windowAt = position;
        while (window.position() < length
                && bytes.read(window, windowAt + window.position()) >= 0) {}
        window.flip();
        return window.limit() >= length;
    }
}
