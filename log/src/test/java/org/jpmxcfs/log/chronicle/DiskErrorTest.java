package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.FileIdentity;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalException.Reason;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.Polling;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The next writer after a failure. It must not rely on the file that the failed one wrote. */
@Tag("slow")
class DiskErrorTest {
    @TempDir private Path temp;
    private final ManualClock clock = new ManualClock();
    private List<Entry> entries;

    /** Leaves what a kill after the failure would leave, and what a stop does. */
    @BeforeEach
    void fail() throws IOException {
        JournalConfig config = config("stopped");
        ChronicleJournal journal = ChronicleJournal.open(config, clock);
        entries = Samples.append(journal, 20);
        Path next = JournalDirectory.fileOf(config.directory(), cycle(config) + 1);
        Path obstacle = obstruct(config, next.getFileName().toString());
        assertThrows(JournalException.class, () -> journal.truncateFrom(20));
        FileTree.delete(obstacle);
        FileTree.copy(config.directory(), config("killed").directory());
        assertThrows(JournalException.class, journal::close);
    }

    @ParameterizedTest
    @ValueSource(strings = {"killed", "stopped"})
    void shouldReplaceTheSegmentByASyncedCopy(String name) throws IOException {
        JournalConfig config = config(name);
        FileIdentity failed = FileIdentity.of(oldest(config));

        try (ChronicleJournal journal = ChronicleJournal.resume(config, clock)) {
            assertFalse(failed.isInPlace());
            assertEquals(20, journal.syncedIndex());
            entries.addAll(Samples.append(journal, 5));
            assertEquals(entries, Samples.readAll(journal.reader(1)));
        }
        assertEquals(Optional.empty(), ChronicleJournal.summarize(config).damage());
    }

    @Test
    void shouldReplaceASegmentThatLooksClosed() throws IOException {
        JournalConfig config = config("stopped");
        SegmentFile.close(
                oldest(config), SegmentScan.walk(oldest(config), (_, _) -> true).offset());
        FileIdentity failed = FileIdentity.of(oldest(config));

        try (ChronicleJournal journal = ChronicleJournal.open(config, clock)) {
            assertFalse(failed.isInPlace());
            assertEquals(entries, Samples.readAll(journal.reader(1)));
        }
    }

    @Test
    void shouldCopyAtTheNextStartIfOneCouldNot() throws IOException {
        // given
        JournalConfig config = config("killed");
        FileIdentity failed = FileIdentity.of(oldest(config));
        Path obstacle = obstruct(config, JournalDirectory.COPYING);
        ChronicleJournal.resume(config, clock).close();
        assertTrue(failed.isInPlace());
        FileTree.delete(obstacle);

        // when
        try (ChronicleJournal journal = ChronicleJournal.resume(config, clock)) {
            // then
            assertFalse(failed.isInPlace());
            assertEquals(entries, Samples.readAll(journal.reader(1)));
        }
    }

    @Test
    void shouldServeReadsAndVouchForNothingWhileTheCopyFails() throws IOException {
        JournalConfig config = config("killed");
        obstruct(config, JournalDirectory.COPYING);

        try (ChronicleJournal journal = ChronicleJournal.resume(config, clock)) {
            assertEquals(entries, Samples.readAll(journal.reader(1)));
            assertTrue(journal.syncStatus().failure().orElseThrow().contains("cannot copy"));
            assertUnavailable(journal::requireWritable);
            assertUnavailable(() -> Samples.append(journal, 1));
            assertUnavailable(() -> journal.saveBallot(new Ballot(2, 1)));
            assertUnavailable(() -> journal.sync(20));
            assertEquals(0, journal.syncedIndex());
        }
    }

