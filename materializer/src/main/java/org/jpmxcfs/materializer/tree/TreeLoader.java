package org.jpmxcfs.materializer.tree;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.views.ClusterLog;
import org.jpmxcfs.materializer.views.Guest;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.materializer.views.Guests;
import org.jpmxcfs.materializer.views.LogLine;

/**
 * Builds a tree from stored rows, which may come in any order. Rows that cannot be part of a tree
 * (without a parent, or with a duplicate or illegal name) are left out with a warning; of two rows
 * in conflict, the one with the lower inode is used. Use each loader once.
 */
public final class TreeLoader {
    /** The version of an empty tree, as in pmxcfs. */
    private static final long FIRST_VERSION = 1;

    private static final int WARNINGS_MAX = 100;

    private Attributes root = Attributes.ofRoot(FIRST_VERSION, 0, 0);
    private final List<Attributes> rows = new ArrayList<>();
    private final List<LogLine> logLines = new ArrayList<>();
    private final List<RequestLedger.Row> ledger = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private boolean isComplete = true;
    private long appliedIndex;
    private long checksum;
    private WatchedFiles watchedFiles = new WatchedFiles();
    private Guests guests = new Guests(0);
    private TreeListeners listeners = new TreeListeners();
    private LockTable earlierLocks = new LockTable(() -> 0);

    /** Version, writer and modification time of the whole tree, from the root's row. */
    public TreeLoader root(long version, int writer, long mtime) {
        root = Attributes.ofRoot(version, writer, mtime);
        return this;
    }

    /** The nodes that were added, and the root, whether or not they form a tree. */
    public List<Attributes> added() {
        List<Attributes> all = new ArrayList<>(rows);
        all.add(root);
        return all;
    }

    /** Adds a node other than the root. */
    public TreeLoader row(Attributes attributes) {
        rows.add(attributes);
        return this;
    }

    /** Notes that a stored row, or its data, cannot be added. */
    public void skipRow() {
        isComplete = false;
    }

    /** The last applied entry of the journal, and {@link Tree#checksum} as of it. */
    public TreeLoader applied(long index, long rollingChecksum) {
        appliedIndex = index;
        checksum = rollingChecksum;
        return this;
    }

    public TreeLoader logLine(LogLine line) {
        logLines.add(line);
        return this;
    }

    public TreeLoader ledger(RequestLedger.Row row) {
        ledger.add(row);
        return this;
    }

    /**
     * Makes the tree the successor of {@code before}, which must not change any more, and notifies
     * the same listeners. Clients that compare change counts see a change of every watched file and
     * of the guests. Unchanged locks keep their age.
     */
    public TreeLoader inPlaceOf(Tree before) {
        watchedFiles = new WatchedFiles(before.watchedFiles());
        guests = new Guests(before.guests().version() + 1);
        listeners = before.listeners();
        earlierLocks = before.locks();
        return this;
    }

    /**
     * Builds the tree. The lock table is cleared, then filled with its locks. If contents are only
     * in memory, {@code cacheBytes} must be the largest long.
     */
    public Tree load(ContentSource source, LockTable locks, long cacheBytes) {
        rows.sort((a, b) -> Long.compareUnsigned(a.inode(), b.inode()));
        Nodes nodes = new Nodes(rootAtLeastAsNew());
        Views views = new Views(guests, watchedFiles, new ClusterLog(), locks);
        place(nodes);
        isComplete &= nodes.nodeCount() == rows.size() + 1;
        views.find(nodes, guests);
        locks.keepAges(earlierLocks);
        warnOfSecondGuests(nodes);
        logLines.sort(Comparator.comparingLong(LogLine::uid));
        logLines.forEach(views.clusterLog()::restore);
        RequestLedger requests = new RequestLedger();
        ledger.forEach(requests::restore);
        ContentCache contents = new ContentCache(source, nodes, cacheBytes);
        return new Tree(nodes, contents, views, requests, listeners, appliedIndex, checksum);
    }

