package org.jpmxcfs.fuse.it.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.jpmxcfs.fuse.it.cluster.Cluster.patiently;
import static org.jpmxcfs.fuse.it.cluster.Cluster.requireExisting;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.it.InProcess;
import org.jpmxcfs.fuse.it.Snapshot;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

/** Three nodes and a stranger in one network, as people and programs meet them. */
@Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClusterIT {
    private static final int PORT = 5410;
    private static final int RESCUED = 203; // a guest

    @AutoClose private Cluster cluster;
    private Lan.Host stranger;

    @BeforeAll
    void prepare() throws IOException {
        cluster = Cluster.of(ClusterIT.class, 3);
        stranger = cluster.spareHost();
    }

    @AfterEach
    void startWhatAFailedTestHasStopped() throws IOException {
        for (Member member : cluster.members()) {
            if (!member.isRunning()) {
                member.start();
            }
        }
    }

    @Test
    void shouldHoldTheSameTreeOnAllNodesWhereverIsWritten() throws IOException {
        // when
        for (Member member : cluster.members()) {
            Path guests = member.path("nodes/" + member.name() + "/qemu-server");
            Path guest = member.path("qemu-server/10" + member.number() + ".conf");
            Path large = member.path("from-" + member.name());
            patiently(() -> Files.createDirectories(guests));
            patiently(() -> Files.writeString(guest, "name: of " + member.name() + "\n"));
            patiently(() -> Files.writeString(large, "x".repeat(100_000)));
        }

        // then
        cluster.awaitEqual();
        List<Map<String, String>> found = new ArrayList<>();
        for (Member member : cluster.members()) {
            found.add(tree(member));
        }
        assertTrue(found.get(0).containsKey("nodes/node3/qemu-server/103.conf"));
        Path id = cluster.member(3).path("cluster-id");
        assertEquals(21, Files.size(id));
        assertThrows(AccessDeniedException.class, () -> Files.delete(id));
        assertEquals(found.get(0), found.get(1));
        assertEquals(found.get(0), found.get(2));
        // A guest exists once in a cluster.
        requireExisting(() -> Files.createFile(cluster.member(1).path("qemu-server/103.conf")));
    }

    @Test
    void shouldKeepEachLineThatAllNodesAppendAtOnce() throws Exception {
        // given
        patiently(() -> Files.createFile(cluster.member(1).path("appended")));
        cluster.awaitEqual();
        Set<String> acknowledged = ConcurrentHashMap.newKeySet();
        List<Callable<Void>> appenders = new ArrayList<>();
        for (Member member : cluster.members()) {
            appenders.add(() -> {
                for (int i = 0; i < 30; i++) {
                    String line = member.name() + " line " + i;
                    Files.writeString(
                            member.path("appended"), line + "\n", StandardOpenOption.APPEND);
                    acknowledged.add(line);
                }
                return null;
            });
        }

        // when
        ExecutorService threads = Executors.newCachedThreadPool();
        for (Future<Void> appender : threads.invokeAll(appenders)) {
            appender.get();
        }
        threads.shutdown();

        // then
        cluster.awaitEqual();
        for (Member member : cluster.members()) {
            List<String> lines = Files.readAllLines(member.path("appended"));
            assertEquals(acknowledged, Set.copyOf(lines));
            assertEquals(90, lines.size());
            assertEquals(
                    String.join("\n", lines).length() + 1, Files.size(member.path("appended")));
        }
    }

    @Test
    void shouldShowMembersVersionsAndLogAsRecordedInACluster() throws IOException {
        for (Member member : cluster.members()) {
            // given
            JsonNode recorded = recorded(member.name() + "-members");

            // when
            Until.holds(
                    () -> "the members " + recorded + ", not " + shownMembers(member),
                    () -> isWhole(member, recorded));
            JsonNode members = json(member.path(".members"));

            // then
            assertEquals(fieldNames(recorded), fieldNames(members));
            assertEquals(member.name(), members.get("nodename").asString());
            assertEquals("test", members.at("/cluster/name").asString());
            assertEquals(3, members.at("/cluster/nodes").asInt());
            assertTrue(
                    fieldNames(json(member.path(".version")))
                            .containsAll(fieldNames(recorded("node1-version"))));
            Until.holds(member.name() + " shows the start of all", () -> starts(member) == 3);
        }
        Until.holds("the same log on all", () -> logs().size() == 1);
    }

    @Test
    void shouldGiveALockToOneNodeWhichAloneMayRenewIt() throws IOException {
        // given
        patiently(() -> Files.createDirectories(cluster.member(1).path("priv/lock")));
        cluster.awaitEqual();
        Path held = cluster.member(1).path("priv/lock/guest");
        Path wanted = cluster.member(2).path("priv/lock/guest");

        // when
        patiently(() -> Files.createDirectory(held));

        // then
        requireExisting(() -> Files.createDirectory(wanted));
        cluster.awaitEqual();
        FileTime now = FileTime.fromMillis(System.currentTimeMillis()); // not older than the lock
        patiently(() -> Files.setLastModifiedTime(held, now));
        cluster.awaitEqual();
        assertThrows(AccessDeniedException.class, () -> Files.setLastModifiedTime(wanted, now));
        assertThrows(
                AccessDeniedException.class,
                () -> Files.setLastModifiedTime(wanted, FileTime.fromMillis(0)),
                "an unlock before 120 s");
        patiently(() -> Files.delete(held));
        cluster.awaitEqual();
        patiently(() -> Files.createDirectory(wanted));
        patiently(() -> Files.delete(wanted));
    }

    @Test
    void shouldLetAnyNodeTakeTheGuestOfAFailedOne() throws IOException {
        // given
        Member failed = cluster.member(3);
        Member rescuer = cluster.member(1);
        for (Member member : List.of(failed, rescuer)) {
            Path guests = rescuer.path("nodes/" + member.name() + "/qemu-server");
            patiently(() -> Files.createDirectories(guests));
        }
        Path guest = rescuer.path("nodes/node3/qemu-server/" + RESCUED + ".conf");
        patiently(() -> Files.writeString(guest, "name: rescued\n"));
        cluster.awaitEqual();
        failed.kill();
        Until.holds("node3 is seen to be offline", () -> !isOnline(rescuer, "node3"));

        // when
        Path rescued = rescuer.path("nodes/node1/qemu-server/" + RESCUED + ".conf");
        patiently(() -> Files.move(guest, rescued, StandardCopyOption.ATOMIC_MOVE));

        // then
        assertEquals("node1", guestNode(rescuer));
        Until.holds("node2 shows it", () -> guestNode(cluster.member(2)).equals("node1"));
        failed.start();
        cluster.awaitQuorate();
        cluster.awaitEqual();
        assertEquals("node1", guestNode(failed));
        Until.holds("node3 is seen to be online", () -> isOnline(rescuer, "node3"));
    }

    @Test
    void shouldBeReadOnlyWithoutQuorumAndSayItInTheModes() throws IOException {
        // given
        Member alone = cluster.member(2);
        Path file = alone.path("kept");
        Path written = cluster.member(1).path("kept");
        patiently(() -> Files.writeString(written, "x".repeat(100_000)));
        cluster.awaitEqual();
        Until.holds("node2 takes changes", () -> isWritable(file));

        // when
        alone.host().unplug();
        try {

            // then
            Until.holds("node2 is read-only", () -> !alone.isQuorate());
            Until.holds("the modes say it", () -> !isWritable(file));
            assertThrows(AccessDeniedException.class, () -> Files.writeString(file, "y"));
            assertThrows(AccessDeniedException.class, () -> Files.createFile(alone.path("new")));
            assertThrows(AccessDeniedException.class, () -> Files.delete(file));
            assertEquals(100_000, Files.readString(file).length());
            Until.holds(
                    ".members says it",
                    () -> json(alone.path(".members")).at("/cluster/quorate").asInt(1) == 0);
            Until.holds("nobody is online", () -> !isOnline(alone, "node1"));
            requireStatusWithoutQuorum(alone);
            patiently(() -> Files.writeString(written, "written meanwhile"));
        } finally {
            alone.host().plugIn();
        }
        cluster.awaitQuorate();
        cluster.awaitEqual();
        Until.holds("node2 takes changes again", () -> isWritable(file));
        assertEquals("written meanwhile", Files.readString(file));
    }

    @Test
    void shouldStayUnharmedByStrangers() throws IOException {
        // when: garbage on one connection, and 200 that say nothing
        String target = cluster.member(1).host().address() + "/" + PORT;
        List<String> command = new ArrayList<>(stranger.entering());
        command.addAll(
                List.of(
                        "timeout",
                        "120",
                        "bash",
                        "-c",
                        "head -c 1000000 /dev/urandom >/dev/tcp/%s; for i in {1..200}; do exec {fd}<>/dev/tcp/%s; done; echo all"
                                .formatted(target, target)));
        CommandRun strange = CommandRun.of(CommandRun.LIMIT, command);

        // then
        assertTrue(strange.out().contains("all"), strange::toString);
        cluster.awaitQuorate();
        patiently(() -> Files.writeString(cluster.member(1).path("unharmed"), "x"));
        cluster.awaitEqual();
    }

    @Test
    void shouldListenOnlyOnTheAddressThatItWasGiven() {
        Lan.Host host = cluster.member(2).host();
        assertTrue(listensOn(host, host.address()));
        assertFalse(listensOn(host, "127.0.0.1"));
    }

    private static boolean listensOn(Lan.Host host, String address) {
        List<String> command = new ArrayList<>(host.entering());
        command.addAll(List.of("bash", "-c", "exec 3<>/dev/tcp/" + address + "/" + PORT));
        return CommandRun.of(CommandRun.LIMIT, command).status() == 0;
    }

    @Test
    void shouldRemoveAPasswordFromTheHistoryOfAllNodes() throws Exception {
        // given a node that has the password, and is down while it is removed
        Path file = cluster.member(1).path("storage.cfg");
        patiently(() -> Files.writeString(file, "password tiger\n"));
        cluster.awaitEqual();
        long index = cluster.member(1).status().journal().lastIndex();
        cluster.member(3).kill();
        patiently(() -> Files.writeString(file, "no password\n"));

        // when
        InProcess.run("history", "redact", "--yes", file.toString(), "--at=" + index)
                .requireSuccess();
        cluster.member(3).start();

        // then
        for (Member member : cluster.members()) {
            String path = member.path("storage.cfg").toString();
            Until.holds(
                    () -> "node " + member.name() + " has removed it",
                    () -> InProcess.run("history", path).out().contains("(content removed by "));
            CommandRun shown = InProcess.run("show", path, "--at=" + index);
            assertTrue(shown.err().contains("was removed from the history"), shown::toString);
        }
    }

    @Test
    void shouldHandOverWhenTheLeaderIsStopped() throws Exception {
        // given
        Member leader = cluster.awaitLeader();
        Member other = cluster.others(leader).get(0);

        // when
        leader.stop();

        // then
        long begin = System.nanoTime();
        patiently(() -> Files.writeString(other.path("after-stop"), "x"));
        System.out.printf(
                "ClusterIT: %d ms from the leader's end to the next change%n",
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin));
        leader.start();
        cluster.awaitQuorate();
        cluster.awaitEqual();
    }

    @Test
    void shouldMoveTheLeadWhereItIsAsked() {
        // A busy machine may move it, too.
        Until.holds(
                "who does not lead refuses",
                () -> {
                    Member other = cluster.others(cluster.awaitLeader()).get(0);
                    return other.command("move-leader")
                            .err()
                            .contains("this node is not the leader");
                });
        Until.holds(
                "another leads",
                () -> {
                    Member leader = cluster.awaitLeader();
                    return leader.command("move-leader").status() == 0
                            && cluster.awaitLeader() != leader;
                });
    }

    @Test
    void shouldHoldTheSameTreeAfterARestartOfAll() throws Exception {
        // given
        cluster.awaitEqual();
        Map<String, String> before = tree(cluster.member(1));

        // when
        for (Member member : cluster.members()) {
            member.stop();
        }
        for (Member member : cluster.members()) {
            member.launch();
        }

        // then
        for (Member member : cluster.members()) {
            member.awaitMounted();
        }
        cluster.awaitQuorate();
        cluster.awaitEqual();
        for (Member member : cluster.members()) {
            assertEquals(before, tree(member));
        }
        patiently(() -> Files.writeString(cluster.member(2).path("after-restart"), "x"));
        cluster.awaitEqual();
    }

    private static void requireStatusWithoutQuorum(Member alone) {
        CommandRun status = alone.clusterStatus().requireSuccess();
        assertTrue(status.out().matches("(?s).*\\bquorate +no\n.*"), status::out);
        assertTrue(
                status.out().matches("(?s).*\\bnode1 +1 +10.77.0.1 +5410 +- +no .*"), status::out);
        CommandRun refused = alone.clusterStatus("--verify");
        assertEquals(1, refused.status());
        assertEquals(1, refused.err().lines().count(), refused::toString);
        assertTrue(refused.err().contains("the cluster has no quorum"), refused::err);
    }

    /** What its mount shows, without what is computed for each node. */
    private static Map<String, String> tree(Member member) {
        Map<String, String> entries = new TreeMap<>();
        Until.holds(
                "looked at while there is a leader, as the modes say",
                () -> {
                    entries.clear();
                    entries.putAll(Snapshot.of(member.path("")));
                    entries.keySet().removeIf(path -> path.startsWith(".") || path.isEmpty());
                    entries.keySet().removeAll(List.of("local", "qemu-server", "lxc", "openvz"));
                    return entries.entrySet().stream()
                            .filter(entry -> !entry.getKey().equals("cluster-id"))
                            .allMatch(entry -> entry.getValue().startsWith("rw"));
                });
        return entries;
    }

    private static boolean isWritable(Path file) throws IOException {
        return Files.getPosixFilePermissions(file).contains(PosixFilePermission.OWNER_WRITE);
    }

    private static String shownMembers(Member at) {
        return assertDoesNotThrow(() -> Files.readString(at.path(".members")));
    }

    /** Whether it shows quorum, and the same nodes with the same addresses as recorded. */
    private static boolean isWhole(Member at, JsonNode recorded) throws IOException {
        JsonNode members = json(at.path(".members"));
        return members.at("/cluster/quorate").asInt() == 1
                && members.get("nodelist").equals(recorded.get("nodelist"));
    }

    private static boolean isOnline(Member at, String name) throws IOException {
        return json(at.path(".members")).at("/nodelist/" + name + "/online").asInt() == 1;
    }

    private static String guestNode(Member at) throws IOException {
        return json(at.path(".vmlist")).at("/ids/" + RESCUED + "/node").asString();
    }

    private Set<String> logs() throws IOException {
        Set<String> logs = new TreeSet<>();
        for (Member member : cluster.members()) {
            logs.add(Files.readString(member.path(".clusterlog"), ISO_8859_1));
        }
        return logs;
    }

    /** How many starts of daemons the cluster log shows that are still the newest of their node. */
    private static long starts(Member at) throws IOException {
        Set<String> nodes = new TreeSet<>();
        for (JsonNode line : json(at.path(".clusterlog")).get("data")) {
            if (line.get("msg").asString().equals("starting cluster log")) {
                nodes.add(line.get("node").asString());
            }
        }
        return nodes.size();
    }

    private static Set<String> fieldNames(JsonNode object) {
        Set<String> names = new TreeSet<>();
        object.propertyNames().forEach(names::add);
        return names;
    }

    private static JsonNode recorded(String name) throws IOException {
        Path sample =
                Path.of("../mount/src/test/resources/conformance/json/cluster-" + name + ".json");
        return StatusJson.parse(Files.readString(sample, US_ASCII));
    }

    private static JsonNode json(Path file) throws IOException {
        return StatusJson.parse(Files.readAllBytes(file));
    }
}
