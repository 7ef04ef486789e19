package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DroppingTest {
    private static final int SEGMENTS = 80;
    private static final int KEPT = 2;
    private static final int READERS = 2;

    @TempDir Path directory;

    private final ManualClock clock = new ManualClock();
    private final AtomicBoolean isOver = new AtomicBoolean();

    /** An empty file would keep each reader waiting from then on, for as long as it is there. */
    @Test
    @Tag("slow")
    void shouldLeaveNoEmptyFileWhereReadersBeginMeanwhile() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(READERS);
        try (ChronicleJournal journal = ChronicleJournal.open(config(), clock)) {
            // given
            Samples.append(journal, 1);
            List<Future<Integer>> readers = new ArrayList<>();
            for (int i = 0; i < READERS; i++) {
                readers.add(threads.submit(() -> look(journal)));
            }
            // when
            for (int i = 0; i < SEGMENTS; i++) {
                clock.advance(2);
                Samples.append(journal, 1);
                journal.dropBefore(journal.lastIndex() - KEPT);
            }
            // then
            isOver.set(true);
            for (Future<Integer> looks : readers) {
                assertTrue(looks.get() > 0);
            }
            for (Path file : JournalDirectory.list(directory)) {
                assertTrue(Files.size(file) > 0, file + " is empty");
            }
            assertEquals(SEGMENTS + 1, journal.lastIndex());
        } finally {
            threads.shutdownNow();
            threads.awaitTermination(10, TimeUnit.MINUTES);
        }
    }

    /** Takes the size and reach of the journal, for which the first and last entry are read. */
    private int look(ChronicleJournal journal) throws IOException {
        int count = 0;
        do {
            assertTrue(journal.stat().lastIndex() > 0);
            count++;
        } while (!isOver.get());
        return count;
    }

    /** Each entry in a segment of its own. */
    private JournalConfig config() {
        return TestConfig.of(directory, "boot").withSegments(1, 1 << 20);
    }
}
