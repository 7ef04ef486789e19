package org.jpmxcfs.materializer.sqlite;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.sqlite.StoreException.Reason;
import org.jpmxcfs.materializer.tree.NodeType;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Rewrites the rows of a database that is not in use, so that all of them form a tree which pmxcfs
 * accepts. Directories of one path are merged. Of several files with one path or guest id, the
 * newest stays, and the others move to {@link SkippedFile#LOST}. No content is deleted.
 *
 * <p>The repair works on a copy, which replaces the database at one instant. Owned by one thread.
 */
public final class RowRepair implements AutoCloseable {
    private static final String MOVE =
            "UPDATE tree SET parent = ?, name = CAST(? AS TEXT), type = ? WHERE inode = ?";
    private static final String CLEAR = "UPDATE tree SET data = NULL WHERE inode = ?";
    private static final String DELETE = "DELETE FROM tree WHERE inode = ?";
    private static final String COPY =
            "INSERT INTO tree SELECT ?1, ?2, ?1, writer, mtime, ?3, CAST(?4 AS TEXT),"
                    + " substr(CAST(data AS BLOB), ?5, ?6) FROM tree WHERE inode = ?7";
    private static final String SET_ROOT = "UPDATE tree SET version = ?, name = ? WHERE inode = 0";

    private final Path database;
    private final Path copy;
    private final Map<String, Long> directories = new HashMap<>(Map.of("", 0L));
    private final Set<String> files = new HashSet<>();
    private final Set<Long> guests = new HashSet<>();
    private final List<Move> moves = new ArrayList<>();
    private Connection connection; // to the copy, during prepare
    private long version; // of the tree; a new row takes the next one as its inode

    /** A file or directory that gets another place; both strings have the form of {@link Names}. */
    public record Move(String from, String to) {}

    /** A repair that has done nothing yet. */
    public RowRepair(Path database) {
        this.database = database;
        this.copy = DatabaseFiles.beside(database, ".repairing");
    }

    /** Repairs the copy, and returns what differs; empty if the database needs no repair. */
    public List<Move> prepare() throws StoreException {
        switch (DatabaseOrigin.of(database).kind()) {
            case PMXCFS, OURS, EDITED -> Backups.exportTo(database, copy);
            case MISSING, UNREADABLE, FOREIGN, NEWER, BAD_ROWS ->
                    throw new StoreException(
                            Reason.DAMAGED,
                            database
                                    + " is damaged, or is no database that this version can repair; see 'jpmxcfs db check'");
        }
        SqliteConnections.change(copy, this::repair);
        return List.copyOf(moves);
    }

    /** Puts the copy in place. Returns the dated name under which the original stays. */
    public Path commit(Instant now) throws StoreException {
        return Backups.exchange(copy, database, now).orElseThrow();
    }

    private void repair(Connection open) throws SQLException {
        connection = open;
        SqliteConnections.begin(open);
        RowPaths paths = new RowPaths(open);
        Set<Long> hidden =
                new HiddenRows(copy, open, true)
                        .files().stream().map(SkippedFile::inode).collect(Collectors.toSet());
        version = Schema.number(open, "SELECT max(max(inode), max(version)) FROM tree");
        List<StoredRow> directoryRows = paths.rows().stream().filter(paths::isDirectory).toList();
        directoryRows.forEach(row -> directories.putIfAbsent(paths.pathOf(row), row.inode()));
        for (StoredRow row : paths.files()) {
            placeFile(row, paths, hidden.contains(row.inode()));
        }
        for (StoredRow row : directoryRows) { // after the files, which may copy its data
            placeDirectory(row, paths);
        }
        SqliteConnections.execute(open, SET_ROOT, version, Schema.ROOT_NAME);
        SqliteConnections.commit(open);
    }

    private void placeFile(StoredRow row, RowPaths paths, boolean isHidden) throws SQLException {
        SkippedFile file = paths.fileOf(row);
        if (paths.isDirectory(row) || row.size() > Limits.FILE_BYTES_MAX) {
            List<String> pieces =
                    row.size() > Limits.FILE_BYTES_MAX
                            ? file.pieces(row.size())
                            : List.of(file.spare());
            for (int i = 0; i < pieces.size(); i++) {
                String path = take(pieces.get(i));
                insert(path, NodeType.FILE, row.inode(), i);
                moves.add(new Move(file.label(), path));
            }
            SqliteConnections.execute(
                    connection, paths.isDirectory(row) ? CLEAR : DELETE, row.inode());
            return;
        }
        GuestPath guest = GuestPath.parse(file.path());
        boolean isFree = isFree(file.path()) && (guest == null || guests.add(guest.id()));
        String path = take(isFree ? file.path() : file.spare());
        move(row, path, NodeType.FILE);
        if (isHidden || !isFree) {
            moves.add(new Move(file.label(), path));
        }
    }

    private void placeDirectory(StoredRow row, RowPaths paths) throws SQLException {
        String path = paths.pathOf(row);
        boolean isMerged = directories.get(path) != row.inode();
        if (isMerged) {
            SqliteConnections.execute(connection, DELETE, row.inode());
        }
        if (isMerged || move(row, path, NodeType.DIRECTORY)) {
            String label =
                    "%s/ (inode %s)"
                            .formatted(RowPaths.nameOf(row), Long.toUnsignedString(row.inode()));
            moves.add(new Move(label, path + "/"));
        }
    }

    /** pmxcfs refuses a file in the place of a directory of guests. */
    private boolean isFree(String path) {
        return !directories.containsKey(path)
                && !files.contains(path)
                && !(SkippedFile.LOST + "/").startsWith(path + "/")
                && GuestPath.parse(path + "/100.conf") == null;
    }

    private String take(String wanted) {
        String path = wanted;
        while (!isFree(path)) {
            path += "+";
        }
        files.add(path);
        return path;
    }

    /** Returns whether the row has changed. */
    private boolean move(StoredRow row, String path, NodeType type) throws SQLException {
        long parent = parentOf(path);
        if (parent == row.parent()
                && nameOf(path).equals(RowPaths.nameOf(row))
                && type.code() == row.type()) {
            return false;
        }
        SqliteConnections.execute(
                connection, MOVE, parent, Names.toBytes(nameOf(path)), type.code(), row.inode());
        return true;
    }

    /** Adds a row with the time and one piece of the data of another row; returns its inode. */
    private long insert(String path, NodeType type, long source, int piece) throws SQLException {
        long parent = parentOf(path);
        version++;
        SqliteConnections.execute(
                connection,
                COPY,
                version,
                parent,
                type.code(),
                Names.toBytes(nameOf(path)),
                1 + (long) piece * Limits.FILE_BYTES_MAX,
                type == NodeType.FILE ? Limits.FILE_BYTES_MAX : 0,
                source);
        return version;
    }

    /** Creates the directory for lost files when the first one needs it. */
    private long parentOf(String path) throws SQLException {
        String parent = path.substring(0, Math.max(path.lastIndexOf('/'), 0));
        if (!directories.containsKey(parent)) {
            directories.put(parent, insert(parent, NodeType.DIRECTORY, 0, 0));
        }
        return directories.get(parent);
    }

    private static String nameOf(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** Deletes the copy, unless it was committed. */
    @Override
    public void close() throws StoreException {
        DatabaseFiles.delete(copy);
    }
}
