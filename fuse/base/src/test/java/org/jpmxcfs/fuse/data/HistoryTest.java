package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.log.chronicle.JournalStat;
import org.jpmxcfs.log.chronicle.JournalStat.SegmentStat;
import org.junit.jupiter.api.Test;

class HistoryTest {
    private static final long DAY = Duration.ofDays(1).toMillis();
    private static final long NOW = 20_000 * DAY;
    private static final long IN_2099 = 47_000 * DAY;
    private static final History THREE_DAYS = new History(Duration.ofDays(3), 1L << 30);

    @Test
    void shouldKeepWhatIsYoung() {
        assertEquals(
                201,
                THREE_DAYS.firstIndexToKeep(
                        journal(NOW - 9 * DAY, NOW - 5 * DAY, NOW - 4 * DAY, NOW - DAY),
                        NOW,
                        Long.MAX_VALUE));
    }

    @Test
    void shouldDropWhatAClockInTheFutureHasBegun() {
        assertEquals(
                301,
                THREE_DAYS.firstIndexToKeep(
                        journal(NOW - 9 * DAY, IN_2099, IN_2099 + DAY, NOW - 4 * DAY, NOW - DAY),
                        NOW,
                        Long.MAX_VALUE));
    }

    @Test
    void shouldKeepWhatIsYoungAfterAStartWithAClockInThePast() {
        assertEquals(
                101,
                THREE_DAYS.firstIndexToKeep(
                        journal(NOW - 9 * DAY, NOW - 4 * DAY, NOW - 2 * DAY, NOW - 1000 * DAY, NOW),
                        NOW,
                        Long.MAX_VALUE));
    }

    @Test
    void shouldKeepAllWhileTheClockMayBeWrong() {
        assertEquals(
                1,
                THREE_DAYS.firstIndexToKeep(
                        journal(NOW - 9 * DAY, NOW - 5 * DAY, NOW - DAY), 0, Long.MAX_VALUE));
    }

    @Test
    void shouldHaveLongerSegmentsInAYearThanInAMonth() {
        assertEquals(
                Duration.ofHours(12).toMillis(),
                new History(Duration.ofDays(365), 4L << 30).segmentMillis());
        assertEquals(
                Duration.ofHours(1).toMillis(),
                new History(Duration.ofDays(30), 1L << 30).segmentMillis());
        assertEquals(
                Duration.ofMinutes(1).toMillis(),
                new History(Duration.ofMinutes(5), 1L << 30).segmentMillis());
    }

    @Test
    void shouldGrowBeyondAGibibyteByDefaultOnlyWhileATenthOfTheDiskStaysFree() {
        long disk = 20L << 30;
        // Beside the journal, so much is free.
        assertEquals(4L << 30, limit(History.DEFAULT, 3L << 30, disk, 5L << 30));
        assertEquals(3L << 30, limit(History.DEFAULT, 3L << 30, disk, 2L << 30));
        assertEquals(2L << 30, limit(History.DEFAULT, 3L << 30, disk, 1L << 30));
        assertEquals(1L << 30, limit(History.DEFAULT, 1L << 30, disk, 1L << 30));
        assertEquals(1L << 30, limit(History.DEFAULT, 1L << 30, disk, 512L << 20));
        assertEquals(768L << 20, limit(History.DEFAULT, 1L << 30, disk, 256L << 20));
    }

    @Test
    void shouldLeaveHalfAGibibyteFreeWithAGivenSize() {
        History given = new History(Duration.ofDays(365), 4L << 30);

        assertEquals(4L << 30, limit(given, 4L << 30, 1L << 40, 512L << 20));
        assertEquals(3L << 30, limit(given, 3L << 30, 1L << 40, 512L << 20));
    }

    /** The most that a journal of this size may take. */
    private static long limit(History history, long journalBytes, long diskBytes, long freeBytes) {
        SegmentStat segment = new SegmentStat(Path.of("segment"), 1, NOW, journalBytes);
        JournalStat journal = new JournalStat(Path.of("journal"), List.of(segment), 1, 9);
        return history.bytesMax(
                history.spaceBytes(journal, new DiskLimits(diskBytes, freeBytes, 0, 0)));
    }

    /** Segments of 100 entries, begun at these times. */
    private static JournalStat journal(long... startedMillis) {
        List<SegmentStat> segments = new ArrayList<>();
        for (long started : startedMillis) {
            long first = segments.size() * 100L + 1;
            segments.add(new SegmentStat(Path.of("segment-" + first), first, started, 4096));
        }
        return new JournalStat(Path.of("journal"), segments, 1, segments.size() * 100L);
    }
}
