package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.chronicle.plain.PlainAppender;
import org.jpmxcfs.log.model.Entry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The next writer after a kill. A copy of an open journal stands for what the kill leaves. */
class ResumeTest {
    private static final int NEVER_MILLIS = 3_600_000;

    @TempDir private Path temp;
    private final ManualClock clock = new ManualClock();
    private ChronicleJournal killed;
    private List<Entry> entries;

    @BeforeEach
    void write() throws IOException {
        killed = ChronicleJournal.open(config("first", "boot-1"), clock);
        entries = Samples.append(killed, 20);
    }

    @AfterEach
    void close() throws IOException {
        killed.close();
    }

    @Test
    void shouldContinueTheSegmentWithoutASync() throws IOException {
        try (ChronicleJournal journal = resume("boot-1")) {
            entries.addAll(Samples.append(journal, 20));

            assertEquals(1, journal.stat().segments().size());
            assertEquals(0, journal.syncStatus().syncCount());
            assertEquals(0, journal.syncedIndex());
            assertEquals(entries, Samples.readAll(journal.reader(1)));
        }
    }

    @Test
    @Tag("mapped")
    void shouldReturnToChroniclesAppenderOnceTheDiskIsQuick() throws IOException {
        try (ChronicleJournal journal = resume("boot-1")) {
            // given
            clock.advance(60_000);
            journal.postponeSegmentsUnless(() -> false);
            entries.addAll(Samples.append(journal, 5));
            assertEquals(1, journal.stat().segments().size());

            // when
            journal.postponeSegmentsUnless(() -> true);
            entries.addAll(Samples.append(journal, 5));

            // then
            List<Path> segments = JournalDirectory.list(journal.config().directory());
            assertEquals(2, segments.size());
            assertTrue(SegmentScan.looksClosed(segments.getFirst()));
            assertEquals(entries, Samples.readAll(journal.reader(1)));
        }
    }

    @Test
    void shouldRemoveAnUnfinishedBatch() throws IOException {
        // given
        JournalConfig config = copy("boot-1");
        Path segment = JournalDirectory.list(config.directory()).getFirst();
        long start =
                SegmentScan.walk(segment, (_, record) -> RecordCodec.index(record) < 5).offset();
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(start);
            file.writeInt(Integer.reverseBytes(PlainAppender.UNFINISHED));
        }

        // when
        try (ChronicleJournal journal = ChronicleJournal.resume(config, clock)) {
            // then
            assertEquals(4, journal.lastIndex());
            assertEquals(Optional.empty(), ChronicleJournal.summarize(config).damage());
            assertEquals(start, Files.size(segment));
        }
    }

    @Test
    void shouldSyncAVoteWhoseSyncMayNotHaveEnded() throws IOException {
        killed.saveBallot(new Ballot(2, 1));

        try (ChronicleJournal journal = resume("boot-1")) {
            assertEquals(1, journal.syncStatus().syncCount());
        }
    }

    @Test
    void shouldNotSyncAVoteAgainAfterItsWriterHasLeft() throws IOException {
        killed.saveBallot(new Ballot(2, 1));
        killed.handOver();

        try (ChronicleJournal journal = resume("boot-1")) {
            assertEquals(new Ballot(2, 1), journal.ballot());
            assertEquals(0, journal.syncStatus().syncCount());
        }
    }

    @Test
    void shouldBeginNoSyncOnceItHasLeft() throws IOException {
        // given
        killed.stopSyncing();
        long syncCount = killed.syncStatus().syncCount();
        Samples.append(killed, 1);
        killed.endSegment();

        // when
        killed.handOver();
        Samples.append(killed, 1);

        // then
        long last = killed.lastIndex();
        List<Executable> calls =
                List.of(
                        () -> killed.sync(last),
                        () -> killed.saveBallot(new Ballot(2, 1)),
                        () -> killed.truncateFrom(last));
        for (Executable call : calls) {
            assertTrue(assertThrows(JournalException.class, call).isTemporary());
        }
        assertEquals(syncCount, killed.syncStatus().syncCount());
        assertEquals(1, killed.stat().segments().size());
        try (ChronicleJournal journal = resume("boot-1")) {
            assertEquals(last, journal.lastIndex());
            assertEquals(killed.ballot(), journal.ballot());
        }
    }

    @Test
    void shouldBeginASegmentInAnotherBoot() throws IOException {
        try (ChronicleJournal journal = resume("boot-2")) {
            assertEquals(2, journal.stat().segments().size());
            assertEquals(Doubt.UNSYNCED, journal.doubt());
        }
    }

    /** Otherwise a power failure could leave the mark of that stop as the last record. */
    @Test
    void shouldBeginASegmentAfterAnOrderlyStop() throws IOException {
        killed.close();

        try (ChronicleJournal journal = resume("boot-1")) {
            assertEquals(2, journal.stat().segments().size());
        }
    }

    private ChronicleJournal resume(String bootId) throws IOException {
        return ChronicleJournal.resume(copy(bootId), clock);
    }

    private JournalConfig copy(String bootId) throws IOException {
        JournalConfig config = config("copy", bootId);
        Files.createDirectory(config.directory());
        for (Path segment : JournalDirectory.list(killed.config().directory())) {
            Files.copy(segment, config.directory().resolve(segment.getFileName()));
        }
        return config;
    }

    private JournalConfig config(String name, String bootId) {
        return TestConfig.of(temp.resolve(name), bootId).withBatchMillis(NEVER_MILLIS);
    }
}
