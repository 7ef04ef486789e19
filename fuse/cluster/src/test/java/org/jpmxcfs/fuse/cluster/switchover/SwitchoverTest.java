package org.jpmxcfs.fuse.cluster.switchover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jpmxcfs.fuse.data.Engine;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class SwitchoverTest {
    @TempDir private Path directory;
    private StoredNode node;
    private SwitchoverFiles files;

    @BeforeEach
    void open() throws IOException {
        node = StoredNode.open(directory.resolve("data"));
        files = new SwitchoverFiles(node.files());
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @Test
    void shouldRefuseRaftForMoreNodesThanItHolds() throws IOException {
        UserException refusal = assertThrows(UserException.class, () -> beginSwitchToRaft(65));

        assertEquals(
                "corosync.conf does not allow a switch to Raft: it names 65 members, and a Raft cluster has at most 64; keep Corosync, or remove nodes",
                refusal.getMessage());
        assertEquals(Optional.empty(), files.request());
    }

    @ParameterizedTest
    @CsvSource({
        // nodes, entries that the first one is behind, its trouble
        " 3,  5000000, ''",
        " 3,  5000001, more than 5 million entries behind",
        "64, 64000000, ''",
        "64, 64000001, more than 64 million entries behind",
    })
    void shouldLetAJournalBeFurtherBehindInALargerCluster(
            int nodeCount, long behindCount, String trouble) throws IOException {
        try (Switchover switchover = beginSwitchToRaft(nodeCount)) {
            // given
            String request = files.request().orElseThrow().id();
            for (int id = 1; id <= nodeCount; id++) {
                files.answer("n" + id, new NodeReadiness(request, "", id == 1 ? 0 : behindCount));
            }

            // when
            NodeReadiness answer = switchover.answers().get("n1");

            // then
            assertEquals(trouble.isEmpty(), answer.isReady(), answer::trouble);
            assertTrue(answer.trouble().contains(trouble), answer::trouble);
        }
    }

    private Switchover beginSwitchToRaft(int nodeCount) throws IOException {
        CorosyncConf conf = CorosyncConf.fresh("lan", member(1));
        for (int id = 2; id <= nodeCount; id++) {
            conf = conf.withNode(member(id));
        }
        node.files().replace(CorosyncConf.PATH, conf.toBytes());
        return Switchover.begin(node.files(), Engine.NETTY, _ -> {});
    }

    private static Member member(int id) {
        return new Member(id, "n" + id, "10.0.0." + id, 5410, true);
    }
}
