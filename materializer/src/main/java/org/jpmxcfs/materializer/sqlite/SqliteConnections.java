package org.jpmxcfs.materializer.sqlite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteOpenMode;

/** Opens connections. None of them ever creates a file. */
final class SqliteConnections {
    /** How long a statement waits for another process's lock before it gives up. */
    private static final int BUSY_MILLIS_MAX = 2_000;

    /**
     * The same limit for the writing connection. It retries later what it cannot store now, and a
     * daemon that stops must not wait long for a program that keeps the database locked.
     */
    static final int WRITER_BUSY_MILLIS_MAX = 200;

    /**
     * Size that the write-ahead log keeps when it restarts: the file system writes to allocated
     * space without further cost.
     */
    private static final int LOG_BYTES_KEPT = 8 << 20;

    /** How SQLite opens a file. */
    private enum Access {
        FROZEN("?immutable=1"),
        SHARED("?mode=ro"),
        PRIVATE_INDEX("?mode=ro&readonly_shm=1"),
        WRITING("?mode=rw");

        private final String query;

        Access(String query) {
            this.query = query;
        }
    }

    private SqliteConnections() {}

    @FunctionalInterface
    interface Queries<T> {
        T on(Connection connection) throws SQLException, StoreException;
    }

    @FunctionalInterface
    interface Statements {
        void on(Connection connection) throws SQLException, StoreException;
    }

    @FunctionalInterface
    private interface Opener {
        Connection open(Path file) throws SQLException;
    }

    /** Reads a file that may be in use. All queries see the same moment. */
    static <T> T read(Path file, Queries<T> queries) throws StoreException {
        return read(file, SqliteConnections::anyReader, queries);
    }

    /** As {@link #read(Path, Queries)}, but through an {@link #inspector} if the file has a log. */
    static <T> T inspect(Path file, Queries<T> queries) throws StoreException {
        return DatabaseFiles.hasLog(file)
                ? read(file, SqliteConnections::inspector, queries)
                : read(file, queries);
    }

    private static <T> T read(Path file, Opener opener, Queries<T> queries) throws StoreException {
        try (Connection connection = opener.open(file)) {
            beginReading(connection);
            return queries.on(connection);
        } catch (SQLException e) {
            throw StoreException.of(file, e);
        }
    }

    /** Changes a file that is not in use. */
    static void change(Path file, Statements statements) throws StoreException {
        try (Connection connection = openToWrite(file)) {
            statements.on(connection);
        } catch (SQLException e) {
            throw StoreException.of(file, e);
        }
    }

