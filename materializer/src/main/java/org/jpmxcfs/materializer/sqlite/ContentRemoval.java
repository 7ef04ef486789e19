package org.jpmxcfs.materializer.sqlite;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.materializer.views.LogLine;

/** Removes contents of files and texts of log lines from the state that a journal begins with. */
public final class ContentRemoval {
    private static final String SUFFIX = ".removing";

    private ContentRemoval() {}

    /**
     * Replaces the contents of these versions of files by {@link RemovedContent}. The base, which
     * may be missing, is replaced in one step, and only if it has one of them, or if {@code edit}
     * changes a line of its cluster log.
     */
    public static boolean run(Path base, Map<Long, Set<Long>> versions, UnaryOperator<LogLine> edit)
            throws StoreException {
        if (!base.toFile().exists()) {
            return false;
        }
        Map<Long, Integer> sizes =
                SqliteConnections.read(base, connection -> find(connection, versions));
        List<LogLine> lines =
                SqliteConnections.read(base, connection -> StoredLog.after(-1, connection)).stream()
                        .filter(line -> !edit.apply(line).equals(line))
                        .map(edit)
                        .toList();
        if (sizes.isEmpty() && lines.isEmpty()) {
            return false;
        }
        Path copy = DatabaseFiles.beside(base, SUFFIX);
        DatabaseFiles.delete(copy);
        try {
            Backups.copyWhole(base, copy);
            SqliteConnections.change(copy, connection -> remove(connection, sizes, lines));
            Backups.copyWhole(copy, base); // leaves out what was deleted
        } finally {
            DatabaseFiles.delete(copy);
        }
        return true;
    }

    /** Sizes of the contents that are to be removed and still there, by inode. */
    private static Map<Long, Integer> find(Connection connection, Map<Long, Set<Long>> versions)
            throws SQLException {
        Map<Long, Integer> sizes = new TreeMap<>();
        try (PreparedStatement query =
                connection.prepareStatement("SELECT version, data FROM tree WHERE inode = ?")) {
            for (Map.Entry<Long, Set<Long>> file : versions.entrySet()) {
                query.setLong(1, file.getKey());
                try (ResultSet row = query.executeQuery()) {
                    if (row.next() && file.getValue().contains(row.getLong(1))) {
                        byte[] data = row.getBytes(2);
                        if (data != null && data.length > 0 && !RemovedContent.isAll(data)) {
                            sizes.put(file.getKey(), data.length);
                        }
                    }
                }
            }
        }
        return sizes;
    }

    private static void remove(Connection connection, Map<Long, Integer> sizes, List<LogLine> lines)
            throws SQLException {
        RowSum sums = new RowSum();
        SqliteConnections.begin(connection);
        for (Map.Entry<Long, Integer> file : sizes.entrySet()) {
            byte[] data = RemovedContent.ofSize(file.getValue());
            SqliteConnections.execute(
                    connection, "UPDATE tree SET data = ? WHERE inode = ?", data, file.getKey());
            SqliteConnections.execute(
                    connection,
                    "UPDATE jpmxcfs_sums SET sum = (sum & ~4294967295) | ? WHERE inode = ?",
                    sums.content(data),
                    file.getKey());
        }
        for (LogLine line : lines) {
            SqliteConnections.execute(
                    connection,
                    "UPDATE jpmxcfs_log SET text = ? WHERE uid = ?",
                    Names.toBytes(line.text()),
                    line.uid());
        }
        SqliteConnections.commit(connection);
    }
}
