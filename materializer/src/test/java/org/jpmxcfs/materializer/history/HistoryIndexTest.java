package org.jpmxcfs.materializer.history;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Content;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeDifference;
import org.jpmxcfs.materializer.tree.TreeLoader;
import org.jpmxcfs.materializer.tree.WholeDigest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The index gives the same history as the entries. */
@Tag("slow")
class HistoryIndexTest {
    private static final int PART_ENTRIES = 50;
    private static final int FILE_BYTES = 4 << 10;
    private static final List<String> DIRECTORIES = List.of("d", "e", "d/sub");
    private static final List<String> NAMES =
            List.of(
                    "a",
                    "b",
                    "c",
                    "a.tmp.7",
                    "d/a",
                    "d/b",
                    "d/a.tmp.7",
                    "e/a",
                    "d/sub/x",
                    "d/sub/y",
                    "moved");
    private static final List<String> PATHS =
            Stream.concat(NAMES.stream(), DIRECTORIES.stream()).toList();
    private static final Author AUTHOR = new Author(0, 0, 7, "test");

    @TempDir Path dir;
    private ChronicleJournal journal;
    private HistoryIndexer indexing;
    private Path base;

    @BeforeEach
    void open() throws IOException {
        journal =
                ChronicleJournal.open(
                        JournalConfig.of(dir.resolve("journal"), "boot")
                                .withSegments(3_600_000, 64 << 10),
                        InstantSource.system());
        base = dir.resolve("base.db");
        indexing = indexer(Integer.MAX_VALUE);
    }

    private HistoryIndexer indexer(int frequentMin) {
        return new HistoryIndexer(
                dir.resolve("journal"), base, PART_ENTRIES, frequentMin, FILE_BYTES);
    }

    @AfterEach
    void close() throws IOException {
        journal.close();
    }

    @Test
    @LongTest(Subject.HISTORY)
    void shouldAgreeWithTheEntries() throws IOException {
        // given
        long seed = TestSeed.get();
        Random random = new Random(seed);
        indexing = indexer(2 + random.nextInt(20));
        write(random, 500);
        takeOver(random);
        write(random, 500);
        build();
        write(random, 30);
        takeOver(random);
        write(random, 30);
        // then
        try (ReadOnlyJournal from = ReadOnlyJournal.open(dir.resolve("journal"));
                Timeline plain = Timeline.open(from.snapshot(), from.id(), base, null);
                Timeline indexed = past(from)) {
            assertTrue(indexed.historyIndex().through() >= 950, () -> "seed " + seed);
            for (String name : NAMES) {
                assertSameHistory(plain, indexed, name, seed);
            }
            for (String name : List.of("d", "e", "d/sub", "", "never", "d/never")) {
                assertSameHistory(plain, indexed, name, seed);
            }
            for (int i = 0; i < 40; i++) {
                long index = random.nextInt((int) plain.lastIndex() + 1);
                assertSameState(plain, indexed, index, seed);
            }
            for (long time = 999; time <= 1_000 + plain.lastIndex(); time += 37) {
                assertSameMoment(plain, indexed, time * 1_000);
            }
        }
    }

    @Test
    void shouldLoadTheSameContentsWhateverPositionTheDatabaseHas() throws IOException {
        // given
        Random random = new Random(TestSeed.get());
        Location sameSize = Location.of("same-size");
        append(new Mutation.Create(sameSize));
        for (byte value = 0; value < 3; value++) {
            write(random, 90);
            append(new Mutation.Write(sameSize, 0, new byte[] {value}));
        }
        write(random, 30);
        build();
        write(random, 15);
        long index = journal.lastIndex();
        append(new Mutation.Write(sameSize, 0, new byte[] {3}));
        write(random, 30);

        try (ReadOnlyJournal from = ReadOnlyJournal.open(dir.resolve("journal"));
                Timeline indexed = past(from);
                Replayer expected = indexed.at(index, ProgressListener.NONE)) {
            for (long position = 200; position <= from.lastIndex(); position += 7) {
                Path database = dir.resolve(position + ".db");
                store(database, position);

                // when
                try (Replayer loaded = indexed.loadedAt(index, database, from.id())) {
                    // then
                    Files.delete(database);
                    assertSameContents(expected.tree(), loaded.tree());
                }
            }
        }
    }

    @Test
    void shouldRebuildTheDatabaseOfAFullReplay() throws IOException {
        // given
        Random random = new Random(TestSeed.get());
        indexing = indexer(2 + random.nextInt(30));
        for (int round = 0; round < 4; round++) {
            writeRequests(random);
            writeWithMoves(random, 120);
            takeOver(random);
            writeWithMoves(random, 30);
            if (round < 3) {
                build();
            }
        }
        // then
        assertSameDatabases(random, "checksum");
        // when retention has advanced the base
        store(base, journal.lastIndex() / 8);
        // then
        assertSameDatabases(random, "checksum");
        // when contents are redacted, with the digests that cover them
        journal.endSegment();
        write(random, 1);
        assertTrue(
                journal.rewrite(
                        0,
                        entry ->
                                entry.index() % 3 == 0
                                                || entry.mutation() instanceof Transfer.Committed
                                        ? RemovedContent.removeFrom(entry)
                                        : entry,
                        nanos -> true));
        // then: only a checkpoint still knows the checksum
        assertSameDatabases(random, "0");
        // when files of the index are damaged
        for (String ending : List.of(HistoryIndex.STATE, HistoryIndex.PARTS)) {
            List<Path> files = HistoryIndex.files(HistoryIndex.in(dir.resolve("journal")), ending);
            flipBit(files.get(random.nextInt(files.size())), random);
            // then
            assertSameDatabases(random, "0");
        }
    }

