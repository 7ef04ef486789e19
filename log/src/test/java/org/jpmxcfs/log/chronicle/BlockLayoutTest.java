package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jpmxcfs.log.EntryLookup;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.chronicle.CompressedSegment.Block;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BlockLayoutTest {
    private static final int STATUS_SAVES = 500;

    @TempDir Path dir;

    @Test
    void shouldGiveOnlyTheLastSaveOfAFileABlockOfItsOwn() throws IOException {
        // given
        List<Long> guestWrites = new ArrayList<>();
        try (ChronicleJournal journal = open()) {
            for (int version = 0; version < 2; version++) {
                saveStatus(journal);
                guestWrites.add(save(journal, "100.conf"));
            }
            saveStatus(journal);
        }
        List<Block> blocks = new ArrayList<>();

        // when
        BlockLayout.find(JournalDirectory.list(dir).getFirst(), blocks);

        // then
        List<Long> starts = blocks.stream().map(Block::firstIndex).toList();
        long last = guestWrites.get(1);
        assertTrue(starts.containsAll(List.of(last, last + 1)), starts::toString);
        assertFalse(starts.contains(guestWrites.get(0)), starts::toString);
        assertTrue(starts.size() < 15, starts::toString);
    }

    @Test
    void shouldLookUpEntriesOfAllBlocksAndSegmentsInAnyOrder() throws IOException {
        try (ChronicleJournal journal = open()) {
            // given
            saveStatus(journal);
            journal.endSegment();
            saveStatus(journal);
            List<RecordPosition> positions = new ArrayList<>();
            try (JournalReader reader = journal.reader(1)) {
                while (reader.next() != null) {
                    positions.add(reader.position());
                }
            }
            assertTrue(journal.compressNext(_ -> true));

            // when, then
            Random random = new Random(TestSeed.get());
            try (EntryLookup lookup = journal.lookup()) {
                for (int i = 0; i < 100; i++) {
                    int index = 1 + random.nextInt(positions.size());
                    assertEquals(
                            journal.entry(index, null),
                            lookup.entry(index, positions.get(index - 1)));
                }
                assertEquals(7, lookup.entry(7, positions.getFirst()).index());
            }
        }
    }

    private ChronicleJournal open() throws IOException {
        return ChronicleJournal.open(TestConfig.of(dir, "boot"), InstantSource.system());
    }

    private static void saveStatus(ChronicleJournal journal) throws IOException {
        for (int i = 0; i < STATUS_SAVES; i++) {
            save(journal, "status");
        }
    }

    /** Returns the index of the write. */
    private static long save(ChronicleJournal journal, String name) throws IOException {
        Location temporary = Location.of(name + ".tmp.1");
        for (Mutation step :
                List.of(
                        new Mutation.Write(temporary, 0, new byte[1_000]),
                        new Mutation.Rename(temporary, Location.of(name)))) {
            journal.append(new Entry(journal.lastIndex() + 1, 0, 1, 0, 0, Author.UNKNOWN, step));
        }
        return journal.lastIndex() - 1;
    }
}
