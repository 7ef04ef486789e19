package org.jpmxcfs.materializer.sqlite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DatabaseExchangeTest {
    @TempDir private Path temp;

    /** SQLite would apply the old database's log to the new file. */
    @Test
    void shouldNeverPutANewDatabaseBesideTheOldLog() throws IOException {
        Path database = Files.writeString(temp.resolve("config.db"), "old");
        Path finished = Files.writeString(temp.resolve("config.db.new"), "new");
        Files.createDirectories(temp.resolve("config.db-wal/undeletable"));

        assertThrows(StoreException.class, () -> DatabaseFiles.replace(finished, database));

        assertEquals("old", Files.readString(database));
    }
}
