package org.jpmxcfs.materializer.tree;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.Invariants;
import org.jpmxcfs.materializer.views.ClusterLog;
import org.jpmxcfs.materializer.views.Guest;
import org.jpmxcfs.materializer.views.Guests;
import org.jpmxcfs.materializer.views.LogLine;

/**
 * The replicated state of a cluster: a deterministic function of the journal's entries. The same
 * entries give the same tree, byte for byte, on every node and in every run.
 *
 * <p>Methods marked <em>writer</em> must be called by one thread at a time. All others may be
 * called from any thread at any time. They never block the writer, and they see every entry whose
 * {@link #apply} has returned. Use a {@link TreeLoader} to create a tree.
 */
public final class Tree {
    /** Default memory for contents that the database holds: 32 MiB. */
    public static final long CACHE_BYTES_DEFAULT = 32L << 20;

    /**
     * While this file exists, every change but its removal is refused with {@code BUSY}: the
     * cluster has decided to order its changes by another engine, which removes it.
     */
    public static final String SEAL = TreePaths.OWN + "/switchover-decided";

    /**
     * The {@link #checksum()} from an entry that may have been redacted up to the next {@link
     * ChecksumRestart}. Other nodes may have applied the original, so it cannot be compared. The
     * entry itself does not show whether a redaction or a user has written its mask.
     */
    public static final long UNKNOWN_CHECKSUM = -1;

    /** Split once, because most entries look for it. */
    private static final List<String> SEAL_NAMES = List.of(SEAL.split("/", -1));

    private static final long NO_FILE = 0; // the inode of the root, which has no content

    private final Nodes nodes;
    private final ContentCache contents;
    private final Views views;
    private final RequestLedger ledger;
    private final PendingChanges pending = new PendingChanges();
    private final TreeListeners listeners;
    private final RollingChecksum checksum;
    private final MutationApplier applier;
    private long settledIndex; // of the last entry that does not belong to an unfinished transfer
    private long settledChecksum; // as of that entry
    private volatile long appliedIndex;
    private volatile long publishedChecksum;
    private volatile boolean isSealed; // SEAL exists

    Tree(
            Nodes nodes,
            ContentCache contents,
            Views views,
            RequestLedger ledger,
            TreeListeners listeners,
            long appliedIndex,
            long checksum) {
        this.nodes = nodes;
        this.contents = contents;
        this.views = views;
        this.ledger = ledger;
        this.listeners = listeners;
        this.appliedIndex = appliedIndex;
        this.checksum = new RollingChecksum(checksum);
        this.publishedChecksum = checksum;
        this.settledIndex = appliedIndex;
        this.settledChecksum = checksum;
        this.applier = new MutationApplier(nodes, contents, views, pending, listeners);
        this.isSealed = find(SEAL) != null;
    }

    /**
     * Applies the next entry, and returns its outcome; for a request that was applied before, the
     * first one. Readers see the effect when this returns. If a content cannot be loaded, this
     * throws, and nothing has changed. <em>Writer.</em>
     */
    public Outcome apply(Entry entry) {
        if (entry.index() != appliedIndex + 1) {
            throw new IllegalStateException(
                    "entry " + entry.index() + " cannot follow entry " + appliedIndex);
        }
        boolean isTransfer = entry.mutation() instanceof Transfer;
        long versionBefore = version();
        Outcome outcome = isTransfer ? applier.apply(entry) : applyOnce(entry);
        if (!isTransfer) {
            checkInvariants(versionBefore, outcome.isDone());
        }
        boolean isWrite = entry.mutation() instanceof Mutation.Write;
        if (isTransfer || (version() != versionBefore && !isWrite)) {
            isSealed = nodes.find(SEAL_NAMES) != null;
        }
        if (ChecksumRestart.isIn(entry)) {
            checksum.restart(entry.index(), version(), nodeCount(), totalBytes());
        } else {
            checksum.add(entry, outcome);
        }
        boolean isChecksumLost =
                checksum.value() == UNKNOWN_CHECKSUM && publishedChecksum != UNKNOWN_CHECKSUM;
        if (applier.openTransfer() == null) {
            settledIndex = entry.index();
            settledChecksum = checksum.value();
        }
        publishedChecksum = checksum.value();
        appliedIndex = entry.index();
        if (isChecksumLost) {
            listeners.forEach(TreeListener::checksumLost);
        }
        return outcome;
    }

