package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node does with a database whose write has failed. */
class FailedDatabaseTest {
    @TempDir private Path directory;

    private Path database;
    private Path mark;

    @BeforeEach
    void makeNode() throws IOException {
        database = directory.resolve("config.db");
        mark = directory.resolve("config.db-failed");
        try (StoredNode node = StoredNode.open(directory)) {
            node.write("storage.cfg", "dir: local");
        }
    }

    @Test
    void shouldFlushIntoANewFile() throws IOException, SQLException {
        // given
        StoredNode.sql(
                database,
                "CREATE TRIGGER failing BEFORE INSERT ON tree WHEN new.name = 'new.cfg'"
                        + " BEGIN SELECT RAISE(ABORT, 'unforeseen'); END");
        try (StoredNode node = StoredNode.withoutTimedFlush(directory)) {
            // when
            node.write("new.cfg", "x");
            node.materializer.flush();

            // then
            assertEquals(node.lastIndex(), DatabasePosition.indexOf(database));
            assertTrue(node.materializer.repair().last().orElseThrow().contains("unforeseen"));
        }
        assertEquals(1, keptFiles().size());
        assertFalse(Files.exists(mark));
    }

    @Test
    void shouldRebuildAMarkedFileAtTheStartAndKeepOnlyAFew() throws IOException {
        Path first = null;
        for (int i = 0; i < 5; i++) {
            // given
            Files.createFile(mark);

            // when
            try (StoredNode node = StoredNode.open(directory)) {

                // then
                assertTrue(node.repairs.getFirst().contains("had failed"), node.repairs::toString);
                assertEquals("dir: local", node.read("storage.cfg"));
            }
            first = i == 0 ? keptFiles().getFirst() : first;
        }
        assertEquals(3, keptFiles().size());
        assertTrue(keptFiles().contains(first));
    }

    @Test
    void shouldTakeAnEditOfAMarkedFile() throws IOException, SQLException {
        // given
        Files.createFile(mark);
        StoredNode.sql(database, "UPDATE tree SET data = 'edited' WHERE name = 'storage.cfg'");

        // when
        try (StoredNode node = StoredNode.open(directory)) {

            // then
            assertEquals("edited", node.read("storage.cfg"));
        }
        assertFalse(Files.exists(mark));
    }

    @Test
    void shouldStillRefuseAMarkedFileOfANewerVersion() throws IOException, SQLException {
        // given
        Files.createFile(mark);
        StoredNode.sql(database, "UPDATE jpmxcfs_state SET format = 2");

        // when
        IOException refusal = assertThrows(IOException.class, () -> StoredNode.open(directory));

        // then
        assertTrue(refusal.getMessage().contains("newer version"), refusal::getMessage);
        assertEquals(List.of(), keptFiles());
    }

    @Test
    void shouldStillRefuseTheFileOfAnotherProgram() throws IOException, SQLException {
        // given
        Files.createFile(mark);
        Files.delete(database);
        StoredNode.sql(database, "CREATE TABLE tree (height INTEGER)");

        // when
        IOException refusal = assertThrows(IOException.class, () -> StoredNode.open(directory));

        // then
        assertTrue(refusal.getMessage().contains("another program"), refusal::getMessage);
        assertEquals(List.of(), keptFiles());
    }

    private List<Path> keptFiles() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().matches(".*Z\\.damaged(-\\d)?")).toList();
        }
    }
}
