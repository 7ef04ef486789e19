package org.jpmxcfs.materializer.sqlite;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.sql.Connection;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each rewrite of the index of the write-ahead log waits for a busy disk, for seconds on XFS. */
@Tag("slow")
class WalIndexTest {
    private static final FileTime LONG_AGO = FileTime.fromMillis(0);

    @TempDir private Path directory;

    @Test
    void shouldCheckTheDatabaseOfAKilledDaemonWithoutRewritingTheIndex() throws Exception {
        // given a commit that is only in the log
        DatabasePosition committed =
                new DatabasePosition(
                        Optional.of(UUID.randomUUID()), 7, 0, SqliteStore.UNTOUCHED_VERSION);
        Path database = leftByAKillAt(committed);
        Path index = Files.setLastModifiedTime(DatabaseFiles.beside(database, "-shm"), LONG_AGO);

        // when
        Optional<DatabasePosition> ofAnother = OrphanedWal.ofAnother(database);
        DatabaseOrigin origin = DatabaseOrigin.of(database);

        // then
        assertEquals(Optional.empty(), ofAnother);
        assertEquals(new DatabaseOrigin(DatabaseOrigin.Kind.OURS, committed), origin);
        assertEquals(LONG_AGO, Files.getLastModifiedTime(index));
    }

    @Test
    void shouldFollowAWriterWhoseLogHasOnlyItsHeader() throws Exception {
        // given a writer that has its index open, and has not written a frame yet
        Path database = directory.resolve("config.db");
        DatabasePosition next =
                new DatabasePosition(
                        Optional.of(UUID.randomUUID()), 7, 0, SqliteStore.UNTOUCHED_VERSION);
        Path log = DatabaseFiles.beside(leftByAKillAt(next), "-wal");
        try (RowWriter writer =
                new DatabaseOpening(database).prepare(_ -> new RowWriter(database))) {
            Files.write(
                    DatabaseFiles.beside(database, "-wal"),
                    Arrays.copyOf(Files.readAllBytes(log), WalHeader.BYTES));

            try (Connection inspector = SqliteConnections.inspector(database)) {
                assertEquals(0, DatabasePosition.read(inspector).appliedIndex());

                // when
                writer.commit(next);

                // then
                assertEquals(next, DatabasePosition.read(inspector));
            }
        }
    }

    private Path leftByAKillAt(DatabasePosition position) throws Exception {
        Path running = directory.resolve("running.db");
        Path killed = directory.resolve("killed.db");
        try (RowWriter writer = new DatabaseOpening(running).prepare(_ -> new RowWriter(running))) {
            writer.commit(position);
            for (String ending : List.of("", "-wal", "-shm")) {
                Files.copy(
                        DatabaseFiles.beside(running, ending),
                        DatabaseFiles.beside(killed, ending));
            }
        }
        return killed;
    }
}
