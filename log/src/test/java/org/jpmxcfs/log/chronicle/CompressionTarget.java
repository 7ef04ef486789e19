package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.log.FuzzTarget;
import org.jpmxcfs.log.chronicle.CompressedSegment.Block;

/**
 * Compressed segments. An input is read as one. It is also compressed and read back, which takes
 * any bytes past the checksums to the delta coding.
 */
public final class CompressionTarget implements FuzzTarget {
    private final Path scratch;
    private final Path plain;
    private final Path segment; // only its compressed file exists

    public CompressionTarget(Path scratch) {
        this.scratch = scratch;
        plain = scratch.resolve("plain");
        segment = scratch.resolve("segment");
    }

    @Override
    public List<byte[]> seeds() throws IOException {
        List<byte[]> seeds = new ArrayList<>();
        for (byte[] documents : new JournalTarget(scratch).seeds()) {
            compress(documents);
            seeds.add(documents);
            seeds.add(Files.readAllBytes(JournalDirectory.compressed(segment)));
        }
        return seeds;
    }

    @Override
    public boolean accepts(byte[] input) throws IOException {
        if (input.length < Integer.BYTES) {
            return false;
        }
        compress(input);
        assertArrayEquals(input, Samples.bytesOf(segment));
        boolean hasRecord = hasRecord();

        Files.write(JournalDirectory.compressed(segment), input);
        return hasRecord() || hasRecord;
    }

    /** The first document becomes a plain block, and the rest one with delta coding. */
    private void compress(byte[] documents) throws IOException {
        int word = Integer.reverseBytes(ByteBuffer.wrap(documents).getInt());
        int second = Integer.BYTES + ((SegmentScan.lengthOf(word) + 3) & ~3);
        List<Block> blocks =
                second < documents.length
                        ? List.of(new Block(0, 1), new Block(second, 1))
                        : List.of(new Block(0, 1));
        Files.write(plain, documents);
        Path target = Files.write(JournalDirectory.compressed(segment), new byte[0]);
        CompressedSegment.write(plain, blocks, documents.length, target, _ -> {}, _ -> true);
    }

    /** Reads the segment to its end, and from an entry on. */
    private boolean hasRecord() throws IOException {
        SegmentScan.walk(segment, (_, _) -> true);
        try (SegmentScan scan = SegmentScan.openBefore(segment, 2)) {
            return scan.next() != null;
        }
    }
}
