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
 * Appends documents to one queue file. A failed call leaves nothing that a reader takes for a
 * document, and may be repeated. One thread at a time.
 */
public final class PlainAppender implements Closeable {
    /** A write within one page takes effect as a whole or not at all. */
    private static final int PAGE_BYTES = 4 << 10;

    private final RandomAccessFile file; // an interrupt would close a channel
    private ByteBuffer document = ByteBuffer.allocate(0);
    private long position;
    private boolean hasRemnant; // a failed write may have left bytes after the position

    /** Begins a queue file in an empty file. */
    public PlainAppender(Path path, RollCycle cycle) throws IOException {
        byte[] header = QueueHeader.of(cycle);
        file = new RandomAccessFile(path.toFile(), "rw");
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

    /** Appends the first bytes of a buffer as a document. */
    public void append(ByteBuffer content, int length) throws IOException {
        write(length, content, length);
    }

    /** Appends the mark that closes the file. */
    public void appendEnd() throws IOException {
        write(Wires.END_OF_DATA, ByteBuffer.allocate(0), 0);
    }

    private void write(int word, ByteBuffer content, int length) throws IOException {
        int size = Integer.BYTES + ((length + 3) & ~3);
        if (document.capacity() < size) {
            document = ByteBuffer.allocate(size + PAGE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        }
        document.putInt(size - Integer.BYTES, 0); // the padding
        content.duplicate().clear().get(document.array(), Integer.BYTES, length);
        if (hasRemnant) {
            file.setLength(position);
            file.seek(position);
        }
        hasRemnant = true;
        if (position % PAGE_BYTES + size <= PAGE_BYTES) {
            file.write(document.putInt(0, word).array(), 0, size);
        } else {
            // As in Chronicle's appender, the first word is written last and completes the
            // document.
            file.write(document.putInt(0, 0).array(), 0, size);
            file.seek(position);
            file.write(document.putInt(0, word).array(), 0, Integer.BYTES);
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
