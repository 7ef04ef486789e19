package org.jpmxcfs.fuse.it.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.jpmxcfs.fuse.it.cluster.Cluster.patiently;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.transport.ipc.Messages;
import org.jpmxcfs.transport.ipc.qb.QbClient;
import org.jpmxcfs.transport.ipc.qb.QbClient.Reply;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

/** Five nodes that serve Proxmox's tools: what they share, and what two of them cannot stop. */
@Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@LongTest(Subject.RAFT)
class FiveNodesIT {
    private static final String SERVICE = "jpmxcfs-five";
    private static final int ENOENT = -2;
    private static final int PRIORITY_INFO = 6;
    private static final byte[] VALUE = "{\"disks\":3}\0".getBytes(US_ASCII);

    @AutoClose private Cluster cluster;

    @BeforeAll
    void prepare() throws IOException {
        Prerequisites.requireLibrary("libqb.so.100", "libqb100");
        long begin = System.nanoTime();
        String options = Member.IPC_SERVICE + SERVICE;
        cluster = Cluster.of(FiveNodesIT.class, 5, Cluster.SMALL, options);
        System.out.printf(
                "FiveNodesIT: a cluster of five %d ms after its first command%n",
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin));
    }

    @Test
    void shouldHoldTheSameTreeOnAllFive() throws IOException {
        // when
        for (Member member : cluster.members()) {
            Path guests = member.path("nodes/" + member.name() + "/lxc");
            patiently(() -> Files.createDirectories(guests));
            patiently(() -> Files.writeString(guests.resolve(guest(member)), "cores: 2\n"));
        }

        // then
        cluster.awaitEqual();
        for (Member member : cluster.members()) {
            JsonNode guests = json(member.path(".vmlist")).get("ids");
            assertEquals(5, guests.size(), member::name);
        }
        Until.holds("all have the same digest", () -> cluster.member(4).findsAlike(5));
    }

    @Test
    void shouldTellEveryNodeOfStatusEntriesAndLogLines() throws Exception {
        // given
        Member one = cluster.member(1);
        Member other = cluster.member(5);

        try (QbClient here = connect(one);
                QbClient there = connect(other)) {
            // when
            done(here.ask(Messages.setStatus("ceph", VALUE)));
            done(here.ask(Messages.log(PRIORITY_INFO, "root@pam", "five", "from node1")));

            // then
            byte[] get = Messages.getStatus("node1", "ceph");
            Until.holds("it has arrived", () -> Arrays.equals(VALUE, there.ask(get).data()));
            Until.holds("its version is shown", () -> version(other, "node1", "ceph") >= 0);
            Until.holds("the line is there", () -> logged(other, "from node1") == 1);
            byte[] log = done(there.ask(Messages.readLog(50, "")));
            assertTrue(new String(log, ISO_8859_1).contains("from node1"));
            assertEquals(ENOENT, there.ask(Messages.getStatus("", "ceph")).error());

            // when
            int before = version(other, "node1", "ceph");
            done(here.ask(Messages.setStatus("ceph", "{}\0".getBytes(US_ASCII))));

            // then
            Until.holds("its version has risen", () -> version(other, "node1", "ceph") > before);
        }
    }

    @Test
    void shouldGoOnWhenTwoAreKilledAtOnceAndRenewStatusEntriesWhenTheyReturn() throws Exception {
        // given
        Member leader = cluster.awaitLeader();
        Member another =
                cluster.others(leader).stream().filter(m -> m.number() > 1).findAny().get();
        List<Member> killed = List.of(leader, another);
        List<Member> left = cluster.members().stream().filter(m -> !killed.contains(m)).toList();
        try (QbClient here = connect(left.get(0))) {
            done(here.ask(Messages.setStatus("rrd/of-a-test/x", "1:2\0".getBytes(ISO_8859_1))));
        }
        Until.holds(
                "the sample has arrived",
                () -> Files.readString(another.path(".rrd")).contains("of-a-test/x"));
        share("smart", left.get(0), another);
        share("smart", another, left.get(0));

        // when
        leader.kill();
        another.kill();

        // then
        long begin = System.nanoTime();
        for (Member member : left) {
            patiently(() -> Files.writeString(member.path("by-" + member.name()), "x"));
        }
        System.out.printf(
                "FiveNodesIT: three changes %d ms after the leader and one more were killed%n",
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin));
        cluster.awaitLeader(left);
        cluster.awaitEqual(left);
        for (Member member : left) {
            Until.holds("two are offline", () -> online(member) == 3);
            Until.holds("three are enough", member::isQuorate);
            JsonNode shown = json(member.path(".members"));
            assertEquals(5, shown.at("/cluster/nodes").asInt());
            assertEquals(5, shown.get("nodelist").size());
        }

        // when
        for (Member member : killed) {
            member.launch();
        }

        // then
        killed.forEach(Member::awaitMounted);
        cluster.awaitQuorate();
        cluster.awaitEqual();
        Until.holds("all are online", () -> online(left.get(0)) == 5);
        awaitReceived("smart", left.get(0), another);
        awaitForgotten("smart", another, left.get(0));
        assertEquals("", Files.readString(another.path(".rrd")));
    }

    /** Returns when another node has the status entry that one is given. */
    private static void share(String key, Member from, Member to) throws Exception {
        try (QbClient here = connect(from)) {
            done(here.ask(Messages.setStatus(key, VALUE)));
        }
        awaitReceived(key, from, to);
    }

    private static void awaitReceived(String key, Member from, Member to) throws Exception {
        try (QbClient there = connect(to)) {
            byte[] get = Messages.getStatus(from.name(), key);
            Until.holds("it is told", () -> Arrays.equals(VALUE, there.ask(get).data()));
        }
    }

    private static void awaitForgotten(String key, Member from, Member at) throws Exception {
        try (QbClient there = connect(at)) {
            byte[] get = Messages.getStatus(from.name(), key);
            Until.holds("it is forgotten", () -> there.ask(get).error() == ENOENT);
        }
        Until.holds("its version is forgotten", () -> version(at, from.name(), key) == -1);
    }

    @Test
    void shouldLetThreeGoOnWhenTheLeaderAndAnotherAreCutOffTogether() throws IOException {
        // given
        cluster.awaitEqual();
        Member leader = cluster.awaitLeader();
        List<Member> cut = List.of(leader, cluster.others(leader).get(0));
        List<Member> left = cluster.members().stream().filter(m -> !cut.contains(m)).toList();

        // when
        cut.forEach(member -> member.host().moveToIsland());

        // then
        cluster.awaitLeader(left);
        for (Member member : cut) {
            Until.holds(member.name() + " is read-only", () -> !member.isQuorate());
            assertThrows(
                    AccessDeniedException.class, () -> Files.createFile(member.path("cut-off")));
        }
        for (Member member : left) {
            patiently(() -> Files.writeString(member.path("mainland"), member.name()));
        }
        assertFalse(Files.exists(leader.path("mainland")));
        Until.holds("no read-only member is online", () -> online(leader) == 1);
        cut.forEach(member -> member.host().plugIn());
        cluster.awaitQuorate();
        cluster.awaitEqual();
        assertEquals(left.get(2).name(), Files.readString(leader.path("mainland")));
        Until.holds("all are online", () -> online(leader) == 5);
        Until.holds("all have the same digest", () -> leader.findsAlike(5));
    }

    private static String guest(Member member) {
        return (100 + member.number()) + ".conf";
    }

    /** A client on a node's host. */
    private static QbClient connect(Member member) {
        return member.host().inside(() -> QbClient.connect(SERVICE));
    }

    private static byte[] done(Reply reply) {
        assertEquals(0, reply.error());
        assertTrue(reply.result() > 0, () -> "no answer: " + reply.result());
        return reply.data();
    }

    /**
     * The version of a status entry, as a node shows it; -1 where it has none. It counts each copy
     * that has arrived, and after a partition two nodes may briefly have two connections.
     */
    private static int version(Member at, String node, String key) throws IOException {
        return json(at.path(".version")).at("/kvstore/" + node + "/" + key).asInt(-1);
    }

    private static int logged(Member at, String text) throws IOException {
        int count = 0;
        for (JsonNode line : json(at.path(".clusterlog")).get("data")) {
            count += line.get("msg").asString().equals(text) ? 1 : 0;
        }
        return count;
    }

    /** How many nodes are online as one sees them. */
    private static int online(Member at) throws IOException {
        int count = 0;
        for (JsonNode node : json(at.path(".members")).get("nodelist")) {
            count += node.get("online").asInt();
        }
        return count;
    }

    private static JsonNode json(Path file) throws IOException {
        return StatusJson.parse(Files.readAllBytes(file));
    }
}
