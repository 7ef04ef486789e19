package org.jpmxcfs.fuse.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.fuse.status.NodeStatus.Audit;
import org.jpmxcfs.fuse.status.NodeStatus.Daemon;
import org.jpmxcfs.fuse.status.NodeStatus.Database;
import org.jpmxcfs.fuse.status.NodeStatus.Ipc;
import org.jpmxcfs.fuse.status.NodeStatus.Journal;
import org.jpmxcfs.fuse.status.NodeStatus.Server;
import org.jpmxcfs.fuse.status.NodeStatus.Tree;
import org.jpmxcfs.fuse.status.OrderStatus.Cluster;
import org.jpmxcfs.fuse.status.OrderStatus.Member;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class NodeStatusTest {
    @Test
    void shouldComeBackFromItsJsonAsItWas() throws Exception {
        // given
        MemberReport report =
                new MemberReport(
                        "leader",
                        3L,
                        9L,
                        8L,
                        8L,
                        true,
                        false,
                        4L,
                        3,
                        5L,
                        "1",
                        "node1",
                        null,
                        "node2",
                        false,
                        "no space",
                        true,
                        64);
        Cluster cluster = new RaftStatus("home", 2, true, "a", "leader", 3L, "", 7, "", "x", 1, 2);
        List<Member> members =
                List.of(
                        new Member(
                                "a",
                                1,
                                "::1",
                                85,
                                true,
                                true,
                                true,
                                0L,
                                report,
                                0L,
                                7L,
                                "beef",
                                6L,
                                "late",
                                OrderStatus.Kind.WITNESS,
                                List.of(new OrderStatus.Link(1, "::2", false, "late", true))),
                        Member.of("b", 4_000_000_000L, "", false, false, null, null));
        NodeStatus status = live(new OrderStatus(OrderStatus.Mode.RAFT, cluster, members));

        // when
        NodeStatus back = StatusJson.read(StatusJson.bytes(status), NodeStatus.class);

        // then
        assertEquals(status, back);
    }

    @Test
    void shouldReadAndWriteEachFieldOfACorosyncClusterAsEarlierVersionsDid() throws Exception {
        String cluster =
                "{'engine':'corosync','name':'home','configVersion':2,'quorate':true,'role':'synced',"
                        + "'trouble':'','verifiedIndex':1,'verificationEqual':false,"
                        + "'synchronisedMembers':3,'synchronisedTo':4000000000,'rowsPut':5,"
                        + "'rowsRemoved':6,'synchronisationTime':7,'verificationTime':8,"
                        + "'overwrittenChanges':{'b':9},'leftDuringVerification':['c'],'ring':10,"
                        + "'nodeLossMillis':11,'fencingRisk':'late'}";

        OrderStatus order = read("{'mode':'corosync','cluster':" + cluster + "}").order();

        assertEquals(OrderStatus.Mode.COROSYNC, order.mode());
        assertEquals(Map.of("b", 9L), ((CorosyncStatus) order.cluster()).overwrittenChanges());
        assertFalse(order.isAlike());
        assertEquals(
                StatusJson.parse(cluster.replace('\'', '"').getBytes(StandardCharsets.UTF_8)),
                StatusJson.parse(StatusJson.bytes(order)).get("cluster"));
    }

    @Test
    void shouldReadTheModeOfALaterVersion() throws Exception {
        assertEquals(OrderStatus.Mode.UNKNOWN, read("{'mode':'later'}").order().mode());
    }

    @Test
    void shouldNameItsFieldsAsCommandsPrintThem() {
        // when
        ObjectNode json = StatusJson.tree(live(OrderStatus.alone(OrderStatus.Mode.LOCAL)));

        // then
        String expected =
                "{'node':'a','version':'1','mountPoint':'/m','dataDir':'/d','processId':7,"
                        + "'startTime':5,'durability':'batch','hasMount':true,'quorate':true,'trouble':'',"
                        + "'tree':{'version':1,'appliedIndex':2,'entries':3,'contentBytes':4,"
                        + "'guests':5,'checksum':'6','listenerTrouble':''},"
                        + "'journal':{'firstIndex':1,'lastIndex':2,'syncedIndex':3,"
                        + "'oldestUnsyncedMillis':4,'longestUnsyncedMillis':5,"
                        + "'runningSyncMillis':0,'syncs':6,"
                        + "'diskBytes':7,'ageSeconds':8,'archiveBytes':11,'historySeconds':12,"
                        + "'expectedHistorySeconds':13,'writtenBytes':9,'writtenADayBytes':10,"
                        + "'lastError':'','auditTrouble':'','retentionTrouble':'',"
                        + "'historyLoss':'','archiveTrouble':'','viewTrouble':''},"
                        + "'database':{'flushedIndex':1,'lagMillis':2,'pendingBytes':3,"
                        + "'isWhole':true,'flushes':4,'failedFlushes':5,'writtenBytes':6,"
                        + "'writtenADayBytes':7,'lastError':'','mended':'','hiddenFiles':''},"
                        + "'ipc':{'service':'s','answered':1,'refused':2},"
                        + "'audit':{'socket':'/dev/log','index':2,'trouble':''},"
                        + "'web':{'url':'http://127.0.0.1:5411','trouble':''},'mode':'local',"
                        + "'hasQuorum':true}";
        assertEquals(expected.replace('\'', '"'), json.toString());
    }

    @Test
    void shouldNoteThatTheAuditTrailDoesNotContinue() throws Exception {
        assertEquals(
                List.of("the audit trail has failed: disk full"),
                read("{'journal':{'auditTrouble':'disk full'}}").notes());
        assertEquals(List.of(), read("{'journal':{'lastIndex':1}}").notes());
    }

    @Test
    void shouldNoteThatAReaderKeepsOldEntries() throws Exception {
        assertEquals(
                List.of(
                        "old entries cannot be deleted: process 7 is still reading the old journal entries"),
                read("{'journal':{'retentionTrouble':'process 7 is still reading the old journal entries'}}")
                        .notes());
    }

    @Test
    void shouldNoteThatHistoryWasDeleted() throws Exception {
        assertEquals(
                List.of("it is gone"), read("{'journal':{'historyLoss':'it is gone'}}").notes());
    }

    @Test
    void shouldNoteServersThatCannotStart() throws Exception {
        assertEquals(
                List.of("port 1 is taken", "port 2 is taken"),
                read("{'web':{'trouble':'port 1 is taken'},'metrics':{'trouble':'port 2 is taken'}}")
                        .notes());
        assertEquals(List.of(), read("{'web':{'url':'x','trouble':''}}").notes());
    }

    @Test
    void shouldReadANodeThatServesAloneAndLeaveOutWhatItDoesNotKnow() throws Exception {
        // when
        NodeStatus status =
                read(
                        "{'node':'a','dataDir':'/d','processId':7,'mode':'local','tree':{'version':1},"
                                + "'later':[1]}");

        // then
        assertEquals("a", status.daemon().node());
        assertEquals("/d", status.daemon().dataDir());
        assertEquals(7, status.daemon().processId());
        assertTrue(status.order().inCluster().isEmpty());
        assertTrue(status.order().isAlike());
        assertFalse(status.order().isVerifiedAfter(0));
        assertEquals(0, read("{}").daemon().processId());
    }

    @Test
    void shouldWaitForTheDigestsOfAllWhoAreOnline() throws Exception {
        // given
        String waiting =
                "{'cluster':{'verifiedIndex':9},'members':[{'name':'a','id':1,'online':true,"
                        + "'digestIndex':9,'digest':'x'},{'name':'b','id':2,'online':true},"
                        + "{'name':'c','id':3,'online':false,'digestIndex':4,'digest':'z'}]}";
        String same = waiting.replace("'id':2,", "'id':2,'digestIndex':9,'digest':'x',");
        String other = waiting.replace("'id':2,", "'id':2,'digestIndex':9,'digest':'y',");

        // when, then
        assertFalse(read(waiting).order().isVerifiedAfter(8));
        assertTrue(read(same).order().isVerifiedAfter(8));
        assertFalse(read(same).order().isVerifiedAfter(9));
        assertTrue(read(same).order().isAlike());
        assertFalse(read(other).order().isAlike());
        assertNull(read(other).order().members().get(1).lag());
    }

    @Test
    void shouldTakeTheWordOfCorosync() throws Exception {
        // given
        String equal =
                "{'cluster':{'engine':'corosync','verifiedIndex':2,'verificationEqual':true}}";

        // when, then
        assertTrue(read(equal).order().isVerifiedAfter(1));
        assertTrue(read(equal).order().isAlike());
        assertFalse(read(equal.replace("true", "false")).order().isAlike());
    }

    @Test
    void shouldTellOfADayOnlyAfterAnHour() {
        assertNull(NodeStatus.aDay(1 << 20, 3_599_999));
        assertEquals(24 << 20, NodeStatus.aDay(1 << 20, 3_600_000));
        assertEquals(1 << 20, NodeStatus.aDay(2 << 20, 2 * 86_400_000));
    }

    @Test
    void shouldRefuseWhatIsNoStatus() {
        assertThrows(IOException.class, () -> read("{'members':7}"));
        assertThrows(IOException.class, () -> read("null"));
        assertThrows(IOException.class, () -> read("no JSON"));
    }

    private static NodeStatus live(OrderStatus order) {
        return new NodeStatus(
                new Daemon("a", "1", "/m", "/d", 7, 5L, "batch", true),
                null,
                true,
                "",
                new Tree(1, 2, 3, 4, 5, "6", ""),
                new Journal(
                        1, 2, 3, 4, 5, 0, 6, 7L, 8L, 11L, 12L, 13L, 9, 10L, "", "", "", "", "", ""),
                new Database(1, 2, 3, true, 4, 5, 6, 7L, "", "", ""),
                new Ipc("s", 1, 2, null),
                null,
                null,
                new Audit("/dev/log", 2, ""),
                new Server("http://127.0.0.1:5411", ""),
                null,
                null,
                null,
                null,
                null,
                order);
    }

    private static NodeStatus read(String json) throws IOException {
        byte[] bytes = json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        return StatusJson.read(bytes, NodeStatus.class);
    }
}