    @Test
    void shouldRepeatAFailedCopyAfterAPauseAndUnasked() throws IOException {
        // given
        JournalConfig config = config("killed");
        Path obstacle = obstruct(config, JournalDirectory.COPYING);
        try (ChronicleJournal journal = ChronicleJournal.resume(config, clock)) {
            FileTree.delete(obstacle);
            assertUnavailable(() -> Samples.append(journal, 1));

            // when
            clock.advance(1_000);

            // then
            assertTrue(
                    Polling.await(
                            Duration.ofMinutes(1), () -> journal.syncStatus().failure().isEmpty()));
            assertEquals(20, journal.syncedIndex());
            entries.addAll(Samples.append(journal, 5));
            assertEquals(entries, Samples.readAll(journal.reader(1)));
        }
    }

    @Test
    void shouldBeginItsFirstSegmentAgainAfterAFailure() throws IOException {
        // given
        JournalConfig config = config("stopped");
        ChronicleJournal.open(config, clock).close();
        Path obstacle = obstruct(config, "undeletable");

        try (ChronicleJournal journal = ChronicleJournal.open(config, clock)) {
            assertUnavailable(() -> Samples.append(journal, 1));
            journal.sync(20);

            // when
            FileTree.delete(obstacle);
            clock.advance(1_000);

            // then
            entries.addAll(Samples.append(journal, 5));
            assertEquals(entries, Samples.readAll(journal.reader(1)));
        }
        assertEquals(Optional.empty(), ChronicleJournal.summarize(config).damage());
    }

    /** The kernel has evicted pages that the disk lacks, so they read as zeros from now on. */
    @Test
    void shouldRejectACopyThatLacksRecordsWhichTheStartHasRead() throws IOException {
        // given
        JournalConfig config = config("killed");
        Path segment = oldest(config);
        FileIdentity failed = FileIdentity.of(segment);
        long end = SegmentScan.walk(segment, (_, _) -> true).offset();
        Path obstacle = obstruct(config, JournalDirectory.COPYING);
        try (ChronicleJournal journal = ChronicleJournal.resume(config, clock);
                RandomAccessFile evicted = new RandomAccessFile(segment.toFile(), "rw")) {
            byte[] zeros = new byte[256];
            evicted.seek(end - zeros.length);
            evicted.write(zeros);
            FileTree.delete(obstacle);

            // when
            clock.advance(1_000);

            // then
            assertUnavailable(() -> Samples.append(journal, 1));
            assertTrue(journal.syncStatus().failure().orElseThrow().contains("are lost"));
            assertTrue(failed.isInPlace());
        }
    }

    private static void assertUnavailable(Executable call) {
        assertEquals(Reason.UNAVAILABLE, assertThrows(JournalException.class, call).reason());
    }

    @Test
    void shouldResumeWithoutASyncOnceTheCopyIsMade() throws IOException {
        JournalConfig later = config("later");
        try (ChronicleJournal journal = ChronicleJournal.resume(config("killed"), clock)) {
            Samples.append(journal, 5);
            FileTree.copy(journal.config().directory(), later.directory());
        }

        try (ChronicleJournal journal = ChronicleJournal.resume(later, clock)) {
            assertEquals(2, journal.stat().segments().size());
        }
    }

    @Test
    void shouldLetAReaderOfTheReplacedFileFollow() throws IOException {
        JournalConfig config = config("killed");
        try (ReadOnlyJournal other = ReadOnlyJournal.open(config.directory());
                JournalReader reader = other.reader(1)) {
            assertEquals(entries, Samples.readNext(reader, 20));

            try (ChronicleJournal journal = ChronicleJournal.resume(config, clock)) {
                assertEquals(Samples.append(journal, 5), Samples.readNext(reader, 5));
            }
        }
    }

    /** Puts a directory that is not empty where the writer creates a file. */
    private static Path obstruct(JournalConfig config, String name) throws IOException {
        Path obstacle = config.directory().resolve(JournalDirectory.QUEUE).resolve(name);
        Files.createDirectories(obstacle.resolve("inside"));
        return obstacle;
    }

    private static int cycle(JournalConfig config) throws IOException {
        return JournalDirectory.cycleOf(oldest(config));
    }

    private static Path oldest(JournalConfig config) throws IOException {
        return JournalDirectory.list(config.directory()).getFirst();
    }

    private JournalConfig config(String name) {
        return TestConfig.of(temp.resolve(name), "boot-1");
    }
}
