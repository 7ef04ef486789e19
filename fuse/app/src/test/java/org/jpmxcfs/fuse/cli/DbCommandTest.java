package org.jpmxcfs.fuse.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.backup.BackupRecord;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.NodeRecord;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.log.util.Flock;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

@Tag("slow")
class DbCommandTest {
    @TempDir Path dir;

    @BeforeEach
    void makeDatabase() throws Exception {
        SqliteStore.open(dir.resolve("config.db")).close();
    }

    @Test
    void shouldExportAPrivateFileThatChecksAsIntact() throws Exception {
        // given
        Path backup = dir.resolve("backup/config.db");
        Files.createDirectory(backup.getParent());

        // when
        CommandRun export = db("export", backup.toString());
        CommandRun check = CommandRun.of("db", "check", backup.toString());

        // then
        assertEquals(0, export.status(), export.err());
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(backup)));
        assertEquals(new CommandRun(0, backup + ": intact\n", ""), check);
    }

    @Test
    void shouldRecordADailyExportButHideNoFailedNodeBackup() throws Exception {
        Path file = dir.resolve("backup.json");
        String option = "--record=" + file;
        long inThreeDays = Instant.now().plus(Duration.ofDays(3)).getEpochSecond();

        db("backup", option, dir.resolve("missing/a.db").toString());
        String failed = BackupRecord.read(file).orElseThrow().warning(inThreeDays).orElseThrow();
        assertTrue(failed.contains("no backup of this node has succeeded"), failed);

        db("backup", option, dir.resolve("b.db").toString());
        String old = BackupRecord.read(file).orElseThrow().warning(inThreeDays).orElseThrow();
        assertTrue(old.contains("the last good backup"), old);

        Files.delete(file);
        BackupRecord ofNode = BackupRecord.begin(file, Instant.EPOCH, Duration.ofDays(8));
        assertEquals(0, db("backup", option, dir.resolve("c.db").toString()).status());
        assertEquals(ofNode, BackupRecord.read(file).orElseThrow());
    }

    @Test
    void shouldExportWhatOnlyTheJournalHasAndWarnIfThatIsUnreadable() throws Exception {
        // given a database that lags, as after a crash
        Path node = dir.resolve("node");
        makeNode(node);
        Path lagging = Files.copy(node.resolve("config.db"), dir.resolve("lagging.db"));
        try (StoredNode stored = StoredNode.open(node)) {
            stored.create("late");
        }
        Files.copy(lagging, node.resolve("config.db"), StandardCopyOption.REPLACE_EXISTING);
        Path export = dir.resolve("export.db");
        String[] words = {"db", "export", "--data-dir=" + node, export.toString()};

        // when, then
        CommandRun whole = CommandRun.of(words);
        assertEquals(0, whole.status(), whole::toString);
        assertTrue(hasRow(export, "late"));

        // when the journal is damaged
        try (Stream<Path> files = Files.list(node.resolve("journal"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.writeString(file, "damaged");
            }
        }
        CommandRun partial = CommandRun.of(words);

        // then
        assertEquals(0, partial.status(), partial::toString);
        assertTrue(partial.err().contains("may lack the newest changes"), partial::toString);
        assertTrue(hasRow(export, "a"));
        assertFalse(hasRow(export, "late"));
    }

    @Test
    void shouldCallADatabaseDamagedThatTheNextStartRebuilds() throws Exception {
        // given a flipped bit that only a write would meet
        Path node = dir.resolve("node");
        makeNode(node);
        Path database = node.resolve("config.db");
        byte[] bytes = Files.readAllBytes(database);
        bytes[18] ^= 1; // the version that a writer must have
        Files.write(database, bytes);

        // when
        CommandRun check = CommandRun.of("db", "check", "--data-dir=" + node);

        // then
        assertEquals(1, check.status(), check::toString);
        assertTrue(check.out().contains("config.db: damaged"), check::toString);
        assertTrue(check.out().contains("nothing is lost"), check::toString);
    }

    @Test
    void shouldNotPassOnADatabaseWhoseWriteHasFailed() throws Exception {
        // given a file that has lost a row together with its checksum
        Path node = dir.resolve("node");
        makeNode(node);
        Path database = node.resolve("config.db");
        sql(database, "DELETE FROM tree WHERE inode <> 0");
        sql(database, "DELETE FROM jpmxcfs_sums WHERE inode <> 0");
        Files.delete(node.resolve(".written"));
        Files.createFile(node.resolve("config.db-failed"));

        // when, then
        for (String command : List.of("backup", "export")) {
            Path copy = dir.resolve(command + ".db");
            CommandRun run = CommandRun.of("db", command, "--data-dir=" + node, copy.toString());
            assertEquals(0, run.status(), run::toString);
            assertTrue(hasRow(copy, "a"), command);
        }
        StoppedNode.completeDatabase(new DataDirectory(node), notice -> {});
        assertTrue(hasRow(database, "a"));
    }

    @Test
    void shouldCopyTheDatabaseOfARunningPmxcfsAndNeverOpenOrReplaceIt() throws Exception {
        // given a node that went back to pmxcfs, whose newest row is only in the write-ahead log
        Path node = dir.resolve("node");
        makeNode(node);
        Path database = node.resolve("config.db");
        Flock lock = Flock.tryTakePrivate(node.resolve(".pmxcfs.lockfile")).orElseThrow();
        try (Connection pmxcfs = DriverManager.getConnection("jdbc:sqlite:" + database);
                Statement statement = pmxcfs.createStatement()) {
            statement.execute("PRAGMA locking_mode=EXCLUSIVE"); // any other connection fails
            statement.execute("UPDATE tree SET name = 'late' WHERE name = 'a'");

            // when, then
            for (String command : List.of("backup", "export")) {
                Path copy = dir.resolve(command + ".db");
                CommandRun run = CommandRun.of("db", command, "--data-dir=" + node, copy + "");
                assertEquals(0, run.status(), run::toString);
                assertTrue(hasRow(copy, "late"), command);
            }
            CommandRun check = CommandRun.of("db", "check", database.toString());
            assertTrue(
                    check.out().contains("changed since jpmxcfs last wrote it"), check::toString);
            CommandRun over = db("export", database.toString());
            assertTrue(over.err().contains("of a running daemon"), over::toString);
        } finally {
            lock.close();
        }

        // and after pmxcfs has stopped
        Path copy = dir.resolve("stopped.db");
        CommandRun.of("db", "backup", "--data-dir=" + node, copy.toString());
        assertTrue(hasRow(copy, "late"));
    }

    private static boolean hasRow(Path file, String name) throws Exception {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement query = connection.createStatement()) {
            return query.executeQuery("SELECT 1 FROM tree WHERE name = '" + name + "'").next();
        }
    }

    @Test
    void shouldKeepTheOldStateUnderDatedNamesWhenImporting() throws Exception {
        // given
        Path backup = dir.resolve("backup.db");
        db("export", backup.toString());
        Files.createDirectory(dir.resolve("journal"));
        Files.createFile(dir.resolve("base.db"));

        // when
        CommandRun run = db("import", backup.toString());

        // then
        assertEquals(0, run.status(), run.err());
        assertFalse(Files.exists(dir.resolve("journal")));
        assertEquals(1, countOf("journal."));
        assertEquals(1, countOf("base.db."));
        assertEquals(1, countOf("config.db."));
        assertEquals(0, db("check").status());
    }

    @Test
    void shouldRefuseToImportOnAMemberOfACluster() throws Exception {
        // given
        Path backup = dir.resolve("backup.db");
        db("export", backup.toString());
        Files.createDirectory(dir.resolve("cluster"));

        // when
        CommandRun run = db("import", backup.toString());

        // then
        assertEquals(1, run.status());
        assertTrue(run.err().contains("'jpmxcfs cluster leave --to-local'"), run.err());
        assertEquals(0, countOf("config.db."));
    }

    @Test
    void shouldRefuseToImportUnderARunningDaemon() throws Exception {
        // given
        Path backup = dir.resolve("backup.db");
        db("export", backup.toString());
        DataDirLock daemon = DataDirLock.take(new DataDirectory(dir));

        // when
        CommandRun run = db("import", backup.toString());
        daemon.close();

        // then
        assertEquals(1, run.status());
        assertTrue(run.err().contains("in use by"), run.err());
        assertEquals(0, countOf("config.db."));
    }

    @Test
    void shouldLeaveTheStateAloneWhenTheBackupIsNoDatabase() throws Exception {
        // given
        Path garbage = Files.writeString(dir.resolve("garbage"), "not a database");
        Files.createDirectory(dir.resolve("journal"));

        // when
        CommandRun run = db("import", garbage.toString());

        // then
        assertEquals(1, run.status());
        assertEquals(1, run.err().lines().count(), run.err());
        assertTrue(Files.exists(dir.resolve("journal")));
        assertEquals(0, db("check").status());
    }

    @Test
    void shouldEndWithOneWhenTheDatabaseIsDamaged() throws Exception {
        // given
        Path database = dir.resolve("config.db");
        byte[] bytes = Files.readAllBytes(database);
        Arrays.fill(bytes, 512, 1024, (byte) 0x5a);
        Files.write(database, bytes);

        // when
        CommandRun run = db("check", "--json");

        // then
        JsonNode answer = StatusJson.parse(run.out());
        assertFalse(answer.get("intact").asBoolean());
        assertTrue(answer.get("findings").size() > 0);
        assertEquals(1, run.status());
    }

    @Test
    void shouldSayWhatTheNextStartDoesAndChangeNothing() throws Exception {
        // given a node that ran alone, on a machine that now belongs to a cluster
        Path node = dir.resolve("node");
        makeNode(node);
        Path conf =
                Files.writeString(
                        dir.resolve("corosync.conf"),
                        """
                        totem {
                          cluster_name: home
                        }
                        nodelist {
                          node {
                            name: another
                            nodeid: 2
                            ring0_addr: 10.0.0.2
                          }
                        }
                        """);
        String[] check = {
            "db", "check", "--data-dir", node.toString(), "--corosync-conf", conf.toString()
        };

        // when
        CommandRun before = CommandRun.of(check);
        Files.delete(node.resolve("config.db"));
        CommandRun after = CommandRun.of(check);
        CommandRun json =
                CommandRun.of(
                        Stream.concat(Stream.of(check), Stream.of("--json"))
                                .toArray(String[]::new));

        // then
        assertEquals(0, before.status(), before.err());
        assertTrue(before.out().contains("next start: takes the tree of config.db"), before.out());
        assertTrue(before.out().contains("delete config.db and start it again"), before.out());
        String joins =
                "begins with an empty tree; is read-only until it has the tree of cluster home";
        assertEquals(1, after.status());
        assertTrue(after.out().contains("config.db: missing\nnext start: " + joins), after.out());
        JsonNode answer = StatusJson.parse(json.out());
        assertEquals(joins, answer.get("nextStart").asString());
        assertFalse(answer.get("intact").asBoolean());
        assertFalse(Files.exists(node.resolve("config.db")));
        assertFalse(Files.exists(node.resolve("joining")));
    }

    @Test
    void shouldSayWhatTheNextStartDoesWithAMember() throws Exception {
        // given the tree that another member has sent
        Path node = dir.resolve("node");
        Path other = dir.resolve("other");
        makeNode(node);
        makeNode(other);
        CommandRun created =
                CommandRun.of(
                        "cluster",
                        "create",
                        "home",
                        "--node=n1",
                        "--address=127.0.0.1",
                        "--data-dir=" + node);
        assertEquals(0, created.status(), created::toString);
        Files.copy(
                other.resolve("config.db"),
                node.resolve("config.db"),
                StandardCopyOption.REPLACE_EXISTING);
        String[] check = {"db", "check", "--data-dir", node.toString()};

        // when
        CommandRun before = CommandRun.of(check);
        NodeRecord.change(new DataDirectory(node), now -> now.with(new NodeState.Member(true)));
        CommandRun after = CommandRun.of(check);

        // then
        String mismatch = "next start: refused: the journal, with entries 1 to 12, does not match";
        assertTrue(before.out().contains(mismatch), before::toString);
        String refused = "next start: refused: " + node.resolve("cluster") + ": this node has";
        assertTrue(after.out().contains(refused), after::toString);
    }

    @Test
    void shouldSayWhenTheClusterLogIsEmpty() {
        // when
        CommandRun run = CommandRun.of("log", "--data-dir", dir.toString());

        // then
        assertEquals(new CommandRun(0, "", "jpmxcfs: the cluster log has no line\n"), run);
    }

    @Test
    void shouldTakeAnEditedFileOverAsOneChangeThatCanBeUndone() throws Exception {
        // given
        Path node = dir.resolve("node");
        makeNode(node);
        Path edited = dir.resolve("edited.db");
        CommandRun.of("db", "export", "--data-dir", node.toString(), edited.toString());
        sql(edited, "UPDATE tree SET name = 'b' WHERE name = 'a'");

        // when
        CommandRun run =
                CommandRun.of(
                        "db",
                        "import",
                        "--accept-edits",
                        "--data-dir",
                        node.toString(),
                        edited.toString());

        // then
        assertEquals(0, run.status(), run.err());
        assertEquals(
                edited
                        + ": 1 changed, 0 added, 0 removed; recorded as entries 2 to 4. To undo it:"
                        + " 'jpmxcfs restore / --at=entry:1 --exact'.\n",
                run.out());
        assertTrue(
                history(node, ".")
                        .contains("config.db (imported by hand): 1 path written, 0 removed"));
        assertTrue(history(node, "a").contains("create"));
        assertEquals(0, CommandRun.of("db", "check", "--data-dir", node.toString()).status());
    }

    @Test
    void shouldTakeItsOwnDatabaseOverWhereAStartCannotTellWhatItIs() throws Exception {
        // given
        Path node = dir.resolve("node");
        makeNode(node);
        Path database = node.resolve("config.db");
        sql(database, "UPDATE tree SET name = 'c' WHERE name = 'a'"); // one bit

        // when
        CommandRun check = CommandRun.of("db", "check", "--data-dir", node.toString());
        CommandRun run =
                CommandRun.of(
                        "db",
                        "import",
                        "--accept-edits",
                        "--data-dir",
                        node.toString(),
                        database.toString());

        // then
        assertTrue(check.out().contains("changed since jpmxcfs last wrote it"), check.out());
        assertEquals(0, run.status(), run.err());
        assertTrue(run.out().contains("1 changed, 0 added, 0 removed"), run.out());
        assertTrue(history(node, "c").contains("takeover"));
    }

    @Test
    void shouldTakeOverWhatTheEditorDidAndNothingWhenItFailed() throws Exception {
        // given
        Prerequisites.requireProgram("sqlite3", "sqlite3");
        Path node = dir.resolve("node");
        makeNode(node);
        Path good = editor("sqlite3 \"$1\" \"DELETE FROM tree WHERE name = 'a'\"");
        Path bad = editor("sqlite3 \"$1\" \"DELETE FROM tree\"; exit 3");

        // when
        CommandRun failed = edit(node, bad);
        CommandRun done = edit(node, good);
        CommandRun missing = edit(node, dir.resolve("none"));

        // then
        assertEquals(1, failed.status());
        assertTrue(failed.err().contains("status 3: nothing was imported"), failed.err());
        assertEquals(0, done.status(), done.err());
        assertTrue(done.out().contains("0 changed, 0 added, 1 removed"), done.out());
        assertEquals(1, missing.status());
        assertTrue(missing.err().contains("apt install sqlite3"), missing.err());
        assertFalse(Files.exists(node.resolve("config.db.editing")));
    }

    @Test
    void shouldKeepAnEditThatHidesAFileSoThatItCanBeRepairedAndImported() throws Exception {
        // given
        Prerequisites.requireProgram("sqlite3", "sqlite3");
        Path node = dir.resolve("node");
        makeNode(node);
        Path orphaning = editor("sqlite3 \"$1\" \"UPDATE tree SET parent = 99 WHERE name = 'a'\"");

        // when
        CommandRun refused = edit(node, orphaning);
        String kept = refused.err().replaceFirst("(?s)jpmxcfs: (\\S+) has duplicate.*", "$1");
        CommandRun repair = CommandRun.of("db", "repair", kept, "--yes");
        CommandRun done =
                CommandRun.of(
                        "db", "import", "--accept-edits", "--data-dir", node.toString(), kept);

        // then
        assertEquals(1, refused.status());
        assertTrue(repair.out().contains("priv/lost+found"), repair.out() + repair.err());
        assertEquals(0, done.status(), done.err());
    }

    private static void makeNode(Path node) throws Exception {
        try (StoredNode stored = StoredNode.open(node)) {
            stored.create("a");
        }
    }

    private static CommandRun edit(Path node, Path editor) {
        return CommandRun.of(
                "db", "edit", "--data-dir", node.toString(), "--editor", editor.toString());
    }

    private Path editor(String script) throws Exception {
        Path file = Files.createTempFile(dir, "editor", "");
        Files.writeString(file, "#!/bin/sh\n" + script + "\n");
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private static String history(Path node, String path) {
        return CommandRun.of("history", "--steps", "--data-dir", node.toString(), path).out();
    }

    private static void sql(Path file, String statement) throws Exception {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement run = connection.createStatement()) {
            run.execute(statement);
        }
    }

    private CommandRun db(String... words) {
        return CommandRun.of(
                Stream.of(Stream.of("db"), Stream.of(words), Stream.of("--data-dir", dir + ""))
                        .flatMap(s -> s)
                        .toArray(String[]::new));
    }

    private long countOf(String prefix) throws Exception {
        try (Stream<Path> files = Files.list(dir)) {
            return files.filter(f -> f.getFileName().toString().startsWith(prefix)).count();
        }
    }
}
