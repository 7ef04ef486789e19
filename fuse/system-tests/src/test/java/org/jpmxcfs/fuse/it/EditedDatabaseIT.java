package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A config.db that others have in their hands too: pmxcfs, sqlite3, cp, a failing disk. {@code
 * EditedDatabaseTest} has what becomes of each kind of change.
 */
@Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class EditedDatabaseIT {
    @AutoClose private Daemon daemon;
    private Path database;

    /** One life of a node, since each start takes a second. */
    @Test
    void shouldLoseNothingWhateverOthersDoToItsDatabase() throws Exception {
        daemon = Daemon.of(EditedDatabaseIT.class);
        database = daemon.data("config.db");
        daemon.start();
        Files.createDirectories(daemon.mount("nodes", "node1", "qemu-server"));
        put("storage.cfg", "dir: local\n");
        put("corosync.conf.new", "totem {}\n");
        put("nodes/node1/qemu-server/100.conf", "cores: 2\n");

        shareItsDirectoryWithNoPmxcfs();
        Path older = Files.copy(database, daemon.beside("older.db"));
        takeOverWhatSqlite3DidAndBringBackWhatWasBefore();
        noticeAnotherFileInItsPlaceWhileItRuns(older);
        takeOverWhatWasDoneInDbEdit();
        healAContentThatHasGoneBadOnTheDisk();
        stopBesideAProgramThatKeepsTheDatabaseLocked();

        daemon.umount();
        daemon.requireIntact();
    }

    @Test
    void shouldReportALostSegmentInHealthUntilItIsAcknowledged() throws Exception {
        // given
        daemon = Daemon.of(EditedDatabaseIT.class);
        for (String name : List.of("kept.cfg", "lost.cfg")) {
            daemon.start();
            put(name, "text");
            daemon.umount();
        }
        Files.delete(daemon.data("config.db"));
        try (Stream<Path> files = Files.list(daemon.data("journal"))) {
            Files.delete(
                    files.filter(file -> file.toString().endsWith(".cq4"))
                            .max(Comparator.naturalOrder())
                            .orElseThrow());
        }

        // when
        daemon.tryStart().requireSuccess();

        // then
        assertTrue(Files.exists(daemon.mount("kept.cfg")));
        assertTrue(health().contains(" are lost; check the configuration"), health());
        Files.delete(daemon.data("recovery-loss"));
        assertFalse(health().contains("are lost"), health());
    }

    private String health() throws Exception {
        return daemon.run("health", daemon.mount().toString()).out();
    }

    /** Leaves it stopped. */
    private void shareItsDirectoryWithNoPmxcfs() throws Exception {
        // given: pmxcfs waits for this lock, and holds it while it runs
        String lock = daemon.data(".pmxcfs.lockfile").toString();

        // when, then
        assertEquals(1, CommandRun.of("flock", "-n", lock, "true").status());
        daemon.umount();
        Process pmxcfs =
                new ProcessBuilder("flock", "--no-fork", lock, "sh", "-c", "echo; exec sleep 600")
                        .start();
        try {
            pmxcfs.inputReader().readLine();
            CommandRun refused = daemon.tryStart();
            assertEquals(1, refused.status());
            assertTrue(
                    refused.err().contains("a running pmxcfs (process " + pmxcfs.pid() + ")"),
                    refused::err);
        } finally {
            pmxcfs.destroyForcibly().waitFor();
        }
    }

    private void takeOverWhatSqlite3DidAndBringBackWhatWasBefore() throws Exception {
        // when
        sqlite3("UPDATE tree SET data = 'dir: edited' WHERE name = 'storage.cfg'");
        sqlite3("INSERT INTO tree VALUES (900, 0, 900, 0, 1000, 8, 'new.cfg', 'hi')");
        sqlite3("DELETE FROM tree WHERE name IN ('corosync.conf.new', 'qemu-server')");
        String refusal = daemon.tryStart().err();
        assertTrue(refusal.contains("which hide 1 file (100.conf (inode "), refusal);
        sqlite3("DELETE FROM tree WHERE name = '100.conf'");
        Instant edited = Instant.now();
        CommandRun started = daemon.tryStart();

        // then
        started.requireSuccess();
        String message = started.err();
        assertTrue(message.contains("1 changed, 1 added, 3 removed; recorded as entries"), message);
        assertEquals("dir: edited", get("storage.cfg"));
        assertEquals("hi", get("new.cfg"));
        assertFalse(Files.exists(daemon.mount("corosync.conf.new")));
        String history =
                daemon.runOnData("history", "--steps", "storage.cfg").requireSuccess().out();
        assertTrue(history.contains("takeover"), history);
        assertTrue(
                history.contains("(changed while jpmxcfs was stopped): 2 paths written, 3 removed"),
                history);
        assertWarnsOfGapAt(edited);

        // when: the command that it named
        String at = message.replaceAll("(?s).*restore / (--at=entry:\\d+ --exact)'.*", "$1");
        daemon.run(
                        "restore",
                        "--yes",
                        daemon.mount().toString(),
                        at.split(" ")[0],
                        at.split(" ")[1])
                .requireSuccess();

        // then
        assertEquals("dir: local\n", get("storage.cfg"));
        assertEquals("totem {}\n", get("corosync.conf.new"));
        assertEquals("cores: 2\n", get("nodes/node1/qemu-server/100.conf"));
        assertFalse(Files.exists(daemon.mount("new.cfg")));
        startCalmlyAgain();
    }

    private void assertWarnsOfGapAt(Instant time) throws Exception {
        String past = Files.createDirectory(daemon.beside("then")).toString();
        String file = daemon.mount("storage.cfg").toString();

        CommandRun restored = daemon.run("restore", file, "--at=" + time, "--dry-run");
        String mounted =
                daemon.runOnData("mount", past, "--at=" + time, "--node=node1")
                        .requireSuccess()
                        .err();
        daemon.run("umount", past).requireSuccess();

        assertEquals(1, restored.status(), restored::toString);
        assertTrue(restored.err().contains("storage.cfg may have changed"), restored::toString);
        assertTrue(mounted.contains("is in a gap of the history (not recorded from "), mounted);
    }

    private void noticeAnotherFileInItsPlaceWhileItRuns(Path older) throws Exception {
        // given
        put("later.cfg", "x");

        // when in one step: between two it would be found removed
        Path copy = Files.copy(older, daemon.beside("copy.db"));
        Files.move(copy, database, StandardCopyOption.ATOMIC_MOVE);
        Until.holds("noticed", () -> !mended().isEmpty());
        put("last.cfg", "y");

        // then
        assertTrue(mended().contains("was replaced or overwritten"), mended());
        Path kept = Path.of(mended().replaceAll(".* is backed up as ([^;]+);.*", "$1"));
        assertEquals(-1, Files.mismatch(older, kept));
        startCalmlyAgain();
        assertEquals("x", get("later.cfg"));
        assertEquals("y", get("last.cfg"));
    }

    private void takeOverWhatWasDoneInDbEdit() throws Exception {
        // given
        Path script =
                Files.writeString(
                        daemon.beside("script"), "DELETE FROM tree WHERE name = 'last.cfg';");
        CommandRun refused = daemon.runOnData("db", "edit");
        assertTrue(refused.err().contains("in use by the daemon"), refused::err);
        daemon.umount();

        // when
        Path out = daemon.beside("edit.out");
        Process edit =
                new ProcessBuilder(
                                Daemon.launcher().toString(),
                                "db",
                                "edit",
                                "--data-dir",
                                daemon.data().toString())
                        .redirectInput(script.toFile())
                        .redirectOutput(out.toFile())
                        .start();
        assertEquals(0, edit.waitFor());

        // then
        String message = Files.readString(out);
        assertTrue(message.contains("0 changed, 0 added, 1 removed; recorded as entries"), message);
        daemon.start();
        assertFalse(Files.exists(daemon.mount("last.cfg")));
    }

    private void healAContentThatHasGoneBadOnTheDisk() throws Exception {
        // given
        put("healed.cfg", "good");
        daemon.umount();
        FileTime time = Files.getLastModifiedTime(database);
        String bytes = Files.readString(database, StandardCharsets.ISO_8859_1);
        try (RandomAccessFile file = new RandomAccessFile(database.toFile(), "rw")) {
            file.seek(bytes.indexOf("healed.cfggood") + "healed.cfg".length());
            file.write('G');
        }
        Files.setLastModifiedTime(database, time);

        // when
        daemon.start();

        // then
        assertEquals("good", get("healed.cfg"));
        assertTrue(mended().contains("was corrupt"), mended());
        daemon.umount();
    }

    /** Begins with a stopped node. */
    private void stopBesideAProgramThatKeepsTheDatabaseLocked() throws Exception {
        // given
        daemon.startInForeground();
        assertEquals("", mended());
        Process other = new ProcessBuilder("sqlite3", database.toString()).start();
        try (Writer statements = other.outputWriter()) {
            statements.write("BEGIN IMMEDIATE; SELECT 'locked';\n");
            statements.flush();
            assertEquals("locked", other.inputReader().readLine());
            put("later.cfg", "z");

            // when
            assertEquals(0, daemon.terminate());

            // then
            String message = daemon.foregroundErr();
            assertTrue(message.contains("the next start writes them to the database"), message);
            assertFalse(message.contains("\tat "), message);
        } finally {
            other.destroyForcibly().waitFor();
        }
        String notice = daemon.tryStart().requireSuccess().err();
        assertTrue(notice.contains("was brought up to date"), notice);
        assertEquals("z", get("later.cfg"));
    }

    // --- helpers --------------------------------------------------------------------------------

    private void startCalmlyAgain() throws IOException {
        daemon.umount();
        daemon.requireIntact();
        CommandRun started = daemon.tryStart();
        assertEquals("", started.requireSuccess().err());
        assertEquals("", mended());
    }

    private String mended() throws IOException {
        return daemon.status().database().mended();
    }

    private void put(String path, String text) throws IOException {
        Files.writeString(daemon.mount(path.split("/")), text);
    }

    private String get(String path) throws IOException {
        return Files.readString(daemon.mount(path.split("/")));
    }

    private void sqlite3(String statement) {
        CommandRun.of("sqlite3", database.toString(), statement).requireSuccess();
    }
}