    /**
     * Continues after entries that are not available, from what is known of their effect. This is
     * for past trees: it notifies no listener, and the {@link #checksum} becomes meaningless.
     * <em>Writer.</em>
     *
     * @param index the last of those entries
     * @param removed nodes that they removed or changed, parents first
     * @param parts rows that they added or changed, parents first. From a {@link Transfer.Begun}
     *     on, these are the parts of a transfer that is open afterwards.
     */
    public void skipTo(
            long index, Attributes root, List<Attributes> removed, List<Transfer> parts) {
        Invariants.check(index >= appliedIndex, "skip to %d after %d", index, appliedIndex);
        applier.skip(root, removed, parts);
        settledIndex = index;
        appliedIndex = index;
    }

    /** A refused mutation changes nothing, and any other makes at most one new version. */
    private void checkInvariants(long versionBefore, boolean isDone) {
        long steps = version() - versionBefore;
        Invariants.check(
                steps == 0 || (isDone && steps == 1),
                "version %d follows version %d",
                version(),
                versionBefore);
        Invariants.check(
                nodes.nodeCount() >= 1 && nodes.totalBytes() >= 0,
                "%d nodes with %d bytes in the tree",
                nodes.nodeCount(),
                nodes.totalBytes());
    }

    private Outcome applyOnce(Entry entry) {
        applier.abandonTransfer();
        Outcome outcome = ledger.find(entry);
        if (outcome == null) {
            outcome =
                    isSealed && isHeldBySeal(entry.mutation())
                            ? Outcome.refused(Refusal.BUSY)
                            : applier.apply(entry);
            ledger.remember(entry, outcome);
        }
        return outcome;
    }

    private boolean isHeldBySeal(Mutation mutation) {
        return switch (mutation) {
            case Mutation.Write _,
                    Mutation.Create _,
                    Mutation.Rename _,
                    Mutation.Truncate _,
                    Mutation.MakeDirectory _,
                    Mutation.SetMtime _,
                    Mutation.Unlock _,
                    Transfer _ ->
                    true;
            case Mutation.Delete(Location at) -> !SEAL.equals(pathOf(at));
            case Mutation.LogMessage _,
                    Mutation.TermOpened _,
                    Mutation.MembersChanged _,
                    Mutation.VerificationAsked _ ->
                    false;
        };
    }

    public boolean isSealed() {
        return isSealed;
    }

    /** The listeners to changes. They are also notified by a tree that replaces this one. */
    public TreeListeners listeners() {
        return listeners;
    }

    /** Notifies the listeners of the files that another tree displaces. <em>Writer.</em> */
    public void reportDisplacedBy(Tree next) {
        applier.reportDisplaced(nodes.all(), next.nodes::get);
    }

    /** Why there is no node at a location: {@code NOT_FOUND} or {@code NOT_A_DIRECTORY}. */
    public Refusal whyAbsent(Location at) {
        return nodes.whyAbsent(at);
    }

    /** The node at a location, or null. */
    public Attributes find(Location at) {
        TreeNode node = nodes.find(at);
        return node == null ? null : node.attributes;
    }

    /** The node at a path from the root, which may be too long for a {@link Location}, or null. */
    public Attributes find(String path) {
        TreeNode node = nodes.find(path);
        return node == null ? null : node.attributes;
    }

    /** The node with this inode, or null. */
    public Attributes get(long inode) {
        TreeNode node = nodes.get(inode);
        return node == null ? null : node.attributes;
    }

    /**
     * The children of a directory as of one moment, in no particular order; empty if there is no
     * such directory. Takes time linear in their number.
     */
    public List<Attributes> list(long inode) {
        TreeNode directory = nodes.get(inode);
        return directory == null ? new ArrayList<>() : directory.children();
    }

    /** The content of a file, or null if there is no such file. */
    public Content content(long inode) {
        return content(inode, true);
    }

    /** As {@link #content(long)}, but not cached: for a caller that reads many files once. */
    public Content contentOnce(long inode) {
        return content(inode, false);
    }

    private Content content(long inode, boolean isCached) {
        while (true) {
            TreeNode node = nodes.get(inode);
            Content content =
                    node == null || node.attributes.isDirectory()
                            ? null
                            : contents.get(node, isCached);
            // A transfer may have replaced the file by another one.
            if (content != null || node == null || node == nodes.get(inode)) {
                return content;
            }
        }
    }

    /** The content of the file at a location, or null if there is none. */
    public Content content(Location at) {
        return content(
                () -> {
                    Attributes found = find(at);
                    return found == null ? NO_FILE : found.inode();
                },
                true);
    }

