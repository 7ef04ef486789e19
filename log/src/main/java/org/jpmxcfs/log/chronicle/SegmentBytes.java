package org.jpmxcfs.log.chronicle;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** The bytes of a segment as Chronicle wrote them, compressed or not. One thread. */
interface SegmentBytes extends Closeable {
    /** Reads at least one byte from {@code position} on; returns how many, or -1 at the end. */
    int read(ByteBuffer target, long position) throws IOException;

    /** Where a document begins that is at or before that of an entry, as near as is known. */
    long documentBefore(long index) throws IOException;

    /** Whether a read has met a block that the disk cannot read, at a position or after it. */
    boolean hasBadBlockFrom(long position);

    /** Opens a segment by its name while it is not compressed. */
    static SegmentBytes open(Path segment) throws IOException {
        if (!JournalDirectory.isCompressed(segment)) {
            try {
                return PlainSegment.open(segment);
            } catch (NoSuchFileException compressedMeanwhile) {
                // The other file is tried next.
            }
        }
        try {
            return CompressedSegment.open(JournalDirectory.compressed(segment));
        } catch (NoSuchFileException unpackedMeanwhile) {
            return PlainSegment.open(segment);
        }
    }
}
