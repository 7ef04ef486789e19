package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.chronicle.plain.PlainAppender;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Several entries by one write, in a segment that system calls write. */
class BatchTest {
    @TempDir private Path temp;
    private JournalConfig config;

    @BeforeEach
    void configure() {
        config = TestConfig.of(temp.resolve("journal"), "boot-1");
    }

    @Test
    void shouldWriteEntriesAndTheirCommitMarkByTwoCalls() throws IOException {
        List<Entry> batch = entries(2, 200);
        try (ChronicleJournal journal = open()) {
            // given: the first append allocates space
            journal.append(entries(1, 1).getFirst());
            long callCount = writeCallCount();

            // when
            int added = journal.appendBatch(batch, 150);

            // then
            assertEquals(2, writeCallCount() - callCount);
            assertEquals(batch.size(), added);
            assertEquals(150, journal.committedIndex());
        }
        try (ChronicleJournal journal = open()) {
            assertEquals(batch, Samples.readAll(journal.reader(2)));
            assertEquals(150, journal.committedIndex());
        }
    }

    @Test
    void shouldEndABatchAtTheLimitOfItsSegmentWithoutTheCommitMark() throws IOException {
        config = config.withSegments(config.segmentMillis(), 64 << 10);
        List<Entry> batch = entries(1, 85);
        try (ChronicleJournal journal = open()) {
            int added = journal.appendBatch(batch, 85);

            assertTrue(added > 1 && added < 85, added + " entries");
            assertEquals(0, journal.committedIndex());
            assertEquals(85 - added, journal.appendBatch(batch.subList(added, 85), 85));
            assertEquals(2, journal.stat().segments().size());
            assertEquals(batch, Samples.readAll(journal.reader(1)));
        }
    }

    @Test
    void shouldLeaveNothingOfABatchWithAWrongIndex() throws IOException {
        List<Entry> batch = new ArrayList<>(entries(1, 5));
        batch.remove(3);
        try (ChronicleJournal journal = open()) {
            assertThrows(IllegalArgumentException.class, () -> journal.appendBatch(batch, 0));

            assertEquals(Samples.append(journal, 3), Samples.readAll(journal.reader(1)));
        }
    }

    /** The writer is between its two calls, or was killed there. */
    @Test
    void shouldShowNoEntryOfAnUnfinishedBatch() throws IOException {
        // given
        writeBatchAfterOneEntry(PlainAppender.UNFINISHED);

        // then
        assertEquals(Optional.empty(), ChronicleJournal.summarize(config).damage());
        try (ReadOnlyJournal journal = ReadOnlyJournal.open(config.directory());
                JournalReader reader = journal.reader(1)) {
            assertEquals(1, reader.next().index());
            assertNull(reader.next());
        }
        try (ChronicleJournal journal = open()) {
            assertEquals(1, journal.lastIndex());
            assertEquals(Samples.append(journal, 3), Samples.readAll(journal.reader(2)));
        }
    }

    @Test
    void shouldTakeAnyOtherWordBeforeIntactEntriesForDamage() throws IOException {
        writeBatchAfterOneEntry(PlainAppender.UNFINISHED + 1);

        assertTrue(ChronicleJournal.summarize(config).damage().isPresent());
    }

    private void writeBatchAfterOneEntry(int firstWord) throws IOException {
        try (ChronicleJournal journal = open()) {
            journal.append(entries(1, 1).getFirst());
            journal.appendBatch(entries(2, 20), 0);
        }
        Path segment = JournalDirectory.list(config.directory()).getFirst();
        long start =
                SegmentScan.walk(segment, (_, record) -> RecordCodec.index(record) < 2).offset();
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(start);
            file.writeInt(Integer.reverseBytes(firstWord));
        }
    }

    private ChronicleJournal open() throws IOException {
        ChronicleJournal journal = ChronicleJournal.open(config, new ManualClock());
        journal.avoidStores(Duration.ZERO, () -> true);
        return journal;
    }

    private static List<Entry> entries(long firstIndex, long lastIndex) {
        Mutation write = new Mutation.Write(Location.of("file"), 0, new byte[600]);
        return LongStream.rangeClosed(firstIndex, lastIndex)
                .mapToObj(index -> new Entry(index, 0, 0, 0, 0, write))
                .toList();
    }

    private static long writeCallCount() throws IOException {
        return Files.readAllLines(Path.of("/proc/thread-self/io")).stream()
                .filter(line -> line.startsWith("syscw: "))
                .mapToLong(line -> Long.parseLong(line.substring("syscw: ".length())))
                .sum();
    }
}
