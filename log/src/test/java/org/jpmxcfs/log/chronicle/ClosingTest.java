package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.model.Entry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A stop may give up waiting for a thread that still uses the journal. */
class ClosingTest {
    @TempDir private Path temp;

    @Test
    void shouldWaitForAnAppendThatIsUnderWay() throws Exception {
        // given
        JournalConfig config = TestConfig.of(temp.resolve("journal"), "boot-1");
        ChronicleJournal journal = ChronicleJournal.open(config, new ManualClock());
        CompletableFuture<Void> disk = new CompletableFuture<>();
        journal.setSpaceCheck(disk::join);
        FutureTask<List<Entry>> append = new FutureTask<>(() -> Samples.append(journal, 1));
        new Thread(append).start();
        Samples.await(() -> disk.getNumberOfDependents() > 0);

        // when
        FutureTask<Void> close =
                new FutureTask<>(() -> {
                    journal.close();
                    return null;
                });
        Thread closing = new Thread(close);
        closing.start();
        Samples.await(() -> close.isDone() || closing.getState() == Thread.State.BLOCKED);
        disk.complete(null);
        close.get();

        // then
        try (ChronicleJournal next = ChronicleJournal.open(config, new ManualClock())) {
            assertEquals(append.get(), Samples.readAll(next.reader(1)));
        }
    }

    @Test
    void shouldRefuseChangesAfterwardsWithoutBlamingTheDisk() throws Exception {
        JournalConfig config = TestConfig.of(temp.resolve("journal"), "boot-1");
        ChronicleJournal journal = ChronicleJournal.open(config, new ManualClock());
        Samples.append(journal, 3);

        journal.close();

        assertThrows(JournalException.class, () -> Samples.append(journal, 1));
        assertThrows(JournalException.class, () -> journal.truncateFrom(2));
        assertThrows(JournalException.class, () -> journal.dropBefore(2));
        assertEquals(Optional.empty(), journal.syncStatus().failure());
        assertEquals(3, ChronicleJournal.summarize(config).lastIndex());
    }
}
