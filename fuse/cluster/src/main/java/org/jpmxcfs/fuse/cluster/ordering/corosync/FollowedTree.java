package org.jpmxcfs.fuse.cluster.ordering.corosync;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jpmxcfs.log.Journal;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.log.util.Sha256;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.corosync.sync.CommonAncestors;
import org.jpmxcfs.transport.corosync.sync.OrderedChange;
import org.jpmxcfs.transport.corosync.wire.FileChange;
import org.jpmxcfs.transport.corosync.wire.TreeIndex;
import org.jpmxcfs.transport.corosync.wire.WireRow;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies changes to the tree of this node in the order of its Corosync group. A change has the
 * same effect as in pmxcfs 9.1.7 and later. No message carries the version of a member, so each
 * result says whether an older one may have another tree now.
 *
 * <p>Ordered changes become entries of this node's own journal; their indexes have a meaning on
 * this node only. Not thread-safe.
 */
final class FollowedTree {
    private static final Logger LOG = LoggerFactory.getLogger(FollowedTree.class);
    private static final String SYNCHRONISATION = "synchronisation";
    private static final String TRUNCATED = "pmxcfs cuts a file behind what it writes";
    private static final int NAMED_MAX = 50;
    private static final int FILLERS_MAX = 1_000; // take some milliseconds
    private static final long TERM = 0;

    // Other nodes restart their message numbers at each start, so a number does not identify a
    // message.
    private static final long NEVER_RETRIED = 0;

    /** The root and corosync.conf: the tree of a node that was in no cluster. */
    private static final int FIRST_TREE_COUNT = 2;

    /** How a change leaves the tree of pmxcfs 9.1.6, or of an older jpmxcfs, unlike this one. */
    enum Divergence {
        NONE,
        /** In the content of one file. Later changes still have the same outcomes and versions. */
        CONTENT,
        /** In its entries or its version, so that later changes may have other outcomes. */
        STRUCTURE
    }

    record Applied(Outcome outcome, Divergence divergence) {}

    /** A change with the mutation of its entry; empty if it has none. */
    private record Translated(OrderedChange ordered, Optional<Mutation> mutation) {}

    private final Journal journal;
    private final GroupState tree;
    private final CommonAncestors common = new CommonAncestors();
    private final RootHistory history = new RootHistory();

    public FollowedTree(Journal journal, GroupState tree) {
        this.journal = journal;
        this.tree = tree;
    }

    /**
     * Applies ordered changes, with the same entries and outcomes as if each came alone. They are
     * stored by as few writes as {@link #batchOf} allows.
     *
     * @param authors gives the author of a change on its node
     * @param proceeds gets each result, and returns whether to go on. It may return false only for
     *     a change that seals the tree, or for {@link Divergence#STRUCTURE}
     * @return the number of changes that were applied
     * @throws UncheckedIOException if a change cannot be stored; all before it were applied
     */
    int applyAll(
            List<OrderedChange> changes,
            Function<OrderedChange, Author> authors,
            BiPredicate<OrderedChange, Applied> proceeds) {
        int count = 0;
        while (count < changes.size()) {
            List<Translated> together = batchOf(changes.subList(count, changes.size()));
            Batch batch = new Batch();
            for (Translated each : together) {
                OrderedChange change = each.ordered;
                if (each.mutation.isPresent()) {
                    Author by = authors.apply(change);
                    batch.add(change.from().nodeId(), change.seconds(), by, each.mutation.get());
                }
            }
            for (Translated each : together) {
                count++;
                if (!proceeds.test(each.ordered, apply(each, batch::applyNext))) {
                    return count;
                }
            }
        }
        return count;
    }

