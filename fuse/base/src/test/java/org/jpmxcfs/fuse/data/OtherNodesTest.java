package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OtherNodesTest {
    @TempDir Path dataDir;

    @Test
    void shouldKnowTheFormerNameOfARenamedHost() throws Exception {
        try (StoredNode node = StoredNode.open(dataDir)) {
            // given
            for (String name : List.of("nodes", "nodes/old", "nodes/old/lxc")) {
                node.makeDirectory(name);
            }
            node.create("nodes/old/lxc/101.conf");
            OtherNodes seenByNew = new OtherNodes(node.materializer.tree(), "new");

            // when, then
            assertEquals(Optional.of("old"), seenByNew.formerName());
            assertEquals(
                    Optional.empty(), new OtherNodes(node.materializer.tree(), "old").formerName());

            node.makeDirectory("nodes/third");
            node.makeDirectory("nodes/third/lxc");
            node.create("nodes/third/lxc/102.conf");
            assertEquals(Optional.empty(), seenByNew.formerName());
        }
    }

    @Test
    void shouldListTheFilesOfOtherNodesOnlyWhereTheTreeNamesACluster() throws Exception {
        try (StoredNode node = StoredNode.open(dataDir)) {
            // given
            for (String name :
                    List.of(
                            "nodes",
                            "nodes/node1",
                            "nodes/node2",
                            "nodes/node2/lxc",
                            "nodes/node3")) {
                node.makeDirectory(name);
            }
            node.create("nodes/node1/config");
            node.create("nodes/node2/config");
            node.create("nodes/node2/lxc/101.conf");
            OtherNodes others = new OtherNodes(node.materializer.tree(), "node1");
            // when
            List<String> alone = others.lines();
            node.create("corosync.conf");
            List<String> clustered = others.lines();
            // then
            assertEquals(List.of(), alone);
            assertEquals(
                    List.of(
                            "nodes/node2 belongs to another node and is kept (2 files)",
                            "nodes/node3 belongs to another node and is kept (0 files)"),
                    clustered.stream().sorted().toList());
        }
    }
}
