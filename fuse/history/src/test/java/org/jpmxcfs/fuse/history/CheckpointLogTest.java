package org.jpmxcfs.fuse.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.log.EntryRange;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.materializer.history.HistoryIndex;
import org.jpmxcfs.materializer.history.HistoryIndexer;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.views.ClusterLog;
import org.jpmxcfs.materializer.views.LogLine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Searches a log whose third period has more lines than its checkpoint holds. */
@Tag("slow")
class CheckpointLogTest {
    private static final List<Integer> LINES_BY_PERIOD = List.of(300, 0, 1_500, 700);
    private static final int SAVES_A_PERIOD = 8_200; // enough for a checkpoint

    @TempDir private Path directory;
    private StoredNode node;
    private final List<Long> logged = new ArrayList<>(); // the indexes of the lines

    @BeforeEach
    void writePeriods() throws IOException {
        node = StoredNode.open(directory);
        HistoryIndexer indexer = new HistoryIndexer(node.data().journal(), node.data().base());
        for (int lineCount : LINES_BY_PERIOD) {
            for (int i = 0; i < SAVES_A_PERIOD; i++) {
                node.write("notes", "save " + i);
            }
            log(lineCount);
            assertTrue(indexer.advance(node.journal.snapshot(node.lastIndex()), node.journal.id()));
        }
        log(ClusterLog.LINES_MAX + 10);
        node.materializer.flush();
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @Test
    void shouldReadOnlyTheEntriesWhoseLinesNoCheckpointHas() throws IOException {
        try (OpenPast past = OpenPast.of(node.data())) {
            List<Long> checkpoints = List.copyOf(past.timeline().checkpoints());
            List<EntryRange> scanned = new ArrayList<>();
            CheckpointLog log =
                    new CheckpointLog(
                            past.timeline(),
                            (first, last) -> {
                                scanned.add(new EntryRange(first, last));
                                return List.of();
                            });
            EntryRange indexed = new EntryRange(1, checkpoints.get(3));

            assertEquals(List.of(indexed), log.split(1, node.lastIndex()));
            assertEquals(300 + ClusterLog.LINES_MAX + 700, log.linesOf(indexed).size());
            long lastUncovered = checkpoints.get(2) - ClusterLog.LINES_MAX;
            assertEquals(List.of(new EntryRange(checkpoints.get(1) + 1, lastUncovered)), scanned);
        }
    }

    @Test
    @LongTest(Subject.STORAGE)
    void shouldFindEachLineOnceWhicheverCheckpointsAreDamaged() throws IOException {
        assertFindsAllWhileDamagingCheckpointsOf(node.data().journal());
    }

    @Test
    void shouldFindEachArchivedLineOnce() throws IOException {
        node.archiveAll();
        node.dropJournalUpTo(logged.get(2_400));

        assertFindsAllWhileDamagingCheckpointsOf(node.data().archive().records());
    }

    private void assertFindsAllWhileDamagingCheckpointsOf(Path journal) throws IOException {
        assertFindsAll();
        try (Stream<Path> files = Files.list(HistoryIndex.in(journal))) {
            List<Path> states =
                    files.filter(file -> file.toString().endsWith(".state")).sorted().toList();
            assertTrue(states.size() > 1, states::toString);
            for (Path state : states) {
                Files.writeString(state, "damage");
                assertFindsAll();
            }
        }
    }

    private void assertFindsAll() throws IOException {
        assertEquals(logged, indexesAfter(0, logged.size() + 1));
        assertEquals(
                logged.subList(101, logged.size()), indexesAfter(logged.get(100), logged.size()));
        assertEquals(logged.subList(900, logged.size()), indexesAfter(0, logged.size() - 900));
    }

    private List<Long> indexesAfter(long index, int count) throws IOException {
        LogFilter filter =
                new LogFilter(Optional.of(Moment.after(index)), Optional.empty(), _ -> true, true);
        try (LogSearch search = new LogSearch(node.data(), filter, ProgressListener.NONE)) {
            List<LogLine> lines = search.newest(count, /* isFlushed= */ true);
            assertEquals(List.of(), search.failures());
            return lines.stream().map(LogLine::index).toList();
        }
    }

    private void log(int count) {
        for (int i = 0; i < count; i++) {
            node.submit(new LogMessage(6, 5, "a", "root@pam", "qm", "line " + logged.size()));
            logged.add(node.lastIndex());
        }
    }
}