    @Test
    void shouldRebuildWithoutASegmentThatHoldsNoPresentContent() throws IOException {
        // given
        writeThreeSegments();
        store(dir.resolve("expected.db"), journal.lastIndex());
        Files.delete(segmentFile(1));
        // when
        rebuild(List.of());
        // then
        assertRebuilt();
    }

    @Test
    void shouldNeedADatabaseForAContentInALostSegment() throws IOException {
        // given
        writeThreeSegments();
        store(dir.resolve("expected.db"), journal.lastIndex());
        Files.delete(segmentFile(2));
        // when, then
        assertThrows(JournalException.class, () -> rebuild(List.of()));
        assertFalse(Files.exists(dir.resolve("actual.db")));
        rebuild(List.of(dir.resolve("expected.db")));
        assertRebuilt();
    }

    /**
     * After the first segment: one with a content that the last entry replaces, one with a present
     * content, and one with the newest state.
     */
    private void writeThreeSegments() throws IOException {
        createFilesUpTo(1);
        for (String name : List.of("replaced", "kept", "recent")) {
            journal.endSegment();
            append(new Mutation.Create(Location.of(name)));
            append(new Mutation.Write(Location.of(name), 0, new byte[] {1}));
            createFilesUpTo(journal.lastIndex() + 3 * PART_ENTRIES);
        }
        build();
        append(new Mutation.Write(Location.of("replaced"), 0, new byte[] {2}));
    }

    private Path segmentFile(int number) throws IOException {
        try (Stream<Path> files = Files.list(dir.resolve("journal"))) {
            return files.filter(file -> file.toString().endsWith(".cq4"))
                    .sorted()
                    .toList()
                    .get(number);
        }
    }

    @Test
    void shouldReplayWithoutAnIndexUpToALostSegment() throws IOException {
        // given
        createFilesUpTo(2_500);
        long last = journal.lastIndex();
        int lost = journal.stat().segments().size();
        for (int i = 0; i < 2; i++) {
            journal.endSegment();
            createFilesUpTo(journal.lastIndex() + 1);
        }
        store(dir.resolve("expected.db"), last);
        Files.delete(segmentFile(lost));
        // when
        try (Timeline plain = Timeline.open(journal, journal.id(), base, null)) {
            plain.rebuild(dir.resolve("actual.db"), last, List.of(), ProgressListener.NONE);
        }
        // then
        assertRebuilt();
    }

