package org.jpmxcfs.bench.faults;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.util.DaemonThreads;

/**
 * Uses a journal whose disk never finishes a sync: changes and readers must go on, and the status
 * must say for how long nothing was synced.
 */
final class HangingDiskRun {
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final CountDownLatch hanging = new CountDownLatch(1);
    private final CountDownLatch released = new CountDownLatch(1);
    private volatile boolean isBroken;

    void run(Path directory) throws IOException, InterruptedException {
        Path work = Files.createDirectory(directory.resolve("journal"));
        LossyDisk.begin(work, directory.resolve("links"), this::hang, () -> {});
        JournalConfig config = JournalConfig.of(work, "boot-1").withBatchMillis(60_000);
        try (ChronicleJournal journal = ChronicleJournal.open(config, InstantSource.system())) {
            append(journal);
            isBroken = true;
            Thread sync = DaemonThreads.create("hanging-sync", () -> sync(journal));
            sync.start();
            hanging.await();
            try {
                awaitReport(journal);
                append(journal);
                try (JournalReader reader = journal.reader(2)) {
                    assertNotNull(reader.next());
                }
            } finally {
                isBroken = false;
                released.countDown();
                sync.join();
            }
        }
    }

    private static void append(ChronicleJournal journal) throws JournalException {
        Mutation change = new Mutation.Create(Location.of("file"));
        journal.append(new Entry(journal.lastIndex() + 1, 0, 0, 0, 0, change));
    }

    private static void sync(ChronicleJournal journal) {
        try {
            journal.sync(journal.lastIndex());
        } catch (JournalException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void awaitReport(ChronicleJournal journal) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (journal.syncStatus().oldestUnsyncedMillis() < 10
                || journal.runningSyncMillis() < 10) {
            assertTrue(System.nanoTime() - startNanos < PATIENCE_NANOS, "the status says nothing");
            Thread.sleep(1);
        }
    }

    private void hang() {
        if (isBroken) {
            hanging.countDown();
            try {
                released.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
