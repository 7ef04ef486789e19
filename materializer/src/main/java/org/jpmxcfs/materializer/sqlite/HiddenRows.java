package org.jpmxcfs.materializer.sqlite;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Changes;
import org.jpmxcfs.materializer.tree.Content;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeLoader;

/**
 * The rows of a database that a {@link TreeLoader} leaves out of the tree, and the files among
 * them.
 *
 * <p>Such rows must not stay in a database that is written. Otherwise the removal of the row that
 * hides them would put them into the tree at the next load, without an entry of the journal.
 */
public final class HiddenRows {
    private final Path database;
    private final Attributes root;
    private final List<Long> inodes = new ArrayList<>();
    private final List<Changes.Row> directoriesWithData = new ArrayList<>();
    private final List<SkippedFile> files = new ArrayList<>();

    /** Reads a database, which may be in use by this program. */
    public static HiddenRows of(Path database) throws StoreException {
        return SqliteConnections.read(database, open -> new HiddenRows(database, open, false));
    }

    /** As {@link #of}, for a tree that goes into a journal, which takes no oversized file. */
    public static HiddenRows ofEdited(Path database) throws StoreException {
        return SqliteConnections.read(database, open -> new HiddenRows(database, open, true));
    }

    HiddenRows(Path database, Connection connection, boolean isEdited) throws SQLException {
        this.database = database;
        TreeLoader loader = new TreeLoader();
        StoreLoader stored = new StoreLoader(connection, loader);
        if (isEdited) {
            stored.loadEdited();
        } else {
            stored.loadTree();
        }
        Tree tree = loader.load(_ -> new byte[0], new LockTable(() -> 0), 0);
        root = tree.root();
        if (!loader.isComplete()) {
            collect(new RowPaths(connection), tree);
        }
    }

    private void collect(RowPaths paths, Tree tree) {
        paths.rows().stream()
                .map(StoredRow::inode)
                .filter(inode -> tree.get(inode) == null)
                .forEach(inodes::add);
        for (StoredRow row : paths.files()) {
            Attributes served = tree.get(row.inode());
            if (served == null) {
                SkippedFile file = paths.fileOf(row);
                // The file that has replaced it may be deleted later, which must not revive it.
                boolean isReplaced = tree.find(file.path()) != null;
                files.add(isReplaced ? file.atSpare() : file);
            } else if (served.isDirectory()) {
                files.add(paths.fileOf(row));
                directoriesWithData.add(new Changes.Row(served, Content.of(new byte[0])));
            }
        }
    }

    Path database() {
        return database;
    }

    /** The newest first; empty if only directories are hidden. */
    public List<SkippedFile> files() {
        return List.copyOf(files);
    }

    /** Whether rows are hidden, and a later tree has none of them. */
    public boolean areAbsentFrom(Tree later) {
        return !(inodes.isEmpty() && files.isEmpty())
                && inodes.stream().allMatch(inode -> later.get(inode) == null);
    }

    /** The root is stored too, because a hidden row may have raised the version of the tree. */
    Changes removalAt(DatabasePosition position) {
        return new Changes(
                root,
                position.appliedIndex(),
                position.checksum(),
                directoriesWithData,
                inodes,
                List.of(),
                0,
                List.of(),
                0);
    }
}
