package org.jpmxcfs.fuse.mount.kernel;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.files.ComputedInodes;
import org.jpmxcfs.fuse.mount.kernel.protocol.FuseRequest;
import org.jpmxcfs.fuse.mount.kernel.protocol.Reply;
import org.jpmxcfs.fuse.mount.ops.Errnos;
import org.jpmxcfs.fuse.mount.ops.FileStatus;
import org.jpmxcfs.fuse.mount.ops.TreeOperations;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.util.BoundedCache;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Content;
import org.jpmxcfs.materializer.tree.TreeListener;

/**
 * Decides what the kernel may cache of the tree, and invalidates it when it changes.
 *
 * <p>This is safe because of the order of events: what the kernel may cache is recorded before the
 * tree is read, and the tree reports a change after readers see it. So either the answer already
 * includes the change, or the change finds the record.
 *
 * <p>Something that has just changed is likely to change again, so only what has not changed for
 * {@link #QUIET_NANOS} is cached. Reads bypass the page cache, so that each sees one complete
 * version; only mapped files have pages.
 */
final class KernelCache implements TreeListener {
    /**
     * Which names the kernel may cache: only those that can be invalidated without waiting for a
     * client. So it caches neither listings nor that a name is missing.
     */
    enum NameCaching {
        /** None: the kernel looks up each name each time. */
        NONE,
        /**
         * Names of directories, which other nodes hardly ever rename or remove. If they do, a new
         * epoch invalidates all names at once, without waiting for any client.
         */
        DIRECTORIES,
        /**
         * Names of existing files and directories. If another node renames or removes a file that
         * no client has open, the kernel is asked to evict it, which waits for no client either;
         * otherwise a new epoch invalidates all names.
         */
        PRESENT;

        /** The most that this kernel allows. */
        static NameCaching of(KernelVersion kernel) {
            if (!kernel.hasEpochs()) {
                return NONE;
            }
            return kernel.canEvict() ? PRESENT : DIRECTORIES;
        }

        /** Whether names are invalidated by a new epoch. */
        boolean isByEpoch() {
            return this == DIRECTORIES || this == PRESENT;
        }
    }

    /** How long something must be unchanged before the kernel may cache it: 100 ms. */
    static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** How long the kernel may cache the name of a lock, as with pmxcfs. */
    private static final long LOCK_SECONDS = 1;

    // The time from a lookup to the open that follows it, also on a busy machine.
    private static final long OPENED_WITHIN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Duration REPLACED_WITHIN = Duration.ofSeconds(3);

    /** Limits the contents of removed files in use, and again those passed in a handover. */
    static final int REMOVED_BYTES_MAX = 32 << 20;

    private final TreeOperations operations;
    final NameCaching names;
    private final Notifier notifier;
    private final LongSupplier nanoClock;
    final KnownNodes known;
    private final KillNotes notes;
    private final BoundedCache<RemovedNode, RemovedNode> retained =
            new BoundedCache<>(REMOVED_BYTES_MAX);
    private volatile boolean isReplacing; // files are displaced, but readers still see them

    /**
     * Counts the changes of the tree. Between two equal counts, every change was reported to the
     * listeners.
     */
    final AtomicLong changes = new AtomicLong();

    /**
     * Creates an empty cache.
     *
     * @param names which names the kernel may cache
     * @param notes for the next process, if this one is killed
     */
    KernelCache(
            TreeOperations operations,
            NameCaching names,
            Notifier notifier,
            LongSupplier nanoClock,
            KillNotes notes) {
        this.notes = notes;
        this.operations = operations;
        this.names = names;
        this.notifier = notifier;
        this.nanoClock = nanoClock;
        this.known = new KnownNodes(operations::at, nanoClock);
        notifier.onNotFound(this::isForgotten);
    }

    private boolean isForgotten(KnownNode node) {
        boolean isForgotten = node.notFound(nanoClock.getAsLong());
        if (isForgotten && node.isUncounted() && node.removed != null) {
            forget(node.id, 0);
        }
        return isForgotten;
    }

    /** Removes lookups that the kernel has forgotten. */
    void forget(long id, long count) {
        KnownNode node = known.get(id);
        known.forget(id, count);
        if (node != null && !node.isKnown() && (node.removed != null || node.isAlias())) {
            notes.forget(id);
            retained.remove(node.removed);
        }
    }

