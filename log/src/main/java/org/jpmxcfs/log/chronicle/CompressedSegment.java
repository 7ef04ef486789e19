package org.jpmxcfs.log.chronicle;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import org.jpmxcfs.log.util.BinarySearch;

/**
 * A compressed segment.
 *
 * <p>It consists of gzip members (RFC 1952), one for each {@link Block}, which can be read
 * independently. The extra field of each header describes the member, little-endian: the letters
 * "JD", or "JP" if it holds the bytes without {@link DeltaCoding}, 16 (2 bytes), compressed bytes
 * (4), bytes (4), index of the first entry that begins in it or later (8). The first block always
 * has "JP", because earlier versions read the beginning of each segment when they start.
 *
 * <p>Reading tolerates damage. A block that cannot be restored reads as zeros, which no record
 * consists of. With delta coding that is each damaged block; in other blocks the records have their
 * own checksums. After a damaged header nothing can be found, and the segment ends there. One
 * thread.
 */
final class CompressedSegment implements SegmentBytes {

    /** More than any block has: a quarter MiB, a record, and Chronicle's own documents. */
    static final int BLOCK_BYTES_MAX = 4 << 20;

    /**
     * How often both forms of a block are tried; the smaller one is used until the next trial.
     * Delta coding wins where records are small, and loses on HA's status of many guests.
     */
    private static final int TRIAL_EVERY_BLOCKS = 32;

    private static final int MAGIC = 0x04088b1f; // gzip, deflated, with an extra field
    private static final short PLAIN = 0x504a; // "JP"
    private static final short DELTA = 0x444a; // "JD"
    private static final short EXTRA_BYTES = 16;
    private static final byte UNKNOWN_SYSTEM = (byte) 255;
    private static final int HEADER_BYTES = 32;
    private static final int TRAILER_BYTES = 8;

    /** A part that is compressed by itself, and the index of the first entry there or later. */
    record Block(long offset, long firstIndex) {}

    private record Member(
            Block block, int bytes, long compressedAt, int compressedBytes, boolean isDelta) {
        long end() {
            return block.offset() + bytes;
        }
    }

