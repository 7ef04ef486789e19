package org.jpmxcfs.materializer.tree;

import java.util.Arrays;
import org.jpmxcfs.log.model.Limits;

/**
 * The bytes of a file at one moment. Any thread may read them.
 *
 * <p>An append may share the array of the previous content and write only after its end, so that a
 * file written in many small pieces is not copied for each. This is safe because only the newest
 * content of a file is ever appended to; everything else copies.
 */
public final class Content {
    /** The content of a file that was created and never written to. */
    static final Content NEVER_WRITTEN = new Content(new byte[0], 0);

    static final Content EMPTY = new Content(new byte[0], 0);

    private final byte[] buffer; // zeros from size on, or bytes of a newer content
    private final int size; // 0 <= size <= buffer.length

    private Content(byte[] buffer, int size) {
        this.buffer = buffer;
        this.size = size;
    }

    /** A content that takes ownership of an array, which must not be changed any more. */
    public static Content of(byte[] bytes) {
        return bytes.length == 0 ? EMPTY : new Content(bytes, bytes.length);
    }

    /** The content of a node without bytes; never written if it is unchanged since its creation. */
    public static Content emptyOf(Attributes node) {
        return node.version() == node.inode() ? NEVER_WRITTEN : EMPTY;
    }

    public int size() {
        return size;
    }

    /**
     * Whether the file was created and never written to. The database distinguishes this from an
     * empty file.
     */
    public boolean isNeverWritten() {
        return this == NEVER_WRITTEN;
    }

    /**
     * Passes bytes from {@code offset} on to {@code sink}, without a copy. Returns how many; if 0,
     * the sink was not called.
     */
    public int forRange(long offset, int length, ByteSink sink) {
        if (offset < 0 || offset >= size || length <= 0) {
            return 0;
        }
        int count = Math.min(length, size - (int) offset);
        sink.put(buffer, (int) offset, count);
        return count;
    }

    public byte[] toBytes() {
        return Arrays.copyOf(buffer, size);
    }

    /** The memory that it occupies, in bytes. */
    int capacity() {
        return buffer.length;
    }

    /** The content after a write, which takes ownership of {@code data}. */
    Content write(int offset, byte[] data) {
        int end = offset + data.length;
        if (data.length == 0) {
            return end > size ? resize(end) : this;
        }
        if (offset == 0 && data.length >= size) {
            return new Content(data, data.length);
        }
        int newSize = Math.max(size, end);
        // Others may be reading up to the present end, so those bytes are never changed.
        byte[] target =
                offset >= size && end <= buffer.length
                        ? buffer
                        : copy(offset >= size ? roomFor(newSize) : newSize);
        System.arraycopy(data, 0, target, offset, data.length);
        return new Content(target, newSize);
    }

    /** The content truncated, or padded with zeros, to another size. */
    Content resize(int newSize) {
        if (newSize == size) {
            return this;
        }
        return newSize == 0 ? EMPTY : new Content(copy(newSize), newSize);
    }

    private byte[] copy(int capacity) {
        byte[] copy = new byte[capacity];
        System.arraycopy(buffer, 0, copy, 0, Math.min(size, capacity));
        return copy;
    }

    // Doubling the capacity limits the copies of a file that grows piece by piece.
    private int roomFor(int newSize) {
        return Math.max(newSize, Math.min(Limits.FILE_BYTES_MAX, 2 * size));
    }
}
