package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.model.Entry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An open journal whose files somebody deletes, moves or replaces. */
class DeletedFilesTest {
    private static final int ENTRIES = 40;

    @TempDir Path parent;

    private final ManualClock clock = new ManualClock();

    @Test
    @Tag("slow")
    void shouldKeepTheNewestSegmentWhateverBecomesOfItsDirectory() throws Exception {
        for (Destruction destruction : Destruction.values()) {
            // given
            Path directory = parent.resolve(destruction.name()).resolve("journal");
            List<Entry> entries = new ArrayList<>();
            try (ChronicleJournal journal = ChronicleJournal.open(config(directory), clock)) {
                entries.addAll(Samples.append(journal, ENTRIES));
                assertTrue(journal.isInPlace());

                // when
                destruction.of(directory);
                entries.addAll(Samples.append(journal, 1)); // into the deleted file

                // then
                assertFalse(journal.isInPlace(), destruction.name());
                journal.suspend();
                assertEquals(List.of(), journal.restoreFiles());
                assertTrue(journal.isInPlace(), destruction.name());
                assertEquals(entries, readClosed(directory, destruction + " and killed"));

                // when
                entries.addAll(Samples.append(journal, ENTRIES));
                journal.sync(journal.lastIndex());

                // then
                assertEquals(entries, readClosed(directory, destruction + " and killed later"));
            }
            assertEquals(entries, readClosed(directory, destruction + " and stopped"));
        }
    }

    @Test
    void shouldStoreWhatIsAppendedBeforeAStopWithoutAnyFurtherSegment() throws Exception {
        // given
        Path directory = parent.resolve("journal");
        List<Entry> entries = new ArrayList<>();
        try (ChronicleJournal journal = ChronicleJournal.open(config(directory), clock)) {
            entries.addAll(Samples.append(journal, ENTRIES));
            // when
            Destruction.DELETED.of(directory);
            journal.restoreFiles();
        }
        // then
        assertEquals(entries, readClosed(directory, "stopped"));
        try (ChronicleJournal journal =
                ChronicleJournal.open(TestConfig.of(directory, "boot-2"), clock)) {
            assertEquals(Doubt.NONE, journal.doubt());
        }
    }

    @Test
    void shouldNameClosedSegmentsThatAreLostAndBeginAfterThem() throws Exception {
        // given: three segments
        Path directory = parent.resolve("journal");
        try (ChronicleJournal journal = ChronicleJournal.open(config(directory), clock)) {
            for (int i = 0; i < 2; i++) {
                Samples.append(journal, ENTRIES);
                clock.advance(config(directory).segmentMillis());
            }
            List<Entry> kept = Samples.append(journal, ENTRIES);
            List<Path> segments = JournalDirectory.list(directory);
            assertEquals(3, segments.size());

            // when: the one in the middle
            Files.delete(segments.get(1));
            List<Path> lost = journal.restoreFiles();

            // then
            assertEquals(segments.subList(0, 2), lost);
            assertEquals(2 * ENTRIES + 1, journal.firstIndex());
            try (JournalReader reader = journal.reader(journal.firstIndex())) {
                assertEquals(kept, Samples.readAll(reader));
            }
            assertEquals(kept, readClosed(directory, "killed"));
        }
    }

    @Test
    @Tag("slow")
    void shouldRefuseChangesAsOnAFullDiskWhileItsFilesCannotBeWritten() throws Exception {
        // given
        Path directory = parent.resolve("journal");
        try (ChronicleJournal journal = ChronicleJournal.open(config(directory), clock)) {
            journal.sync(
                    Samples.append(journal, 1).get(0).index()); // nothing is left to sync later
            journal.setPlaceCheck(() -> {
                if (!journal.isInPlace()) {
                    journal.suspend();
                }
            });
            Destruction.DELETED.of(directory);
            Files.writeString(directory, "in the way");
            journal.sync(Samples.append(journal, 1).get(0).index());
            journal.explainSuspension("a file is in the way");

            // when, then
            JournalException refusal =
                    assertThrows(JournalException.class, () -> Samples.append(journal, 1));
            assertEquals(JournalException.Reason.FULL, refusal.reason());
            assertTrue(refusal.getMessage().endsWith(": a file is in the way"), refusal::toString);
            assertThrows(JournalException.class, journal::restoreFiles);

            // when, then
            Files.delete(directory);
            journal.restoreFiles();
            Samples.append(journal, 1);
            assertEquals(3, journal.lastIndex());
        }
        assertEquals(3, readClosed(directory, "stopped").size());
    }

    /** What somebody does to a directory. */
    private enum Destruction {
        DELETED {
            @Override
            void of(Path directory) throws IOException {
                emptied(directory);
                Files.delete(directory);
            }
        },
        EMPTIED {
            @Override
            void of(Path directory) throws IOException {
                emptied(directory);
            }
        },
        RENAMED {
            @Override
            void of(Path directory) throws IOException {
                Files.move(directory, directory.resolveSibling("elsewhere"));
            }
        },
        NEWEST_DELETED {
            @Override
            void of(Path directory) throws IOException {
                List<Path> segments = JournalDirectory.list(directory);
                Files.delete(segments.get(segments.size() - 1));
            }
        },
        REPLACED_BY_A_COPY {
            @Override
            void of(Path directory) throws IOException {
                Path moved = Files.move(directory, directory.resolveSibling("elsewhere"));
                copy(moved, directory);
            }
        };

        abstract void of(Path directory) throws IOException;
    }

    private static void emptied(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                if (!file.equals(directory)) {
                    Files.delete(file);
                }
            }
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
    }

    /** The entries that a writer finds that starts with the files as they are now. */
    private List<Entry> readClosed(Path directory, String when) throws IOException {
        Path copy = directory.resolveSibling(when);
        copy(directory, copy);
        assertEquals(Optional.empty(), ChronicleJournal.summarize(config(copy)).damage(), when);
        try (ChronicleJournal journal = ChronicleJournal.open(config(copy), clock);
                JournalReader reader = journal.reader(journal.firstIndex())) {
            return Samples.readAll(reader);
        }
    }

    private static JournalConfig config(Path directory) {
        return TestConfig.of(directory, "boot");
    }
}
