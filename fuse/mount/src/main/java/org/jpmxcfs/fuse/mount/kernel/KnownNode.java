package org.jpmxcfs.fuse.mount.kernel;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jpmxcfs.fuse.mount.ops.TreeOperations;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.util.Polling;

/**
 * A node that the kernel knows, from the first lookup until it is forgotten. It records what the
 * kernel may cache of the node, because only that must be invalidated.
 */
final class KnownNode {
    /** The attributes. */
    static final int ATTRIBUTES = 1;

    /** Pages of the content. */
    static final int PAGES = 1 << 1;

    /** The name of the node. */
    static final int NAME = 1 << 2;

    // Keys of names are odd.
    private static final long NO_NAME = 2;
    private static final long UNKNOWN_NAME = 4;
    private static final long DISPLACED = 6;

    /** No tree has this inode. */
    private static final Location NOWHERE = Location.of(Long.MAX_VALUE);

    /** In place of the lookups of a node that a killed process has served: they are unknown. */
    static final long UNCOUNTED = Long.MIN_VALUE;

    private static final long ANSWER_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private static final Duration REMOVAL_WITHIN = Duration.ofSeconds(3);
    private static final int REMOVAL_POLLS = 200;
    private static final long REMOVAL_POLL_NANOS = 20_000;

    /** Its id in the kernel. */
    final long id;

    /** Its inode in the tree. */
    final long inode;

    private final Location at; // null if it follows from the inode

    /** The {@linkplain Name#key name} that it stands for; 0 for the root. */
    volatile long nameKey;

    /** What remains of the node after it was removed while it was open. */
    volatile RemovedNode removed;

    /** When the kernel last looked it up; it may be about to open it. */
    volatile long lookedUpNanos;

    /** When content or attributes last changed without a request of the kernel. */
    volatile long changedByOthersNanos;

    /** Whether nothing of it may be cached, because it is short-lived or computed. */
    volatile boolean isUncacheable;

    // Read by any thread, changed under the monitor. These are plain fields, not objects, because
    // there are as many nodes as files.
    private volatile int cached;
    private volatile int ownChanges;
    private volatile int renames; // in progress, through this mount
    private volatile int opens;
    private volatile boolean mayBeOpen; // by a client of a killed process
    // Guarded by this.
    private boolean isNoticeQueued;
    private Name name; // the last name that was cached; null if only its key is known

    private volatile long lookups; // changed by KnownNodes only, one thread at a time

    /** Creates a node without lookups, which may have changed last at this time. */
    KnownNode(long id, long inode, Location at, long nameKey, long changedNanos) {
        this.id = id;
        this.inode = inode;
        this.at = at.equals(Location.of(inode)) ? null : at;
        this.nameKey = nameKey;
        this.changedByOthersNanos = changedNanos;
    }

    /** A node that the kernel knows from another process, and may have cached as a whole. */
    static KnownNode restored(PassedMount.Node passed, Location at, long nowNanos) {
        KnownNode node = new KnownNode(passed.id(), passed.inode(), at, passed.nameKey(), nowNanos);
        node.lookups = passed.lookups();
        node.opens = passed.opens();
        node.mayBeOpen = node.isUncounted();
        node.lookedUpNanos = nowNanos - ANSWER_NANOS_MAX;
        node.isUncacheable = node.inode != TreeOperations.ROOT; // until the next lookup
        node.name = passed.name();
        node.cached = ATTRIBUTES | PAGES | NAME;
        return node;
    }

    /**
     * What another process has to know of it.
     *
     * @param left what clients that have it open see once it is removed; null if none has
     */
    synchronized PassedMount.Node passed(RemovedNode left) {
        return new PassedMount.Node(id, inode, nameKey, lookups, opens, name, left);
    }

    /** Whether the kernel knows the same inode by another id, too. */
    boolean isAlias() {
        return id != inode;
    }

    /** Its location in the tree. */
    Location at() {
        if (isDisplaced()) {
            return NOWHERE;
        }
        return at == null ? Location.of(inode) : at;
    }

    /** Separates it from its inode, which may be another file in the next state of the tree. */
    void displace() {
        nameKey = DISPLACED;
    }

    boolean isDisplaced() {
        return nameKey == DISPLACED;
    }

    /**
     * What remains of the node now that it is no longer in the tree; null if it was not in use.
     * Waits for the thread that removed it, which reports that after readers see it. An open node
     * gets a report in any case, and its client cannot repeat the lookup, so it waits longer.
     */
    RemovedNode awaitRemoved() {
        if (awaitRemovedBriefly() == null) {
            Polling.await(REMOVAL_WITHIN, () -> removed != null || opens == 0);
        }
        return removed;
    }

    /** As {@link #awaitRemoved}, for an open that may have begun after the report. */
    RemovedNode awaitRemovedBriefly() {
        for (int i = 0; removed == null && i < REMOVAL_POLLS; i++) {
            LockSupport.parkNanos(REMOVAL_POLL_NANOS);
        }
        return removed;
    }