    /** The first change, and those after it whose entries are certain before it is applied. */
    private List<Translated> batchOf(List<OrderedChange> changes) {
        List<Translated> batch = new ArrayList<>();
        Set<String> parents = new HashSet<>(); // directories that the batch may add an entry to
        for (OrderedChange change : changes) {
            Translated next = new Translated(change, ChangeMutations.of(change.change()));
            if (mustBeAlone(next, parents)) {
                return batch.isEmpty() ? List.of(next) : batch;
            }
            batch.add(next);
            next.mutation.ifPresent(mutation -> parents.add(parentOf(target(mutation))));
        }
        return batch;
    }

    /**
     * Whether a change may add no entry or several, or may make this node leave its group. That
     * must cover all such cases of {@link #rename} and {@link #write}, and the seal.
     */
    private boolean mustBeAlone(Translated next, Set<String> parents) {
        if (next.mutation.isEmpty()) {
            return false;
        }
        Mutation mutation = next.mutation.get();
        if (target(mutation).equals(Tree.SEAL)) {
            return true;
        }
        if (mutation instanceof Mutation.Rename rename) {
            return rename.from().equals(rename.to())
                    || parents.contains(rename.from().path())
                    || tree.hasEntries(rename.from());
        }
        return mutation instanceof Mutation.Write && next.ordered.change().cuts();
    }

    private static String target(Mutation mutation) {
        return (mutation instanceof Mutation.Rename rename ? rename.to() : mutation.at()).path();
    }

