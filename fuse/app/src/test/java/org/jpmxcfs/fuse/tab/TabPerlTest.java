package org.jpmxcfs.fuse.tab;

import static org.jpmxcfs.fuse.tab.TabAsks.guestUndo;
import static org.jpmxcfs.fuse.tab.TabAsks.wholeUndo;
import static org.jpmxcfs.fuse.tab.TabStory.WEB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jpmxcfs.fuse.control.ControlServer;
import org.jpmxcfs.fuse.control.Handlers;
import org.jpmxcfs.fuse.control.StartingException;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.jpmxcfs.fuse.history.view.Coverage.Period;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck.Findings;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.log.util.RefusedException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The tab's Perl in taint mode, between stand-ins for Proxmox and the daemon's real socket. */
@Tag("slow")
class TabPerlTest {
    private static final String MODULES = "../src/proxmox-ui/perl";
    private static final String STAND_INS = "src/test/resources/proxmox-ui";
    private static final String LIBRARY =
            "<script src=\"/pve2/js/pvemanagerlib.js?ver=9\"></script>";

    @TempDir private Path directory;

    @BeforeAll
    static void requirePerl() {
        CommandRun loading = CommandRun.of("sh", "-c", "perl -MJSON::PP -MTime::HiRes -e 1");
        Prerequisites.require(loading.status() == 0, "the package perl");
    }

    @Test
    void shouldAddTheScriptOnlyToThePageOfTheManager() {
        CommandRun page = run("pveproxy", "page");

        assertEquals("", page.err());
        assertTrue(
                page.out()
                        .matches(
                                "\\Q"
                                        + LIBRARY
                                        + "\\E\\s*<script .*/jpmxcfs-history.js\\?ver=\\d+\"></script>"),
                page::toString);
        assertEquals(new CommandRun(0, "a console", ""), run("pveproxy", "page", "a console"));
    }

    @Test
    void shouldCostOnlyTheTabWhenItFails() throws IOException {
        CommandRun failed = run("pveproxy", "page", "unreadable");
        Files.createDirectory(directory.resolve("Jpmxcfs"));
        Files.writeString(directory.resolve("Jpmxcfs/Daemon.pm"), "sub {");
        CommandRun broken = run("pveproxy", "page").requireSuccess();

        assertEquals("unreadable", failed.requireSuccess().out());
        assertTrue(
                failed.err().startsWith("jpmxcfs: the page has no History tab"), failed::toString);
        assertEquals(LIBRARY, broken.out());
        assertTrue(
                broken.err().startsWith("jpmxcfs: the History tab is not loaded"),
                broken::toString);
        assertEquals("", run("pvedaemon", "routes").out());
    }

    @ParameterizedTest
    @CsvSource({
        "none=, localhost",
        "node2=1000, node2",
        "node3=1000, localhost",
        "node1=990 node2=1000 of_node2=10-OPEN, node2",
        "node1=500 node2=1000 of_node2=10-OPEN, node2",
        "node1=1000 source=node2, node2",
        "node2=1000 client=::ffff:2, node2"
    })
    void shouldForwardToANodeThatHasAHistory(String announced, String node) {
        assertEquals(node, forwardedTo(announced));
    }

    /** A node with an older package would send the request back. */
    @Test
    void shouldNotForwardFromOneStoppedDaemonToAnother() {
        assertEquals("localhost", forwardedTo("node1=1000 node2=1000"));
    }

    /** A daemon that was killed has left its periods. */
    @Test
    void shouldNotForwardARequestASecondTime() {
        assertEquals(
                "localhost", forwardedTo("node1=1000 node2=1000 of_node2=10-OPEN client=::ffff:2"));
    }

    private String forwardedTo(String announced) {
        String words = "source " + announced.replace("OPEN", Long.MAX_VALUE + "@0");
        return run("pveproxy", words.split(" ", -1)).out().strip();
    }

    @Test
    void shouldNameTheNodeThatAnswersWithoutAskingIt() {
        assertEquals("{\"source\":\"node2\"}", call("source", "node2="));
        assertEquals("{\"source\":\"node1\"}", call("source", "node1=", "node2="));
    }

    @ParameterizedTest
    @CsvSource({"changes", "node_changes", "guest_changes", "blame", "undo", "plan", "findings"})
    void shouldAskForNothingIfThePrivilegesAreUnknown(String route) {
        assertEquals(
                "500 Proxmox on node1 cannot read your privileges from pmxcfs;"
                        + " see 'jpmxcfs health' there\n",
                call(route, "vmid=100", "change=1", "pmxcfs=stopped"));
    }

