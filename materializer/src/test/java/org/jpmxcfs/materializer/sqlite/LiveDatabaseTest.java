package org.jpmxcfs.materializer.sqlite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LiveDatabaseTest {
    @Test
    void shouldCopyATreeThatPmxcfsHasChangedAfterJpmxcfsServedIt(@TempDir Path directory)
            throws Exception {
        Path database = directory.resolve("config.db");
        Path observed = Files.createDirectory(directory.resolve("observed"));
        Path copy = observed.resolve("config.db");
        SqliteStore.open(database).close();
        try (PeerDatabase pmxcfs = new PeerDatabase(database, 1)) {
            pmxcfs.create(0, "datacenter.cfg");

            LiveDatabase.copyTree(database, copy);
        }

        try (Stream<Path> files = Files.list(observed)) {
            assertEquals(List.of(copy), files.toList());
        }
        SqliteStore.open(copy).close();
        try (DatabaseReader rows = DatabaseReader.openEdited(copy)) {
            assertNotNull(rows.loadEdited(new ArrayList<>()).find("datacenter.cfg"));
        }
    }
}
