package org.jpmxcfs.materializer.repair;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.history.AtomicWrites;
import org.jpmxcfs.materializer.history.HistoryIndex;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.NodeType;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Infers the file tree at the end of a <em>gap</em>, a range of lost journal entries, from the
 * entries between the gap and a later, known tree. The tree has one <em>row</em> of attributes for
 * each <em>node</em>, that is, for each file or directory.
 *
 * <p>Two trees are known: the one <em>before</em> the gap, and the later one, the <em>anchor</em>.
 * A <em>step</em> is an entry that increments the tree's version. A node is <em>old</em> if it
 * existed at the end of the gap. A node's inode is the version that created it, so the inode of an
 * old node is at most the version at the end of the gap.
 *
 * <p>For example, the anchor has version 50, and the entries create {@code a.tmp}, write it, rename
 * it to {@code a}, and delete {@code b}. These are four steps, so the gap ended with version 46.
 * Rows of the anchor that last changed at version 46 or earlier were the same at the end of the
 * gap. {@code b} is old. The rename may have overwritten a former {@code a}, which counts as old
 * too, unless there is proof that it did not exist. The attributes of these two old files are
 * guessed.
 *
 * <p>The journal does not record which entries were refused. Few are, so an entry counts as a step
 * unless there is evidence against it. The result is therefore only a candidate, which a replay
 * must confirm.
 *
 * <p>An instance assumes that the gap ends at one given index, and is used by one thread. The
 * caller first {@linkplain #add adds} all entries after that index in order, and then asks for
 * {@link #versions} and {@link #rowsAt}. Neither of the known trees is changed.
 */
final class TreeInference {
    /** The version of a row whose attributes are guessed. */
    private static final long GUESSED_VERSION = 0;

    /**
     * Lost content is replaced by a placeholder. A shorter one would not be recognised as such
     * beside other text.
     */
    private static final int PLACEHOLDER_BYTES_MIN = 2;

    private static final int RECENT_REQUESTS_MAX = 4096;

    /** What the entries do to one node. */
    private static final class Usage {
        private String path; // after the entries; null if it is removed, or known by inode only

        /** The step that created the node; 0 if the node is old. */
        private long creatingStep;

        /** The last step that changed the node, counted from 1; 0 if there is none. */
        private long lastStep;

        /** The ID of the member that made the last step. {@link #mtime} is from the same step. */
        private int writer;

        private long mtime;

        /** The first member that set the mtime, which for a lock is its holder. */
        private OptionalInt holder = OptionalInt.empty();

        /** The inode that a transfer has put at this node's path. */
        private OptionalLong successor = OptionalLong.empty();

        /** The least size to assume for the file at the end of the gap. */
        private int sizeMin = PLACEHOLDER_BYTES_MIN;

        /** The highest offset that writes have reached before the first truncation. */
        private int writtenEnd;

        private boolean isTruncated;

        /** Notes a write at an offset, and assumes that the file already reached that offset. */
        void extend(int offset, int length) {
            if (!isTruncated) {
                sizeMin = offset > writtenEnd ? Math.max(sizeMin, offset) : sizeMin;
                writtenEnd = Math.max(writtenEnd, offset + length);
            }
        }
    }

    private record Request(int origin, long id) {}

    private final Tree before;

    /** The index of the last entry of the gap. */
    private final long gapEnd;

    private final Tree anchor;
    private final HistoryIndex history;

    /**
     * The node that is now at each path seen so far; an empty value if the path is known to be
     * free.
     */
    private final Map<String, Optional<Usage>> byPath = new HashMap<>();

    /** The nodes that entries have addressed by inode instead of by path. */
    private final NavigableMap<Long, Usage> byInode = new TreeMap<>();

    /**
     * The old nodes by their paths at the end of the gap, with directories before their children.
     */
    private final Map<String, Usage> oldByPath = new TreeMap<>();

    /** The paths that entries have used as a parent, which must therefore be directories. */
    private final Set<String> directories = new HashSet<>();

    /** The IDs of the guests whose configuration file has been seen at some path. */
    private final Set<Long> seenGuests = new HashSet<>();

    /** The newest requests, to recognize a repeated request, which is not a step. */
    private final Set<Request> recentRequests = new LinkedHashSet<>();

    private final List<Transfer> openTransfer = new ArrayList<>();
    private final Set<Long> transferredInodes = new HashSet<>();
    private final Set<Long> droppedInodes = new LinkedHashSet<>();

    /** Marks the entries that count as steps, by their distance from the end of the gap. */
    private final BitSet steps = new BitSet();

    private long stepCount;

    /**
     * The number of steps before the first transfer or further gap, which changes the version by an
     * unknown amount; {@code Long.MAX_VALUE} while there has been neither.
     */
    private long countableSteps = Long.MAX_VALUE;

    private Entry previousStep;

    /** The version at the end of the gap, as derived from the inode of a newly created file. */
    private OptionalLong versionByInode = OptionalLong.empty();

    TreeInference(Tree before, long gapEnd, Tree anchor, HistoryIndex history) {
        this.gapEnd = gapEnd;
        this.before = before;
        this.anchor = anchor;
        this.history = history;
    }

    // --- what the entries show ---

    /** Takes the next entry after the gap. */
    void add(Entry entry) {
        Mutation mutation = entry.mutation();
        switch (mutation) {
            case Mutation.Write _,
                    Mutation.Create _,
                    Mutation.Truncate _,
                    Mutation.MakeDirectory _,
                    Mutation.Delete _,
                    Mutation.SetMtime _,
                    Mutation.Unlock _ ->
                    addChange(mutation.at(), entry);
            case Mutation.Rename(Location from, _) -> addChange(from, entry);
            case Mutation.LogMessage _,
                    Mutation.TermOpened _,
                    Mutation.MembersChanged _,
                    Mutation.VerificationAsked _ ->
                    openTransfer.clear();
            case Transfer part -> addPart(part);
        }
    }

    private void addChange(Location at, Entry entry) {
        openTransfer.clear();
        if (!isRepeated(entry)) {
            Optional<Usage> changed =
                    at.path().isEmpty() ? changeInode(at.base(), entry) : change(at, entry);
            changed.ifPresent(node -> addStep(node, entry));
        }
    }

    /** Notes that another gap lies between the entries and the anchor. */
    void addGap() {
        countableSteps = Math.min(countableSteps, stepCount);
        for (Attributes row : before.entries()) {
            String path = before.pathOf(row.inode());
            if (anchor.get(row.inode()) == null && !byPath.containsKey(path)) {
                GuestPath guest = GuestPath.parse(path);
                Attributes later = anchor.find(path);
                if (later != null && (guest == null || !seenGuests.contains(guest.id()))) {
                    find(path);
                }
            }
        }
    }

    private boolean isRepeated(Entry entry) {
        if (recentRequests.size() > RECENT_REQUESTS_MAX) {
            recentRequests.remove(recentRequests.iterator().next());
        }
        return entry.requestId() != 0
                && (before.ledger().isDone(entry.origin(), entry.requestId())
                        || !recentRequests.add(new Request(entry.origin(), entry.requestId())));
    }

    private Optional<Usage> changeInode(long inode, Entry entry) {
        boolean writesNewFile =
                previousStep != null
                        && previousStep.mutation() instanceof Mutation.Create
                        && entry.mutation() instanceof Mutation.Write
                        && previousStep.origin() == entry.origin()
                        && previousStep.by().pid() == entry.by().pid();
        if (writesNewFile && versionByInode.isEmpty() && isCountable()) {
            versionByInode = OptionalLong.of(inode - stepCount);
        }
        if (byInode.size() > Limits.TREE_NODES_MAX) {
            byInode.pollLastEntry(); // old nodes have the lowest inodes
        }
        return Optional.of(byInode.computeIfAbsent(inode, _ -> new Usage()));
    }

    /** Returns the node that a mutation changes; empty if it must have been refused. */
    private Optional<Usage> change(Location at, Entry entry) {
        String path = pathOf(at);
        Attributes lasting = anchor.find(path);
        if (lasting != null && lasting.equals(before.get(lasting.inode()))) {
            return Optional.empty();
        }
        return switch (entry.mutation()) {
            case Mutation.Write _, Mutation.Truncate _, Mutation.SetMtime _ -> find(path);
            case Mutation.Create _, Mutation.MakeDirectory _ -> {
                boolean exists = byPath.getOrDefault(path, Optional.empty()).isPresent();
                Usage created = new Usage();
                created.creatingStep = stepCount + 1;
                yield exists ? Optional.empty() : Optional.of(place(created, path));
            }
            case Mutation.Rename(_, Location to) -> {
                Optional<Usage> node = find(path);
                if (node.isPresent()) {
                    remove(path);
                    String target = pathOf(to);
                    if (!byPath.containsKey(target) && mayReplace(entry, target)) {
                        find(target);
                    }
                    replace(target, node.get());
                }
                yield node;
            }
            case Mutation.Delete _, Mutation.Unlock _ -> {
                Optional<Usage> node = find(path);
                remove(path);
                yield node;
            }
            case Mutation.LogMessage _,
                    Mutation.TermOpened _,
                    Mutation.MembersChanged _,
                    Mutation.VerificationAsked _,
                    Transfer _ ->
                    throw new IllegalArgumentException("entry " + entry.index() + " has no path");
        };
    }

    /**
     * Whether the target of a rename may have existed, if no entry has named it yet. The rename
     * itself does not say so.
     *
     * <p>Assuming that it existed is the safer error: the history then shows the earlier content as
     * unknown, whereas omitting the file would turn an edit into a creation. So the answer is false
     * only with proof: the guest is elsewhere, the directory is new, or the index has recorded a
     * creation.
     */
    private boolean mayReplace(Entry rename, String target) {
        GuestPath guest = GuestPath.parse(target);
        boolean isInNewDirectory =
                byPath.getOrDefault(parentOf(target), Optional.empty())
                        .filter(directory -> directory.creatingStep > 0)
                        .isPresent();
        if (isInNewDirectory || (guest != null && seenGuests.contains(guest.id()))) {
            return false;
        }
        return history.storedChanges(target, rename.index()).allMatch(PathChange::replaces);
    }

    private void addStep(Usage node, Entry entry) {
        long size = 0;
        if (entry.mutation() instanceof Mutation.Write write) {
            size = write.offset();
        } else if (entry.mutation() instanceof Mutation.Truncate truncate) {
            size = truncate.size();
        }
        if (size > Limits.FILE_BYTES_MAX) {
            return;
        }
        node.extend((int) size, RemovedContent.contentOf(entry).length);
        node.isTruncated |= entry.mutation() instanceof Mutation.Truncate;
        node.writer = entry.origin();
        node.mtime = entry.timeSeconds();
        if (entry.mutation() instanceof Mutation.SetMtime set) {
            node.mtime = set.mtime();
            node.holder = OptionalInt.of(node.holder.orElse(entry.origin()));
        }
        node.lastStep = ++stepCount;
        steps.set((int) (entry.index() - gapEnd));
        previousStep = entry;
    }

    private void addPart(Transfer part) {
        if (part instanceof Transfer.Begun) {
            openTransfer.clear();
        }
        openTransfer.add(part);
        if (!(part instanceof Transfer.Committed)) {
            return;
        }
        long newestReplaced = 0; // the step that created it
        for (Transfer committed : openTransfer) {
            if (committed instanceof Transfer.Dropped dropped) {
                LongStream.of(dropped.inodes()).forEach(droppedInodes::add);
            } else if (committed instanceof Transfer.Row row && row.inode() != 0) {
                transferredInodes.add(row.inode());
                Optional<Usage> replaced =
                        replace(pathOf(new Location(row.parent(), row.name())), new Usage());
                if (replaced.isPresent()) {
                    replaced.get().successor = OptionalLong.of(row.inode());
                    newestReplaced = Math.max(newestReplaced, replaced.get().creatingStep);
                }
            }
        }
        if (versionByInode.isEmpty()
                && isCountable()
                && newestReplaced > 0
                && !droppedInodes.isEmpty()) {
            versionByInode = OptionalLong.of(Collections.max(droppedInodes) - newestReplaced);
        }
        countableSteps = Math.min(countableSteps, stepCount);
        openTransfer.clear();
    }

    /** Only empty directories are renamed, so either tree has the right path of a parent. */
    private String pathOf(Location at) {
        String path =
                Optional.ofNullable(anchor.pathOf(at))
                        .or(() -> Optional.ofNullable(before.pathOf(at)))
                        .orElseGet(() -> "\0" + at.base() + "/" + at.path());
        directories.add(parentOf(path));
        return path;
    }

    /** The node at a path. If no entry has named the path yet, the node is old. */
    private Optional<Usage> find(String path) {
        if (!byPath.containsKey(path)) {
            oldByPath.put(path, place(new Usage(), path));
        }
        return byPath.get(path);
    }

    /** Puts a node in the place of another one, which it returns if there is evidence of it. */
    private Optional<Usage> replace(String path, Usage node) {
        GuestPath guest = GuestPath.parse(path);
        boolean existed =
                guest == null
                        ? before.find(path) != null
                        : before.guests().get(guest.id()) != null // on any node
                                && !seenGuests.contains(guest.id());
        Optional<Usage> replaced =
                existed ? find(path) : byPath.getOrDefault(path, Optional.empty());
        remove(path);
        place(node, path);
        return replaced;
    }

    private Usage place(Usage node, String path) {
        Optional.ofNullable(GuestPath.parse(path)).ifPresent(guest -> seenGuests.add(guest.id()));
        node.path = path;
        byPath.put(path, Optional.of(node));
        return node;
    }

    private void remove(String path) {
        byPath.getOrDefault(path, Optional.empty()).ifPresent(node -> node.path = null);
        byPath.put(path, Optional.empty());
    }

    private boolean isCountable() {
        return countableSteps == Long.MAX_VALUE;
    }

    // --- the tree at the end of the gap ---

    /**
     * The versions that the tree may have had at the end of the gap. Each is a known later version
     * minus the steps that led to it. There are three such versions: the inode by which a write or
     * a transfer names a new file, the version of the first changed row that stays unchanged until
     * the anchor, and the version of the anchor itself.
     */
    Set<Long> versions() {
        Set<Long> versions = new LinkedHashSet<>();
        versionByInode.ifPresent(versions::add);
        byPath.values().stream()
                .flatMap(Optional::stream)
                .filter(node -> node.lastStep > 0 && node.lastStep <= countableSteps)
                .filter(this::lastsUntilAnchor)
                .min(Comparator.comparingLong(node -> node.lastStep))
                .ifPresent(node -> versions.add(anchor.find(node.path).version() - node.lastStep));
        if (isCountable()) {
            versions.add(anchor.version() - stepCount);
        }
        versions.removeIf(version -> version < 1);
        return versions;
    }

    private boolean lastsUntilAnchor(Usage node) {
        Attributes row = anchor.find(node.path);
        return row != null
                && row.mtime() == node.mtime
                && row.writer() == node.writer
                && byInode.getOrDefault(row.inode(), node).lastStep <= node.lastStep;
    }

    /** The rows of the tree if it had this version, without the root. */
    List<Attributes> rowsAt(long version) {
        return new Candidate(version).build();
    }

    /**
     * Whether a replay has missed a step for lack of the right row. The anchor's version would show
     * that, unless a transfer or another gap lies in between.
     */
    boolean isMissedStep(Entry entry, Outcome outcome) {
        return !isCountable()
                && (outcome.refusal() == Refusal.NOT_FOUND
                        || outcome.refusal() == Refusal.FORBIDDEN)
                && steps.get((int) (entry.index() - gapEnd));
    }

    /** Builds the rows for one assumed version. No two of its rows share an inode or a path. */
    private final class Candidate {
        private final long version;
        private final Map<Long, Attributes> rows = new HashMap<>();
        private final Map<String, Long> inodes = new HashMap<>(Map.of("", 0L));

        /** Old nodes that entries address by inode, and that neither tree has. */
        private final Map<Long, Usage> nameless;

        /** The last inode that {@link #takeSpareInode} has considered. */
        private long spareInode;

        Candidate(long version) {
            this.version = version;
            nameless = new TreeMap<>(byInode.headMap(version, true));
            nameless.keySet().removeIf(inode -> !isUnused(inode));
        }

        List<Attributes> build() {
            Set<Long> traced = new HashSet<>();
            oldByPath
                    .values()
                    .forEach(node -> survivor(node).ifPresent(row -> traced.add(row.inode())));
            for (Attributes row : anchor.entries()) {
                if (isOld(row) && (row.version() <= version || !traced.contains(row.inode()))) {
                    put(anchor.pathOf(row.inode()), row.version() <= version ? row : guess(row));
                }
            }
            for (Attributes row : before.entries()) {
                String path = before.pathOf(row.inode());
                // A transfer drops by inode, and the gap may have given a temporary file its name.
                boolean isDropped =
                        droppedInodes.contains(row.inode())
                                && !AtomicWrites.isTemporary(row.name());
                boolean isUsed = isDropped || byInode.containsKey(row.inode());
                if (isUsed && anchor.get(row.inode()) == null && !oldByPath.containsKey(path)) {
                    put(path, guess(row));
                }
            }
            oldByPath.forEach(this::addOld);
            return List.copyOf(rows.values());
        }

        private boolean isOld(Attributes row) {
            return row.inode() <= version && !transferredInodes.contains(row.inode());
        }

        private Optional<Attributes> survivor(Usage node) {
            return Optional.ofNullable(node.path).map(anchor::find).filter(this::isOld);
        }

        private void put(String path, Attributes row) {
            if (!rows.containsKey(row.inode()) && inodes.putIfAbsent(path, row.inode()) == null) {
                rows.put(row.inode(), row);
            }
        }

        private void addOld(String path, Usage node) {
            Long parent = inodes.get(parentOf(path));
            if (parent == null || inodes.containsKey(path)) {
                return;
            }
            Optional<Attributes> known =
                    survivor(node).or(() -> Optional.ofNullable(before.find(path)));
            boolean isDirectory =
                    known.map(Attributes::isDirectory)
                            .orElse(directories.contains(path) || isLock(path));
            String name = path.substring(path.lastIndexOf('/') + 1);
            NodeType type = isDirectory ? NodeType.DIRECTORY : NodeType.FILE;
            survivor(node)
                    .map(Attributes::inode)
                    .or(() -> inodeOfRemoved(path, node))
                    .ifPresent(inode -> put(path, guess(inode, parent, name, type, node)));
        }

        /** An inode under which the entries find an old node that the anchor lacks. */
        private Optional<Long> inodeOfRemoved(String path, Usage node) {
            Optional<Long> earlier =
                    Optional.ofNullable(before.find(path))
                            .map(Attributes::inode)
                            .filter(inode -> inode <= version && !rows.containsKey(inode))
                            .filter(inode ->
                                    anchor.get(inode) == null || transferredInodes.contains(inode));
            if (node.successor.isPresent()) {
                return earlier.filter(inode ->
                                droppedInodes.contains(inode) || transferredInodes.contains(inode))
                        .or(() ->
                                Optional.of(node.successor.getAsLong())
                                        .filter(inode -> inode <= version))
                        .or(() -> droppedInodes.stream().filter(this::isUnused).findFirst());
            }
            return earlier.filter(byInode::containsKey)
                    .or(() -> isLock(path) ? takeRenewedLock(node) : Optional.empty())
                    .or(() -> earlier)
                    .or(this::takeSpareInode);
        }

        /** The lock that was renewed last before a removal. A wrong match changes no history. */
        private Optional<Long> takeRenewedLock(Usage removed) {
            Optional<Long> found =
                    nameless.entrySet().stream()
                            .filter(lock -> lock.getValue().holder.isPresent())
                            .filter(lock -> lock.getValue().lastStep < removed.lastStep)
                            .max(Comparator.comparingLong(lock -> lock.getValue().lastStep))
                            .map(Map.Entry::getKey);
            found.ifPresent(nameless::remove);
            return found;
        }

        private Optional<Long> takeSpareInode() {
            while (++spareInode <= version) {
                if (isUnused(spareInode)
                        && !byInode.containsKey(spareInode)
                        && !droppedInodes.contains(spareInode)) {
                    return Optional.of(spareInode);
                }
            }
            return Optional.empty();
        }

        private boolean isUnused(long inode) {
            return inode <= version
                    && !rows.containsKey(inode)
                    && anchor.get(inode) == null
                    && before.get(inode) == null;
        }

        private Attributes guess(Attributes row) {
            return guess(row.inode(), row.parent(), row.name(), row.type(), new Usage());
        }

        /**
         * Guesses a row to which the later entries can be applied. A lock gets the holder that
         * renews it, and a file is long enough for all bytes that the entries do not overwrite.
         */
        private Attributes guess(long inode, long parent, String name, NodeType type, Usage named) {
            Usage opened = byInode.getOrDefault(inode, named);
            Attributes earlier = before.get(inode);
            Attributes later = anchor.get(inode);
            int writer = later == null ? opened.holder.orElse(0) : later.writer();
            if (type == NodeType.DIRECTORY) {
                boolean isUsable =
                        earlier != null
                                && earlier.isDirectory()
                                && earlier.parent() == parent
                                && earlier.name().equals(name)
                                && (earlier.writer() == writer || opened.holder.isEmpty());
                return isUsable
                        ? earlier
                        : new Attributes(inode, parent, GUESSED_VERSION, writer, 0, type, name, 0);
            }
            boolean onlyGrows = later != null && !named.isTruncated && !opened.isTruncated;
            int size = Math.max(named.sizeMin, opened.sizeMin);
            if (onlyGrows && isCountable()) {
                size = later.size();
            } else {
                Attributes similar = onlyGrows ? later : earlier;
                size = Math.max(size, similar == null ? 0 : similar.size());
                int writtenEnd = Math.max(named.writtenEnd, opened.writtenEnd);
                // The file may have been longer than what overwrites it, so a placeholder remains.
                boolean mayHaveTail = !onlyGrows && !AtomicWrites.isTemporary(name);
                if (size == writtenEnd + 1 || (mayHaveTail && size <= writtenEnd)) {
                    size = Math.min(writtenEnd + PLACEHOLDER_BYTES_MIN, Limits.FILE_BYTES_MAX);
                }
            }
            return new Attributes(
                    inode,
                    parent,
                    GUESSED_VERSION,
                    writer,
                    before.root().mtime(),
                    type,
                    name,
                    size);
        }
    }

    private static boolean isLock(String path) {
        return parentOf(path).equals(TreePaths.LOCKS);
    }

    private static String parentOf(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('/')));
    }
}