    @Test
    void shouldBlameThePermissionsOfAGuestForWhoMayReadThem() throws IOException {
        try (TabStory history = TabStory.in(directory)) {
            history.save("carol@pve", WEB, "cores: 1\n");
            history.save("carol@pve", "user.cfg", "acl:1:/vms/100:bob@pve:PVEVMUser:\n");
            try (ControlServer server = new ControlServer(socket(), handlersOf(history.tab()))) {
                server.start(false);

                assertTrue(patiently("blame", "vmid=100", "role=Sys.Audit").contains("PVEVMUser"));
                assertFalse(patiently("blame", "vmid=100").contains("PVEVMUser"));
            }
        }
    }

    /** 4503599627370516 asks for the version 20. */
    @ParameterizedTest
    @CsvSource({
        "of_node1=30-OPEN of_node2=10-OPEN, node2",
        "of_node1=10-OPEN of_node2=10-OPEN, node1",
        "of_node1=30-OPEN of_node2=10-OPEN node2=500, node1",
        "of_node1=30-OPEN of_node3=10-OPEN, node1",
        "of_node1=30-OPEN of_node2=10-OPEN before=7 source=node1, node1",
        "of_node1=20-OPEN of_node2=5-20@1+40-OPEN before=4503599627370516 source=node1, node2",
        "of_node1=10-OPEN of_node2=5-OPEN before=4503599627370516 source=node2, node1",
        "of_node1=20-OPEN of_node2=5-19@1+40-OPEN before=4503599627370516, localhost",
        "of_node1=30-OPEN of_node2=10-OPEN client=::ffff:2, localhost",
        "of_node2=10-OPEN, localhost"
    })
    void shouldForwardToTheNodeWhosePeriodReachesFurthestBack(String announced, String node)
            throws IOException {
        try (ServerSocketChannel own = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            own.bind(UnixDomainSocketAddress.of(socket()));

            assertEquals(node, forwardedTo("node1=1000 node2=1000 node3=1000 " + announced));
        }
    }

    @Test
    void shouldMergeThePeriodsOfTheOtherNodes() {
        AtomicReference<List<Period>> elsewhere = new AtomicReference<>();
        Handlers handlers = new Handlers();
        handlers.answer(
                TabRequests.ListChanges.class,
                asked -> {
                    elsewhere.set(asked.elsewhere());
                    throw new RefusedException("no history", "");
                });
        try (ControlServer server = new ControlServer(socket(), handlers)) {
            server.start(false);

            patiently(
                    "changes",
                    "of_node4=10-20@1+30-40@2+51-60@3+70-" + Long.MAX_VALUE + "@0",
                    "of_node5=12-15@4+18-30@5+35-50@6+80-90@7");
        }

        assertEquals(
                List.of(
                        new Period(10, 50, 6),
                        new Period(51, 60, 3),
                        new Period(70, Long.MAX_VALUE, 0)),
                elsewhere.get());
    }

