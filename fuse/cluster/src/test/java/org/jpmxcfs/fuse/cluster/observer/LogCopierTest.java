package org.jpmxcfs.fuse.cluster.observer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.cluster.ordering.LogRecorder;
import org.jpmxcfs.fuse.cluster.ordering.UnsharedLines;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.machine.PmxcfsCalls;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.materializer.views.ClusterLog;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class LogCopierTest {
    @TempDir private Path mount;
    private final List<String> ring = new ArrayList<>(); // the newest first
    private final List<String> recorded = new ArrayList<>();
    private final ClusterLog stored = new ClusterLog();
    private boolean hasIpc = true;
    private boolean isIpcHung;
    private int dumpCount;
    private long nanos;
    private PmxcfsCalls pmxcfs;
    private LogCopier copier;

    @BeforeEach
    void copySixtyLines() throws IOException {
        pmxcfs = new PmxcfsCalls(mount);
        startObserver();
        logAndCopy(60);
    }

    private void startObserver() {
        LogRecorder recorder =
                new LogRecorder(new DataDirectory(mount), stored, _ -> true, this::append);
        UnsharedLines unshared = new UnsharedLines("node1", ClusterLog::new, _ -> fail());
        copier = new LogCopier(new PeerLog(pmxcfs), this::dumpAll, recorder, unshared, () -> nanos);
    }

    private boolean append(long seconds, LogMessage line) {
        stored.append(new Entry(recorded.size() + 1, 0, 0, 0, seconds * 1000, line), line);
        return recorded.add(line.text());
    }

    private byte[] dumpAll() throws IOException {
        if (!hasIpc) {
            throw new IOException("no connection");
        }
        if (isIpcHung) {
            Semaphore answer = new Semaphore(0);
            try {
                new PmxcfsCalls(mount, Duration.ZERO)
                        .brief(() -> {
                            answer.acquireUninterruptibly();
                            return "late";
                        });
            } finally {
                answer.release();
            }
        }
        dumpCount++;
        return dump(ring.size());
    }

    private byte[] dump(int count) {
        return ring.stream()
                .limit(count)
                .collect(Collectors.joining(",\n", "{\n\"data\": [\n", "\n]\n}\n"))
                .getBytes(StandardCharsets.UTF_8);
    }

    private static String line(String node, int uid, String text) {
        return ("{\"uid\": %d, \"time\": 1800000000, \"pri\": 6, \"tag\": \"qm\", \"pid\": 5,"
                        + " \"node\": \"%s\", \"user\": \"alice@pve\", \"msg\": \"%s\"}")
                .formatted(uid, node, text);
    }

    private void logAndCopy(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            int uid = ring.size() + 1;
            ring.add(0, line("node1", uid, "line " + uid));
        }
        Files.write(mount.resolve(".clusterlog"), dump(PeerLog.SHOWN_MAX));
        copier.copy();
    }

    @Test
    void aBurstIsReadFromTheWholeRing() throws IOException {
        logAndCopy(200);

        assertEquals(260, recorded.size());
        assertEquals(List.of("line 60", "line 61"), recorded.subList(59, 61));
    }

    /** Returns the lines that pmxcfs has lost. */
    private List<String> restartPmxcfs() throws IOException {
        List<String> lost = List.copyOf(ring);
        ring.clear();
        ring.add(line("node1", 1, "start").replace("1800000000", "1800000009"));
        logAndCopy(0);
        return lost;
    }

    @Test
    void aRestartOfPmxcfsIsNoGapIfAMergeFollows() throws IOException {
        ring.addAll(restartPmxcfs());

        logAndCopy(0);

        assertEquals(List.of("start"), recorded.subList(60, recorded.size()));
    }

    @Test
    void aRestartOfPmxcfsBetweenTwoPollsIsNoGap() throws IOException {
        Files.delete(mount.resolve(".clusterlog"));
        for (int second = 0; second < 60; second++) {
            nanos += TimeUnit.SECONDS.toNanos(1);
            copier.copy();
        }

        restartPmxcfs();

        assertEquals(List.of("start"), recorded.subList(60, recorded.size()));
    }

    @Test
    void aRestartOfPmxcfsDuringAPauseIsAPossibleGap() throws IOException {
        nanos += TimeUnit.MINUTES.toNanos(1);
        restartPmxcfs();

        nanos += TimeUnit.MINUTES.toNanos(1);
        logAndCopy(0);

        assertTrue(recorded.get(60).startsWith("lines may be missing"));
        assertEquals(List.of("start"), recorded.subList(61, recorded.size()));
    }

    @Test
    void aRebootIsNoGap() throws IOException {
        copier.resumeAfterPlannedStop();
        nanos += TimeUnit.MINUTES.toNanos(1);

        restartPmxcfs();

        assertEquals(List.of("start"), recorded.subList(60, recorded.size()));
    }

    @Test
    void aRingThatOverflowedDuringARebootIsAGap() throws IOException {
        copier.resumeAfterPlannedStop();
        nanos += TimeUnit.MINUTES.toNanos(1);
        ring.clear();
        ring.add(line("node2", 900, "of another node"));

        logAndCopy(0);

        assertTrue(recorded.get(60).startsWith("lines may be missing"));
    }

    @ParameterizedTest
    @CsvSource({
        // The lines that the node logs before it joins, the first uid of node2 in the merged ring,
        // whether that ring has the lines from before the reboot, and the number of markers.
        "0, 750, false, 1",
        "1, 750, false, 1",
        "70, 750, false, 1",
        "0, 750, true, 0",
        "70, 750, true, 0",
        "0, 1, false, 0",
        "70, 1, false, 0"
    })
    void aRebootIsAGapIfTheFirstMergeNeitherReachesBackNorBeginsAnew(
            int ownCount, int firstUid, boolean reachesBack, long markerCount) throws IOException {
        // given a node that is alone for a while after its reboot
        startObserver();
        copier.resumeAfterPlannedStop();
        List<String> former = restartPmxcfs();
        nanos += TimeUnit.MINUTES.toNanos(1);
        logAndCopy(0);
        for (int uid = 2; uid < 2 + ownCount; uid++) {
            ring.add(0, line("node1", uid, "own").replace("1800000000", "1800000009"));
            logAndCopy(0);
        }

        // when the merge inserts older lines, and node2 logs another
        int older = ring.size();
        for (int uid = firstUid; uid < firstUid + 100; uid++) {
            ring.add(older, line("node2", uid, "login " + uid));
        }
        ring.addAll(reachesBack ? former : List.of());
        ring.add(0, line("node2", firstUid + 100, "newest"));
        logAndCopy(0);
        nanos += TimeUnit.MINUTES.toNanos(1);
        logAndCopy(0);

        // then
        List<String> markers = recorded.stream().filter(text -> text.contains("missing")).toList();
        assertEquals(markerCount, markers.size(), markers::toString);
        assertEquals(60 + 1 + ownCount + 101 + markerCount, recorded.size());
    }

    @Test
    void aFewNewLinesNeedNoIpc() throws IOException {
        logAndCopy(3);

        assertEquals(63, recorded.size());
        assertEquals(1, dumpCount);
    }

    @Test
    void aBurstBeforeAHangOfPmxcfsIsReadAfterIt() throws IOException {
        isIpcHung = true;
        assertThrows(PmxcfsCalls.NoAnswerException.class, () -> logAndCopy(200));

        isIpcHung = false;
        copier.copy();

        assertEquals(260, recorded.size());
        assertEquals(List.of("line 60", "line 61"), recorded.subList(59, 61));
    }

    @Test
    void aBurstWithoutIpcLeavesAGap() throws IOException {
        hasIpc = false;

        logAndCopy(200);

        assertEquals(
                List.of(
                        "line 60",
                        "missing here: 150 lines of node1, which the cluster log in memory did not"
                                + " hold",
                        "line 211"),
                recorded.subList(59, 62));
    }

    @Test
    void aMergeBehindTheNewestLinesIsFoundLater() throws IOException {
        ring.add(line("node2", 1, "logged during a cut"));
        nanos += TimeUnit.MINUTES.toNanos(1);

        logAndCopy(0);

        assertEquals(List.of("line 60", "logged during a cut"), recorded.subList(59, 61));
    }
}
