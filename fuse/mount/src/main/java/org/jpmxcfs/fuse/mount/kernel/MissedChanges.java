package org.jpmxcfs.fuse.mount.kernel;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Content;
import org.jpmxcfs.materializer.tree.TreeListener;
import org.jpmxcfs.materializer.tree.TreeListeners;

/**
 * What other nodes of the cluster remove and rename between the death of the process that served
 * the mount and the takeover. Clients may have it open, and may be about to rename it.
 */
public final class MissedChanges implements TreeListener {
    /** Other nodes may replace a whole tree many times. Reading the files beyond this fails. */
    private static final long REMOVED_BYTES_MAX = 16 << 20;

    private final TreeListeners tree;
    private final List<RemovedNode> removed = new ArrayList<>(); // guarded by this, as are the next
    private final Set<Long> renamed = new HashSet<>(); // inodes
    private final Set<Long> displaced = new HashSet<>(); // inodes
    private long removedBytes;

    /** Begins before the first change of another node is applied. */
    public MissedChanges(TreeListeners tree) {
        this.tree = tree;
        tree.add(this);
    }

    @Override
    public synchronized void removed(Attributes entry, Supplier<Content> content) {
        removedBytes += entry.size();
        if (removedBytes <= REMOVED_BYTES_MAX) {
            removed.add(RemovedNode.of(entry.inode(), entry.isDirectory(), entry.mtime(), content));
        }
    }

    @Override
    public synchronized void displaced(Attributes file, Supplier<Content> content) {
        displaced.add(file.inode());
        removed(file, content);
    }

    @Override
    public synchronized void unnamed(Attributes entry) {
        renamed.add(entry.inode());
    }

    /** The mount is served again, or given up. */
    public void end() {
        tree.remove(this);
    }

    synchronized List<RemovedNode> removed() {
        return List.copyOf(removed);
    }

    synchronized Set<Long> displaced() {
        return Set.copyOf(displaced);
    }

    synchronized Set<Long> renamed() {
        return Set.copyOf(renamed);
    }
}
