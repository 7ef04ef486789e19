package org.jpmxcfs.fuse.retention;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.archive.Archive;
import org.jpmxcfs.fuse.data.History;
import org.jpmxcfs.log.chronicle.JournalStat;
import org.jpmxcfs.log.chronicle.JournalStat.SegmentStat;
import org.jpmxcfs.log.util.Plural;

/**
 * How far back the history of a node reaches.
 *
 * @param expected how far it will at its present rate of growth; empty while that is unknown
 * @param warning that the size limit deletes what the age limit would keep; otherwise empty
 */
public record HistoryReach(Duration present, Optional<Duration> expected, String warning) {
    /** Retention leaves at least this share of a limit filled. */
    private static final double FILLED_SHARE_MIN = 0.75;

    /** Judges by the sizes and ages of the segments. */
    static HistoryReach of(
            History limits, JournalStat journal, Optional<Archive.State> archive, long nowMillis) {
        long oldestMillis = journal.segments().getFirst().startedMillis();
        if (archive.isPresent() && archive.get().lastIndex() + 1 >= journal.firstIndex()) {
            oldestMillis =
                    Math.min(
                            oldestMillis,
                            archive.get().records().segments().getFirst().startedMillis());
        }
        Duration present = Duration.ofMillis(Math.max(0, nowMillis - oldestMillis));
        long shareBytes = limits.archiveBytesMax();
        JournalStat lasting = archive.map(Archive.State::records).orElse(journal);
        // Without an archive, the journal's rate is only an upper bound.
        Optional<Duration> expected =
                timeToFill(lasting.segments(), (long) (FILLED_SHARE_MIN * shareBytes))
                        .filter(time -> archive.isPresent() || time.compareTo(limits.age()) >= 0)
                        .map(time -> time.compareTo(limits.age()) < 0 ? time : limits.age());
        boolean isCutShort =
                limits.isAgeExpected()
                        && archive.filter(Archive.State::hasDeletedHistory).isPresent()
                        && lasting.diskBytes() >= shareBytes / 2
                        && present.compareTo(limits.age()) < 0
                        && expected.filter(time -> time.compareTo(limits.age()) < 0).isPresent();
        return new HistoryReach(present, expected, isCutShort ? warning(limits, present) : "");
    }

    /** The newest segment is left out, because it is not compressed yet. */
    private static Optional<Duration> timeToFill(List<SegmentStat> segments, long bytes) {
        SegmentStat newest = segments.getLast();
        long endedBytes =
                segments.stream().mapToLong(SegmentStat::diskBytes).sum() - newest.diskBytes();
        long millis = newest.startedMillis() - segments.getFirst().startedMillis();
        return endedBytes == 0 || millis <= 0
                ? Optional.empty()
                : Optional.of(Duration.ofMillis((long) ((double) millis * bytes / endedBytes)));
    }

    private static String warning(History limits, Duration present) {
        String reach =
                present.toDays() > 0
                        ? Plural.of(present.toDays(), "day")
                        : Plural.of(present.toMinutes(), "minute");
        return "the history reaches back only %s, less than its age limit, because the history has reached the size limit of --history=%s: raise that limit, or give only a size"
                .formatted(reach, limits.text());
    }
}
