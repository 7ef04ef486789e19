package org.jpmxcfs.materializer.sqlite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** Stands in for pmxcfs: writes the same rows to a database, by the same transactions. */
public final class PeerDatabase implements AutoCloseable {
    private static final int FILE = 8;
    private static final int DIRECTORY = 4;

    /** A file that this has made. */
    public record Known(long inode, String name, byte[] data) {}

    /** What a transaction does: it changes a row, removes one, or both. */
    public record Change(long version, Known changed, long removed) {}

    private final List<Known> files = new ArrayList<>();
    private final Connection connection;
    private final Path file;
    private final int writer;
    private long version;
    private long seconds = System.currentTimeMillis() / 1000;

    /** Opens or makes a database, as the node with this id. */
    public PeerDatabase(Path file, int writer) throws SQLException {
        this.file = file;
        this.writer = writer;
        connection = DriverManager.getConnection("jdbc:sqlite:" + file);
        execute("PRAGMA journal_mode=WAL");
        execute("PRAGMA synchronous=NORMAL");
        execute(Schema.TREE.replace("CREATE TABLE", "CREATE TABLE IF NOT EXISTS"));
        version = Schema.number(connection, "SELECT max(version) FROM tree");
        if (version == 0) {
            change(0, 0);
        }
    }

    /** Does what sqlite3 does at its end beside a pmxcfs in the background: deletes the log. */
    public void loseLog() throws SQLException, IOException {
        execute("PRAGMA wal_checkpoint");
        Files.delete(DatabaseFiles.beside(file, "-shm"));
        Files.delete(DatabaseFiles.beside(file, "-wal"));
    }

    /** Runs statements on a database that is not in use, as an administrator does. */
    public static void edit(Path file, String... statements) throws SQLException {
        try (Connection editor = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = editor.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /** The clock of its node from now on. */
    public void setTime(long secondsSince1970) {
        seconds = secondsSince1970;
    }

    public long makeDirectory(long parent, String name) throws SQLException {
        return add(parent, DIRECTORY, name);
    }

    public long create(long parent, String name) throws SQLException {
        return add(parent, FILE, name);
    }

    private long add(long parent, int type, String name) throws SQLException {
        long inode = version + 1;
        execute("BEGIN");
        put(inode, parent, inode, type, name, null);
        step();
        return inode;
    }

    public void write(long inode, long parent, String name, byte[] data) throws SQLException {
        execute("BEGIN");
        put(inode, parent, version + 1, FILE, name, data);
        step();
    }

    /** Gives a file another place, and removes the one that was there; 0 for none. */
    public void rename(long inode, long parent, String name, byte[] data, long removed)
            throws SQLException {
        execute("BEGIN");
        remove(removed);
        put(inode, parent, version + 1, FILE, name, data);
        step();
    }

    public void delete(long inode) throws SQLException {
        change(inode, version);
    }

    /** Replaces the tree's version, as a synchronisation with other nodes does. */
    public void jump(long to, long removed) throws SQLException {
        change(removed, to - 1);
    }

    private void change(long removed, long from) throws SQLException {
        execute("BEGIN");
        remove(removed);
        version = from;
        step();
    }

    private void remove(long inode) throws SQLException {
        if (inode != 0) {
            execute("DELETE FROM tree WHERE inode = " + inode);
        }
    }

    private void step() throws SQLException {
        version++;
        put(0, 0, version, FILE, Schema.ROOT_NAME, null);
        execute("COMMIT");
    }

    private void put(long inode, long parent, long at, int type, String name, byte[] data)
            throws SQLException {
        try (PreparedStatement row =
                connection.prepareStatement("REPLACE INTO tree VALUES (?, ?, ?, ?, ?, ?, ?, ?)")) {
            row.setLong(1, inode);
            row.setLong(2, parent);
            row.setLong(3, at);
            row.setLong(4, writer);
            row.setLong(5, seconds);
            row.setInt(6, type);
            row.setString(7, name);
            row.setBytes(8, data);
            row.executeUpdate();
        }
    }

    /** Makes, writes, replaces or deletes a file at the root. */
    public Change change(Random random) throws SQLException {
        int kind = files.size() < 10 ? 0 : random.nextInt(files.size() > 300 ? 5 : 4);
        Known known = files.isEmpty() ? null : files.get(random.nextInt(files.size()));
        if (kind == 0) {
            String name = "file" + version;
            Known made = new Known(create(0, name), name, new byte[0]);
            files.add(made);
            return new Change(version, made, 0);
        }
        files.remove(known);
        if (kind <= 2) {
            byte[] data = new byte[random.nextInt(random.nextInt(10) == 0 ? 60_000 : 1_000)];
            if (data.length < known.data.length) {
                data = Arrays.copyOf(known.data, data.length); // it never writes and cuts at once
            } else {
                random.nextBytes(data);
            }
            write(known.inode, 0, known.name, data);
            Known written = new Known(known.inode, known.name, data);
            files.add(written);
            return new Change(version, written, 0);
        }
        if (kind == 3) {
            Known over = files.remove(random.nextInt(files.size()));
            rename(known.inode, 0, over.name, known.data, over.inode);
            Known moved = new Known(known.inode, over.name, known.data);
            files.add(moved);
            return new Change(version, moved, over.inode);
        }
        delete(known.inode);
        return new Change(version, null, known.inode);
    }

    public long version() {
        return version;
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
