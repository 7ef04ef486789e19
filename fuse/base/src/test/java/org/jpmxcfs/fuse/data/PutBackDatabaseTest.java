package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.materializer.sqlite.DatabaseCheck;
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Another config.db is put in place after the daemon was killed, which has left its log there. */
@Tag("slow")
class PutBackDatabaseTest {
    @TempDir Path dir;

    private Path database;
    private Path saved;
    private Path killed;

    @BeforeEach
    void makeNode() throws IOException {
        database = dir.resolve("config.db");
        saved = dir.resolve("saved.db");
        killed = Files.createDirectory(dir.resolve("killed"));
        try (StoredNode node = StoredNode.open(dir)) {
            node.write("storage.cfg", "dir: local");
        }
    }

    /**
     * The log that the daemon has left goes with the copy, and would bring back what came after.
     */
    @Test
    void shouldTakeOverAnOlderCopyOfItsOwn() throws IOException {
        // given
        try (StoredNode node = StoredNode.open(dir)) {
            node.write("storage.cfg", "dir: copied");
            node.materializer.flush();
            Files.copy(database, saved);
            node.write("storage.cfg", "dir: other");
            node.write("later.cfg", "x");
            node.materializer.flush();
            node.write("last.cfg", "not in the database yet");
            node.copyTo(killed);
        }

        // when, then
        assertTaken("1 changed, 0 added, 2 removed", "dir: copied");
    }

    @Test
    void shouldTakeOverAnOldCopyAfterAPowerFailure() throws IOException {
        // given
        Files.copy(database, saved);
        try (StoredNode node = StoredNode.open(dir)) {
            for (int i = 0; i < 3; i++) {
                node.write("storage.cfg", "dir: " + i);
                node.materializer.flush();
            }
            node.copyTo(killed);
        }

        // when, then
        assertTaken("1 changed, 0 added, 0 removed", "dir: local");
    }

    /** SQLite's users know that the log must go, too; then only the record of the node is left. */
    @Test
    void shouldTakeOverAnOlderCopyWhoseLogWasDeleted() throws IOException {
        // given
        try (StoredNode node = StoredNode.open(dir)) {
            node.write("storage.cfg", "dir: copied");
            node.materializer.flush();
            Files.copy(database, saved);
            node.write("storage.cfg", "dir: other");
            node.materializer.flush();
            node.copyTo(killed);
        }

        // when
        Files.delete(killed.resolve("config.db-wal"));

        // then
        assertTaken("1 changed, 0 added, 0 removed", "dir: copied");
    }

    @Test
    void shouldCatchUpWhereOnlyTheLogWasDeleted() throws IOException {
        // given
        try (StoredNode node = StoredNode.open(dir)) {
            for (int i = 0; i < 3; i++) {
                node.write("storage.cfg", "dir: " + i);
                node.materializer.flush();
            }
            node.copyTo(killed);
        }

        // when
        Files.delete(killed.resolve("config.db-wal"));

        // then
        assertCalm("dir: 2");
    }

    /** A copy over an older copy deletes nothing, so the older log remains. */
    @Test
    void shouldCatchUpBesideAStaleLog() throws IOException {
        // given
        try (StoredNode node = StoredNode.withoutTimedFlush(dir)) {
            node.write("storage.cfg", "dir: old");
            node.materializer.flush();
            Files.copy(dir.resolve("config.db-wal"), saved);
            node.write("storage.cfg", "dir: stored");
            node.materializer.flush();
            node.write("storage.cfg", "dir: only in the journal");
            node.copyTo(killed);
        }

        // when
        Files.copy(saved, killed.resolve("config.db-wal"), StandardCopyOption.REPLACE_EXISTING);

        // then
        assertCalm("dir: only in the journal");
    }

    @Test
    void shouldNotApplyItsLogToTheDatabaseOfAnotherNode(@TempDir Path other) throws Exception {
        // given
        try (StoredNode node = StoredNode.open(other)) {
            node.write("storage.cfg", "dir: other node");
        }
        Files.copy(other.resolve("config.db"), saved);
        try (StoredNode node = StoredNode.withoutTimedFlush(dir)) {
            node.write("storage.cfg", "dir: in the log");
            try (Connection reader = DriverManager.getConnection("jdbc:sqlite:" + database);
                    Statement statement = reader.createStatement()) {
                statement.execute("BEGIN");
                statement.execute("SELECT count(*) FROM tree"); // prevents the checkpoint
                node.materializer.flush();
                node.copyTo(killed);
            }
        }

        // when, then
        assertTaken("1 changed, 0 added, 0 removed", "dir: other node");
    }

