package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.SyncRule.SyncDelay;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupSyncTest {
    private static final int WAITERS = 16;
    private static final int ROUNDS = 50;

    @TempDir Path directory;

    @Test
    void shouldCoverEveryWaiterWithTheIndexItAskedFor() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(WAITERS);
        try (ChronicleJournal journal = open(60_000, 60_000)) {
            for (int round = 0; round < ROUNDS; round++) {
                // given
                List<Future<Boolean>> covered = new ArrayList<>();
                // when
                for (int i = 0; i < WAITERS; i++) {
                    Samples.append(journal, 1);
                    long index = journal.lastIndex();
                    covered.add(
                            threads.submit(() -> {
                                journal.sync(index);
                                return journal.syncedIndex() >= index;
                            }));
                }
                // then
                for (Future<Boolean> each : covered) {
                    assertTrue(each.get(10, TimeUnit.MINUTES));
                }
            }
            assertEquals(ROUNDS * WAITERS, journal.syncedIndex());
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void shouldSyncUrgentEntriesTogetherWithDelayedOnes() throws Exception {
        try (ChronicleJournal journal = open(10, 60_000)) {
            // given
            AtomicLong asked = new AtomicLong();
            journal.setSyncRule((syncedIndex, lastIndex) -> {
                asked.set(lastIndex);
                return lastIndex == 1 ? SyncDelay.KERNEL : SyncDelay.NONE;
            });

            // when
            Samples.append(journal, 1);
            Samples.await(() -> asked.get() == 1);
            Samples.append(journal, 1);

            // then
            Samples.await(() -> journal.syncedIndex() == 2 && journal.syncStatus().syncCount() > 0);
            assertEquals(1, journal.syncStatus().syncCount());
        }
    }

    @Test
    void shouldSyncDelayedEntriesWhenTheirTimeHasCome() throws Exception {
        try (ChronicleJournal journal = open(10, 100)) {
            // given
            journal.setSyncRule((syncedIndex, lastIndex) -> SyncDelay.WINDOW);

            // when
            long startNanos = System.nanoTime();
            Samples.append(journal, 1);

            // then
            Samples.await(() -> journal.syncedIndex() == 1);
            assertTrue(System.nanoTime() - startNanos >= 50_000_000, "it did not wait");
            assertEquals(0, journal.syncStatus().oldestUnsyncedMillis());
        }
    }

    @Test
    void shouldSyncARewriteAtOnceByDefault() throws Exception {
        JournalConfig config = TestConfig.of(directory, "boot-1");
        assertEquals(0, config.delayMillis());
        try (ChronicleJournal journal = ChronicleJournal.open(config, new ManualClock())) {
            // given a status file whose sync waits
            AtomicLong asked = new AtomicLong();
            journal.setSyncRule((syncedIndex, lastIndex) -> {
                asked.set(lastIndex);
                return lastIndex == 1 ? SyncDelay.KERNEL : SyncDelay.WINDOW;
            });
            Samples.append(journal, 1);
            Samples.await(() -> asked.get() == 1);

            // when another file is rewritten
            Samples.append(journal, 1);

            // then one sync covers both
            Samples.await(() -> journal.syncedIndex() == 2 && journal.syncStatus().syncCount() > 0);
            assertEquals(1, journal.syncStatus().syncCount());
        }
    }

    @Test
    void shouldDelayNothingIfTheWindowIsNoLongerThanABatch() throws Exception {
        try (ChronicleJournal journal = open(20, 20)) {
            // given
            AtomicLong askedCount = new AtomicLong();
            journal.setSyncRule((syncedIndex, lastIndex) -> {
                askedCount.incrementAndGet();
                return SyncDelay.KERNEL;
            });

            // when
            Samples.append(journal, 1);

            // then
            Samples.await(() -> journal.syncedIndex() == 1);
            assertEquals(0, askedCount.get());
        }
    }

    @Test
    void shouldNotDelayMoreThanAMebibyte() throws Exception {
        try (ChronicleJournal journal = open(10, 60_000)) {
            // given
            journal.setSyncRule((syncedIndex, lastIndex) -> SyncDelay.WINDOW);

            // when
            while (journal.syncedIndex() == 0) {
                Samples.append(journal, 100);
                LockSupport.parkNanos(100_000);
                assertTrue(journal.lastIndex() < 1_000_000, "nothing is synced");
            }

            // then
            assertTrue(journal.syncedIndex() > 1_000);
        }
    }

    @Test
    void shouldSyncAnEntryThatFollowsASync() throws Exception {
        try (ChronicleJournal journal = open(10, 60_000)) {
            // when
            Samples.append(journal, 1);

            // then
            Samples.await(() -> journal.syncedIndex() == 1);

            // when
            Samples.append(journal, 1);

            // then
            Samples.await(() -> journal.syncedIndex() == 2);
        }
    }

    @Test
    void shouldConfirmNoSyncOnceTheJournalHasFailed() throws Exception {
        // given
        ChronicleJournal journal = open(10, 10);
        Samples.append(journal, 1);
        journal.sync(1);

        // when a new segment cannot begin, because a mark cannot be deleted
        Files.createDirectories(directory.resolve(JournalDirectory.REPAIRED).resolve("x"));
        assertThrows(JournalException.class, () -> journal.restartAt(2));

        // then
        JournalException refused = assertThrows(JournalException.class, () -> journal.sync(1));
        assertEquals(JournalException.Reason.FAILED, refused.reason());
        assertThrows(JournalException.class, journal::close);
    }

    private ChronicleJournal open(int windowMillis, int delayMillis) throws Exception {
        JournalConfig config =
                TestConfig.of(directory, "boot-1")
                        .withBatchMillis(windowMillis)
                        .withDelayMillis(delayMillis);
        return ChronicleJournal.open(config, new ManualClock());
    }
}
