package org.jpmxcfs.fuse.cluster.ordering;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.materializer.views.ClusterLog;
import org.jpmxcfs.materializer.views.LogLine;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogRecorderTest {
    private static final String OWN_NODE = "own";
    private static final String POSSIBLE_GAP = "gap?";

    @TempDir private Path directory;
    private final ClusterLog stored = new ClusterLog();
    private final List<String> recorded = new ArrayList<>();
    private int acceptedMax = Integer.MAX_VALUE;
    private long startSeconds;
    private LogRecorder recorder;

    @BeforeEach
    void restart() {
        recorder =
                new LogRecorder(
                        new DataDirectory(directory),
                        stored,
                        LogRecorder.notLoggedBy(OWN_NODE, stored, startSeconds),
                        this::append);
    }

    private boolean append(long timeSeconds, LogMessage message) {
        if (recorded.size() == acceptedMax) {
            return false;
        }
        Entry entry = new Entry(recorded.size() + 1, 0, 0, 0, timeSeconds * 1000, message);
        LogLine line = stored.append(entry, message);
        String gap =
                line.text().startsWith("lines may be missing")
                        ? POSSIBLE_GAP
                        : line.text().replaceFirst("missing here: (.*), which.*", "gap of $1");
        return recorded.add(line.isGap() ? gap : line.text());
    }

    private static LogLine line(String node, long uid, long timeSeconds, String text) {
        return new LogLine(uid, 0, timeSeconds, 6, 7, node, "root@pam", "pvedaemon", text);
    }

    /** Lines such as {@code a5}, one a second. */
    private static List<LogLine> lines(String node, long first, long last) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(uid -> line(node, uid, 1000 + uid, node + uid))
                .toList();
    }

    private static List<LogLine> join(List<LogLine> older, List<LogLine> newer) {
        return Stream.concat(older.stream(), newer.stream()).toList();
    }

    private static List<String> texts(List<LogLine> lines) {
        return lines.stream().map(LogLine::text).toList();
    }

    @Test
    void overlappingRingsGiveEachLineOnce() throws IOException {
        recorder.record(lines("a", 1, 800));
        recorder.record(lines("a", 201, 1000));
        recorder.record(lines("a", 1001, 1800));

        assertEquals(texts(lines("a", 1, 1800)), recorded);
    }

    @Test
    void equalLinesOfOneSecondAreDistinctAcrossARestart() throws IOException {
        List<LogLine> logins =
                LongStream.rangeClosed(1, 3).mapToObj(uid -> line("a", uid, 5, "login")).toList();
        recorder.record(logins.subList(0, 2));

        restart();
        recorder.record(logins);

        assertEquals(List.of("login", "login", "login"), recorded);
    }

    @Test
    void aRingThatIsLongerThanTheStoredLinesRepeatsNoneAfterARestart() throws IOException {
        recorder.record(lines("a", 1, ClusterLog.LINES_MAX + 200));

        restart();
        recorder.record(lines("a", 5, ClusterLog.LINES_MAX + 204));

        assertEquals(texts(lines("a", 1, ClusterLog.LINES_MAX + 204)), recorded);
    }

    @Test
    void olderLinesOfAMergeAreRecorded() throws IOException {
        recorder.record(join(lines("b", 1, 1), lines("a", 5, 6)));

        recorder.record(join(lines("b", 1, 3), lines("a", 3, 6)));

        assertEquals(List.of("b1", "a5", "a6", "b2", "b3", "a3", "a4"), recorded);
    }

    @Test
    void anOverrunIsAGapOfKnownSize() throws IOException {
        recorder.record(lines("a", 1, 2));

        recorder.record(lines("a", 10, 11));

        assertEquals(List.of("a1", "a2", "gap of 7 lines of a", "a10", "a11"), recorded);
    }

    @Test
    void anOverrunDuringAStopIsAPossibleGap() throws IOException {
        recorder.record(lines("a", 1, 2));

        restart();
        recorder.record(lines("a", 10, 11));

        assertEquals(List.of("a1", "a2", POSSIBLE_GAP, "a10", "a11"), recorded);
    }

    @Test
    void theFirstRingIsNoGap() throws IOException {
        recorder.record(lines("a", 10, 11));

        assertEquals(List.of("a10", "a11"), recorded);
    }

    @Test
    void aRestartedDaemonIsRecordedAlthoughItsClockWentBack() throws IOException {
        recorder.record(lines("a", 1, 2));

        recorder.record(List.of(line("a", 1, 5, "start")));

        assertEquals(List.of("a1", "a2", POSSIBLE_GAP, "start"), recorded);
    }

    @Test
    void linesThatComeBackFromOtherNodesAreNotRepeated() throws IOException {
        List<LogLine> start = List.of(line("a", 1, 2000, "start"));
        recorder.record(lines("a", 1, 2));
        restart();
        recorder.record(start);

        recorder.record(join(lines("a", 1, 3), start));

        assertEquals(List.of("a1", "a2", POSSIBLE_GAP, "start", "a3"), recorded);
    }

    @Test
    void aRedactedLineIsNotRecordedAgain() throws IOException {
        List<LogLine> ring = List.of(line("a", 1, 5, "pw tiger"), line("a", 2, 5, "pw lions"));
        recorder.record(ring.subList(0, 1));
        stored.edit(line -> line.withText("pw <***>"));

        restart();
        recorder.record(ring);

        assertEquals(List.of("pw tiger", "pw lions"), recorded);
    }

    @Test
    void ownLinesAndTheBookkeepingOfOlderNodesAreLeftOutWithoutAGap() throws IOException {
        LogLine author =
                new LogLine(2, 0, 1002, 6, 7, "a", "bob@pve", "pveproxy", "PUT / (entries 3 to 4)");

        recorder.record(
                List.of(
                        line("a", 1, 1001, "a1"),
                        author,
                        line(OWN_NODE, 1, 1002, "own"),
                        line("a", 3, 1003, "a3")));

        assertEquals(List.of("a1", "a3"), recorded);
    }

    @Test
    void ownLinesThatPmxcfsHasLoggedAreRecordedOnce() throws IOException {
        startSeconds = 2000;
        List<LogLine> start = List.of(line(OWN_NODE, 1, startSeconds, "start"));

        for (int i = 0; i < 2; i++) {
            restart();
            recorder.record(start);
            recorder.record(join(lines(OWN_NODE, 5, 6), start));
        }

        assertEquals(List.of("own5", "own6"), recorded);
    }

    @Test
    void aRingThatOwnLinesHaveFilledIsNoGap() throws IOException {
        recorder.record(lines("a", 1, 2));

        recorder.record(join(lines(OWN_NODE, 5, 6), List.of(line("a", 1, 2000, "start"))));

        assertEquals(List.of("a1", "a2", "start"), recorded);
    }

    @Test
    void aDeclinedLineIsRecordedByTheNextCall() throws IOException {
        acceptedMax = 2;
        assertFalse(recorder.record(lines("a", 1, 4)));

        acceptedMax = Integer.MAX_VALUE;
        assertTrue(recorder.record(lines("a", 1, 4)));

        assertEquals(texts(lines("a", 1, 4)), recorded);
    }

    @Test
    void theNewestLinesSufficeOnlyIfNoneIsMissingBeforeThem() throws IOException {
        recorder.record(join(lines("b", 1, 1), lines("a", 1, 3)));

        assertTrue(recorder.isContinuedBy(lines("a", 3, 9)));
        assertFalse(recorder.isContinuedBy(lines("c", 4, 9)));
        assertFalse(recorder.isContinuedBy(join(lines("a", 3, 3), lines("b", 5, 5))));
    }
}
