package org.jpmxcfs.materializer;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;

/**
 * Tells a database that a crash has damaged from one that was edited after the crash.
 *
 * <p>SQLite completes an interrupted checkpoint from its log. If that log is damaged or deleted,
 * the file keeps a mixture of pages from before and after. Each of its rows is then one that the
 * journal has written at some time, while a program that edits leaves other rows. Only a deleted
 * row, or another content of the same size, can have either cause. It counts as an edit unless the
 * journal has changed that row, too, or something else shows an interrupted checkpoint. Since that
 * is a guess, {@link #doubtfulPaths} names the rows.
 */
public final class TornCheckpoint {
    private final DatabaseReader file;
    private final Replayer replayer;
    private final Map<Long, Attributes> rows = new HashMap<>();

    /** Rows of the file that the replay has not met yet. */
    private final Map<Long, Attributes> unknown = new HashMap<>();

    /** Rows of the journal that the file lacks, or has with another content. */
    private final Map<Long, Attributes> edited = new HashMap<>();

    private final List<String> doubtfulPaths = new ArrayList<>();

    /**
     * Prepares one comparison.
     *
     * @param file opened with {@link DatabaseReader#openEdited}
     * @param replayer at the last checkpoint that is known to be complete
     */
    public TornCheckpoint(DatabaseReader file, Replayer replayer) {
        this.file = file;
        this.replayer = replayer;
    }

    /**
     * Whether the rows differ from the journal's, and only as a crash or a failing disk leaves
     * them.
     *
     * @param origin of the file; {@code OURS}, {@code BAD_ROWS} or {@code EDITED}
     * @param lastIndex of the journal
     * @param hasLostLog whether the log is there, but damaged; {@code sqlite3} would have removed
     *     it
     */
    public boolean isDamage(DatabaseOrigin origin, long lastIndex, boolean hasLostLog)
            throws IOException {
        Tree tree = replayer.tree();
        long completeVersion = tree.version();
        for (Attributes row : file.rows()) {
            rows.put(row.inode(), row);
            if (!isCurrentOrStale(row, tree)) {
                unknown.put(row.inode(), row);
            }
        }
        boolean isInterrupted = hasLostLog;
        while (tree.appliedIndex() < origin.position().appliedIndex()) {
            isInterrupted |= applyNext(lastIndex);
        }
        if (tree.version() != origin.position().treeVersion()) {
            return false; // the journal does not lead to this file, so it proves nothing
        }
        if (origin.kind() != DatabaseOrigin.Kind.OURS) { // an edit leaves wrong checksums
            findDoubtful(tree);
        }
        boolean isMixed = rows.values().stream().anyMatch(row -> !isCurrent(row, tree));
        if (origin.kind() == DatabaseOrigin.Kind.OURS) {
            // A row and its checksum can both be of another time.
            if (!isMixed && rows.size() == tree.entries().size() + 1) {
                return false;
            }
        } else if (file.hasText()) {
            return false;
        } else if (!isMixed && !isInterrupted) {
            findEdited(tree, completeVersion);
        }
        while (!isExplained() && tree.appliedIndex() < lastIndex) {
            applyNext(lastIndex);
        }
        return isExplained();
    }

    /**
     * The files and directories that the database lacks, or has altered without a new version, as
     * both damage and an edit by hand leave them. Known after {@link #isDamage}.
     */
    public List<String> doubtfulPaths() {
        return doubtfulPaths.stream().sorted().toList();
    }

    private void findDoubtful(Tree tree) {
        for (Attributes written : tree.entries()) {
            Attributes found = rows.get(written.inode());
            if (found == null
                    || (found.version() == written.version()
                            && (!found.equals(written) || hasOtherContent(written, tree)))) {
                doubtfulPaths.add(tree.pathOf(written.inode()));
            }
        }
    }

    /** A content that cannot be read is no edit, and must not change the verdict. */
    private boolean hasOtherContent(Attributes row, Tree tree) {
        try {
            return !row.isDirectory()
                    && !Arrays.equals(
                            tree.contentOnce(row.inode()).toBytes(), file.read(row.inode()));
        } catch (RuntimeException unreadable) {
            return false;
        }
    }

    private boolean isExplained() {
        return unknown.isEmpty() && edited.isEmpty();
    }

    /** Returns whether the entry is a change whose complete checkpoint would have been recorded. */
    private boolean applyNext(long lastIndex) throws IOException {
        Tree tree = replayer.tree();
        Entry entry = replayer.next(lastIndex);
        boolean isLasting =
                !Replayer.pathsOf(entry, tree).stream().allMatch(BackgroundPaths::isEphemeral);
        boolean isDone = replayer.apply(entry).isDone();
        unknown.values().removeIf(row -> isCurrent(row, tree));
        edited.values().removeIf(row -> !isCurrent(row, tree));
        return isLasting && isDone;
    }

    private void findEdited(Tree tree, long completeVersion) {
        for (Attributes row : tree.entries()) {
            if (row.version() <= completeVersion
                    && (!rows.containsKey(row.inode()) || hasEditedContent(row, tree))) {
                edited.put(row.inode(), row);
            }
        }
    }

    /** A failing disk fills a content with other bytes; an administrator writes text. */
    private boolean hasEditedContent(Attributes row, Tree tree) {
        if (row.isDirectory()) {
            return false;
        }
        byte[] written = tree.contentOnce(row.inode()).toBytes();
        byte[] found = file.read(row.inode());
        return !Arrays.equals(written, found) && (Names.isText(found) || !Names.isText(written));
    }

    private static boolean isCurrent(Attributes row, Tree tree) {
        return row.equals(tree.get(row.inode()));
    }

    /** A disk can bring back a page as it was long ago. The root's version is lowered by hand. */
    private static boolean isCurrentOrStale(Attributes row, Tree tree) {
        Attributes written = tree.get(row.inode());
        return row.equals(written)
                || (written != null && row.inode() != 0 && row.version() < written.version());
    }
}
