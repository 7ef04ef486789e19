package org.jpmxcfs.materializer.sqlite;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Changes;
import org.jpmxcfs.materializer.tree.NodeType;
import org.jpmxcfs.materializer.tree.RequestLedger;
import org.jpmxcfs.materializer.views.LogLine;

/**
 * Writes changes in transactions, with prepared statements. After a failure it commits nothing
 * more. Owned by one thread at a time.
 */
final class RowWriter implements AutoCloseable {
    private static final byte[] NOTHING = {};
    private static final byte[] ROOT_NAME = Names.toBytes(Schema.ROOT_NAME);

    private static final String DELETE = "DELETE FROM tree WHERE inode = ?";
    private static final String DELETE_SUM = "DELETE FROM jpmxcfs_sums WHERE inode = ?";

    // Unlike INSERT OR REPLACE, this rewrites a row of the same size in place, which touches fewer
    // pages: an overwrite of 512 bytes adds 3.2 KB to the log instead of 4.8 KB.
    private static final String PUT =
            "INSERT INTO tree VALUES (?, ?, ?, ?, ?, ?, CAST(? AS TEXT), ?)"
                    + " ON CONFLICT (inode) DO UPDATE SET parent = excluded.parent,"
                    + " version = excluded.version, writer = excluded.writer,"
                    + " mtime = excluded.mtime, type = excluded.type, name = excluded.name,"
                    + " data = excluded.data";
    private static final String PUT_SUM =
            "INSERT INTO jpmxcfs_sums VALUES (?, ?)"
                    + " ON CONFLICT (inode) DO UPDATE SET sum = excluded.sum";
    private static final String PUT_ATTRIBUTES =
            "UPDATE tree SET parent = ?, version = ?, writer = ?, mtime = ?, type = ?,"
                    + " name = CAST(? AS TEXT) WHERE inode = ?";
    private static final String PUT_ATTRIBUTES_SUM =
            "UPDATE jpmxcfs_sums SET sum = (sum & 4294967295) | (? << 32) WHERE inode = ?";
    private static final String PUT_LOG_LINE =
            "INSERT OR REPLACE INTO jpmxcfs_log VALUES (?,?,?,?,?,?,?,?,?)";
    private static final String DROP_LOG_LINES = "DELETE FROM jpmxcfs_log WHERE uid <= ?";
    private static final String PUT_LEDGER =
            "INSERT OR REPLACE INTO jpmxcfs_requests VALUES (?, ?)";
    private static final List<String> IN_ORDER =
            List.of(
                    DELETE,
                    DELETE_SUM,
                    PUT,
                    PUT_SUM,
                    PUT_ATTRIBUTES,
                    PUT_ATTRIBUTES_SUM,
                    PUT_LOG_LINE,
                    DROP_LOG_LINES,
                    PUT_LEDGER);

    /** Before each page in the log. */
    private static final int FRAME_BYTES = 24;

    private final RowSum sum = new RowSum();
    private final Map<String, PreparedStatement> statements = new LinkedHashMap<>(); // in order
    private final Path file;
    private final Connection connection;
    private final int dataVersion; // changes with each commit of another connection
    private final int pageBytes;
    private boolean isCheckpointed; // the next commit restarts the log

