package org.jpmxcfs.fuse.history.view;

import static org.jpmxcfs.fuse.history.view.ClusterStory.VIM;
import static org.jpmxcfs.fuse.history.view.ClusterStory.vm;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.status.ViewProgress;
import org.jpmxcfs.log.audit.AuditChain;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The view of a running node, and what may happen to its file and its journal. */
class ViewKeeperTest {
    private static final String DB = vm("node1", 103);
    private static final String CREATED = "vm 103: created on node1";

    @TempDir Path dir;

    private ClusterStory story;
    private ViewKeeper keeper;
    private volatile long lastingIndex;

    @BeforeEach
    void start() throws IOException {
        story = new ClusterStory(dir);
        story.makeBase();
        story.save("ha/manager_status", "{}").save(DB, "cores: 1\nmemory: 512\n");
        startKeeper();
        assertEquals(List.of(CREATED), told());
    }

    private void startKeeper() {
        keeper = newKeeper();
        keeper.start();
    }

    private ViewKeeper newKeeper() {
        return new ViewKeeper(story.data, story::lastIndex, index -> lastingIndex > index);
    }

    @AfterEach
    void stop() throws IOException {
        keeper.close();
        story.close();
    }

    @Test
    void shouldWriteNothingWhileOnlyServicesDo() throws IOException {
        Path log = Path.of(story.data.view() + "-wal");
        byte[] before = Files.readAllBytes(log);

        for (int i = 0; i < 20; i++) {
            story.later(VIM).save("ha/manager_status", "{\"time\":" + i + "}");
            assertEquals(story.lastIndex(), keeper.update().lastIndex());
        }

        assertEquals(List.of(CREATED), told());
        assertArrayEquals(before, Files.readAllBytes(log));
    }

    @Test
    void shouldReadWithoutAReaderOnlyAfterALastingChange() throws IOException {
        keeper.close();
        keeper = newKeeper();
        FileTree.delete(story.data.view().getParent());

        keeper.attempt();
        assertFalse(Files.exists(story.data.view()));

        lastingIndex = story.lastIndex();
        keeper.attempt();
        assertTrue(Files.exists(story.data.view()));
    }

    /** A reader that sees no progress builds a view of its own. */
    @Test
    void shouldReportProgressWhileARoundTakesLongerThanAnAnswer() throws IOException {
        keeper.close();
        keeper = newKeeper();
        lastingIndex = story.lastIndex();
        keeper.attempt();

        ViewProgress late = keeper.update(); // no thread runs another round

        assertEquals(story.lastIndex(), late.index());
        assertFalse(late.covers(story.lastIndex()));
    }

    @Test
    void shouldRebuildAfterARedactionWithoutAReaderOrAChange() throws IOException {
        keeper.close();
        keeper = newKeeper();
        lastingIndex = story.lastIndex();
        keeper.attempt();
        Path audit = Files.createDirectories(AuditChain.directoryIn(story.data.journal()));
        Files.writeString(audit.resolve("redacted.json"), "{\"redacted\":[{\"id\":\"a\"}]}");

        keeper.attempt();

        try (DerivedDatabase view = DerivedDatabase.toRead(story.data.view())) {
            assertEquals(1, view.number("SELECT redactions FROM state"));
        }
    }

    @Test
    void shouldBuildTheViewAgainAfterItWasDeleted() throws IOException {
        FileTree.delete(story.data.view().getParent());
        story.later(VIM).edit(DB, "512", "1024");

        assertEquals(List.of(CREATED, "vm 103: memory 512 -> 1024"), told());
        assertEquals("", keeper.trouble());
    }

    @Test
    void shouldBuildADamagedViewAgain() throws IOException {
        keeper.close();
        Files.writeString(story.data.view(), "no database ".repeat(1_000));

        startKeeper();

        assertEquals(List.of(CREATED), told());
    }

    @Test
    void shouldNoticeOtherEntriesInThePlaceOfLostOnes() throws IOException {
        // given a view with entries that a power failure takes from the journal
        long synced = story.lastIndex();
        story.later(VIM).edit(DB, "512", "1024");
        assertEquals(2, told().size());
        keeper.close();
        story.journal.truncateFrom(synced + 1);

        // when
        story.later(VIM).save(DB, "cores: 16\nmemory: 512\n");
        startKeeper();

        // then
        assertEquals(List.of(CREATED, "vm 103: cores 1 -> 16"), told());
    }

    @Test
    void shouldForgetWhatRetentionHasDeleted() throws IOException {
        story.later(VIM).save(vm("node1", 104), "name: forgotten\n").delete(vm("node1", 104));
        told();
        story.save("ha/manager_status", "{\"time\":1}");
        told();

        long base = story.dropHistory();
        story.later(VIM).edit(DB, "512", "1024");

        assertEquals(List.of("vm 103: memory 512 -> 1024"), told());
        try (HistoryView view = keeper.open(ProgressListener.NONE)) {
            assertEquals(List.of(), view.guests().withId(104));
            assertEquals(
                    0,
                    view.database().number("SELECT count(*) FROM texts WHERE text = 'forgotten'"));
            List<Blame> settings =
                    view.blame(view.guests().subject("103", "103", OptionalLong.empty()));
            assertFalse(settings.get(0).setBy().isPresent(), "cores are older than the history");
            assertEquals(story.lastIndex(), settings.get(1).setBy().orElseThrow().number());
            assertTrue(
                    view.guests().withId(103).get(0).firstIndex() < base, "it was not built again");
        }
    }

    @Test
    void shouldSayWhyItCannotKeepTheViewAndGoOnOnceItCan() throws IOException {
        Path directory = story.data.view().getParent();
        FileTree.delete(directory);
        Files.write(directory, Names.toBytes("in the way"));

        assertThrows(UserException.class, this::told);
        assertThrows(UserException.class, this::told);
        assertTrue(keeper.trouble().contains(directory.toString()), keeper.trouble());
        try (HistoryView view = story.view()) {
            assertEquals(1, view.guests().withId(103).size(), "commands build one of their own");
        }

        Files.delete(directory);
        assertEquals(List.of(CREATED), told());
        assertEquals(List.of(CREATED), told());
        assertEquals("", keeper.trouble());
    }

    private List<String> told() throws IOException {
        ChangeFilter ofGuests = ChangeFilter.ALL.of(path -> path.endsWith("103.conf"));
        try (HistoryView view = keeper.open(ProgressListener.NONE)) {
            return view.newest(ChangeQuery.of(Subject.OfPath.EVERYTHING, ofGuests), 10).stream()
                    .flatMap(change -> ChangeWords.of(change).stream())
                    .map(ChangeWords.Line::toString)
                    .toList();
        }
    }
}
