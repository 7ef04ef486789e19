package org.jpmxcfs.materializer.sqlite;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.NodeType;
import org.jpmxcfs.materializer.tree.RequestLedger;
import org.jpmxcfs.materializer.tree.TreeLoader;

/** Passes everything in a database except the contents to a loader. */
final class StoreLoader {
    private final Connection connection;
    private final TreeLoader loader;
    private final RowSum sum = new RowSum();
    private final List<Finding> findings = new ArrayList<>();
    private boolean leavesOutTooLarge;

    StoreLoader(Connection connection, TreeLoader loader) {
        this.connection = connection;
        this.loader = loader;
    }

    /** Reads all tables. Returns what is odd in them. */
    List<Finding> loadAll() throws SQLException {
        DatabasePosition state = DatabasePosition.read(connection);
        loader.applied(state.appliedIndex(), state.checksum());
        loadRows(StoredRow.SELECT_ALL_WITH_SUM, true);
        StoredLog.after(-1, connection).forEach(loader::logLine);
        Schema.forEachRow(
                connection,
                "SELECT origin, replies FROM jpmxcfs_requests ORDER BY origin",
                row ->
                        loader.ledger(
                                new RequestLedger.Row(
                                        (int) row.getLong(1), Schema.requiredBytes(row, 2))));
        return findings;
    }

    /** Reads only the table of pmxcfs, without files that no entry of the journal could hold. */
    List<Finding> loadEdited() throws SQLException {
        leavesOutTooLarge = true;
        return loadTree();
    }

    /** Reads only the table of pmxcfs. */
    List<Finding> loadTree() throws SQLException {
        loadRows(StoredRow.SELECT_ALL, false);
        return findings;
    }

    private void loadRows(String query, boolean summed) throws SQLException {
        Schema.forEachRow(
                connection,
                query,
                rows -> {
                    StoredRow row = StoredRow.of(rows);
                    if (summed && sum.attributes(row) != RowSum.attributesOf(rows.getLong(9))) {
                        findings.add(Finding.damage(row.label() + " has a wrong checksum"));
                    }
                    load(row);
                });
    }

    private void load(StoredRow row) {
        String name = Names.ofBytes(row.name());
        if (row.inode() == 0) {
            loader.root(row.version(), (int) row.writer(), row.mtime() & Limits.U32_MAX);
            return;
        }
        NodeType type = NodeType.ofCode(row.type());
        if (type == null) {
            findings.add(Finding.warning(row.label() + " has the unknown type " + row.type()));
            loader.skipRow();
            return;
        }
        if (leavesOutTooLarge && type == NodeType.FILE && row.size() > Limits.FILE_BYTES_MAX) {
            findings.add(
                    Finding.warning(
                            "%s has %s bytes, more than the maximum file size: skipped"
                                    .formatted(row.label(), row.size())));
            loader.skipRow();
            return;
        }
        if (type == NodeType.DIRECTORY && row.size() > 0) {
            findings.add(Finding.warning(row.label() + " is a directory with data"));
            loader.skipRow();
        }
        loader.row(
                new Attributes(
                        row.inode(),
                        row.parent(),
                        row.version(),
                        (int) row.writer(),
                        row.mtime() & Limits.U32_MAX,
                        type,
                        name,
                        type == NodeType.DIRECTORY ? 0 : row.size()));
    }
}
