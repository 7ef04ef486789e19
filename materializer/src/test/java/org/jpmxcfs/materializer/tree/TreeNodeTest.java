package org.jpmxcfs.materializer.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a reader lists between the steps of a move. */
class TreeNodeTest {
    private final TreeNode from = node(1, 0, "from");
    private final TreeNode to = node(2, 0, "to");
    private final TreeNode moved = node(3, 1, "a");

    @BeforeEach
    void fill() {
        from.putChild("a", moved);
        from.putChild("b", node(4, 1, "b"));
        to.putChild("b", node(5, 2, "b"));
        to.putChild("c", node(6, 2, "c"));
    }

    @Test
    void shouldListAChildInOneDirectoryAndInThePlaceOfTheOneThatItReplaces() {
        from.moving(moved);
        to.moving(moved);
        assertEquals("[a=3, b=4] [b=5, c=6]", listed());

        moved.attributes = attributes(3, 2, "b");
        assertEquals("[b=4] [b=3, c=6]", listed());

        to.putChild("b", moved);
        assertEquals("[b=4] [b=3, c=6]", listed());
    }

    private String listed() {
        return names(from) + " " + names(to);
    }

    private static List<String> names(TreeNode directory) {
        return directory.children().stream()
                .map(child -> child.name() + "=" + child.inode())
                .sorted()
                .toList();
    }

    private static TreeNode node(long inode, long parent, String name) {
        return new TreeNode(attributes(inode, parent, name), null);
    }

    private static Attributes attributes(long inode, long parent, String name) {
        return new Attributes(inode, parent, inode, 0, 0, NodeType.DIRECTORY, name, 0);
    }
}
