package org.jpmxcfs.materializer.sqlite;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import org.jpmxcfs.materializer.sqlite.DatabaseFiles.Shape;
import org.jpmxcfs.materializer.sqlite.StoreException.Reason;

/**
 * Prepares a file to be opened as our database: creates a missing one, adds our tables to one of
 * pmxcfs, and refuses one that cannot be trusted, without changing it.
 */
record DatabaseOpening(Path file) {

    /** Opens the connection that writes a prepared database. */
    @FunctionalInterface
    interface Writing<T> {
        T open(DatabasePosition state) throws SQLException, StoreException;
    }

    /** Creates or checks the file, and passes its state to {@code writing}. */
    <T> T prepare(Writing<T> writing) throws SQLException, StoreException {
        refuseOtherFiles();
        if (DatabaseFiles.shape(file) != Shape.DATABASE) {
            create();
        }
        // The last connection copies the log into the file when it closes, with two syncs, and the
        // next one rewrites the log's index. The start after a kill must wait for neither, so a
        // reader stays open meanwhile. Tables that are added must reach the file itself.
        if (DatabaseFiles.hasLog(file)) {
            try (Connection reader = SqliteConnections.reader(file)) {
                if (Schema.kind(reader) == Schema.Kind.OURS) {
                    return writing.open(change());
                }
            }
        }
        return writing.open(change());
    }

    private DatabasePosition change() throws StoreException {
        SqliteConnections.change(
                file,
                connection -> {
                    SqliteConnections.begin(connection);
                    prepareTables(connection);
                    SqliteConnections.commit(connection);
                    Schema.tryWriting(connection);
                });
        DatabaseFiles.makePrivate(file); // only now is it known to be ours
        return SqliteConnections.read(file, DatabasePosition::read);
    }

    /**
     * Checks a file without changing it. If it lacks our tables, throws why {@link #prepare}
     * failed.
     */
    DatabasePosition verify(StoreException fullDisk) throws StoreException {
        return SqliteConnections.read(
                file,
                connection -> {
                    if (Schema.kind(connection) != Schema.Kind.OURS) {
                        throw fullDisk;
                    }
                    requireRoot(connection);
                    verifyOurs(connection);
                    return DatabasePosition.read(connection);
                });
    }

    private void refuseOtherFiles() throws StoreException {
        if (!Files.isDirectory(file.toAbsolutePath().getParent())) {
            throw new StoreException(
                    Reason.FAILED,
                    "directory %s does not exist; create it, or name another with --data-dir"
                            .formatted(file.toAbsolutePath().getParent()));
        }
        if (DatabaseFiles.shape(file) == Shape.OTHER) {
            throw StoreException.notADatabase(file);
        }
    }

    // Built under another name, so that no half-made database is ever found under this one.
    private void create() throws StoreException {
        Path unfinished = DatabaseFiles.beside(file, ".new");
        DatabaseFiles.createPrivate(unfinished);
        SqliteConnections.change(
                unfinished,
                connection -> {
                    SqliteConnections.execute(connection, "PRAGMA page_size=" + Schema.PAGE_BYTES);
                    SqliteConnections.execute(connection, "PRAGMA journal_mode=WAL");
                    SqliteConnections.begin(connection);
                    Schema.createTree(connection, SqliteStore.UNTOUCHED_VERSION);
                    Schema.createOwnTables(connection);
                    SqliteConnections.commit(connection);
                });
        DatabaseFiles.replace(unfinished, file);
    }

    private void prepareTables(Connection connection) throws SQLException, StoreException {
        switch (Schema.kind(connection)) {
            case EMPTY -> {
                Schema.createTree(connection, SqliteStore.UNTOUCHED_VERSION);
                Schema.createOwnTables(connection);
            }
            case FOREIGN ->
                    throw new StoreException(
                            Reason.FOREIGN,
                            file
                                    + " has no table 'tree' in pmxcfs's format: it belongs to another program; name another directory with --data-dir");
            case PMXCFS -> {
                requireRoot(connection);
                Schema.createOwnTables(connection);
            }
            case OURS -> {
                requireRoot(connection);
                verifyOurs(connection);
                Schema.completeOwnTables(connection);
            }
        }
    }

    private void verifyOurs(Connection connection) throws SQLException, StoreException {
        int format = DatabasePosition.format(connection);
        if (format > Schema.FORMAT) {
            throw new StoreException(
                    Reason.NEWER,
                    "%s was written by a newer version of jpmxcfs (format %d, but this version supports up to %d); install that version"
                            .formatted(file, format, Schema.FORMAT));
        }
        if (format < 1) {
            throw StoreException.damaged(file, "the table jpmxcfs_state is empty", null);
        }
        if (isChanged(connection)) {
            throw new StoreException(
                    Reason.CHANGED,
                    "%s was changed by another program; to start from it as it is, run %s"
                            .formatted(file, Backups.importCommand(file, file)));
        }
    }

    private void requireRoot(Connection connection) throws SQLException, StoreException {
        if (!DatabaseOrigin.hasRoot(connection)) {
            throw StoreException.damaged(
                    file,
                    "the row of the root directory ('" + Schema.ROOT_NAME + "') is missing",
                    null);
        }
    }

    /** Whether the tree is not at the version at which we last wrote it. */
    static boolean isChanged(Connection connection) throws SQLException {
        long version =
                Schema.number(
                        connection, "SELECT coalesce(max(version), -1) FROM tree WHERE inode = 0");
        return version != DatabasePosition.read(connection).treeVersion();
    }
}
