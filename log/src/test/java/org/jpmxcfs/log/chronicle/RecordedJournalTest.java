package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.queue.ExcerptTailer;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.chronicle.plain.PlainAppender;
import org.jpmxcfs.log.model.Entry;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Journals that released versions wrote, with several segments, a truncation, ballots and commit
 * marks. Chronicle Queue's own tailer is the reference for what they contain.
 */
@Tag("slow")
class RecordedJournalTest {
    private static final int ENTRIES = 116;

    @TempDir Path temp;

    private Path directory;

    @BeforeEach
    void createDirectory() throws IOException {
        directory = Files.createDirectory(temp.resolve("journal"));
    }

    /** From the fourth on, compressed segments are delta-coded. */
    private static List<String> recorded() {
        return List.of(
                "entries-1",
                "entries-2-compressed",
                "entries-3-compressed",
                "entries-4-compressed");
    }

    @ParameterizedTest
    @MethodSource("recorded")
    void shouldReadWhatChroniclesTailerReads(String name) throws Exception {
        // given
        unpack(name);
        List<Entry> expected = readWithTailer();
        assertEquals(ENTRIES, expected.size());

        // when
        try (ReadOnlyJournal journal = ReadOnlyJournal.open(directory);
                JournalReader all = journal.snapshot().reader(1);
                JournalReader following = journal.reader(1)) {
            // then
            assertEquals(expected, Samples.readAll(all));
            assertEquals(expected, Samples.readAll(following));
            assertEquals(60, journal.committedIndex());
        }
    }

    @ParameterizedTest
    @MethodSource("recorded")
    void shouldContinueAJournalOfAnEarlierVersion(String name) throws Exception {
        // given
        unpack(name);
        List<Entry> entries = readWithTailer();

        // when
        try (ChronicleJournal journal = open()) {
            assertEquals(Doubt.NONE, journal.doubt());
            assertEquals(new Ballot(7, 3), journal.ballot());
            entries.addAll(Samples.append(journal, 10));

            // then
            assertEquals(entries, Samples.readAll(journal.reader(1)));
        }
        assertEquals(entries, readWithTailer());
    }

    @Test
    void shouldWriteWhatChroniclesTailerReads() throws Exception {
        // given
        List<Entry> entries;
        try (ChronicleJournal journal = open()) {
            // when
            entries = Samples.append(journal, 500);
            journal.truncateFrom(401);
            entries.subList(400, 500).clear();
            entries.addAll(Samples.appendWholeFiles(journal, 3));
            entries.addAll(Samples.append(journal, 100));
        }
        // then
        assertEquals(entries, readWithTailer());
    }

    @Test
    void shouldWritePlainFilesThatChroniclesTailerReads() throws Exception {
        // given
        unpack("entries-1");
        List<Entry> entries = readWithTailer();
        // when
        for (Path segment : JournalDirectory.list(directory)) {
            Path copy = temp.resolve("copy");
            try (SegmentScan scan = SegmentScan.open(segment, 0);
                    PlainAppender plain = new PlainAppender(copy, JournalDirectory.ROLL_CYCLE)) {
                for (ByteBuffer record = scan.next(); record != null; record = scan.next()) {
                    plain.append(record, record.limit());
                }
                plain.appendEnd();
            }
            Files.move(copy, segment, StandardCopyOption.REPLACE_EXISTING);
        }
        // then
        assertEquals(entries, readWithTailer());
        try (ChronicleJournal journal = open()) {
            assertEquals(entries, Samples.readAll(journal.reader(1)));
        }
    }

    @Test
    void shouldNotTakeARecordForDamageThatArrivesAtTheEndOfTheFile() throws Exception {
        // given
        unpack("entries-1");
        Path growing = temp.resolve("growing");
        try (SegmentScan source = SegmentScan.open(JournalDirectory.list(directory).get(0), 0);
                PlainAppender plain = new PlainAppender(growing, JournalDirectory.ROLL_CYCLE);
                SegmentScan scan = SegmentScan.open(growing, 0)) {
            assertNull(scan.next());
            // when
            ByteBuffer record = source.next();
            plain.append(record, record.limit());
            // then
            assertFalse(scan.isBroken());
            assertEquals(SegmentScan.End.OPEN, scan.end().end());
            assertEquals(record, scan.next());
        }
    }

    /** They refuse later segments by the first record, but not those that they have begun. */
    @Test
    void shouldCompressSegmentsOfReleasedVersionsSoThatTheseReadThem() throws Exception {
        // given
        unpack("entries-1");
        List<Entry> entries = readWithTailer();
        // when
        try (ChronicleJournal journal = open()) {
            entries.addAll(Samples.append(journal, 10));
            while (journal.compressNext(nanos -> true)) {}
        }
        // then
        assertTrue(JournalDirectory.isCompressed(JournalDirectory.list(directory).get(0)));
        assertEquals(entries, readWithTailer());
    }

    private ChronicleJournal open() throws IOException {
        return ChronicleJournal.open(TestConfig.of(directory, "boot-1"), new ManualClock());
    }

    private void unpack(String name) throws IOException {
        try (ZipInputStream files =
                new ZipInputStream(getClass().getResourceAsStream("/journals/" + name + ".zip"))) {
            for (ZipEntry file = files.getNextEntry(); file != null; file = files.getNextEntry()) {
                Files.copy(files, directory.resolve(file.getName()));
            }
        }
    }

    private List<Entry> readWithTailer() throws Exception {
        Path queueDirectory = Files.createTempDirectory(temp, "queue");
        for (Path segment : JournalDirectory.list(directory)) {
            Files.write(queueDirectory.resolve(segment.getFileName()), Samples.bytesOf(segment));
        }
        List<Entry> entries = new ArrayList<>();
        Bytes<ByteBuffer> document = Bytes.elasticByteBuffer(RecordCodec.RECORD_BYTES_MAX);
        try (SingleChronicleQueue queue =
                        SingleChronicleQueueBuilder.binary(queueDirectory)
                                .rollCycle(JournalDirectory.ROLL_CYCLE)
                                .build();
                ExcerptTailer tailer = queue.createTailer()) {
            while (tailer.readBytes(document.clear())) {
                ByteBuffer record = document.underlyingObject().order(ByteOrder.LITTLE_ENDIAN);
                record.clear().limit((int) document.readRemaining());
                SegmentStart start = RecordCodec.decodeStart(record);
                if (start != null) {
                    entries.removeIf(entry -> entry.index() >= start.firstIndex());
                } else if (RecordCodec.isEntry(record)) {
                    entries.add(RecordCodec.decodeEntry(record));
                }
            }
        } finally {
            document.releaseLast();
        }
        return entries;
    }
}
