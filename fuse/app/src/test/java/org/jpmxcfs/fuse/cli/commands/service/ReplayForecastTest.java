package org.jpmxcfs.fuse.cli.commands.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.materializer.history.SmallIndexer;
import org.jpmxcfs.materializer.sqlite.LiveDatabase;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplayForecastTest {
    private static final int ENTRIES_MAX = 30;

    @TempDir Path dir;

    private DataDirectory history;
    private Path ofPmxcfs;

    @BeforeEach
    void writeHistory() throws IOException {
        history = new DataDirectory(dir.resolve("observed"));
        ofPmxcfs = dir.resolve("config.db");
        try (StoredNode node = StoredNode.open(history.path())) {
            for (int i = 0; i < 50; i++) {
                node.create("file" + i);
            }
        }
        LiveDatabase.copyTree(history.database(), ofPmxcfs);
    }

    @Test
    void shouldNameTheEntriesOfAJournalWithoutACheckpoint() {
        for (Path database : List.of(ofPmxcfs, dir.resolve("missing.db"))) {
            String warning = ReplayForecast.warning(database, history, ENTRIES_MAX).orElseThrow();

            assertTrue(warning.contains("replay 50 entries"), warning);
        }
    }

    @Test
    void shouldCountFromTheNewestCheckpoint() throws IOException {
        // given a checkpoint at entry 24
        try (StoredNode node = StoredNode.open(history.path())) {
            assertTrue(
                    SmallIndexer.of(history.journal(), history.base())
                            .advance(node.journal.snapshot(node.lastIndex()), node.journal.id()));
        }

        // when, then
        assertEquals(Optional.empty(), ReplayForecast.warning(ofPmxcfs, history, ENTRIES_MAX));
        String warning = ReplayForecast.warning(ofPmxcfs, history, 0).orElseThrow();
        assertTrue(warning.contains("replay 26 entries"), warning);
    }

    @Test
    void shouldNotWarnIfTheJournalContinuesTheDatabase() {
        assertEquals(Optional.empty(), ReplayForecast.warning(history.database(), history, 0));
    }

    @Test
    void shouldNeitherWarnNorCreateAJournalWhereThereIsNone() {
        DataDirectory data = new DataDirectory(dir);

        assertEquals(Optional.empty(), ReplayForecast.warning(ofPmxcfs, data, 0));
        assertTrue(Files.notExists(data.journal()));
    }
}
