package org.jpmxcfs.fuse.machine.systemd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StartProgressTest {
    private final List<String> lines = new ArrayList<>();
    private long nowSeconds;
    private final StartProgress progress =
            new StartProgress(lines::add, () -> TimeUnit.SECONDS.toNanos(nowSeconds));

    @Test
    void shouldReportAfterTwoSecondsOfReplayAndThenEveryThree() {
        for (int done = 0; done < 8; done++) {
            advanceAt(60L + done, done, 10);
        }

        assertEquals(
                List.of(
                        "reading the journal: 2 of 10 entries (20 %)",
                        "reading the journal: 5 of 10 entries (50 %)"),
                lines);
    }

    @Test
    void shouldNotReportAReplayThatStandsStill() {
        advanceAt(0, 4, 10);
        advanceAt(100, 4, 10);

        assertEquals(List.of(), lines);
    }

    @Test
    void shouldReportAPhaseThatCountsFromZeroOrHasNoKnownEnd() {
        advanceAt(0, 10, 10);
        advanceAt(10, 0, 50);
        advanceAt(20, 7, 0);

        assertEquals(
                List.of(
                        "reading the journal: 0 of 50 entries (0 %)",
                        "reading the journal: 7 entries"),
                lines);
    }

    @Test
    void shouldFollowOnlyNewReportsOfAnotherProcess() {
        // given
        String stale = "reading the journal: 9 entries\n";
        String fresh = "reading the journal: 5 entries";
        Iterator<String> statuses =
                List.of(stale, stale, stale + fresh, stale + fresh, stale + "mounted").iterator();

        // when
        BooleanSupplier hasAdvanced = StartProgress.follow(statuses::next, lines::add);

        // then
        assertEquals(
                List.of(false, true, false, false),
                Stream.generate(hasAdvanced::getAsBoolean).limit(4).toList());
        assertEquals(List.of(fresh), lines);
    }

    private void advanceAt(long seconds, long done, long all) {
        nowSeconds = seconds;
        progress.advance(done, all);
    }
}