    /** Notes a removed file that is new or was changed. Beyond the limit, older ones are lost. */
    void retain(RemovedNode left) {
        for (RemovedNode evicted : retained.put(left, left, left.size())) {
            evicted.discard();
            note(evicted.inode());
        }
        note(left.inode());
    }

    /** Notes the content of a file that is about to be removed or replaced, if it is open. */
    void note(Location at) {
        FileStatus status = new FileStatus();
        operations.status(at, status);
        note(status.inode);
    }

    /** Notes what the next process cannot know of an inode, if this one is killed. */
    void note(long inode) {
        if (isOutliving()) {
            known.forEach(inode, this::note);
        }
    }

    private void note(KnownNode node) {
        RemovedNode left = node.isOpen() ? left(node) : null;
        if (left != null || node.isAlias()) {
            notes.keep(node.passed(left));
        }
    }

    /** Whether another process can take the mount over if this one is killed. */
    boolean isOutliving() {
        return notes.directory().isPresent();
    }

    /** What another process has to know of the nodes. */
    List<PassedMount.Node> passedNodes() {
        List<PassedMount.Node> passed = new ArrayList<>();
        long[] copiedBytes = {0};
        known.forEach(node -> {
            RemovedNode left = node.isUncounted() ? node.removed : left(node);
            if (left != null && node.removed == null) {
                copiedBytes[0] += left.size();
                if (copiedBytes[0] > REMOVED_BYTES_MAX) {
                    left.discard();
                }
            }
            passed.add(node.passed(left));
        });
        return passed;
    }

    // What clients that have it open see when it is removed, also by another node before the next
    // process serves the mount.
    private RemovedNode left(KnownNode node) {
        if (node.removed != null || !node.isOpen() || ComputedInodes.includes(node.inode)) {
            return node.removed;
        }
        FileStatus status = new FileStatus();
        return operations.status(node.at(), status) == 0
                ? RemovedNode.of(
                        status.inode,
                        status.isDirectory(),
                        status.mtime,
                        () -> operations.content(node.at()))
                : null;
    }

    /** Takes over what the kernel knows from another process. */
    void restore(PassedMount last) {
        known.restore(last.nodes());
        known.forEach(node -> {
            if (names == NameCaching.NONE) {
                node.uncache(KnownNode.NAME); // or the next lookup would allow it
            }
            if (node.isAlias()) {
                note(node.inode);
            }
        });
    }

    /** Notes which nodes are not in the tree any more, though clients have them open. */
    void catchUp(List<PassedMount.Node> nodes) {
        Map<Long, RemovedNode> removed = new HashMap<>(); // shared by all clients, as before
        for (PassedMount.Node passed : nodes) {
            KnownNode node = known.get(passed.id());
            if (passed.left() != null
                    && node.removed == null
                    && operations.status(node.at(), new FileStatus()) == -Errnos.ENOENT) {
                node.removed = removed.computeIfAbsent(node.inode, inode -> passed.left());
                retain(node.removed); // the last process may have had no place for its note
            }
        }
    }

    /** Takes into account what happened after the last process was killed. */
    void catchUp(MissedChanges missed) {
        for (RemovedNode left : missed.removed()) {
            if (known.get(left.inode()) == null) {
                known.restore(
                        List.of(PassedMount.Node.uncounted(left.inode(), left.inode(), 0, left)));
            }
            known.forEach(
                    left.inode(),
                    node -> node.removed = node.removed == null ? left : node.removed);
            retain(left);
        }
        for (long inode : missed.displaced()) {
            known.forEach(inode, KnownNode::displace);
            note(inode);
        }
        for (long inode : missed.renamed()) {
            known.forEach(inode, KnownNode::doubtName);
        }
    }

    /** Invalidates all that the kernel has cached, also from another process. */
    void invalidateAll() {
        treeChanged(false);
        known.forEach(node -> contentChanged(node, false));
        invalidateNames();
    }

    private void invalidateNames() {
        if (names.isByEpoch()) {
            notifier.invalidateNames();
        }
    }

    /** The name that a request refers to. */
    Name name(FuseRequest request) {
        return new Name(known.inode(request.node()), request.name());
    }

    // Whether names in this directory may ever be cached.
    private boolean mayCacheNames(long directory) {
        return names != NameCaching.NONE && !operations.isNeverCached(directory);
    }

