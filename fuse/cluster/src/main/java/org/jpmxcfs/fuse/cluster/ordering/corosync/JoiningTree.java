package org.jpmxcfs.fuse.cluster.ordering.corosync;

import java.io.IOException;
import java.time.InstantSource;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.DatabaseImport;
import org.jpmxcfs.fuse.data.NodeRecord;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.fuse.data.NodeState.Joining;
import org.jpmxcfs.fuse.data.StartFacts.Conf;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.history.HistoryIndex;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The tree of a node that has begun without one. The node accepts no changes until it has the
 * cluster's tree. If Corosync reports quorum without another node, no other tree exists; the node
 * then restores its previous one, provided that it is of the same cluster.
 */
final class JoiningTree {
    private static final Logger LOG = LoggerFactory.getLogger(JoiningTree.class);

    private static final int EMPTY_NODES_MAX = 2;

    private final DataDirectory data;
    private final ChronicleJournal journal;
    private final Materializer materializer;
    private volatile NodeState state;

    JoiningTree(DataDirectory data, ChronicleJournal journal, Materializer materializer)
            throws IOException {
        this.data = data;
        this.journal = journal;
        this.materializer = materializer;
        state = NodeState.of(data);
        if (isPending() && hasTree()) {
            end(); // another program has joined with it meanwhile
        }
    }

    /** Whether it has no tree yet, and accepts no changes. Any thread asks. */
    boolean isPending() {
        return state instanceof Joining;
    }

    /**
     * The node has quorum and is in step with its group.
     *
     * @param isWhole whether all nodes that Corosync reports are in the group
     * @param isAlone whether Corosync reports no other node
     */
    void settle(boolean isWhole, boolean isAlone) throws IOException {
        if (!hasTree()
                && isAlone
                && state instanceof Joining joining
                && joining.formerIndex() > 0) {
            restore(joining.formerIndex());
        }
        if (hasTree() || isWhole) {
            end();
            LOG.info("this node has the tree of its cluster: changes are accepted");
        }
    }

    private boolean hasTree() {
        return materializer.tree().nodeCount() > EMPTY_NODES_MAX;
    }

    private void end() throws IOException {
        state = NodeRecord.change(data, now -> now.with(new NodeState.Configured())).state();
    }

    private void restore(long index) throws IOException {
        try (Timeline past =
                        Timeline.open(
                                journal,
                                journal.id(),
                                data.base(),
                                HistoryIndex.in(data.journal()));
                Replayer former = past.at(index, ProgressListener.NONE)) {
            Tree tree = former.tree();
            if (!Conf.in(tree).text().equals(Conf.in(materializer.tree()).text())) {
                LOG.warn(
                        "this node's previous tree was not restored, because its corosync.conf differs from the current one:"
                                + " 'jpmxcfs restore / --at={} --into=FILE.db' writes it to a file",
                        index);
                return;
            }
            new DatabaseImport(journal, materializer, InstantSource.system())
                    .importTree(tree, 0, "rebuilt from the journal, as no other node has a tree");
            LOG.warn(
                    "config.db was missing and Corosync reports no other node: the tree was rebuilt"
                            + " from the journal, as of entry {}",
                    index);
        }
    }
}
