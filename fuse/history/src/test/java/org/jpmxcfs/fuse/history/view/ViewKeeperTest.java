package org.jpmxcfs.fuse.history.view;

import static org.jpmxcfs.fuse.history.view.ClusterStory.VIM;
import static org.jpmxcfs.fuse.history.view.ClusterStory.vm;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.status.ViewProgress;
import org.jpmxcfs.log.audit.AuditChain;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.jpmxcfs.materializer.tree.Tree;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The view of a running node, and what may happen to its file and its journal. */
@Tag("slow")
class ViewKeeperTest {
    private static final String DB = vm("node1", 103);
    private static final String CREATED = "vm 103: created on node1";

    @TempDir Path dir;

    private ClusterStory story;
    private JournalFollower follower;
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
        follower = new JournalFollower(story.data, story::lastIndex);
        return new ViewKeeper(
                story.data, follower, story::lastIndex, index -> lastingIndex > index);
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
            assertEquals(story.lastIndex(), keeper.update(ProgressListener.NONE).lastIndex());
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

        ViewProgress late = keeper.update(ProgressListener.NONE); // no thread runs another round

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
                    view.blame(new Subject.OfGuest(view.guests().withId(103).getLast()));
            assertFalse(settings.get(0).setBy().isPresent(), "cores are older than the history");
            assertEquals(story.lastIndex(), settings.get(1).setBy().orElseThrow().number());
            assertTrue(
                    view.guests().withId(103).getFirst().firstIndex() < base,
                    "it was not built again");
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

    @Test
    void shouldShareOneTreeWithTheFollower() throws IOException {
        Tree shared = subscribe();
        story.later(VIM).edit(DB, "512", "1024");
        follower.caughtUp(); // another reader passes the view
        story.later(VIM).edit(DB, "1024", "2048");

        assertEquals(
                List.of(CREATED, "vm 103: memory 512 -> 1024", "vm 103: memory 1024 -> 2048"),
                told());
        assertEquals(story.lastIndex(), shared.appliedIndex(), "the view has advanced it");
    }

    @Test
    void shouldMissNothingIfTheFollowerGetsTooFarAhead() throws IOException {
        Tree shared = subscribe();
        String large = "#" + "x".repeat(1_000_000) + "\n";
        for (int i = 0; i < 12; i++) {
            story.later(VIM).write("large.cfg", large).write("large.cfg", large);
        }
        story.later(VIM).edit(DB, "512", "1024");

        assertSame(shared, follower.caughtUp());

        assertEquals(List.of(CREATED, "vm 103: memory 512 -> 1024"), told());
    }

    private Tree subscribe() throws IOException {
        Tree shared = follower.caughtUp();
        told();
        told(); // the round before has ended, and so has subscribed
        return shared;
    }

    @Test
    void shouldShowAFileByLinesIfItsObjectsCannotBeRecordedAndGoOn() throws IOException {
        // given a fact that makes the recorder fail, as a defect would
        keeper.close();
        try (DerivedDatabase view = DerivedDatabase.toWrite(story.data.view())) {
            view.run("DELETE FROM facts WHERE value = (SELECT id FROM texts WHERE text = '512')");
        }

        // when
        story.later(VIM).save(DB, "cores: 2\nmemory: 1024\n");
        story.later(VIM).edit(DB, "1024", "2048");
        story.later(VIM).edit(DB, "cores: 2", "cores: 4");
        startKeeper();

        // then the next version is compared with the view, and the one after it has its words
        assertEquals(
                List.of(CREATED, "vm 103: changed", "vm 103: changed", "vm 103: cores 2 -> 4"),
                told());
        assertEquals(1, keeper.defectCount());
    }

    @Test
    void shouldCountAConstraintThatFailsAsADefect() throws IOException {
        keeper.close();
        try (DerivedDatabase view = DerivedDatabase.toWrite(story.data.view())) {
            view.run("CREATE UNIQUE INDEX defect ON facts (object, key) WHERE until < 1000");
        }

        story.later(VIM).edit(DB, "512", "1024").later(VIM).edit(DB, "1024", "2048");
        startKeeper();

        assertEquals(List.of(CREATED, "vm 103: memory 512 -> 1024", "vm 103: changed"), told());
        assertEquals(1, keeper.defectCount());
    }

    @Test
    @SuppressWarnings("NullOptional") // no content is known on which a parser fails
    void shouldCountAVersionOnWhichTheParserFails() throws IOException {
        StepReader.RawFile poison = new StepReader.RawFile(PathState.FILE, 1, null);
        try (DerivedDatabase view = DerivedDatabase.toWrite(dir.resolve("other.db"))) {
            ViewSchema.create(view);
            ChangeRecorder recorder = new ChangeRecorder(view, 1);

            recorder.recordBase(
                    List.of(parser -> {
                        FileStep.Version version = parser.parse(DB, poison);
                        return List.of(
                                new FileStep(DB, version, version, Optional.empty(), false, 0));
                    }),
                    1);

            assertEquals(1, recorder.countDefects());
            assertEquals(1, new GuestFinder(view).withId(103).size());
        }
    }

    @Test
    void shouldReportTheDistanceToTheJournal() {
        assertEquals(
                "the view of the history is 750 entries behind the journal (25 % done)",
                new ViewProgress(1_000, 1_250, ViewProgress.UNCHECKED, 2_000).text());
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
