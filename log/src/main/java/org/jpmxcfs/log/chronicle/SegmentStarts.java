package org.jpmxcfs.log.chronicle;

import java.io.File;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.util.FileTree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first records of compressed segments, together in one file. Without it, a start after a year,
 * and each command that reads the history, would open each of hundreds of segments.
 *
 * <p>The file may be missing, old or damaged: a record is used only if it is intact, and if the
 * file of its segment still has the same size and time.
 */
final class SegmentStarts {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentStarts.class);
    private static final String FILE = ".starts"; // hidden files are ignored by all versions
    private static final int RECORD_BYTES_MAX = 512;
    private static final int HEADER_BYTES = 2 * Long.BYTES + 2 * Integer.BYTES;

    /** Segments that the file may lack before it is written again. */
    static final int MISSING_MAX = 16;

    private final Map<Integer, Known> byCycle = new HashMap<>();
    private final Set<Integer> used = new HashSet<>(); // cycles of the valid records
    private final RecordCodec codec = new RecordCodec();

    private record Known(long bytes, long modifiedMillis, ByteBuffer record) {}

    private SegmentStarts() {}

    static SegmentStarts in(Path directory) {
        SegmentStarts starts = new SegmentStarts();
        try {
            Path file = directory.resolve(FILE);
            if (Files.exists(file)) {
                starts.read(ByteBuffer.wrap(Files.readAllBytes(file)));
            }
        } catch (IOException | BufferUnderflowException e) {
            LOG.debug(
                    "cannot read the journal's cache file {}; reading the segments instead",
                    FILE,
                    e); // segments that are missing here are opened
        }
        return starts;
    }

    private void read(ByteBuffer all) {
        all.order(ByteOrder.LITTLE_ENDIAN);
        while (all.hasRemaining()) {
            int cycle = all.getInt();
            long bytes = all.getLong();
            long modifiedMillis = all.getLong();
            int length = all.getInt();
            if (length < 0 || length > all.remaining()) {
                return;
            }
            ByteBuffer record = all.slice(all.position(), length);
            all.position(all.position() + length);
            byCycle.put(
                    cycle, new Known(bytes, modifiedMillis, record.order(ByteOrder.LITTLE_ENDIAN)));
        }
    }

    SegmentScan.First first(Path segment) throws IOException {
        int cycle = JournalDirectory.cycleOf(segment);
        Known known = byCycle.get(cycle);
        if (known != null
                && isOf(known, segment)
                && codec.isIntact(known.record)
                && !RecordCodec.isNewer(known.record)) {
            SegmentStart start = RecordCodec.decodeStart(known.record);
            if (start != null) {
                used.add(cycle);
                return SegmentScan.First.of(start);
            }
        }
        return SegmentScan.first(segment);
    }

    private static boolean isOf(Known known, Path segment) {
        File file = JournalDirectory.compressedFile(segment);
        return file.length() == known.bytes && file.lastModified() == known.modifiedMillis;
    }

    /** Writes the file again if it lacked more than a few of these segments. */
    void update(Path directory, List<Segment> segments) {
        if (compressed(segments).stream().filter(s -> !used.contains(s.cycle())).count()
                > MISSING_MAX) {
            write(directory, segments);
        }
    }

    private static List<Segment> compressed(List<Segment> segments) {
        return segments.stream().filter(s -> JournalDirectory.isCompressed(s.file())).toList();
    }

    /** Writes the file for those of these segments that are compressed. */
    static void write(Path directory, List<Segment> segments) {
        List<Segment> compressed = compressed(segments);
        RecordCodec codec = new RecordCodec();
        ByteBuffer all =
                ByteBuffer.allocate(compressed.size() * (HEADER_BYTES + RECORD_BYTES_MAX))
                        .order(ByteOrder.LITTLE_ENDIAN);
        ByteBuffer record = ByteBuffer.allocate(RECORD_BYTES_MAX).order(ByteOrder.LITTLE_ENDIAN);
        for (Segment segment : compressed) {
            File file = JournalDirectory.compressedFile(segment.file());
            int length = codec.encodeStart(segment.start(), record);
            all.putInt(segment.cycle()).putLong(file.length()).putLong(file.lastModified());
            all.putInt(length).put(record.limit(length));
        }
        byte[] bytes = Arrays.copyOf(all.array(), all.position());
        try {
            DurableFiles.replace(directory.resolve(FILE), bytes, FileTree.OWNER_FILE);
        } catch (IOException e) {
            LOG.debug(
                    "cannot write the journal's cache file {}; the next start may take longer",
                    FILE,
                    e);
        }
    }
}
