package org.jpmxcfs.materializer.sqlite;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.sqlite.StoreException.Reason;
import org.jpmxcfs.materializer.views.LogLine;

/** Reads the cluster log from a database that a daemon may be using. */
public final class StoredLog {
    private static final String SELECT =
            "SELECT uid, entry_index, time, priority, pid, node, user, tag, text FROM jpmxcfs_log"
                    + " WHERE uid > %d ORDER BY uid";

    private StoredLog() {}

    /** All lines with numbers above {@code uid}, oldest first. */
    public static List<LogLine> after(long uid, Path database) throws StoreException {
        return SqliteConnections.read(
                database,
                connection -> {
                    if (Schema.kind(connection) != Schema.Kind.OURS) {
                        throw new StoreException(
                                Reason.FOREIGN,
                                database + " holds no cluster log: jpmxcfs has not run on it yet");
                    }
                    return after(uid, connection);
                });
    }

    static List<LogLine> after(long uid, Connection connection) throws SQLException {
        List<LogLine> lines = new ArrayList<>();
        Schema.forEachRow(
                connection,
                SELECT.formatted(uid),
                row ->
                        lines.add(
                                new LogLine(
                                        row.getLong(1),
                                        row.getLong(2),
                                        row.getLong(3),
                                        row.getInt(4),
                                        row.getInt(5),
                                        text(row, 6),
                                        text(row, 7),
                                        text(row, 8),
                                        text(row, 9))));
        return lines;
    }

    private static String text(ResultSet row, int column) throws SQLException {
        return Names.ofBytes(Schema.requiredBytes(row, column));
    }
}