    @Test
    void shouldCatchUpWhereADigitOfTheRecordedEntryHasFlipped() throws IOException {
        // given
        try (StoredNode node = StoredNode.withoutTimedFlush(dir)) {
            node.write("storage.cfg", "dir: only in the journal");
            node.copyTo(killed);
        }
        Path record = new DataDirectory(killed).fingerprint();
        String line = Files.readString(record);
        assertTrue(line.contains(" 3 "), line);

        // when
        Files.writeString(record, line.replace(" 3 ", " 7 "));

        // then
        assertCalm("dir: only in the journal");
    }

    /** As after a crash of {@code db import}, which puts the journal aside and then its base. */
    @Test
    void shouldKeepWhatAJournalBeganWithThatWasPutAside() throws IOException {
        // given
        Backups.exportTo(database, saved);
        Files.copy(saved, database, StandardCopyOption.REPLACE_EXISTING);
        Files.move(dir.resolve("journal"), dir.resolve("journal.aside"));
        byte[] base = Files.readAllBytes(dir.resolve("base.db"));

        // when
        StoredNode.open(dir).close();

        // then
        try (Stream<Path> files = Files.list(dir)) {
            Path kept = files.filter(f -> f.toString().contains("base.db.2")).findFirst().get();
            assertArrayEquals(base, Files.readAllBytes(kept));
        }
    }

    @Test
    void shouldTakeOverTheDatabaseOfPmxcfs() throws IOException {
        // given
        Backups.exportTo(database, saved);
        try (StoredNode node = StoredNode.open(dir)) {
            node.write("storage.cfg", "dir: other");
            node.materializer.flush();
            node.copyTo(killed);
        }

        // when, then
        assertTaken("1 changed, 0 added, 0 removed", "dir: local");
    }

    @Test
    void shouldCatchUpWhereAReaderKeptTheLogFromTheFile() throws Exception {
        // given
        try (StoredNode node = StoredNode.open(dir);
                Connection reader = DriverManager.getConnection("jdbc:sqlite:" + database);
                Statement reading = reader.createStatement()) {
            reading.execute("BEGIN");
            reading.executeQuery("SELECT count(*) FROM tree").next();
            for (int i = 0; i < 3; i++) {
                node.write("storage.cfg", "dir: " + i);
                node.materializer.flush();
            }
            // when
            node.copyTo(killed);
            Files.copy(dir.resolve("config.db-shm"), killed.resolve("config.db-shm"));
        }

        // then
        assertCalm("dir: 2");
    }

    /** One of three members; two others have all that counts. */
    @Test
    void shouldBeginWithTheStateOfAnotherMemberWhereItsOwnIsLost() throws IOException {
        // given
        MarkFile three = marks(3);
        Files.writeString(database, "nothing that SQLite could read");
        Files.delete(dir.resolve("base.db"));
        Files.delete(new DataDirectory(dir).emptyStart());
        List<String> told = new ArrayList<>();

        // when
        Recovery.Opened opened = recovery(told).open(Optional.of(three));

        // then
        try (var journal = opened.journal();
                var materializer = opened.materializer()) {
            assertEquals(0, journal.lastIndex());
            assertEquals(1, materializer.tree().nodeCount());
            assertTrue(three.isNewcomer());
        }
        assertTrue(told.get(0).contains("copies the tree of another member"), told.toString());
        assertTrue(told.get(0).contains("backed up as " + database), told.toString());
    }

    private MarkFile marks(int members) throws IOException {
        List<Member> all =
                IntStream.rangeClosed(1, members)
                        .mapToObj(id -> new Member(id, "n" + id, "127.0.0.1", 7000, true))
                        .toList();
        return MarkFile.found(dir.resolve("mark.json"), new SnapshotMetadata(1, 0, all));
    }

    private Recovery recovery(List<String> told) {
        return new Recovery(
                new DataDirectory(dir),
                StoredNode.SETTINGS,
                "boot-1",
                InstantSource.system(),
                told::add,
                ProgressListener.NONE);
    }

    private void assertTaken(String counts, String content) throws IOException {
        Files.copy(saved, killed.resolve("config.db"), StandardCopyOption.REPLACE_EXISTING);
        DatabaseCheck.check(
                killed.resolve("config.db")); // as an administrator may do, with no effect
        try (StoredNode node = StoredNode.open(killed)) {
            assertEquals(1, node.repairs.size(), node.repairs.toString());
            assertTrue(node.repairs.get(0).contains(counts), node.repairs.toString());
        }
        assertCalm(content);
    }

    private void assertCalm(String content) throws IOException {
        try (StoredNode node = StoredNode.open(killed)) {
            assertEquals(List.of(), node.repairs);
            byte[] bytes = node.files().read("storage.cfg").orElseThrow();
            assertEquals(content, new String(bytes, StandardCharsets.US_ASCII));
        }
    }
}
