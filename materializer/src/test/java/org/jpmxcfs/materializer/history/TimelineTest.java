package org.jpmxcfs.materializer.history;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.MaterializerConfig;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.materializer.tree.RandomMutations;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.WholeDigest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class TimelineTest {
    private static final int MUTATIONS = 20_000;

    @TempDir Path dir;

    private final Story story = new Story();

    @Test
    void shouldShowAFileAsItWasAtEachEntry() throws Exception {
        // given
        story.create("f", "one").write("f", "three").delete("f");

        // when
        try (Timeline past = story.past();
                Replayer walk = past.at(2, ProgressListener.NONE)) {
            // then
            assertEquals("one", text(walk.tree(), "f"));
            walk.to(3, ProgressListener.NONE);
            assertEquals("three", text(walk.tree(), "f"));
            walk.to(4, ProgressListener.NONE);
            assertNull(walk.tree().find("f"));
            assertThrows(UserException.class, () -> walk.to(5, ProgressListener.NONE));
        }
    }

    @Test
    void shouldFindTheLastEntryAtOrBeforeATime() throws Exception {
        // given: entry n was asked for at second 1000 + n
        story.create("f", "one").write("f", "two");

        try (Timeline past = story.past()) {
            // when, then
            assertEquals(2, past.entryAt(1_002_000).index());
            assertEquals(2, past.entryAt(1_002_999).index());
            assertEquals(3, past.entryAt(Long.MAX_VALUE).index());
            assertThrows(UserException.class, () -> past.entryAt(1_000_999).index());
        }
    }

    @Test
    void shouldFollowTheOrderOfEntriesWhereTheClockWentBack() throws Exception {
        // given: entry 3 was written when the clock stood in a distant future
        story.create("f", "one").clockAhead(Long.MAX_VALUE / 2).write("f", "two");
        story.clockAhead(0).write("f", "three");

        try (Timeline past = story.past()) {
            // when, then
            assertEquals(2, past.entryAt(1_003_000).index());
            assertEquals(4, past.entryAt(1_004_000).index());
            assertEquals(4, past.entryAt(Long.MAX_VALUE).index());
        }
    }

    @Test
    void shouldNotTakeEntriesOfAClockThatWasBehindForOlderOnes() throws Exception {
        // given: entries 5 and 6 were written after a start with a clock from before the journal
        story.create("f", "one").create("f", "two").clockAhead(-900_000).write("f", "three");
        story.write("f", "four").clockAhead(0).write("f", "five");

        try (Timeline past = story.past()) {
            // when, then
            assertEquals(2, past.entryAt(1_002_000).index());
            assertEquals(4, past.entryAt(1_004_999).index());
            assertEquals(7, past.entryAt(1_007_000).index());
        }
    }

    @Test
    void shouldRefuseAnIndexOutOfReach() throws Exception {
        // given
        story.create("f", "one");

        try (Timeline past = story.past()) {
            // when
            UserException refusal =
                    assertThrows(UserException.class, () -> past.at(3, ProgressListener.NONE));

            // then
            assertEquals("entry 3 is outside the retained history (0 to 2)", refusal.getMessage());
        }
    }

    @Test
    void shouldCloseItsReaderIfTheCallerStopsAReplay() throws Exception {
        // given
        story.create("f", "one");
        CountedEntries entries = new CountedEntries(story.journal);
        ProgressListener timeLimit =
                (done, all) -> {
                    throw new IllegalStateException("too late");
                };

        try (Timeline past =
                Timeline.open(entries, Story.JOURNAL_ID, dir.resolve("base.db"), null)) {
            // when
            assertThrows(IllegalStateException.class, () -> past.at(2, timeLimit));
            assertThrows(IllegalStateException.class, () -> LiveHistory.open(past, 2, timeLimit));
        }

        // then
        assertEquals(2, entries.count());
        assertEquals(0, entries.openCount());
    }

    @Test
    void shouldRefuseAJournalWithoutTheStateThatItBeginsWith() throws Exception {
        // given
        story.create("f", "one").write("f", "two");
        story.journal.dropBefore(3);

        // when
        UserException refusal = assertThrows(UserException.class, story::past);

        // then
        assertTrue(refusal.getMessage().contains("which do not follow entry 0 of"));
    }

    @Test
    void shouldRefuseTheBaseOfAnotherJournal() throws Exception {
        // given
        Path base = dir.resolve("base.db");
        try (SqliteStore store = SqliteStore.open(base)) {
            store.setJournal(UUID.fromString("00000000-0000-4000-8000-000000000002"));
        }

        // when, then
        assertThrows(
                UserException.class,
                () -> Timeline.open(story.journal, Story.JOURNAL_ID, base, null));
    }

    @Test
    void shouldRebuildEveryRowAfterMutationsOfEveryKind() throws Exception {
        // given
        long seed = TestSeed.get();
        Path live = dir.resolve("live.db");
        Path rebuilt = dir.resolve("rebuilt.db");
        String digest = live(seed, live, MUTATIONS);

        // when
        Path none = dir.resolve("base.db");
        long reached =
                new DatabaseRebuild(story.journal, Story.JOURNAL_ID, none)
                        .exportTo(rebuilt, -1, ProgressListener.NONE);

        // then
        assertEquals(MUTATIONS, reached);
        assertEquals(rows(live), rows(rebuilt), "seed " + seed);
        assertEquals("rw-------", permissions(rebuilt));
        try (Timeline past = story.past();
                Replayer walk = past.at(MUTATIONS, ProgressListener.NONE)) {
            assertEquals(digest, digest(walk.tree()), "seed " + seed);
        }
        try (var files = Files.list(dir)) {
            assertEquals(List.of(live, rebuilt), files.sorted().toList());
        }
    }

    @Test
    void shouldRebuildFromABaseAndTheEntriesAfterIt() throws Exception {
        // given
        long seed = TestSeed.get();
        Path base = dir.resolve("base.db");
        Path live = dir.resolve("live.db");
        live(seed, live, MUTATIONS / 20);
        try (SqliteStore store = SqliteStore.open(live)) {
            Backups.copyWhole(store.file(), base);
        }
        String digest = live(seed + 1, live, MUTATIONS / 20);
        story.journal.dropBefore(MUTATIONS / 20 - 10);

        // when
        Path rebuilt = dir.resolve("rebuilt.db");
        new DatabaseRebuild(story.journal, Story.JOURNAL_ID, base)
                .exportTo(rebuilt, -1, ProgressListener.NONE);

        // then
        assertEquals(rows(live), rows(rebuilt), "seed " + seed);
        try (Timeline past = Timeline.open(story.journal, Story.JOURNAL_ID, base, null);
                Replayer walk = past.at(past.lastIndex(), ProgressListener.NONE)) {
            assertEquals(MUTATIONS / 20, past.baseIndex());
            assertEquals(digest, digest(walk.tree()), "seed " + seed);
        }
    }

    @Test
    void shouldKeepTheTargetWhenARebuildFails() throws Exception {
        // given
        Path target = dir.resolve("target.db");
        Files.writeString(target, "before");

        // when
        DatabaseRebuild export =
                new DatabaseRebuild(story.journal, Story.JOURNAL_ID, dir.resolve("base.db"));
        assertThrows(UserException.class, () -> export.exportTo(target, 7, ProgressListener.NONE));

        // then
        assertArrayEquals("before".getBytes(StandardCharsets.US_ASCII), Files.readAllBytes(target));
        try (var files = Files.list(dir)) {
            assertEquals(List.of(target), files.toList());
        }
    }

    @Test
    @LongTest(Subject.HISTORY)
    void shouldNotNeedMoreSpaceForALongerHistory() throws Exception {
        // given
        byte[] content = new byte[Limits.FILE_BYTES_MAX];
        for (int i = 0; i < 100; i++) {
            story.add(new Mutation.Create(Location.of("f" + i)));
            story.add(new Mutation.Write(Location.of("f" + i), 0, content));
        }
        Path target = dir.resolve("backup.db");
        File log = new File(target + ".rebuilding-wal");
        long[] largest = {0};

        // when
        new DatabaseRebuild(story.journal, Story.JOURNAL_ID, dir.resolve("base.db"))
                .exportTo(
                        target, -1, (done, all) -> largest[0] = Math.max(largest[0], log.length()));

        // then
        assertTrue(largest[0] > 0 && largest[0] < 50 << 20, "log of " + largest[0] + " bytes");
    }

    /** Applies random mutations to a live database and returns the resulting digest. */
    private String live(long seed, Path file, int count) throws Exception {
        MaterializerConfig config = new MaterializerConfig(60_000, 1 << 20, 1, 1 << 20);
        try (Materializer materializer =
                Materializer.open(
                        SqliteStore.open(file),
                        story.journal,
                        Story.JOURNAL_ID,
                        story.journal.lastIndex(),
                        config,
                        System::nanoTime)) {
            RandomMutations mutations = new RandomMutations(new Random(seed), materializer.tree());
            for (int i = 0; i < count; i++) {
                Mutation mutation = mutations.next();
                long index = story.journal.lastIndex() + 1;
                Entry entry =
                        new Entry(
                                index,
                                1,
                                1,
                                index % 7 == 0 ? index / 14 : 0,
                                index * 333,
                                mutation);
                story.journal.append(entry);
                materializer.apply(entry);
            }
            return digest(materializer.tree());
        }
    }

    private static String digest(Tree tree) {
        return HexFormat.of().formatHex(WholeDigest.of(tree));
    }

    private static String text(Tree tree, String path) {
        byte[] bytes = tree.content(tree.find(path).inode()).toBytes();
        return new String(bytes, StandardCharsets.US_ASCII);
    }

    /** Every row of the table that pmxcfs reads, as text. */
    private static List<String> rows(Path file) throws Exception {
        List<String> rows = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                ResultSet result =
                        connection
                                .createStatement()
                                .executeQuery(
                                        "SELECT inode||' '||parent||' '||version||' '||writer||' '"
                                                + "||mtime||' '||type||' '||hex(name)||' '"
                                                + "||coalesce(quote(data),'NULL')"
                                                + " FROM tree ORDER BY inode")) {
            while (result.next()) {
                rows.add(result.getString(1));
            }
        }
        return rows;
    }

    private static String permissions(Path file) throws Exception {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }
}
