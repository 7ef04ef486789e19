package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.jpmxcfs.materializer.sqlite.LiveDatabase;
import org.jpmxcfs.materializer.tree.TreeDifference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * An observer beside the original, whose program the variable {@code JPMXCFS_PEER} names. They have
 * mounts, a network and a host name of their own. ObservedNodeTest does without the original.
 */
class ObserverIT {
    private static final String PEER = System.getenv("JPMXCFS_PEER");
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final int PROGRAMS = 4;
    private static final int CHANGES_EACH = 400; // saves, each of several changes

    private Path root;
    private Process machine;
    private final List<Process> started = new ArrayList<>();

    @BeforeEach
    void start() throws IOException {
        Assumptions.assumeTrue(PEER != null, "not run: JPMXCFS_PEER names no program of pmxcfs");
        root = Workplace.fresh(ObserverIT.class);
        for (String directory : List.of("below", "run", "etc", "lib/rrdcached/db")) {
            Files.createDirectories(root.resolve(directory));
        }
        Files.createDirectories(root.resolve("lib/pve-cluster"));
        Files.createDirectories(Path.of("/etc/pve"));
        Files.createDirectories(Path.of("/etc/corosync"));
        Files.writeString(root.resolve("hosts"), "127.0.0.1 localhost\n10.77.0.1 node1\n");
        String script =
                """
                set -e
                hostname node1
                ip link set lo up
                ip addr add 10.77.0.1/32 dev lo
                mount --bind '%1$s/etc' /etc/corosync
                mount --bind '%1$s/hosts' /etc/hosts
                mount --bind '%1$s/lib' /var/lib
                mount --bind '%1$s/below' /etc/pve
                mount --bind '%1$s/run' /run
                '%2$s' -l -f >'%1$s/pmxcfs.log' 2>&1 &
                exec sleep infinity
                """
                        .formatted(root, PEER);
        machine =
                new ProcessBuilder(
                                "unshare",
                                "--mount",
                                "--net",
                                "--uts",
                                "--propagation",
                                "private",
                                "sh",
                                "-c",
                                script)
                        .inheritIO()
                        .start();
        started.add(machine);
        Until.holds("pmxcfs", () -> Files.exists(served(".version")));
    }

