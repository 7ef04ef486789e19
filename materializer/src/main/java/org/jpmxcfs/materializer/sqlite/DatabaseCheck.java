package org.jpmxcfs.materializer.sqlite;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeLoader;
import org.sqlite.SQLiteConfig;

/** Checks a whole database, of ours or of pmxcfs, without changing it. */
public final class DatabaseCheck {
    private static final int FINDINGS_MAX = 100;
    private static final byte[] NOTHING = {};

    /** The constraints of the table, which SQLite does not check on a read-only connection. */
    private static final String SELECT_WRONG_TYPES =
            "SELECT inode FROM tree WHERE typeof(parent) <> 'integer'"
                    + " OR typeof(version) <> 'integer' OR typeof(writer) <> 'integer'"
                    + " OR typeof(mtime) <> 'integer' OR typeof(type) <> 'integer'"
                    + " OR typeof(name) <> 'text' OR typeof(data) NOT IN ('blob', 'null', 'text')"
                    + " LIMIT "
                    + FINDINGS_MAX;

    private static final String SELECT_DEFINITIONS =
            "SELECT sql FROM sqlite_master WHERE type = 'table'"
                    + " AND (name = 'tree' OR name GLOB 'jpmxcfs_*')";

    private final List<Finding> findings = new ArrayList<>();

    /**
     * Checks a database, which may be in use: the structure of the file, the tables, each row and
     * its checksum, and whether the rows make a tree.
     */
    public static List<Finding> check(Path file) throws StoreException {
        DatabaseFiles.requireDatabase(file);
        DatabaseCheck check = new DatabaseCheck();
        try {
            SqliteConnections.read(file, check::run);
        } catch (StoreException e) {
            if (e.reason() != StoreException.Reason.DAMAGED) {
                throw e;
            }
            Throwable how = e.getCause() == null ? e : e.getCause();
            check.findings.add(Finding.damage(String.valueOf(how.getMessage())));
        }
        return List.copyOf(check.findings);
    }

    private boolean run(Connection connection) throws SQLException {
        checkStructure(connection);
        checkTables(connection);
        return findings.isEmpty();
    }

    private void checkStructure(Connection connection) throws SQLException {
        for (String line :
                Schema.strings(connection, "PRAGMA integrity_check(" + FINDINGS_MAX + ")")) {
            if (!line.equals("ok")) {
                findings.add(Finding.damage(line));
            }
        }
        // A read-only connection does not parse the constraints of tables, but a start does.
        try (Connection memory = new SQLiteConfig().createConnection("jdbc:sqlite:")) {
            for (String definition : Schema.strings(connection, SELECT_DEFINITIONS)) {
                SqliteConnections.execute(memory, definition);
            }
            Schema.Kind kind = Schema.kind(connection);
            if (kind == Schema.Kind.PMXCFS || kind == Schema.Kind.OURS) {
                copyRows(connection, memory, "tree", "inode = 0");
            }
            if (kind == Schema.Kind.OURS) {
                copyRows(connection, memory, "jpmxcfs_state", "true");
            }
        } catch (SQLException e) {
            findings.add(Finding.damage("a table's definition is wrong: " + e.getMessage()));
        }
    }

    /** Lets the constraints of a table judge its rows, as {@link Schema#tryWriting} does. */
    private static void copyRows(Connection from, Connection to, String table, String condition)
            throws SQLException {
        Schema.forEachRow(
                from,
                "SELECT * FROM %s WHERE %s".formatted(table, condition),
                row -> {
                    Object[] values = new Object[row.getMetaData().getColumnCount()];
                    for (int i = 0; i < values.length; i++) {
                        values[i] = row.getObject(i + 1);
                    }
                    String marks = String.join(", ", Collections.nCopies(values.length, "?"));
                    SqliteConnections.execute(
                            to, "INSERT INTO %s VALUES (%s)".formatted(table, marks), values);
                });
    }

    private void checkTables(Connection connection) throws SQLException {
        switch (Schema.kind(connection)) {
            case EMPTY -> findings.add(Finding.warning("it has no tables"));
            case FOREIGN ->
                    findings.add(Finding.damage("it has no table 'tree' in pmxcfs's format"));
            case PMXCFS -> checkTree(connection, false);
            case OURS -> {
                int format = DatabasePosition.format(connection);
                if (format != Schema.FORMAT) {
                    findings.add(
                            Finding.damage(
                                    "its format "
                                            + format
                                            + " is unknown to this version of jpmxcfs"));
                } else {
                    checkTree(connection, true);
                }
            }
        }
    }

    private void checkTree(Connection connection, boolean ours) throws SQLException {
        checkTypes(connection);
        TreeLoader loader = new TreeLoader();
        StoreLoader rows = new StoreLoader(connection, loader);
        findings.addAll(ours ? rows.loadAll() : rows.loadTree());
        try {
            Tree tree = loader.load(inode -> NOTHING, new LockTable(System::nanoTime), 0);
            if (ours) {
                compareState(connection, tree);
            }
        } catch (IllegalArgumentException e) {
            findings.add(Finding.damage(String.valueOf(e.getMessage())));
        }
        loader.warnings().forEach(text -> findings.add(Finding.warning(text)));
        if (ours) {
            for (String inode : DatabaseOrigin.deleted(connection)) {
                findings.add(Finding.warning("inode " + inode + " was deleted by another program"));
            }
        }
        checkRows(connection, ours);
    }

    private void checkTypes(Connection connection) throws SQLException {
        for (String inode : Schema.strings(connection, SELECT_WRONG_TYPES)) {
            findings.add(
                    Finding.damage(
                            "inode " + inode + " has a database column with the wrong data type"));
        }
    }

    private void compareState(Connection connection, Tree tree) throws SQLException {
        long recorded = DatabasePosition.read(connection).treeVersion();
        if (tree.version() != recorded) {
            findings.add(
                    Finding.warning(
                            "another program changed it: tree version %s, last written by jpmxcfs %s"
                                    .formatted(tree.version(), recorded)));
        }
    }

    private void checkRows(Connection connection, boolean ours) throws SQLException {
        RowSum sum = new RowSum();
        Schema.forEachRow(
                connection,
                ours
                        ? StoredRow.SELECT_ALL_WITH_CONTENT_AND_SUM
                        : StoredRow.SELECT_ALL_WITH_CONTENT,
                rows -> {
                    long actual = sum.content(StoredRow.content(rows));
                    if (ours
                            && actual != RowSum.contentOf(rows.getLong(10))
                            && findings.size() < FINDINGS_MAX) {
                        findings.add(
                                Finding.damage(
                                        "the content of "
                                                + StoredRow.of(rows).label()
                                                + " has a wrong checksum"));
                    }
                });
        if (!DatabaseOrigin.hasRoot(connection)) {
            findings.add(
                    Finding.damage(
                            "the row of the root directory ('"
                                    + Schema.ROOT_NAME
                                    + "') is missing"));
        }
    }
}
