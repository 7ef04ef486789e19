package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.jpmxcfs.materializer.sqlite.LiveDatabase;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * An observer beside the original, whose program the variable {@code JPMXCFS_PEER} names.
 * RecordedObserverIT and ObservedNodeTest do without the original.
 */
class ObserverIT {
    private static final String PEER = System.getenv("JPMXCFS_PEER");
    private static final int PROGRAMS = 4;
    private static final int CHANGES_EACH = 400; // saves, each of several changes

    private Path root;
    @AutoClose private ObservedMachine machine;
    private Process pmxcfs;

    @BeforeEach
    void start() throws IOException {
        Assumptions.assumeTrue(PEER != null, "needs a pmxcfs in JPMXCFS_PEER");
        root = Workplace.fresh(ObserverIT.class);
        machine = new ObservedMachine(root);
        startPmxcfs("-l", "-f");
    }

    @Test
    void shouldNeitherUnmountPmxcfsNorAdviseIt() throws Exception {
        // given
        CommandRun umount = machine.tryJpmxcfs("umount");
        String pid = Long.toString(machine.observe().pid());

        // when
        CommandRun.of("kill", "-STOP", pid).requireSuccess();
        CommandRun health = machine.tryJpmxcfs("health");

        // then
        assertTrue(umount.err().contains("pmxcfs is mounted here"), umount::toString);
        assertTrue(health.out().contains("the observer does not answer"), health::toString);
        assertTrue(Files.exists(machine.served(".version")));
    }

    @Test
    void shouldRecordEachLogLineOnceAlsoOfABurstDuringItsStop() throws Exception {
        // given
        Process first = machine.observe();
        machine.jpmxcfs("log", "--add=before the stop");
        Until.holds("recorded", () -> machine.jpmxcfs("log").contains("before the stop"));
        assertTrue(Files.readString(machine.served(".clusterlog")).contains("before the stop"));
        machine.assertSameRowsAfterStopping(first);
        Path script = Path.of("src/test/resources/manual/send-ipc.py").toAbsolutePath();
        String burst = "for i in $(seq 80); do python3 $0 log alice@pve qm equal; done";

        // when
        machine.run("sh", "-c", burst, script.toString()).requireSuccess();
        machine.observe();
        machine.jpmxcfs("log", "--add=after the start");

        // then
        Until.holds("recorded", () -> machine.jpmxcfs("log").contains("after the start"));
        assertEquals(80, machine.jpmxcfs("log", "--since=1h", "--by=alice").lines().count());
        assertEquals(2, machine.jpmxcfs("log", "--by=jpmxcfs").lines().count());
        assertEquals("", machine.jpmxcfs("log", "--by=jpmxcfs-gap"));
    }

