package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.RemovedContent;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RewriteTest {
    private static final String PASSWORD = "tiger-in-the-tank";
    private static final int COUNT = 300;

    @TempDir Path directory;

    private final ManualClock clock = new ManualClock();
    private final List<Entry> entries = new ArrayList<>();
    private long secretIndex;

    @Test
    void shouldRemoveOneContentFromCompressedAndPlainSegments() throws Exception {
        for (boolean isCompressed : new boolean[] {true, false}) {
            try (ChronicleJournal journal = write()) {
                // given
                if (isCompressed) {
                    while (journal.compressNext(nanos -> true)) {}
                }
                RecordPosition place = positionOf(journal, secretIndex + 1);
                assertTrue(holdsPassword());
                // when
                boolean isDone = journal.rewrite(0, this::edit, nanos -> true);
                // then
                assertTrue(isDone);
                assertFalse(holdsPassword());
                List<Entry> expected = entries.stream().map(this::edit).toList();
                assertTrue(expected.equals(read(journal)));
                assertEquals(expected.get((int) secretIndex), journal.entry(secretIndex + 1, null));
                assertEquals(place, positionOf(journal, secretIndex + 1));
                while (journal.compressNext(nanos -> true)) {}
                assertTrue(expected.equals(read(journal)));
            }
            assertEquals(Optional.empty(), ChronicleJournal.summarize(config()).damage());
        }
    }

    @Test
    void shouldKeepWhatOpenReadersSee() throws Exception {
        try (ChronicleJournal journal = write();
                JournalReader reader = journal.reader(secretIndex - 1)) {
            // given
            Samples.readNext(reader, 1);
            // when
            journal.rewrite(0, this::edit, nanos -> true);
            // then
            List<Entry> rest = Samples.readAll(reader);
            assertTrue(rest.equals(entries.subList((int) secretIndex - 1, entries.size())));
        }
    }

    @Test
    void shouldRewriteTheNewestSegmentOnceItHasEnded() throws Exception {
        try (ChronicleJournal journal = ChronicleJournal.open(config(), clock)) {
            // given
            appendSecret(journal);
            journal.rewrite(0, this::edit, nanos -> true);
            assertTrue(holdsPassword());
            // when
            journal.endSegment();
            entries.addAll(Samples.append(journal, 1));
            journal.rewrite(0, this::edit, nanos -> true);
            // then
            assertFalse(holdsPassword());
            assertTrue(entries.stream().map(this::edit).toList().equals(read(journal)));
        }
    }

    @Test
    void shouldLeaveOutOnlySegmentsThatSurelyEndedBefore() throws Exception {
        try (ChronicleJournal journal = ChronicleJournal.open(config(), clock)) {
            // given a clock that is behind when the segment after the password begins
            Samples.append(journal, COUNT);
            journal.endSegment();
            clock.advance(60_000);
            Samples.append(journal, COUNT);
            clock.advance(60_000);
            long sinceMillis = clock.millis();
            appendSecret(journal);
            journal.endSegment();
            clock.advance(-3_600_000);
            Samples.append(journal, 1);
            List<Long> seen = new ArrayList<>();
            // when
            UnaryOperator<Entry> edit =
                    entry -> {
                        seen.add(entry.index());
                        return edit(entry);
                    };
            journal.rewrite(sinceMillis, edit, nanos -> true);
            // then
            assertFalse(holdsPassword());
            assertEquals(COUNT + 1, seen.get(0));
            assertEquals(COUNT + 1, journal.firstIndexSince(sinceMillis));
        }
    }

    @Test
    void shouldLeaveASegmentAsItIsIfItIsInterrupted() throws Exception {
        try (ChronicleJournal journal = write()) {
            // when
            boolean isDone = journal.rewrite(0, this::edit, nanos -> false);
            // then
            assertFalse(isDone);
            assertTrue(entries.equals(read(journal)));
        }
    }

    @Test
    void shouldRefuseAReplacementOfAnotherSize() throws Exception {
        UnaryOperator<Entry> longer =
                entry -> entry.index() == secretIndex ? write(secretIndex, "x") : entry;
        try (ChronicleJournal journal = write()) {
            // when
            assertThrows(JournalException.class, () -> journal.rewrite(0, longer, nanos -> true));
            // then
            assertTrue(entries.equals(read(journal)));
        }
    }

    private Entry edit(Entry entry) {
        return entry.index() == secretIndex ? RemovedContent.removeFrom(entry) : entry;
    }

    private JournalConfig config() {
        return TestConfig.of(directory, "boot");
    }

    /** Three segments, the second with the password. */
    private ChronicleJournal write() throws IOException {
        try (Stream<Path> old = Files.list(directory)) {
            for (Path file : old.filter(Files::isRegularFile).toList()) {
                Files.delete(file);
            }
        }
        entries.clear();
        ChronicleJournal journal = ChronicleJournal.open(config(), clock);
        for (int segment = 0; segment < 3; segment++) {
            entries.addAll(Samples.append(journal, COUNT));
            if (segment == 1) {
                appendSecret(journal);
                entries.addAll(Samples.append(journal, COUNT));
            }
            clock.advance(60_000);
            journal.endSegment();
        }
        entries.addAll(Samples.append(journal, 1));
        return journal;
    }

    private void appendSecret(ChronicleJournal journal) throws IOException {
        secretIndex = journal.lastIndex() + 1;
        Entry entry = write(secretIndex, PASSWORD);
        journal.append(entry);
        entries.add(entry);
    }

    private static Entry write(long index, String text) {
        byte[] data = text.getBytes(StandardCharsets.UTF_8);
        return new Entry(index, 0, 0, 0, 0, new Mutation.Write(Location.of("f"), 0, data));
    }

    private boolean holdsPassword() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (new String(bytes(file), StandardCharsets.ISO_8859_1).contains(PASSWORD)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** The bytes of a file; those of a compressed segment as they were before. */
    private static byte[] bytes(Path file) throws IOException {
        String name = file.toString();
        return name.endsWith(".gz")
                ? Samples.bytesOf(Path.of(name.replace(".gz", "")))
                : Files.readAllBytes(file);
    }

    private static List<Entry> read(ChronicleJournal journal) throws IOException {
        try (JournalReader reader = journal.reader(1)) {
            return Samples.readAll(reader);
        }
    }

    private static RecordPosition positionOf(ChronicleJournal journal, long index)
            throws IOException {
        try (JournalReader reader = journal.reader(index)) {
            reader.next();
            return reader.position();
        }
    }
}
