package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.log.util.ShellWord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/** Looking back, and going back, beside a node that runs. */
@Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HistoryIT {

    @AutoClose private Daemon daemon;
    private int guestId = 1000;

    /** Each test has a guest of its own. */
    private String config;

    /** A node serves the tests until one stops it, since each start takes a second. */
    @BeforeEach
    void prepare() throws IOException {
        config = "qemu-server/" + guestId++ + ".conf";
        if (daemon != null && daemon.isMounted()) {
            return;
        }
        daemon = Daemon.of(HistoryIT.class);
        daemon.start();
        Files.createDirectories(daemon.mount("nodes/node1/qemu-server"));
        Files.createDirectories(daemon.mount("nodes/node2/qemu-server"));
    }

    @Test
    void shouldTellAndBringBackAGuestThatMovedAndWasDeleted() throws Exception {
        // given
        Path guest = daemon.mount(config);
        Files.writeString(guest, "cores: 1\n");
        Files.writeString(guest, "cores: 2\n");
        long then = lastIndex();
        Path moved = daemon.mount("nodes/node2", config);
        Files.move(daemon.mount("nodes/node1", config), moved, StandardCopyOption.ATOMIC_MOVE);
        Files.delete(moved);

        // when
        List<String> history =
                daemon.run("history", "--steps", guest.toString()).out().lines().toList();
        CommandRun shown = daemon.run("show", guest.toString(), "--at=" + then);
        CommandRun diff = daemon.run("diff", guest.toString(), "--from=" + then);
        CommandRun dry = daemon.run("restore", guest.toString(), "--at=" + then, "--dry-run");
        boolean isThereAfterDryRun = Files.exists(guest);
        CommandRun restored = daemon.run("restore", "--yes", guest.toString(), "--at=" + then);

        // then
        assertTrue(history.get(1).contains("node1  create"), history::toString);
        assertTrue(history.get(1).contains(" (java) "), history::toString); // this test's program
        assertTrue(history.get(history.size() - 2).contains("rename"), history::toString);
        assertTrue(history.get(history.size() - 1).contains("delete"), history::toString);
        assertEquals(new CommandRun(0, "cores: 2\n", ""), shown);
        assertTrue(diff.out().endsWith("-cores: 2\n"), diff::toString);
        assertFalse(isThereAfterDryRun);
        assertEquals("create   nodes/node1/" + config + "  9 bytes\n", restored.out());
        assertTrue(restored.err().endsWith(" by 1 user\n"), restored::toString);
        String age = "\\(.* ago\\)";
        assertEquals(
                restored.err().replaceAll(age, "")
                        + restored.out()
                        + "this was a dry run: nothing was changed\n",
                dry.out().replaceAll(age, ""));
        assertEquals("cores: 2\n", Files.readString(guest));
    }

    @Test
    void shouldBringBackADirectoryAndAGuestThatWasMovedToNoNode() throws Exception {
        // given
        Path firewall = Files.createDirectory(daemon.mount("rules"));
        Files.writeString(firewall.resolve("cluster.fw"), "a");
        Files.writeString(firewall.resolve("100.fw"), "b");
        Path guests = daemon.mount("nodes/node1/qemu-server");
        Map<String, String> others = Snapshot.of(guests);
        Files.writeString(daemon.mount(config), "cores: 1\n");
        long then = lastIndex();
        Files.writeString(firewall.resolve("100.fw"), "changed");
        Files.delete(firewall.resolve("cluster.fw"));
        Files.writeString(firewall.resolve("new.fw"), "c");
        Files.move(daemon.mount("nodes/node1", config), daemon.mount("nodes/node2", config));

        // when
        CommandRun restored = daemon.run("restore", "--yes", firewall.toString(), "--at=" + then);
        CommandRun ofGuests =
                daemon.run(
                        "restore", "--yes", daemon.mount("nodes/node1").toString(), "--at=" + then);

        // then
        assertEquals(
                """
                keep     rules/new.fw: it may hold more than settings; \
                'jpmxcfs restore rules/new.fw --at=entry:%d --exact' removes it
                replace  rules/100.fw  7 -> 1 bytes
                create   rules/cluster.fw  1 bytes
                """
                        .formatted(then),
                restored.out());
        assertEquals("a", Files.readString(firewall.resolve("cluster.fw")));
        assertEquals("b", Files.readString(firewall.resolve("100.fw")));
        assertEquals(0, ofGuests.status());
        assertTrue(ofGuests.err().contains("moves back to node1"), ofGuests::toString);
        assertEquals("cores: 1\n", Files.readString(daemon.mount("nodes/node1", config)));
        Files.delete(daemon.mount("nodes/node1", config));
        assertEquals(others, Snapshot.of(guests));
    }

    @Test
    void shouldEscapeAFileForATerminalAndKeepItForAPipe() throws Exception {
        // given
        String text = "a\t\033[31mred\033[2J\n";
        long before = lastIndex();
        Path file = Files.writeString(daemon.mount("coloured"), text);

        for (String command : List.of("show --at=now", "diff --from=" + before, "history -p")) {
            // when
            String line =
                    "PAGER=cat %s %s %s"
                            .formatted(
                                    ShellWord.of(Daemon.launcher()), command, ShellWord.of(file));
            String shown = TypedCommand.of(line, "").shown();

            // then
            assertTrue(shown.contains("a\t\\x1b[31mred\\x1b[2J"), shown);
        }
        assertEquals(text, daemon.run("show", file.toString(), "--at=now").out());
        assertTrue(daemon.run("diff", file.toString(), "--from=" + before).out().endsWith(text));
    }

    @Test
    void shouldAskOnTheTerminalHoweverARestoreIsStarted() throws Exception {
        // given
        Path guest = Files.writeString(daemon.mount(config), "cores: 1\n");
        String restore =
                "%s restore %s --at=%d"
                        .formatted(
                                ShellWord.of(Daemon.launcher()), ShellWord.of(guest), lastIndex());
        Path script = Files.writeString(daemon.beside("restore.sh"), restore + "\n");
        Files.writeString(guest, "cores: 2\n");

        // when
        TypedCommand declined = TypedCommand.of(restore, "");
        TypedCommand piped = TypedCommand.of("echo y | " + restore + " | cat", "n");

        // then
        assertTrue(declined.shown().contains("cores 2 -> 1"), declined::shown);
        assertEquals(1, declined.status(), declined::shown);
        assertTrue(piped.hasAsked(), piped::shown);
        assertEquals("cores: 2\n", Files.readString(guest));

        for (String unattended :
                List.of("%s </dev/null", "%s & wait $!", "echo y | setsid --wait %s")) {
            // when
            TypedCommand refused = TypedCommand.of(unattended.formatted(restore), "y");

            // then
            assertFalse(refused.hasAsked(), refused::shown);
            assertTrue(refused.shown().contains("give --yes"), refused::shown);
            assertEquals("cores: 2\n", Files.readString(guest));
        }

        // when
        TypedCommand scripted = TypedCommand.of("echo n | bash " + ShellWord.of(script), "y");

        // then
        assertTrue(scripted.hasAsked(), scripted::shown);
        assertEquals("cores: 1\n", Files.readString(guest));
    }

    @Test
    void shouldReplaceABackupOnATerminalWithoutAQuestion() throws Exception {
        Path file = daemon.beside("node.tar.gz");
        daemon.runOnData("node", "backup", "--unencrypted", file.toString()).requireSuccess();
        String line =
                "%s node backup --unencrypted %s --data-dir=%s"
                        .formatted(
                                ShellWord.of(Daemon.launcher()),
                                ShellWord.of(file),
                                ShellWord.of(daemon.data()));

        TypedCommand typed = TypedCommand.of(line, "n");

        assertFalse(typed.hasAsked(), typed::shown);
        assertEquals(0, typed.status(), typed::shown);
    }

    @Test
    void shouldListVersionsAndAskBeforeARedaction() throws Exception {
        // given
        Path file = Files.writeString(daemon.mount("pasted"), "made-up password\n");
        long index = lastIndex();
        Files.writeString(file, "nothing\n");
        String line =
                "echo made-up | %s history redact %s --text-file=- --json"
                        .formatted(ShellWord.of(Daemon.launcher()), ShellWord.of(file));

        // when
        TypedCommand typed = TypedCommand.of(line, "y");

        // then
        assertTrue(
                typed.shown()
                        .matches(
                                "(?s).*or undo [12] change.*entry "
                                        + index
                                        + " +pasted.*Remove the contents.*"),
                typed::shown);
        assertEquals(0, typed.status(), typed::shown);
    }

    @Test
    void shouldRedactAGuestOfAnotherNodeUnderItsOwnPath() throws Exception {
        // given
        Path guest = Files.writeString(daemon.mount("nodes/node2", config), "#MadeUpWord\n");
        Files.writeString(guest, "cores: 1\n");
        Path text = Files.writeString(daemon.beside("password"), "MadeUpWord\n");
        String[] redact = {
            "history",
            "redact",
            daemon.mount(config).toString(),
            "--text-file=" + text,
            "--dry-run",
            "--json"
        };

        // when
        String present = daemon.run(redact).requireSuccess().out();
        Files.delete(guest);
        String destroyed = daemon.run(redact).requireSuccess().out();

        // then
        for (String answer : List.of(present, destroyed)) {
            assertTrue(answer.contains("\"path\":\"nodes/node2/" + config), answer);
            assertTrue(answer.contains("\"versions\":1,"), answer);
        }
    }

    @Test
    void shouldMountAPastStateReadOnlyBesideTheLiveOne() throws Exception {
        // given
        Files.writeString(daemon.mount(config), "cores: 1\n");
        Files.createDirectories(daemon.mount("priv"));
        Files.writeString(daemon.mount("priv/secret"), "s");
        Map<String, String> treeThen = tree(daemon.mount());
        long then = lastIndex();
        Files.writeString(daemon.mount(config), "cores: 2\n");
        Path past = Files.createDirectory(daemon.beside("then"));

        // when
        daemon.runOnData("mount", past.toString(), "--at=" + then, "--node=node1").requireSuccess();

        // then
        assertEquals(treeThen, tree(past));
        assertEquals("cores: 1\n", Files.readString(past.resolve(config)));
        assertEquals("cores: 2\n", Files.readString(daemon.mount(config)));
        Path file = past.resolve("nodes/node1").resolve(config);
        assertReadOnly(() -> Files.writeString(file, "x"));
        assertReadOnly(() -> Files.writeString(past.resolve("new"), "x"));
        assertReadOnly(() -> Files.delete(file));
        assertReadOnly(() -> Files.move(file, past.resolve("new")));
        assertReadOnly(() -> Files.createDirectory(past.resolve("new")));
        assertReadOnly(() -> Files.setLastModifiedTime(file, Files.getLastModifiedTime(past)));
        assertReadOnly(() ->
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----")));
        daemon.run("umount", past.toString()).requireSuccess();
        Files.writeString(daemon.mount(config), "cores: 3\n");
    }

    @Test
    void shouldExportFromTheJournalWhileTheDaemonCannotWriteItsDatabase() throws Exception {
        // given: another program holds the write lock of the database
        Path export = daemon.beside("export.db");
        try (Connection other =
                        DriverManager.getConnection(
                                "jdbc:sqlite:" + daemon.data().resolve("config.db"));
                Statement lock = other.createStatement()) {
            lock.execute("BEGIN IMMEDIATE");
            Files.writeString(daemon.mount("late.cfg"), "late");

            // when
            CommandRun run = daemon.runOnData("db", "export", export.toString());

            // then
            assertEquals(0, run.status(), run::toString);
            assertTrue(run.toString().contains("reads the journal"), run::toString);
        }
        String query = "SELECT data FROM tree WHERE name = 'late.cfg'";
        assertEquals("late\n", CommandRun.of("sqlite3", export.toString(), query).out());
    }

    @Test
    void shouldStartOnANewMachineFromABackupThatWasMadeWhileRunning() throws Exception {
        // given: changes up to the moment of the backup, which the database does not hold yet
        for (int i = 0; i < 300; i++) {
            Files.writeString(
                    daemon.mount("nodes/node1/qemu-server", (100 + i) + ".conf"), "c" + i);
        }
        Path backup = daemon.beside("backup.db");
        daemon.runOnData("db", "backup", backup.toString()).requireSuccess();
        Map<String, String> before = tree(daemon.mount());
        daemon.kill();

        // when: as the manual of Proxmox VE says, under the same host name
        newMachineWith(backup);

        // then
        assertEquals("rw-------", PosixFilePermissions.toString(permissions(backup)));
        assertEquals(
                "ok\n",
                CommandRun.of("sqlite3", backup.toString(), "PRAGMA integrity_check").out());
        assertEquals(
                "tree\n",
                CommandRun.of("sqlite3", backup.toString(), ".tables").out().strip() + "\n");
        assertEquals(before, tree(daemon.mount()));
        Files.writeString(daemon.mount("nodes/node1/qemu-server/100.conf"), "goes on");
        daemon.umount();
        daemon.requireIntact();
    }

    @Test
    void shouldRebuildTheLiveDatabaseRowByRow() throws Exception {
        // given
        for (int i = 0; i < 50; i++) {
            Files.writeString(daemon.mount("f" + i % 7), "content " + i);
            Files.move(
                    daemon.mount("f" + i % 7),
                    daemon.mount("g" + i % 5),
                    StandardCopyOption.ATOMIC_MOVE);
        }
        daemon.umount();

        // when
        Path rebuilt = daemon.beside("rebuilt.db");
        daemon.runOnData("replay", "--to=now", "--into=" + rebuilt).requireSuccess();

        // then
        String rows = "SELECT *, hex(data) FROM tree ORDER BY inode";
        assertEquals(
                CommandRun.of("sqlite3", daemon.data("config.db").toString(), rows),
                CommandRun.of("sqlite3", rebuilt.toString(), rows));
    }

    @Test
    void shouldTellProgramsOfChanges() throws Exception {
        watchChangesAsTheyHappen();
        reportWhatIsAppliedAsJson();
    }

    private void watchChangesAsTheyHappen() throws Exception {
        // given
        Path out = daemon.beside("watch.out");
        Process watch = daemon.startOnData(out, "watch", "nodes/*/qemu-server", "--json");
        try {
            // At once, while it still comes up.
            Files.writeString(daemon.mount(config), "cores: 1\n");
            Until.holds("the first change is printed", () -> isPrinted(out, "create"));

            // when
            Files.writeString(daemon.mount("not-asked-for"), "x");
            Files.delete(daemon.mount(config));

            // then
            Until.holds("the deletion is printed", () -> isPrinted(out, "delete"));
            assertFalse(Files.readString(out).contains("not-asked-for"));
        } finally {
            watch.destroyForcibly();
        }
    }

    private boolean isPrinted(Path out, String kind) throws IOException {
        return Files.readAllLines(out).stream()
                .anyMatch(line -> line.contains(config) && line.contains("\"kind\":\"" + kind));
    }

    private void reportWhatIsAppliedAsJson() throws Exception {
        // given
        Path wanted = Files.createDirectories(daemon.beside("wanted"));
        Files.writeString(wanted.resolve("storage.cfg"), "dir: local\n");
        String mount = "--mount=" + daemon.mount();
        String object =
                "{\"path\":\"storage.cfg\",\"change\":\"create\",\"written\":%s,\"trouble\":null}\n";

        // when
        CommandRun dry = daemon.run("apply", wanted.toString(), mount, "--json", "--dry-run");
        boolean isThereAfterDryRun = Files.exists(daemon.mount("storage.cfg"));
        CommandRun done = daemon.run("apply", wanted.toString(), mount, "--json", "--yes");

        // then
        assertEquals(object.formatted(false), dry.out());
        assertFalse(isThereAfterDryRun);
        assertEquals(object.formatted(true), done.out());
        assertEquals("dir: local\n", Files.readString(daemon.mount("storage.cfg")));
    }

    @Test
    void shouldApplyWhatProxmoxWouldIgnoreOnlyByForce() throws Exception {
        // given
        Path wanted = Files.createDirectories(daemon.beside("careless/firewall")).getParent();
        Files.writeString(wanted.resolve("firewall/cluster.fw"), "[OPTIONS]\r\nenable: 1\r\n");
        String mount = "--mount=" + daemon.mount();

        // when
        CommandRun refused = daemon.run("apply", wanted.toString(), mount, "--yes");
        boolean isWritten = Files.exists(daemon.mount("firewall/cluster.fw"));
        daemon.run("apply", wanted.toString(), mount, "--yes", "--force").requireSuccess();

        // then
        assertEquals(1, refused.status());
        assertTrue(refused.err().contains("Windows line ends"), refused::err);
        assertFalse(isWritten);
        String found = daemon.run("check", daemon.mount().toString(), "--json").out();
        assertTrue(found.contains("windows-line-ends"), found);
    }

    /** Another version, or a longer history, has made other commits of the same entries. */
    @Test
    void shouldContinueTheExportOfTheRepositoryThatItIsPipedInto() throws Exception {
        // given
        Path mirror = daemon.beside("mirror.git");
        Files.writeString(daemon.mount("mirrored.cfg"), "one\n");
        long first = lastIndex();
        long seconds = Files.getLastModifiedTime(daemon.mount("mirrored.cfg")).toMillis() / 1_000;
        String old =
                """
                commit refs/heads/main
                committer root <root@node1> %d +0000
                data <<END
                Change 2 files

                Entries: 1-%d
                END
                M 100644 inline pve-www.key
                data 0
                """
                        .formatted(seconds, first);
        String script =
                "git init -q --bare \"$0\" && printf %s \"$1\" | git -C \"$0\" fast-import --quiet";
        CommandRun.of("sh", "-c", script, mirror.toString(), old).requireSuccess();
        Files.writeString(daemon.mount("domains.cfg"), "openid: a\n\tclient-key Secret\n");

        // when
        String export =
                "\"$0\" history --fast-export --data-dir=\"$1\" | git -C \"$2\" fast-import --quiet";
        String launcher = Daemon.installLauncher().toString();
        List<String> said = new ArrayList<>();
        Polling.await(
                CommandRun.LIMIT,
                () -> {
                    String data = daemon.data().toString();
                    CommandRun run =
                            CommandRun.of("sh", "-c", export, launcher, data, mirror.toString());
                    said.add(run.requireSuccess().err());
                    return !run.err().contains("0 commits up to");
                });

        // then
        String log = CommandRun.of("git", "-C", mirror.toString(), "log", "-p", "main").out();
        assertTrue(log.contains("Change 2 files"), log);
        assertTrue(log.contains("client-key **********"), log);
        assertTrue(said.get(0).contains("has left the secret pve-www.key"), said::toString);
    }

    private void newMachineWith(Path database) throws IOException {
        daemon.close();
        try (Stream<Path> old = Files.walk(daemon.data())) {
            for (Path file : old.sorted((a, b) -> b.compareTo(a)).toList()) {
                if (!file.equals(daemon.data())) {
                    Files.delete(file);
                }
            }
        }
        Files.copy(database, daemon.data("config.db"));
        daemon.start();
    }

    private long lastIndex() throws IOException {
        return daemon.status().journal().lastIndex();
    }

    private static Set<PosixFilePermission> permissions(Path file) throws IOException {
        return Files.getPosixFilePermissions(file);
    }

    /** What is in the tree; the special files are none of it. */
    private static Map<String, String> tree(Path mount) throws IOException {
        Map<String, String> found = Snapshot.of(mount);
        found.keySet().removeIf(name -> name.startsWith("."));
        return found;
    }

    private static void assertReadOnly(Executable change) {
        FileSystemException refused = assertThrows(FileSystemException.class, change);
        assertTrue(refused.getMessage().endsWith("Read-only file system"), refused::toString);
    }
}
