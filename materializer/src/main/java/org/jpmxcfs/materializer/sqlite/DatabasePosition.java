package org.jpmxcfs.materializer.sqlite;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import java.util.UUID;
import org.sqlite.SQLiteErrorCode;

/**
 * The journal entry that a database has reached, 0 for none, as it records with each commit. No
 * journal follows a tree that comes from elsewhere, until one begins.
 */
public record DatabasePosition(
        Optional<UUID> journalId, long appliedIndex, long checksum, long treeVersion) {
    /** The position of a database that no journal continues. */
    public static final DatabasePosition NONE = new DatabasePosition(Optional.empty(), 0, 0, 0);

    private static final String SELECT =
            "SELECT journal_id, applied_index, checksum, tree_version"
                    + " FROM jpmxcfs_state WHERE id = 0";
    private static final String UPDATE =
            "UPDATE jpmxcfs_state SET journal_id = ?, applied_index = ?, checksum = ?, tree_version = ? WHERE id = 0";

    /**
     * Reads the position of a database, which may be in use; empty if there is no file, or one
     * without a byte. Throws {@code DAMAGED} if it is no database of ours that can be read.
     */
    public static Optional<DatabasePosition> of(Path file) throws StoreException {
        return switch (DatabaseFiles.shape(file)) {
            case MISSING, EMPTY -> Optional.empty();
            case OTHER -> throw StoreException.notADatabase(file);
            case DATABASE ->
                    Optional.of(
                            SqliteConnections.read(
                                    file,
                                    connection ->
                                            Schema.kind(connection) == Schema.Kind.OURS
                                                    ? read(connection)
                                                    : NONE));
        };
    }

    /** Index of the last entry that a database holds; 0 for none. */
    public static long indexOf(Path file) throws StoreException {
        return of(file).map(DatabasePosition::appliedIndex).orElse(0L);
    }

    /** Time of the last change of the tree, in seconds since 1970. */
    public static long changedAtSeconds(Path file) throws StoreException {
        return SqliteConnections.read(
                file,
                connection -> Schema.number(connection, "SELECT mtime FROM tree WHERE inode = 0"));
    }

    /** Whether the entries of this journal continue the state. */
    public boolean follows(UUID journal) {
        return journalId.filter(journal::equals).isPresent();
    }

    /** Version of our own tables in a database that has them. */
    static int format(Connection connection) throws SQLException {
        return (int)
                Schema.number(
                        connection,
                        "SELECT coalesce(max(format), 0) FROM jpmxcfs_state WHERE id = 0");
    }

    /** Reads the state of a database that has our tables. */
    static DatabasePosition read(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(SELECT)) {
            if (!rows.next()) {
                throw new SQLException(
                        "the table jpmxcfs_state is empty",
                        null,
                        SQLiteErrorCode.SQLITE_CORRUPT.code);
            }
            return new DatabasePosition(
                    Optional.ofNullable(rows.getString(1)).map(UUID::fromString),
                    rows.getLong(2),
                    rows.getLong(3),
                    rows.getLong(4));
        } catch (IllegalArgumentException e) {
            throw new SQLException(
                    "the table jpmxcfs_state has no valid journal id",
                    null,
                    SQLiteErrorCode.SQLITE_CORRUPT.code,
                    e);
        }
    }

    /** Index of an entry that the database file held at its last checkpoint; 0 if unknown. */
    static long checkpointedIndex(Connection connection) throws SQLException {
        return Schema.hasCheckpointedIndex(connection)
                ? Schema.number(connection, "SELECT folded_index FROM jpmxcfs_state WHERE id = 0")
                : 0;
    }

    /**
     * Records that the database file alone holds the present state, in the transaction that
     * restarts the log.
     */
    static void writeCheckpointed(Connection connection) throws SQLException {
        SqliteConnections.execute(
                connection, "UPDATE jpmxcfs_state SET folded_index = applied_index WHERE id = 0");
    }

    /** The same state, continued by another journal or by none. */
    DatabasePosition followedBy(Optional<UUID> journal) {
        return new DatabasePosition(journal, appliedIndex, checksum, treeVersion);
    }

    void write(Connection connection) throws SQLException {
        SqliteConnections.execute(
                connection,
                UPDATE,
                journalId.map(UUID::toString).orElse(null),
                appliedIndex,
                checksum,
                treeVersion);
    }
}
