package org.jpmxcfs.materializer.sqlite;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import org.jpmxcfs.log.model.Limits;

/**
 * Checksum of one row of the tree, kept in a table beside it because SQLite has none of its own: a
 * bit that flips inside a value would otherwise be served as if it had been written. The upper half
 * is the CRC-32C of attributes and name, the lower half that of the content. Owned by one thread.
 */
final class RowSum {
    /** Bytes before the name: inode, parent, version (8 each), writer, mtime, size (4), type. */
    private static final int FIXED_BYTES = 37;

    /** That of CRC-32C, lowest power in the highest bit. */
    private static final int POLYNOMIAL = 0x82F63B78;

    private final CRC32C crc = new CRC32C();

    long of(StoredRow row, byte[] content) {
        return attributes(row) << Integer.SIZE | content(content);
    }

    /**
     * Whether a row differs by one bit from that for which a checksum was written, or the checksum
     * itself does. CRCs are linear, so the difference of two identifies the bit. About one in 500
     * other changes of a content of 1 MiB looks the same, and fewer of a shorter one.
     */
    static boolean isOneBitOff(long written, long actual, StoredRow row) {
        int attributes = (int) (attributesOf(written) ^ attributesOf(actual));
        int content = (int) (contentOf(written) ^ contentOf(actual));
        return content == 0
                ? isOneBit(attributes, FIXED_BYTES + row.name().length)
                : attributes == 0 && isOneBit(content, row.size());
    }

    /** Whether two checksums differ as those of texts of this size do which differ by one bit. */
    private static boolean isOneBit(int difference, int bytes) {
        int ofOneBit = Integer.MIN_VALUE; // a bit of the checksum itself; those of the text follow
        for (long bit = 0; bit < Integer.SIZE + (long) Byte.SIZE * bytes; bit++) {
            if (ofOneBit == difference) {
                return true;
            }
            ofOneBit = ofOneBit >>> 1 ^ -(ofOneBit & 1) & POLYNOMIAL;
        }
        return false;
    }

    /** The part of a checksum that covers the attributes. */
    static long attributesOf(long sum) {
        return sum >>> Integer.SIZE;
    }

    /** The part of a checksum that covers the content. */
    static long contentOf(long sum) {
        return sum & Limits.U32_MAX;
    }

    /** Checksum of the columns without the content, 0 to 2^32-1. */
    long attributes(StoredRow row) {
        ByteBuffer buffer =
                ByteBuffer.allocate(FIXED_BYTES + row.name().length).order(ByteOrder.LITTLE_ENDIAN);
        buffer.putLong(row.inode()).putLong(row.parent()).putLong(row.version());
        buffer.putInt((int) row.writer()).putInt((int) row.mtime()).putInt(row.size());
        buffer.put((byte) row.type()).put(row.name()).flip();
        crc.reset();
        crc.update(buffer);
        return crc.getValue();
    }

    /** Checksum of a content, 0 to 2^32-1; null counts as no bytes. */
    long content(byte[] content) {
        crc.reset();
        if (content != null) {
            crc.update(content, 0, content.length);
        }
        return crc.getValue();
    }
}
