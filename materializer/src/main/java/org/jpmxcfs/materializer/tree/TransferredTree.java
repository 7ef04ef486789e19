package org.jpmxcfs.materializer.tree;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jpmxcfs.log.model.Transfer;

/**
 * The tree that a transfer results in, built beside the present one, which does not change. Both
 * share the files that the transfer keeps; directories are copied, because their children may
 * differ. Writer only.
 */
final class TransferredTree {
    /** The nodes; valid only if they form a tree. */
    final Map<Long, TreeNode> nodes = new ConcurrentHashMap<>();

    /** The nodes that the transfer adds or replaces, without the root. */
    final List<TreeNode> put = new ArrayList<>();

    /** The present nodes that are replaced or deleted, without the root. */
    final List<TreeNode> removed = new ArrayList<>();

    /** Whether the nodes form a tree: no duplicate names, and no node without a parent. */
    boolean isTree = true;

    long totalBytes;

    TransferredTree(Nodes present, OpenTransfer transfer) {
        TreeNode before = present.root();
        Transfer.Row rootRow = transfer.rows().get(0L);
        nodes.put(Nodes.ROOT, rootRow == null ? copy(before) : root(rootRow));
        List<TreeNode> others = new ArrayList<>();
        for (TreeNode node : present.all()) {
            if (node == before) {
                continue;
            }
            if (transfer.isAbout(node.inode)) {
                removed.add(node);
            } else {
                others.add(node.attributes.isDirectory() ? copy(node) : node);
            }
        }
        for (Transfer.Row row : transfer.rows().values()) {
            if (row.inode() != 0) {
                put.add(node(row));
            }
        }
        others.addAll(put);
        others.forEach(node -> nodes.put(node.inode, node));
        others.forEach(this::place);
        // Nodes on a cycle have parents, too, but cannot be reached from the root.
        isTree &= countReachable() == nodes.size();
    }

    private int countReachable() {
        List<TreeNode> reached = new ArrayList<>(List.of(nodes.get(Nodes.ROOT)));
        for (int i = 0; i < reached.size(); i++) { // directories may be nested deeper than a stack
            for (Attributes child : reached.get(i).children()) {
                reached.add(nodes.get(child.inode()));
            }
        }
        return reached.size();
    }

    private void place(TreeNode node) {
        Attributes attributes = node.attributes;
        TreeNode parent = nodes.get(attributes.parent());
        String name = attributes.name();
        if (parent == null
                || !parent.attributes.isDirectory()
                || !TreeLoader.isLegal(name)
                || parent.child(name) != null) {
            isTree = false;
            return;
        }
        parent.putChild(name, node);
        totalBytes += attributes.size();
    }

    private static TreeNode copy(TreeNode directory) {
        TreeNode copy = new TreeNode(directory.attributes, null);
        copy.role = directory.role;
        copy.unflushed = directory.unflushed;
        copy.digest = directory.digest;
        return copy;
    }

    private static TreeNode root(Transfer.Row row) {
        return new TreeNode(Attributes.ofRoot(row.version(), row.writer(), row.mtime()), null);
    }

    static TreeNode node(Transfer.Row row) {
        Attributes attributes =
                new Attributes(
                        row.inode(),
                        row.parent(),
                        row.version(),
                        row.writer(),
                        row.mtime(),
                        row.directory() ? NodeType.DIRECTORY : NodeType.FILE,
                        row.name(),
                        row.data().length);
        return new TreeNode(attributes, row.directory() ? null : Content.of(row.data()));
    }
}
