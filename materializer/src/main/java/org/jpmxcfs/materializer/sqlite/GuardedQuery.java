package org.jpmxcfs.materializer.sqlite;

import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jpmxcfs.log.util.UserException;
import org.sqlite.ProgressHandler;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteLimits;

/**
 * Runs one SELECT statement from a user on a database that was opened for reading. The statement
 * cannot write or attach anything, and its time and memory are limited.
 *
 * <p>The query runs on the calling thread, which must be the one that uses the {@link
 * DerivedDatabase}. A {@link QueryWatchdog} measures it from a second thread.
 *
 * <p>The driver builds SQLite without memory statistics, so {@code PRAGMA hard_heap_limit} has no
 * effect. The limit therefore applies to the growth of the whole process, which makes this class
 * unsuitable for a daemon.
 */
public final class GuardedQuery {
    private static final int ROW_MIB_MAX = 2;

    /**
     * SQLite checks the limits after this many instructions, which are too few to allocate much.
     */
    private static final int STEPS_BETWEEN_LOOKS = 100;

    /** Receives a result. */
    public interface Rows {
        void begin(List<String> columns);

        /**
         * Receives a row, and returns false to end the query. Each value is a {@code Long}, a
         * {@code Double} or a {@code String}, or is empty for NULL.
         */
        boolean add(List<Optional<Object>> values);

        /**
         * Reports that the query has exceeded a limit inside one row or function, where SQLite
         * cannot interrupt it. Only ending the process stops it then. The watchdog's thread calls
         * this method.
         */
        default void unstoppable(UserException violation) {}
    }

    private final DerivedDatabase database;
    private final Connection connection;

    public GuardedQuery(DerivedDatabase database) {
        this.database = database;
        this.connection = database.connection();
    }

    /**
     * Defines an SQL function with text arguments. The function yields NULL if an argument is NULL,
     * or if {@code body} returns no value.
     */
    public void define(String name, int arity, Function<List<String>, Optional<String>> body)
            throws IOException {
        org.sqlite.Function function =
                new org.sqlite.Function() {
                    @Override
                    protected void xFunc() throws SQLException {
                        List<String> arguments = new ArrayList<>();
                        for (int i = 0; i < args(); i++) {
                            arguments.add(value_text(i));
                        }
                        Optional<String> text =
                                arguments.contains(null) ? Optional.empty() : body.apply(arguments);
                        if (text.isPresent()) {
                            result(text.get());
                        } else {
                            result();
                        }
                    }
                };
        try {
            org.sqlite.Function.create(
                    connection, name, function, arity, org.sqlite.Function.FLAG_DETERMINISTIC);
        } catch (SQLException e) {
            throw new IOException(
                    "cannot run the query: SQLite failed to register the SQL function " + name, e);
        }
    }

    /**
     * Runs a query.
     *
     * @param time includes the processor time of the receiver, but not its waits
     */
    public void run(String sql, Duration time, Rows rows) throws IOException {
        // As a subquery, nothing but a SELECT is valid.
        String subquery = "(\n" + sql.replaceFirst("[;\\s]+$", "") + "\n)";
        QueryWatchdog watchdog =
                QueryWatchdog.start(time, reason -> rows.unstoppable(new UserException(reason)));
        try (watchdog) {
            restrict(watchdog);
            try (PreparedStatement statement =
                    connection.prepareStatement("SELECT * FROM " + subquery)) {
                requireOneStatement(subquery);
                try (ResultSet result = statement.executeQuery()) {
                    pass(result, rows, watchdog);
                }
            } finally {
                ProgressHandler.clearHandler(connection);
            }
        } catch (SQLException e) {
            StoreException failure = database.failure(e);
            throw database.isDamaged() ? failure : new UserException(reason(e, watchdog), e);
        }
    }

    // SQLite ignores what follows a statement. Text that closes the bracket and ends the statement
    // early is a syntax error within two brackets.
    private void requireOneStatement(String subquery) throws SQLException {
        connection.prepareStatement("SELECT * FROM (" + subquery + ")").close();
    }

    private void restrict(QueryWatchdog watchdog) throws SQLException {
        SQLiteConnection sqlite = (SQLiteConnection) connection;
        sqlite.setLimit(SQLiteLimits.SQLITE_LIMIT_ATTACHED, 0);
        sqlite.setLimit(SQLiteLimits.SQLITE_LIMIT_LENGTH, ROW_MIB_MAX << 20);
        ProgressHandler.setHandler(
                connection,
                STEPS_BETWEEN_LOOKS,
                new ProgressHandler() {
                    @Override
                    protected int progress() {
                        return watchdog.violation().isPresent() ? 1 : 0;
                    }
                });
    }

    private void pass(ResultSet result, Rows rows, QueryWatchdog watchdog) throws SQLException {
        ResultSetMetaData form = result.getMetaData();
        List<String> columns = new ArrayList<>();
        for (int i = 1; i <= form.getColumnCount(); i++) {
            columns.add(form.getColumnLabel(i));
        }
        rows.begin(columns);
        boolean isWanted = true;
        while (isWanted && result.next()) {
            List<Optional<Object>> values = new ArrayList<>();
            long size = 0;
            for (int i = 1; i <= columns.size(); i++) {
                Optional<Object> value =
                        Optional.ofNullable(result.getObject(i)).map(GuardedQuery::plain);
                size += value.orElse("") instanceof String text ? text.length() : 0;
                if (size > ROW_MIB_MAX << 20) {
                    throw new SQLException("row", null, SQLiteErrorCode.SQLITE_TOOBIG.code);
                }
                values.add(value);
            }
            isWanted = watchdog.deliver(() -> rows.add(values));
        }
    }

    private static Object plain(Object value) {
        if (value instanceof Integer number) {
            return number.longValue();
        }
        return value instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : value;
    }

    private String reason(SQLException failure, QueryWatchdog watchdog) {
        return switch (SQLiteErrorCode.getErrorCode(failure.getErrorCode())) {
            case SQLITE_INTERRUPT -> watchdog.violation().orElseThrow();
            case SQLITE_TOOBIG ->
                    "a row of the result is larger than %d MiB; narrow the query"
                            .formatted(ROW_MIB_MAX);
            default ->
                    // The driver puts SQLite's own words in brackets behind a general text.
                    String.valueOf(failure.getMessage())
                                    .replaceFirst("(?s)^\\[.*?\\((.*)\\)$", "$1")
                                    .replaceAll("\\s+", " ")
                            + "; give one SELECT, of the views that 'jpmxcfs query --help' lists";
        };
    }
}
