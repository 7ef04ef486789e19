package org.jpmxcfs.log.chronicle;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A {@link CompressedSegment} that a person has unpacked with {@code gunzip}. The blocks with
 * {@link DeltaCoding} are still coded, and the headers that say where they are have been removed.
 *
 * <p>The records show those blocks. A coded record has 0 in place of its checksum. In place of its
 * index, the first record of a block has the index minus 1. Each further one has 0 if it is an
 * entry, and otherwise -1.
 *
 * <p>Decoding computes the checksums again, so it would turn a record that damage has zeroed into
 * an intact one. A file is therefore decoded only if it is closed, and all of its records fit this
 * pattern. Later damage inside a coded record goes unnoticed until the segment is compressed again.
 *
 * <p>This class is not thread-safe.
 */
final class GunzippedSegment implements SegmentBytes {
    private final SegmentBytes coded;

    /** Where each coded block ends, by where it begins. */
    private final NavigableMap<Long, Long> blocks;

    private final DeltaCoding delta = new DeltaCoding();
    private long loadedAt = -1; // where the block in content begins
    private byte[] content = {};

    private GunzippedSegment(SegmentBytes coded, NavigableMap<Long, Long> blocks) {
        this.coded = coded;
        this.blocks = blocks;
    }

    /** Whether a record that is not intact may be a coded one. */
    static boolean mayBeCoded(ByteBuffer record) {
        return record.limit() >= RecordCodec.HEADER_BYTES && record.getInt(RecordCodec.CRC_AT) == 0;
    }

    /**
     * Reads a whole segment, and returns a decoder that takes it over if it has coded blocks.
     * Returns the argument for any other segment.
     */
    static SegmentBytes decoding(SegmentBytes bytes) throws IOException {
        if (bytes instanceof CompressedSegment || bytes instanceof GunzippedSegment) {
            return bytes;
        }
        BlockSearch search = new BlockSearch(bytes);
        return search.fitsPattern() && !search.blocks.isEmpty()
                ? new GunzippedSegment(bytes, search.blocks)
                : bytes;
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        Map.Entry<Long, Long> block = blocks.floorEntry(position);
        if (block == null || position >= block.getValue()) {
            return readPlain(target, position);
        }
        if (loadedAt != block.getKey()) {
            loadedAt = -1;
            content = new byte[(int) (block.getValue() - block.getKey())];
            if (!CompressedSegment.fill(coded, ByteBuffer.wrap(content), block.getKey())) {
                return -1;
            }
            delta.decode(content, content.length);
            loadedAt = block.getKey();
        }
        int from = (int) (position - loadedAt);
        int count = Math.min(target.remaining(), content.length - from);
        target.put(content, from, count);
        return count;
    }

    private int readPlain(ByteBuffer target, long position) throws IOException {
        Long next = blocks.higherKey(position);
        int limit = target.limit();
        if (next != null && next - position < target.remaining()) {
            target.limit(target.position() + (int) (next - position));
        }
        int count = coded.read(target, position);
        target.limit(limit);
        return count;
    }

    @Override
    public long documentBefore(long index) {
        return 0;
    }

    @Override
    public boolean hasBadBlockFrom(long position) {
        return coded.hasBadBlockFrom(position);
    }

    @Override
    public void close() throws IOException {
        coded.close();
    }

    /** One pass over the documents of a segment. */
    private static final class BlockSearch {
        private static final int READ_BYTES = 256 << 10;

        private final SegmentBytes bytes;
        private final NavigableMap<Long, Long> blocks = new TreeMap<>();
        private final RecordCodec codec = new RecordCodec();
        private ByteBuffer window = ByteBuffer.allocate(0);
        private long windowAt;
        private long lastIndex = -1; // of the last record; -1 before the first
        private long blockAt = -1; // where the block of that record begins; -1 if it is not coded

        BlockSearch(SegmentBytes bytes) {
            this.bytes = bytes;
        }

        boolean fitsPattern() throws IOException {
            long at = 0;
            while (load(at, Integer.BYTES)) {
                int word = slice(at, Integer.BYTES).getInt();
                long recordAt = at + Integer.BYTES;
                if (word == SegmentScan.CLOSE) {
                    return !load(recordAt, 1) && !bytes.hasBadBlockFrom(0);
                }
                int length = SegmentScan.lengthOf(word);
                long end = recordAt + ((length + 3) & ~3);
                if (!SegmentScan.isComplete(word)
                        || length > RecordCodec.RECORD_BYTES_MAX
                        || !load(recordAt, length)
                        || (SegmentScan.isRecord(word) && !add(slice(recordAt, length), at, end))) {
                    return false;
                }
                at = end;
            }
            return false;
        }

        /** Returns whether the record in the document from {@code at} to {@code end} fits. */
        private boolean add(ByteBuffer record, long at, long end) {
            if (codec.isIntact(record)) {
                lastIndex = RecordCodec.index(record);
                blockAt = -1;
                return true;
            }
            if (!mayBeCoded(record)) {
                return false;
            }
            long step = RecordCodec.index(record) + 1;
            if (beginsBlock(RecordCodec.kind(record), step)) {
                lastIndex = step;
                blockAt = at;
            } else if (blockAt >= 0 && (step == 0 || step == 1)) {
                lastIndex += step;
            } else {
                return false;
            }
            blocks.put(blockAt, end);
            return end - blockAt <= CompressedSegment.BLOCK_BYTES_MAX;
        }

        /**
         * The kind of a block's first record is not coded. Before the first entry, such a record
         * looks like any other, but the few records there never fill a block.
         */
        private boolean beginsBlock(byte kind, long index) {
            return kind >= RecordCodec.APPENDED
                    && lastIndex >= (blockAt < 0 ? 0 : 1)
                    && index == lastIndex + (kind == RecordCodec.APPENDED ? 1 : 0);
        }

        private ByteBuffer slice(long position, int length) {
            return window.slice((int) (position - windowAt), length).order(ByteOrder.LITTLE_ENDIAN);
        }

        /** Loads bytes at or after the window; false if the segment ends before. */
        private boolean load(long position, int length) throws IOException {
            if (position + length > windowAt + window.limit()) {
                if (window.capacity() < length) {
                    window = ByteBuffer.allocate(Math.max(length, READ_BYTES));
                }
                windowAt = position;
                CompressedSegment.fill(bytes, window.clear(), position);
                window.flip();
            }
            return position + length <= windowAt + window.limit();
        }
    }
}
