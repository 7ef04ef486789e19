package org.jpmxcfs.materializer.repair;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongPredicate;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.history.HistoryIndex;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeLoader;

/**
 * Finds an early entry at which a bridge can end. The tree there must be confirmed by a replay to
 * the anchor, and the bridge must have room for its transfer.
 *
 * @param before the tree before the bridge
 * @param lastReadable the entry of the anchor, or the one before the next unreadable range
 * @param partCount computes how many entries a transfer to a given tree needs
 * @param onEntry called for each entry that is read
 */
record BridgeSearch(
        EntrySource entries,
        HistoryIndex history,
        Tree before,
        Tree anchor,
        long lastReadable,
        ToLongFunction<Tree> partCount,
        Runnable onEntry) {
    /**
     * After this many failed candidates the search doubles its stride. That many single steps are
     * enough to get past a save that the unreadable range has cut in two.
     */
    private static final int SINGLE_STEPS = 6;

    /**
     * Returns the tree, without its contents, as of an entry from {@code first} to {@code last}.
     */
    Optional<Tree> find(long first, long last) throws IOException {
        long rejected = first - 1;
        long stride = 1;
        int failureCount = 0;
        while (rejected < last) {
            long index = Math.min(rejected + stride, last);
            Optional<Tree> tree = treeAt(index);
            if (tree.isEmpty()) {
                rejected = index;
                stride = ++failureCount < SINGLE_STEPS ? 1 : 2 * stride;
            } else if (lackOfRoom(tree.get()) > 0) {
                // The last entry is always tried, since fewer rows may differ there.
                rejected = Math.max(index, Math.min(index + lackOfRoom(tree.get()), last) - 1);
                stride = 1;
            } else {
                return Optional.of(bisect(rejected, tree.get()));
            }
        }
        return Optional.empty();
    }

    private Tree bisect(long rejected, Tree found) throws IOException {
        long middle = (rejected + found.appliedIndex()) / 2;
        if (middle == rejected) {
            return found;
        }
        Optional<Tree> earlier = treeAt(middle).filter(tree -> lackOfRoom(tree) <= 0);
        return earlier.isPresent() ? bisect(rejected, earlier.get()) : bisect(middle, found);
    }

    private long lackOfRoom(Tree after) {
        return partCount.applyAsLong(after) - (after.appliedIndex() - before.appliedIndex());
    }

    private Optional<Tree> treeAt(long index) throws IOException {
        if (index >= lastReadable) {
            return index == anchor.appliedIndex() ? Optional.of(anchor) : Optional.empty();
        }
        TreeInference inference = new TreeInference(before, index, anchor, history);
        try (JournalReader reader = entries.reader(index + 1)) {
            for (long next = index + 1; next <= lastReadable; next++) {
                Entry entry = reader.next();
                if (next == index + 1 && continuesTransfer(entry)) {
                    return Optional.empty();
                }
                inference.add(entry);
                onEntry.run();
            }
        }
        if (lastReadable < anchor.appliedIndex()) {
            inference.addGap();
        }
        for (long version : inference.versions()) {
            List<Attributes> inferred = inference.rowsAt(version);
            // A gap without a step has left all rows as they were, unless it held a transfer.
            List<List<Attributes>> candidates =
                    version == before.version()
                            ? List.of(before.entries(), inferred)
                            : List.of(inferred);
            for (List<Attributes> rows : candidates) {
                if (leadsToAnchor(load(index, version, rows), inference)) {
                    return Optional.of(load(index, version, rows));
                }
            }
        }
        return Optional.empty();
    }

    private static boolean continuesTransfer(Entry entry) {
        return entry.mutation() instanceof Transfer
                && !(entry.mutation() instanceof Transfer.Begun);
    }

    private boolean leadsToAnchor(Tree trial, TreeInference inference) throws IOException {
        long version = trial.version();
        JournalReader reader = entries.reader(trial.appliedIndex() + 1);
        try (Replayer replayer = new Replayer(trial, reader)) {
            while (trial.appliedIndex() < lastReadable) {
                Entry entry = replayer.next(lastReadable);
                if (namesMissingRow(entry, trial, version)) {
                    return false;
                }
                boolean hasDigest = entry.mutation() instanceof Transfer.Committed;
                Outcome outcome =
                        replayer.apply(hasDigest ? RemovedContent.removeFrom(entry) : entry);
                if (inference.isMissedStep(entry, outcome)) {
                    return false;
                }
                onEntry.run();
            }
        }
        return lastReadable == anchor.appliedIndex()
                ? haveSameRows(trial, anchor)
                : trial.version() <= anchor.version()
                        && anchor.entries().stream()
                                .filter(row -> row.version() <= trial.version())
                                .allMatch(row -> row.equals(trial.get(row.inode())));
    }

    /**
     * Whether a transfer removes or rewrites a row from the gap that a tree lacks. The transfer
     * would succeed, but the history before it would deny that the file was there.
     *
     * @param version of the tree at the end of the gap, which no older inode exceeds
     */
    private static boolean namesMissingRow(Entry entry, Tree tree, long version) {
        LongPredicate isMissing = inode -> inode <= version && tree.get(inode) == null;
        if (entry.mutation() instanceof Transfer.Dropped dropped) {
            return LongStream.of(dropped.inodes()).anyMatch(isMissing);
        }
        return entry.mutation() instanceof Transfer.Row row && isMissing.test(row.inode());
    }

    static boolean haveSameRows(Tree one, Tree other) {
        return one.root().equals(other.root()) && one.entries().equals(other.entries());
    }

    /**
     * Builds a tree whose files hold zeros. Like the tree after a bridge, it does not know the
     * requests that were made during the gap.
     */
    private Tree load(long index, long version, List<Attributes> rows) {
        Attributes root = version == anchor.version() ? anchor.root() : before.root();
        TreeLoader loader =
                new TreeLoader()
                        .applied(index, Tree.UNKNOWN_CHECKSUM)
                        .root(version, root.writer(), root.mtime());
        rows.forEach(loader::row);
        before.ledger().rows().forEach(loader::ledger);
        AtomicReference<Tree> tree = new AtomicReference<>();
        tree.set(
                loader.load(
                        inode -> new byte[tree.get().get(inode).size()],
                        new LockTable(() -> 0),
                        0));
        return tree.get();
    }
}
