package org.jpmxcfs.materializer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.Race;
import org.jpmxcfs.log.Racers;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.materializer.tree.StateCut;
import org.sqlite.SQLiteJDBCLoader;

/**
 * Flushes beside changes and readers, on a real database. The one file holds the index of the entry
 * that wrote it, and no content is cached.
 */
final class FlushRaces {
    private static final Location FILE = Location.of("file");
    private static final Path DIRECTORY = Racers.newDirectory();
    private static final MaterializerConfig AT_ONCE = new MaterializerConfig(10, 1, 10, 0);

    static {
        Racers.unchecked(SQLiteJDBCLoader::initialize); // it waits for another process
    }

    private final RecordingJournal journal = new RecordingJournal(1);
    private final Workbench bench;
    private final Materializer materializer;

    FlushRaces() throws IOException {
        FileTree.delete(DIRECTORY);
        Files.createDirectory(DIRECTORY);
        bench = new Workbench(DIRECTORY.resolve("config.db"), journal, AT_ONCE);
        materializer = bench.materializer;
        bench.write(FILE.path(), new byte[] {2});
    }

    private void write() {
        bench.write(FILE.path(), new byte[] {(byte) (journal.lastIndex() + 1)});
    }

    private void writeTwice() {
        write();
        write();
    }

    private void read() {
        long applied = materializer.tree().appliedIndex();
        long found = materializer.tree().content(FILE).toBytes()[0];
        assertTrue(found >= applied, "read " + found + " after " + applied);
        assertTrue(materializer.flushedIndex() <= journal.syncedIndex(), "ahead of the journal");
    }

    private void keepReading() {
        for (int i = 0; i < 10; i++) {
            read();
        }
    }

    private void flush() throws IOException {
        long applied = materializer.tree().appliedIndex();
        materializer.flush();
        assertTrue(materializer.flushedIndex() >= applied);
    }

    private void assertStoredSoon() throws IOException {
        long last = journal.lastIndex();
        assertTrue(
                Polling.await(Duration.ofMillis(500), () -> materializer.flushedIndex() == last),
                () -> "entry " + last + " is not flushed: " + materializer.status());
        read();
        bench.close();
    }

    @Race(schedules = 20)
    void shouldStoreEachChangeAndShowNoOlderOne() throws Exception {
        Racers.together(this::writeTwice, this::flush, this::keepReading);

        assertStoredSoon();
    }

    @Race(schedules = 6)
    void shouldKeepTheContentsOfACut() throws Exception {
        flush();

        Racers.together(
                () -> {
                    write();
                    flush();
                },
                this::readCut);

        assertStoredSoon();
    }

    private void readCut() throws IOException, InterruptedException {
        long inode = materializer.tree().find(FILE).inode();
        try (StateCut cut = materializer.cut()) {
            Thread.sleep(1); // a slow reader
            assertEquals(cut.index(), cut.nodes(Set.of(inode)).next().content().toBytes()[0]);
        }
    }

    /** A backup or a snapshot flushes on its own thread, while the disk is full for a moment. */
    @Race(schedules = 40)
    void shouldRepeatAFlushThatFailedOnAnotherThread() throws Exception {
        flush();
        journal.failSyncs(true);
        write();

        assertThrows(JournalException.class, materializer::flush);
        journal.failSyncs(false);

        assertStoredSoon();
    }
}
