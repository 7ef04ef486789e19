package org.jpmxcfs.materializer.sqlite;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;
import java.util.TreeSet;
import org.sqlite.SQLiteErrorCode;

/**
 * The tables of a database. {@code tree} is exactly that of pmxcfs (SPEC, "Tree and database").
 * Everything else is in our own tables, which pmxcfs ignores.
 */
final class Schema {
    /** Version of our own tables. A change that an older program would misread raises it. */
    static final int FORMAT = 1;

    /** Name of the row with inode 0, which carries the root's version, writer and mtime. */
    static final String ROOT_NAME = "__version__";

    /**
     * Page size of a new database. A commit writes whole pages, so small ones keep the cost of a
     * small change small: an atomic replace of 512 bytes takes 3.8 KB of the log with pages of 512
     * bytes, 9.4 KB with 1 KB and 16.7 KB with 4 KB, and reads are as fast.
     */
    static final int PAGE_BYTES = 512;

    static final String TREE =
            "CREATE TABLE tree (inode INTEGER PRIMARY KEY NOT NULL,"
                    + " parent INTEGER NOT NULL CHECK(typeof(parent)=='integer'),"
                    + " version INTEGER NOT NULL CHECK(typeof(version)=='integer'),"
                    + " writer INTEGER NOT NULL CHECK(typeof(writer)=='integer'),"
                    + " mtime INTEGER NOT NULL CHECK(typeof(mtime)=='integer'),"
                    + " type INTEGER NOT NULL CHECK(typeof(type)=='integer'),"
                    + " name TEXT NOT NULL, data BLOB)";

    private static final Set<String> TREE_COLUMNS =
            Set.of("inode", "parent", "version", "writer", "mtime", "type", "name", "data");

    private static final String[] OWN_TABLES = {
        "CREATE TABLE jpmxcfs_state (id INTEGER PRIMARY KEY CHECK(id = 0),"
                + " format INTEGER NOT NULL, journal_id TEXT,"
                + " applied_index INTEGER NOT NULL, checksum INTEGER NOT NULL,"
                + " tree_version INTEGER NOT NULL,"
                + " folded_index INTEGER NOT NULL DEFAULT 0)",
        "CREATE TABLE jpmxcfs_sums (inode INTEGER PRIMARY KEY, sum INTEGER NOT NULL)",
        "CREATE TABLE jpmxcfs_log (uid INTEGER PRIMARY KEY, entry_index INTEGER NOT NULL,"
                + " time INTEGER NOT NULL, priority INTEGER NOT NULL, pid INTEGER NOT NULL,"
                + " node BLOB NOT NULL, user BLOB NOT NULL, tag BLOB NOT NULL,"
                + " text BLOB NOT NULL)",
        "CREATE TABLE jpmxcfs_requests (origin INTEGER PRIMARY KEY, replies BLOB NOT NULL)"
    };

    private Schema() {}

    /** The type of a database, by its tables. */
    enum Kind {
        EMPTY,
        /** The table of pmxcfs without ours. */
        PMXCFS,
        /** The table of pmxcfs and ours. */
        OURS,
        /** Anything else. */
        FOREIGN
    }

    static Kind kind(Connection connection) throws SQLException {
        // SQLite ignores the case of names.
        Set<String> tables = strings(connection, "SELECT lower(name) FROM sqlite_master");
        if (tables.isEmpty()) {
            return Kind.EMPTY;
        }
        Set<String> columns =
                strings(connection, "SELECT lower(name) FROM pragma_table_info('tree')");
        if (!columns.equals(TREE_COLUMNS)) {
            return Kind.FOREIGN;
        }
        return hasOwnTables(connection) ? Kind.OURS : Kind.PMXCFS;
    }

    static boolean hasOwnTables(Connection connection) throws SQLException {
        return strings(connection, "SELECT lower(name) FROM sqlite_master")
                .contains("jpmxcfs_state");
    }

