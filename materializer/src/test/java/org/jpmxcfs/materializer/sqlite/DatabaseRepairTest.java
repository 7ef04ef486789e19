package org.jpmxcfs.materializer.sqlite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.materializer.sqlite.StoreException.Reason;
import org.jpmxcfs.materializer.tree.Changes;
import org.jpmxcfs.materializer.tree.Tree;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The limits of the rule that a database which fails is rebuilt. */
class DatabaseRepairTest {
    private static final String FAILING =
            "CREATE TRIGGER failing BEFORE INSERT ON tree WHEN new.name = 'second'"
                    + " BEGIN SELECT RAISE(ABORT, 'unforeseen'); END";

    @TempDir private Path directory;

    private Path file;
    private Path empty; // the state before the first entry
    private Path sound; // the stored state, without the fault
    private SqliteStore store;
    private Changes second;
    private DatabaseRepair.Source source;
    private int rebuildCount;
    private Instant now = Instant.parse("2027-01-01T00:00:00Z");
    private long nanos = Long.MIN_VALUE / 2; // its origin is arbitrary

    @BeforeEach
    void openADatabaseThatFailsItsNextFlush() throws IOException {
        file = directory.resolve("config.db");
        empty = directory.resolve("empty.db");
        sound = directory.resolve("sound.db");
        try (SqliteStore first = SqliteStore.open(file)) {
            Backups.copyWhole(file, empty);
            first.flush(create(RecordedDatabase.load(first), "first"));
            Backups.copyWhole(file, sound);
        }
        SqliteConnections.change(file, open -> SqliteConnections.execute(open, FAILING));
        store = SqliteStore.open(file);
        second = create(RecordedDatabase.load(store), "second");
        source = (target, _) -> Backups.copyWhole(sound, target);
        store.repairWith(
                new DatabaseRepair(
                        (target, index) -> {
                            rebuildCount++;
                            source.write(target, index);
                        },
                        () -> now,
                        () -> nanos));
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    @Test
    void shouldBlameTheDiskAndPauseWhileTheNewFileFails() throws IOException {
        // given
        DatabaseRepair.Source working = source;
        source =
                (target, _) -> {
                    throw new FileSystemException(target.toString(), null, "Input/output error");
                };

        // when
        StoreException failure = assertThrows(StoreException.class, () -> store.flush(second));
        source = working;
        assertThrows(StoreException.class, store::checkpoint);
        assertThrows(StoreException.class, store::sync);

        // then
        assertTrue(failure.getMessage().contains("Input/output error"), failure::getMessage);
        assertEquals(1, rebuildCount);
        assertTrue(SqliteStore.hasFailed(file));
        nanos += Duration.ofSeconds(1).toNanos();
        store.flush(second);
        assertEquals(2, DatabasePosition.indexOf(file));
        assertFalse(SqliteStore.hasFailed(file));
    }

    @ParameterizedTest
    @ValueSource(ints = {-365, 365})
    void shouldPauseForTheSameTimeIfTheClockIsSet(int days) throws IOException {
        // given a rebuild that has failed
        DatabaseRepair.Source working = source;
        source =
                (target, _) -> {
                    throw new FileSystemException(target.toString(), null, "Input/output error");
                };
        assertThrows(StoreException.class, () -> store.flush(second));
        source = working;

        // when
        now = now.plus(Duration.ofDays(days));

        // then
        assertThrows(StoreException.class, () -> store.flush(second));
        nanos += Duration.ofSeconds(1).toNanos();
        store.flush(second);
        assertEquals(2, DatabasePosition.indexOf(file));
    }

    @Test
    void shouldNotReplaceADeletedFileByAnEarlierState() throws IOException {
        // given
        source = (target, _) -> Backups.copyWhole(empty, target);
        Files.delete(file);

        // when
        store.repairIfTouched();

        // then
        assertEquals(1, DatabasePosition.indexOf(file));
    }

    @Test
    void shouldRebuildOnlyOnceIfTheNewFileHasTheSameFault() {
        // given
        source = (target, _) -> Backups.copyWhole(file, target);

        for (int i = 0; i < 3; i++) {
            // when
            StoreException failure = assertThrows(StoreException.class, () -> store.flush(second));
            nanos += Duration.ofHours(1).toNanos();

            // then
            assertTrue(failure.getMessage().contains("just rebuilt"), failure::getMessage);
            assertEquals(1, rebuildCount);
        }
    }

    @Test
    void shouldNotReplaceTheFileByAnEarlierState() throws IOException {
        // given
        source = (target, _) -> Backups.copyWhole(empty, target);

        // when
        assertThrows(StoreException.class, () -> store.flush(second));

        // then
        assertEquals(1, DatabasePosition.indexOf(file));
    }

    @Test
    void shouldNotRebuildALockedFile() throws SQLException {
        try (Connection other = SqliteConnections.writer(file)) {
            // given
            SqliteConnections.begin(other);

            // when
            StoreException failure = assertThrows(StoreException.class, () -> store.flush(second));

            // then
            assertEquals(Reason.BUSY, failure.reason());
            assertEquals(0, rebuildCount);
            assertFalse(SqliteStore.hasFailed(file));
        }
    }

    @Test
    void shouldTrustNoFileWhoseSyncHasFailed() throws IOException {
        // given a log on which fsync fails
        Path log = DatabaseFiles.beside(file, "-wal");
        Files.delete(log);
        Files.createSymbolicLink(log, Path.of("/dev/null"));

        // when
        long synced = store.sync();

        // then
        assertEquals(1, synced);
        assertEquals(1, rebuildCount);
    }

    private static Changes create(Tree tree, String name) {
        long index = tree.appliedIndex() + 1;
        tree.apply(new Entry(index, 0, 0, 0, 0, new Mutation.Create(Location.of(name))));
        return tree.drainChanges();
    }
}
