package org.jpmxcfs.fuse.cluster.ordering.corosync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.fuse.data.StoredNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a node that has begun without a tree accepts changes, and which tree it has then. */
@Tag("slow")
class JoiningTreeTest {
    @TempDir private Path dir;
    private long former;
    private long formerVersion;

    @Test
    void shouldWaitWhileANodeIsThereThatMayHaveTheTree() throws Exception {
        try (StoredNode node = begunAnew("a", "a")) {
            // given
            JoiningTree tree = tree(node);

            // when
            tree.settle(false, false);

            // then
            assertTrue(tree.isPending());
            assertTrue(tree(node).isPending(), "after a restart, too");
        }
    }

    @Test
    void shouldAcceptChangesOnceItHasTheTreeOfAnotherNode() throws Exception {
        try (StoredNode node = begunAnew("a", "a")) {
            // given
            JoiningTree tree = tree(node);

            // when
            node.create("of-the-cluster");
            tree.settle(false, false);

            // then
            assertFalse(tree.isPending());
            assertFalse(tree(node).isPending());
        }
    }

    @Test
    void shouldAcceptChangesWhereAllNodesHaveBegunAnew() throws Exception {
        try (StoredNode node = begunAnew("a", "a")) {
            JoiningTree tree = tree(node);
            tree.settle(true, false);
            assertFalse(tree.isPending());
            assertEquals(2, node.materializer.tree().nodeCount());
        }
    }

    @Test
    void shouldTakeItsOwnTreeBackWhereNoOtherNodeIsThere() throws Exception {
        try (StoredNode node = begunAnew("a", "a")) {
            JoiningTree tree = tree(node);
            tree.settle(true, true);
            assertFalse(tree.isPending());
            assertNotNull(node.materializer.tree().find("own"));
            assertEquals(formerVersion, node.materializer.tree().version());
        }
    }

    @Test
    void shouldTakeNoTreeBackThatHasAnotherConfiguration() throws Exception {
        try (StoredNode node = begunAnew("a", "b")) {
            JoiningTree tree = tree(node);
            tree.settle(true, true);
            assertFalse(tree.isPending());
            assertEquals(2, node.materializer.tree().nodeCount());
        }
    }

    private static JoiningTree tree(StoredNode node) throws IOException {
        return new JoiningTree(node.data(), node.journal, node.materializer);
    }

    /** A node that had a tree with one corosync.conf, and has begun with nothing but another. */
    private StoredNode begunAnew(String before, String after) throws IOException {
        StoredNode node = StoredNode.open(dir);
        node.write("corosync.conf", before);
        node.create("own");
        former = node.lastIndex();
        formerVersion = node.materializer.tree().version();
        node.delete("own");
        node.write("corosync.conf", after);
        Files.writeString(dir.resolve("joining"), former + "\n");
        return node;
    }
}
