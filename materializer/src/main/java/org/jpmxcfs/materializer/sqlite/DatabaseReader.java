package org.jpmxcfs.materializer.sqlite;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.materializer.sqlite.SqliteConnections.Queries;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.ContentSource;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeLoader;

/** Reads a database of ours over one connection, and checks all that it reads. */
public final class DatabaseReader implements ContentSource, AutoCloseable {
    private static final byte[] EMPTY = {};

    private final Path file;
    private final Connection connection;
    private final PreparedStatement selectContent;
    private final RowSum sum = new RowSum();

    private final boolean isEdited;

    @FunctionalInterface
    private interface Opening {
        Connection open(Path file) throws SQLException;
    }

    private DatabaseReader(Path file, Connection connection, boolean isEdited) throws SQLException {
        this.file = file;
        this.connection = connection;
        this.isEdited = isEdited;
        this.selectContent =
                connection.prepareStatement(
                        isEdited
                                ? "SELECT data FROM tree WHERE inode = ?"
                                : StoredRow.SELECT_CONTENT);
    }

    /**
     * Opens a database that another connection may be writing. Each read sees the last commit,
     * until {@link #pin} is called.
     */
    public static DatabaseReader open(Path file) throws StoreException {
        return open(file, SqliteConnections::reader, false);
    }

    /**
     * Opens a database that no longer changes, such as the state that a journal begins with. No
     * file is created beside it. If it is replaced while this is open, this still reads the old
     * one.
     */
    public static DatabaseReader openFrozen(Path file) throws StoreException {
        return open(file, SqliteConnections::frozenReader, false);
    }

    /**
     * Opens a database that is not in use and that pmxcfs or an administrator may have written: its
     * rows are read as they are, without our checksums. Throws {@code FOREIGN} if it holds no tree.
     */
    public static DatabaseReader openEdited(Path file) throws StoreException {
        DatabaseFiles.requireDatabase(file);
        return open(file, SqliteConnections::anyReader, true);
    }

    private static DatabaseReader open(Path file, Opening opening, boolean isEdited)
            throws StoreException {
        try {
            Connection connection = opening.open(file);
            try {
                Schema.Kind kind = Schema.kind(connection);
                if (kind != Schema.Kind.OURS && !(isEdited && kind == Schema.Kind.PMXCFS)) {
                    throw new StoreException(
                            StoreException.Reason.FOREIGN,
                            file
                                    + (isEdited
                                            ? " has no table 'tree' in pmxcfs's format"
                                            : " was not written by jpmxcfs; restore the original file"));
                }
                return new DatabaseReader(file, connection, isEdited);
            } catch (SQLException | StoreException e) {
                connection.close();
                throw e;
            }
        } catch (SQLException e) {
            throw StoreException.of(file, e);
        }
    }

    /**
     * Fixes the state that later reads see, while writes continue. Call it at most once. The
     * write-ahead log grows until this reader is closed. Takes less than a millisecond.
     */
    public void pin() throws StoreException {
        query(open -> {
            SqliteConnections.beginReading(open);
            return DatabasePosition.read(open); // only a read fixes the moment
        });
    }

    private synchronized <T> T query(Queries<T> queries) throws StoreException {
        try {
            return queries.on(connection);
        } catch (SQLException e) {
            throw StoreException.of(file, e);
        }
    }

    /** The journal that continues the stored state, and the last entry that the state contains. */
    public DatabasePosition position() throws StoreException {
        return query(DatabasePosition::read);
    }

    /**
     * Passes everything but the contents to a loader, and returns what is odd. Throws {@code
     * DAMAGED} for a row without the checksum that it was written with.
     */
    public List<Finding> load(TreeLoader loader) throws StoreException {
        List<Finding> findings = query(open -> new StoreLoader(open, loader).loadAll());
        for (Finding finding : findings) {
            if (finding.severity() == Finding.Severity.DAMAGE) {
                throw StoreException.damaged(file, finding.text(), null);
            }
        }
        return findings;
    }

    /**
     * Loads the tree of a database that was opened with {@link #openEdited}, with the root that it
     * has. Adds a line for each row that is odd; those that break the rules of a tree are left out.
     */
    public Tree loadEdited(List<String> leftOut) throws StoreException {
        TreeLoader loader = new TreeLoader();
        query(open -> new StoreLoader(open, loader).loadEdited())
                .forEach(finding -> leftOut.add(finding.text()));
        Tree tree = loader.load(this, new LockTable(() -> 0), Tree.CACHE_BYTES_DEFAULT);
        leftOut.addAll(loader.warnings());
        return tree;
    }

    /** All rows as they are, also those that form no tree. Throws if one has an unknown type. */
    public List<Attributes> rows() throws StoreException {
        TreeLoader loader = new TreeLoader();
        List<Finding> odd = query(open -> new StoreLoader(open, loader).loadTree());
        if (!odd.isEmpty()) {
            throw StoreException.damaged(file, odd.get(0).text(), null);
        }
        return loader.added();
    }

    /** Whether a content is stored as text, as only a manual edit leaves it. */
    public boolean hasText() throws StoreException {
        return query(DatabaseOrigin::hasText);
    }

    /** Index of an entry up to which a checkpoint is known to be complete; 0 if none is. */
    public long checkpointedIndex() throws StoreException {
        return query(DatabasePosition::checkpointedIndex);
    }

    /**
     * The content of a file as last flushed; empty when it has none. Throws an {@link
     * UncheckedIOException} if it cannot be read, or is not what was written.
     */
    @Override
    public byte[] read(long inode) {
        try {
            return query(open -> {
                selectContent.setLong(1, inode);
                try (ResultSet rows = selectContent.executeQuery()) {
                    return rows.next() ? checked(inode, rows) : EMPTY;
                }
            });
        } catch (StoreException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * The content of a file if its checksum shows that we stored it with these attributes. Empty if
     * it is of another version, edited or unreadable.
     */
    public synchronized Optional<byte[]> readIfStoredWith(Attributes node) {
        try {
            selectContent.setLong(1, node.inode());
            try (ResultSet rows = selectContent.executeQuery()) {
                byte[] content = rows.next() ? rows.getBytes(1) : null;
                boolean isIntact =
                        content != null
                                && content.length == node.size()
                                && sum.of(RowWriter.row(node), content) == rows.getLong(2);
                return isIntact ? Optional.of(content) : Optional.empty();
            }
        } catch (SQLException damaged) {
            return Optional.empty();
        }
    }

    private byte[] checked(long inode, ResultSet rows) throws SQLException, StoreException {
        byte[] stored = rows.getBytes(1);
        byte[] content = stored == null ? EMPTY : stored;
        if (!isEdited && sum.content(content) != RowSum.contentOf(rows.getLong(2))) {
            throw StoreException.damaged(
                    file, "the content of inode " + inode + " has a wrong checksum", null);
        }
        return content;
    }

    /**
     * Copies the open database to a new file of mode 0600, even if its path leads to another one.
     */
    public void copyTo(Path target) throws StoreException {
        DatabaseFiles.createPrivate(target);
        query(open -> {
            SqliteConnections.copy(open, target);
            return target;
        });
    }

    @Override
    public synchronized void close() throws StoreException {
        try {
            connection.close();
        } catch (SQLException e) {
            throw StoreException.of(file, e);
        }
    }
}
