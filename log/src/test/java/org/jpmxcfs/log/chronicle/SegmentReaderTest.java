package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Readers of a journal that changes meanwhile. */
class SegmentReaderTest {
    private static final int STEPS = 3_000;

    /** Time in the entry that ends the test. */
    private static final long LAST = -1;

    @TempDir Path directory;

    private final ManualClock clock = new ManualClock();

    @Test
    @Tag("slow")
    void shouldEndWithTheEntriesThatCountWhateverTheWriterTruncates() throws Exception {
        long seed = TestSeed.get();
        SplittableRandom random = new SplittableRandom(seed);
        JournalConfig config = TestConfig.of(directory, "boot").withSegments(3_600_000, 256 << 10);
        ExecutorService threads = Executors.newFixedThreadPool(2);
        List<Entry> entries = new ArrayList<>();
        try (ChronicleJournal journal = ChronicleJournal.open(config, clock);
                ReadOnlyJournal outside = ReadOnlyJournal.open(directory)) {
            // given
            List<Future<List<Entry>>> followers = new ArrayList<>();
            for (EntrySource source : List.of(journal, outside)) {
                followers.add(threads.submit(() -> follow(source)));
            }
            // when
            for (int step = 0; step <= STEPS; step++) {
                if (!entries.isEmpty() && random.nextInt(100) == 0) {
                    int kept = entries.size() - random.nextInt(Math.min(20, entries.size())) - 1;
                    journal.truncateFrom(kept + 1);
                    entries.subList(kept, entries.size()).clear();
                }
                Entry entry = entry(entries.size() + 1, step == STEPS ? LAST : step, random);
                journal.append(entry);
                entries.add(entry);
            }
            // then
            for (Future<List<Entry>> follower : followers) {
                assertEquals(entries, follower.get(10, TimeUnit.MINUTES), "seed " + seed);
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void shouldKeepNothingAfterASegmentCouldNotBeOpened() throws Exception {
        JournalConfig config = TestConfig.of(directory, "boot").withSegments(60_000, 1 << 20);
        try (ChronicleJournal journal = ChronicleJournal.open(config, clock)) {
            // given
            journal.append(entry(1, 1, new SplittableRandom(1)));
            Path oldest = JournalDirectory.list(directory).get(0);
            clock.advance(60_000);
            journal.append(entry(2, 2, new SplittableRandom(2)));
            Path moved = Files.move(oldest, directory.resolve(".moved"));
            // when
            try (JournalReader reader = journal.reader(1)) {
                assertThrows(JournalException.class, reader::next);
                // then
                Files.move(moved, oldest);
                assertEquals(1, reader.next().index());
            }
            Files.delete(oldest);
            JournalReader failed = journal.reader(1);
            assertThrows(JournalException.class, failed::next);
            failed.close();
            journal.dropBefore(2);
            assertEquals(2, journal.firstIndex());
        }
    }

    /** The time differs even between entries that replace each other. */
    private static Entry entry(long index, long timeMillis, SplittableRandom random) {
        byte[] data = new byte[random.nextInt(random.nextInt(20) == 0 ? 100_000 : 1_000)];
        random.nextBytes(data);
        return new Entry(index, 0, 0, 0, timeMillis, new Mutation.Write(Location.of("a"), 0, data));
    }

    private static List<Entry> follow(EntrySource source) throws Exception {
        List<Entry> seen = new ArrayList<>();
        try (JournalReader reader = source.reader(1)) {
            while (seen.isEmpty() || seen.get(seen.size() - 1).timeMillis() != LAST) {
                Entry entry = reader.next();
                if (entry != null) {
                    assertTrue(entry.index() <= seen.size() + 1, "entries are left out");
                    seen.subList((int) entry.index() - 1, seen.size()).clear();
                    seen.add(entry);
                }
            }
        }
        return seen;
    }
}
