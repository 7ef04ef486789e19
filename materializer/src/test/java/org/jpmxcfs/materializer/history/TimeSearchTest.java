package org.jpmxcfs.materializer.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.jpmxcfs.log.TestSeed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TimeSearchTest {
    private static final long MINUTE = 60_000;
    private static final long YEAR = 365L * 24 * 60 * MINUTE;
    private static final long START = 50 * YEAR;

    private final List<Dated> entries = new ArrayList<>(); // entry n at n - 1

    /**
     * An entry.
     *
     * @param trueMillis when it was written, which nobody knows
     */
    private record Dated(int node, long segment, long trueMillis, long entryMillis) {}

    @Test
    void shouldFindTheLastEntryAtATime() {
        // given
        write(1, 1, 0, 0, 1, 2, 3);

        // when, then
        assertEquals(2, find(1));
        assertEquals(3, find(2.5));
        assertEquals(4, find(90));
        assertEquals(TimeSearch.NONE, find(-1));
    }

    @Test
    void shouldNotTakeAStartWithAClockInThePastForThePast() {
        // given
        write(1, 1, 0, 0, 10, 20, 30);
        write(1, 2, -YEAR, 40, 41);
        write(1, 2, 0, 42, 50);

        // when, then: also if nothing else was changed since that time
        assertEquals(2, find(15));
        assertEquals(4, find(35));
        assertEquals(7, find(45));
        assertEquals(TimeSearch.NONE, find(-5));
        assertEquals(8, find(60));
    }

    @Test
    void shouldNotTakeAStartWithAClockAnHourAheadForTheFuture() {
        // given
        write(1, 1, 0, 0, 10);
        write(1, 2, 60 * MINUTE, 20, 21);
        write(1, 2, 0, 22, 30, 50);

        // when, then
        assertEquals(6, find(40));
        assertEquals(2, find(15));
    }

    @Test
    void shouldFollowAClockThatWasSetRightBeforeTheNextStart() {
        // given
        write(1, 1, 0, 0, 10);
        write(1, 2, 60 * MINUTE, 20, 21);
        write(1, 3, 0, 22, 30, 50);

        // when, then
        assertEquals(6, find(40));
    }

    @Test
    void shouldDoubtOnlyTheTimesAroundAClockThatWasSetBack() {
        // given
        write(1, 1, 0, 0, 10, 20);
        write(1, 1, 10 * MINUTE, 21);
        write(1, 1, 0, 22, 40, 50);

        // when, then
        assertEquals(
                List.of(false, true, true, true, false),
                Stream.of(15.0, 21.5, 25.0, 35.0, 45.0).map(this::isUncertain).toList());
    }

    @Test
    void shouldDoubtOnlyTheMinutesOfAStartWithAWrongClock() {
        // given
        write(1, 1, 0, 0, 10);
        write(1, 2, YEAR, 20);
        write(1, 2, 0, 22, 30, 35);
        write(1, 3, -YEAR, 40);
        write(1, 3, 0, 42, 50);

        // when, then
        assertEquals(
                List.of(false, true, false, true, false),
                Stream.of(5.0, 21.0, 25.0, 41.0, 45.0).map(this::isUncertain).toList());
    }

    private boolean isUncertain(double minute) {
        return search(START + (long) (minute * MINUTE), START + 2 * YEAR).result().isUncertain();
    }

    @Test
    void shouldIgnoreAClockBeyondThePresent() {
        // given
        write(1, 1, 0, 0, 10);
        write(1, 1, 70 * YEAR, 20);
        write(1, 1, 0, 30, 50);

        // when, then
        assertEquals(4, find(40));
    }

    @Test
    void shouldLeaveOutAMistakeAlthoughTheNodeThatIsBehindWritesMore() {
        // given: an edit on node 1 at minute 65, and node 2 ten minutes behind
        write(1, 1, 0, 0, 62, 65);
        write(2, 1, -10 * MINUTE, 65.2, 65.4, 65.6, 65.8, 66);

        // when, then
        assertEquals(2, find(63));
    }

    @Test
    void shouldNotTakeManyEntriesOfAClockInThePastForThePast() {
        // given
        write(1, 1, 0, 0, 10, 20);
        write(1, 2, -YEAR, 40, 41, 42, 43, 44);
        write(1, 2, 0, 45, 50);

        // when, then
        assertEquals(2, find(15));
    }

    @Test
    void shouldLeaveOutAMistakeAlthoughTheOtherNodeIsBehind() {
        // given: an edit on node 1 at minute 65, and node 2 ten minutes behind
        write(1, 1, 0, 0, 62, 65);
        write(2, 1, -10 * MINUTE, 65.5, 66);

        // when, then
        assertEquals(2, find(63));
    }

    @Test
    @Tag("slow")
    void shouldFindTheStateOfATimeWhateverOneClockOfThreeSays() {
        long seed = TestSeed.get();
        Random random = new Random(seed);
        for (int run = 0; run < 2_000; run++) {
            // given
            entries.clear();
            writeForAnHour(random);
            long time = START + 5 * MINUTE + random.nextInt((int) (50 * MINUTE));

            // when
            int found = (int) find(time, START + 60 * MINUTE);

            // then: off by the time within which clocks agree, and the pause between their entries
            String which = "seed " + seed + ", run " + run;
            assertTrue(found > 0, which);
            assertTrue(entries.get(found - 1).trueMillis <= time + 21_000, which);
            assertTrue(entries.get(found).trueMillis >= time - 21_000, which);
        }
    }

    /** Three nodes write all the time; the clock of one is wrong, always or after a start. */
    private void writeForAnHour(Random random) {
        int wrong = 1 + random.nextInt(3);
        long error =
                (random.nextBoolean() ? 1 : -1) * (long) (MINUTE * Math.exp(random.nextInt(15)));
        long since = START + random.nextInt((int) (60 * MINUTE));
        long until = since + random.nextInt((int) (10 * MINUTE));
        boolean isAlways = random.nextBoolean();
        for (long now = START; now < START + 60 * MINUTE; now += 1 + random.nextInt(3_000)) {
            int node = 1 + entries.size() % 3; // so none is silent for more than 9 s
            boolean isWrong = node == wrong && (isAlways || now >= since && now < until);
            long skew = node * 500L;
            long segment = wrong == 1 && now >= since ? 2 : 1; // the journal is that of node 1
            entries.add(new Dated(node, segment, now, now + skew + (isWrong ? error : 0)));
        }
    }

    private void write(int node, long segment, long aheadMillis, double... minutes) {
        for (double minute : minutes) {
            long now = START + (long) (minute * MINUTE);
            entries.add(new Dated(node, segment, now, now + aheadMillis));
        }
    }

    private long find(double minute) {
        return find(START + (long) (minute * MINUTE), START + 100 * MINUTE);
    }

    private long find(long timeMillis, long futureMillis) {
        return search(timeMillis, futureMillis).found();
    }

    private TimeSearch search(long timeMillis, long futureMillis) {
        TimeSearch search = new TimeSearch(timeMillis, futureMillis);
        for (int i = 0; i < entries.size(); i++) {
            Dated entry = entries.get(i);
            search.add(i + 1, entry.node, entry.entryMillis, entry.segment);
        }
        return search;
    }
}
