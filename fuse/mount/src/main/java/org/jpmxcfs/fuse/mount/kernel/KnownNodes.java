package org.jpmxcfs.fuse.mount.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.jpmxcfs.fuse.mount.ops.TreeOperations;
import org.jpmxcfs.log.model.Location;

/**
 * The nodes that the kernel knows, from the first lookup until it forgets them. The id of a node in
 * the kernel is its inode in the tree.
 *
 * <p>Each known node stands for one name, because other nodes can rename files. When the kernel
 * finds the same file under another name, it gets an <em>alias</em>: a node with an id of its own.
 * The reason is that the kernel answers a rename of a node to itself with success. A client that
 * looked up the old name before another node renamed the file, and the new name after that, would
 * believe that its own rename had succeeded. Aliases are few.
 */
final class KnownNodes {
    /** Ids of aliases are above all inodes of the tree, and below those of computed files. */
    private static final long FIRST_ALIAS = 1L << 61;

    private final Map<Long, KnownNode> nodes = new ConcurrentHashMap<>(); // by id
    private final Map<Long, List<KnownNode>> aliases = new ConcurrentHashMap<>(); // by inode
    private long nextAlias = FIRST_ALIAS; // guarded by this, as are changes of the aliases
    private final LongFunction<Location> locations;
    private final LongSupplier nanoClock;
    private volatile long treeChangedByOthersNanos;

    /**
     * Starts with the root, which is never forgotten.
     *
     * @param locations returns the location of an inode
     */
    KnownNodes(LongFunction<Location> locations, LongSupplier nanoClock) {
        this.locations = locations;
        this.nanoClock = nanoClock;
        this.treeChangedByOthersNanos = nanoClock.getAsLong() - KernelCache.QUIET_NANOS;
        lookedUp(TreeOperations.ROOT, 0);
    }

    /** Takes over what the kernel knows from another process. */
    synchronized void restore(List<PassedMount.Node> passed) {
        long nowNanos = nanoClock.getAsLong();
        for (PassedMount.Node each : passed) {
            KnownNode node = KnownNode.restored(each, locations.apply(each.inode()), nowNanos);
            nodes.put(node.id, node);
            if (node.isAlias()) {
                addAlias(node);
                nextAlias = Math.max(nextAlias, node.id + 1);
            }
        }
    }

    /**
     * Notes that something in the tree changed. A node that becomes known later has no history, so
     * this may have been its own change.
     *
     * @param isOwn whether a client of this mount made the change
     */
    void treeChanged(boolean isOwn) {
        if (!isOwn) {
            treeChangedByOthersNanos = nanoClock.getAsLong();
        }
    }

    /**
     * Counts a lookup of an inode under a name, until {@link #forget}. Must be called before the
     * node's attributes are read, so that a later change finds the node here.
     */
    KnownNode lookedUp(long inode, Name name) {
        return lookedUp(inode, name.key());
    }

    private KnownNode lookedUp(long inode, long nameKey) {
        KnownNode alias = aliases.isEmpty() ? null : lookedUpAlias(inode, nameKey, false);
        if (alias != null) {
            return alias;
        }
        KnownNode node =
                nodes.compute(
                        inode,
                        (id, present) -> {
                            KnownNode known = present == null ? create(id, id, nameKey) : present;
                            known.lookedUp(nanoClock.getAsLong());
                            return known;
                        });
        if (node.nameKey == nameKey) {
            return node;
        }
        forget(inode, 1);
        return lookedUpAlias(inode, nameKey, true);
    }

    private synchronized KnownNode lookedUpAlias(long inode, long nameKey, boolean isNeeded) {
        KnownNode alias = alias(inode, nameKey);
        if (alias == null && isNeeded) {
            alias = create(nextAlias++, inode, nameKey);
            nodes.put(alias.id, alias);
            addAlias(alias);
        }
        if (alias != null) {
            alias.lookedUp(nanoClock.getAsLong());
        }
        return alias;
    }

    private void addAlias(KnownNode alias) {
        List<KnownNode> all = new ArrayList<>(aliases.getOrDefault(alias.inode, List.of()));
        all.add(alias);
        aliases.put(alias.inode, List.copyOf(all));
    }

    private KnownNode alias(long inode, long nameKey) {
        for (KnownNode alias : aliases.getOrDefault(inode, List.of())) {
            if (alias.nameKey == nameKey) {
                return alias;
            }
        }
        return null;
    }

    private KnownNode create(long id, long inode, long nameKey) {
        return new KnownNode(id, inode, locations.apply(inode), nameKey, treeChangedByOthersNanos);
    }

    /** Removes lookups: the kernel has forgotten them, or one was not reported after all. */
    void forget(long id, long count) {
        if (isAlias(id)) {
            forgetAlias(id, count);
        } else {
            nodes.computeIfPresent(id, (key, node) -> node.forget(count) ? node : null);
        }
    }

    private synchronized void forgetAlias(long id, long count) {
        KnownNode alias = nodes.get(id);
        if (alias != null && !alias.forget(count)) {
            remove(alias);
        }
    }

    /** Removes a node that the kernel does not know. */
    synchronized void remove(KnownNode node) {
        nodes.remove(node.id);
        if (node.isAlias()) {
            List<KnownNode> others = new ArrayList<>(aliases.get(node.inode));
            others.remove(node);
            if (others.isEmpty()) {
                aliases.remove(node.inode);
            } else {
                aliases.put(node.inode, List.copyOf(others));
            }
        }
    }

    private static boolean isAlias(long id) {
        return id >= FIRST_ALIAS && id < 2 * FIRST_ALIAS;
    }

    /** The node with this id, or null if the kernel does not know it. */
    KnownNode get(long id) {
        return nodes.get(id);
    }

    /** The node by which the kernel knows an inode under a name, or null. */
    KnownNode get(long inode, Name name) {
        long nameKey = name.key();
        KnownNode node = nodes.get(inode);
        return node != null && node.nameKey == nameKey ? node : alias(inode, nameKey);
    }

    /** The inode of the node with this id. */
    long inode(long id) {
        KnownNode alias = isAlias(id) ? nodes.get(id) : null;
        return alias == null ? id : alias.inode;
    }

    /** Notes that the kernel has moved a node to another name by itself. */
    void renamed(KnownNode node, Name to) {
        node.renamed(to);
        node.nameKey = to.key();
    }

    /**
     * Calls {@code action} for each node by which the kernel knows an inode; mostly one or none.
     */
    void forEach(long inode, Consumer<KnownNode> action) {
        KnownNode node = nodes.get(inode);
        if (node != null) {
            action.accept(node);
        }
        aliases.getOrDefault(inode, List.of()).forEach(action);
    }

    void forEach(Consumer<KnownNode> action) {
        nodes.values().forEach(action);
    }

    int count() {
        return nodes.size();
    }
}