    /**
     * Returns the node that the kernel is about to find under a name, and records what it may cache
     * of it. The caller must check afterwards that the name still leads to this inode.
     */
    KnownNode lookedUp(long inode, Name name, boolean isDirectory) {
        KnownNode node = known.lookedUp(inode, name);
        if (isReplacing) { // the report of this file may have missed the node
            Polling.await(REPLACED_WITHIN, () -> !isReplacing);
        }
        if (node.isAlias() && node.isNew()) {
            note(inode);
        }
        boolean isNameCached = mayCacheNames(name.directory());
        node.isUncacheable =
                operations.isNeverCached(name.directory()) || ComputedInodes.includes(inode);
        if (isDirectory && node.isNew()) {
            // A directory hardly ever has other attributes, however busy it is. From Linux 7.2 on,
            // the kernel keeps its permission bits while names in it change, if it may.
            node.changedByOthersNanos = nanoClock.getAsLong() - QUIET_NANOS;
        }
        if (isNameCached && isDirectory) {
            node.cacheName(name);
        } else if (isNameCached
                && names == NameCaching.PRESENT
                // Each replacement by another node costs an epoch.
                && isQuiet(node.changedByOthersNanos)) {
            node.markCached(KnownNode.NAME | KnownNode.ATTRIBUTES);
        } else if (!node.isUncacheable) {
            node.markCached(KnownNode.ATTRIBUTES);
        }
        return node;
    }

    /**
     * Records what the kernel may cache of a node that a client of this mount has just created: its
     * name, even that of a lock, because other nodes hardly ever remove it.
     */
    void cacheCreated(KnownNode node, boolean isDirectory) {
        boolean isNameCached =
                names == NameCaching.PRESENT || (names == NameCaching.DIRECTORIES && isDirectory);
        if (isNameCached) {
            node.markCached(KnownNode.NAME | KnownNode.ATTRIBUTES);
        }
    }

    /** How long the kernel may cache the name of a node, in seconds. */
    long nameSeconds(KnownNode node) {
        return node.isCached(KnownNode.NAME) ? secondsMax(node) : 0;
    }

    /**
     * How long the kernel may cache the attributes of a node, in seconds. For a node that is new to
     * it, they cannot be confused with older ones.
     */
    long statusSeconds(KnownNode node) {
        boolean isCached = !node.isUncacheable && (node.isNew() || tryCacheAttributes(node));
        return isCached ? Reply.FOREVER : 0;
    }

    /**
     * How long the kernel may cache the attributes of a node that was just created, in seconds. The
     * kernel would store them even if they were invalidated meanwhile, so this is 0 for a node that
     * it knew before.
     */
    long newStatusSeconds(KnownNode node) {
        return node.isNew() && node.isCached(KnownNode.ATTRIBUTES) ? secondsMax(node) : 0;
    }

    // Below priv/lock, only names that were created through this mount are cached at all.
    private static long secondsMax(KnownNode node) {
        return node.isUncacheable ? LOCK_SECONDS : Reply.FOREVER;
    }

    /** Whether the kernel may cache the attributes of a node; if so, records this. */
    boolean tryCacheAttributes(KnownNode node) {
        if (node.isUncacheable || !isQuiet(node.changedByOthersNanos)) {
            return false;
        }
        node.markCached(KnownNode.ATTRIBUTES);
        return true;
    }

    /** Notes that the change of a name is finished, or was refused. */
    void ownChangeEnds(Name name) {
        if (notifier.ownChangeEnds(name)) {
            invalidateNames();
        }
    }

    /** Invalidates a name, if the kernel may cache names in its directory. */
    void invalidateName(Name name) {
        if (mayCacheNames(name.directory())) {
            invalidateNames();
        }
    }

    /** Invalidates the attributes of a node, if the kernel may have cached them. */
    void invalidateAttributes(KnownNode node) {
        if (node.isCached(KnownNode.ATTRIBUTES)) {
            notifier.invalidate(node);
        }
    }

    /**
     * Invalidates all attributes: the permission bits depend on the quorum, and on a node that is
     * behind, a stat must reach the daemon in order to wait.
     */
    void modesChanged() {
        changes.incrementAndGet();
        known.forEach(this::invalidateAttributes);
    }

