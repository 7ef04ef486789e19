package org.jpmxcfs.log.chronicle;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.EntryRange;
import org.jpmxcfs.log.chronicle.plain.PlainAppender;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.util.FileTree;

/** Writes a damaged or missing segment again: its intact records, with substitutes for entries. */
final class SegmentCopy {
    private final PlainAppender out;
    private final List<EntryRange> replaced;
    private final LongFunction<Entry> substitutes;
    private final RecordCodec codec = new RecordCodec();
    private final ByteBuffer frame =
            ByteBuffer.allocate(RecordCodec.RECORD_BYTES_MAX).order(ByteOrder.LITTLE_ENDIAN);
    private long lastIndex; // entries up to this one are written or skipped

    private SegmentCopy(
            PlainAppender out, List<EntryRange> replaced, LongFunction<Entry> substitutes) {
        this.out = out;
        this.replaced = replaced;
        this.substitutes = substitutes;
    }

    /**
     * Writes a closed segment to {@code target}, and syncs it. A gap outside the replaced ranges
     * remains one.
     *
     * @param end index of the first entry of the next segment
     */
    static void write(
            Segment segment,
            long end,
            List<EntryRange> replaced,
            LongFunction<Entry> substitutes,
            Path target)
            throws IOException {
        Files.deleteIfExists(target);
        Files.createFile(target, FileTree.OWNER_FILE);
        try (PlainAppender out = new PlainAppender(target, JournalDirectory.ROLL_CYCLE)) {
            new SegmentCopy(out, replaced, substitutes).copy(segment, end);
            out.appendEnd();
        } catch (IOException e) {
            Files.delete(target); // it may have filled the disk
            throw e;
        }
        DurableFiles.sync(target);
    }

    /** Writes a segment that has no file yet, with nothing but its first record. */
    static void writeEmpty(Segment segment, Path target) throws IOException {
        write(segment, segment.start().firstIndex(), List.of(), Map.<Long, Entry>of()::get, target);
    }

    private void copy(Segment segment, long end) throws IOException {
        lastIndex = segment.start().firstIndex() - 1;
        out.append(frame, codec.encodeStart(segment.start(), frame));
        if (segment.exists()) {
            new SegmentWalk(0).read(segment, 0, record -> copyRecord(record, end));
        }
        substituteUpTo(end - 1);
    }

    private void copyRecord(ByteBuffer record, long end) throws IOException {
        long index = RecordCodec.index(record);
        if (index < end && RecordCodec.kind(record) != RecordCodec.STARTED) {
            substituteUpTo(index);
            if (!RecordCodec.isEntry(record) || lastIndex < index) {
                out.append(record, record.limit());
            }
            lastIndex = index;
        }
    }

    private void substituteUpTo(long index) throws IOException {
        for (EntryRange range : replaced) {
            long last = Math.min(index, range.last());
            for (long next = Math.max(lastIndex + 1, range.first()); next <= last; next++) {
                out.append(frame, codec.encodeEntry(substitutes.apply(next), frame));
                lastIndex = next;
            }
        }
    }
}
