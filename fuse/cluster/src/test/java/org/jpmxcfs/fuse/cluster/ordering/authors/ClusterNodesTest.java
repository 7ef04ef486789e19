package org.jpmxcfs.fuse.cluster.ordering.authors;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterNodesTest {
    private static final String NODE = "node {\n  name: %s\n  nodeid: %d\n}\n";

    @Test
    void shouldKnowTheNodesWhileAnEditorSavesCorosyncConf(@TempDir Path directory)
            throws IOException {
        try (StoredNode node = StoredNode.open(directory)) {
            ClusterNodes nodes = new ClusterNodes("a", node.materializer::tree);
            save(node, NODE.formatted("a", 1) + NODE.formatted("b", 2) + NODE.formatted("c", 3));
            assertTrue(nodes.isOwn(1));

            save(node, "");
            assertTrue(nodes.isOwn(1));
            node.files().delete(CorosyncConf.PATH);
            assertEquals("b", nodes.nameOf(2));

            save(node, NODE.formatted("a", 1) + NODE.formatted("d", 2));
            assertEquals("d", nodes.nameOf(2));
            assertEquals(Map.of(2, "d"), nodes.others());
        }
    }

    private static void save(StoredNode node, String text) throws IOException {
        node.files().replace(CorosyncConf.PATH, Names.toBytes(text));
    }
}
