package org.jpmxcfs.log.chronicle.plain;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import net.openhft.chronicle.queue.RollCycle;
import net.openhft.chronicle.wire.Wires;

/**
 * Appends documents to a file in Chronicle Queue's format by system calls, without mapping the
 * file. Documents are collected by {@link #add} and written together by {@link #flush}.
 *
 * <p>A reader sees either all documents of a flush or none of them. A failed flush does not advance
 * {@link #position} and leaves nothing that a reader would take for a document, so the caller may
 * add the documents again and retry. This class never syncs the file.
 *
 * <p>Only one thread at a time may use an instance.
 */
public final class PlainAppender implements Closeable {
    /**
     * Replaces the length word of the first document while a write is unfinished. Readers ignore
     * the documents after it, even complete ones. Chronicle interprets it as a document that is
     * still being written.
     */
    public static final int UNFINISHED = Wires.NOT_COMPLETE | 0x2BA7_C4ED;

    /** A write within one page at the end of a file takes effect as a whole or not at all. */
    private static final int PAGE_BYTES = 4 << 10;

    private final RandomAccessFile file; // an interrupt would close a channel

    /** Whether the space after the position is filled with zeros. If not, the file ends there. */
    private final boolean isAllocated;

    /** The documents for the next flush, from the start of the buffer up to its position. */
    private ByteBuffer documents = ByteBuffer.allocate(0);

    private long position;
    private boolean hasRemnant; // a failed write may have left bytes after the position

    /**
     * Opens a queue file that exists. Call {@link #continueAt} before the first document.
     *
     * @param isAllocated whether the caller fills the space with zeros before each write
     */
    public PlainAppender(Path path, boolean isAllocated) throws IOException {
        this.file = new RandomAccessFile(path.toFile(), "rw");
        this.isAllocated = isAllocated;
    }

    /** Begins a queue file in an empty file. */
    public PlainAppender(Path path, RollCycle cycle) throws IOException {
        this(path, false);
        byte[] header = QueueHeader.of(cycle);
        try {
            file.write(header);
        } catch (IOException e) {
            file.close();
            throw e;
        }
        position = header.length;
    }

    /**
     * Empties the index of a queue file, which may name documents that a crash or a truncation has
     * removed. A file whose header has another layout is left unchanged.
     */
    public static void resetIndex(Path path, RollCycle cycle) throws IOException {
        byte[] header = QueueHeader.of(cycle);
        byte[] start = new byte[header.length];
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            if (file.read(start) == start.length
                    && QueueHeader.hasLayoutOf(header, start)
                    && !Arrays.equals(header, start)) {
                file.seek(0);
                file.write(header);
            }
        }
    }

    /** The end of the last document. */
    public long position() {
        return position;
    }

    /** Positions this appender after an existing document that ends at the offset {@code end}. */
    public void continueAt(long end) throws IOException {
        position = (end + 3) & ~3L;
        file.seek(position);
    }

    /** Appends the first bytes of a buffer as a document. */
    public void append(ByteBuffer content, int length) throws IOException {
        add(content, length);
        flush();
    }

    /** Appends the mark that closes the file. */
    public void appendEnd() throws IOException {
        makeRoom(Integer.BYTES);
        documents.putInt(Wires.END_OF_DATA);
        flush();
    }

    /** Adds the first bytes of a buffer as a document to the next {@link #flush}. */
    public void add(ByteBuffer content, int length) {
        int size = Integer.BYTES + ((length + 3) & ~3);
        makeRoom(size);
        int start = documents.position();
        documents.putInt(start + size - Integer.BYTES, 0); // the padding
        documents.putInt(start, length);
        content.duplicate().clear().get(documents.array(), start + Integer.BYTES, length);
        documents.position(start + size);
    }

    private void makeRoom(int size) {
        if (documents.remaining() < size) {
            documents =
                    ByteBuffer.allocate(2 * documents.position() + size + PAGE_BYTES)
                            .order(ByteOrder.LITTLE_ENDIAN)
                            .put(documents.flip());
        }
    }

    /** The size of the documents that were added since the last flush. */
    public int addedBytes() {
        return documents.position();
    }

    /** Forgets the added documents. */
    public void discardAdded() {
        documents.clear();
    }

    /** Writes the added documents with at most two writes. A failure discards them. */
    public void flush() throws IOException {
        int size = addedBytes();
        discardAdded();
        if (hasRemnant) {
            file.setLength(position);
            file.seek(position);
        }
        hasRemnant = !isAllocated;
        if (size == Integer.BYTES || (!isAllocated && position % PAGE_BYTES + size <= PAGE_BYTES)) {
            file.write(documents.array(), 0, size);
        } else {
            // As in Chronicle's appender, the first word is written last and completes the write.
            int word = documents.getInt(0);
            file.write(documents.putInt(0, UNFINISHED).array(), 0, size);
            file.seek(position);
            file.write(documents.putInt(0, word).array(), 0, Integer.BYTES);
            file.seek(position + size);
        }
        hasRemnant = false;
        position += size;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
