package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import org.jpmxcfs.log.chronicle.JournalStat.SegmentStat;
import org.jpmxcfs.log.util.FileTree;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SegmentStartsTest {
    private static final int SEGMENTS = 20;

    @TempDir Path directory;

    private final ManualClock clock = new ManualClock();

    @Test
    void shouldOpenAJournalWithoutReadingItsOldSegments() throws Exception {
        // given a segment that cannot be read, though its file seems unchanged
        long last = write();
        Path segment = JournalDirectory.compressed(JournalDirectory.list(directory).get(3));
        FileTime time = Files.getLastModifiedTime(segment);
        Files.write(segment, new byte[(int) Files.size(segment)]);
        Files.setLastModifiedTime(segment, time);

        // when, then
        try (ChronicleJournal journal = open(last)) {
            assertEquals(1, journal.firstIndex());
            assertEquals(last, journal.lastIndex());
        }
        assertTrue(ChronicleJournal.summarize(config()).damage().isPresent());
    }

    @Test
    void shouldListSegmentsAsTheyAreCompressed() throws Exception {
        // given a journal that stays open, and a segment that cannot be read
        try (ChronicleJournal journal = open(0)) {
            writeCompressed(journal);
            Path segment = JournalDirectory.compressed(JournalDirectory.list(directory).get(3));
            FileTime time = Files.getLastModifiedTime(segment);
            Files.write(segment, new byte[(int) Files.size(segment)]);
            Files.setLastModifiedTime(segment, time);

            // when, then
            try (ReadOnlyJournal reader = ReadOnlyJournal.open(directory)) {
                assertEquals(journal.stat().segments().size(), reader.stat().segments().size());
            }
        }
    }

    @Test
    void shouldReadASegmentThatHasChanged() throws Exception {
        // given
        long last = write();
        Path segment = JournalDirectory.compressed(JournalDirectory.list(directory).get(3));
        Files.write(segment, new byte[(int) Files.size(segment) + 1]);

        // when, then
        try (ChronicleJournal journal = open(last)) {
            List<Path> files = journal.stat().segments().stream().map(SegmentStat::file).toList();
            assertTrue(
                    files.contains(
                            JournalDirectory.compressed(JournalDirectory.list(directory).get(4))));
            assertFalse(files.contains(segment));
        }
    }

    @Test
    void shouldKeepTheFileForItsOwner() throws Exception {
        write();

        assertEquals(
                FileTree.OWNER_FILE.value(),
                Files.getPosixFilePermissions(directory.resolve(".starts")));
    }

    @Test
    void shouldDoWithoutADamagedFile() throws Exception {
        // given
        long last = write();
        Path starts = directory.resolve(".starts");
        byte[] bytes = Files.readAllBytes(starts);
        bytes[bytes.length / 2] ^= 1;

        // when, then
        for (int length = 0; length <= bytes.length; length += bytes.length / 7) {
            Files.write(starts, Arrays.copyOf(bytes, length));
            try (ChronicleJournal journal = open(last)) {
                assertEquals(1, journal.firstIndex());
                assertEquals(last, journal.lastIndex());
            }
        }
    }

    private JournalConfig config() {
        return TestConfig.of(directory, "boot");
    }

    private ChronicleJournal open(long coveredIndex) throws IOException {
        return ChronicleJournal.open(config().withCoveredIndex(coveredIndex), clock);
    }

    private void writeCompressed(ChronicleJournal journal) throws IOException {
        for (int i = 0; i < SEGMENTS; i++) {
            Samples.append(journal, 5);
            clock.advance(60_000);
            journal.endSegment();
        }
        Samples.append(journal, 1);
        while (journal.compressNext(nanos -> true)) {}
    }

    /** Writes compressed segments, and opens the journal once more. Returns the last entry. */
    private long write() throws IOException {
        try (ChronicleJournal journal = open(0)) {
            writeCompressed(journal);
        }
        try (ChronicleJournal journal = open(0)) {
            return journal.lastIndex();
        }
    }
}