    @Test
    void shouldNotTakeAnEditedContentFromADatabase() throws IOException, SQLException {
        // given
        writeThreeSegments();
        store(dir.resolve("expected.db"), journal.lastIndex());
        Path edited = Files.copy(dir.resolve("expected.db"), dir.resolve("edited.db"));
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + edited);
                Statement statement = connection.createStatement()) {
            assertEquals(
                    1, statement.executeUpdate("UPDATE tree SET data = x'07' WHERE name = 'kept'"));
        }
        byte[] before = Files.readAllBytes(edited);
        // when
        rebuild(List.of(Files.writeString(dir.resolve("garbage.db"), "garbage"), edited));
        // then
        assertRebuilt();
        assertArrayEquals(before, Files.readAllBytes(edited));
    }

    @Test
    void shouldNotRebuildFromAnEmptyTreeIfTheLostBaseHadAFile() throws IOException {
        // given
        writeThreeSegments();
        store(dir.resolve("expected.db"), journal.lastIndex());
        Backups.exportTo(dir.resolve("expected.db"), base);
        indexing.dropAll();
        journal.truncateFrom(1);
        try (SqliteStore store = SqliteStore.open(base)) {
            store.setJournal(journal.id());
        }
        createFilesUpTo(PART_ENTRIES);
        build();
        Files.delete(base);
        // when
        IOException failure = assertThrows(IOException.class, () -> rebuild(List.of()));
        // then
        assertTrue(failure.getMessage().contains("base.db is missing"), failure::getMessage);
    }

    @Test
    void shouldNotReplayTheJournalForATemporaryFileThatWasLeftBehind() throws IOException {
        // given
        indexing = indexer(5);
        for (String name : List.of("status.tmp.1", "status")) {
            append(new Mutation.Create(Location.of(name)));
            append(new Mutation.Write(Location.of(name), 0, new byte[] {1}));
        }
        while (journal.lastIndex() < 5_000) {
            append(new Mutation.Write(Location.of("status"), 0, new byte[] {2}));
        }
        build();
        store(dir.resolve("expected.db"), journal.lastIndex());
        // when
        int readCount = rebuild(List.of());
        // then
        assertRebuilt();
        assertTrue(readCount < 2_500, readCount + " entries");
    }

    @Test
    void shouldKeepTheEarlierPartsOfAFileWhoseLaterOnesAreDropped() throws IOException {
        // given
        indexing = new HistoryIndexer(dir.resolve("journal"), base, PART_ENTRIES, 5, 1 << 20);
        createFilesUpTo(500);
        build();
        // when
        indexing.dropAfter(399);
        // then
        try (ReadOnlyJournal from = ReadOnlyJournal.open(dir.resolve("journal"));
                Timeline indexed = past(from)) {
            assertEquals(300, indexed.historyIndex().through());
            assertTrue(indexed.checkpointUpTo(500) <= 300);
        }
    }

    /** Rebuilds the last state, and returns how many entries that has read. */
    private int rebuild(List<Path> databases) throws IOException {
        try (ReadOnlyJournal from = ReadOnlyJournal.open(dir.resolve("journal"))) {
            CountedEntries entries = new CountedEntries(from.snapshot());
            try (Timeline indexed =
                    Timeline.open(
                            entries, from.id(), base, HistoryIndex.in(dir.resolve("journal")))) {
                indexed.rebuild(
                        dir.resolve("actual.db"),
                        indexed.lastIndex(),
                        databases,
                        ProgressListener.NONE);
            }
            assertEquals(0, entries.openCount());
            return entries.count();
        }
    }

    private void assertRebuilt() throws IOException {
        assertEquals(
                tables(dir.resolve("expected.db"), "checksum"),
                tables(dir.resolve("actual.db"), "checksum"));
    }

    /** Fills the ledger and the cluster log, and adds files that only a transfer changes. */
    private void writeRequests(Random random) throws IOException {
        for (int i = 0; i < 5; i++) {
            long index = journal.lastIndex() + 1;
            Mutation line = new Mutation.LogMessage(6, 7, "node", "user", "tag", "line " + index);
            journal.append(
                    new Entry(
                            index,
                            0,
                            2 + random.nextInt(9),
                            index,
                            1_000 * (1_000 + index),
                            AUTHOR,
                            line));
            for (String name : List.of("first" + index, "second" + index)) {
                append(new Mutation.Create(Location.of(name)));
                append(new Mutation.Write(Location.of(name), 0, bytes(random)));
            }
        }
    }

    private static void flipBit(Path file, Random random) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
        Files.write(file, bytes);
    }

    private void assertSameDatabases(Random random, String checksumColumn) throws IOException {
        Path expected = dir.resolve("expected.db");
        Path actual = dir.resolve("actual.db");
        Path other = dir.resolve("other.db");
        try (ReadOnlyJournal from = ReadOnlyJournal.open(dir.resolve("journal"));
                Timeline plain = Timeline.open(from.snapshot(), from.id(), base, null);
                Timeline indexed = past(from)) {
            for (long index = plain.lastIndex();
                    index > plain.baseIndex() + 40;
                    index -= 1 + random.nextInt(250)) {
                plain.rebuild(expected, index, List.of(), ProgressListener.NONE);
                store(other, Math.min(index + random.nextInt(-40, 20), plain.lastIndex()));
                flipBit(other, random);
                Set<Long> totals = new HashSet<>();
                indexed.rebuild(
                        actual,
                        index,
                        List.of(dir.resolve("none"), other),
                        (done, all) -> totals.add(all));
                assertEquals(
                        tables(expected, checksumColumn),
                        tables(actual, checksumColumn),
                        "entry " + index);
                assertEquals(1, totals.size(), "it has started again from the base");
            }
        }
    }

    private static List<String> tables(Path database, String checksumColumn) throws IOException {
        List<String> rows = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + database);
                Statement statement = connection.createStatement()) {
            for (String query :
                    List.of(
                            "inode, parent, version, writer, mtime, type, name, hex(data) FROM tree",
                            "* FROM jpmxcfs_sums",
                            "* FROM jpmxcfs_log",
                            "origin, hex(replies) FROM jpmxcfs_requests",
                            checksumColumn
                                    + ", journal_id, applied_index, tree_version FROM jpmxcfs_state")) {
                try (ResultSet result = statement.executeQuery("SELECT " + query)) {
                    while (result.next()) {
                        for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                            rows.add(result.getString(i));
                        }
                    }
                }
            }
        } catch (SQLException e) {
            throw new IOException(e);
        }
        return rows;
    }

    private static void assertSameContents(Tree expected, Tree actual) {
        assertFalse(expected.entries().isEmpty());
        for (Attributes file : expected.entries()) {
            if (!file.isDirectory()) {
                assertArrayEquals(
                        expected.content(file.inode()).toBytes(),
                        actual.content(file.inode()).toBytes());
            }
        }
    }

    @Test
    void shouldLoadContentsFromTheDatabaseWithoutReadingTheirEntries() throws IOException {
        // given
        for (int file = 0; file < PART_ENTRIES; file++) {
            append(new Mutation.Create(Location.of("file" + file)));
            append(new Mutation.Write(Location.of("file" + file), 0, new byte[] {1}));
        }
        append(new Mutation.Create(Location.of("last")));
        build();
        long index = journal.lastIndex();
        Path database = dir.resolve("config.db");
        store(database, index);

        // when, then
        assertEquals(
                entriesReadToLoad(index, dir.resolve("missing.db")) - PART_ENTRIES,
                entriesReadToLoad(index, database));
    }

    /** Writes the database of a node that has reached an entry. */
    private void store(Path database, long index) throws IOException {
        Path empty = dir.resolve("empty.db");
        try (SqliteStore store = SqliteStore.open(empty)) {
            store.setJournal(journal.id());
        }
        DatabaseRebuild.run(empty, database, journal, journal.id(), index, ProgressListener.NONE);
    }

    private int entriesReadToLoad(long index, Path database) throws IOException {
        try (ReadOnlyJournal from = ReadOnlyJournal.open(dir.resolve("journal"))) {
            CountedEntries entries = new CountedEntries(from.snapshot());
            Path parts = HistoryIndex.in(dir.resolve("journal"));
            try (Timeline indexed = Timeline.open(entries, from.id(), base, parts)) {
                int before = entries.count();
                indexed.loadedAt(index, database, from.id()).close();
                return entries.count() - before;
            }
        }
    }

    @Test
    void shouldReadSingleFilesAsAReplayDoes() throws IOException {
        // given
        long seed = TestSeed.get();
        Random random = new Random(seed);
        indexing = indexer(5 + random.nextInt(40));
        for (int round = 0; round < 3; round++) {
            writeWithMoves(random, 150);
            takeOver(random);
        }
        writeWithMoves(random, 100);
        build();
        writeWithMoves(random, 30);
        takeOver(random);
        writeWithMoves(random, 30);
        // then
        assertSameFiles(random, seed);
        // when contents are redacted, with the digests that cover them
        journal.endSegment();
        write(random, 1);
        assertTrue(
                journal.rewrite(
                        0,
                        entry ->
                                entry.index() % 3 == 0
                                                || entry.mutation() instanceof Transfer.Committed
                                        ? RemovedContent.removeFrom(entry)
                                        : entry,
                        nanos -> true));
        // then
        assertSameFiles(random, seed);
        // when retention has advanced the base
        advanceBase(100 + random.nextInt(400));
        // then
        assertSameFiles(random, seed);
    }

    /** Also moves directories, with and without files, and changes files by their inodes. */
    private void writeWithMoves(Random random, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            Location from = Location.of(PATHS.get(random.nextInt(PATHS.size())));
            Location to = Location.of(PATHS.get(random.nextInt(PATHS.size())));
            Location open = Location.of(1L + random.nextInt(200));
            append(
                    switch (random.nextInt(12)) {
                        case 0 -> new Mutation.Rename(from, to);
                        case 1 -> new Mutation.MakeDirectory(from);
                        case 2 -> new Mutation.Delete(from);
                        case 3 -> new Mutation.Write(open, random.nextInt(9), bytes(random));
                        case 4 -> new Mutation.Write(from, random.nextInt(60), new byte[0]);
                        default -> mutation(random);
                    });
        }
    }

    private void assertSameFiles(Random random, long seed) throws IOException {
        int fileCount = 0;
        try (ReadOnlyJournal from = ReadOnlyJournal.open(dir.resolve("journal"));
                Timeline plain = Timeline.open(from.snapshot(), from.id(), base, null);
                Timeline indexed = past(from);
                Replayer replayer = plain.replayer()) {
            PastFiles files = new PastFiles(indexed, ProgressListener.NONE);
            for (long index = plain.baseIndex();
                    index <= plain.lastIndex();
                    index += 1 + random.nextInt(20)) {
                replayer.to(index, ProgressListener.NONE);
                for (String path : PATHS) {
                    String which = "%s after entry %d, seed %d".formatted(path, index, seed);
                    Attributes expected = replayer.tree().find(path);
                    Optional<PathVersion> found = files.at(path, index);
                    assertEquals(expected != null, found.isPresent(), which);
                    if (expected != null) {
                        Content content = replayer.tree().content(expected.inode());
                        assertArrayEquals(
                                content == null ? null : content.toBytes(),
                                found.get().content().orElse(null),
                                which);
                        fileCount++;
                    }
                }
            }
        }
        assertTrue(fileCount > 0, "seed " + seed);
    }

    @Test
    void shouldReadOneEntryForAFileThatWasSavedLongAgo() throws IOException {
        // given
        append(new Mutation.Create(Location.of("old.tmp.7")));
        append(new Mutation.Write(Location.of("old.tmp.7"), 0, new byte[] {1, 2, 3}));
        append(new Mutation.Rename(Location.of("old.tmp.7"), Location.of("old")));
        write(new Random(7), 1_000);
        build();
        Path index = HistoryIndex.in(dir.resolve("journal"));
        try (ReadOnlyJournal from = ReadOnlyJournal.open(dir.resolve("journal"))) {
            CountedEntries counted = new CountedEntries(from.snapshot());
            try (Timeline past = Timeline.open(counted, from.id(), base, index)) {
                // when
                PathVersion file = new PastFiles(past, ProgressListener.NONE).at("old", 777).get();
                // then
                assertArrayEquals(new byte[] {1, 2, 3}, file.content().get());
                assertEquals(1, counted.count());
            }
            assertEquals(0, counted.openCount());
        }
    }

    @Test
    void shouldIndexFewEntriesThatHoldMuchData() throws IOException {
        // given
        append(new Mutation.Create(Location.of("a")));
        for (int i = 0; i < 20; i++) {
            append(new Mutation.Write(Location.of("a"), 0, new byte[1 << 20]));
        }
        assertFalse(indexing.advance(journal.snapshot(journal.lastIndex()), journal.id()));

        // when
        indexing.segmentsEnded(journal.lastIndex());

        // then
        assertTrue(indexing.isDue(journal.lastIndex()));
        assertTrue(indexing.advance(journal.snapshot(journal.lastIndex()), journal.id()));
        assertFalse(indexing.advance(journal.snapshot(journal.lastIndex()), journal.id()));
        assertFalse(indexing.isDue(journal.lastIndex()));
    }

    @Test
    void shouldAgreeOnceTheBaseHasPassedATransfer() throws IOException {
        // given
        long seed = TestSeed.get();
        Random random = new Random(seed);
        indexing = indexer(2 + random.nextInt(20));
        write(random, 200);
        takeOver(random);
        write(random, 300);
        build();
        long passed = 150 + random.nextInt(200);
        // when
        advanceBase(passed);
        // then
        try (ReadOnlyJournal from = ReadOnlyJournal.open(dir.resolve("journal"));
                Timeline plain = Timeline.open(from.snapshot(), from.id(), base, null);
                Timeline indexed = past(from)) {
            assertTrue(plain.baseIndex() > 100, () -> "seed " + seed);
            assertTrue(indexed.historyIndex().through() > 450, () -> "seed " + seed);
            for (String name : NAMES) {
                assertSameHistory(plain, indexed, name, seed);
            }
            for (long index = plain.baseIndex(); index <= plain.lastIndex(); index += 23) {
                assertSameState(plain, indexed, index, seed);
            }
        }
    }

    private void advanceBase(long index) throws IOException {
        Path scratch = dir.resolve("scratch.db");
        try (ReadOnlyJournal from = ReadOnlyJournal.open(dir.resolve("journal"));
                SqliteStore store = SqliteStore.open(scratch)) {
            TreeLoader loader = new TreeLoader();
            store.load(loader);
            Tree tree = loader.load(store, new LockTable(() -> 0), 0);
            try (Replayer replayer = new Replayer(tree, from.reader(1), store::flush)) {
                replayer.to(index, ProgressListener.NONE);
                replayer.handOver();
            }
        }
        Backups.copyWhole(scratch, base);
    }

    @Test
    void shouldReadTheEntriesIfAFileIsMissingOrDamaged() throws IOException {
        // given
        write(new Random(7), 1_500);
        build();
        Path index = HistoryIndex.in(dir.resolve("journal"));
        List<Path> steps = HistoryIndex.files(index, HistoryIndex.PARTS);
        List<Path> states = HistoryIndex.files(index, HistoryIndex.STATE);
        int middle = steps.size() / 2;
        long before = HistoryIndex.lastIndexOf(steps.get(middle - 1));
        byte[] damaged = Files.readAllBytes(steps.get(middle));
        damaged[damaged.length / 2] ^= 1;
        Files.write(steps.get(middle), damaged);
        assertTrue(HistoryIndex.lastIndexOf(states.get(0)) < before);
        Files.write(states.get(0), new byte[10]);
        // then
        try (ReadOnlyJournal from = ReadOnlyJournal.open(dir.resolve("journal"));
                Timeline plain = Timeline.open(from.snapshot(), from.id(), base, null);
                Timeline indexed = past(from)) {
            assertSameHistory(plain, indexed, "a", 7);
            assertSameState(plain, indexed, before + 3, 7);
        }
        // when the node has started again
        indexing = indexer(Integer.MAX_VALUE);
        build();
        // then
        try (ReadOnlyJournal from = ReadOnlyJournal.open(dir.resolve("journal"));
                Timeline indexed = past(from)) {
            assertTrue(indexed.historyIndex().through() > 1_400);
            assertTrue(indexed.historyIndex().parts().stream().allMatch(IndexPart::isIntact));
        }
    }

    @Test
    void shouldReadATransferInADamagedPart() throws IOException {
        // given a transfer that keeps a file from the part before it
        append(new Mutation.Create(Location.of("kept")));
        append(new Mutation.Write(Location.of("kept"), 0, new byte[] {1, 2, 3}));
        createFilesUpTo(2 * PART_ENTRIES);
        build();
        Path index = HistoryIndex.in(dir.resolve("journal"));
        Path state = HistoryIndex.files(index, HistoryIndex.STATE).get(0);
        byte[] before = Files.readAllBytes(state);
        takeOver(new Mutation.Create(Location.of("taken")));
        append(new Mutation.Write(Location.of("taken"), 0, new byte[30]));
        createFilesUpTo(6 * PART_ENTRIES);
        build();
        Files.write(state, before); // deleted if the next one is near
        damagePartWith("taken");
        // then
        try (ReadOnlyJournal from = ReadOnlyJournal.open(dir.resolve("journal"));
                Timeline plain = Timeline.open(from.snapshot(), from.id(), base, null);
                Timeline indexed = past(from)) {
            assertSameHistory(plain, indexed, "taken", 0);
            assertSameHistory(plain, indexed, "", 0);
        }
    }

    /** Changes a bit of the part that holds the changes of a file. */
    private void damagePartWith(String name) throws IOException {
        Path index = HistoryIndex.in(dir.resolve("journal"));
        for (Path file : HistoryIndex.files(index, HistoryIndex.PARTS)) {
            ByteArrayOutputStream parts = new ByteArrayOutputStream();
            for (IndexPart part : HistoryIndex.parts(file, journal.id())) {
                byte[] bytes = part.toBytes();
                bytes[bytes.length - 1] ^= (byte) (part.isIntact() && part.changes(name) ? 1 : 0);
                parts.writeBytes(bytes);
            }
            Files.write(file, parts.toByteArray());
        }
    }

    @Test
    void shouldMakeAFileWithADamagedPartAgain() throws IOException {
        // given
        write(new Random(7), 500);
        build();
        Path index = HistoryIndex.in(dir.resolve("journal"));
        Path file = HistoryIndex.files(index, HistoryIndex.PARTS).get(0);
        byte[] damaged = Files.readAllBytes(file);
        damaged[damaged.length - 1] ^= 1;
        Files.write(file, damaged);
        // when the node has started again
        indexing = indexer(Integer.MAX_VALUE);
        build();
        // then
        try (ReadOnlyJournal from = ReadOnlyJournal.open(dir.resolve("journal"));
                Timeline indexed = past(from)) {
            List<IndexPart> parts = indexed.historyIndex().parts();
            assertTrue(parts.get(parts.size() - 1).lastIndex() > 450);
            assertTrue(parts.stream().allMatch(IndexPart::isIntact));
        }
    }

    @Test
    void shouldReadOmittedChangesBehindATransferThatKeepsAFile() throws IOException {
        // given a transfer that replaces one of two files, and no state between it and the changes
        indexing = indexer(10);
        append(new Mutation.Create(Location.of("kept")));
        append(new Mutation.Write(Location.of("kept"), 0, new byte[] {1, 2, 3}));
        append(new Mutation.Create(Location.of("status")));
        createFilesUpTo(2 * PART_ENTRIES);
        build();
        Path index = HistoryIndex.in(dir.resolve("journal"));
        Path state = HistoryIndex.files(index, HistoryIndex.STATE).get(0);
        byte[] before = Files.readAllBytes(state);
        takeOver(new Mutation.Write(Location.of("status"), 0, new byte[30]));
        createFilesUpTo(4 * PART_ENTRIES);
        for (int i = 0; i < PART_ENTRIES; i++) {
            append(new Mutation.Truncate(Location.of("status"), i));
        }
        build();
        for (Path later : HistoryIndex.files(index, HistoryIndex.STATE)) {
            Files.delete(later);
        }
        Files.write(state, before);
        // then
        try (ReadOnlyJournal from = ReadOnlyJournal.open(dir.resolve("journal"));
                Timeline plain = Timeline.open(from.snapshot(), from.id(), base, null);
                Timeline indexed = past(from)) {
            List<IndexPart> parts = indexed.historyIndex().parts();
            assertTrue(parts.get(parts.size() - 1).omits("status"));
            assertSameHistory(plain, indexed, "status", 0);
        }
    }

    private void createFilesUpTo(long index) throws IOException {
        while (journal.lastIndex() < index) {
            append(new Mutation.Create(Location.of("f" + journal.lastIndex())));
        }
    }

    @Test
    void shouldStoreNoChangesOfFilesThatAreRewrittenAllTheTime() throws IOException {
        // given
        indexing = indexer(10);
        Location temporary = Location.of("status.tmp.7");
        for (int i = 0; i < 150; i++) {
            append(new Mutation.Create(temporary));
            append(new Mutation.Write(temporary, 0, new byte[i % 50]));
            append(new Mutation.Rename(temporary, Location.of("status")));
            if (i % 50 == 0) {
                append(new Mutation.Create(Location.of("a" + i)));
            }
        }

        // when
        build();

        // then
        Path index = HistoryIndex.in(dir.resolve("journal"));
        long bytes = 0;
        for (Path file : HistoryIndex.files(index, HistoryIndex.PARTS)) {
            bytes += Files.size(file);
        }
        assertTrue(bytes > 0 && bytes < 4 * journal.lastIndex(), bytes + " bytes");
        try (ReadOnlyJournal from = ReadOnlyJournal.open(dir.resolve("journal"));
                Timeline plain = Timeline.open(from.snapshot(), from.id(), base, null);
                Timeline indexed = past(from)) {
            for (String name : List.of("status", "status.tmp.7", "a100", "")) {
                assertSameHistory(plain, indexed, name, 0);
            }
        }
    }

    @Test
    void shouldFindMovesBeforeAndAmongStatusFilesWithoutReadingEntries() throws IOException {
        // given a move before the index's parts of status files, one in them, and one after them
        indexing = indexer(10);
        for (String directory : List.of("n", "n/a", "n/b")) {
            append(new Mutation.MakeDirectory(Location.of(directory)));
        }
        append(new Mutation.Create(Location.of("n/a/guest")));
        append(new Mutation.Rename(Location.of("n/a/guest"), Location.of("n/b/guest")));
        rewriteStatus(4 * PART_ENTRIES);
        append(new Mutation.Rename(Location.of("n/b/guest"), Location.of("n/a/guest")));
        rewriteStatus(8 * PART_ENTRIES);
        build();
        append(new Mutation.Rename(Location.of("n/a/guest"), Location.of("n/b/guest")));
        rewriteStatus(journal.lastIndex() + 20);

        // then
        try (ReadOnlyJournal from = ReadOnlyJournal.open(dir.resolve("journal"));
                Timeline indexed = past(from);
                LiveHistory history =
                        LiveHistory.open(indexed, indexed.lastIndex(), ProgressListener.NONE)) {
            assertTrue(indexed.historyIndex().parts().get(1).omits("n/a/status"));
            Predicate<PathChange> isMove = rename -> rename.path().endsWith("guest");
            List<PathChange> all = history.renames("n", Long.MAX_VALUE, 9, isMove);
            assertEquals(
                    List.of("n/b/guest", "n/a/guest", "n/b/guest"),
                    all.stream().map(PathChange::target).toList());
            assertEquals(all.subList(0, 2), history.renames("n", Long.MAX_VALUE, 2, isMove));
            assertEquals(all.subList(2, 3), history.renames("n", all.get(1).index(), 9, isMove));
        }
    }

    /** Rewrites a status file as Proxmox's tools do, up to an entry or a little further. */
    private void rewriteStatus(long index) throws IOException {
        Location temporary = Location.of("n/a/status.tmp.7");
        while (journal.lastIndex() < index) {
            append(new Mutation.Create(temporary));
            append(new Mutation.Rename(temporary, Location.of("n/a/status")));
        }
    }

    @Test
    void shouldForgetTruncatedEntries() throws IOException {
        // given
        write(new Random(7), 300);
        build();
        // when: other entries take the place of the last ones
        journal.truncateFrom(220);
        write(new Random(8), 100);
        // then
        try (ReadOnlyJournal from = ReadOnlyJournal.open(dir.resolve("journal"));
                Timeline plain = Timeline.open(from.snapshot(), from.id(), base, null);
                Timeline indexed = past(from)) {
            assertTrue(indexed.historyIndex().through() < 220);
            assertSameHistory(plain, indexed, "a", 7);
            assertSameState(plain, indexed, 250, 7);
        }
    }

    @Test
    void shouldReadNoMoreEntriesOfAJournalTenTimesAsLong() throws IOException {
        // given
        Random random = new Random(7);
        write(random, 300);
        build();
        int few = entriesReadForTheNewest();
        // when
        write(random, 2_700);
        build();
        // then: those behind the last part, less than two parts of them
        assertTrue(few <= 2 * PART_ENTRIES, () -> few + " of 300");
        int later = entriesReadForTheNewest();
        assertTrue(later <= 2 * PART_ENTRIES, () -> later + " of 3,000");
    }

    private int entriesReadForTheNewest() throws IOException {
        try (ReadOnlyJournal from = ReadOnlyJournal.open(dir.resolve("journal"))) {
            CountedEntries counted = new CountedEntries(from.snapshot());
            Path index = HistoryIndex.in(dir.resolve("journal"));
            try (Timeline past = Timeline.open(counted, from.id(), base, index)) {
                Story.newest(past, "a", 5);
                return counted.count();
            }
        }
    }

    @Test
    void shouldReadNoneOfTheEntriesBetweenTwoDistantStates() throws IOException {
        // given
        write(new Random(7), 3_000);
        build();
        Path index = HistoryIndex.in(dir.resolve("journal"));
        try (ReadOnlyJournal from = ReadOnlyJournal.open(dir.resolve("journal"))) {
            CountedEntries counted = new CountedEntries(from.snapshot());
            try (Timeline plain = Timeline.open(from.snapshot(), from.id(), base, null);
                    Timeline past = Timeline.open(counted, from.id(), base, index);
                    Replayer expected = plain.at(2_740, ProgressListener.NONE);
                    // when
                    Replayer early = past.at(210, ProgressListener.NONE);
                    Replayer late = past.at(2_740, ProgressListener.NONE)) {
                // then: what follows the states before each of them
                assertEquals(210, early.tree().appliedIndex());
                assertEquals(expected.tree().checksum(), late.tree().checksum());
                assertEquals(2_740, late.tree().appliedIndex());
                // The distance of states depends on their sizes.
                assertTrue(counted.count() <= 1_500, () -> counted.count() + " read");
            }
        }
    }

    @Test
    void shouldAddAPartOnlyForEnoughEntries() throws IOException {
        write(new Random(7), PART_ENTRIES - 1);
        assertFalse(advance());
        write(new Random(8), 1);
        assertTrue(advance());
        assertFalse(advance());
        indexing.drop(PART_ENTRIES);
        Path index = HistoryIndex.in(dir.resolve("journal"));
        assertEquals(List.of(), HistoryIndex.files(index, HistoryIndex.PARTS));
        assertEquals(List.of(), HistoryIndex.files(index, HistoryIndex.STATE));
    }

    private void build() throws IOException {
        while (advance()) {
            // One part at a time.
        }
    }

    private boolean advance() throws IOException {
        try (ReadOnlyJournal from = ReadOnlyJournal.open(dir.resolve("journal"))) {
            return indexing.advance(from.snapshot(), from.id());
        }
    }

    private Timeline past(ReadOnlyJournal from) throws IOException {
        Path index = HistoryIndex.in(dir.resolve("journal"));
        HistoryIndex.newest(index, from.id(), from::searchEndFrom);
        return Timeline.open(from.snapshot(), from.id(), base, index);
    }

    private static void assertSameHistory(Timeline plain, Timeline indexed, String name, long seed)
            throws IOException {
        List<PathChange> expected = Story.changes(plain, name);
        assertEquals(expected, Story.changes(indexed, name), () -> name + ", seed " + seed);
        int from = Math.max(0, expected.size() - 5);
        assertEquals(
                texts(expected.subList(from, expected.size())),
                texts(Story.newest(indexed, name, 5)),
                () -> name + ", seed " + seed);
        assertEquals(texts(expected), texts(pages(indexed, name)), () -> name + ", seed " + seed);
        assertSameSince(expected, indexed, name, 0, seed);
        if (!expected.isEmpty()) {
            long middle = expected.get(expected.size() / 2).timeMillis();
            assertSameSince(expected, indexed, name, middle, seed);
            assertSameAfter(expected, indexed, name, seed);
            assertSameUntil(expected, indexed, name, seed);
        }
    }

    private static void assertSameUntil(
            List<PathChange> all, Timeline indexed, String name, long seed) throws IOException {
        PathChange middle = all.get(all.size() / 2);
        List<PathChange> found = new ArrayList<>();
        try (LiveHistory history =
                LiveHistory.open(indexed, indexed.lastIndex(), ProgressListener.NONE)) {
            long last = history.searched().lastIndexAt(middle.timeMillis());
            assertTrue(last >= middle.index(), () -> name + ", seed " + seed);
            history.forEach(name, 0, last, Selection.ALL, found::add);
            for (long index = 0; index <= indexed.lastIndex(); index += 97) {
                assertEquals(
                        nameAt(index, all),
                        history.nameAt(name, index),
                        () -> name + ", seed " + seed);
            }
        }
        found.removeIf(change -> change.index() > middle.index());
        List<PathChange> expected = all.stream().filter(c -> c.index() <= middle.index()).toList();
        assertEquals(texts(expected), texts(found), () -> name + ", seed " + seed);
    }

    /** The name of a file after an entry, or its first name if it did not exist yet. */
    private static String nameAt(long index, List<PathChange> changes) {
        String last = changes.get(0).path();
        for (PathChange change : changes) {
            if (change.index() > index) {
                return last;
            }
            last = change.place();
        }
        return last;
    }

    private static void assertSameAfter(
            List<PathChange> all, Timeline indexed, String name, long seed) throws IOException {
        long middle = all.get(all.size() / 2).index();
        List<PathChange> found = new ArrayList<>();
        try (LiveHistory history =
                LiveHistory.open(indexed, indexed.lastIndex(), ProgressListener.NONE)) {
            history.forEach(name, middle, Long.MAX_VALUE, Selection.ALL, found::add);
        }
        found.removeIf(change -> change.index() <= middle);
        List<PathChange> expected = all.stream().filter(c -> c.index() > middle).toList();
        assertEquals(texts(expected), texts(found), () -> name + ", seed " + seed);
    }

    private static void assertSameSince(
            List<PathChange> all, Timeline indexed, String name, long since, long seed)
            throws IOException {
        List<PathChange> found = new ArrayList<>();
        try (LiveHistory history =
                LiveHistory.open(indexed, indexed.lastIndex(), ProgressListener.NONE)) {
            history.forEach(
                    name,
                    history.searched().lastIndexBefore(since),
                    Long.MAX_VALUE,
                    Selection.ALL,
                    found::add);
        }
        found.removeIf(change -> change.timeMillis() < since);
        List<PathChange> expected = all.stream().filter(c -> c.timeMillis() >= since).toList();
        assertEquals(texts(expected), texts(found), () -> name + ", seed " + seed);
    }

    private static List<PathChange> pages(Timeline past, String name) throws IOException {
        List<PathChange> all = new ArrayList<>();
        try (LiveHistory history =
                LiveHistory.open(past, past.lastIndex(), ProgressListener.NONE)) {
            long before = Long.MAX_VALUE;
            List<PathChange> page = history.changesOf(name, before, 7);
            while (!page.isEmpty()) {
                all.addAll(0, page);
                before = page.get(0).index();
                page = history.changesOf(name, before, 7);
            }
        }
        return all;
    }

    private static List<String> texts(List<PathChange> steps) {
        return steps.stream().map(Story::text).toList();
    }

    private static void assertSameState(Timeline plain, Timeline indexed, long index, long seed)
            throws IOException {
        try (Replayer expected = plain.at(index, ProgressListener.NONE);
                Replayer walk = indexed.at(index, ProgressListener.NONE)) {
            assertEquals(expected.tree().checksum(), walk.tree().checksum());
            assertArrayEquals(
                    WholeDigest.of(expected.tree()),
                    WholeDigest.of(walk.tree()),
                    () -> "entry " + index + ", seed " + seed);
        }
    }

    private static void assertSameMoment(Timeline plain, Timeline indexed, long timeMillis)
            throws IOException {
        try {
            long expected = plain.entryAt(timeMillis).index();
            assertEquals(expected, indexed.entryAt(timeMillis).index());
        } catch (UserException tooOld) {
            assertThrows(UserException.class, () -> indexed.entryAt(timeMillis).index());
        }
    }

    /** Replaces the tree by one that has lived through other changes. */
    private void takeOver(Random random) throws IOException {
        Story other = new Story();
        for (int i = 0; i < 200; i++) {
            other.add(mutation(random));
        }
        try (Timeline theirs = other.past();
                Replayer taken = theirs.at(theirs.lastIndex(), ProgressListener.NONE)) {
            takeOver(taken.tree());
        }
    }

    /** Replaces the tree by one that differs from it by one change. */
    private void takeOver(Mutation mutation) throws IOException {
        try (ReadOnlyJournal from = ReadOnlyJournal.open(dir.resolve("journal"));
                Timeline ours = Timeline.open(from.snapshot(), from.id(), base, null);
                Replayer taken = ours.at(ours.lastIndex(), ProgressListener.NONE)) {
            taken.apply(new Entry(ours.lastIndex() + 1, 0, 2, 0, 0, AUTHOR, mutation));
            takeOver(taken.tree());
        }
    }

    private void takeOver(Tree taken) throws IOException {
        List<Transfer> parts = new ArrayList<>();
        try (ReadOnlyJournal from = ReadOnlyJournal.open(dir.resolve("journal"));
                Timeline ours = Timeline.open(from.snapshot(), from.id(), base, null);
                Replayer mine = ours.at(ours.lastIndex(), ProgressListener.NONE)) {
            Transfer.Begun begun =
                    new Transfer.Begun(Transfer.Source.NODE, 2, taken.version(), "joined");
            TreeDifference.of(mine.tree(), taken).forEachPart(begun, parts::add);
        }
        for (Transfer part : parts) {
            append(part);
        }
    }

    private void write(Random random, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            append(mutation(random));
        }
    }

    private static Mutation mutation(Random random) {
        return random.nextInt(20) == 0 ? directory(random) : file(random);
    }

    private static Mutation directory(Random random) {
        Location at = Location.of(DIRECTORIES.get(random.nextInt(DIRECTORIES.size())));
        return random.nextInt(4) == 0 ? new Mutation.Delete(at) : new Mutation.MakeDirectory(at);
    }

    private static Mutation file(Random random) {
        Location at = Location.of(NAMES.get(random.nextInt(NAMES.size())));
        return switch (random.nextInt(8)) {
            case 0, 1 -> new Mutation.Create(at);
            case 2, 3 -> new Mutation.Write(at, 0, bytes(random));
            case 4 -> new Mutation.Write(at, random.nextInt(40), bytes(random));
            case 5 -> new Mutation.Truncate(at, random.nextInt(3) * 20);
            case 6 -> new Mutation.Rename(at, Location.of(NAMES.get(random.nextInt(NAMES.size()))));
            default ->
                    random.nextInt(3) == 0
                            ? new Mutation.Delete(at)
                            : new Mutation.SetMtime(at, random.nextInt(1_000));
        };
    }

    private static byte[] bytes(Random random) {
        return Integer.toString(random.nextInt()).getBytes(StandardCharsets.US_ASCII);
    }

    private void append(Mutation mutation) throws IOException {
        long index = journal.lastIndex() + 1;
        long millis = (1_000 + index) * 1_000;
        long requestId = mutation instanceof Transfer ? 0 : index;
        Author by = index % 3 == 0 ? AUTHOR.workingFor("alice@pve", "request " + index) : AUTHOR;
        journal.append(new Entry(index, 0, 1, requestId, millis, by, mutation));
    }
}
