package org.jpmxcfs.materializer.sqlite;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Iterator;
import java.util.zip.GZIPInputStream;
import org.jpmxcfs.materializer.sqlite.StoreException.Reason;

/**
 * Restores a database from a compressed dump by the program {@code sqlite3}, such as {@code pvecm
 * add} makes of {@code config.db} before it deletes it.
 */
public final class SqlDump {
    private static final String ROW = "INSERT INTO tree VALUES(";

    private SqlDump() {}

    /**
     * Writes the table of pmxcfs from a {@code .sql.gz} to a new database; runs nothing else of it.
     */
    public static void restore(Path dump, Path target) throws StoreException {
        DatabaseFiles.createPrivate(target);
        try (InputStream file = Files.newInputStream(dump);
                Reader sql = new InputStreamReader(new GZIPInputStream(file), UTF_8)) {
            Iterator<String> lines = new BufferedReader(sql).lines().iterator();
            SqliteConnections.change(target, connection -> restore(dump, lines, connection));
        } catch (UncheckedIOException e) {
            throw StoreException.of(dump, e.getCause());
        } catch (IOException e) {
            throw StoreException.of(dump, e);
        }
    }

    // The program writes each row on one line.
    private static void restore(Path dump, Iterator<String> lines, Connection connection)
            throws SQLException, StoreException {
        SqliteConnections.begin(connection);
        SqliteConnections.execute(connection, Schema.TREE);
        boolean hasRows = false;
        String line = "";
        while (lines.hasNext()) {
            line = lines.next();
            if (line.startsWith(ROW) && line.endsWith(");")) {
                SqliteConnections.execute(connection, line);
                hasRows = true;
            }
        }
        if (!hasRows) {
            throw new StoreException(Reason.FOREIGN, dump + " is not an SQL dump of a config.db");
        }
        if (!line.equals("COMMIT;")) {
            throw new StoreException(Reason.DAMAGED, dump + " is incomplete; use an older dump");
        }
        SqliteConnections.commit(connection);
    }
}
