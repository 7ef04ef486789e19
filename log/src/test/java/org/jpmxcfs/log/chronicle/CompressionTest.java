package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.model.Entry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class CompressionTest {
    private static final int PER_SEGMENT = 400;
    private static final int SEGMENTS = 4;
    private static final int COUNT = SEGMENTS * PER_SEGMENT;

    @TempDir Path directory;

    private final ManualClock clock = new ManualClock();
    private final List<Entry> entries = new ArrayList<>();

    @Test
    void shouldReadTheSameFromAnyEntryOnOncePacked() throws Exception {
        try (ChronicleJournal journal = write();
                ReadOnlyJournal outside = ReadOnlyJournal.open(directory)) {
            // given
            List<RecordPosition> places = places(outside.snapshot());
            // when
            packAll(journal);
            // then
            assertEquals(entries, read(journal, 1));
            assertEquals(entries, read(outside, 1));
            assertEquals(entries, read(outside.snapshot(), 1));
            for (int index = 1; index <= COUNT; index += 97) {
                Entry entry = entries.get(index - 1);
                assertEquals(entry, first(journal, index));
                assertEquals(entry, first(outside.snapshot(), index));
                assertEquals(entry, outside.entry(index, places.get(index - 1)));
            }
        }
    }

    @Test
    void shouldTakeNothingAwayFromWhoFollowsTheWriter() throws Exception {
        try (ChronicleJournal journal = write();
                ReadOnlyJournal outside = ReadOnlyJournal.open(directory);
                JournalReader slow = outside.reader(1);
                JournalReader inside = journal.reader(PER_SEGMENT + 1)) {
            // given
            List<Entry> seen = new ArrayList<>(Samples.readNext(slow, 10));
            List<Entry> seenInside = new ArrayList<>(Samples.readNext(inside, 10));
            // when
            packAll(journal);
            entries.addAll(Samples.append(journal, 5));
            // then
            seen.addAll(Samples.readAll(slow));
            seenInside.addAll(Samples.readAll(inside));
            assertEquals(entries, seen);
            assertEquals(entries.subList(PER_SEGMENT, entries.size()), seenInside);
        }
    }

    @Test
    void shouldNotWaitForReaders() throws Exception {
        try (ChronicleJournal journal = write();
                ReadOnlyJournal outside = ReadOnlyJournal.open(directory);
                JournalReader reader = outside.reader(1)) {
            // given
            List<Entry> seen = Samples.readNext(reader, 10);
            // when
            packAll(journal);
            // then
            assertEquals(2, files(".cq4"));
            assertEquals(SEGMENTS - 1, files(".gz"));
            seen.addAll(Samples.readAll(reader));
            assertEquals(entries, seen);
        }
    }

    @Test
    void shouldCountAndDropWhatIsPacked() throws Exception {
        try (ChronicleJournal journal = write()) {
            // given
            long before = journal.stat().diskBytes();
            packAll(journal);
            long packed = journal.stat().diskBytes();
            // when
            journal.dropBefore(2 * PER_SEGMENT + 1);
            // then
            assertTrue(packed < before, packed + " of " + before);
            assertTrue(journal.stat().diskBytes() < packed);
            assertEquals(2 * PER_SEGMENT + 1, journal.firstIndex());
            assertEquals(entries.subList(2 * PER_SEGMENT, COUNT), read(journal, 801));
            assertEquals(1, files(".gz"));
        }
    }

    @Test
    void shouldGoOnAfterACrashAtAnyStep() throws Exception {
        Path oldest;
        byte[] original;
        try (ChronicleJournal journal = write()) {
            // given a crash before the original was deleted, and one in the midst of the next copy
            oldest = JournalDirectory.list(directory).get(0);
            original = Files.readAllBytes(oldest);
            packAll(journal);
        }
        Files.write(oldest, original);
        Path copy = Files.writeString(directory.resolve(".packing.gz"), "half");
        // when
        try (ChronicleJournal journal = ChronicleJournal.open(config(), clock)) {
            // then
            assertFalse(Files.exists(oldest));
            assertFalse(Files.exists(copy));
            assertEquals(entries, read(journal, 1));
            entries.addAll(Samples.append(journal, 3));
            packAll(journal);
            assertEquals(entries, read(journal, 1));
        }
    }

    @Test
    void shouldStopWhenItIsToldTo() throws Exception {
        try (ChronicleJournal journal = write()) {
            // when
            boolean isMore = journal.compressNext(nanos -> false);
            // then
            assertFalse(isMore);
            assertEquals(0, files(".gz"));
        }
    }

    @Test
    void shouldKeepTheGoodPartOfADamagedOne() throws Exception {
        Path damaged;
        try (ChronicleJournal journal = write()) {
            packAll(journal);
            damaged = JournalDirectory.compressed(JournalDirectory.list(directory).get(1));
        }
        // given
        try (RandomAccessFile file = new RandomAccessFile(damaged.toFile(), "rw")) {
            file.seek(file.length() * 3 / 4);
            file.write(new byte[64]);
        }
        // when
        Damage damage = ChronicleJournal.summarize(config()).damage().orElseThrow();
        List<Path> aside = FirstGap.cut(config(), clock);
        // then
        assertEquals(damaged, damage.file());
        assertTrue(damage.lastGoodIndex() >= PER_SEGMENT && damage.lastGoodIndex() < 801);
        assertEquals(SEGMENTS, aside.size());
        try (ChronicleJournal journal = ChronicleJournal.open(config(), clock)) {
            assertEquals(damage.lastGoodIndex(), journal.lastIndex());
            assertEquals(entries.subList(0, (int) journal.lastIndex()), read(journal, 1));
            packAll(journal);
            assertEquals(entries.subList(0, (int) journal.lastIndex()), read(journal, 1));
        }
    }

    @Test
    void shouldNeverReturnAWrongEntryFromADamagedBlock() throws Exception {
        // given
        Path segment;
        try (ChronicleJournal journal = write()) {
            packAll(journal);
            segment = JournalDirectory.compressed(JournalDirectory.list(directory).get(1));
        }
        byte[] good = Files.readAllBytes(segment);
        int noticed = 0;
        for (int at = good.length / 4; at < good.length; at += good.length / 40) {
            // when
            byte[] bad = good.clone();
            bad[at] ^= 1;
            Files.write(segment, bad);
            // then
            if (ChronicleJournal.summarize(config()).damage().isPresent()) {
                noticed++;
                continue;
            }
            try (ReadOnlyJournal journal = ReadOnlyJournal.open(directory)) {
                assertEquals(entries, read(journal.snapshot(), 1), "byte " + at);
            }
        }
        assertTrue(noticed > 20, noticed + " noticed");
    }

    private JournalConfig config() {
        return TestConfig.of(directory, "boot");
    }

    /** Leaves a newest segment without entries behind those that have some. */
    private ChronicleJournal write() throws IOException {
        ChronicleJournal journal = null;
        for (int segment = 0; segment <= SEGMENTS; segment++) {
            if (journal != null) {
                journal.close();
            }
            clock.advance(60_000);
            journal = ChronicleJournal.open(config(), clock);
            entries.addAll(Samples.append(journal, segment < SEGMENTS ? PER_SEGMENT : 0));
        }
        return journal;
    }

    private static void packAll(ChronicleJournal journal) throws IOException {
        boolean isMore = true;
        while (isMore) {
            isMore = journal.compressNext(nanos -> true);
        }
    }

    private long files(String suffix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix)).count();
        }
    }

    private static List<RecordPosition> places(EntrySource source) throws IOException {
        List<RecordPosition> places = new ArrayList<>();
        try (JournalReader reader = source.reader(1, null)) {
            while (reader.next() != null) {
                places.add(reader.position());
            }
        }
        return places;
    }

    private static Entry first(EntrySource source, long index) throws IOException {
        try (JournalReader reader = source.reader(index)) {
            return reader.next();
        }
    }

    private static List<Entry> read(EntrySource source, long index) throws IOException {
        try (JournalReader reader = source.reader(index)) {
            return Samples.readAll(reader);
        }
    }
}
