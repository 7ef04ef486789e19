package org.jpmxcfs.materializer.sqlite;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.Sha256;

/**
 * The hidden files of a database, kept in a data directory until a repair puts them into the tree.
 * No rebuild or snapshot touches this copy. Its name follows from the files, so that each database
 * with the same hidden rows leads to the same copy.
 */
public record HiddenFilesCopy(Path file) {
    private static final String PREFIX = "hidden-files-";
    private static final String SUFFIX = ".db";
    private static final String REPAIRED = ".repaired";
    private static final int NAME_BYTES = 6;

    private static final String CREATE =
            "CREATE TABLE files (inode INTEGER NOT NULL UNIQUE, label TEXT NOT NULL,"
                    + " path TEXT NOT NULL, spare TEXT NOT NULL, data BLOB)";
    private static final String INSERT =
            "INSERT INTO main.files SELECT inode, CAST(? AS TEXT), CAST(? AS TEXT),"
                    + " CAST(? AS TEXT), CAST(data AS BLOB) FROM source.tree WHERE inode = ?";
    private static final String SELECT =
            "SELECT inode, CAST(label AS BLOB), CAST(path AS BLOB), CAST(spare AS BLOB)"
                    + " FROM files ORDER BY rowid";

    /** The copies in a directory that await a repair. */
    public static List<HiddenFilesCopy> in(Path directory) throws IOException {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(directory, PREFIX + "*" + SUFFIX)) {
            files.forEach(found::add);
        }
        return found.stream().sorted().map(HiddenFilesCopy::new).toList();
    }

    /** Whether a file is such a copy, before or after its repair. */
    public static boolean isOne(Path file) {
        return file.getFileName().toString().startsWith(PREFIX);
    }

    /** Writes the copy, unless it exists or no file is hidden. It is durable when this returns. */
    public static void keep(HiddenRows rows, Path directory) throws StoreException {
        if (rows.files().isEmpty()) {
            return;
        }
        Path file = nameOf(rows, directory);
        if (Files.exists(file)) {
            return;
        }
        Path unfinished = DatabaseFiles.beside(file, ".part");
        try {
            DatabaseFiles.createPrivate(unfinished);
            SqliteConnections.change(unfinished, connection -> write(rows, connection));
            DatabaseFiles.replace(unfinished, file);
        } finally {
            DatabaseFiles.delete(unfinished);
        }
    }

    private static Path nameOf(HiddenRows rows, Path directory) throws StoreException {
        MessageDigest digest = Sha256.begin();
        SqliteConnections.read(
                rows.database(),
                connection -> {
                    for (SkippedFile hidden : rows.files()) {
                        digest.update(Names.toBytes(hidden.spare() + "\0"));
                        digest.update(Sha256.of(content(connection, "tree", hidden)));
                    }
                    return digest;
                });
        String hash = HexFormat.of().formatHex(digest.digest(), 0, NAME_BYTES);
        return directory.resolve(PREFIX + hash + SUFFIX);
    }

    private static void write(HiddenRows rows, Connection connection) throws SQLException {
        SqliteConnections.execute(
                connection,
                "ATTACH DATABASE ? AS source",
                SqliteConnections.uriToRead(rows.database()));
        SqliteConnections.beginReading(connection);
        SqliteConnections.execute(connection, CREATE);
        for (SkippedFile hidden : rows.files()) {
            SqliteConnections.execute(
                    connection,
                    INSERT,
                    Names.toBytes(hidden.label()),
                    Names.toBytes(hidden.path()),
                    Names.toBytes(hidden.spare()),
                    hidden.inode());
        }
        SqliteConnections.commit(connection);
    }

    /** The newest first. */
    public List<SkippedFile> files() throws StoreException {
        return SqliteConnections.read(
                file,
                connection -> {
                    List<SkippedFile> files = new ArrayList<>();
                    Schema.forEachRow(
                            connection,
                            SELECT,
                            row ->
                                    files.add(
                                            new SkippedFile(
                                                    row.getLong(1),
                                                    Names.ofBytes(Schema.requiredBytes(row, 2)),
                                                    Names.ofBytes(Schema.requiredBytes(row, 3)),
                                                    Names.ofBytes(Schema.requiredBytes(row, 4)))));
                    return files;
                });
    }

    public byte[] content(SkippedFile hidden) throws StoreException {
        return SqliteConnections.read(file, connection -> content(connection, "files", hidden));
    }

    private static byte[] content(Connection connection, String table, SkippedFile hidden)
            throws SQLException {
        try (PreparedStatement select =
                connection.prepareStatement("SELECT data FROM " + table + " WHERE inode = ?")) {
            select.setLong(1, hidden.inode());
            try (ResultSet row = select.executeQuery()) {
                byte[] content = row.next() ? row.getBytes(1) : null;
                return content == null ? new byte[0] : content;
            }
        }
    }

    /** Records that the tree has the files. Returns the name under which the copy stays. */
    public Path markRepaired() throws IOException {
        Path kept = DatabaseFiles.beside(file, REPAIRED);
        DurableFiles.move(file, kept);
        return kept;
    }
}