    @Override
    public void named(Attributes entry) {
        treeChanged(notifier.isOwnChange(Name.of(entry)));
        // The permission bits may have been others under the old name.
        known.forEach(entry.inode(), node -> attributesChanged(node, node.isBeingRenamed()));
    }

    @Override
    public void unnamed(Attributes entry) {
        Name name = Name.of(entry);
        boolean isOwn = notifier.noteLoss(name);
        treeChanged(isOwn);
        if (!isOwn) {
            known.forEach(entry.inode(), node -> nameRemoved(node, name, entry.isDirectory()));
        }
    }

    private void nameRemoved(KnownNode node, Name name, boolean isDirectory) {
        if (!node.uncacheName(name)) {
            return;
        }
        if (!isDirectory && names == NameCaching.PRESENT && node.dropName(isLookedUp(node))) {
            notifier.evict(node);
        } else {
            invalidateNames();
        }
    }

    // A client that looked it up a moment ago may be about to open it.
    private boolean isLookedUp(KnownNode node) {
        return nanoClock.getAsLong() - node.lookedUpNanos < OPENED_WITHIN_NANOS;
    }

    @Override
    public void changed(Attributes entry) {
        KnownNode first = known.get(entry.inode());
        treeChanged(first != null && first.isOwnChange());
        known.forEach(entry.inode(), node -> contentChanged(node, node.isOwnChange()));
    }

    @Override
    public void removed(Attributes entry, Supplier<Content> content) {
        removed(entry, content, false);
    }

    private void removed(Attributes entry, Supplier<Content> content, boolean isDisplaced) {
        Name name = Name.of(entry);
        // A client that removes it through this mount makes the kernel request the remaining
        // attributes.
        KnownNode asked = notifier.isOwnChange(name) ? known.get(entry.inode(), name) : null;
        RemovedNode[] left = {null}; // shared by all clients that have it open
        known.forEach(
                entry.inode(),
                node -> {
                    if (node.isDisplaced()) {
                        return; // it stands for an earlier file with this inode
                    }
                    if (isDisplaced) {
                        node.displace(); // first, so that an open either fails or is seen here
                    }
                    boolean isInUse = node.isOpen() || isLookedUp(node);
                    if (isInUse) {
                        left[0] =
                                left[0] == null
                                        ? RemovedNode.of(
                                                entry.inode(),
                                                entry.isDirectory(),
                                                entry.mtime(),
                                                content)
                                        : left[0];
                        node.removed = left[0];
                    } else if (node.isUncounted()) {
                        known.remove(node);
                        notes.forget(node.id);
                    }
                    attributesChanged(node, node == asked);
                });
        if (left[0] != null) {
            retain(left[0]);
        }
    }

    /** Clients that have the file open go on reading its last content, but cannot change it. */
    @Override
    public void displaced(Attributes file, Supplier<Content> content) {
        isReplacing = true;
        changes.incrementAndGet();
        removed(file, content, true);
        note(file.inode());
    }

    @Override
    public void replaced() {
        invalidateAll();
        isReplacing = false;
    }

    /**
     * Invalidates the attributes of a node.
     *
     * @param isOwn whether the kernel has requested the change; it then reads them again by itself
     */
    private void attributesChanged(KnownNode node, boolean isOwn) {
        recordChange(node, isOwn);
        if (!isOwn && node.isCached(KnownNode.ATTRIBUTES)) {
            notifier.invalidate(node);
        }
    }

    /** Invalidates the pages of a file, and the attributes as {@link #attributesChanged} does. */
    private void contentChanged(KnownNode node, boolean isOwn) {
        recordChange(node, isOwn);
        int outdated = isOwn ? KnownNode.PAGES : KnownNode.PAGES | KnownNode.ATTRIBUTES;
        if (node.isCached(outdated)) {
            notifier.invalidate(node);
        }
    }

    private void recordChange(KnownNode node, boolean isOwn) {
        if (!isOwn) {
            node.changedByOthersNanos = nanoClock.getAsLong();
        }
    }

    private void treeChanged(boolean isOwn) {
        changes.incrementAndGet();
        known.treeChanged(isOwn);
    }

    private boolean isQuiet(long changedNanos) {
        return nanoClock.getAsLong() - changedNanos >= QUIET_NANOS;
    }
}