    private static String parentOf(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('/')));
    }

    private Applied apply(Translated next, Supplier<Outcome> applier) {
        history.messageReceived(root(), System.nanoTime());
        if (next.mutation.isEmpty()) {
            return new Applied(Outcome.refused(Refusal.INVALID), Divergence.NONE);
        }
        if (next.mutation.get() instanceof Mutation.Rename rename) {
            return rename(applier, rename);
        }
        FileChange change = next.ordered.change();
        return change.kind() == FileChange.Kind.WRITE
                ? write(applier, change)
                : new Applied(applier.get(), Divergence.NONE);
    }

    private Applied rename(Supplier<Outcome> applier, Mutation.Rename rename) {
        if (rename.from().equals(rename.to()) && tree.find(rename.from()) != 0) {
            // Not journaled: as an entry it counts a version, which old journals rely on.
            return new Applied(Outcome.done(), Divergence.STRUCTURE);
        }
        // Older versions remove the target before they find that the source has entries.
        Outcome outcome = applier.get();
        boolean isTargetLost = outcome.refusal() == Refusal.NOT_EMPTY && tree.isLeaf(rename.to());
        return new Applied(outcome, isTargetLost ? Divergence.STRUCTURE : Divergence.NONE);
    }

    // Older versions enlarge an empty file without content, and its next write resets the size.
    private Applied write(Supplier<Outcome> applier, FileChange write) {
        long inode = tree.find(ChangeMutations.location(write.path()).orElseThrow());
        boolean hasData = write.data().length > 0;
        boolean wasSparse = tree.sparse.contains(inode);
        boolean isSparse = !hasData && write.offset() > 0 && (wasSparse || isEmptyFile(inode));
        Outcome outcome = applier.get();
        if (!outcome.isDone()) {
            return new Applied(outcome, Divergence.NONE);
        }
        if (isSparse) {
            tree.sparse.add(inode);
        } else {
            tree.sparse.remove(inode);
        }
        if (hasData && write.cuts()) {
            truncateAfter(write, inode);
        }
        long end = write.offset() + write.data().length;
        boolean differs = isSparse || (wasSparse && tree.row(inode).size() > end);
        return new Applied(outcome, differs ? Divergence.CONTENT : Divergence.NONE);
    }

    private boolean isEmptyFile(long inode) {
        WireRow row = inode == 0 ? null : tree.row(inode);
        return row != null && row.type() == WireRow.FILE && row.size() == 0;
    }

    // In pmxcfs a write can also truncate the file after the written bytes. The journal has no such
    // mutation, so a transfer of this one row does it. The version of the tree stays the same.
    private void truncateAfter(FileChange write, long inode) {
        int end = (int) write.offset() + write.data().length;
        WireRow row = tree.row(inode);
        if (row.data().length > end) {
            WireRow cut = row.with(end, Arrays.copyOf(row.data(), end));
            WireRow root = root();
            TreeIndex target = tree.storedIndex().with(cut, root);
            Batch transfer = new Batch();
            transfer.add(0, begun(root.writer(), root.version(), TRUNCATED));
            transfer.add(cut.writer(), cut.toTransfer());
            transfer.add(0, committed(target));
            transfer.applyRest();
        }
    }

    /** Stores a line of the cluster log on this node. */
    void log(int node, Author by, Mutation.LogMessage line) {
        append(node, seconds(), by, line);
    }

    /** Stores authors of earlier changes, and takes each from the queue once it is stored. */
    void name(Queue<LateAuthor> unstored, String nodeName) {
        Batch lines = new Batch();
        unstored.forEach(
                late -> lines.add(late.origin(), seconds(), late.by(), late.message(nodeName)));
        for (; !unstored.isEmpty(); unstored.remove()) {
            lines.applyNext();
        }
    }

    /** Stores a line that another node has logged at a time of its clock. */
    void copyLine(long timeSeconds, Mutation.LogMessage line) {
        append(0, (int) timeSeconds, Author.UNKNOWN, line);
    }

    /** See {@link Journal#requireWritable}. */
    void requireWritable() throws JournalException {
        journal.requireWritable();
    }

    /** Whether the journal accepts entries: adds one without effect. */
    boolean isWritable() {
        try {
            append(0, new Mutation.TermOpened());
            return true;
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    /**
     * Adds entries without effect up to an index, some of them at a time, so that the changes of
     * other nodes can come in between.
     *
     * @return whether the journal reaches that index
     */
    public boolean fillJournal(long lastIndex) {
        Batch fillers = new Batch();
        for (int i = 0; i < FILLERS_MAX && journal.lastIndex() + i < lastIndex; i++) {
            fillers.add(0, new Mutation.TermOpened());
        }
        fillers.applyRest();
        return journal.lastIndex() >= lastIndex;
    }

    /** The states of these nodes have shown that their trees equal this one. */
    void sameTree(Collection<Integer> nodes) {
        common.same(nodes, root().version());
        history.begin(root(), System.nanoTime());
    }

    void separated(Collection<Integer> nodes, long cutNanosMax) {
        history.add(root(), System.nanoTime());
        common.separated(
                nodes, history.sureVersion(System.nanoTime(), cutNanosMax), root().version());
    }

    /**
     * Returns how many changes another node loses when it takes over this tree. The result is 0 if
     * its tree is, or may be, an earlier state of this one.
     */
    long overwrittenCount(int node, TreeIndex theirs) {
        history.add(root(), System.nanoTime());
        if (theirs.count() <= FIRST_TREE_COUNT || !history.isForeign(theirs)) {
            return 0;
        }
        long lastCommon = common.fork(node).lastVersion();
        return Math.max(1, theirs.version() - Math.min(lastCommon, theirs.version()));
    }

    /**
     * Makes this tree that of another node, by one transfer. If that fails before its end, the next
     * entry, which is no part of it, ends it without an effect.
     *
     * @param having ids of all nodes that have the other tree
     * @param rows those that are different there
     * @param dropped inodes that it does not have
     * @return how many changes of this tree no other member has; empty if the result would not be
     *     the other tree
     */
    OptionalInt takeOver(
            int leader,
            List<Integer> having,
            Collection<WireRow> rows,
            List<Long> dropped,
            TreeIndex announced) {
        Batch parts = new Batch();
        parts.add(leader, begun(leader, announced.version(), SYNCHRONISATION));
        rows.forEach(row -> parts.add(row.writer(), row.toTransfer()));
        CommonAncestors.Fork fork = common.latestFork(having);
        long forkVersion = hasForkedEarly(rows, fork) ? fork.sureVersion() : fork.lastVersion();
        if (forkVersion > 0) {
            parts.add(leader, new Transfer.CommonVersion(forkVersion));
        }
        long[] inodes = dropped.stream().mapToLong(Long::longValue).toArray();
        for (Transfer.Dropped part : Transfer.Dropped.of(inodes)) {
            parts.add(leader, part);
        }
        parts.applyRest();
        rows.forEach(row -> tree.sparse.remove(row.inode()));
        TreeIndex target = tree.asStored(announced);
        List<String> overwritten = tree.overwrittenChanges();
        if (!append(leader, committed(target)).isDone()) {
            return OptionalInt.empty();
        }
        if (!overwritten.isEmpty()) {
            warnOfOverwritten(leader, overwritten);
        }
        return OptionalInt.of(overwritten.size());
    }

    /**
     * Whether the leader's tree lacks changes that were made just before its node was disconnected.
     * Versions are consecutive, so in the leader's tree another change has the version of the first
     * missing one.
     */
    private boolean hasForkedEarly(Collection<WireRow> rows, CommonAncestors.Fork fork) {
        return rows.stream()
                .filter(row -> row.inode() != 0)
                .anyMatch(row -> {
                    long mine = tree.version(row.inode());
                    long theirs = row.version();
                    return (fork.isUnsure(theirs) && theirs != mine)
                            || (fork.isUnsure(mine) && theirs < mine);
                });
    }

    private static void warnOfOverwritten(int leader, List<String> overwritten) {
        LOG.warn(
                "the tree of node {} supersedes {} in this node's tree; to restore what was overwritten, see 'jpmxcfs history --superseded'",
                leader,
                Plural.of(overwritten.size(), "change"));
        overwritten.stream().limit(NAMED_MAX).forEach(name -> LOG.warn("superseded: {}", name));
        if (overwritten.size() > NAMED_MAX) {
            LOG.warn(
                    "{} more changes were superseded; see 'jpmxcfs history --superseded'",
                    overwritten.size() - NAMED_MAX);
        }
    }

    private static Transfer.Begun begun(int node, long version, String reason) {
        return new Transfer.Begun(Transfer.Source.NODE, node, version, reason);
    }

    private static Transfer.Committed committed(TreeIndex target) {
        return new Transfer.Committed(Sha256.of(target.encode()));
    }

    private WireRow root() {
        return tree.row(0);
    }

    private static int seconds() {
        return (int) (System.currentTimeMillis() / 1000);
    }

    private Outcome append(int node, Mutation mutation) {
        return append(node, seconds(), Author.UNKNOWN, mutation);
    }

    private Outcome append(int node, int seconds, Author by, Mutation mutation) {
        Batch one = new Batch();
        one.add(node, seconds, by, mutation);
        return one.applyNext();
    }

    /**
     * The next entries of the journal. Applying one stores it first, and with it as many of the
     * later ones as the write takes. So once the first is applied, all must be.
     */
    private final class Batch {
        private final List<Entry> entries = new ArrayList<>();
        private int storedCount;
        private int appliedCount;

        void add(int node, Mutation mutation) {
            add(node, seconds(), Author.UNKNOWN, mutation);
        }

        void add(int node, int seconds, Author by, Mutation mutation) {
            long timeMillis = Integer.toUnsignedLong(seconds) * 1000;
            long index = journal.lastIndex() + entries.size() + 1;
            entries.add(new Entry(index, TERM, node, NEVER_RETRIED, timeMillis, by, mutation));
        }

        Outcome applyNext() {
            if (appliedCount == storedCount) {
                List<Entry> rest = entries.subList(storedCount, entries.size());
                try {
                    storedCount += journal.appendBatch(rest, 0);
                } catch (JournalException e) {
                    throw new UncheckedIOException(e);
                }
            }
            return tree.apply(entries.get(appliedCount++));
        }

        void applyRest() {
            while (appliedCount < entries.size()) {
                applyNext();
            }
        }
    }
}