    @AfterEach
    void stop() {
        for (Process process : started) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
            Workplace.awaitEnd(process.toHandle());
        }
    }

    private Path served(String path) {
        return Path.of("/proc/" + machine.pid() + "/root/etc/pve", path);
    }

    private List<String> command(String... command) {
        List<String> whole =
                new ArrayList<>(
                        List.of(
                                "nsenter",
                                "--target=" + machine.pid(),
                                "--mount",
                                "--net",
                                "--uts"));
        whole.addAll(List.of(command));
        return whole;
    }

    private CommandRun run(String... command) {
        return CommandRun.of(CommandRun.LIMIT, command(command));
    }

    private static String[] launcher(String... arguments) {
        List<String> command = new ArrayList<>(List.of(Daemon.launcher().toString()));
        command.addAll(List.of(arguments));
        return command.toArray(String[]::new);
    }

    private String jpmxcfs(String... arguments) {
        return run(launcher(arguments)).requireSuccess().out();
    }

    private List<JsonNode> history(String argument) throws IOException {
        List<JsonNode> changes = new ArrayList<>();
        for (String line : jpmxcfs("history", argument, "--json").lines().toList()) {
            changes.add(JSON.readTree(line));
        }
        return changes;
    }

    private Process observe(String... options) throws IOException {
        Path log = root.resolve("observer.log");
        List<String> command = new ArrayList<>(List.of(launcher("observe")));
        command.addAll(List.of(options));
        Process observer =
                new ProcessBuilder(command(command.toArray(String[]::new)))
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        started.add(observer);
        Until.holds("observing", () -> Files.readString(log).contains("observing /etc/pve"));
        return observer;
    }

    @Test
    void shouldNeitherUnmountPmxcfsNorAdviseIt() throws Exception {
        // given
        CommandRun umount = run(launcher("umount"));
        String pid = Long.toString(observe().pid());

        // when
        CommandRun.of("kill", "-STOP", pid).requireSuccess();
        CommandRun health = run(launcher("health"));

        // then
        assertTrue(umount.err().contains("pmxcfs is mounted here"), umount::toString);
        assertTrue(health.out().contains("the observer does not answer"), health::toString);
        assertTrue(Files.exists(served(".version")));
    }

    @Test
    void shouldHaveEachChangeOfSeveralProgramsAndNoWrongAuthor() throws Exception {
        // given
        Process observer = observe();
        Path script = Path.of("src/test/resources/observed-writer.pl").toAbsolutePath();

        // when
        List<Process> writers = new ArrayList<>();
        for (int i = 0; i < PROGRAMS; i++) {
            Path program = Files.copy(Path.of("/usr/bin/perl"), root.resolve("writer" + i));
            writers.add(
                    new ProcessBuilder(
                                    command(
                                            program.toString(),
                                            script.toString(),
                                            "/etc/pve/writer" + i,
                                            "" + i,
                                            "" + CHANGES_EACH))
                            .inheritIO()
                            .start());
        }
        for (Process writer : writers) {
            assertEquals(0, writer.waitFor());
        }
        List<JsonNode> history = history("--all");

        // then
        assertSameRowsAfterStopping(observer);
        int gaps = 0;
        Map<String, Integer> named = new TreeMap<>();
        for (JsonNode change : history) {
            String path = change.path("path").asText();
            String program = change.path("by").path("program").asText();
            gaps += change.path("kind").asText().equals("takeover") ? 1 : 0;
            assertTrue(program.isEmpty() || path.startsWith(program), change::toString);
            named.merge(program, 1, Integer::sum);
        }
        // Only a machine that gives the observer no time for long leaves gaps.
        System.out.printf("%d gaps, changes by program: %s%n", gaps, named);
        assertTrue(named.size() > PROGRAMS, named::toString);
    }

    @Test
    void shouldFollowAnEnlargedFileAndARefusedRename() throws Exception {
        // given
        Process observer = observe();

        // when: versions of pmxcfs differ in the effect of these calls
        String calls =
                """
                cd /etc/pve && truncate --size=100 f g && printf abc | dd of=f conv=notrunc &&
                mkdir -p full/entry empty && ! mv -T full empty && mkdir -p empty && touch last
                """;
        run("sh", "-c", calls).requireSuccess();
        Until.holds("followed", () -> !history("last").isEmpty());

        // then
        assertSameRowsAfterStopping(observer);
    }

    private void assertSameRowsAfterStopping(Process observer) throws Exception {
        Path live = root.resolve("live.db");
        LiveDatabase.copy(root.resolve("lib/pve-cluster/config.db"), live);
        observer.destroy();
        assertEquals(0, observer.waitFor());
        try (DatabaseReader theirs = DatabaseReader.openEdited(live);
                DatabaseReader ours =
                        DatabaseReader.openEdited(root.resolve("lib/jpmxcfs/observed/config.db"))) {
            assertTrue(
                    TreeDifference.of(
                                    theirs.loadEdited(new ArrayList<>()),
                                    ours.loadEdited(new ArrayList<>()))
                            .isEmpty());
        }
    }

    @Test
    void shouldLetPmxcfsMakeTheSameChangesAsWithoutAnObserver() throws Exception {
        // given saves in pairs, as Proxmox makes them
        String saves =
                """
                for my $i (1 .. 400) {
                    open(my $out, '>', "/etc/pve/saved.tmp.$$") or die; print $out $i; close($out);
                    rename("/etc/pve/saved.tmp.$$", '/etc/pve/saved') or die;
                    select(undef, undef, undef, $i % 2 ? 0.001 : 0.01);
                }
                """;
        long first = versionOfPmxcfs();
        run("perl", "-e", saves).requireSuccess();
        long alone = versionOfPmxcfs() - first;
        observe();

        // when
        run("perl", "-e", saves).requireSuccess();

        // then
        assertEquals(3 * 400, alone);
        assertEquals(first + 2 * alone, versionOfPmxcfs());
    }

    private long versionOfPmxcfs() throws IOException {
        Path copy = root.resolve("live.db");
        LiveDatabase.copy(root.resolve("lib/pve-cluster/config.db"), copy);
        try (DatabaseReader rows = DatabaseReader.openEdited(copy)) {
            return rows.loadEdited(new ArrayList<>()).version();
        }
    }

    @Test
    void shouldBringAFileBackAndGoOnAfterACrashOfPmxcfs() throws Exception {
        // given
        Process observer = observe();
        Files.writeString(served("storage.cfg"), "dir: local\n");
        Files.writeString(served("storage.cfg"), "dir: wrong\n");

        // when
        long first = history("storage.cfg").get(1).path("index").asLong();
        jpmxcfs("restore", "storage.cfg", "--at=" + first);

        // then
        assertEquals("dir: local\n", Files.readString(served("storage.cfg")));

        // when pmxcfs is killed, and starts again
        killPmxcfs();
        Until.holds("dead", () -> run(launcher("health")).out().contains("start pve-cluster"));
        assertTrue(jpmxcfs("history").contains("storage local"));
        run("umount", "/etc/pve").requireSuccess();
        startPmxcfs("-l", "-f");
        Files.writeString(served("after"), "x");

        // then
        Until.holds("followed", () -> jpmxcfs("history").contains("after"));
        Until.holds(
                "a program is named",
                () -> {
                    Files.writeString(served("named"), "x");
                    return history("named").stream().anyMatch(change -> change.has("by"));
                });
        observer.destroy();
        assertEquals(0, observer.waitFor());
        String advice = run(launcher("health")).out();
        assertTrue(advice.contains("start it with 'jpmxcfs observe'"), advice);
    }

    @Test
    void shouldNotBeHealthyWhilePmxcfsHasNoQuorum() throws Exception {
        // given a node of a cluster, without Corosync
        Files.writeString(served("corosync.conf"), "totem {\n  config_version: 1\n}\n");
        killPmxcfs();
        run("umount", "--lazy", "/etc/pve").requireSuccess();
        startPmxcfs("-f");

        // when
        observe();

        // then
        CommandRun health = run(launcher("health"));
        assertEquals(2, health.status(), health::toString);
        assertTrue(health.out().contains("pmxcfs has no quorum"), health::toString);
    }

    private void killPmxcfs() {
        for (ProcessHandle child : machine.descendants().toList()) {
            if (child.info().command().equals(Optional.of(PEER))) {
                child.destroyForcibly();
            }
        }
        Until.holds("the end of pmxcfs", () -> !Files.exists(served(".version")));
    }

    private void startPmxcfs(String... options) throws IOException {
        List<String> command = command(PEER);
        command.addAll(List.of(options));
        started.add(
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(root.resolve("pmxcfs.log").toFile())
                        .start());
        Until.holds("pmxcfs again", () -> Files.exists(served(".version")));
    }

    @Test
    void shouldNameWhoReplacesFilesByRenamingOthers() throws Exception {
        // given
        Process observer = observe();
        Path wanted = Files.createDirectory(root.resolve("wanted"));
        for (String name : List.of("storage.cfg", "datacenter.cfg", "user.cfg")) {
            Files.writeString(wanted.resolve(name), "# " + name + "\n");
        }

        // when
        jpmxcfs("apply", wanted.toString(), "--yes");

        // then
        List<JsonNode> history = history("/");
        assertEquals(3, history.size(), history::toString);
        for (JsonNode change : history) {
            assertEquals("jpmxcfs", change.path("by").path("program").asText(), change::toString);
        }
        observer.destroy();
        assertEquals(0, observer.waitFor());
    }

    @Test
    void shouldGiveUpOldHistoryRatherThanStopRecording() throws Exception {
        // given: room for 32 MiB beside what is left to pmxcfs
        run("mkdir", "-p", "/var/lib/jpmxcfs").requireSuccess();
        run("mount", "-t", "tmpfs", "-o", "size=160m", "tmpfs", "/var/lib/jpmxcfs")
                .requireSuccess();
        observe();

        // when
        LargeSaves.replace(LargeSaves.to(served("large")), 64 << 20);

        // then: saved again, since a retention that is still behind may give up this save, too
        Until.holds(
                "recorded",
                () -> {
                    Files.writeString(served("storage.cfg"), "dir: last\n");
                    return run(launcher("history", "--steps")).out().contains("storage.cfg");
                });
        String log = Files.readString(root.resolve("observer.log"));
        assertFalse(log.contains("recording is paused"), log);
    }

    @Test
    void shouldLeaveTheRestOfAFullDiskToPmxcfsAndCatchUpLater() throws Exception {
        // given
        run("mkdir", "-p", "/var/lib/jpmxcfs").requireSuccess();
        run("mount", "-t", "tmpfs", "-o", "size=100m", "tmpfs", "/var/lib/jpmxcfs")
                .requireSuccess();
        Process observer = observe();

        // when
        Files.writeString(served("storage.cfg"), "dir: local\n");

        // then
        Until.holds(
                "in trouble", () -> run(launcher("health")).out().contains("recording is paused"));

        // when
        run("mount", "-o", "remount,size=4g", "/var/lib/jpmxcfs").requireSuccess();

        // then
        Until.holds(
                "caught up",
                () -> run(launcher("history")).out().contains("changed while the disk was full"));
        Until.holds("checked", () -> !run(launcher("health")).out().contains("not checked yet"));
        assertEquals("OK: recording\n", run(launcher("health")).out());
        observer.destroy();
        assertEquals(0, observer.waitFor());
    }

    @Test
    void shouldRestoreThroughTheMountOfPmxcfsWhatThePageIsAskedTo() throws Exception {
        // given
        Files.writeString(served("storage.cfg"), "dir: local\n");
        Process observer = observe("--web=127.0.0.1:5411");
        Files.writeString(served("storage.cfg"), "dir: wrong\n");
        String token = jpmxcfs("web", "token", "add", "test").lines().findFirst().orElseThrow();
        Until.holds("the token", () -> jpmxcfs("history", "--all").contains("token"));
        String body = "{\"path\":\"storage.cfg\",\"at\":\"1\"}";

        // when
        CommandRun answer =
                run(
                        "curl",
                        "--silent",
                        "--show-error",
                        "--fail",
                        "--max-time",
                        "60",
                        "--header",
                        "Authorization: Bearer " + token,
                        "--data",
                        body,
                        "http://127.0.0.1:5411/api/v1/restore");

        // then
        assertEquals(0, answer.status(), answer::toString);
        assertEquals("dir: local\n", Files.readString(served("storage.cfg")));
        Until.holds("followed", () -> jpmxcfs("history").contains("token:te"));
        observer.destroy();
        assertEquals(0, observer.waitFor());
    }
}
