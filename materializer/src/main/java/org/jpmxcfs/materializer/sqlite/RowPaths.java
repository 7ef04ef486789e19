package org.jpmxcfs.materializer.sqlite;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.tree.NodeType;
import org.jpmxcfs.materializer.tree.TreeLoader;

/**
 * Gives each row of a database a valid path, whether or not the rows form a tree. Several rows may
 * get the same path. A row with an invalid name, without a parent directory, or at the start of a
 * cycle gets a path in {@link SkippedFile#LOST}. Owned by one thread.
 */
final class RowPaths {
    private static final int SPARE_NAME_BYTES_MAX = 200;

    private final Map<Long, StoredRow> rows = new LinkedHashMap<>(); // without the root
    private final Set<Long> parents = new HashSet<>();
    private final Map<Long, String> paths = new HashMap<>();

    RowPaths(Connection connection) throws SQLException {
        Schema.forEachRow(
                connection,
                StoredRow.SELECT_ALL,
                result -> {
                    StoredRow row = StoredRow.of(result);
                    if (row.inode() != 0) {
                        rows.put(row.inode(), row);
                        parents.add(row.parent());
                    }
                });
    }

    /** All rows but the root's, by ascending inode. */
    Collection<StoredRow> rows() {
        return rows.values();
    }

    /** The rows that are files or hold data, the newest first. */
    List<StoredRow> files() {
        return rows().stream()
                .filter(row -> !isDirectory(row) || row.size() > 0)
                .sorted(
                        Comparator.comparingLong(StoredRow::version)
                                .thenComparingLong(StoredRow::inode)
                                .reversed())
                .toList();
    }

    /** A row of an unknown type counts as a directory if it has children. */
    boolean isDirectory(StoredRow row) {
        NodeType type = NodeType.ofCode(row.type());
        return type == null ? parents.contains(row.inode()) : type == NodeType.DIRECTORY;
    }

    /** The file that a row holds. The data of a directory has no place of its own in a tree. */
    SkippedFile fileOf(StoredRow row) {
        String path = pathOf(row);
        String label =
                path.startsWith(SkippedFile.LOST) || isDirectory(row)
                        ? "%s (inode %s)".formatted(nameOf(row), Long.toUnsignedString(row.inode()))
                        : path;
        String spare = spareOf(row) + (isDirectory(row) ? ".data" : "");
        return new SkippedFile(row.inode(), label, isDirectory(row) ? spare : path, spare);
    }

    String pathOf(StoredRow row) {
        Deque<StoredRow> below = new ArrayDeque<>();
        Set<Long> visited = new HashSet<>();
        StoredRow at = row;
        while (!paths.containsKey(at.inode())) {
            StoredRow parent = rows.get(at.parent());
            boolean hasParent = at.parent() == 0 || (parent != null && isDirectory(parent));
            if (!hasParent || !TreeLoader.isLegal(nameOf(at)) || !visited.add(at.inode())) {
                paths.put(at.inode(), spareOf(at));
            } else if (at.parent() == 0) {
                paths.put(at.inode(), nameOf(at));
            } else {
                below.push(at);
                at = parent;
            }
        }
        for (StoredRow child : below) {
            paths.putIfAbsent(child.inode(), paths.get(child.parent()) + "/" + nameOf(child));
        }
        return paths.get(row.inode());
    }

    private static String spareOf(StoredRow row) {
        String name = nameOf(row).replace('/', '_').replace('\0', '_');
        return "%s/%s-%s"
                .formatted(
                        SkippedFile.LOST,
                        Long.toUnsignedString(row.inode()),
                        name.substring(0, Math.min(name.length(), SPARE_NAME_BYTES_MAX)));
    }

    static String nameOf(StoredRow row) {
        return Names.ofBytes(row.name());
    }
}
