package org.jpmxcfs.materializer.sqlite;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.zip.GZIPOutputStream;
import org.jpmxcfs.materializer.tree.Tree;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SqlDumpTest {
    /** As {@code sqlite3 config.db .dump} prints it. */
    private static final String DUMP =
            """
            PRAGMA foreign_keys=OFF;
            BEGIN TRANSACTION;
            CREATE TABLE tree (  inode INTEGER PRIMARY KEY NOT NULL,  parent INTEGER NOT NULL CHECK(typeof(parent)=='integer'),  version INTEGER NOT NULL CHECK(typeof(version)=='integer'),  writer INTEGER NOT NULL CHECK(typeof(writer)=='integer'),  mtime INTEGER NOT NULL CHECK(typeof(mtime)=='integer'),  type INTEGER NOT NULL CHECK(typeof(type)=='integer'),  name TEXT NOT NULL,  data BLOB);
            INSERT INTO tree VALUES(0,0,9,0,1766300000,8,'__version__',NULL);
            INSERT INTO tree VALUES(3,0,4,1,1766300000,4,'it''s; a name',NULL);
            INSERT INTO tree VALUES(5,3,9,1,1766300000,8,'file',X'00ff3b0a27');
            CREATE TABLE other (id INTEGER);
            INSERT INTO other VALUES(1);
            COMMIT;
            """;

    @TempDir private Path directory;

    @Test
    void shouldRestoreTheTree() throws IOException {
        // given
        Path database = directory.resolve("config.db");

        // when
        SqlDump.restore(dump(DUMP), database);

        // then
        try (DatabaseReader reader = DatabaseReader.openEdited(database)) {
            Tree tree = reader.loadEdited(new ArrayList<>());
            assertEquals(9, tree.version());
            assertEquals(3, tree.nodeCount());
            assertArrayEquals(
                    new byte[] {0, (byte) 0xff, ';', '\n', '\''},
                    tree.content(tree.find("it's; a name/file").inode()).toBytes());
        }
    }

    @Test
    void shouldRefuseWhatIsNoWholeDump() throws IOException {
        assertRefused("is incomplete", dump(DUMP.substring(0, DUMP.indexOf("ff3b"))));
        assertRefused("not an SQL dump of a config.db", dump("CREATE TABLE x (y);\n"));
        assertRefused("plain.sql.gz", Files.writeString(directory.resolve("plain.sql.gz"), DUMP));
    }

    private void assertRefused(String part, Path dump) {
        StoreException refused =
                assertThrows(
                        StoreException.class,
                        () -> SqlDump.restore(dump, directory.resolve("refused.db")));
        assertTrue(refused.getMessage().contains(part), refused.getMessage());
    }

    private Path dump(String text) throws IOException {
        Path file = Files.createTempFile(directory, "config-", ".sql.gz");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
        return file;
    }
}
