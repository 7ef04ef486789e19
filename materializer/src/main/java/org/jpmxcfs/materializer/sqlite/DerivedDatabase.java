package org.jpmxcfs.materializer.sqlite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.log.FileIdentity;
import org.jpmxcfs.log.util.DiskSpace;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteConnectionConfig;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * A connection to an SQLite database that is derived from the journal. The owner of the connection
 * supplies the tables and statements.
 *
 * <p>Everything in such a database can be computed again, so the file may be deleted or replaced at
 * any time, even while it is open. The owner finds that out through {@link #isInPlace}, and learns
 * of damage through {@link #isDamaged}, which stays true once a statement has met damage.
 *
 * <p>This class is not thread-safe: all calls share one connection and its prepared statements.
 */
public final class DerivedDatabase implements AutoCloseable {
    /** Pages of the write-ahead log after which it is copied into the database. */
    private static final int CHECKPOINT_PAGES = 1_000;

    private static final int WRITER_CACHE_KIB = 64 << 10;

    private final Path file;

    /** Identifies the file that had this path when the connection was opened. */
    private final FileIdentity identity;

    private final Connection connection;
    private final Map<String, PreparedStatement> statements = new HashMap<>();
    private boolean isDamaged;

    /** The present row of a result. Columns count from 1. */
    public final class Row {
        private final ResultSet result;

        private Row(ResultSet result) {
            this.result = result;
        }

        /** A number; 0 for NULL. */
        public long number(int column) throws StoreException {
            return call(() -> result.getLong(column));
        }

        /** The number in the column with a name; 0 for NULL. */
        public long number(String column) throws StoreException {
            return call(() -> result.getLong(column));
        }

        public boolean flag(int column) throws StoreException {
            return number(column) != 0;
        }

        /** A text; null for NULL. */
        public String text(int column) throws StoreException {
            return call(() -> result.getString(column));
        }

        /** The text in the column with a name; null for NULL. */
        public String text(String column) throws StoreException {
            return call(() -> result.getString(column));
        }
    }

    /** Makes a value of a row. It may run other statements, but not the same one. */
    @FunctionalInterface
    public interface RowReader<T> {
        T read(Row row) throws IOException;
    }

    @FunctionalInterface
    private interface Call<T> {
        T run() throws SQLException;
    }

    private DerivedDatabase(Path file, FileIdentity identity, Connection connection) {
        this.file = file;
        this.identity = identity;
        this.connection = connection;
        // Otherwise the driver runs statements of its own after each of ours.
        SQLiteConnectionConfig driver = ((SQLiteConnection) connection).getConnectionConfig();
        driver.setAutoCommit(false);
        driver.setGetGeneratedKeys(false);
    }

    /** Opens a database for writing, and creates it if it is missing. */
    public static DerivedDatabase toWrite(Path file) throws StoreException {
        if (Files.notExists(file)) {
            create(file);
        }
        return open(
                file,
                () -> SqliteConnections.writer(file),
                "PRAGMA wal_autocheckpoint=" + CHECKPOINT_PAGES,
                "PRAGMA cache_size=-" + WRITER_CACHE_KIB,
                "PRAGMA temp_store=MEMORY");
    }

    /** Needs no sync: a file that a power failure leaves empty or missing is built again. */
    private static void create(Path file) throws StoreException {
        DatabaseFiles.createPrivate(file);
        SqliteConnections.change(
                file,
                connection -> {
                    SqliteConnections.execute(connection, "PRAGMA synchronous=OFF");
                    SqliteConnections.execute(connection, "PRAGMA journal_mode=WAL");
                });
    }

    /**
     * Opens a database that a writer has open. All statements run in one transaction, so they see
     * the snapshot that the first one saw.
     */
    public static DerivedDatabase toRead(Path file) throws StoreException {
        return open(
                file, () -> SqliteConnections.reader(file), "PRAGMA temp_store=MEMORY", "BEGIN");
    }

    private static DerivedDatabase open(Path file, Call<Connection> opening, String... first)
            throws StoreException {
        DerivedDatabase database;
        try {
            database = new DerivedDatabase(file, FileIdentity.of(file), opening.run());
        } catch (SQLException e) {
            throw StoreException.of(file, e);
        }
        try {
            for (String sql : first) {
                database.runOnce(sql);
            }
            return database;
        } catch (StoreException e) {
            database.close();
            throw e;
        }
    }

    /**
     * Deletes a database. Open connections can still read it, but {@link #isInPlace} becomes false.
     */
    public static void delete(Path file) throws StoreException {
        DatabaseFiles.delete(file);
    }

    /**
     * Deletes a database and frees its space, without the help of those who have it open. Their
     * statements fail from then on.
     */
    public static void discard(Path file) throws IOException {
        // The index of the log is small and mapped, so it is only deleted.
        DiskSpace.reclaim(file);
        DiskSpace.reclaim(DatabaseFiles.beside(file, "-wal"));
        DatabaseFiles.deleteLog(file);
    }

    /** Whether the file was neither deleted nor replaced since it was opened. */
    public boolean isInPlace() {
        return identity.isInPlace();
    }

    /** Whether a statement has failed because the file is damaged. */
    public boolean isDamaged() {
        return isDamaged;
    }

    /** Deletes the file, unless another has taken its place. */
    public void discard() throws StoreException {
        if (isInPlace()) {
            delete(file);
        }
    }

    /** Begins a transaction that writes. Closing the database rolls it back. */
    public void begin() throws StoreException {
        call(() -> {
            WalSpaceCheck.requireForCommit(file, 0);
            SqliteConnections.begin(connection);
            return null;
        });
    }

    /** Lets statements fail with {@code FULL} once new pages would take more than this space. */
    public void limitGrowth(long bytes) throws IOException {
        // Each page is written twice: to the log, and then to the database.
        long newPages = bytes / 2 / number("PRAGMA page_size");
        long pages = Math.min(Integer.MAX_VALUE, number("PRAGMA page_count") + newPages);
        runOnce("PRAGMA max_page_count=" + Math.max(1, pages));
    }

    public void commit() throws StoreException {
        run("COMMIT");
    }

    /** Runs a statement without a result, which is kept prepared. */
    public void run(String sql, Object... values) throws StoreException {
        call(() -> prepared(sql, values).executeUpdate());
    }

    /** Runs a statement that is not needed again, and ignores its result. */
    public void runOnce(String sql) throws StoreException {
        call(() -> {
            SqliteConnections.execute(connection, sql);
            return null;
        });
    }

    /** Passes the rows of a query to a visitor, until that returns false. */
    public void visit(String sql, RowReader<Boolean> visitor, Object... values) throws IOException {
        try (ResultSet result = prepared(sql, values).executeQuery()) {
            Row row = new Row(result);
            boolean isWanted = true;
            while (isWanted && result.next()) {
                isWanted = visitor.read(row);
            }
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    public <T> List<T> list(String sql, RowReader<T> reader, Object... values) throws IOException {
        List<T> rows = new ArrayList<>();
        visit(sql, row -> rows.add(reader.read(row)), values);
        return rows;
    }

    public <T> Optional<T> first(String sql, RowReader<T> reader, Object... values)
            throws IOException {
        List<T> rows = new ArrayList<>(1);
        visit(
                sql,
                row -> {
                    rows.add(reader.read(row));
                    return false;
                },
                values);
        return rows.isEmpty() ? Optional.empty() : Optional.of(rows.getFirst());
    }

    /** The first column of the first row; 0 if there is none. */
    public long number(String sql, Object... values) throws IOException {
        return first(sql, row -> row.number(1), values).orElse(0L);
    }

    Connection connection() {
        return connection;
    }

    private PreparedStatement prepared(String sql, Object... values) throws SQLException {
        PreparedStatement statement = statements.get(sql);
        if (statement == null) {
            statement = connection.prepareStatement(sql);
            statements.put(sql, statement);
        }
        for (int i = 0; i < values.length; i++) {
            statement.setObject(i + 1, values[i]);
        }
        return statement;
    }

    private <T> T call(Call<T> call) throws StoreException {
        try {
            return call.run();
        } catch (SQLException e) {
            if (e.getErrorCode() == SQLiteErrorCode.SQLITE_CONSTRAINT.code) {
                throw new IllegalStateException(e); // a defect of the owner, not of the file
            }
            throw failure(e);
        }
    }

    /** Translates an error of this connection, and notes whether it shows damage. */
    StoreException failure(SQLException cause) {
        StoreException failure = StoreException.of(file, cause);
        // An unknown column may be a mistake in a user's query.
        isDamaged |=
                failure.reason() == StoreException.Reason.DAMAGED
                        && !hasCode(cause, SQLiteErrorCode.SQLITE_ERROR);
        return failure;
    }

    private static boolean hasCode(SQLException cause, SQLiteErrorCode code) {
        return cause instanceof SQLiteException sqlite && sqlite.getResultCode() == code;
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (SQLException _) {
            // What was not committed is derived again.
        }
    }
}