    private final PlainSegment file;
    private final List<Member> members = new ArrayList<>(); // as far as they were needed
    private final ByteBuffer header =
            ByteBuffer.allocate(HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    private long fileBytes; // known from the first member on
    private long nextAt; // where the next member begins in the file; -1 after the last
    private final Inflater inflater = new Inflater(true);
    private final DeltaCoding delta = new DeltaCoding();
    private Member loaded; // null before the first
    private byte[] content = {};

    private CompressedSegment(PlainSegment file) {
        this.file = file;
    }

    // --- writing --------------------------------------------------------------------------------

    /** Changes the documents of a block; their sizes stay the same. */
    @FunctionalInterface
    interface BlockEdit {
        void apply(ByteBuffer documents) throws IOException;
    }

    /**
     * Compresses the blocks of a segment, the last of which ends at {@code end}, into an existing
     * file. {@code pace} gets the nanoseconds that each took; false ends the work. Returns whether
     * all is on stable storage.
     */
    static boolean write(
            Path segment,
            List<Block> blocks,
            long end,
            Path target,
            BlockEdit edit,
            LongPredicate pace)
            throws IOException {
        int largest = largest(blocks, end);
        byte[] content = new byte[largest];
        byte[] coded = new byte[largest];
        DeltaCoding delta = new DeltaCoding();
        // Deflating adds less than this to what cannot be compressed.
        int capacity = HEADER_BYTES + largest + (largest >>> 8) + 64 + TRAILER_BYTES;
        ByteBuffer member = ByteBuffer.allocate(capacity).order(ByteOrder.LITTLE_ENDIAN);
        Deflater deflater = new Deflater(Deflater.BEST_COMPRESSION, true);
        try (SegmentBytes stored = SegmentBytes.open(segment);
                FileChannel to = FileChannel.open(target, StandardOpenOption.WRITE)) {
            SegmentBytes from = GunzippedSegment.decoding(stored);
            boolean isDelta = false;
            for (int i = 0; i < blocks.size(); i++) {
                long startNanos = System.nanoTime();
                Block block = blocks.get(i);
                int length = (int) (endOf(blocks, i, end) - block.offset());
                if (!fill(from, ByteBuffer.wrap(content, 0, length), block.offset())) {
                    throw new IOException(
                            "the journal segment shrank while it was being compressed");
                }
                edit.apply(ByteBuffer.wrap(content, 0, length));
                boolean isTrial = i % TRIAL_EVERY_BLOCKS == 1;
                if (isTrial || isDelta) {
                    delta.encode(content, length, coded);
                }
                if (isTrial) {
                    compress(deflater, content, length, PLAIN, block.firstIndex(), member.clear());
                    int plainBytes = member.remaining();
                    compress(deflater, coded, length, DELTA, block.firstIndex(), member.clear());
                    isDelta = member.remaining() < plainBytes;
                }
                if (isDelta) {
                    // Reading the copy back cannot show a difference: see decode.
                    byte[] restored = Arrays.copyOf(coded, length);
                    delta.decode(restored, length);
                    if (!Arrays.equals(restored, 0, length, content, 0, length)) {
                        throw new IOException(
                                "the journal segment cannot be compressed without loss");
                    }
                }
                short form = isDelta ? DELTA : PLAIN;
                byte[] chosen = isDelta ? coded : content;
                compress(deflater, chosen, length, form, block.firstIndex(), member.clear());
                while (member.hasRemaining()) {
                    to.write(member);
                }
                if (!pace.test(System.nanoTime() - startNanos)) {
                    return false;
                }
            }
            to.force(true);
            return true;
        } finally {
            deflater.end();
        }
    }

    private static int largest(List<Block> blocks, long end) throws IOException {
        long largest = 0;
        for (int i = 0; i < blocks.size(); i++) {
            largest = Math.max(largest, endOf(blocks, i, end) - blocks.get(i).offset());
        }
        if (largest > BLOCK_BYTES_MAX) {
            throw new IOException("a block of " + largest + " bytes cannot be compressed");
        }
        return (int) largest;
    }

    private static long endOf(List<Block> blocks, int number, long end) {
        return number + 1 < blocks.size() ? blocks.get(number + 1).offset() : end;
    }

    private static void compress(
            Deflater deflater,
            byte[] content,
            int length,
            short form,
            long firstIndex,
            ByteBuffer member) {
        deflater.reset();
        deflater.setInput(content, 0, length);
        deflater.finish();
        int compressedBytes = deflater.deflate(member.position(HEADER_BYTES));
        CRC32 crc = new CRC32();
        crc.update(content, 0, length);
        member.putInt((int) crc.getValue()).putInt(length).flip();
        member.putInt(MAGIC).putInt(0).put((byte) 0).put(UNKNOWN_SYSTEM); // without a time
        member.putShort((short) (EXTRA_BYTES + 4)).putShort(form).putShort(EXTRA_BYTES);
        member.putInt(compressedBytes).putInt(length).putLong(firstIndex).position(0);
    }

    // --- reading --------------------------------------------------------------------------------

    /** Opens a file of this format, or one that a person has made with gzip. */
    static SegmentBytes open(Path path) throws IOException {
        PlainSegment file = PlainSegment.open(path);
        try {
            return !isIn(file) && GzippedSegment.isIn(file)
                    ? new GzippedSegment(file)
                    : new CompressedSegment(file);
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    /** Whether a file begins with a header of this format. */
    static boolean isIn(PlainSegment file) throws IOException {
        ByteBuffer first = ByteBuffer.allocate(HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        return fill(file, first, 0) && member(first.flip(), 0, HEADER_BYTES) != null;
    }

    private boolean findMember() throws IOException {
        if (nextAt < 0 || !fill(file, header.clear(), nextAt)) {
            nextAt = -1;
            return false;
        }
        if (members.isEmpty()) {
            fileBytes = file.size();
        }
        Member member = member(header.flip(), end(), nextAt + HEADER_BYTES);
        if (member == null || member.compressedAt + member.compressedBytes > fileBytes) {
            nextAt = -1;
            return false;
        }
        members.add(member);
        nextAt = member.compressedAt + member.compressedBytes + TRAILER_BYTES;
        return true;
    }

    private long end() {
        return members.isEmpty() ? 0 : members.get(members.size() - 1).end();
    }

    /** Null if the header is damaged. */
    private static Member member(ByteBuffer header, long offset, long compressedAt) {
        boolean isGzip = header.getInt() == MAGIC;
        short form = header.position(12).getShort();
        boolean isOurs =
                isGzip && (form == PLAIN || form == DELTA) && header.getShort() == EXTRA_BYTES;
        int compressedBytes = header.getInt();
        int bytes = header.getInt();
        if (!isOurs || !isPossible(compressedBytes) || !isPossible(bytes)) {
            return null;
        }
        return new Member(
                new Block(offset, header.getLong()),
                bytes,
                compressedAt,
                compressedBytes,
                form == DELTA);
    }

    private static boolean isPossible(int bytes) {
        return bytes > 0 && bytes <= BLOCK_BYTES_MAX;
    }

    /** Reads until {@code target} is full; false if the source ends before. */
    static boolean fill(SegmentBytes source, ByteBuffer target, long at) throws IOException {
        long next = at;
        while (target.hasRemaining()) {
            int count = source.read(target, next);
            if (count < 0) {
                return false;
            }
            next += count;
        }
        return true;
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        while (position >= end()) {
            if (!findMember()) {
                return -1;
            }
        }
        if (loaded == null || position < loaded.block.offset() || position >= loaded.end()) {
            load(members.get(countOf(block -> block.offset() <= position) - 1));
        }
        int from = (int) (position - loaded.block.offset());
        int count = Math.min(target.remaining(), loaded.bytes - from);
        target.put(content, from, count);
        return count;
    }

    private void load(Member member) throws IOException {
        loaded = null;
        if (content.length < member.bytes) {
            content = new byte[member.bytes];
        }
        ByteBuffer compressed = ByteBuffer.allocate(member.compressedBytes + TRAILER_BYTES);
        fill(file, compressed.order(ByteOrder.LITTLE_ENDIAN), member.compressedAt);
        inflater.reset();
        inflater.setInput(compressed.array(), 0, member.compressedBytes);
        int count;
        try {
            count = inflater.inflate(content, 0, member.bytes);
        } catch (DataFormatException damaged) {
            count = 0;
        }
        Arrays.fill(content, count, member.bytes, (byte) 0);
        if (member.isDelta) {
            decode(member.bytes, compressed.getInt(member.compressedBytes));
        }
        loaded = member;
    }

    /**
     * Decodes a block with delta coding; a damaged one becomes zeros. Decoding computes the
     * checksums of the records again, so only the checksum of the block shows damage.
     */
    private void decode(int length, int checksum) {
        CRC32 crc = new CRC32();
        crc.update(content, 0, length);
        if ((int) crc.getValue() == checksum) {
            delta.decode(content, length);
        } else {
            Arrays.fill(content, 0, length, (byte) 0);
        }
    }

    @Override
    public long documentBefore(long index) throws IOException {
        Predicate<Block> isBefore = block -> block.firstIndex() <= index;
        while (countOf(isBefore) == members.size() && findMember()) {}
        int count = countOf(isBefore);
        return count == 0 ? 0 : members.get(count - 1).block.offset();
    }

    @Override
    public boolean hasBadBlockFrom(long position) {
        return file.hasBadBlockFrom(0); // the file has other positions, and is never open-ended
    }

    private int countOf(Predicate<Block> isBefore) {
        return BinarySearch.firstFrom(members.size(), i -> isBefore.test(members.get(i).block));
    }

    @Override
    public void close() throws IOException {
        inflater.end();
        file.close();
    }
}