    @Test
    void shouldHaveEachChangeOfSeveralProgramsAndNoWrongAuthor() throws Exception {
        // given
        Process observer = machine.observe();
        Path script = Path.of("src/test/resources/observed-writer.pl").toAbsolutePath();

        // when
        List<Process> writers = new ArrayList<>();
        for (int i = 0; i < PROGRAMS; i++) {
            Path program = Files.copy(Path.of("/usr/bin/perl"), root.resolve("writer" + i));
            writers.add(
                    new ProcessBuilder(
                                    machine.command(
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
        List<JsonNode> history = machine.history("--all");

        // then
        machine.assertSameRowsAfterStopping(observer);
        int gaps = 0;
        Map<String, Integer> named = new TreeMap<>();
        for (JsonNode change : history) {
            String path = change.path("path").asString();
            String program = change.path("by").path("program").asString();
            gaps += change.path("kind").asString().equals("takeover") ? 1 : 0;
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
        Process observer = machine.observe();

        // when: versions of pmxcfs differ in the effect of these calls
        String calls =
                """
                cd /etc/pve && truncate --size=100 f g && printf abc | dd of=f conv=notrunc &&
                mkdir -p full/entry empty && ! mv -T full empty && mkdir -p empty && touch last
                """;
        machine.run("sh", "-c", calls).requireSuccess();
        Until.holds("followed", () -> !machine.history("last").isEmpty());

        // then
        machine.assertSameRowsAfterStopping(observer);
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
        machine.run("perl", "-e", saves).requireSuccess();
        long alone = versionOfPmxcfs() - first;
        machine.observe();

        // when
        machine.run("perl", "-e", saves).requireSuccess();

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
        Process observer = machine.observe();
        Files.writeString(machine.served("storage.cfg"), "dir: local\n");
        Files.writeString(machine.served("storage.cfg"), "dir: wrong\n");

        // when
        long first = machine.history("storage.cfg").get(1).path("index").asLong();
        machine.jpmxcfs("restore", "--yes", "storage.cfg", "--at=" + first);

        // then
        assertEquals("dir: local\n", Files.readString(machine.served("storage.cfg")));

        // when pmxcfs is killed, and starts again
        killPmxcfs();
        Until.holds("dead", () -> machine.tryJpmxcfs("health").out().contains("start pve-cluster"));
        assertTrue(machine.jpmxcfs("history").contains("storage local"));
        machine.run("umount", "/etc/pve").requireSuccess();
        startPmxcfs("-l", "-f");
        Files.writeString(machine.served("after"), "x");

        // then
        Until.holds("followed", () -> machine.jpmxcfs("history").contains("after"));
        Until.holds(
                "a program is named",
                () -> {
                    Files.writeString(machine.served("named"), "x");
                    return machine.history("named").stream().anyMatch(change -> change.has("by"));
                });
        observer.destroy();
        assertEquals(0, observer.waitFor());
        String advice = machine.tryJpmxcfs("health").out();
        assertTrue(advice.contains("start it with 'jpmxcfs observe'"), advice);
    }

    @Test
    void shouldNotBeHealthyWhilePmxcfsHasNoQuorum() throws Exception {
        // given a node of a cluster, without Corosync
        Files.writeString(machine.served("corosync.conf"), "totem {\n  config_version: 1\n}\n");
        killPmxcfs();
        machine.run("umount", "--lazy", "/etc/pve").requireSuccess();
        startPmxcfs("-f");

        // when
        machine.observe();

        // then
        CommandRun health = machine.tryJpmxcfs("health");
        assertEquals(2, health.status(), health::toString);
        assertTrue(health.out().contains("pmxcfs has no quorum"), health::toString);
    }

    private void killPmxcfs() {
        pmxcfs.destroyForcibly();
        Until.holds("the end of pmxcfs", () -> !Files.exists(machine.served(".version")));
    }

    private void startPmxcfs(String... options) throws IOException {
        List<String> command = new ArrayList<>(List.of(PEER));
        command.addAll(List.of(options));
        pmxcfs = machine.start(command, "pmxcfs.log");
        Until.holds("pmxcfs", () -> Files.exists(machine.served(".version")));
    }

    @Test
    void shouldNameWhoReplacesFilesByRenamingOthers() throws Exception {
        // given
        Process observer = machine.observe();
        Path wanted = Files.createDirectory(root.resolve("wanted"));
        for (String name : List.of("storage.cfg", "datacenter.cfg", "user.cfg")) {
            Files.writeString(wanted.resolve(name), "# " + name + "\n");
        }

        // when
        machine.jpmxcfs("apply", wanted.toString(), "--yes");

        // then
        List<JsonNode> history = machine.history("/");
        assertEquals(3, history.size(), history::toString);
        for (JsonNode change : history) {
            assertEquals("jpmxcfs", change.path("by").path("program").asString(), change::toString);
        }
        observer.destroy();
        assertEquals(0, observer.waitFor());
    }

    @Test
    void shouldGiveUpOldRuntimeStateRatherThanStopRecording() throws Exception {
        // given: room for 32 MiB beside what is left to pmxcfs
        machine.run("mkdir", "-p", "/var/lib/jpmxcfs").requireSuccess();
        machine.run("mount", "-t", "tmpfs", "-o", "size=160m", "tmpfs", "/var/lib/jpmxcfs")
                .requireSuccess();
        machine.observe();

        // when
        Files.createDirectories(machine.served("ha"));
        LargeSaves.replace(LargeSaves.to(machine.served("ha/manager_status")), 64 << 20);

        // then: saved again, since a retention that is still behind may give up this save, too
        Until.holds(
                "recorded",
                () -> {
                    Files.writeString(machine.served("storage.cfg"), "dir: last\n");
                    return machine.tryJpmxcfs("history", "--steps").out().contains("storage.cfg");
                });
        String log = Files.readString(root.resolve("observer.log"));
        assertFalse(log.contains("recording is paused"), log);
    }

    @Test
    void shouldLeaveTheRestOfAFullDiskToPmxcfsAndCatchUpLater() throws Exception {
        // given
        machine.run("mkdir", "-p", "/var/lib/jpmxcfs").requireSuccess();
        machine.run("mount", "-t", "tmpfs", "-o", "size=100m", "tmpfs", "/var/lib/jpmxcfs")
                .requireSuccess();
        Process observer = machine.observe();

        // when
        Files.writeString(machine.served("storage.cfg"), "dir: local\n");

        // then
        Until.holds(
                "in trouble",
                () -> machine.tryJpmxcfs("health").out().contains("recording is paused"));

        // when
        machine.run("mount", "-o", "remount,size=4g", "/var/lib/jpmxcfs").requireSuccess();

        // then
        Until.holds(
                "caught up",
                () ->
                        machine.tryJpmxcfs("history")
                                .out()
                                .contains("changed while the disk was full"));
        Until.holds(
                "checked", () -> !machine.tryJpmxcfs("health").out().contains("not checked yet"));
        assertEquals("OK: recording\n", machine.tryJpmxcfs("health").out());
        observer.destroy();
        assertEquals(0, observer.waitFor());
    }

    @Test
    void shouldRestoreThroughTheMountOfPmxcfsWhatThePageIsAskedTo() throws Exception {
        // given
        Files.writeString(machine.served("storage.cfg"), "dir: local\n");
        Process observer = machine.observe("--web=127.0.0.1:5411");
        Files.writeString(machine.served("storage.cfg"), "dir: wrong\n");
        String token =
                machine.jpmxcfs("web", "token", "add", "test").lines().findFirst().orElseThrow();
        Until.holds("the token", () -> machine.jpmxcfs("history", "--all").contains("token"));
        Until.holds(
                "the web UI listens",
                () ->
                        machine.run("curl", "--silent", "--head", "http://127.0.0.1:5411/").status()
                                == 0);
        String body = "{\"path\":\"storage.cfg\",\"at\":\"1\"}";

        // when
        CommandRun answer =
                machine.run(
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
        assertEquals("dir: local\n", Files.readString(machine.served("storage.cfg")));
        Until.holds("followed", () -> machine.jpmxcfs("history").contains("token:te"));
        observer.destroy();
        assertEquals(0, observer.waitFor());
    }
}
