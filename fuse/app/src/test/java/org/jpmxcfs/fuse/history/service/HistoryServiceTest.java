package org.jpmxcfs.fuse.history.service;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.undo.UndoOptions;
import org.jpmxcfs.fuse.history.undo.UndoPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationTarget;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.proxmox.ProxmoxApi;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A running node whose view becomes unusable. */
@Tag("slow")
class HistoryServiceTest {
    private static final String DB = ClusterStory.vm("node1", 103);
    private static final List<String> LINES =
            List.of("vm 103: created on node1", "vm 103: memory 512 -> 1024");

    @TempDir private Path directory;
    private ClusterStory story;
    private HistoryService.Resident resident;
    private final Set<String> troubles = ConcurrentHashMap.newKeySet(); // seen by the view's thread

    @BeforeEach
    void buildView() throws IOException {
        story = new ClusterStory(directory);
        story.save(DB, "memory: 512\n").later(ClusterStory.VIM).edit(DB, "512", "1024");
        story.view().close(); // leaves all pages in the main file
        resident =
                HistoryService.resident(
                        story.data, this::appliedIndex, _ -> false, Optional::empty);
        resident.start();
        assertEquals(LINES, lines(resident));
    }

    private long appliedIndex() {
        troubles.add(resident.viewTrouble());
        return story.lastIndex();
    }

    @AfterEach
    void close() throws IOException {
        resident.close();
        story.close();
    }

    @ParameterizedTest(name = "a command asks: {0}")
    @ValueSource(booleans = {false, true})
    void shouldRebuildAnEmptyFileWithoutAnotherChange(boolean isCommand) throws IOException {
        Files.write(story.data.view(), new byte[0]);

        assertEquals(LINES, lines(isCommand ? command() : resident));
        assertRebuilt();
    }

    @ParameterizedTest(name = "a command asks: {0}")
    @ValueSource(booleans = {false, true})
    void shouldRebuildAPageThatOnlyReadersTouch(boolean isCommand) throws Exception {
        damageTable("texts");

        assertEquals(LINES, lines(isCommand ? command() : resident));
        assertRebuilt();
    }

    @Test
    void shouldRebuildTheViewOfAStoppedNode() throws Exception {
        resident.close();
        damageTable("texts");

        assertEquals(
                LINES,
                lines(HistoryService.ofCommand(story.data, Optional::empty, Optional::empty)));
    }

    @Test
    void shouldAnswerSqlAtTheSecondTry() throws IOException {
        resident.close();
        damageTable("texts");
        String[] words = {
            "query",
            "SELECT max(new) FROM changes WHERE setting = 'memory'",
            "--data-dir=" + directory
        };

        CommandRun.assertRefused(
                "is damaged, and is rebuilt from the journal", CommandRun.of(words));

        assertTrue(CommandRun.of(words).out().contains("512"));
    }

    @Test
    void shouldRefuseAQueryAfterItsTimeLimit() {
        assertThrows(
                HistoryUnavailableException.class,
                () ->
                        resident.read(
                                Duration.ZERO,
                                history ->
                                        history.fileAt(
                                                Subject.OfPath.EVERYTHING,
                                                history.locate(Moment.after(story.lastIndex())))));
    }

    @Test
    void shouldAnswerAfterTheLogOfTheViewWasDeleted() throws IOException {
        story.later(ClusterStory.VIM).save("notes.txt", "text");
        lines(resident);

        Files.delete(Path.of(story.data.view() + "-wal"));

        assertEquals(LINES, lines(resident));
        assertRebuilt();
    }

    @Test
    void shouldSayWhatAQueryWaitsForInsteadOfUsingUpItsTime() {
        try (HistoryService.Resident stalled =
                HistoryService.resident(
                        story.data, story::lastIndex, _ -> false, Optional::empty)) {
            IOException refusal =
                    assertThrows(
                            HistoryUnavailableException.Behind.class,
                            () -> stalled.read(Duration.ofMillis(20), HistoryReader::view));

            assertEquals("the view of the history is being opened", refusal.getMessage());
        }
    }

    @Test
    void shouldAnswerOtherQueriesWhileAPlanWaitsForProxmox() throws IOException {
        ProxmoxApi api = new ProxmoxApi(directory.resolve("pvesh"));
        RestorationTarget target = new RestorationTarget(resident.tree().files(), Optional.of(api));
        HistoryReader.UndoChoice<UndoPlan> waiting =
                _ -> {
                    FutureTask<Long> other =
                            new FutureTask<>(() ->
                                    resident.read(
                                            ProgressListener.NONE,
                                            it -> it.locate(Moment.after(1)).index()));
                    DaemonThreads.create("other", other).start();
                    throw new IOException("entry " + assertDoesNotThrow(() -> other.get()));
                };

        IOException answer =
                assertThrows(
                        IOException.class,
                        () ->
                                resident.read(
                                        ProgressListener.NONE,
                                        it ->
                                                it.planUndo(
                                                        target, new UndoOptions(false), waiting)));

        assertEquals("entry 1", answer.getMessage());
    }

    private void assertRebuilt() throws IOException {
        // First another round, because the view's thread answers before it reports its trouble.
        assertEquals(LINES, lines(resident));
        assertTrue(
                troubles.stream().anyMatch(text -> text.startsWith("it is ")), troubles::toString);
        assertEquals("", resident.viewTrouble());
    }

    private HistoryService command() {
        return HistoryService.ofCommand(
                story.data, () -> Optional.of(resident::updateView), Optional::empty);
    }

    private void damageTable(String name) throws IOException {
        long offset;
        try (DerivedDatabase view = DerivedDatabase.toRead(story.data.view())) {
            offset =
                    (view.number("SELECT rootpage FROM sqlite_schema WHERE name = ?", name) - 1)
                            * view.number("PRAGMA page_size");
        }
        try (FileChannel file = FileChannel.open(story.data.view(), StandardOpenOption.WRITE)) {
            file.write(
                    ByteBuffer.wrap("damage".repeat(100).getBytes(StandardCharsets.US_ASCII)),
                    offset);
        }
    }

    private static List<String> lines(HistoryService service) throws IOException {
        ChangeQuery query = ChangeQuery.of(new Subject.OfPath(DB), ChangeFilter.ALL);
        return service
                .read(ProgressListener.NONE, history -> history.newestChanges(query, 10))
                .stream()
                .flatMap(change -> ChangeWords.of(change).stream())
                .map(ChangeWords.Line::toString)
                .toList();
    }
}
