package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.jpmxcfs.log.JournalReader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReaderLockTest {
    private static final int PER_SEGMENT = 10;
    private static final int SEGMENTS = 3;

    @TempDir Path directory;

    private final ManualClock clock = new ManualClock();

    @Test
    void shouldKeepAllSegmentsUntilAReaderHasReachedTheNewest() throws Exception {
        try (ChronicleJournal journal = write();
                ReadOnlyJournal outside = ReadOnlyJournal.open(directory);
                JournalReader reader = outside.reader(1)) {
            // given
            Samples.readNext(reader, PER_SEGMENT + 1);
            // when
            journal.dropBefore(2 * PER_SEGMENT + 1);
            // then
            assertEquals(1, journal.firstIndex());
            assertEquals(1, journal.firstIndexAfterDrop(2 * PER_SEGMENT + 1));
            // when
            Samples.readNext(reader, PER_SEGMENT);
            // then
            assertEquals(2 * PER_SEGMENT + 1, journal.firstIndexAfterDrop(2 * PER_SEGMENT + 1));
            journal.dropBefore(2 * PER_SEGMENT + 1);
            assertEquals(2 * PER_SEGMENT + 1, journal.firstIndex());
            assertEquals((SEGMENTS - 2) * PER_SEGMENT - 1, Samples.readAll(reader).size());
        }
    }

    @Test
    @Tag("slow")
    void shouldKeepSegmentsForAnotherProcessUntilItDies() throws Exception {
        try (ChronicleJournal journal = write()) {
            // given
            Process other =
                    new ProcessBuilder(ChildWriter.command(Outside.class, directory.toString()))
                            .redirectError(ProcessBuilder.Redirect.INHERIT)
                            .start();
            try {
                assertEquals('1', other.getInputStream().read());
                // when
                journal.dropBefore(2 * PER_SEGMENT + 1);
                // then
                assertEquals(1, journal.firstIndex());
            } finally {
                other.destroyForcibly().waitFor();
            }
            journal.dropBefore(2 * PER_SEGMENT + 1);
            assertEquals(2 * PER_SEGMENT + 1, journal.firstIndex());
        }
    }

    /** Opens a journal twice, closes one, prints the first index, and waits to be killed. */
    static final class Outside {
        private Outside() {}

        /** Arguments: directory. */
        public static void main(String[] arguments) throws Exception {
            Path directory = Path.of(arguments[0]);
            try (ReadOnlyJournal journal = ReadOnlyJournal.open(directory)) {
                ReadOnlyJournal.open(directory).close();
                System.out.println(journal.firstIndex());
                Thread.sleep(60_000);
            }
        }
    }

    @Test
    void shouldTellHowLongEntriesWaitForTheirSync() throws Exception {
        try (ChronicleJournal journal =
                ChronicleJournal.open(config().withBatchMillis(60_000), clock)) {
            // given
            Samples.append(journal, 3);
            // when
            SyncStatus waiting = journal.syncStatus();
            journal.sync(3);
            SyncStatus synced = journal.syncStatus();
            // then
            assertEquals(0, waiting.syncedIndex());
            assertEquals(3, synced.syncedIndex());
            assertEquals(0, synced.oldestUnsyncedMillis());
            assertTrue(synced.longestWaitMillis() >= waiting.oldestUnsyncedMillis());
            assertEquals(waiting.syncCount() + 1, synced.syncCount());
            assertTrue(synced.failure().isEmpty());
        }
    }

    private ChronicleJournal write() throws Exception {
        ChronicleJournal journal = ChronicleJournal.open(config(), clock);
        for (int i = 0; i < SEGMENTS; i++) {
            Samples.append(journal, PER_SEGMENT);
            clock.advance(3_600_000);
        }
        return journal;
    }

    private JournalConfig config() {
        return TestConfig.of(directory, "boot");
    }
}
