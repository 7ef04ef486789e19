package org.jpmxcfs.log.chronicle;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/** Size and reach of a journal; if it is empty, {@code firstIndex} is {@code lastIndex + 1}. */
public record JournalStat(
        Path directory, List<SegmentStat> segments, long firstIndex, long lastIndex) {
    /** One file, with its first entry and the writer's time when it began. */
    public record SegmentStat(Path file, long firstIndex, long startedMillis, long diskBytes) {}

    /** {@code compressed} gives the size of a segment's compressed file, or 0 if it has none. */
    static JournalStat of(
            Path directory,
            SegmentTable table,
            ToLongFunction<Segment> compressed,
            long newestBytes,
            long lastIndex) {
        List<SegmentStat> segments = new ArrayList<>();
        for (int i = 0; i < table.all().size(); i++) {
            Segment segment = table.all().get(i);
            boolean isNewest = i == table.all().size() - 1;
            // Chronicle may have made the file larger than necessary: the next segment records
            // what was used.
            long bytes = isNewest ? newestBytes : table.all().get(i + 1).start().previousBytes();
            long compressedBytes = compressed.applyAsLong(segment);
            segments.add(
                    new SegmentStat(
                            compressedBytes > 0
                                    ? JournalDirectory.compressed(segment.file())
                                    : segment.file(),
                            segment.start().firstIndex(),
                            segment.start().timeMillis(),
                            compressedBytes > 0 ? compressedBytes : bytes));
        }
        return new JournalStat(directory, List.copyOf(segments), table.firstIndex(), lastIndex);
    }

    public long diskBytes() {
        return segments.stream().mapToLong(SegmentStat::diskBytes).sum();
    }
}
