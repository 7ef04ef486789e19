package org.jpmxcfs.materializer.history;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.OpenTransfer;
import org.jpmxcfs.materializer.tree.Tree;

/**
 * A change of this node's tree that a transfer overwrites, because the other tree never had it: the
 * node before the transfer is committed, or empty if the change was a deletion.
 */
public record OverwrittenChange(String path, Optional<Attributes> changed) {
    /** A change that was overwritten after an entry, when the state of another node was adopted. */
    public record Logged(long index, long timeMillis, int leader, OverwrittenChange change) {}

    /** All overwritten changes in a journal. */
    public record Found(List<Logged> changes, NodeNames nodes) {}

    public static Found in(Timeline timeline, ProgressListener progress) throws IOException {
        List<Logged> changes = new ArrayList<>();
        try (LiveHistory history = LiveHistory.open(timeline, timeline.lastIndex(), progress)) {
            for (PathChange transfer : history.transfers()) {
                try (Replayer replayer = timeline.at(transfer.index() - 1, progress)) {
                    changes.addAll(by(replayer.next(transfer.index()), replayer.tree()));
                }
            }
            return new Found(changes, history.nodes());
        }
    }

    // A changed database overrules what the journal holds beyond it; its other changes are wanted.
    private static List<Logged> by(Entry commit, Tree tree) {
        OpenTransfer transfer = tree.openTransfer();
        boolean isOverruling =
                transfer != null
                        && (transfer.begun().source() == Transfer.Source.NODE
                                || transfer.partedVersion() > 0);
        if (!isOverruling) {
            return List.of();
        }
        int leader = transfer.begun().node();
        return by(tree).stream()
                .map(change -> new Logged(commit.index() - 1, commit.timeMillis(), leader, change))
                .toList();
    }

    /**
     * The changes that the open transfer of a tree will overwrite. If the last common version is
     * unknown, it is inferred: a tree that descends from this one has no new row with a version
     * that this tree has used.
     */
    public static List<OverwrittenChange> by(Tree tree) {
        OpenTransfer transfer = tree.openTransfer();
        return transfer == null ? List.of() : new Search(tree, transfer).changes();
    }

    /** Whether it was made at this path or below it. */
    public boolean isIn(String other) {
        return TreePaths.isWithin(path, other);
    }

    private static final class Search {
        private final Tree tree;
        private final OpenTransfer transfer;
        private final List<Transfer.Row> rows; // without the root
        private final Map<String, Transfer.Row> rowsByPlace = new HashMap<>();

        Search(Tree tree, OpenTransfer transfer) {
            this.tree = tree;
            this.transfer = transfer;
            rows = transfer.rows().values().stream().filter(row -> row.inode() != 0).toList();
            rows.forEach(row -> rowsByPlace.put(row.parent() + "/" + row.name(), row));
        }

        List<OverwrittenChange> changes() {
            long known = transfer.partedVersion();
            long from = known > 0 ? known + 1 : firstApart();
            List<OverwrittenChange> changes = new ArrayList<>();
            for (Transfer.Row row : rows) {
                if (tree.get(row.inode()) == null && known > 0 && row.version() <= known) {
                    changes.add(
                            new OverwrittenChange(pathOf(row), Optional.empty())); // both had it
                } else if (!isSame(row)) {
                    addIfOverwritten(row.inode(), from, changes);
                }
            }
            transfer.dropped().forEach(inode -> addIfOverwritten(inode, from, changes));
            return changes;
        }

        // A node that the other tree has with the same content is not overwritten, for example the
        // corosync.conf that every node starts with.
        private void addIfOverwritten(long inode, long from, List<OverwrittenChange> changes) {
            Attributes mine = tree.get(inode);
            if (mine == null || mine.version() < from) {
                return;
            }
            Transfer.Row row = rowsByPlace.get(mine.parent() + "/" + mine.name());
            boolean isKept =
                    row != null
                            && row.directory() == mine.isDirectory()
                            && (row.directory()
                                    || Arrays.equals(tree.content(inode).toBytes(), row.data()));
            if (!isKept) {
                changes.add(new OverwrittenChange(tree.pathOf(inode), Optional.of(mine)));
            }
        }

        /**
         * The first version at which the trees certainly differ; Long.MAX_VALUE if there is none.
         */
        private long firstApart() {
            long apart = Long.MAX_VALUE;
            for (Transfer.Row row : rows) {
                if (!isSame(row) && row.version() <= tree.version()) {
                    Attributes mine = tree.get(row.inode());
                    long present = mine == null ? 0 : mine.version();
                    apart = Math.min(apart, Math.max(row.version(), present));
                }
            }
            return apart;
        }

        private String pathOf(Transfer.Row row) {
            String parent = row.parent() == 0 ? "" : tree.pathOf(row.parent());
            return parent == null || parent.isEmpty() ? row.name() : parent + "/" + row.name();
        }

        private boolean isSame(Transfer.Row row) {
            Attributes mine = tree.get(row.inode());
            return mine != null
                    && mine.version() == row.version()
                    && mine.writer() == row.writer()
                    && mine.mtime() == row.mtime();
        }
    }
}
