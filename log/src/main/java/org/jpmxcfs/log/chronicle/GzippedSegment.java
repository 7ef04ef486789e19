package org.jpmxcfs.log.chronicle;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * A segment that a person has compressed with {@code gzip}.
 *
 * <p>Unlike a {@link CompressedSegment}, it is one stream. The latest bytes stay in memory, and a
 * read before those inflates the file again from its beginning. A stream that is damaged or
 * incomplete ends with bytes that no record consists of.
 *
 * <p>This class is not thread-safe.
 */
final class GzippedSegment implements SegmentBytes {
    /** More than a reader goes back: the largest record. */
    private static final int RECENT_BYTES = 2 << 20;

    private static final int PART_BYTES = 64 << 10;
    private static final int DAMAGE_BYTES = 8;

    private final PlainSegment file;

    /** The bytes before {@link #end}, each at its position modulo the length. */
    private final byte[] recent = new byte[RECENT_BYTES];

    private InputStream inflated; // null before the first read
    private long end; // of what was inflated
    private boolean hasEnded;

    /** Takes over an open file. */
    GzippedSegment(PlainSegment file) {
        this.file = file;
    }

    /** Whether a file begins as gzip's output does. */
    static boolean isIn(PlainSegment file) throws IOException {
        ByteBuffer magic = ByteBuffer.allocate(Short.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        return CompressedSegment.fill(file, magic, 0)
                && magic.getChar(0) == GZIPInputStream.GZIP_MAGIC;
    }

    /**
     * Whether {@code plain} is what an interrupted {@code gunzip} leaves of an intact {@code file}:
     * the first pages of its content.
     */
    static boolean continues(PlainSegment file, Path plain) throws IOException {
        long size = Files.size(plain);
        if (size % PlainSegment.PAGE_BYTES != 0 || inflatedSize(file) <= size) {
            return false;
        }
        try (InputStream beginning = Files.newInputStream(plain);
                InputStream whole = inflate(file)) {
            byte[] part = beginning.readNBytes(PART_BYTES);
            for (; part.length > 0; part = beginning.readNBytes(PART_BYTES)) {
                if (!Arrays.equals(part, whole.readNBytes(part.length))) {
                    return false;
                }
            }
            return whole.transferTo(OutputStream.nullOutputStream()) > 0;
        } catch (ZipException | EOFException damaged) {
            return false;
        }
    }

    /** The size that the end of a gzip file states. */
    private static long inflatedSize(PlainSegment file) throws IOException {
        ByteBuffer size = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        long at = file.size() - Integer.BYTES;
        return at >= 0 && CompressedSegment.fill(file, size, at)
                ? Integer.toUnsignedLong(size.getInt(0))
                : 0;
    }

    /** Closing the stream leaves the file open. */
    private static InputStream inflate(PlainSegment file) throws IOException {
        InputStream stored =
                new InputStream() {
                    private long position;

                    @Override
                    public int read() throws IOException {
                        byte[] one = new byte[1];
                        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
                    }

                    @Override
                    public int read(byte[] target, int offset, int length) throws IOException {
                        int count = file.read(ByteBuffer.wrap(target, offset, length), position);
                        position += Math.max(count, 0);
                        return count;
                    }
                };
        return new GZIPInputStream(stored, PART_BYTES);
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        if (position < end - RECENT_BYTES) {
            rewind();
        }
        while (position >= end) {
            if (hasEnded) {
                return -1;
            }
            inflateMore();
        }
        int from = (int) (position % RECENT_BYTES);
        int count = (int) Math.min(end - position, RECENT_BYTES - from);
        count = Math.min(count, target.remaining());
        target.put(recent, from, count);
        return count;
    }

    private void inflateMore() throws IOException {
        int at = (int) (end % RECENT_BYTES);
        try {
            if (inflated == null) {
                inflated = inflate(file);
            }
            int count = inflated.read(recent, at, Math.min(PART_BYTES, RECENT_BYTES - at));
            hasEnded = count < 0;
            end += Math.max(count, 0);
        } catch (ZipException | EOFException damaged) {
            for (int i = 0; i < DAMAGE_BYTES; i++) {
                recent[(int) (end++ % RECENT_BYTES)] = PlainSegment.FILLER;
            }
            hasEnded = true;
        }
    }

    private void rewind() throws IOException {
        if (inflated != null) {
            inflated.close();
        }
        inflated = null;
        end = 0;
        hasEnded = false;
    }

    @Override
    public long documentBefore(long index) {
        return 0;
    }

    @Override
    public boolean hasBadBlockFrom(long position) {
        return file.hasBadBlockFrom(0); // the file has other positions
    }

    @Override
    public void close() throws IOException {
        try (file) {
            rewind();
        }
    }
}