    /**
     * The configuration of a guest, or null if there is no such guest. It is not cached: callers
     * read those of all guests, and collecting what that evicts would stall all requests.
     */
    public Content guestConfig(long id) {
        return content(
                () -> {
                    Guest guest = guests().get(id);
                    return guest == null ? NO_FILE : guest.inode();
                },
                false);
    }

    /** Finds and reads a file. If it is replaced in between, the lookup finds the next one. */
    private Content content(LongSupplier lookup, boolean isCached) {
        long inode = lookup.getAsLong();
        while (true) {
            Content content = content(inode, isCached);
            long present = content == null ? lookup.getAsLong() : inode;
            if (present == inode) {
                return content;
            }
            inode = present;
        }
    }

    /** Whether a file's content is not in memory, so that reading it may wait for the disk. */
    public boolean isEvicted(long inode) {
        TreeNode node = nodes.get(inode);
        return node != null && !node.attributes.isDirectory() && node.content == null;
    }

    /** Path from the root of the node with this inode, or null if there is none. */
    public String pathOf(long inode) {
        TreeNode node = nodes.get(inode);
        return node == null ? null : nodes.pathOf(node);
    }

    /**
     * Path from the root that a location stands for, whether there is a node or not; null when the
     * inode that the location starts from was removed.
     */
    public String pathOf(Location at) {
        if (at.base() == 0) {
            return at.path();
        }
        String base = pathOf(at.base());
        return base == null || at.path().isEmpty() ? base : base + '/' + at.path();
    }

    /** The number of files and directories, including the root. */
    public int nodeCount() {
        return nodes.nodeCount();
    }

    public long totalBytes() {
        return nodes.totalBytes();
    }

    /** Version of the whole tree, which each effective mutation increments. */
    public long version() {
        return nodes.root().attributes.version();
    }

    /** Journal index of the last applied entry; 0 before the first. */
    public long appliedIndex() {
        return appliedIndex;
    }

    /**
     * Checksum over all entries and outcomes up to {@link #appliedIndex}. Equal on nodes that have
     * started from the same state and applied the same entries with the same outcomes.
     */
    public long checksum() {
        return publishedChecksum;
    }

    public Guests guests() {
        return views.guests();
    }

    /** The change counts of the files that Proxmox's tools cache. */
    public WatchedFiles watchedFiles() {
        return views.watchedFiles();
    }

    public ClusterLog clusterLog() {
        return views.clusterLog();
    }

    /** Edits the lines of the cluster log, which are then stored again. <em>Writer.</em> */
    public void editLog(UnaryOperator<LogLine> edit) {
        views.clusterLog().edit(edit).forEach(pending::logged);
    }

    public LockTable locks() {
        return views.locks();
    }

    /** The approximate number of bytes that are not stored yet, including those in flight. */
    public long pendingBytes() {
        return pending.bytes();
    }

    /** The memory of contents that could be loaded again, in bytes. */
    public long cachedBytes() {
        return contents.bytes();
    }

    /** The requests that were applied. <em>Writer.</em> */
    public RequestLedger ledger() {
        return ledger;
    }

    /**
     * Removes and returns all pending changes, to be stored and reported to {@link #flushed} before
     * the next call. During a transfer, the changes are as of the entry before it began, so that a
     * replay starts there. <em>Writer.</em>
     */
    public Changes drainChanges() {
        return pending.drain(
                nodes.root().attributes,
                settledIndex,
                settledChecksum,
                views.clusterLog().droppedThrough(),
                ledger.drain());
    }

    /** Reports that drained changes were stored, and can be loaded. <em>Writer.</em> */
    public void flushed(Changes changes) {
        pending.flushed();
        for (Changes.Row row : changes.rows()) {
            TreeNode node = nodes.get(row.attributes().inode());
            if (node != null && row.content() != null && node.content == row.content()) {
                contents.flushed(node, row.content());
            }
        }
    }

    /** The transfer that is not committed yet, or null. <em>Writer.</em> */
    public OpenTransfer openTransfer() {
        return applier.openTransfer();
    }

    /** All nodes except the root, by ascending inode. <em>Writer.</em> */
    public List<Attributes> entries() {
        return nodes.inInodeOrder().stream()
                .filter(node -> node != nodes.root())
                .map(node -> node.attributes)
                .toList();
    }

    /** The root's attributes: version, writer and mtime of the whole tree. */
    public Attributes root() {
        return nodes.root().attributes;
    }

    Nodes nodes() {
        return nodes;
    }

    ContentCache contents() {
        return contents;
    }
}