    /**
     * Throws unless the constraints of the tables accept the rows that are there. SQLite checks
     * them only at a write, so this writes, and rolls back.
     */
    static void tryWriting(Connection connection) throws SQLException {
        SqliteConnections.begin(connection);
        SqliteConnections.execute(
                connection, "REPLACE INTO tree SELECT * FROM tree WHERE inode = 0");
        SqliteConnections.execute(
                connection, "REPLACE INTO jpmxcfs_state SELECT * FROM jpmxcfs_state");
        SqliteConnections.execute(connection, "ROLLBACK");
    }

    static void createTree(Connection connection, long rootVersion) throws SQLException {
        SqliteConnections.execute(connection, TREE);
        SqliteConnections.execute(
                connection,
                "INSERT INTO tree VALUES (0, 0, ?, 0, 0, 8, ?, NULL)",
                rootVersion,
                ROOT_NAME);
    }

    /** Creates our own tables beside a tree, whose rows are accepted as they are. */
    static void createOwnTables(Connection connection) throws SQLException {
        for (String table : OWN_TABLES) {
            SqliteConnections.execute(connection, table);
        }
        SqliteConnections.execute(
                connection,
                "INSERT INTO jpmxcfs_state SELECT 0, ?, NULL, 0, 0, version, 0 FROM tree"
                        + " WHERE inode = 0",
                FORMAT);
        sealRows(connection);
    }

    static void dropOwnTables(Connection connection) throws SQLException {
        String own =
                "SELECT name FROM sqlite_master WHERE type = 'table' AND name GLOB 'jpmxcfs_*'";
        for (String table : strings(connection, own)) {
            SqliteConnections.execute(connection, "DROP TABLE \"" + table + '"');
        }
    }

    /**
     * Adds columns that older versions of this program did not write. They can still read the
     * database.
     */
    static void completeOwnTables(Connection connection) throws SQLException {
        if (!hasCheckpointedIndex(connection)) {
            SqliteConnections.execute(
                    connection,
                    "ALTER TABLE jpmxcfs_state ADD COLUMN folded_index INTEGER NOT NULL DEFAULT 0");
        }
    }

    static boolean hasCheckpointedIndex(Connection connection) throws SQLException {
        return strings(connection, "SELECT name FROM pragma_table_info('jpmxcfs_state')")
                .contains("folded_index");
    }

    private static void sealRows(Connection connection) throws SQLException {
        RowSum sum = new RowSum();
        try (PreparedStatement insert =
                connection.prepareStatement("INSERT INTO jpmxcfs_sums VALUES (?, ?)")) {
            forEachRow(
                    connection,
                    StoredRow.SELECT_ALL_WITH_CONTENT,
                    rows -> {
                        StoredRow row = StoredRow.of(rows);
                        insert.setLong(1, row.inode());
                        insert.setLong(2, sum.of(row, StoredRow.content(rows)));
                        insert.executeUpdate();
                    });
        }
    }

    static int pragma(Connection connection, String name) throws SQLException {
        return (int) number(connection, "PRAGMA " + name);
    }

    static long number(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery(query)) {
            return result.getLong(1);
        }
    }

    /** The first column of a query, sorted. In a damaged file any column may be NULL. */
    static Set<String> strings(Connection connection, String query) throws SQLException {
        Set<String> strings = new TreeSet<>();
        forEachRow(connection, query, row -> strings.add(String.valueOf(row.getString(1))));
        return strings;
    }

    /** A column that is {@code NOT NULL}, unless the file is damaged. */
    static byte[] requiredBytes(ResultSet row, int column) throws SQLException {
        byte[] bytes = row.getBytes(column);
        if (bytes == null) {
            throw new SQLException(
                    "a row lacks a column", null, SQLiteErrorCode.SQLITE_CORRUPT.code);
        }
        return bytes;
    }

    @FunctionalInterface
    interface RowAction {
        void on(ResultSet row) throws SQLException;
    }

    static void forEachRow(Connection connection, String query, RowAction action)
            throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            while (rows.next()) {
                action.on(rows);
            }
        }
    }
}
