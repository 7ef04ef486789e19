package org.jpmxcfs.fuse.cli;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cli.commands.service.NodeSwitch;
import org.jpmxcfs.fuse.cluster.adoption.FormerTree;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.HiddenFiles;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.materializer.history.DatabaseRebuild;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.materializer.sqlite.DatabaseCheck;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.HiddenFilesCopy;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** A database with files that its tree lacks: how each way in treats it, and its repair. */
@Tag("slow")
class DbRepairTest {
    private static final String GUESTS = "nodes/pve1/qemu-server";
    private static final String GUEST = GUESTS + "/100.conf";
    private static final String LOST = "priv/lost+found/";

    /** Each row is inode, parent, type, name and data. */
    private static final String TWICE =
            "(20,3,4,'qemu-server',NULL), (21,20,8,'100.conf','hidden')";

    @TempDir private Path temp;
    private DataDirectory data;

    @BeforeEach
    void makeDatabaseOfPmxcfs() throws Exception {
        data = new DataDirectory(Files.createDirectory(temp.resolve("node")));
        Path empty = temp.resolve("empty.db");
        SqliteStore.open(empty).close();
        Backups.exportTo(empty, data.database());
        insert("(2,0,4,'nodes',NULL), (3,2,4,'pve1',NULL), (10,3,4,'qemu-server',NULL)");
        insert("(11,0,8,'user.cfg','users')");
        StoredNode.sql(data.database(), "UPDATE tree SET version = 11 WHERE inode = 0");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    (20,3,4,'qemu-server',NULL), (21,20,8,'100.conf','x') | nodes/pve1/qemu-server/100.conf
                    (20,2,4,'pve1',NULL), (21,20,4,'lxc',NULL), (22,21,8,'7.conf','x') | nodes/pve1/lxc/7.conf
                    (20,99,8,'key','x')                                   | priv/lost+found/20-key
                    (20,99,4,'lxc',NULL), (21,20,8,'7.conf','x')          | priv/lost+found/20-lxc/7.conf
                    (20,11,8,'below','x')                                 | priv/lost+found/20-below
                    (20,21,4,'a',NULL), (21,20,4,'b',NULL), (22,21,8,'f','x') | priv/lost+found/20-a/b/f
                    (20,20,4,'a',NULL), (22,20,8,'f','x')                 | priv/lost+found/20-a/f
                    (20,0,8,'a/b','x')                                    | priv/lost+found/20-a_b
                    (20,0,8,'','x')                                       | priv/lost+found/20-
                    (20,0,4,'..',NULL), (21,20,8,'f','x')                 | priv/lost+found/20-../f
                    (20,0,10,'link','x')                                  | link
                    (20,0,0,'odd',NULL), (21,20,8,'f','x')                | odd/f
                    (20,0,4,'ha','x')                                     | priv/lost+found/20-ha.data
                    (20,0,8,'nodes','x')                                  | priv/lost+found/20-nodes
                    (5,0,8,'user.cfg','x')                                | priv/lost+found/5-user.cfg
                    """)
    void shouldRefuseEachKindOfHiddenFileUntilItIsRepaired(String rows, String path)
            throws Exception {
        // given
        insert(rows);
        byte[] original = Files.readAllBytes(data.database());
        String refusal = assertThrows(IOException.class, this::files).getMessage();
        assertTrue(refusal.contains("'jpmxcfs db repair --data-dir " + data + "'"), refusal);
        assertEquals(1, db("check").status());
        assertEquals(1, db("repair").status());
        assertArrayEquals(original, Files.readAllBytes(data.database()));

        // when
        JsonNode report = StatusJson.parse(succeeding(db("repair", "--yes", "--json")).out());

        // then
        assertArrayEquals(original, Files.readAllBytes(Path.of(report.at("/kept/0").asString())));
        assertEquals(List.of(), DatabaseCheck.check(data.database()));
        assertTrue(succeeding(db("repair")).out().contains("no file is hidden"));
        assertEquals(Map.of("user.cfg", "users", path, "x"), files());
    }

    @Test
    void shouldKeepTheNewestOfTheGuestsWithOneIdInPlace() throws Exception {
        // given
        insert(TWICE + ", (12,10,8,'100.conf','older'), (13,3,4,'lxc',NULL)");
        insert("(14,13,8,'100.conf','container')");

        // when
        succeeding(db("repair", "--yes"));

        // then
        assertEquals(
                Map.of(
                        "user.cfg",
                        "users",
                        GUEST,
                        "hidden",
                        LOST + "12-100.conf",
                        "older",
                        LOST + "14-100.conf",
                        "container"),
                files());
    }

    @Test
    void shouldStartIfOnlyAnEmptyDirectoryIsHidden() throws Exception {
        insert("(20,3,4,'qemu-server',NULL)");

        assertEquals(Map.of("user.cfg", "users"), files());
        assertEquals(Optional.empty(), warning());
        assertEquals(List.of(), DatabaseCheck.check(data.database()));
    }

    @Test
    void shouldRefuseAnEditThatOrphansAFileOrMakesItTooLarge() throws Exception {
        // given
        insert("(12,10,8,'100.conf','guest')");
        files();
        StoredNode.sql(data.database(), "DELETE FROM tree WHERE inode = 10");
        StoredNode.sql(
                data.database(),
                "UPDATE tree SET data = zeroblob(1048576) || 'end' WHERE inode = 11");
        String refusal = assertThrows(IOException.class, this::files).getMessage();
        assertTrue(refusal.contains("2 files (100.conf (inode 12), user.cfg)"), refusal);

        // when
        succeeding(db("repair", "--yes"));

        // then
        assertEquals(
                Map.of(
                        LOST + "12-100.conf", "guest",
                        LOST + "11-user.cfg.part001", "\0".repeat(1 << 20),
                        LOST + "11-user.cfg.part002", "end"),
                files());
    }

    @ParameterizedTest
    @ValueSource(strings = {"--json", "--accept-edits"})
    void shouldImportOrAdoptAnExportOnlyAfterItsRepair(String option) throws Exception {
        // given
        insert(TWICE);
        String export = temp.resolve("export.db").toString();
        assertTrue(succeeding(db("export", export)).err().contains(GUEST));
        data = new DataDirectory(temp.resolve("other"));
        files();

        // when
        CommandRun refused = db("import", option, export);

        // then
        assertEquals(1, refused.status());
        assertTrue(refused.err().contains("'jpmxcfs db repair " + export + "'"), refused::err);
        assertThrows(IOException.class, () -> FormerTree.in(Path.of(export)).close());
        assertEquals(Map.of(), files());
        succeeding(CommandRun.of("db", "repair", "--yes", export));
        succeeding(db("import", option, export));
        assertEquals("hidden", files().get(GUEST));
    }

    @Test
    void shouldRefuseToPlanAnInstallationOfTheService() throws Exception {
        // given
        insert(TWICE);
        Path ofSystem = Files.createDirectories(temp.resolve("var/lib/pve-cluster"));
        Files.copy(data.database(), ofSystem.resolve("config.db"));

        try (NodeSwitch node = new NodeSwitch(temp, _ -> {})) {
            // when
            IOException refusal =
                    assertThrows(IOException.class, () -> node.install(Optional.empty(), false));

            // then
            assertTrue(refusal.getMessage().contains(GUEST), refusal::getMessage);
        }
    }

    @Test
    void shouldNotRefuseTheDatabaseOfAnObserver() throws Exception {
        insert(TWICE);
        Files.createFile(data.observerMark());

        assertEquals(Map.of("user.cfg", "users"), files());
    }

    @Test
    void shouldRefuseToRepairWhileADaemonHasTheDirectory() throws Exception {
        insert(TWICE);
        DataDirLock held = DataDirLock.take(data);
        try (held) {
            assertEquals(1, db("repair", "--yes").status());
            assertEquals(1, CommandRun.of("db", "repair", "--yes", data.database() + "").status());
        }
    }

    @Test
    void shouldKeepTheTreeOfANodeThatHasServedTheFile() throws Exception {
        // given
        serveAsAnEarlierVersion(TWICE + ", (22,20,8,'101.conf','second')");

        // when the directory that hid them is replaced, and the database is rebuilt
        try (StoredNode node = StoredNode.open(data.path())) {
            node.delete(GUESTS);
            node.makeDirectory(GUESTS);
            node.write(GUEST, "new");
        }
        Map<String, String> served = Map.of("user.cfg", "users", GUEST, "new");
        assertEquals(served, files());
        Files.delete(data.database());

        // then
        assertEquals(served, files());
        assertTrue(warning().orElseThrow().contains(GUEST + ", " + GUESTS + "/101.conf"));
        assertTrue(db("export", temp.resolve("export.db").toString()).err().contains(GUEST));
        succeeding(db("repair", "--yes"));
        Files.delete(data.database());
        assertEquals(
                Map.of(
                        "user.cfg",
                        "users",
                        GUEST,
                        "new",
                        GUESTS + "/101.conf",
                        "second",
                        LOST + "21-100.conf",
                        "hidden"),
                files());
        assertEquals(Optional.empty(), warning());
    }

    @Test
    void shouldKeepTheHiddenFilesIfTheFirstStartAfterAnUpgradeRebuilds() throws Exception {
        // given
        serveAsAnEarlierVersion(TWICE);

        // when
        Files.delete(data.database());

        // then
        assertEquals(Map.of("user.cfg", "users"), files());
        assertTrue(warning().orElseThrow().contains(GUEST));
    }

    @Test
    void shouldAdvanceABaseWhoseHiddenRowsAnEarlierVersionHasRevealed() throws Exception {
        // given a node that has removed the empty directory, and was restarted
        serveAsAnEarlierVersion(TWICE);
        Path base = Files.copy(data.base(), temp.resolve("base.db"));
        Path database = Files.copy(data.database(), temp.resolve("served.db"));
        long last;
        try (StoredNode node = StoredNode.open(data.path())) {
            node.delete(GUESTS);
            last = node.lastIndex();
            DatabaseRebuild.run(
                    base, database, node.journal, node.journal.id(), last, ProgressListener.NONE);
        }
        Files.copy(base, data.base(), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(database, data.database(), StandardCopyOption.REPLACE_EXISTING);

        // when
        try (StoredNode node = StoredNode.open(data.path())) {
            node.dropJournalUpTo(last);
        }
        Files.delete(data.database());

        // then
        assertEquals(Map.of("user.cfg", "users", GUEST, "hidden"), files());
        assertEquals(Optional.empty(), warning());
    }

    @Test
    void shouldListTheCopyOfHiddenFilesAmongThoseThatARedactionNames() throws Exception {
        serveAsAnEarlierVersion(TWICE);
        files();

        Path copy = HiddenFilesCopy.in(data.path()).getFirst().file();

        assertTrue(data.keptCopies().contains(copy));
    }

    @Test
    void shouldWriteNoFileTwiceIfAnInterruptedRepairIsRepeated() throws Exception {
        // given a repair that has ended before its last step
        serveAsAnEarlierVersion(TWICE + ", (30,99,8,'key','secret')");
        files();
        Path copy = HiddenFilesCopy.in(data.path()).getFirst().file();
        byte[] pending = Files.readAllBytes(copy);
        succeeding(db("repair", "--yes"));
        Files.write(copy, pending);

        // when
        succeeding(db("repair"));

        // then
        assertEquals(
                Map.of("user.cfg", "users", GUEST, "hidden", LOST + "30-key", "secret"), files());
        assertFalse(Files.exists(copy));
    }

    /** Leaves a journal, and a database and a base that both have the rows with their checksums. */
    private void serveAsAnEarlierVersion(String rows) throws Exception {
        Path hiding = Files.copy(data.database(), temp.resolve("hiding.db"));
        files();
        insert(hiding, rows);
        try (SqliteStore store = SqliteStore.open(hiding)) {
            store.setJournal(
                    DatabasePosition.of(data.database()).orElseThrow().journalId().orElseThrow());
        }
        Backups.copyWhole(hiding, data.database());
        Backups.copyWhole(hiding, data.base());
    }

    private Optional<String> warning() {
        return HiddenFiles.warning(data, List.of(), "");
    }

    /** Starts the node, and returns the contents of its files. */
    private Map<String, String> files() throws IOException {
        Map<String, String> files = new TreeMap<>();
        try (StoredNode node = StoredNode.open(data.path())) {
            node.files()
                    .contents(List.of(""), _ -> true)
                    .forEach((path, content) ->
                            files.put(path, new String(content, StandardCharsets.UTF_8)));
        }
        return files;
    }

    private void insert(String rows) throws SQLException {
        insert(data.database(), rows);
    }

    private static void insert(Path database, String rows) throws SQLException {
        StoredNode.sql(
                database,
                "INSERT INTO tree SELECT column1, column2, column1, 0, 1, column3, column4,"
                        + " CAST(column5 AS BLOB) FROM (VALUES %s)".formatted(rows));
    }

    private CommandRun db(String... words) {
        return CommandRun.of(
                Stream.of(Stream.of("db"), Stream.of(words), Stream.of("--data-dir=" + data))
                        .flatMap(part -> part)
                        .toArray(String[]::new));
    }

    private static CommandRun succeeding(CommandRun run) {
        assertEquals(0, run.status(), run::toString);
        return run;
    }
}
