package org.jpmxcfs.materializer.sqlite;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jpmxcfs.materializer.sqlite.DatabaseFiles.Shape;

/** The origin of a database, by reading all of it, and its position if this program wrote it. */
public record DatabaseOrigin(Kind kind, DatabasePosition position) {

    /** The program that wrote a database last. */
    public enum Kind {
        /** There is no file, or one without a byte or a table. */
        MISSING,
        /** SQLite cannot read it, or it contradicts itself. */
        UNREADABLE,
        /** It belongs to another program than pmxcfs. */
        FOREIGN,
        /** A newer version of this program wrote it. */
        NEWER,
        /** The tree of pmxcfs without our tables. */
        PMXCFS,
        /** With our tables, and exactly the rows that this program wrote last. */
        OURS,
        /** With our tables, and rows that differ as a failing disk leaves them. */
        BAD_ROWS,
        /** With our tables, and rows that another program wrote. */
        EDITED
    }

    private static final int PAGE_BYTES_MIN = 512;

    private static final String DELETED =
            "SELECT s.inode FROM jpmxcfs_sums s LEFT JOIN tree t ON t.inode = s.inode"
                    + " WHERE t.inode IS NULL ORDER BY s.inode";

    private static DatabaseOrigin of(Kind kind) {
        return new DatabaseOrigin(kind, DatabasePosition.NONE);
    }

    /** Reads a database, which may be in use. */
    public static DatabaseOrigin of(Path file) throws StoreException {
        Shape shape = DatabaseFiles.shape(file);
        if (shape != Shape.DATABASE) {
            return of(shape == Shape.OTHER ? Kind.UNREADABLE : Kind.MISSING);
        }
        // SQLite reads the missing part of a last page as zeros, which would look like an edit.
        if (file.toFile().length() % PAGE_BYTES_MIN != 0) {
            return of(Kind.UNREADABLE);
        }
        try {
            return SqliteConnections.inspect(file, DatabaseOrigin::of);
        } catch (StoreException e) {
            if (e.reason() == StoreException.Reason.DAMAGED) {
                return of(Kind.UNREADABLE);
            }
            throw e;
        }
    }

    /** Reads a database of this program, every row of which must be as it was written. */
    public static DatabaseOrigin requireIntact(Path file) throws StoreException {
        DatabaseOrigin found = of(file);
        if (found.kind != Kind.OURS) {
            throw StoreException.damaged(file, "its content differs from what jpmxcfs wrote", null);
        }
        return found;
    }

    private static DatabaseOrigin of(Connection connection) throws SQLException {
        if (!isSound(connection)) {
            return of(Kind.UNREADABLE);
        }
        return switch (Schema.kind(connection)) {
            case EMPTY -> of(Kind.MISSING);
            case FOREIGN -> of(isOfThisFormat(connection) ? Kind.UNREADABLE : Kind.FOREIGN);
            case PMXCFS -> of(hasRoot(connection) ? Kind.PMXCFS : Kind.UNREADABLE);
            case OURS -> ofOurs(connection);
        };
    }

    /** Beside our tables, a {@code tree} with other columns is damaged, not another program's. */
    private static boolean isOfThisFormat(Connection connection) throws SQLException {
        return Schema.hasOwnTables(connection)
                && DatabasePosition.format(connection) <= Schema.FORMAT;
    }

    private static DatabaseOrigin ofOurs(Connection connection) throws SQLException {
        int format = DatabasePosition.format(connection);
        if (format > Schema.FORMAT) {
            return of(Kind.NEWER);
        }
        if (format < 1 || !hasRoot(connection)) {
            return of(Kind.UNREADABLE);
        }
        return new DatabaseOrigin(kindOfOurs(connection), DatabasePosition.read(connection));
    }

    /** Compares all rows with the checksums that were written with them. */
    private static Kind kindOfOurs(Connection connection) throws SQLException {
        if (DatabaseOpening.isChanged(connection)
                || !Schema.strings(connection, DELETED).isEmpty()) {
            return Kind.EDITED;
        }
        RowSum sum = new RowSum();
        boolean isOneBitOff = false;
        try (Statement statement = connection.createStatement();
                ResultSet rows =
                        statement.executeQuery(StoredRow.SELECT_ALL_WITH_CONTENT_AND_SUM)) {
            while (rows.next()) {
                StoredRow row = StoredRow.of(rows);
                long actual = sum.of(row, StoredRow.content(rows));
                long written = rows.getLong(10);
                if (rows.wasNull()) {
                    return Kind.EDITED;
                }
                if (actual != written) {
                    // The version and time of the root say whose tree leads: those are edited.
                    if (row.inode() == 0 || !RowSum.isOneBitOff(written, actual, row)) {
                        return Kind.EDITED;
                    }
                    isOneBitOff = true;
                }
            }
        }
        return !isOneBitOff ? Kind.OURS : hasText(connection) ? Kind.EDITED : Kind.BAD_ROWS;
    }

    /** Whether a content is stored as text, which neither we nor pmxcfs ever do. */
    static boolean hasText(Connection connection) throws SQLException {
        return !Schema.strings(
                        connection, "SELECT inode FROM tree WHERE typeof(data) = 'text' LIMIT 1")
                .isEmpty();
    }

    /** Whether SQLite finds nothing wrong with a database. */
    static boolean isSound(Connection connection) throws SQLException {
        return Schema.strings(connection, "PRAGMA quick_check(1)").contains("ok");
    }

    static boolean hasRoot(Connection connection) throws SQLException {
        return !Schema.strings(connection, "SELECT version FROM tree WHERE inode = 0").isEmpty();
    }

    /** Inodes of rows that we wrote and that were deleted since. */
    static Iterable<String> deleted(Connection connection) throws SQLException {
        return Schema.strings(connection, DELETED);
    }
}
