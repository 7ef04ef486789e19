package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** An observer beside a {@link RecordedPmxcfs}. */
class RecordedObserverIT {
    private static final String API = "http://127.0.0.1:5411/api/v1";
    private static final String HUNG = "pmxcfs does not answer";

    private RecordedPmxcfs pmxcfs;
    @AutoClose private ObservedMachine machine;

    @BeforeEach
    void start() throws IOException {
        Path root = Workplace.fresh(RecordedObserverIT.class);
        machine = new ObservedMachine(root);
        pmxcfs =
                new RecordedPmxcfs(
                        root.resolve("recording"), root.resolve("lib/pve-cluster/config.db"));
        replay("0-start");
    }

    @Test
    void shouldTellEachChangeAndShowEachPastContent() throws Exception {
        // given
        Process observer = machine.observe();

        // when
        for (String step : List.of("1-create", "2-edit", "3-append", "4-move", "5-delete")) {
            replay(step);
        }
        machine.awaitRecorded();

        // then
        List<JsonNode> guest = machine.history("100");
        assertEquals(List.of("create", "write", "rename", "delete"), kinds(guest));
        String atEdit = "--at=" + guest.get(1).path("index").asLong();
        assertEquals(
                recorded("2-edit", "nodes/node1/qemu-server/100.conf"),
                machine.jpmxcfs("show", "100", atEdit));
        String atEnd = "--at=" + guest.get(3).path("index").asLong();
        for (String file : List.of("storage.cfg", "user.cfg")) {
            assertEquals(recorded("5-delete", file), machine.jpmxcfs("show", file, atEnd));
        }
        assertEquals(0, gapCount());
        Until.holds("copied", () -> machine.jpmxcfs("log").contains("starting cluster log"));
        Until.holds("healthy", () -> machine.tryJpmxcfs("health").out().equals("OK: recording\n"));
        machine.assertSameRowsAfterStopping(observer);
    }

    @Test
    void shouldMarkWhatItHasMissedAndGoOnAfterARestart() throws Exception {
        // given
        Process first = machine.observe();
        replay("1-create");
        machine.awaitRecorded();
        assertEquals(List.of("create"), kinds(machine.history("100")));
        machine.assertSameRowsAfterStopping(first);

        // when
        replay("2-edit");
        Process second = machine.observe();
        replay("3-append");
        replay("4-move");
        machine.awaitRecorded();

        // then
        assertEquals(List.of("create", "takeover", "rename"), kinds(machine.history("100")));
        machine.assertSameRowsAfterStopping(second);
    }

    @Test
    void shouldAnswerAndWarnWhilePmxcfsHangsAndGoOnAfterIt() throws Exception {
        // given
        Process observer = machine.observe("--web=127.0.0.1:5411", "--metrics=127.0.0.1:5412");
        replay("1-create");
        machine.awaitRecorded();
        String change = machine.history("100").get(0).path("index").asString();

        // when
        Process hung = hangMount();

        // then
        Until.holds("named", () -> machine.tryJpmxcfs("health").out().contains(HUNG));
        assertEquals(2, machine.tryJpmxcfs("health").status());
        String guest = "/etc/pve/qemu-server/100.conf";
        assertAnswersAndWarns("vm 100", "history", guest);
        assertAnswersAndWarns("memory", "blame", "100");
        assertAnswersAndWarns("memory", "show", guest, "--at=now");
        assertAnswersAndWarns("starting the observer", "log");
        assertAnswersAndWarns("42", "query", "SELECT 42");
        assertAnswersAndWarns("not recording", "status");
        assertTrue(curl("http://127.0.0.1:5412/metrics").contains("jpmxcfs_quorate"));
        String csrf = logIn();
        String changes = curl(API + "/changes");
        assertTrue(changes.contains("100.conf") && changes.contains(HUNG), changes);
        String refusal =
                curl(
                        API + "/undo",
                        "--header",
                        csrf,
                        "--data",
                        "{\"change\":%s}".formatted(change));
        assertTrue(refusal.startsWith("HTTP/1.1 503") && refusal.contains(HUNG), refusal);
        CommandRun undo = machine.tryJpmxcfs("undo", change, "--yes");
        assertEquals(1, undo.status(), undo::toString);
        assertTrue(undo.err().contains(HUNG), undo::toString);

        // when it is killed, and leaves its mount
        hung.destroyForcibly();

        // then
        String stopped = "pmxcfs is not running";
        Until.holds("named", () -> machine.tryJpmxcfs("health").out().contains(stopped));
        assertTrue(machine.tryJpmxcfs("undo", change, "--yes").err().contains(stopped));

        // when it starts again
        machine.run("umount", "--lazy", "--no-canonicalize", "/etc/pve").requireSuccess();
        replay("2-edit");

        // then
        Until.holds("healthy", () -> machine.tryJpmxcfs("health").status() == 0);
        machine.awaitRecorded();
        assertEquals(List.of("create", "write"), kinds(machine.history("100")));
        machine.assertSameRowsAfterStopping(observer);
    }

