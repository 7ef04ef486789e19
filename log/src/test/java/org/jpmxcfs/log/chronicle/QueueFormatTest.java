package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.queue.ExcerptTailer;
import net.openhft.chronicle.queue.TailerDirection;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.chronicle.JournalInventory.Gap;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Chronicle's reader reads each uncompressed segment in both directions, whoever wrote it. */
class QueueFormatTest {
    private static final int ENTRY_COUNT = 600;
    private static final Duration NEVER = Duration.ofHours(1);

    /** Without an index, Chronicle scans the segment from its start for each step backward. */
    private static final int BACKWARD_STEPS_MAX = 1_000;

    @TempDir private Path temp;
    private JournalConfig config;
    private List<Entry> entries;
    private Path segment;

    @BeforeEach
    void write() throws IOException {
        config = TestConfig.of(temp.resolve("journal"), "boot-1");
        try (ChronicleJournal journal = ChronicleJournal.open(config, new ManualClock())) {
            entries = Samples.append(journal, ENTRY_COUNT);
        }
        segment = JournalDirectory.list(config.directory()).getFirst();
    }

    @Test
    void shouldReadASegmentBeforeAndAfterTheNextStart() throws IOException {
        assertChronicleReadsAll();

        ChronicleJournal.open(config, new ManualClock()).close();

        assertChronicleReadsAll();
    }

    /** Chronicle extends its index at every 32,768th record. */
    @ParameterizedTest(name = "the disk gets busy after {0} entries, and {1} follow")
    @CsvSource({"100, 33000", "32767, 20", "32768, 20"})
    @LongTest(Subject.STORAGE)
    void shouldReadALongSegmentThatSystemCallsHaveContinued(int before, int after)
            throws IOException {
        shouldReadASegmentThatSystemCallsHaveContinued(before, after);
    }

    /** Chronicle adds to its index at every 16th record. */
    @ParameterizedTest(name = "the disk gets busy after {0} entries, and {1} follow")
    @CsvSource({"0, 40", "15, 1"})
    @Tag("slow")
    void shouldReadASegmentThatSystemCallsHaveContinued(int before, int after) throws IOException {
        config = TestConfig.of(temp.resolve("stalled"), "boot-1");
        try (ChronicleJournal journal = ChronicleJournal.open(config, new ManualClock())) {
            // when
            entries = appendSmall(journal, before);
            journal.avoidStores(NEVER, () -> true);
            entries.addAll(appendSmall(journal, after));
            entries.addAll(Samples.appendWholeFiles(journal, 1));
            journal.avoidStores(NEVER, () -> false);
            journal.endSegment();
            entries.addAll(Samples.append(journal, 20));
            journal.avoidStores(Duration.ZERO, () -> false);
            entries.addAll(Samples.append(journal, 20));

            // then
            assertEquals(entries, Samples.readAll(journal.reader(1)));
        }
        assertEquals(2, JournalDirectory.list(config.directory()).size());
        for (Path file : JournalDirectory.list(config.directory())) {
            segment = file;
            assertChronicleReadsAll();
        }
        try (ChronicleJournal journal = ChronicleJournal.open(config, new ManualClock())) {
            assertEquals(entries, Samples.readAll(journal.reader(1)));
            assertEquals(Doubt.NONE, journal.doubt());
        }
    }

    private static List<Entry> appendSmall(ChronicleJournal journal, int count) throws IOException {
        List<Entry> appended = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Mutation create = new Mutation.Create(Location.of("f" + i));
            appended.add(new Entry(journal.lastIndex() + 1, 0, 0, 0, 0, create));
            journal.append(appended.get(i));
        }
        return appended;
    }

    @Test
    void shouldReadASegmentThatARepairHasCut() throws IOException {
        overwrite(offsetOfEntry(ENTRY_COUNT / 2), new byte[64]);

        assertFalse(FirstGap.cut(config, new ManualClock()).isEmpty());

        assertChronicleReadsAll();
    }

    @Test
    void shouldKeepAllRecordsAfterADamagedHeader() throws IOException {
        overwrite(0, new byte[4 << 10]);

        assertRepairedWithoutLoss();
    }

    @Test
    void shouldKeepAllRecordsThatAWrongLengthInTheHeaderLeadsPast() throws IOException {
        overwrite(2, new byte[] {1}); // 64 KiB more

        assertRepairedWithoutLoss();
    }

    private void assertRepairedWithoutLoss() throws IOException {
        JournalFiles files = JournalFiles.in(config.directory(), List.of());
        List<Gap> gaps = files.check(config, 0, _ -> {}).gaps();
        assertEquals(List.of(false), gaps.stream().map(Gap::hasEntries).toList());

        files.fill(gaps, List.of(), _ -> entries.getFirst(), Instant.EPOCH);

        assertChronicleReadsAll();
        try (ChronicleJournal journal = ChronicleJournal.open(config, new ManualClock())) {
            assertEquals(entries, Samples.readAll(journal.reader(1)));
        }
    }

    private long offsetOfEntry(long index) throws IOException {
        return SegmentScan.walk(segment, (_, record) -> RecordCodec.index(record) < index).offset();
    }

    private void overwrite(long offset, byte[] bytes) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(offset);
            file.write(bytes);
        }
    }

    private void assertChronicleReadsAll() throws IOException {
        List<Long> indexes = new ArrayList<>();
        SegmentScan.walk(segment, (_, record) -> indexes.add(RecordCodec.index(record)));
        Path directory = Files.createTempDirectory(temp, "queue");
        Files.copy(segment, directory.resolve(segment.getFileName()));
        try (SingleChronicleQueue queue =
                        SingleChronicleQueueBuilder.binary(directory)
                                .rollCycle(JournalDirectory.ROLL_CYCLE)
                                .build();
                ExcerptTailer forward = queue.createTailer();
                ExcerptTailer backward = queue.createTailer()) {
            assertEquals(indexes, read(forward, Integer.MAX_VALUE));
            assertEquals(
                    indexes.size() - 1,
                    JournalDirectory.ROLL_CYCLE.toSequenceNumber(queue.lastIndex()));
            assertEquals(
                    indexes.reversed().stream().limit(BACKWARD_STEPS_MAX).toList(),
                    read(backward.direction(TailerDirection.BACKWARD).toEnd(), BACKWARD_STEPS_MAX));
        }
    }

    private static List<Long> read(ExcerptTailer tailer, int countMax) {
        List<Long> indexes = new ArrayList<>();
        Bytes<ByteBuffer> document = Bytes.elasticByteBuffer(RecordCodec.RECORD_BYTES_MAX);
        try {
            while (indexes.size() < countMax && tailer.readBytes(document.clear())) {
                indexes.add(
                        RecordCodec.index(
                                document.underlyingObject().order(ByteOrder.LITTLE_ENDIAN)));
            }
        } finally {
            document.releaseLast();
        }
        return indexes;
    }
}
