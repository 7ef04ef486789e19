package org.jpmxcfs.fuse.cluster.ordering.raft;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Set;
import java.util.TreeSet;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.LossNote;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.raft.node.ClusterSequencer;
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives up the journal and state of a member when they are wrong, so that it joins again and gets a
 * snapshot from another member. The work is done on the watch thread.
 */
final class Rejoin {
    private static final Logger LOG = LoggerFactory.getLogger(Rejoin.class);
    private static final long RETRY_MILLIS = 5_000;

    private final MarkFile marks;
    private final ChronicleJournal journal;
    private final Materializer materializer;
    private final DataDirectory data;
    private final MemberState state;
    private final ClusterSequencer sequencer;
    private final WatchThread watch;
    private final Runnable restarted;
    private volatile String trouble = "";
    private boolean hasLostChanges; // that the cluster lacks; watch thread only

    /**
     * Does nothing yet.
     *
     * @param restarted runs when the sequencer has restarted, and knows no members
     */
    Rejoin(
            MarkFile marks,
            ChronicleJournal journal,
            Materializer materializer,
            DataDirectory data,
            MemberState state,
            ClusterSequencer sequencer,
            WatchThread watch,
            Runnable restarted) {
        this.marks = marks;
        this.journal = journal;
        this.materializer = materializer;
        this.data = data;
        this.state = state;
        this.sequencer = sequencer;
        this.watch = watch;
        this.restarted = restarted;
    }

    /** Refuses changes until {@link #finish}, and gives the state up. */
    void begin() {
        sequencer.suspend(Divergence.TROUBLE);
        watch.execute(this::attempt);
    }

    /** A snapshot has replaced the state. */
    void finish() {
        sequencer.suspend("");
    }

    /** Why the state cannot be given up yet; normally empty. */
    String trouble() {
        return trouble;
    }

    /**
     * The cluster lacks the entries from this one on: logs their paths, and makes the next {@link
     * #begin} keep a copy of the database.
     */
    void changesLost(long fromIndex) {
        watch.execute(() -> listLostChanges(fromIndex));
    }

    private void listLostChanges(long fromIndex) {
        hasLostChanges = true;
        Set<String> paths = new TreeSet<>();
        try (JournalReader lost = journal.reader(Math.max(fromIndex, journal.firstIndex()))) {
            Tree tree = materializer.tree();
            for (Entry entry = lost.next();
                    entry != null && entry.index() <= materializer.tree().appliedIndex();
                    entry = lost.next()) {
                paths.addAll(Replayer.pathsOf(entry, tree));
            }
        } catch (IOException e) {
            LOG.error(
                    "cannot list the local changes that this node loses by rejoining the cluster: {}",
                    e.getMessage());
        }
        paths.forEach(path ->
                LOG.error(
                        "this node's change to {} is lost, because the rest of the cluster does not have that change",
                        path));
    }

    /** Invalidates journal and state, and takes part as a node that has just joined. */
    private void attempt() {
        try {
            if (hasLostChanges) {
                keepState();
            }
            sequencer.halt();
            invalidateState();
            sequencer.restart();
            restarted.run();
            trouble = "";
        } catch (IOException | RuntimeException e) {
            String why =
                    "this node needs a copy of the tree from another node, but cannot store it yet: "
                            + e.getMessage();
            if (!why.equals(trouble)) {
                LOG.error("{}; retrying", why);
                trouble = why;
            }
            watch.executeLater(this::attempt, RETRY_MILLIS); // each step can be repeated
        }
    }

    /** Copies the database, because an administrator may need the lost changes, and warns. */
    private void keepState() throws IOException {
        Instant now = Instant.now();
        Path kept = DatedCopy.nameOf(data.database(), now);
        materializer.copyTo(kept);
        LossNote.report(
                data,
                "this node has given up changes that the cluster lacks: its log names the files, and its previous tree is backed up as %s, which 'jpmxcfs db import' opens in an empty --data-dir"
                        .formatted(kept),
                now);
        hasLostChanges = false;
    }

    private void invalidateState() throws IOException {
        state.invalidate();
        marks.rejoin();
        journal.restartAt(1);
    }

    /** Invalidates the state again if the node stopped before it had another member's snapshot. */
    void resume() throws IOException {
        if (marks.isGivenUp(materializer.tree().appliedIndex())) {
            LOG.warn(
                    "this node must replace its tree, and is waiting for a copy from another node: until then it is read-only, and its files may be outdated");
            invalidateState();
        }
    }
}
