package org.jpmxcfs.fuse.it.corosync;

import static org.jpmxcfs.fuse.it.cluster.Cluster.patiently;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cluster.membership.MembershipFile;
import org.jpmxcfs.fuse.cluster.switchover.NodeReadiness;
import org.jpmxcfs.fuse.cluster.switchover.Switchover;
import org.jpmxcfs.fuse.cluster.switchover.SwitchoverFiles;
import org.jpmxcfs.fuse.data.Engine;
import org.jpmxcfs.fuse.files.MountedFiles;
import org.jpmxcfs.fuse.it.ConstantReaders;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.fuse.it.InProcess;
import org.jpmxcfs.fuse.it.Steps;
import org.jpmxcfs.fuse.it.cluster.Cluster;
import org.jpmxcfs.fuse.it.cluster.Lan;
import org.jpmxcfs.fuse.it.cluster.Pace;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.status.OrderStatus.Mode;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.tree.Tree;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * A cluster that changes its engine while it works, from Corosync to Raft and back. Each test runs
 * by itself too; in their order, most find the engine that they need.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SwitchoverIT {
    private static final int COUNT = Integer.getInteger("switchover.nodes", 3);

    /** More nodes leave a small machine no time for clients that write without a pause. */
    private static final long PAUSE_NANOS = COUNT > 3 ? TimeUnit.MILLISECONDS.toNanos(10) : 0;

    private static final Mode OWN_ENGINE = Mode.RAFT;
    private static final Mode COROSYNC = Mode.COROSYNC;

    private static CorosyncCluster cluster;

    @BeforeAll
    static void startCluster() throws IOException {
        cluster = CorosyncCluster.of(SwitchoverIT.class, COUNT, 2);
    }

    @AfterAll
    static void stopCluster() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }

    /** It follows another test: on a busy machine, cold daemons under load answer too late. */
    @TestFactory
    @Order(6)
    Stream<DynamicTest> shouldLoseNothingWhileClientsWriteOnEveryNode() {
        use(COROSYNC);
        patiently(() -> Files.writeString(cluster.node(3).path("long-before"), "kept"));
        patiently(() -> Files.createDirectory(cluster.node(1).path("written")));
        patiently(() -> Files.createDirectory(cluster.node(1).path("firewall")));
        cluster.awaitEqual();
        Pace pace = new Pace();
        List<Client> clients =
                cluster.nodes().stream().limit(3).map(node -> new Client(node, pace)).toList();
        clients.forEach(Thread::start);
        awaitProgress(clients);
        return Steps.inOrder(
                        dynamicTest("a dry run changes nothing", SwitchoverIT::dryRun),
                        dynamicTest(
                                "clients go on with Raft",
                                () -> change("raft", OWN_ENGINE, pace, clients)),
                        dynamicTest("the firewall has rules for Raft", SwitchoverIT::requireRules),
                        dynamicTest(
                                "clients go on with Corosync",
                                () -> change("corosync", COROSYNC, pace, clients)),
                        dynamicTest(
                                "all nodes have each acknowledged file",
                                () -> requireWritten(clients)),
                        dynamicTest(
                                "the history goes on",
                                () -> requireHistory(cluster.node(1).path("long-before"))))
                .onClose(() -> clients.forEach(client -> client.isStopped = true));
    }

    private static void dryRun() {
        CommandRun plan = switchTo("netty", "--dry-run");

        assertTrue(plan.out().contains("\nnode2 "), plan::toString);
        assertEquals(List.of(COROSYNC), modes());
    }

    private static void change(String engine, Mode mode, Pace pace, List<Client> clients)
            throws Exception {
        restartPauses(clients);
        try (ConstantReaders readers = startReaders()) {
            pace.hurryThrough(() -> switchTo(engine));
            awaitProgress(clients);
            readers.requireWholeReads();
        }
        printPause("to " + engine, clients);

        assertEquals(List.of(mode), modes());
        Until.holds("Proxmox's tools see a quorum", SwitchoverIT::showsQuorum);
    }

    private static ConstantReaders startReaders() {
        return ConstantReaders.start(COUNT, 1, (id, path) -> cluster.node(id).path(path));
    }

    private static void requireRules() throws IOException {
        String rules = Files.readString(cluster.node(1).path("firewall/cluster.fw"));
        assertTrue(rules.contains("-p tcp -dport 5410"), rules);
    }

    private static void requireWritten(List<Client> clients) throws Exception {
        for (Client client : clients) {
            client.isStopped = true;
            client.join();
            assertTrue(client.writtenCount() > 0);
        }
        cluster.awaitEqual();

        assertTrue(clients.stream().noneMatch(client -> client.hasMissedCluster));
        for (Client client : clients) {
            for (CorosyncNode node : cluster.nodes()) {
                for (String name : client.written) {
                    assertEquals(name, Files.readString(node.path("written/" + name)));
                }
            }
        }
    }

    @Test
    @Order(2)
    @LongTest(Subject.COROSYNC)
    void shouldNotLetCorosyncCountASeparatedNode() throws IOException {
        // given a Corosync that has read the section of a separated node
        use(OWN_ENGINE);
        Member former = new Member(COUNT + 1, "former", unusedAddress(), 5410, true);
        MembershipFile file = new MembershipFile(new MountedFiles(cluster.node(1).path("")));
        file.change(conf -> conf.withNode(former).withSeparated("former"));
        for (CorosyncNode node : cluster.nodes()) {
            Until.holds(
                    "the machine has the file",
                    () -> Files.readString(node.corosync().config()).contains("former"));
        }
        runOnFirstHost("corosync-cfgtool", "-R").requireSuccess();
        Until.holds("Corosync counts it", () -> expectedVotes() == COUNT + 1);
        String health = InProcess.run("health", "--mount=" + cluster.node(1).path("")).out();
        assertTrue(health.contains("still lists the separated node former"), health);

        // when
        use(COROSYNC);

        // then
        assertFalse(file.read().lists("former"));
        Until.holds("Corosync counts only the members", () -> expectedVotes() == COUNT);
    }

    private static String unusedAddress() {
        return cluster.lan().host(1).address().replaceFirst("\\d+$", "200");
    }

    private static CommandRun runOnFirstHost(String... words) {
        List<String> command = new ArrayList<>(cluster.lan().host(1).entering());
        command.addAll(List.of(words));
        return CommandRun.of(CommandRun.LIMIT, command);
    }

    private static int expectedVotes() {
        String status = runOnFirstHost("corosync-quorumtool", "-s").out();
        return Integer.parseInt(status.replaceFirst("(?s).*Expected votes: +(\\d+).*", "$1"));
    }

    @TestFactory
    @Order(8)
    @LongTest(Subject.COROSYNC)
    Stream<DynamicTest> shouldKeepASecondLink() {
        use(OWN_ENGINE);
        cluster.lan().addSecondNetwork();
        return Steps.inOrder(
                        dynamicTest("set-addresses adds it", SwitchoverIT::addSecondLink),
                        dynamicTest("the change to Corosync keeps it", () -> keepsLinks(COROSYNC)),
                        dynamicTest("the change to Raft keeps it", () -> keepsLinks(OWN_ENGINE)),
                        dynamicTest("it replaces the first", SwitchoverIT::loseFirstNetwork))
                .onClose(() -> cluster.nodes().forEach(node -> node.corosync().host().plugIn()));
    }

    private static void addSecondLink() {
        List<String> command = new ArrayList<>(List.of("cluster", "set-addresses", "--yes"));
        for (int i = 1; i <= COUNT; i++) {
            command.add("node" + i + "=," + cluster.lan().host(i).secondAddress());
        }
        command.add("--mount=" + cluster.node(1).path(""));

        cluster.lan()
                .host(1)
                .inside(() -> InProcess.run(command.toArray(String[]::new)))
                .requireSuccess();

        assertEquals(List.of(true, true), linksTo(2).stream().map(OrderStatus.Link::up).toList());
    }

    private static void keepsLinks(Mode mode) throws IOException {
        use(mode);

        String conf = Files.readString(cluster.node(2).path("corosync.conf"));
        assertTrue(conf.contains("ring1_addr: " + cluster.lan().host(2).secondAddress()), conf);
    }

    private static void loseFirstNetwork() {
        cluster.nodes().forEach(node -> node.corosync().host().unplug());

        Until.holds("node1 knows why link 0 is down", () -> linksTo(2).get(0).trouble() != null);
        for (CorosyncNode node : cluster.nodes()) {
            patiently(() -> Files.writeString(node.path("second-link"), "kept"));
        }
        CommandRun status = InProcess.run("cluster", "status", cluster.node(1).path("").toString());
        assertTrue(status.out().contains("link 0 to node2"), status::toString);
    }

    /** As the first node sees them. */
    private static List<OrderStatus.Link> linksTo(int id) {
        return cluster.node(1).status().order().members().stream()
                .filter(member -> member.id() == id)
                .findFirst()
                .orElseThrow()
                .links();
    }

    @Test
    @Order(4)
    @LongTest(Subject.COROSYNC)
    void shouldEndWithOneEngineWhenNodesDieMeanwhile() throws Exception {
        // given
        use(COROSYNC);
        patiently(() -> Files.writeString(cluster.node(3).path("before"), "kept"));
        Switchover switchover =
                Switchover.begin(
                        new MountedFiles(cluster.node(1).path("")),
                        Engine.NETTY,
                        LockSupport::parkNanos);
        Map<String, NodeReadiness> answers = switchover.answers();
        assertEquals(COUNT, answers.size());
        assertTrue(answers.values().stream().allMatch(NodeReadiness::isReady), answers::toString);

        // when one node misses the decision, and another dies while it carries that out
        try (ConstantReaders readers = startReaders()) {
            cluster.node(3).kill();
            Until.holds("it is missed", () -> cluster.node(1).onlineCount() == COUNT - 1);
            switchover.decide(answers, 0);
            Until.holds(
                    "the other node has applied it",
                    () ->
                            Files.exists(cluster.node(2).path(Tree.SEAL))
                                    || cluster.node(2).status().order().mode().equals(OWN_ENGINE));
            cluster.node(2).kill();
            cluster.node(3).launch();
            cluster.node(2).launch();
            cluster.node(3).daemon().awaitMounted();
            cluster.node(2).daemon().awaitMounted();

            // then all use the new engine, or the old one if two nodes were without it for long
            Until.holds("all use one engine", SwitchoverIT::isSettled);
            patiently(() -> Files.writeString(cluster.node(3).path("after"), "kept"));
            readers.requireWholeReads();
        }
        cluster.node(1).clusterStatus("--verify").requireSuccess();
        requireHistory(cluster.node(1).path("before"));
        cluster.awaitSameVersion();
        for (CorosyncNode node : cluster.nodes()) {
            assertEquals("kept", Files.readString(node.path("before")));
            assertEquals("kept", Files.readString(node.path("after")));
        }
    }

    @Test
    @Order(1)
    @LongTest(Subject.COROSYNC)
    void shouldReturnToCorosyncWhenTheNewEngineFindsNoMajority() throws Exception {
        // given
        use(COROSYNC);
        Switchover switchover =
                Switchover.begin(
                        new MountedFiles(cluster.node(1).path("")),
                        Engine.NETTY,
                        LockSupport::parkNanos);
        Map<String, NodeReadiness> answers = switchover.answers();
        int port = switchover.conf().nodes().get(0).port();

        // when all nodes apply the decision, and none reaches another
        for (CorosyncNode node : cluster.nodes()) {
            Prerequisites.require(node.corosync().host().block(port), "the package nftables");
        }
        try {
            FutureTask<Void> decision =
                    new FutureTask<>(() -> {
                        switchover.decide(answers, 0);
                        return null;
                    });
            // It ends when it has given its lock back, which takes an engine that works.
            DaemonThreads.create("decision", decision).start();
            Until.holds("all begin with it", () -> allUse(OWN_ENGINE));

            // then
            Until.holds("all are back", () -> allUse(COROSYNC) && isSettled());
            decision.get();
            patiently(() -> Files.writeString(cluster.node(2).path("returned"), "kept"));
            cluster.awaitEqual();
        } finally {
            cluster.nodes().forEach(node -> node.corosync().host().lose(0));
        }
    }

    @Test
    @Order(5)
    void shouldRefuseChangesOnANodeWithFilesFromBeforeTheChange() throws Exception {
        // given
        CorosyncNode node = cluster.node(COUNT);
        use(OWN_ENGINE);
        node.stop();
        Path data = node.daemon().data();
        Path kept = node.daemon().beside("kept");
        CommandRun.of("cp", "-a", data.toString(), kept.toString()).requireSuccess();
        FileTree.delete(node.daemon().data("cluster"));
        List<CorosyncNode> others = cluster.nodes().subList(0, COUNT - 1);
        for (CorosyncNode other : others) {
            other.stop();
        }

        // when its machine starts before the daemons of the others: Corosync first sees no other
        // node, and then has quorum
        node.corosync().stop();
        node.start();
        node.corosync().start();
        Until.holds(
                "it waits for the others",
                () -> {
                    assertFalse(node.status().quorate());
                    return node.status()
                            .order()
                            .cluster()
                            .trouble()
                            .contains("until jpmxcfs or pmxcfs runs on node1, node2");
                });
        assertThrows(IOException.class, () -> Files.createFile(node.path("lost")));

        // when it goes on alone after half a minute, restarts, and the others start later, by units
        // that were written for the old engine
        patiently(() -> Files.createFile(node.path("alone")));
        node.stop();
        node.start();
        for (CorosyncNode other : others) {
            other.daemon().launchInForeground("--no-ipc", "--move-stray", "--engine=corosync");
        }
        Until.holds(
                "it says why",
                () -> node.status().order().cluster().trouble().contains("predates the switch"));

        // then
        assertFalse(node.status().quorate());
        String trouble = node.status().order().cluster().trouble();
        assertTrue(trouble.contains("'jpmxcfs history' lists"), trouble);
        assertThrows(IOException.class, () -> Files.createFile(node.path("lost")));
        node.stop();
        FileTree.delete(data);
        Files.move(kept, data);
        node.start();
        others.forEach(other -> other.daemon().awaitMounted());
        Until.holds("all use one engine", SwitchoverIT::isSettled);
        assertEquals(List.of(OWN_ENGINE), modes());
        String log = others.get(0).daemon().foregroundErr();
        assertTrue(log.contains("--engine=corosync has no effect"), log);
    }

    @Test
    @Order(7)
    @LongTest(Subject.COROSYNC)
    void shouldTakeOutMembersWithoutAMountBeforeTheChangeToCorosync() throws Exception {
        // given
        use(OWN_ENGINE);
        try (Daemon witness = join(COUNT + 1, "--witness");
                Daemon standby = join(COUNT + 2, "--standby")) {
            Until.holds(
                    "both take part",
                    () -> cluster.node(1).status().order().onlineCount() == COUNT + 2);

            // when
            CommandRun change = switchTo("corosync");

            // then
            for (Daemon other : List.of(witness, standby)) {
                String name = other.beside("").getFileName().toString();
                assertTrue(change.err().contains(name + " is removed first"), change::toString);
            }
            Until.holds("all use one engine", SwitchoverIT::isSettled);
            assertEquals(List.of(COROSYNC), modes());
            String conf = Files.readString(cluster.node(1).path("corosync.conf"));
            assertFalse(conf.contains("jpmxcfs {"), conf);
            patiently(() -> Files.writeString(cluster.node(2).path("without-them"), "kept"));
            cluster.awaitEqual();
        }
    }

    /** Lets another member join, without a mount, on a host that has no Corosync. */
    private static Daemon join(int number, String kind) throws IOException {
        Lan.Host host = cluster.lan().host(number);
        String name = "node" + number;
        Daemon joined = Daemon.member(cluster.lan().root(number), host.entering(), name);
        String mount = cluster.node(1).path("").toString();
        CommandRun invited = InProcess.run("cluster", "invite", name, kind, mount);
        String token = invited.requireSuccess().out().lines().findFirst().orElseThrow();
        String address = "--address=" + host.address();
        host.runOnData(joined.data(), "cluster", "join", token, "--node=" + name, address)
                .requireSuccess();
        joined.setEnvironment("JPMXCFS_JAVA_OPTS", Cluster.SMALL);
        joined.launchInForeground("--no-ipc");
        return joined;
    }

    @Test
    @Order(3)
    @LongTest(Subject.COROSYNC)
    void shouldLeaveNoRequestWhenTheCommandIsInterrupted() throws Exception {
        // given a node that does not answer, so that the command waits
        use(COROSYNC);
        Path request = cluster.node(1).path(SwitchoverFiles.REQUEST);
        cluster.node(3).signal("STOP");
        try {
            AtomicReference<Process> started = new AtomicReference<>(startSwitch());
            Until.holds(
                    "it asks the nodes",
                    () -> {
                        if (!started.get().isAlive()) { // a busy daemon has not answered in time
                            started.set(startSwitch());
                        }
                        return Files.exists(request);
                    });

            // when
            started.get().destroy(); // the same path as for Ctrl-C
            assertTrue(started.get().waitFor(10, TimeUnit.MINUTES));

            // then
            assertFalse(Files.exists(request));
            assertFalse(Files.exists(cluster.node(1).path("priv/lock/file-corosync_conf")));
        } finally {
            cluster.node(3).signal("CONT");
        }
    }

    private static Process startSwitch() throws IOException {
        return cluster.node(1).daemon().startOnMount("cluster", "switch-engine", "--yes", "netty");
    }

    /** The file was written before the change of the engine, and not since. */
    private static void requireHistory(Path file) {
        CommandRun history = InProcess.run("history", file.toString()).requireSuccess();
        assertTrue(history.out().contains("before"), history::toString);
    }

    /** Returns when all nodes work with this engine, by its name in the status. */
    private static void use(Mode mode) {
        Until.holds("all use one engine", SwitchoverIT::isSettled);
        if (!allUse(mode)) {
            switchTo(mode.equals(OWN_ENGINE) ? "netty" : "corosync");
            Until.holds("all have changed", () -> allUse(mode) && isSettled());
        }
        if (mode.equals(COROSYNC)) {
            cluster.awaitWhole();
        }
    }

    private static boolean allUse(Mode mode) {
        return cluster.nodes().stream().allMatch(node -> node.status().order().mode().equals(mode));
    }

    private static boolean isSettled() {
        return modes().size() == 1
                && cluster.nodes().stream()
                        .map(CorosyncNode::status)
                        .allMatch(s -> s.quorate() && s.order().onlineCount() == COUNT);
    }

    private static boolean showsQuorum() throws IOException {
        for (CorosyncNode node : cluster.nodes()) {
            if (!Files.readString(node.path(".members")).contains("\"quorate\": 1")) {
                return false;
            }
        }
        return true;
    }

    private static List<Mode> modes() {
        return cluster.nodes().stream().map(n -> n.status().order().mode()).distinct().toList();
    }

    private static CommandRun switchTo(String engine, String... options) {
        List<String> arguments =
                new ArrayList<>(List.of("cluster", "switch-engine", "--yes", engine));
        arguments.add(cluster.node(1).path("").toString());
        arguments.addAll(List.of(options));
        return InProcess.run(arguments.toArray(String[]::new)).requireSuccess();
    }

    /** Returns when each client has written ten more files. */
    private static void awaitProgress(List<Client> clients) {
        int[] before = clients.stream().mapToInt(Client::writtenCount).toArray();
        for (int i = 0; i < before.length; i++) {
            Client client = clients.get(i);
            int count = before[i] + 10;
            Until.holds("clients write", () -> client.writtenCount() >= count);
        }
    }

    private static void restartPauses(List<Client> clients) {
        clients.forEach(client -> client.longestNanos = 0);
    }

    private static void printPause(String change, List<Client> clients) {
        long nanos = clients.stream().mapToLong(client -> client.longestNanos).max().orElseThrow();
        System.out.printf(
                "%s with %d nodes: %d ms without a change at most%n",
                change, COUNT, TimeUnit.NANOSECONDS.toMillis(nanos));
    }

    /** Writes one file after the other. */
    private static final class Client extends Thread {
        /** On a slow machine a change may wait for too long; it is tried again. */
        private static final List<String> LATE =
                List.of("Device or resource busy", "Connection timed out");

        private final CorosyncNode node;
        private final Pace pace;
        private final Queue<String> written = new ConcurrentLinkedQueue<>();
        private volatile IOException failure; // that has ended it; null for none
        private volatile boolean isStopped;
        private volatile boolean hasMissedCluster; // in .members
        private volatile long longestNanos; // between two changes, since it was set to 0

        Client(CorosyncNode node, Pace pace) {
            super(node.path("").getParent().getFileName().toString());
            this.node = node;
            this.pace = pace;
        }

        @Override
        public void run() {
            try {
                long lastNanos = System.nanoTime();
                while (!isStopped) {
                    if (write(getName() + "-" + written.size())) {
                        long now = System.nanoTime();
                        longestNanos = Math.max(longestNanos, now - lastNanos);
                        lastNanos = now;
                    }
                    pace.pause(PAUSE_NANOS);
                    hasMissedCluster |=
                            !Files.readString(node.path(".members")).contains("\"cluster\"");
                }
            } catch (IOException e) {
                failure = e;
            }
        }

        /** Returns false after an error that the manual allows: EACCES, EBUSY or ETIMEDOUT. */
        private boolean write(String name) throws IOException {
            try {
                Files.writeString(node.path("written/" + name), name);
                written.add(name);
                return true;
            } catch (AccessDeniedException noQuorum) {
                return false;
            } catch (IOException e) {
                if (LATE.stream().noneMatch(String.valueOf(e.getMessage())::endsWith)) {
                    throw e;
                }
                return false;
            }
        }

        /** How many files it has written; fails if it has met another error. */
        int writtenCount() {
            if (failure != null) {
                throw new AssertionError("the client on " + getName() + " got " + failure, failure);
            }
            return written.size();
        }
    }
}
