package org.jpmxcfs.materializer.tree;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Refusal;

/**
 * The nodes of the tree, by path and by inode, with their number and total size. One writer; any
 * thread may look up.
 */
final class Nodes {
    static final Long ROOT = 0L;

    // Replaced as a whole by a transfer.
    private volatile Map<Long, TreeNode> byInode = new ConcurrentHashMap<>();
    private volatile long totalBytes;

    /** The place for a new name in a directory, or the reason why nothing can be there. */
    record Place(TreeNode parent, String name, Refusal refusal) {
        private static Place refused(Refusal refusal) {
            return new Place(null, null, refusal);
        }

        /** The present node at this place, or null. */
        TreeNode occupant() {
            return parent.child(name);
        }
    }

    Nodes(Attributes root) {
        byInode.put(ROOT, new TreeNode(root, null));
    }

    TreeNode root() {
        return byInode.get(ROOT);
    }

    void replace(Map<Long, TreeNode> next, long bytes) {
        byInode = next;
        totalBytes = bytes;
    }

    /** The number of nodes, including the root. */
    int nodeCount() {
        return byInode.size();
    }

    long totalBytes() {
        return totalBytes;
    }

    /** The node with this inode, or null. */
    TreeNode get(long inode) {
        return byInode.get(inode);
    }

    /** The node at a location, or null. */
    TreeNode find(Location at) {
        return walk(at.base(), at.path(), at.path().length());
    }

    /** The node at a path from the root, however long that is; null if there is none. */
    TreeNode find(String path) {
        return walk(0, path, path.length());
    }

    /** The node that these names lead to from the root, or null. */
    TreeNode find(List<String> names) {
        TreeNode node = root();
        for (int i = 0; node != null && i < names.size(); i++) {
            node = node.child(names.get(i));
        }
        return node;
    }

    Refusal whyAbsent(Location at) {
        return whyAbsent(at.base(), at.path(), at.path().length());
    }

    /** All nodes, in no particular order. Writer only. */
    Collection<TreeNode> all() {
        return byInode.values();
    }

    /** All nodes, by ascending inode. Writer only. */
    List<TreeNode> inInodeOrder() {
        return inInodeOrder(byInode);
    }

    static List<TreeNode> inInodeOrder(Map<Long, TreeNode> nodes) {
        List<TreeNode> sorted = new ArrayList<>(nodes.values());
        sorted.sort((a, b) -> Long.compareUnsigned(a.inode, b.inode));
        return sorted;
    }

    Place place(Location at) {
        String path = at.path();
        int slash = path.lastIndexOf('/');
        String name = path.substring(slash + 1);
        TreeNode parent = walk(at.base(), path, Math.max(slash, 0));
        if (parent == null) {
            return Place.refused(whyAbsent(at.base(), path, Math.max(slash, 0)));
        }
        if (!parent.attributes.isDirectory()) {
            return Place.refused(Refusal.NOT_A_DIRECTORY);
        }
        if (!isName(name)) {
            return Place.refused(Refusal.FORBIDDEN);
        }
        return name.length() > Limits.NAME_BYTES_MAX
                ? Place.refused(Refusal.NAME_TOO_LONG)
                : new Place(parent, name, null);
    }

    static boolean isName(String name) {
        return !name.isEmpty() && !name.equals(".") && !name.equals("..");
    }

    /** Path from the root; empty for the root. */
    String pathOf(TreeNode node) {
        if (node.inode == 0) {
            return "";
        }
        Map<Long, TreeNode> present = byInode;
        StringBuilder path = new StringBuilder(64);
        TreeNode at = node;
        while (at != null && at.inode != 0) {
            Attributes attributes = at.attributes;
            path.insert(0, attributes.name()).insert(0, '/');
            at = present.get(attributes.parent());
        }
        return path.substring(1);
    }

    /** Path from the root to a place that was found at a location. */
    String pathOf(Location at, Place place) {
        if (at.base() == 0) {
            return at.path();
        }
        return place.parent().inode == 0
                ? place.name()
                : pathOf(place.parent()) + '/' + place.name();
    }

    /** Adds a node whose attributes are complete. */
    void add(TreeNode parent, TreeNode node) {
        byInode.put(node.inode, node);
        parent.putChild(node.attributes.name(), node);
        totalBytes += node.attributes.size();
    }

    void remove(TreeNode node) {
        Attributes attributes = node.attributes;
        get(attributes.parent()).removeChild(attributes.name());
        forget(node);
    }

    /**
     * Moves a node to a new place and sets its new attributes. If another node is there, readers
     * find one of the two at any moment, and the caller must {@link #forget} the other one.
     */
    void move(TreeNode node, Attributes next, Place to) {
        Attributes before = node.attributes;
        TreeNode from = get(before.parent());
        from.moving(node);
        to.parent().moving(node);
        node.attributes = next;
        to.parent().putChild(to.name(), node);
        from.removeChild(before.name());
        from.moved();
        to.parent().moved();
    }

    /** Adds the growth of a file, negative when it shrank, to the total size. */
    void resized(int bytes) {
        if (bytes != 0) {
            totalBytes += bytes;
        }
    }

    /** Removes a node that no directory contains any more. */
    void forget(TreeNode node) {
        byInode.remove(node.inode);
        totalBytes -= node.attributes.size();
    }

    private TreeNode walk(long base, String path, int end) {
        TreeNode node = get(base);
        int start = 0;
        while (node != null && start < end) {
            int slash = path.indexOf('/', start);
            int stop = slash < 0 ? end : slash;
            node = node.child(path.substring(start, stop));
            start = stop + 1;
        }
        return node;
    }

    // The last existing node on the path decides.
    private Refusal whyAbsent(long base, String path, int end) {
        TreeNode last = null;
        for (int stop = end; last == null && stop > 0; stop = path.lastIndexOf('/', stop - 1)) {
            last = walk(base, path, stop);
        }
        last = last == null ? get(base) : last;
        return last == null || last.attributes.isDirectory()
                ? Refusal.NOT_FOUND
                : Refusal.NOT_A_DIRECTORY;
    }
}
