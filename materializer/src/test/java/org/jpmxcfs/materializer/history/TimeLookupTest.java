package org.jpmxcfs.materializer.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntToLongFunction;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Marks lead to the same entry as a search of whole parts. */
@Tag("slow")
class TimeLookupTest {
    private static final int PART_ENTRIES = 2 * TimeSpan.MARK_EVERY_ENTRIES;
    private static final int ENTRIES = 6 * PART_ENTRIES + 700;
    private static final long FUTURE = Long.MAX_VALUE;

    private final long seed = TestSeed.get();
    private final Random random = new Random(seed);
    private final List<Long> times = new ArrayList<>();

    @TempDir Path dir;
    private ChronicleJournal journal;

    @BeforeEach
    void open() throws IOException {
        journal = ChronicleJournal.open(JournalConfig.of(dir, "boot"), InstantSource.system());
    }

    @AfterEach
    void close() throws IOException {
        journal.close();
    }

    @Test
    void shouldReadFewEntriesWhileTheClocksAgree() throws IOException {
        write(_ -> random.nextInt(9_000));
        CountedEntries counted = new CountedEntries(entries());
        TimeLookup lookup = lookup(counted, 0);
        assertEquals(
                ENTRIES,
                lookup.find(FUTURE - 1, FUTURE, ENTRIES).index()); // reads the unindexed ones

        for (int i = 0; i < 50; i++) {
            long time = anyTime();
            int before = counted.count();
            long found = lookup.find(time, FUTURE, ENTRIES).index();
            int read = counted.count() - before;

            assertTrue(read <= TimeSpan.MARK_EVERY_ENTRIES + 1, read + " entries, seed " + seed);
            assertEquals(
                    Math.max(0, lookup.search(time, FUTURE, ENTRIES).index()),
                    found,
                    "seed " + seed);
        }
    }

    @Test
    void shouldAgreeWithTheSearchWhateverTheClocksAndTheBase() throws IOException {
        int wrongFrom = random.nextInt(ENTRIES);
        int wrongTo = wrongFrom + random.nextInt(PART_ENTRIES);
        long error = (random.nextBoolean() ? 1 : -1) * (1_000L << random.nextInt(14));
        int every = 1 + 2 * random.nextInt(2); // all nodes, or one of them
        write(entry ->
                entry >= wrongFrom && entry <= wrongTo && entry % every == 0
                        ? error
                        : random.nextInt(3_000));
        long base = random.nextInt(3 * PART_ENTRIES);
        TimeLookup lookup = lookup(entries(), base);

        for (int i = 0; i < 100; i++) {
            long time = anyTime();
            assertEquals(
                    Math.max(base, lookup.search(time, FUTURE, ENTRIES).index()),
                    Math.max(base, lookup.find(time, FUTURE, ENTRIES).index()),
                    "seed " + seed);
        }
    }

    @Test
    void shouldNotTakeALineThatWasCopiedLateForAWrongClock() throws IOException {
        // given a change before a stop, one after it, and a line that was logged in between
        long hour = 3_600_000;
        Mutation change = new Mutation.Delete(Location.of("none"));
        journal.append(new Entry(1, 0, 0, 0, hour, change));
        journal.endSegment();
        journal.append(new Entry(2, 0, 0, 0, 9 * hour, change));
        Mutation line = new Mutation.LogMessage(6, 1, "node2", "root@pam", "qm", "text");
        journal.append(new Entry(3, 0, 0, 0, 2 * hour, line));
        EntrySource entries = journal.snapshot(3);
        HistoryIndex index = HistoryIndex.open(HistoryIndex.in(dir), journal.id(), entries, 0);

        // when
        long found = new TimeLookup(entries, index, 0).find(5 * hour, FUTURE, 3).index();

        // then
        assertEquals(1, found);
    }

    @Test
    void shouldNotTakeAnEntryWithoutATimeForAWrongClock() throws IOException {
        // given an election before each of two changes
        long hour = 3_600_000;
        for (int term = 1; term <= 2; term++) {
            Mutation change = new Mutation.Delete(Location.of("none"));
            journal.append(new Entry(2 * term - 1, term, term, 0, 0, new Mutation.TermOpened()));
            journal.append(new Entry(2L * term, term, 1, 0, 2L * term * hour, change));
        }
        EntrySource entries = journal.snapshot(4);
        HistoryIndex index = HistoryIndex.open(HistoryIndex.in(dir), journal.id(), entries, 0);

        // then
        assertEquals(
                new EntryAtTime(2, false),
                new TimeLookup(entries, index, 0).find(3 * hour, FUTURE, 4));
        assertEquals(
                TimeSearch.NONE, new TimeLookup(entries, index, 0).find(hour, FUTURE, 2).index());
    }

    private long anyTime() {
        return times.get(random.nextInt(times.size())) + random.nextInt(3) - 1;
    }

    private void write(IntToLongFunction aheadMillis) throws IOException {
        Mutation refused = new Mutation.Delete(Location.of("none"));
        long nowMillis = 1_000_000_000;
        for (int index = 1; index <= ENTRIES; index++) {
            nowMillis += random.nextInt(2_000);
            long time = nowMillis + aheadMillis.applyAsLong(index);
            times.add(time);
            journal.append(new Entry(index, 0, 1 + index % 3, 0, time, Author.UNKNOWN, refused));
        }
        HistoryIndexer indexer =
                new HistoryIndexer(
                        dir, dir.resolve(".base"), PART_ENTRIES, Integer.MAX_VALUE, 1 << 20);
        while (indexer.advance(entries(), journal.id())) {
            // One part at a time.
        }
    }

    private EntrySource entries() {
        return journal.snapshot(ENTRIES);
    }

    private TimeLookup lookup(EntrySource entries, long base) {
        HistoryIndex index = HistoryIndex.open(HistoryIndex.in(dir), journal.id(), entries, base);
        assertEquals(6 * PART_ENTRIES, index.through());
        return new TimeLookup(entries, index, base);
    }
}