    RowWriter(Path file) throws SQLException {
        this.file = file;
        isCheckpointed = !DatabaseFiles.hasLog(file);
        connection = SqliteConnections.writer(file);
        try {
            pageBytes = Schema.pragma(connection, "page_size");
            for (String statement : IN_ORDER) {
                statements.put(statement, connection.prepareStatement(statement));
            }
            dataVersion = Schema.pragma(connection, "data_version");
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    DatabasePosition position() throws SQLException {
        return DatabasePosition.read(connection);
    }

    /** Ends the transaction that a failure has interrupted; throws if SQLite has done that. */
    void rollBack() throws SQLException {
        SqliteConnections.execute(connection, "ROLLBACK");
    }

    private void add(String sql, Object... values) throws SQLException {
        PreparedStatement statement = statements.get(sql);
        for (int i = 0; i < values.length; i++) {
            statement.setObject(i + 1, values[i]);
        }
        statement.addBatch();
    }

    /** Stores all changes and the new state in one transaction. */
    void commit(Changes changes, DatabasePosition after) throws SQLException {
        for (long inode : changes.deleted()) {
            add(DELETE, inode);
            add(DELETE_SUM, inode);
        }

        // Also at the same version: a transfer can change only the root's time or writer.
        putRow(rootRow(changes.root()), null);
        for (LogLine line : changes.logLines()) {
            put(line);
        }
        if (!changes.logLines().isEmpty()) {
            add(DROP_LOG_LINES, changes.logDroppedThrough());
        }
        for (RequestLedger.Row row : changes.ledger()) {
            add(PUT_LEDGER, Integer.toUnsignedLong(row.origin()), row.replies());
        }
        commit(changes.rows(), after);
    }

    /** Stores rows, the statements that were added before, and a state in one transaction. */
    void commit(List<Changes.Row> rows, DatabasePosition after) throws SQLException {
        for (Changes.Row row : rows) {
            put(row);
        }
        SqliteConnections.begin(connection);
        for (PreparedStatement statement : statements.values()) {
            statement.executeBatch();
        }
        commitOpen(after);
    }

    private void commitOpen(DatabasePosition state) throws SQLException {
        if (isCheckpointed) {
            DatabasePosition.writeCheckpointed(connection);
        }
        state.write(connection);
        SqliteConnections.commit(connection);
        isCheckpointed = false;
        // The first read after a commit stores into the index. Later the disk may be too full for
        // that.
        Schema.pragma(connection, "data_version");
    }

    /** Whether another connection has committed anything since this one was opened. */
    boolean isChangedByOthers() throws SQLException {
        return Schema.pragma(connection, "data_version") != dataVersion;
    }

    long changedRowCount() throws SQLException {
        return Schema.number(connection, "SELECT total_changes()");
    }

    void commit(DatabasePosition state) throws SQLException {
        SqliteConnections.begin(connection);
        commitOpen(state);
    }

    /**
     * Copies the log into the database as far as readers allow, without waiting for them; the next
     * commit then restarts the log in its present space. Returns the bytes that were written to
     * both since the log began; -1 if a reader uses an older state.
     */
    long checkpoint() throws SQLException {
        WalSpaceCheck.requireForChange(file);
        try (Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery("PRAGMA wal_checkpoint(PASSIVE)")) {
            boolean isBusy = result.getInt(1) != 0;
            long pages = result.getInt(2);
            isCheckpointed = !isBusy && pages == result.getInt(3);
            return isCheckpointed ? pages * (2L * pageBytes + FRAME_BYTES) : -1;
        }
    }

    /** Copies the whole log into the database and empties it, as far as readers and space allow. */
    void emptyLog() throws SQLException {
        if (WalSpaceCheck.mayChangeIndex(file)) {
            Schema.pragma(connection, "wal_checkpoint(TRUNCATE)");
        }
    }

    /**
     * Copies the whole log into the database; false if a reader uses an older state for too long.
     */
    boolean copyLog() throws SQLException {
        WalSpaceCheck.requireForChange(file);
        return Schema.pragma(connection, "wal_checkpoint(FULL)") == 0;
    }

    /** Copies the database to an empty file, also if this one was deleted after it was opened. */
    void copyTo(Path empty) throws SQLException {
        SqliteConnections.copy(connection, empty);
    }

    /** Rolls back uncommitted changes, and closes the file. */
    @Override
    public void close() throws SQLException {
        try {
            // The checkpoint of a failed log would copy frames that the disk never got.
            if (!WalSpaceCheck.mayChangeIndex(file) || DatabaseFiles.hasFailed(file)) {
                // The last connection runs a checkpoint when it closes, unless it only reads.
                try (Connection last = SqliteConnections.reader(file)) {
                    Schema.pragma(last, "data_version");
                    connection.close();
                }
            }
        } finally {
            connection.close();
        }
    }

    private void put(Changes.Row change) throws SQLException {
        StoredRow row = row(change.attributes());
        if (change.isContentUnchanged()) {
            putAttributes(row);
        } else {
            putRow(row, data(change));
        }
    }

    // NULL for a file that was never written, as in pmxcfs.
    private static byte[] data(Changes.Row change) {
        if (change.attributes().isDirectory()) {
            return NOTHING;
        }
        return change.content().isNeverWritten() ? null : change.content().toBytes();
    }

    private void putRow(StoredRow row, byte[] data) throws SQLException {
        add(
                PUT,
                row.inode(),
                row.parent(),
                row.version(),
                row.writer(),
                row.mtime(),
                row.type(),
                row.name(),
                data);
        add(PUT_SUM, row.inode(), sum.of(row, data));
    }

    private void putAttributes(StoredRow row) throws SQLException {
        add(
                PUT_ATTRIBUTES,
                row.parent(),
                row.version(),
                row.writer(),
                row.mtime(),
                row.type(),
                row.name(),
                row.inode());
        add(PUT_ATTRIBUTES_SUM, sum.attributes(row), row.inode());
    }

    private void put(LogLine line) throws SQLException {
        add(
                PUT_LOG_LINE,
                line.uid(),
                line.index(),
                line.timeSeconds(),
                line.priority(),
                line.pid(),
                Names.toBytes(line.node()),
                Names.toBytes(line.user()),
                Names.toBytes(line.tag()),
                Names.toBytes(line.text()));
    }

    static StoredRow row(Attributes attributes) {
        return new StoredRow(
                attributes.inode(),
                attributes.parent(),
                attributes.version(),
                Integer.toUnsignedLong(attributes.writer()),
                attributes.mtime(),
                attributes.type().code(),
                Names.toBytes(attributes.name()),
                attributes.size());
    }

    private static StoredRow rootRow(Attributes root) {
        return new StoredRow(
                0,
                0,
                root.version(),
                Integer.toUnsignedLong(root.writer()),
                root.mtime(),
                NodeType.FILE.code(),
                ROOT_NAME,
                0);
    }
}