    /** Records that the kernel may cache this. Must be called before the tree is read. */
    void markCached(int what) {
        if ((cached & what) != what) {
            synchronized (this) {
                cached |= what;
            }
        }
    }

    /**
     * Records that the kernel may cache a name and the attributes. If the node has several names,
     * the last one counts.
     */
    synchronized void cacheName(Name to) {
        name = to.equals(name) ? name : to;
        markCached(NAME | ATTRIBUTES);
    }

    /** Notes that the kernel has moved the node to another name by itself. */
    synchronized void renamed(Name to) {
        name = name == null ? null : to;
    }

    /**
     * Removes the record of a name that the node no longer has. Returns whether there was a record.
     */
    synchronized boolean uncacheName(Name gone) {
        boolean wasCached = isCached(NAME);
        if (name == null || gone.equals(name)) {
            uncache(NAME);
        }
        return wasCached;
    }

    /**
     * Detaches the node from the name that it stands for, unless a client may have it open.
     *
     * @param isInUse whether a client may be about to open it
     * @return whether it was detached
     */
    synchronized boolean dropName(boolean isInUse) {
        if (isInUse || isOpen()) {
            return false;
        }
        nameKey = NO_NAME;
        return true;
    }

    /** Notes that the kernel may know it by another name than the tree. */
    void doubtName() {
        if (!isDisplaced()) {
            nameKey = UNKNOWN_NAME;
        }
    }

    /** Whether the name that it stood for no longer leads to it. */
    boolean isNameless() {
        return nameKey == NO_NAME;
    }

    /** Whether the kernel may have cached any of this. */
    boolean isCached(int what) {
        return (cached & what) != 0;
    }

    /** Removes the record of this. */
    synchronized void uncache(int what) {
        cached &= ~what;
    }

    /** Requests a notice. Returns false if one is already queued. */
    synchronized boolean requestNotice() {
        if (isNoticeQueued) {
            return false;
        }
        isNoticeQueued = true;
        return true;
    }

    /** Begins the notice; changes from now on need another one. */
    synchronized void beginNotice() {
        isNoticeQueued = false;
    }

    /** Notes that a change through this mount begins, which the kernel knows about. */
    synchronized void ownChangeBegins() {
        ownChanges++;
    }

    /** Notes that the change is finished or was refused, before it is answered. */
    synchronized void ownChangeEnds() {
        ownChanges--;
    }

    /** Whether the kernel is about to invalidate the attributes by itself. */
    boolean isOwnChange() {
        return ownChanges > 0;
    }

    /**
     * Notes that a client of this mount begins to rename it. Afterwards, the kernel requests the
     * times.
     */
    synchronized void renameBegins() {
        renames++;
    }

    /** Notes that the rename is finished or was refused, before it is answered. */
    synchronized void renameEnds() {
        renames--;
    }

    /** Whether a client of this mount is renaming it. */
    boolean isBeingRenamed() {
        return renames > 0;
    }

    /** Notes that it is opened. Returns false if no name leads to it any more. */
    synchronized boolean opened() {
        if (isNameless()) {
            return false;
        }
        opens++;
        return true;
    }

    synchronized void closed() {
        opens = Math.max(0, opens - 1); // those that a killed process has opened do not count
    }

    boolean isOpen() {
        return opens > 0 || mayBeOpen;
    }

    /**
     * Whether a killed process has served it, so that its lookups are unknown. It is then recorded
     * for as long as it is in the tree, even if the kernel does not know it.
     */
    boolean isUncounted() {
        return lookups == UNCOUNTED;
    }

    /**
     * Notes that the kernel did not find it.
     *
     * @return whether the kernel has forgotten it; otherwise an answer that introduces it is on its
     *     way
     */
    boolean notFound(long nowNanos) {
        if (!isUncounted()) {
            return !isKnown();
        }
        if (nowNanos - lookedUpNanos < ANSWER_NANOS_MAX) {
            return false;
        }
        mayBeOpen = false;
        return true;
    }

    /** Notes a lookup. */
    void lookedUp(long nowNanos) {
        lookedUpNanos = nowNanos;
        lookups += isUncounted() ? 0 : 1;
    }

    /** Removes lookups. Returns whether the kernel still knows the node. */
    boolean forget(long count) {
        if (!isUncounted()) {
            lookups -= count;
        } else if (removed != null) {
            lookups = 0; // the kernel forgets all at once, and cannot look it up again
        }
        return isKnown();
    }

    /** Whether the kernel still knows the node. */
    boolean isKnown() {
        return lookups > 0 || isUncounted();
    }

    /** Whether it was looked up only once, so that the kernel has no older attributes of it. */
    boolean isNew() {
        return lookups == 1;
    }
}
