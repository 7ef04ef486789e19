package org.jpmxcfs.fuse.cluster.observer;

import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jpmxcfs.fuse.past.UnrecordedPeriod;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.sqlite.CommitReader.Commit;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;

/**
 * Finds the writes of settings in the gap of a planned stop, which its two trees do not show if
 * they were taken back. Until pmxcfs overwrites its write-ahead log, that log has the transactions
 * which the observer has missed; of a merge with other nodes it has only the result. One thread.
 */
final class MissedWrites {
    private record Write(String path, long version) {}

    private final Set<Write> writes = new LinkedHashSet<>();
    private final Map<Long, String> newDirectories = new HashMap<>(); // their paths, by inode
    private long completeVersion; // no transaction is missing up to it

    /** Examines a transaction of the log. What the tree has already is ignored. */
    void add(Commit commit, Tree tree) {
        if (!commit.inodes().contains(0L) || commit.version(0) <= tree.version()) {
            return;
        }
        if (commit.version(0) == Math.max(completeVersion, tree.version()) + 1) {
            completeVersion = commit.version(0);
        }
        for (long inode : commit.inodes()) {
            Transfer.Row row =
                    inode != 0 && commit.version(inode) > tree.version() ? commit.row(inode) : null;
            if (row != null) {
                add(row, tree);
            }
        }
    }

    private void add(Transfer.Row row, Tree tree) {
        String parent = newDirectories.getOrDefault(row.parent(), tree.pathOf(row.parent()));
        if (parent == null) {
            return; // the log no longer has its directory
        }
        String path = parent.isEmpty() ? row.name() : parent + '/' + row.name();
        if (row.directory()) {
            newDirectories.put(row.inode(), path);
        } else if (UnrecordedPeriod.hasSettings(path) || isEditOfGenerated(path, row, tree)) {
            writes.add(new Write(path, row.version()));
        }
    }

    /** A boot saves a generated file with the same content, and never in place. */
    private static boolean isEditOfGenerated(String path, Transfer.Row row, Tree tree) {
        if (!BackgroundPaths.isGenerated(path)) {
            return false;
        }
        Attributes known = tree.find(path);
        return known == null
                || known.inode() == row.inode()
                || !hasContent(tree, known, row.data());
    }

    /** Whether a file of settings is new or written in the later tree, so that its gap shows it. */
    static boolean areShownBy(Tree before, Tree after) {
        for (Attributes file : after.entries()) {
            if (file.isDirectory() || file.version() <= before.version()) {
                continue;
            }
            String path = after.pathOf(file.inode());
            if (UnrecordedPeriod.hasSettings(path)
                    || (BackgroundPaths.isGenerated(path)
                            && !hasContent(
                                    before,
                                    before.find(path),
                                    after.content(file.inode()).toBytes()))) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasContent(Tree tree, Attributes file, byte[] content) {
        return file != null
                && !file.isDirectory()
                && Arrays.equals(tree.content(file.inode()).toBytes(), content);
    }

    /** The files of settings that were written between two trees. */
    List<String> pathsBetween(Tree before, Tree after) {
        return writes.stream()
                .filter(it -> before.version() < it.version && it.version <= after.version())
                .map(Write::path)
                .distinct()
                .toList();
    }

    /** Whether the log had each transaction that leads to a tree. */
    boolean isCompleteFor(Tree after) {
        return completeVersion >= after.version();
    }
}
