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
 * Appends documents to one queue file, several of them by one write. A reader sees all documents of
 * a write or none. A failed call leaves nothing that a reader takes for a document, and may be
 * repeated. One thread at a time.
 */
public final class PlainAppender implements Closeable {
    /**
     * Takes the place of the first word while a write is unfinished. The documents after it do not
     * count, even if they are whole. Chronicle takes it for a document that is being written.
     */
    public static final int UNFINISHED = Wires.NOT_COMPLETE | 0x2BA7_C4ED;

    /** A write within one page at the end of a file takes effect as a whole or not at all. */
    private static final int PAGE_BYTES = 4 << 10;

    private final RandomAccessFile file; // an interrupt would close a channel
    private final boolean isAllocated; // the file has zeros after the position, not its end
    private ByteBuffer documents = ByteBuffer.allocate(0); // added, up to the buffer's position
    private long position;
    private boolean hasRemnant; // a failed write may have left bytes after the position

    /**
     * Opens a queue file that exists. Call {@link #continueAt} before the first document.
     *
     * @param isAllocated whether the caller fills the space for each write with zeros before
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
     * removed. A file that begins otherwise stays as it is.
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

    /** Continues after the document that another writer has ended here. */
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

    /** Writes the added documents, by two calls at most. A failure discards them. */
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
