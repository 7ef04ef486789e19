package org.jpmxcfs.fuse.tab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.control.LinkRequests.LastingChanges;
import org.jpmxcfs.fuse.history.view.Coverage.Period;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the runs of the script and the readings of the view, on a simulated clock. */
class TabWatchTest {
    private static final int LOOKS_A_MINUTE = 12;
    private static final String FIRST = "covers 0-9@0";

    @TempDir private Path directory;
    @AutoClose private TabWatch watch;

    private List<Period> periods = List.of(new Period(0, 9, 0));
    private Optional<LastingChanges> changes = Optional.of(new LastingChanges(0, true));
    private boolean isRenewable = true;
    private long nanos;
    private int readingCount;
    private int renewalCount;

    @BeforeEach
    void announce() throws IOException {
        Path script = directory.resolve("watch.pl");
        Files.writeString(
                script,
                """
                open(my $log, '>>', '%1$s/announced');
                print $log "$ARGV[0]\\n";
                die "no tab\\n" if -e '%1$s/broken';\
                """
                        .formatted(directory));
        watch = watchOf(script, TabWatch.RUN_MAX);
        watch.attempt();
    }

    private TabWatch watchOf(Path script, Duration runMax) {
        return new TabWatch(
                script, this::readPeriods, () -> changes, this::renew, () -> nanos, runMax);
    }

    @Test
    void shouldNotBlameTheTabWhileTheScriptWaitsForPmxcfs() throws IOException {
        Path waiting = Files.writeString(directory.resolve("waiting.pl"), "<STDIN>;");
        try (TabWatch besideHung = watchOf(waiting, Duration.ZERO)) {
            besideHung.attempt();

            assertEquals(Optional.empty(), besideHung.warning());
        }
    }

    @Test
    void shouldOnlyRenewTheAnnouncementWhileNothingLastingChanges() throws IOException {
        look(60 * LOOKS_A_MINUTE);

        assertEquals(List.of(FIRST), announced());
        assertEquals(1, readingCount);
        assertEquals(60, renewalCount);
    }

    @Test
    void shouldAnnounceAtTheNextLookAfterAChangeOnlyIfThePeriodsDiffer() throws IOException {
        changes = Optional.of(new LastingChanges(1, true));
        look(2);
        periods = List.of(new Period(0, 9, 0), new Period(12, 20, 0));
        changes = Optional.of(new LastingChanges(2, true));
        look(1);

        assertEquals(List.of(FIRST, FIRST + " 12-20@0"), announced());
        assertEquals(3, readingCount);
    }

    @Test
    void shouldWithdrawThePeriodsOfANodeThatHasLostTrackUntilItAnswersAgain() throws IOException {
        List<Period> before = periods;
        periods = List.of();
        changes = Optional.of(new LastingChanges(0, false));
        look(1);
        changes = Optional.of(new LastingChanges(0, true));
        look(1);
        periods = before;
        look(1);

        assertEquals(List.of(FIRST, "covers ", FIRST), announced());
    }

    @Test
    void shouldRunTheScriptWhenTheDaemonAsksAndRepeatItUntilItSucceeds() throws IOException {
        Path broken = Files.createFile(directory.resolve("broken"));
        isRenewable = false;
        look(LOOKS_A_MINUTE);
        Optional<String> warning = watch.warning();
        isRenewable = true;
        Files.delete(broken);
        look(2 * LOOKS_A_MINUTE);

        assertTrue(warning.orElseThrow().endsWith("no tab"), warning::toString);
        assertEquals(Optional.empty(), watch.warning());
        assertEquals(Collections.nCopies(3, FIRST), announced());
    }

    @Test
    void shouldReadAtEachLookWhileTheViewIsRebuilt() throws IOException {
        changes = Optional.empty();
        isRenewable = false;

        look(2 * LOOKS_A_MINUTE);

        assertEquals(Collections.nCopies(3, FIRST), announced());
        assertEquals(1 + 2 * LOOKS_A_MINUTE, readingCount);
    }

    private void look(int count) {
        for (int i = 0; i < count; i++) {
            nanos += TimeUnit.MINUTES.toNanos(1) / LOOKS_A_MINUTE;
            watch.attempt();
        }
    }

    private List<Period> readPeriods() {
        readingCount++;
        return periods;
    }

    private boolean renew() {
        renewalCount++;
        return isRenewable;
    }

    private List<String> announced() throws IOException {
        return Files.readAllLines(directory.resolve("announced"));
    }
}
