package org.jpmxcfs.materializer.sqlite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An export has no write-ahead log, so a crash can leave half a transaction in the file itself. */
class RollbackJournalTest {
    @TempDir private Path directory;

    private Path export;
    private Path interrupted;

    @BeforeEach
    void interruptATransaction() throws IOException, SQLException {
        Path recorded = directory.resolve("recorded.db");
        export = directory.resolve("export.db");
        interrupted = directory.resolve("config.db");
        RecordedDatabase.copyTo(recorded);
        Backups.exportTo(recorded, export);
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + export);
                Statement statement = connection.createStatement()) {
            statement.execute("PRAGMA cache_size=1"); // so that pages reach the file at once
            statement.execute("BEGIN");
            statement.execute("UPDATE tree SET data = zeroblob(5000) WHERE type = 8");
            Files.copy(export, interrupted);
            Files.copy(journalOf(export), journalOf(interrupted));
        }
        assertNotEquals(-1, Files.mismatch(export, interrupted));
    }

    @Test
    void shouldTakeTheTransactionBackBeforeJudgingTheFile() throws IOException {
        assertEquals(DatabaseOrigin.Kind.PMXCFS, DatabaseOrigin.of(interrupted).kind());

        assertEquals(-1, Files.mismatch(export, interrupted));
    }

    @Test
    void shouldExportTheLastCommit() throws IOException {
        Path target = directory.resolve("target.db");

        Backups.exportTo(interrupted, target);

        assertEquals(-1, Files.mismatch(export, target));
    }

    @Test
    void shouldCopyTheLastCommit() throws IOException {
        Path target = directory.resolve("target.db");

        LiveDatabase.copy(interrupted, target);

        assertEquals(-1, Files.mismatch(export, target));
    }

    @Test
    void shouldImportTheLastCommitAndLeaveTheSourceAlone() throws IOException {
        Path target = directory.resolve("target.db");
        Path exportedAgain = directory.resolve("again.db");

        Backups.importFrom(interrupted, target, false, Instant.EPOCH);

        Backups.exportTo(target, exportedAgain);
        assertEquals(-1, Files.mismatch(export, exportedAgain));
        assertTrue(Files.exists(journalOf(interrupted)));
    }

    @Test
    void shouldStillFindDamageBesideAJournal() throws IOException {
        byte[] bytes = Files.readAllBytes(export);
        bytes[4096] ^= 0x40; // the type of the table's root page
        Files.write(export, bytes);
        Files.createFile(journalOf(export));

        assertEquals(DatabaseOrigin.Kind.UNREADABLE, DatabaseOrigin.of(export).kind());
    }

    @Test
    void shouldKeepAWholeCopyOfAReplacedFile() throws IOException {
        Path kept = Backups.importFrom(export, interrupted, false, Instant.EPOCH).orElseThrow();

        assertEquals(-1, Files.mismatch(export, kept));
    }

    @Test
    void shouldNotApplyTheJournalToAnotherFile() throws IOException {
        Files.delete(interrupted);

        Backups.importFrom(export, interrupted, false, Instant.EPOCH);

        assertFalse(Files.exists(journalOf(interrupted)));
    }

    private static Path journalOf(Path database) {
        return DatabaseFiles.beside(database, "-journal");
    }
}
