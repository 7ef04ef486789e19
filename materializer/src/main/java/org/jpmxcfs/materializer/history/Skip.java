package org.jpmxcfs.materializer.history;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.NodeType;
import org.jpmxcfs.materializer.tree.Tree;

/**
 * What an archive stores in place of omitted entries: the parts of the state that they changed and
 * that the next entry depends on.
 *
 * <p>Omitted entries change only the root and the <i>ephemeral</i> nodes: locks and HA's status
 * files. A skip names all ephemeral nodes that remain after it, so it does not depend on earlier
 * skips. The usual, {@linkplain #thin thin} skip keeps only the identity of each lock, by which the
 * history recognizes the saves of Proxmox. An {@linkplain #exact exact} skip restores all ephemeral
 * nodes.
 *
 * @param afterIndex the preceding entry of the archive
 * @param root the root of the tree before the next entry; its version determines inodes and the IDs
 *     of changes
 * @param parts the rows of ephemeral nodes, parents first. From a {@link Transfer.Begun} on, they
 *     are a transfer that the next entry commits.
 */
record Skip(long afterIndex, Attributes root, List<Lock> locks, List<Transfer> parts) {
    private static final int FORMAT = 1;
    private static final String LOCKS = "priv/lock";

    /**
     * With more locks than this, an exact skip is used, so that the {@link #header} fits in one
     * record.
     */
    private static final int LOCKS_MAX = 256;

    private static final byte[] NO_CONTENT = {};

    /** A directory in {@code priv/lock}, without what a renewal changes. */
    record Lock(long inode, int writer, String name) {
        private static Lock of(Attributes node) {
            return new Lock(node.inode(), node.writer(), node.name());
        }
    }

    /** Whether a node is ephemeral. Outside the locks, a directory may hold lasting files. */
    static boolean isEphemeral(String path, boolean isDirectory) {
        return BackgroundPaths.isEphemeral(path) && (!isDirectory || path.startsWith(LOCKS + '/'));
    }

    /** The skip that leads to the present state of a tree, without its status files. */
    static Skip thin(long afterIndex, Tree tree) {
        List<Lock> locks =
                children(tree, LOCKS).stream()
                        .filter(Attributes::isDirectory)
                        .map(Lock::of)
                        .toList();
        return locks.size() > LOCKS_MAX
                ? exact(afterIndex, tree)
                : new Skip(afterIndex, tree.root(), locks, List.of());
    }

    /** A thin skip that also restores the ephemeral files among some paths. */
    static Skip thinWith(List<String> paths, long afterIndex, Tree tree) {
        Skip thin = thin(afterIndex, tree);
        if (!thin.parts.isEmpty()) {
            return thin; // it is exact
        }
        List<Attributes> named =
                ephemeralNodes(tree).stream()
                        .filter(node -> paths.contains(tree.pathOf(node.inode())))
                        .toList();
        return new Skip(afterIndex, thin.root, thin.locks, rowsOf(named, tree));
    }

    /** The skip that leads to exactly the present state of a tree. */
    static Skip exact(long afterIndex, Tree tree) {
        return new Skip(afterIndex, tree.root(), List.of(), rowsOf(ephemeralNodes(tree), tree));
    }

    private static List<Transfer> rowsOf(List<Attributes> nodes, Tree tree) {
        List<Transfer> rows = new ArrayList<>();
        for (Attributes node : nodes) {
            byte[] content =
                    node.isDirectory() ? NO_CONTENT : tree.contentOnce(node.inode()).toBytes();
            rows.add(
                    new Transfer.Row(
                            node.inode(),
                            node.parent(),
                            node.version(),
                            node.writer(),
                            node.mtime(),
                            node.isDirectory(),
                            node.name(),
                            content));
        }
        return rows;
    }

    /** The ephemeral nodes of a tree, parents first. */
    private static List<Attributes> ephemeralNodes(Tree tree) {
        List<Attributes> found = new ArrayList<>(children(tree, LOCKS));
        for (int i = 0; i < found.size(); i++) {
            found.addAll(tree.list(found.get(i).inode()));
        }
        List<String> directories = new ArrayList<>(List.of("ha"));
        children(tree, "nodes").forEach(node -> directories.add("nodes/" + node.name()));
        for (String directory : directories) {
            children(tree, directory).stream()
                    .filter(node -> isEphemeral(directory + '/' + node.name(), node.isDirectory()))
                    .forEach(found::add);
        }
        return found;
    }

    private static List<Attributes> children(Tree tree, String directory) {
        Attributes found = tree.find(directory);
        return found == null ? List.of() : tree.list(found.inode());
    }

    /** Moves a tree to an omitted entry. Its status files are unknown there, and are removed. */
    static void advance(Tree tree, long index) {
        List<Attributes> files =
                ephemeralNodes(tree).stream().filter(node -> !node.isDirectory()).toList();
        tree.skipTo(index, tree.root(), files, List.of());
    }

    /**
     * Moves a tree to the last omitted entry.
     *
     * @param isThin whether the tree is known to have no ephemeral nodes but those of a thin skip
     */
    void applyTo(Tree tree, long index, boolean isThin) {
        Map<Long, Lock> missing = new HashMap<>();
        locks.forEach(lock -> missing.put(lock.inode(), lock));
        List<Attributes> removed = new ArrayList<>();
        for (Attributes node : isThin ? children(tree, LOCKS) : ephemeralNodes(tree)) {
            if (!missing.remove(node.inode(), Lock.of(node))) {
                removed.add(node);
            }
        }
        List<Transfer> added = new ArrayList<>();
        for (Lock lock : missing.values()) {
            long parent = tree.find(LOCKS).inode();
            added.add(
                    new Transfer.Row(
                            lock.inode(),
                            parent,
                            lock.inode(),
                            lock.writer(),
                            root.mtime(),
                            true,
                            lock.name(),
                            NO_CONTENT));
        }
        added.addAll(parts);
        tree.skipTo(index, root, removed, added);
    }

    /** The stored form of all but the parts. */
    byte[] header() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PackedNumbers.put(out, FORMAT);
        PackedNumbers.put(out, afterIndex);
        PackedNumbers.put(out, root.version());
        PackedNumbers.put(out, Integer.toUnsignedLong(root.writer()));
        PackedNumbers.put(out, root.mtime());
        for (Lock lock : locks) {
            PackedNumbers.put(out, lock.inode());
            PackedNumbers.put(out, Integer.toUnsignedLong(lock.writer()));
            PackedNumbers.put(out, lock.name());
        }
        return out.toByteArray();
    }

    /**
     * Reads a {@link #header}.
     *
     * @throws IllegalArgumentException if it has the format of a newer version
     */
    static Skip of(byte[] header, List<Transfer> parts) {
        ByteBuffer in = ByteBuffer.wrap(header);
        if (PackedNumbers.get(in) != FORMAT) {
            throw new IllegalArgumentException(
                    "the archive was written by a newer version; use that version");
        }
        long afterIndex = PackedNumbers.get(in);
        long version = PackedNumbers.get(in);
        int writer = (int) PackedNumbers.get(in);
        long mtime = PackedNumbers.get(in);
        List<Lock> locks = new ArrayList<>();
        while (in.hasRemaining()) {
            locks.add(
                    new Lock(
                            PackedNumbers.get(in),
                            (int) PackedNumbers.get(in),
                            PackedNumbers.text(in)));
        }
        Attributes root = new Attributes(0, 0, version, writer, mtime, NodeType.DIRECTORY, "", 0);
        return new Skip(afterIndex, root, locks, parts);
    }
}
