package org.jpmxcfs.materializer.sqlite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.UserException;
import org.sqlite.ProgressHandler;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteLimits;

/**
 * Runs one SELECT of a user on a database that was opened for reading. It cannot write or attach
 * anything, and has limits of time and memory.
 *
 * <p>The driver builds SQLite without statistics of memory, and then {@code PRAGMA hard_heap_limit}
 * has no effect. So the growth of the whole process counts, which makes this unfit for a daemon.
 */
public final class GuardedQuery {
    private static final int MEMORY_MIB_MAX = 256;
    private static final int ROW_MIB_MAX = 2;
    private static final Path PROCESS_STATUS = Path.of("/proc/self/status");
    private static final Pattern RESIDENT = Pattern.compile("RssAnon:\\s*(\\d+) kB");

    /** So few steps of SQLite cannot allocate much. */
    private static final int STEPS_BETWEEN_LOOKS = 100;

    private static final long MEMORY_LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** Receives a result. */
    public interface Rows {
        void begin(List<String> columns);

        /**
         * A value is a {@code Long}, a {@code Double} or a {@code String}. False ends the query.
         */
        boolean add(List<Optional<Object>> values);
    }

    private final Connection connection;
    private Duration limit = Duration.ZERO;
    private long deadlineNanos;
    private long residentKibMax;
    private long lookedNanos; // when the memory was last looked at
    private String excess = ""; // the limit that has ended the query

    public GuardedQuery(DerivedDatabase database) {
        this.connection = database.connection();
    }

    /** Adds a function of texts to SQL. It is NULL if an argument is, or if its result is empty. */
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
            throw new IOException("cannot define the function " + name, e);
        }
    }

    /**
     * Runs a query.
     *
     * @param time does not count the time that the receiver takes
     */
    public void run(String sql, Duration time, Rows rows) throws IOException {
        // As a subquery, nothing but a SELECT is valid.
        String select = "SELECT * FROM (\n" + sql.replaceFirst("[;\\s]+$", "") + "\n)";
        limit = time;
        lookedNanos = System.nanoTime();
        deadlineNanos = lookedNanos + time.toNanos();
        residentKibMax = residentKib() + (MEMORY_MIB_MAX << 10);
        try {
            restrict();
            try (PreparedStatement statement = connection.prepareStatement(select);
                    ResultSet result = statement.executeQuery()) {
                pass(result, rows);
            } finally {
                ProgressHandler.clearHandler(connection);
            }
        } catch (SQLException e) {
            throw new UserException(reason(e), e);
        }
    }

    private void restrict() throws SQLException {
        SQLiteConnection sqlite = (SQLiteConnection) connection;
        sqlite.setLimit(SQLiteLimits.SQLITE_LIMIT_ATTACHED, 0);
        sqlite.setLimit(SQLiteLimits.SQLITE_LIMIT_LENGTH, ROW_MIB_MAX << 20);
        ProgressHandler.setHandler(
                connection,
                STEPS_BETWEEN_LOOKS,
                new ProgressHandler() {
                    @Override
                    protected int progress() {
                        excess = findExcess();
                        return excess.isEmpty() ? 0 : 1;
                    }
                });
    }

    private String findExcess() {
        long nowNanos = System.nanoTime();
        if (nowNanos - deadlineNanos > 0) {
            return "the query takes more than %d s; narrow it, or raise --timeout"
                    .formatted(limit.toSeconds());
        }
        if (nowNanos - lookedNanos < MEMORY_LOOK_NANOS) {
            return "";
        }
        lookedNanos = nowNanos;
        try {
            return residentKib() > residentKibMax
                    ? "the query needs more than %d MiB; narrow it".formatted(MEMORY_MIB_MAX)
                    : "";
        } catch (IOException e) {
            return "the memory of the query cannot be measured: " + e.getMessage();
        }
    }

    private static long residentKib() throws IOException {
        Matcher resident = RESIDENT.matcher(Names.ofBytes(Files.readAllBytes(PROCESS_STATUS)));
        if (!resident.find()) {
            throw new IOException(PROCESS_STATUS + " has no line RssAnon");
        }
        return Long.parseLong(resident.group(1));
    }

    private void pass(ResultSet result, Rows rows) throws SQLException {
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
            long startNanos = System.nanoTime();
            isWanted = rows.add(values);
            deadlineNanos += System.nanoTime() - startNanos;
        }
    }

    private static Object plain(Object value) {
        if (value instanceof Integer number) {
            return number.longValue();
        }
        return value instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : value;
    }

    private String reason(SQLException failure) {
        return switch (SQLiteErrorCode.getErrorCode(failure.getErrorCode())) {
            case SQLITE_INTERRUPT -> excess;
            case SQLITE_TOOBIG ->
                    "a row of the result has more than %d MiB; narrow the query"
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
