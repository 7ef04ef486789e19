package org.jpmxcfs.fuse.tab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jpmxcfs.fuse.control.ControlServer;
import org.jpmxcfs.fuse.control.Handlers;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.util.RefusedException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The privileges that the tab's routes require, and what they tell the daemon of a user. */
class TabRoutesTest {
    @TempDir private Path directory;

    @BeforeAll
    static void requirePerl() {
        TabPerlTest.requirePerl();
    }

    @Test
    void shouldAddItsRoutesOnlyToProgramsOfTheApi() {
        String routes =
                """
                GET /
                DELETE /announcement
                GET /changes / Sys.Audit
                GET /changes/plan / Sys.Audit
                POST /changes/plan / Sys.Audit
                GET /findings / Sys.Audit
                GET /guests/{vmid} /vms/{vmid} VM.Audit
                GET /guests/{vmid}/blame /vms/{vmid} VM.Audit
                GET /guests/{vmid}/plan /vms/{vmid} VM.Audit
                POST /guests/{vmid}/plan /vms/{vmid} VM.Audit
                GET /guests/{vmid}/undo /vms/{vmid} VM.Audit
                POST /guests/{vmid}/undo /vms/{vmid} VM.Audit
                BELOW /jpmxcfs
                GET /nodes/{node} /nodes/{node} Sys.Audit
                GET /nodes/{node}/plan /nodes/{node} Sys.Audit
                POST /nodes/{node}/plan /nodes/{node} Sys.Audit
                GET /source
                """;

        assertEquals(new CommandRun(0, routes, ""), run("/usr/bin/pvedaemon", "routes"));
        assertEquals(new CommandRun(0, routes, ""), run("pvesh", "routes"));
        assertEquals(new CommandRun(0, "", ""), run("/usr/sbin/qm", "routes"));
    }

    @ParameterizedTest
    @CsvSource({"guest_changes", "blame", "undo"})
    void shouldLeaveTheVerdictOnAContainerToTheDaemon(String route) {
        assertEquals(
                run("pvedaemon", "call", route, "vmid=100", "change=1"),
                run("pvedaemon", "call", route, "vmid=200", "change=1"));
    }

    @ParameterizedTest
    @CsvSource({"guest_changes", "blame", "undo"})
    void shouldSayThatAGuestDoesNotExist(String route) {
        assertEquals(
                "409 there is no guest 999\n",
                run("pvedaemon", "call", route, "vmid=999", "change=1").out());
    }

    /** The stand-ins let carol audit the guest 100 and the storage nas, and allocate 200. */
    @Test
    void shouldTellTheDaemonNoMoreThanTheUserMayRead() throws IOException {
        // given
        List<TabUser> users = new CopyOnWriteArrayList<>();
        Handlers handlers = new Handlers();
        handlers.answer(
                TabRequests.ListChanges.class,
                asked -> {
                    users.add(asked.user());
                    throw new RefusedException("no history", "");
                });
        try (ControlServer server =
                new ControlServer(directory.resolve("etc-pve.socket"), handlers)) {
            server.start(false);

            // when
            run("pvedaemon", "call", "changes").requireSuccess();
            Until.holds("the daemon is asked", () -> !users.isEmpty());
        }

        // then
        TabUser user = users.getFirst();
        Map<String, Set<String>> granted = new HashMap<>(user.privileges());
        granted.values().removeIf(Set::isEmpty);
        assertEquals(
                new TabUser(
                        "carol@pve",
                        Map.of(
                                "/vms/100",
                                Set.of("VM.Audit"),
                                "/vms/200",
                                Set.of("VM.Allocate"),
                                "/storage/nas",
                                Set.of("Datastore.Audit")),
                        Set.of("carol@pve")),
                new TabUser(user.name(), granted, user.users()));
        assertTrue(user.privileges().keySet().containsAll(List.of("/vms/101", "/storage/nas/*")));
        assertEquals(
                PosixFilePermissions.fromString("rw-------"),
                Files.getPosixFilePermissions(directory.resolve("history-tab.lock")));
    }

    @Test
    void shouldForwardOnlyToNodesOfTheCluster() {
        assertEquals(
                "400 the source is no node of this cluster\n",
                run("pveproxy", "source", "source=node9").out());
    }

    private CommandRun run(String program, String... words) {
        return CommandRun.of(CommandRun.LIMIT, TabPerlTest.command(directory, program, words));
    }
}
