package org.jpmxcfs.fuse.history.view;

import static org.jpmxcfs.fuse.history.view.ClusterStory.VIM;
import static org.jpmxcfs.fuse.history.view.ClusterStory.vm;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.change.UndoRange;
import org.jpmxcfs.fuse.past.ChangeName;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which guests are the same: the table of docs/internals/history-view.md. */
class GuestLivesTest {
    private static final String PATH = vm("node1", 200);
    private static final String CARD = "net0: virtio=BC:24:11:00:02:00\n";
    private static final String WIKI = "memory: 512\nname: wiki\n" + CARD;
    private static final String SHOP = "memory: 512\nname: shop\n" + CARD;

    private ClusterStory story;
    private long created;

    @BeforeEach
    void createWiki(@TempDir Path directory) throws IOException {
        story = new ClusterStory(directory);
        created = story.save(PATH, WIKI).lastIndex();
    }

    @AfterEach
    void close() throws IOException {
        story.close();
    }

    @Test
    void shouldEndAGuestAtItsDestructionWhateverTheNextOneLooksLike() throws IOException {
        story.later(VIM).delete(PATH);
        story.later(story.task("ann@pve", "qmrestore 200")).save(PATH, WIKI);

        assertFalse(isSame(created));
    }

    @Test
    void shouldContinueAGuestThatAnUndoBringsBack() throws IOException {
        long edit = story.later(VIM).edit(PATH, "512", "1024").lastIndex();
        long destruction = story.later(VIM).delete(PATH).lastIndex();
        story.later(undo(destruction)).save(PATH, WIKI.replace("512", "1024"));

        try (HistoryView view = story.view()) {
            GuestLife wiki = view.guests().withId(200).get(0);
            assertTrue(view.guests().isSame(200, created));
            assertFalse(wiki.existsAt(destruction));
            assertEquals(
                    4,
                    view.newest(ChangeQuery.of(new Subject.OfGuest(wiki), ChangeFilter.ALL), 9)
                            .size());
            assertEquals(
                    List.of(edit, created, created, created),
                    view.blame(new Subject.OfGuest(wiki)).stream()
                            .map(blame -> blame.setBy().orElseThrow().number())
                            .toList());
        }
    }

    @Test
    void shouldContinueTheGuestThatTheUndoNamesOfTwoThatLookAlike() throws IOException {
        long destruction = story.later(VIM).delete(PATH).lastIndex();
        long second = story.later(VIM).save(PATH, WIKI).lastIndex();
        story.later(VIM).delete(PATH);
        story.later(undo(destruction)).save(PATH, WIKI);

        assertTrue(isSame(created));
        assertFalse(isSame(second));
    }

    @Test
    void shouldContinueAGuestThatIsRestoredButNotAnotherThatThisProgramWrites() throws IOException {
        Author restore = new Author(0, 0, 7, "jpmxcfs");
        story.later(VIM).edit(PATH, "512", "1024").delete(PATH);
        story.later(restore).save(PATH, SHOP);
        assertFalse(isSame(created));

        story.later(VIM).delete(PATH);
        story.later(restore).save(PATH, WIKI);
        assertTrue(isSame(created));
    }

    @Test
    void shouldContinueAGuestWhoseFileWasOnlyMovedAside() throws IOException {
        story.later(VIM).move(PATH, PATH + ".off");
        story.later(VIM).move(PATH + ".off", PATH);

        assertTrue(isSame(created));
    }

    @Test
    void shouldCompareAddressesOnlyAcrossAGap() throws IOException {
        story.later(VIM).edit(PATH, "02:00", "02:01");
        story.later(VIM).cutOff().save(PATH, WIKI).takeOver(); // an older database
        story.later(VIM).cutOff().save(PATH, SHOP).takeOver();
        assertTrue(isSame(created));

        story.later(VIM).cutOff().save(PATH, SHOP.replace("02:00", "02:02")).takeOver();
        assertFalse(isSame(created));
    }

    @Test
    void shouldFollowOneOfTwoFilesWithTheSameId(@TempDir Path directory) throws IOException {
        // Only a database that another program wrote can have both, so the steps are given here.
        String second = vm("node2", 200);
        try (DerivedDatabase database = DerivedDatabase.toWrite(directory.resolve("view.db"))) {
            ViewSchema.create(database);
            ChangeRecorder recorder = new ChangeRecorder(database);
            recorder.recordBase(
                    List.of(() -> List.of(step(PATH, "", WIKI), step(second, "", "cores: 1\n"))),
                    1);
            List<FileStep> steps =
                    List.of(
                            step(second, "cores: 1\n", "cores: 2\n"),
                            step(PATH, WIKI, ""),
                            step(second, "cores: 2\n", SHOP));
            long index = 1;
            for (FileStep step : steps) {
                index++;
                Entry entry =
                        new Entry(
                                index,
                                0,
                                0,
                                0,
                                index * 60_000,
                                VIM,
                                new Mutation.Delete(Location.of(step.path())));
                recorder.record(
                        new StepReader.Step(
                                entry,
                                new ChangeName(entry.index()),
                                entry.timeSeconds(),
                                List.of(() -> List.of(step)),
                                0,
                                Optional.empty(),
                                UnaryOperator.identity()),
                        Optional.empty());
            }

            assertEquals(
                    List.of("vm 200 wiki", "vm 200 shop"),
                    new GuestFinder(database)
                            .withId(200).stream().map(GuestLife::toString).toList());
        }
    }

    /** An empty text stands for no file. */
    private static FileStep step(String path, String before, String after) {
        Function<String, FileStep.Version> read =
                text ->
                        text.isEmpty()
                                ? FileStep.Version.read(path, PathState.NOTHING, Optional.empty())
                                : FileStep.Version.read(
                                        path, PathState.FILE, Optional.of(Names.toBytes(text)));
        return new FileStep(path, read.apply(before), read.apply(after), Optional.empty(), false);
    }

    private static Author undo(long number) {
        return new Author(
                0,
                0,
                7,
                "jpmxcfs",
                "root",
                new UndoRange(number, number, Optional.empty()).request());
    }

    private boolean isSame(long index) throws IOException {
        try (HistoryView view = story.view()) {
            return view.guests().isSame(200, index);
        }
    }
}