    /** The warnings, one line each; complete after {@link #load}. */
    public List<String> warnings() {
        return warnings;
    }

    /** Whether the tree has all stored rows; known after {@link #load}. */
    public boolean isComplete() {
        return isComplete;
    }

    /** Whether a file or directory may have this name. */
    public static boolean isLegal(String name) {
        return Nodes.isName(name)
                && name.indexOf('/') < 0
                && name.indexOf('\0') < 0
                && name.length() <= Limits.NAME_BYTES_MAX;
    }

    // If the root were older than a node, the next node would get an inode that is in use.
    private Attributes rootAtLeastAsNew() {
        long newest = root.version();
        for (Attributes row : rows) {
            newest = maxUnsigned(newest, maxUnsigned(row.inode(), row.version()));
        }
        if (newest == root.version()) {
            return root;
        }
        warn(
                "the version counter of the tree, %s, is lower than the version of one of its files: continuing from %s"
                        .formatted(
                                Long.toUnsignedString(root.version()),
                                Long.toUnsignedString(newest)));
        return Attributes.ofRoot(newest, root.writer(), root.mtime());
    }

    // From the root down. Rows on a cycle or with a missing parent are left.
    private void place(Nodes nodes) {
        Map<Long, List<Attributes>> byParent = new HashMap<>();
        rows.forEach(
                row -> byParent.computeIfAbsent(row.parent(), p -> new ArrayList<>()).add(row));
        Deque<TreeNode> directories = new ArrayDeque<>(List.of(nodes.root()));
        while (!directories.isEmpty()) {
            TreeNode directory = directories.remove();
            List<Attributes> children = byParent.remove(directory.inode);
            for (Attributes row : children == null ? List.<Attributes>of() : children) {
                TreeNode child = placeChild(nodes, directory, row);
                if (child != null && child.attributes.isDirectory()) {
                    directories.add(child);
                }
            }
        }
        byParent.values().stream()
                .flatMap(List::stream)
                .sorted((a, b) -> Long.compareUnsigned(a.inode(), b.inode()))
                .forEach(
                        row -> warn(nameOf(row) + " has no parent directory in the tree: skipped"));
    }

    /** Returns the node of a row, or null if it was left out. */
    private TreeNode placeChild(Nodes nodes, TreeNode parent, Attributes row) {
        TreeNode holder = parent.child(row.name());
        if (!isLegal(row.name())) {
            warn(nameOf(row) + " has an invalid file name: skipped");
            return null;
        }
        if (holder != null) {
            warn(
                    "%s has the same name as inode %s in the same directory: skipped"
                            .formatted(nameOf(row), Long.toUnsignedString(holder.inode)));
            return null;
        }
        boolean isEmptyFile = !row.isDirectory() && row.size() == 0;
        TreeNode node = new TreeNode(row, isEmptyFile ? Content.EMPTY : null);
        nodes.add(parent, node);
        return node;
    }

    private void warnOfSecondGuests(Nodes nodes) {
        for (TreeNode node : nodes.all()) {
            GuestPath path = node.attributes.isDirectory() ? null : node.role.guest();
            Guest guest = path == null ? null : guests.get(path.id());
            if (guest != null && guest.inode() != node.inode) {
                warn(
                        "guest %s has two configurations: %s is used, and %s cannot be changed until one of them is deleted"
                                .formatted(path.id(), guest.path(), path));
            }
        }
    }

    private void warn(String line) {
        if (warnings.size() < WARNINGS_MAX) {
            warnings.add(line);
        }
    }

    private static String nameOf(Attributes row) {
        return "inode "
                + Long.toUnsignedString(row.inode())
                + " ("
                + Names.toText(row.name())
                + ")";
    }

    private static long maxUnsigned(long a, long b) {
        return Long.compareUnsigned(a, b) >= 0 ? a : b;
    }
}