    /**
     * Opens for writing, one transaction at a time.
     *
     * <p>The log is synced before it is copied into the database, and the database before the log
     * is reused (synchronous=NORMAL), so a power failure cannot malform it. Commits are not synced
     * one by one: what is lost with the last ones is still in the journal. Nor do they run
     * checkpoints; {@link RowWriter#checkpoint} does.
     */
    static Connection writer(Path file) throws SQLException {
        Connection connection = openToWrite(file);
        try {
            execute(connection, "PRAGMA journal_mode=WAL");
            execute(connection, "PRAGMA synchronous=NORMAL");
            execute(connection, "PRAGMA cell_size_check=ON");
            execute(connection, "PRAGMA journal_size_limit=" + LOG_BYTES_KEPT);
            execute(connection, "PRAGMA wal_autocheckpoint=0");
            execute(connection, "PRAGMA busy_timeout=" + WRITER_BUSY_MILLIS_MAX);
            return connection;
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    private static Connection openToWrite(Path file) throws SQLException {
        WalSpaceCheck.requireForOpening(file);
        return open(file, Access.WRITING);
    }

    /**
     * Opens for reading beside a writer. On a full or read-only disk, this is an {@link
     * #inspector}.
     */
    static Connection reader(Path file) throws SQLException {
        return open(file, besideWriter(file));
    }

    private static Access besideWriter(Path file) throws SQLException {
        return Files.isWritable(file.toAbsolutePath().getParent())
                        && WalSpaceCheck.hasSpace(file, WalSpaceCheck.OPENING_BYTES)
                ? Access.SHARED
                : withoutChange(file);
    }

    /**
     * Opens for reading without changing an existing index of the log: the index is only read, or
     * built in memory if no writer has it open. Any other first connection truncates and refills
     * the index, which needs space, and waits for a busy disk. This process cannot write the
     * database until the inspector is closed.
     */
    static Connection inspector(Path file) throws SQLException {
        return open(file, withoutChange(file));
    }

    private static Access withoutChange(Path file) throws SQLException {
        if (hasVoidLog(file)) {
            return Access.FROZEN;
        }
        if (Files.exists(index(file))) {
            return Access.PRIVATE_INDEX;
        }
        WalSpaceCheck.requireForOpening(file);
        return Access.SHARED;
    }

    /**
     * Whether SQLite ignores the log, and no process uses its index, as after a crash between the
     * header and the first frame. The file must then be read alone, because SQLite cannot read such
     * a log with an index that it builds in memory.
     */
    private static boolean hasVoidLog(Path file) {
        try {
            return DatabaseFiles.isLogIgnored(file) && !LiveDatabase.isOpenForWriting(index(file));
        } catch (IOException missingOrUnreadable) {
            return false; // SQLite reports what matters of it
        }
    }

    private static Path index(Path file) {
        return DatabaseFiles.beside(file, "-shm");
    }

    /**
     * Decides how any file, which may be in use, is read as of its last commit. Beside a rollback
     * journal, the file may hold half of an interrupted transaction, which only a connection that
     * may write takes back.
     */
    private static Access toRead(Path file) throws SQLException {
        if (DatabaseFiles.hasLog(file)) {
            return hasVoidLog(file) ? Access.FROZEN : besideWriter(file);
        }
        return DatabaseFiles.hasRollbackJournal(file) ? Access.WRITING : Access.FROZEN;
    }

    /** Opens a file that may be in use, for reading. */
    static Connection anyReader(Path file) throws SQLException {
        return open(file, toRead(file));
    }

    /** Opens a file that no longer changes, without creating any file beside it. */
    static Connection frozenReader(Path file) throws SQLException {
        return open(file, Access.FROZEN);
    }

    private static Connection open(Path file, Access access) throws SQLException {
        // A rebuild often runs while the disk fills up, when a mapped index is unsafe (see
        // WalSpaceCheck). With unix-excl, a connection that may write keeps it in memory.
        boolean isScratch =
                (access == Access.SHARED || access == Access.WRITING)
                        && file.toString().endsWith(Backups.SCRATCH);
        SQLiteConfig config = new SQLiteConfig();
        config.resetOpenMode(SQLiteOpenMode.READWRITE);
        config.resetOpenMode(SQLiteOpenMode.CREATE);
        config.setOpenMode(
                isScratch || access == Access.WRITING
                        ? SQLiteOpenMode.READWRITE
                        : SQLiteOpenMode.READONLY);
        config.setBusyTimeout(BUSY_MILLIS_MAX);
        String options = isScratch ? "?vfs=unix-excl" : access.query;
        return config.createConnection("jdbc:sqlite:" + uri(file) + options);
    }

    /**
     * Begins a transaction that writes. (The driver's own way would begin the next one at each
     * commit, and so keep other processes from ever reading a quiet database as a whole.)
     */
    static void begin(Connection connection) throws SQLException {
        execute(connection, "BEGIN IMMEDIATE");
    }

    /** Begins a transaction in which all queries see the same moment. */
    static void beginReading(Connection connection) throws SQLException {
        execute(connection, "BEGIN");
    }

    /** Copies the whole database, as of its last commit, to an empty file. */
    static void copy(Connection connection, Path empty) throws SQLException {
        execute(connection, "VACUUM INTO ?", empty.toAbsolutePath().toString());
    }

    static void commit(Connection connection) throws SQLException {
        execute(connection, "COMMIT");
    }

    static void execute(Connection connection, String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setObject(i + 1, values[i]);
            }
            statement.execute();
        }
    }

    /**
     * The URI by which another connection reads a file that may be in use. No character of the path
     * has a special meaning to the driver in it.
     */
    static String uriToRead(Path file) throws SQLException {
        return uri(file) + toRead(file).query;
    }

    private static String uri(Path file) {
        return file.toAbsolutePath().toUri().toString();
    }
}
