package org.jpmxcfs.fuse.cluster.switchover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.jpmxcfs.fuse.cluster.membership.ClusterAuthority;
import org.jpmxcfs.fuse.cluster.membership.ClusterFiles;
import org.jpmxcfs.fuse.data.Engine;
import org.jpmxcfs.fuse.data.NodeRecord;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class EngineConversionTest {
    private static final Member SELF = new Member(1, "node1", "10.0.0.1", 5410, true);

    @TempDir private Path directory;
    private StoredNode node;
    private EngineConversion conversion;

    @BeforeEach
    void open() throws Exception {
        node = StoredNode.open(directory.resolve("data"));
        byte[] conf = CorosyncConf.fresh("lan", SELF).toBytes();
        node.write(CorosyncConf.PATH, new String(conf, StandardCharsets.US_ASCII));
        new ClusterAuthority(node.files()).createIfMissing("lan");
        conversion = new EngineConversion("node1", node.data(), node.journal, node.materializer);
    }

    @AfterEach
    void close() throws Exception {
        node.close();
    }

    @Test
    void shouldGoOnWithItsJournalFromTheCommonStartAndBack() throws Exception {
        // given
        long before = node.lastIndex();
        ClusterFiles cluster = ClusterFiles.in(node.data());

        // when
        conversion.carryOut(decision(Engine.NETTY, before + 100), null);

        // then
        MarkFile marks = MarkFile.open(node.data().mark());
        assertEquals(before + 100, node.lastIndex());
        assertEquals(1, node.journal.firstIndex());
        assertEquals(before + 100, marks.mark().index());
        assertEquals(List.of(SELF), marks.mark().members());
        assertFalse(marks.isNewcomer());
        assertTrue(NodeRecord.of(node.data()).hasChangedEngine());

        // when
        conversion.carryOut(decision(Engine.COROSYNC, 0), null);

        // then
        assertFalse(NodeState.isMember(node.data()));
        assertEquals(before + 100, node.lastIndex());
    }

    @Test
    void shouldTakeTheTreeOfTheOthersIfItsJournalIsBehindTheCommonStart() throws Exception {
        conversion.carryOut(decision(Engine.NETTY, node.lastIndex() - 1), null);

        assertTrue(MarkFile.open(node.data().mark()).isNewcomer());
    }

    private static SwitchoverRequest decision(Engine engine, long startIndex) {
        return new SwitchoverRequest(UUID.randomUUID().toString(), engine, 0, startIndex);
    }
}
