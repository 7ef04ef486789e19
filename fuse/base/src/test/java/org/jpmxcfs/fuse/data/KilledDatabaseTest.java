package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A start after a kill finds commits in the database's log that may not be synced. */
class KilledDatabaseTest {
    @TempDir private Path temp;

    @Test
    void shouldNotTakeTheDatabaseForAnOlderCopyIfAPowerCutThenLosesThoseCommits()
            throws IOException {
        // given a kill between a commit and its checkpoint, which a reader prevents here
        Path killed = temp.resolve("killed");
        try (StoredNode node =
                        StoredNode.withoutTimedFlush(Files.createDirectory(temp.resolve("first")));
                DatabaseReader reader = node.materializer.store().reader()) {
            reader.pin();
            node.write("file", "synced in the journal");
            node.materializer.flush();
            copy(node.dataDir, killed);
        }

        // when the power fails right after the next start
        Path cut = temp.resolve("cut");
        try (StoredNode node = StoredNode.withoutTimedFlush(killed)) {
            copy(node.dataDir, cut);
        }
        Files.delete(cut.resolve("config.db-wal"));
        Files.delete(cut.resolve("config.db-shm"));

        // then
        try (StoredNode node = StoredNode.open(cut, "boot-2")) {
            assertEquals(List.of(), node.repairs);
            assertNotNull(node.materializer.tree().find(Location.of("file")));
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
