package org.jpmxcfs.fuse.data;

import static java.util.stream.LongStream.concat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.jpmxcfs.log.chronicle.JournalStat;
import org.jpmxcfs.log.chronicle.JournalStat.SegmentStat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HistoryTest {
    private static final long DAY = Duration.ofDays(1).toMillis();
    private static final long NOW = 20_000 * DAY;
    private static final long IN_2099 = 47_000 * DAY;
    private static final History THREE_DAYS = new History(Duration.ofDays(3), 1L << 30);

    @Test
    void shouldKeepWhatIsYoung() {
        assertEquals(201, firstKept(NOW - 9 * DAY, NOW - 5 * DAY, NOW - 4 * DAY, NOW - DAY));
    }

    @Test
    void shouldDropWhatAClockInTheFutureHasBegun() {
        assertEquals(
                301, firstKept(NOW - 9 * DAY, IN_2099, IN_2099 + DAY, NOW - 4 * DAY, NOW - DAY));
    }

    @Test
    void shouldKeepWhatIsYoungAfterAStartWithAClockInThePast() {
        assertEquals(
                101, firstKept(NOW - 9 * DAY, NOW - 4 * DAY, NOW - 2 * DAY, NOW - 1000 * DAY, NOW));
    }

    @Test
    void shouldKeepAllWhileTheClockMayBeWrong() {
        JournalStat journal = journal(NOW - 9 * DAY, NOW - 5 * DAY, NOW - DAY);

        assertEquals(1, THREE_DAYS.firstYoung(journal, History.Run.NONE));
    }

    @Test
    void shouldAgeByEarlierRunsThatHaveBegunSegmentsEachDay() {
        JournalStat journal = journal(daily(NOW - 400 * DAY, 400).toArray());

        assertEquals(3501, History.DEFAULT.firstYoung(journal, anHourUpTo(NOW)));
    }

    @ParameterizedTest
    @ValueSource(longs = {10, 730, 27_000})
    void shouldNotAgeByAClockThatIsAheadOrByANodeThatWasOff(long days) {
        long then = NOW + days * DAY;
        JournalStat running = journal(daily(NOW - 385 * DAY, 385).toArray());
        JournalStat started =
                journal(concat(daily(NOW - 385 * DAY, 385), daily(then - DAY, 2)).toArray());

        assertEquals(1, History.DEFAULT.firstYoung(running, anHourUpTo(then)));
        assertEquals(1, History.DEFAULT.firstYoung(started, anHourUpTo(then)));
    }

    @Test
    void shouldNotAgeWhenAClockThatWasBehindIsCorrected() {
        JournalStat journal =
                journal(concat(daily(NOW - 900 * DAY, 30), daily(NOW - DAY, 2)).toArray());

        assertEquals(1, History.DEFAULT.firstYoung(journal, anHourUpTo(NOW)));
    }

    @Test
    void shouldAgeWhileTheNodeRunsWithoutAnyChange() {
        JournalStat journal = journal(NOW - 900 * DAY, NOW - 400 * DAY);

        assertEquals(
                101, History.DEFAULT.firstYoung(journal, new History.Run(NOW - 400 * DAY, NOW)));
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

    /** On a node that has always been running. */
    private static long firstKept(long... startedMillis) {
        return THREE_DAYS.firstYoung(journal(startedMillis), new History.Run(0, NOW));
    }

    private static History.Run anHourUpTo(long nowMillis) {
        return new History.Run(nowMillis - Duration.ofHours(1).toMillis(), nowMillis);
    }

    private static LongStream daily(long firstMillis, int count) {
        return LongStream.range(0, count).map(day -> firstMillis + day * DAY);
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
