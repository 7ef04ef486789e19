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
import java.util.OptionalLong;
import java.util.function.Function;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.ChangeWords;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which guests are the same: the table of docs/internals/history.md. */
@Tag("slow")
class GuestLivesTest {
    private static final String PATH = vm("node1", 200);
    private static final String CARD = "net0: virtio=BC:24:11:00:02:00\n";
    private static final String WIKI = "memory: 512\nname: wiki\n" + CARD;
    private static final String SHOP = "memory: 512\nname: shop\n" + CARD;
    private static final String UID = "meta: rtime=1,uid=aaaaabbbbbcccccddddd\n";
    private static final String OTHER_UID = "meta: rtime=2,uid=eeeeefffffggggghhhhh\n";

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
            GuestLife wiki = view.guests().withId(200).getFirst();
            assertTrue(view.guests().presentSince(200, created).isPresent());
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
        long second =
                story.later(story.task("ann@pve", "qmcreate 200")).save(PATH, WIKI).lastIndex();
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

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldContinueAGuestThatIsCopiedBackOnAnotherNode(boolean isAuthorKnown)
            throws IOException {
        Author copier = isAuthorKnown ? new Author(0, 0, 9, "cp") : Author.UNKNOWN;
        story.later(VIM).edit(PATH, "512", "1024").later(copier).delete(PATH);
        story.later(copier).write(vm("node2", 200), WIKI);

        assertTrue(isSame(created));
        try (HistoryView view = story.view()) {
            assertEquals(1, view.guests().withId(200).size());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {SHOP, WIKI + "cores: 2\n", "memory: 512\n"})
    void shouldBeginAGuestThatIsWrittenByHandWithOtherSettings(String other) throws IOException {
        story.later(VIM).delete(PATH);
        story.later(VIM).write(vm("node2", 200), other);

        assertFalse(isSame(created));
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
            ChangeRecorder recorder = new ChangeRecorder(database, 1);
            recorder.recordBase(
                    List.of(_ -> List.of(step(PATH, "", WIKI), step(second, "", "cores: 1\n"))), 1);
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
                                0,
                                List.of(_ -> List.of(step)),
                                0,
                                Optional.empty(),
                                SaveTrace.NONE,
                                _ -> Optional.empty()),
                        Optional.empty(),
                        OptionalLong.empty());
            }

            assertEquals(
                    List.of("vm 200 wiki", "vm 200 shop"),
                    new GuestFinder(database)
                            .withId(200).stream().map(GuestLife::toString).toList());
        }
    }

    @Test
    void shouldContinueAGuestWhoseUidARestoreAdopts() throws IOException {
        story.later(VIM).save(PATH, WIKI + UID).later(VIM).delete(PATH);
        story.later(story.task("ann@pve", "qmrestore 200"))
                .save(PATH, "lock: create\n" + OTHER_UID)
                .save("firewall/200.fw", "[OPTIONS]\nenable: 1\n")
                .save(PATH, SHOP + OTHER_UID + "\n[PENDING]\n" + UID)
                .save(PATH, SHOP + UID);

        assertTrue(isSame(created));
        assertEquals(
                List.of("vm 200 shop: restored from a backup on node1, with firewall"),
                newestWords());
        try (HistoryView view = story.view()) {
            assertEquals(1, view.guests().withId(200).size());
        }
    }

    @Test
    void shouldContinueAGuestThatIsCopiedBackWithItsUid() throws IOException {
        story.later(VIM).save(PATH, WIKI + UID).later(VIM).delete(PATH);
        story.later(VIM).save(PATH, "").rewrite(PATH, SHOP + UID);

        assertTrue(isSame(created));
    }

    @Test
    void shouldGoByTheUidAheadOfSettingsAndAddresses() throws IOException {
        story.later(VIM).save(PATH, WIKI + UID);
        story.later(VIM).cutOff().save(PATH, SHOP.replace("02:00", "02:02") + UID).takeOver();
        assertTrue(isSame(created));

        story.later(VIM).cutOff().save(PATH, WIKI + OTHER_UID).takeOver();
        assertFalse(isSame(created));

        story.later(VIM).rewrite(PATH, WIKI + UID);
        assertTrue(isSame(created));

        story.later(VIM).delete(PATH);
        story.later(new Author(0, 0, 7, "jpmxcfs"))
                .save(PATH, WIKI + UID.replace("aaaaa", "zzzzz"));
        assertFalse(isSame(created));
    }

    @Test
    void shouldShowTheLossOfAUidButNotItsArrival() throws IOException {
        story.later(story.task("ann@pve", "vzdump 200")).save(PATH, WIKI + UID);
        assertEquals(List.of(), newestWords());

        story.later(VIM).rewrite(PATH, WIKI + UID);
        assertEquals(List.of(), newestWords());

        story.later(VIM).rewrite(PATH, WIKI);
        assertEquals(List.of("vm 200 wiki: uid removed (was aaaaabbbbbcccccddddd)"), newestWords());

        story.later(story.task("ann@pve", "vzdump 200")).save(PATH, WIKI + OTHER_UID);
        assertEquals(List.of("vm 200 wiki: uid set to eeeeefffffggggghhhhh"), newestWords());
        assertTrue(isSame(created));
    }

    @Test
    void shouldShowTheReplacementOfAUidAsAnEdit() throws IOException {
        story.later(VIM).save(PATH, WIKI + UID);

        story.later(VIM).write(PATH, WIKI + OTHER_UID);
        assertEquals(
                List.of("vm 200 wiki: uid aaaaabbbbbcccccddddd -> eeeeefffffggggghhhhh"),
                newestWords());

        story.later(VIM).rewrite(PATH, WIKI + UID);
        assertEquals(
                List.of("vm 200 wiki: uid eeeeefffffggggghhhhh -> aaaaabbbbbcccccddddd"),
                newestWords());
        assertTrue(isSame(created));
    }

    private List<String> newestWords() throws IOException {
        try (HistoryView view = story.view()) {
            ChangeQuery all =
                    new ChangeQuery(
                            Subject.OfPath.EVERYTHING,
                            ChangeFilter.ALL,
                            Optional.empty(),
                            Optional.empty(),
                            true);
            return ChangeWords.of(view.newest(all, 1).getFirst()).stream()
                    .map(ChangeWords.Line::toString)
                    .toList();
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
        return new FileStep(
                path, read.apply(before), read.apply(after), Optional.empty(), false, 0);
    }

    private static Author undo(long number) {
        return new Author(
                0,
                0,
                7,
                "jpmxcfs",
                "root",
                new UndoRange(number, number, Optional.empty(), false).request());
    }

    private boolean isSame(long index) throws IOException {
        try (HistoryView view = story.view()) {
            return view.guests().presentSince(200, index).isPresent();
        }
    }
}
