package org.jpmxcfs.fuse.cluster.stopped;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.NodeRecord;
import org.jpmxcfs.fuse.past.StoredHistory;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeLoader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that a replay of the journal ends in the tree of {@code config.db}. It changes nothing.
 *
 * <p>It compares the attributes of all nodes, whose versions count every applied change. Contents
 * and rolling checksums may differ in a sound directory, after a redaction or a repair.
 */
public enum ReplayCheck {
    /** Replays from the newest checkpoint, as a rebuild of the database does. */
    RECENT,
    /** Also replays all entries, because the checkpoint may share the database's difference. */
    WHOLE;

    private static final Logger LOG = LoggerFactory.getLogger(ReplayCheck.class);

    /**
     * The difference and its remedy, in one line. Empty also if damage prevents the comparison,
     * which {@link NextStart} reports.
     */
    public Optional<String> difference(DataDirectory data, ProgressListener progress) {
        try {
            Path directory = Files.createTempDirectory("jpmxcfs-check");
            try {
                DataDirectory copy = new DataDirectory(directory);
                NextStart.copy(data, NodeRecord.of(data), copy);
                return difference(data, copy.database(), progress);
            } finally {
                FileTree.delete(directory);
            }
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            LOG.debug("a replay cannot be compared with {}", data.database(), e);
            return Optional.empty();
        }
    }

    private Optional<String> difference(
            DataDirectory data, Path database, ProgressListener progress) throws IOException {
        DatabaseOrigin origin = DatabaseOrigin.of(database);
        if (origin.kind() != DatabaseOrigin.Kind.OURS) {
            return Optional.empty();
        }
        long index = origin.position().appliedIndex();
        try (StoredHistory history = StoredHistory.open(data);
                DatabaseReader reader = DatabaseReader.open(database)) {
            if (!origin.position().follows(history.journal().id())) {
                return Optional.empty();
            }
            Timeline past = history.journalTimeline(history.journal().snapshot());
            past.requireKnown(index);
            TreeLoader loader = new TreeLoader();
            reader.load(loader);
            Tree stored = loader.load(reader, new LockTable(() -> 0), 0);
            boolean isSame = endsIn(stored, past.at(index, progress), progress);
            if (isSame && this == WHOLE && !past.checkpoints().isEmpty()) {
                isSame = endsIn(stored, past.replayer(), progress);
            }
            return isSame
                    ? Optional.empty()
                    : Optional.of(
                            "a replay of the journal up to entry %d ends in another tree than %s holds; the node keeps that file's tree, but either tree may be the right one: keep the journal, and compare both as described in 'A replay ends in another tree' in docs/emergency.md"
                                    .formatted(index, data.database()));
        }
    }

    /** Closes the replayer. */
    private static boolean endsIn(Tree stored, Replayer replayer, ProgressListener progress)
            throws IOException {
        try (replayer) {
            replayer.to(stored.appliedIndex(), progress);
            Tree replayed = replayer.tree();
            return replayed.root().equals(stored.root())
                    && replayed.entries().equals(stored.entries());
        }
    }
}
