package org.jpmxcfs.fuse.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.past.StoredHistory;
import org.jpmxcfs.log.chronicle.JournalStat.SegmentStat;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.archive.WholeTree;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.tree.Attributes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An archive with a segment for each day, on which one file was written. */
@Tag("slow")
class ArchivedDaysTest {
    @TempDir private Path directory;

    private final Map<String, Long> lastIndexByDay = new HashMap<>();
    private volatile Instant now = Instant.now();
    private StoredNode node;

    @BeforeEach
    void open() throws IOException {
        node = StoredNode.open(directory.resolve("data"), () -> now);
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @Test
    void shouldStoreNoTreeThatLacksTheChangesOfALostSegment() throws IOException {
        archiveDays("monday", "tuesday", "wednesday");
        dropJournal();
        Files.delete(segments().get(1).file());

        storeTrees();

        List<String> ofJournal = List.of("last archived", "monday", "tuesday", "wednesday");
        assertEquals(List.of(List.of("monday"), ofJournal), filesOfWholeTrees());
    }

    /** A large tree is not stored each day, so a gap can include intact segments. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRefuseAllDaysFromALostSegmentToTheNextTree(boolean isRepaired) throws IOException {
        // given
        archiveDays("monday", "tuesday", "wednesday", "thursday");
        storeTrees();
        Files.delete(WholeTree.listIn(node.data().archive().trees()).get(2).file());
        dropJournal();

        // when
        Files.delete(segments().get(1).file());
        if (isRepaired) {
            repair();
        }

        // then
        assertReadable("monday");
        assertInGap("tuesday");
        assertInGap("wednesday");
        assertReadable("thursday");
    }

    @Test
    void shouldDiscardChangesAndTreesThatARestoredJournalLacks() throws IOException {
        // given
        archiveDays("monday");
        dropJournal();
        DataDirectory backup = new DataDirectory(directory.resolve("backup"));
        node.close();
        FileTree.copy(node.dataDir, backup.path());
        open();
        archiveDays("tuesday", "wednesday");
        storeTrees();
        assertEquals(3, filesOfWholeTrees().size());
        node.close();

        // when all but the archive is restored
        FileTree.delete(backup.archive().directory());
        Files.move(node.data().archive().directory(), backup.archive().directory());
        node = StoredNode.open(backup.path(), () -> now);
        node.archive.advance(() -> false);

        // then
        assertEquals(node.lastIndex(), node.archive.lastIndex());
        assertEquals(List.of(List.of("monday")), filesOfWholeTrees());
        assertReadable("monday");
    }

    @Test
    void shouldNotArchiveAnEntryThatIsNotCommitted() throws IOException {
        node.create("committed");
        long committed = node.lastIndex();
        Mutation proposal = new Mutation.Create(Location.of("proposed"));
        node.journal.append(new Entry(committed + 1, 0, 0, 0, now.toEpochMilli(), proposal));
        node.journal.sync(committed + 1);

        node.archive.advance(() -> false);

        assertEquals(committed, node.archive.lastIndex());
    }

    @Test
    void shouldStillLimitDamageToOneDayAfterTheOldestDayWasDeleted() throws IOException {
        archiveDays("monday", "tuesday", "wednesday", "thursday");
        storeTrees();
        dropJournal();
        Path wednesday = segments().get(2).file();

        assertTrue(node.archive.trimming().dropBefore(segments().get(1).firstIndex(), () -> false));
        Files.delete(wednesday);

        assertReadable("tuesday");
        assertReadable("thursday");
    }

    @Test
    void shouldKeepAllThatItReportsAsLeftOnAFullDisk() throws IOException {
        archiveDays("monday", "tuesday", "wednesday");
        storeTrees();
        dropJournal();
        long neededBytes =
                Files.size(node.data().archive().base()) + segments().getFirst().diskBytes();

        long firstLeft = node.archive.trimming().giveUpOldest(neededBytes).orElseThrow();

        assertTrue(firstLeft > lastIndexByDay.get("monday"));
        assertTrue(firstLeft <= lastIndexByDay.get("tuesday"));
        assertReadable("tuesday");
        assertReadable("wednesday");
    }

    @Test
    void shouldKeepTheDaysAfterALostSegmentInARepair() throws IOException {
        archiveDays("monday", "tuesday", "wednesday");
        storeTrees();
        dropJournal();
        Files.delete(segments().get(1).file());

        repair();

        assertReadable("monday");
        assertReadable("wednesday");
    }

    @Test
    void shouldAskForARedactionAgainWhenASegmentReturnsFromABackup() throws IOException {
        archiveDays("monday", "tuesday", "wednesday");
        Path tuesday = segments().get(1).file();
        Path backup = Files.move(tuesday, directory.resolve("backup"));
        runWeeklyCheck();
        node.archive.editing().noteRedacted("r1");
        assertFalse(node.archive.editing().lacksRedaction("r1"));

        Files.move(backup, tuesday);
        runWeeklyCheck();

        assertTrue(node.archive.editing().lacksRedaction("r1"));
    }

    private void archiveDays(String... days) throws IOException {
        for (String day : days) {
            node.write(day, "written on " + day);
            lastIndexByDay.put(day, node.lastIndex());
            node.archiveAll();
            now = now.plus(Duration.ofHours(25));
            node.journal.endSegment();
        }
    }

    /** Leaves the days so far to the archive alone. */
    private void dropJournal() throws IOException {
        node.create("last archived");
        node.archiveAll();
        node.materializer.flush();
        node.dropJournalUpTo(node.lastIndex());
    }

    private void storeTrees() {
        node.archive.protection().storeTrees(() -> false);
        assertEquals("", node.archive.trouble());
    }

    private void repair() throws IOException {
        node.close();
        try (StoredHistory stored = StoredHistory.open(node.data())) {
            stored.archiveCheck().repair(now);
            assertEquals(List.of(), stored.archiveCheck().faults(_ -> {}));
        }
        open();
    }

    private void runWeeklyCheck() {
        now = now.plus(Duration.ofDays(8));
        node.archive.protection().check(now, () -> false);
    }

    private List<SegmentStat> segments() {
        return node.archive.state().orElseThrow().records().segments();
    }

    private List<List<String>> filesOfWholeTrees() throws IOException {
        List<List<String>> files = new ArrayList<>();
        for (WholeTree tree : WholeTree.listIn(node.data().archive().trees())) {
            files.add(tree.load().entries().stream().map(Attributes::name).sorted().toList());
        }
        return files;
    }

    private void assertInGap(String day) {
        String refusal = assertThrows(UserException.class, () -> assertReadable(day)).getMessage();
        assertTrue(refusal.contains("has a gap"), refusal);
    }

    private void assertReadable(String day) throws IOException {
        try (OpenPast past = OpenPast.of(node.data());
                PastState evening =
                        past.at(Moment.after(lastIndexByDay.get(day)), ProgressListener.NONE)) {
            assertEquals(
                    Optional.of("written on " + day), evening.content(day).map(Names::ofBytes));
        }
    }
}
