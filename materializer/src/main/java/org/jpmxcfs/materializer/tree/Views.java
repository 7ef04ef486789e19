package org.jpmxcfs.materializer.tree;

import org.jpmxcfs.materializer.views.ClusterLog;
import org.jpmxcfs.materializer.views.Guests;

/** The views that each change of the tree updates. The writer updates them; any thread reads. */
record Views(Guests guests, WatchedFiles watchedFiles, ClusterLog clusterLog, LockTable locks) {
    void added(TreeNode node) {
        if (node.attributes.isDirectory()) {
            arm(node);
        } else {
            written(node);
        }
    }

    void written(TreeNode node) {
        watchedFiles.changed(node.role);
        if (node.role.guest() != null) {
            guests.register(node.role.guest(), node.inode);
        }
    }

    /** Notes that a modification time was set. */
    void touched(TreeNode node) {
        watchedFiles.changed(node.role);
        arm(node);
    }

    /**
     * Notes that a node was moved from a path with role {@code from}. It already has its new role.
     */
    void moved(TreeNode node, PathRole from) {
        watchedFiles.changed(from);
        watchedFiles.changed(node.role);
        if (node.attributes.isDirectory()) {
            arm(node);
            return;
        }
        if (from.guest() != null && node.role.guest() != null) {
            guests.move(from.guest(), node.role.guest(), node.inode);
        } else if (from.guest() != null) {
            guests.unregister(from.guest(), node.inode);
        } else if (node.role.guest() != null) {
            guests.register(node.role.guest(), node.inode);
        }
    }

    /** Removes a node that was replaced by a rename. */
    void replaced(TreeNode node) {
        if (node.role.guest() != null) {
            guests.replaced(node.role.guest(), node.inode);
        }
        locks.drop(node.inode);
    }

    void removed(TreeNode node) {
        watchedFiles.changed(node.role);
        if (node.role.guest() != null) {
            guests.unregister(node.role.guest(), node.inode);
        }
        locks.drop(node.inode);
    }

    /** Finds guests and locks again after the whole tree was replaced. */
    void startOver(Nodes nodes) {
        Guests next = new Guests(guests.version() + 1);
        LockTable before = locks.drain();
        find(nodes, next);
        locks.keepAges(before);
        guests.become(next);
        watchedFiles.allChanged();
    }

    /** Gives all nodes their roles, and finds the guests and locks among them. */
    void find(Nodes nodes, Guests found) {
        long parent = 0;
        String below = ""; // the path of the parent and a slash
        for (TreeNode node : nodes.inInodeOrder()) {
            Attributes attributes = node.attributes;
            if (attributes.parent() != parent) {
                parent = attributes.parent();
                below = parent == 0 ? "" : nodes.pathOf(nodes.get(parent)) + '/';
            }
            node.role = PathRole.of(below + attributes.name());
            if (attributes.isDirectory()) {
                arm(node);
            } else if (node.role.guest() != null) {
                found.register(node.role.guest(), node.inode);
            }
        }
    }

    private void arm(TreeNode node) {
        if (node.role.isLock() && node.attributes.isDirectory()) {
            locks.arm(node.attributes);
        }
    }
}
