package org.jpmxcfs.fuse.cluster.switchover;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.jpmxcfs.fuse.cluster.membership.ClusterAuthority;
import org.jpmxcfs.fuse.cluster.membership.ClusterFiles;
import org.jpmxcfs.fuse.cluster.membership.ClusterIdentity;
import org.jpmxcfs.fuse.cluster.membership.MembershipFile;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.Engine;
import org.jpmxcfs.fuse.data.NodeRecord;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.raft.node.LinkIdentity;
import org.jpmxcfs.transport.raft.node.MarkFile;

/**
 * Converts the data directory of a node for another engine: makes a node of a Corosync cluster a
 * member of a cluster of this program's own, with the same nodes and the same tree, and back. No
 * engine may use the journal meanwhile.
 */
public final class EngineConversion {
    private static final long NO_TERM = 0;

    private final String nodeName;
    private final DataDirectory data;
    private final ChronicleJournal journal;
    private final Materializer materializer;
    private final SequencedFiles files; // only read

    public EngineConversion(
            String nodeName,
            DataDirectory data,
            ChronicleJournal journal,
            Materializer materializer) {
        this.nodeName = nodeName;
        this.data = data;
        this.journal = journal;
        this.materializer = materializer;
        this.files = new SequencedFiles(materializer::tree, null);
    }

    /**
     * Converts the node as its cluster has decided. Does nothing if it was done before.
     *
     * @param identity from {@link #identify}; null to make it now
     */
    public void carryOut(SwitchoverRequest decision, LinkIdentity identity) throws IOException {
        boolean isMember = NodeState.isMember(data);
        if (decision.engine() == Engine.NETTY && !isMember) {
            foundCluster(decision, identity == null ? identify(decision) : identity);
        } else if (decision.engine() == Engine.COROSYNC && isMember) {
            leave();
        }
    }

    CorosyncConf conf() throws IOException {
        return new MembershipFile(files).read();
    }

    LinkIdentity identify(SwitchoverRequest request) throws IOException {
        return new ClusterAuthority(files).identify(request.id(), self());
    }

    Member self() throws IOException {
        return conf().member(nodeName)
                .orElseThrow(() ->
                        new UserException(
                                "corosync.conf does not list this node (%s): add the node, then try again"
                                        .formatted(nodeName)));
    }

    /** Makes this node a founding member, whose tree and history go on. */
    private void foundCluster(SwitchoverRequest decision, LinkIdentity identity)
            throws IOException {
        CorosyncConf conf = conf();
        if (journal.lastIndex() > decision.startIndex()) {
            join(identity); // it has added more entries than anyone expected
            return;
        }
        fillJournal(decision.startIndex());
        SnapshotMetadata mark =
                new SnapshotMetadata(decision.startIndex(), NO_TERM, conf.members());
        create(conf, identity, file -> MarkFile.found(file, mark));
    }

    /** Makes this node a member that takes tree and journal from the others. */
    void join(LinkIdentity identity) throws IOException {
        create(conf(), identity, MarkFile::join);
    }

    /**
     * Adds entries without effect up to an index. Each node has counted its entries by itself, and
     * the members of the new cluster need the same index for the same entry.
     */
    private void fillJournal(long lastIndex) throws IOException {
        while (journal.lastIndex() < lastIndex) {
            Entry filler =
                    new Entry(
                            journal.lastIndex() + 1,
                            NO_TERM,
                            0,
                            0,
                            System.currentTimeMillis(),
                            new Mutation.TermOpened());
            journal.append(filler);
            materializer.apply(filler);
        }
        journal.sync(lastIndex);
        journal.clearDoubt(); // the tree is the cluster's, whatever was lost before
    }

    private void create(CorosyncConf conf, LinkIdentity identity, ClusterFiles.MarkWriter mark)
            throws IOException {
        if (NodeState.isMember(data)) {
            return; // the engine could not begin after an earlier attempt
        }
        Member self = self();
        ClusterFiles.in(data)
                .replace(
                        new ClusterIdentity(
                                conf.clusterName(), identity, self.address(), self.port()),
                        mark,
                        Optional.empty(),
                        NodeRecord::withChangedEngine);
    }

    /**
     * Makes a member a node of a Corosync cluster. Its certificate is kept under a dated name.
     * Entries that are not committed are removed: they came after the decision, or this node takes
     * the tree of the others.
     */
    void leave() throws IOException {
        Tree tree = materializer.tree();
        if (journal.lastIndex() < tree.appliedIndex()) {
            // It was emptied for the tree of another node, which has not come.
            materializer.flush();
            journal.restartAt(tree.appliedIndex() + 1);
        }
        try (JournalReader entries = journal.reader(tree.appliedIndex() + 1)) {
            while (tree.appliedIndex() < journal.committedIndex()) {
                materializer.apply(entries.next());
            }
        }
        journal.truncateFrom(tree.appliedIndex() + 1);
        journal.sync(journal.lastIndex());
        Path kept = DatedCopy.nameOf(data.cluster(), Instant.now());
        NodeRecord.change(data, now -> now.withChangedEngine().leaving(data, kept));
    }
}