    @Test
    @LongTest(Subject.OBSERVER)
    void shouldStartAndStopWhilePmxcfsHangsAndLeaveItsHistoryReadable() throws Exception {
        // given
        Process first = machine.observe();
        replay("1-create");
        machine.awaitRecorded();
        assertEquals(List.of("create"), kinds(machine.history("100")));
        hangMount();
        Until.holds("named", () -> machine.tryJpmxcfs("health").out().contains(HUNG));

        // when
        machine.assertSameRowsAfterStopping(first);

        // then
        assertEquals(List.of("create"), kinds(machine.history("100")));
        assertTrue(machine.tryJpmxcfs("health").out().contains("the observer is not running"));

        // when
        Process second = machine.observe();

        // then
        assertAnswersAndWarns("vm 100", "history");
        machine.assertSameRowsAfterStopping(second);
    }

    /** Starts a process that has the lock of pmxcfs, and a mount whose requests it never reads. */
    private Process hangMount() throws IOException {
        String script =
                """
                set -e
                exec 3<>/dev/fuse 4>/var/lib/pve-cluster/.pmxcfs.lockfile
                flock 4
                mount -i -c -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0,allow_other /dev/fuse /etc/pve
                exec sleep infinity
                """;
        return machine.start(List.of("sh", "-c", script), "pmxcfs.log");
    }

    private void assertAnswersAndWarns(String expected, String... arguments) {
        CommandRun run = machine.tryJpmxcfs(arguments).requireSuccess();
        assertTrue(run.out().contains(expected), run::toString);
        assertTrue(run.err().contains(HUNG), run::toString);
    }

    /** Opens a session of the web UI, and returns the header that a change needs. */
    private String logIn() {
        String link = machine.jpmxcfs("web").strip();
        String code = "{\"code\":\"%s\"}".formatted(link.substring(link.indexOf('#') + 1));
        return curl(API + "/session", "--data", code)
                .replaceFirst("(?s).*\"csrfToken\":\"([^\"]+)\".*", "X-CSRF-Token: $1");
    }

    /** The headers and the body of an answer. */
    private String curl(String url, String... options) {
        List<String> command = new ArrayList<>(List.of("curl", "-si", "--noproxy", "*", url));
        command.addAll(List.of("--cookie", "/run/cookies", "--cookie-jar", "/run/cookies"));
        command.addAll(List.of(options));
        return machine.run(command.toArray(String[]::new)).requireSuccess().out();
    }

    /** Does what pmxcfs did up to the end of a step: first the commits, then the mount. */
    private void replay(String step) throws IOException {
        pmxcfs.commitUpTo(step);
        machine.run("mount", "--bind", pmxcfs.mountAt(step).toString(), "/etc/pve")
                .requireSuccess();
    }

    private String recorded(String step, String file) throws IOException {
        return Files.readString(pmxcfs.mountAt(step).resolve(file));
    }

    private static List<String> kinds(List<JsonNode> changes) {
        return changes.stream().map(change -> change.path("kind").asString()).toList();
    }

    private long gapCount() throws IOException {
        return kinds(machine.history("--all")).stream().filter("takeover"::equals).count();
    }
}
