package org.jpmxcfs.materializer.sqlite;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;

/**
 * The header of a write-ahead log, as SQLite's page "Database File Format" describes it.
 *
 * @param wordOrder the order in which checksums read the bytes of a word
 * @param salt is repeated in each valid frame, and changes when the log restarts
 * @param checksum of the header; the checksum of the first frame continues it
 */
record WalHeader(ByteOrder wordOrder, int pageBytes, long salt, long checksum) {
    static final int BYTES = 32;

    private static final int MAGIC = 0x377f0682; // its last bit is the order of words
    private static final int PAGE_SIZE_OFFSET = 8;
    private static final int SALT_OFFSET = 16;
    private static final int CHECKSUM_OFFSET = 24;
    private static final int PAGE_BYTES_MIN = 512;
    private static final int PAGE_BYTES_MAX = 64 << 10;

    /** Parses the first {@link #BYTES} of a log; empty if they are damaged or being written. */
    static Optional<WalHeader> parse(ByteBuffer bytes) {
        int magic = bytes.getInt(0);
        WalHeader header =
                new WalHeader(
                        (magic & 1) == 1 ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN,
                        bytes.getInt(PAGE_SIZE_OFFSET),
                        bytes.getLong(SALT_OFFSET),
                        bytes.getLong(CHECKSUM_OFFSET));
        boolean isValid =
                (magic & ~1) == MAGIC
                        && Integer.bitCount(header.pageBytes) == 1
                        && header.pageBytes >= PAGE_BYTES_MIN
                        && header.pageBytes <= PAGE_BYTES_MAX
                        && header.checksum == header.addToChecksum(0, bytes, 0, CHECKSUM_OFFSET);
        return isValid ? Optional.of(header) : Optional.empty();
    }

    /** Continues a checksum of this log over a range of bytes, whose length is a multiple of 8. */
    long addToChecksum(long sum, ByteBuffer bytes, int start, int length) {
        ByteBuffer words = bytes.duplicate().order(wordOrder);
        int first = (int) (sum >>> Integer.SIZE);
        int second = (int) sum;
        for (int at = start; at < start + length; at += 2 * Integer.BYTES) {
            first += words.getInt(at) + second;
            second += words.getInt(at + Integer.BYTES) + first;
        }
        return ((long) first << Integer.SIZE) | Integer.toUnsignedLong(second);
    }
}