    @Test
    void shouldPassTheUsersPrivilegesToTheDaemon() throws IOException {
        try (TabStory history = TabStory.in(directory)) {
            history.save("carol@pve", WEB, "name: Größe\n");
            long change = history.save("carol@pve", WEB, "name: web\n");
            history.save("bob@pve", ClusterStory.vm("node1", 101), "name: hidden\n");
            try (ControlServer server = new ControlServer(socket(), handlersOf(history.tab()))) {
                server.start(false);

                String ofGuest = patiently("guest_changes", "vmid=100", "limit=1", "setting=name");
                String ofNode = patiently("node_changes", "node=node1");
                String plan = patiently("undo", "vmid=100", "change=" + change);
                String blame = patiently("blame", "vmid=100");
                String found =
                        patiently("node_changes", "node=node1", "search=-> web", "kind=ct,vm");
                String whole = patiently("guest_plan", "vmid=100", "change=" + change);

                assertTrue(found.contains("Größe -> web") && !found.contains("created"), found);
                assertTrue(whole.contains("\"command\":\"jpmxcfs undo "), whole);

                assertTrue(blame.contains("\"user\":\"carol@pve\",\"value\":\"web\""), blame);
                assertTrue(ofGuest.contains("{\"after\":\"web\",\"before\":\"Größe\""), ofGuest);
                assertTrue(ofGuest.contains("\"older\":" + change), ofGuest);
                assertTrue(ofNode.contains("vm 100 web") && ofNode.contains("carol@pve"), ofNode);
                assertTrue(ofNode.contains("\"notes\":[\"" + TabStory.NOTE), ofNode);
                assertFalse(ofNode.contains("hidden"), ofNode);
                assertTrue(plan.contains("\"requests\":[{\"name\":\"Größe\"}]"), plan);
                assertEquals("409 there is no guest 101\n", patiently("guest_changes", "vmid=101"));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "cores: 1|, change \\w+ is undone already",
        "cores: 2||[PENDING]|cores: 1|, vm 100: cores .* pending until the guest restarts"
    })
    void shouldMarkTheRefusalOfAChangeThatIsUndone(String present, String reason)
            throws IOException {
        try (TabStory history = TabStory.in(directory)) {
            history.save("carol@pve", WEB, "cores: 1\n");
            long change = history.save("carol@pve", WEB, "cores: 2\n");
            history.save("carol@pve", WEB, present.replace('|', '\n'));
            try (ControlServer server = new ControlServer(socket(), handlersOf(history.tab()))) {
                server.start(false);

                String answer = patiently("undo", "vmid=100", "change=" + change);

                assertTrue(answer.matches("409 undone " + reason + "\n"), answer);
            }
        }
    }

    @Test
    void shouldOfferSettingsToUndoAndPassTheChosenOnes() throws IOException {
        try (TabStory history = TabStory.in(directory)) {
            history.save("carol@pve", WEB, "cores: 1\nmemory: 1\nonboot: 1\n");
            long change = history.save("carol@pve", WEB, "cores: 2\nmemory: 2\n");
            try (ControlServer server = new ControlServer(socket(), handlersOf(history.tab()))) {
                server.start(false);

                String rows = patiently("guest_changes", "vmid=100", "limit=1");
                String plan =
                        patiently("undo", "vmid=100", "change=" + change, "only=cores,onboot");

                assertTrue(rows.contains("\"choices\":[\"cores\",\"memory\",\"onboot\"]"), rows);
                assertTrue(plan.contains("[{\"cores\":\"1\",\"onboot\":\"1\"}]"), plan);
            }
        }
    }

    @Test
    void shouldPassEveryPathThatIsAnExceptionWithARequestForFindings() {
        AtomicReference<TabUser> user = new AtomicReference<>();
        Handlers handlers = new Handlers();
        handlers.answer(
                TabRequests.ListFindings.class,
                asked -> {
                    user.set(asked.user());
                    return new Findings(List.of());
                });
        try (ControlServer server = new ControlServer(socket(), handlers)) {
            server.start(false);

            patiently("findings");
        }

        assertEquals(
                List.of("/*", "/storage/nas", "/storage/nas/*"),
                user.get().privileges().keySet().stream()
                        .filter(path -> !path.matches("/|/(nodes|vms)/.*"))
                        .sorted()
                        .toList());
    }

    @Test
    void shouldGiveAnAdministratorTheFindingsAndTheRowsOfMappings() throws IOException {
        String auditor =
                "role=Datastore.Audit,Pool.Audit,SDN.Audit,Sys.Audit,VM.Audit,VM.Config.Options";
        try (TabStory history = TabStory.in(directory)) {
            history.save("carol@pve", "mapping/usb.cfg", "dongle\n\tmap id=abcd:0001,node=node1\n");
            Handlers handlers = handlersOf(history.tab());
            handlers.answer(
                    TabRequests.ListFindings.class,
                    asked -> HistoryTab.findings(asked.user(), () -> new Findings(List.of())));
            try (ControlServer server = new ControlServer(socket(), handlers)) {
                server.start(false);

                String findings = patiently("findings", auditor + ",Mapping.Audit");
                String changes = patiently("changes", auditor + ",Mapping.Audit");

                assertTrue(findings.contains("\"findings\":[]"), findings);
                assertTrue(changes.contains("mapping"), changes);
                assertTrue(patiently("findings", auditor).startsWith("409 "));
                assertFalse(patiently("changes", auditor).contains("mapping"));
            }
        }
    }

    @Test
    void shouldGiveUpOnADaemonThatIsMissingFrozenOrDead() throws IOException {
        String missing = call("changes");
        String frozen;
        try (ServerSocketChannel silent = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            silent.bind(UnixDomainSocketAddress.of(socket()));
            frozen = call("changes");
        }
        String dead = call("changes");

        assertTrue(missing.matches("503 .* run 'jpmxcfs observe --install'\n"), missing);
        assertTrue(frozen.startsWith("503 jpmxcfs on node1 does not answer within 2 s"), frozen);
        assertTrue(dead.startsWith("503 jpmxcfs on node1 does not run"), dead);
    }

    @Test
    void shouldLetTheScriptRetryWhileTheHistoryStarts() {
        Handlers handlers = new Handlers();
        handlers.relay(
                "tab-changes",
                _ -> {
                    throw new StartingException();
                });
        try (ControlServer server = new ControlServer(socket(), handlers)) {
            server.start(false);

            assertEquals(
                    "429 the history process is starting; try it again\n", patiently("changes"));
        }
    }

    @Test
    void shouldNameTheNodeWhoseDaemonIsStopped() {
        assertTrue(
                call("changes", "node1=", "node2=").startsWith("503 jpmxcfs on node1 is stopped"));
        assertTrue(
                call("changes", "node2=", "node3=").startsWith("503 jpmxcfs on node2 is stopped"));
        assertEquals(
                "503 the history is on node3, which node1 cannot reach; see 'pvecm status'\n",
                call("changes", "node3="));
    }

    @Test
    void shouldRefuseARequestWhileAnotherIsOpen() throws IOException {
        try (ServerSocketChannel silent = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            silent.bind(UnixDomainSocketAddress.of(socket()));
            List<String> locked =
                    new ArrayList<>(List.of("flock", directory + "/history-tab.lock"));
            locked.addAll(command("pvedaemon", "call", "changes"));

            String answer = CommandRun.of(CommandRun.LIMIT, locked).out();

            assertTrue(answer.startsWith("429 "), answer);
        }
    }

    @Test
    void shouldWarnWhileThePageLacksTheScript() throws IOException {
        Path script = directory.resolve("watch.pl");
        String start = "use lib qw(%s %s); use StandIns;\n".formatted(MODULES, STAND_INS);
        String watching = Files.readString(Path.of("../src/proxmox-ui/watch.pl"));
        try (TabWatch watch =
                new TabWatch(
                        script, List::of, Optional::empty, () -> true, () -> 0, TabWatch.RUN_MAX)) {
            Files.writeString(script, start + watching);
            watch.attempt();
            Optional<String> gone = watch.warning();
            Files.writeString(
                    script, start + "$StandIns::PAGE = '/pve2/js/jpmxcfs-history.js';" + watching);
            watch.attempt();

            assertTrue(gone.orElseThrow().contains("pveproxy has not loaded it"), gone::toString);
            assertEquals(Optional.empty(), watch.warning());
            assertEquals(
                    "announced jpmxcfs-history\n", CommandRun.of("perl", script.toString()).err());
        }
    }

    private static Handlers handlersOf(HistoryTab tab) {
        Handlers handlers = new Handlers();
        handlers.answer(TabRequests.ListChanges.class, tab::changes);
        handlers.answer(
                TabRequests.ListBlame.class, asked -> tab.blame(asked.user(), asked.guest()));
        handlers.answer(
                TabRequests.PlanUndo.class,
                asked ->
                        tab.undo(
                                guestUndo(
                                        asked.user(),
                                        asked.guest(),
                                        asked.change(),
                                        asked.only())));
        handlers.answer(
                TabRequests.PlanWholeUndo.class,
                asked -> tab.plan(wholeUndo(asked.user(), asked.change())));
        return handlers;
    }

    private Path socket() {
        return directory.resolve("etc-pve.socket");
    }

    /** Two seconds are short for a cold Java on a busy machine. */
    private String patiently(String... words) {
        return Polling.until(
                Duration.ofMinutes(1), () -> call(words), answer -> !answer.contains("within 2 s"));
    }

    private String call(String... words) {
        List<String> command = command("pvedaemon", "call");
        command.addAll(List.of(words));
        CommandRun run = CommandRun.of(CommandRun.LIMIT, command).requireSuccess();
        assertEquals("", run.err());
        return run.out();
    }

    private CommandRun run(String program, String... words) {
        return CommandRun.of(CommandRun.LIMIT, command(program, words));
    }

    private List<String> command(String program, String... words) {
        return command(directory, program, words);
    }

    /** Runs the tab's Perl as a part of one of Proxmox's programs. */
    static List<String> command(Path directory, String program, String... words) {
        List<String> command = new ArrayList<>(List.of("perl", "-T", "-I" + directory));
        command.addAll(List.of("-I" + MODULES, "-I" + STAND_INS, STAND_INS + "/program.pl"));
        command.addAll(List.of(program, directory.toString()));
        command.addAll(List.of(words));
        return command;
    }
}
