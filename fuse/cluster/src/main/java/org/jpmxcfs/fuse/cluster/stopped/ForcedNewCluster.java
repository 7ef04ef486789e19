package org.jpmxcfs.fuse.cluster.stopped;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jpmxcfs.fuse.cluster.membership.ClusterFiles;
import org.jpmxcfs.fuse.cluster.membership.ClusterIdentity;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.NodeRecord;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.fuse.past.StoredHistory;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Member.Kind;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.raft.node.LinkIdentity;

/**
 * Makes a new cluster of one stopped member, after the majority of its cluster was lost. The caller
 * holds the lock of the data directory.
 *
 * @param old the member in its lost cluster
 * @param lastIndex the newest entry of its journal; all up to it are kept
 * @param committedIndex the newest one that a majority is known to have had
 * @param lastTime when the newest change was made; empty if the journal does not have it
 */
public record ForcedNewCluster(
        DataDirectory data,
        ClusterIdentity old,
        long lastIndex,
        long committedIndex,
        Optional<Instant> lastTime) {
    /**
     * Refuses a node that is no Raft member; this needs no lock. An interrupted recovery leaves a
     * node that looks like one of a Corosync cluster, so the message fits both.
     */
    public static void requireMember(DataDirectory data) throws IOException {
        if (!NodeState.isMember(data)) {
            throw new UserException(
                    "%s: this node is not a member of a Raft cluster; a Corosync cluster regains quorum with 'pvecm expected'; for that, or after an interrupted recovery, see docs/emergency.md#quorum-is-lost-permanently"
                            .formatted(data));
        }
    }

    /** Checks that it is possible, and changes nothing. */
    public static ForcedNewCluster of(DataDirectory data) throws IOException {
        requireMember(data);
        ClusterFiles files = ClusterFiles.in(data);
        ClusterIdentity old = files.load();
        if (old.kind() != Kind.NODE) {
            throw new UserException(
                    "a witness or standby cannot serve Proxmox: copy its tree to a node with 'jpmxcfs db export', see 'The cluster died' in docs/emergency.md");
        }
        files.requireTree();
        try (StoredHistory stored = StoredHistory.open(data)) {
            ReadOnlyJournal journal = stored.journal();
            return new ForcedNewCluster(
                    data,
                    old,
                    journal.lastIndex(),
                    stored.finalEntries().lastIndex(),
                    journal.timeUpTo(journal.lastIndex()));
        }
    }

    /**
     * Leaves the old cluster and makes the new one; {@code notices} receives reports of repairs.
     */
    public void carryOut(Consumer<String> notices) throws IOException {
        ClusterFiles files = ClusterFiles.in(data);
        Optional<String> listenAddress = files.listenAddress();
        // Without these files the node can no longer take part in the old cluster.
        Path kept = DatedCopy.nameOf(files.directory(), Instant.now());
        NodeRecord.change(data, now -> now.leaving(data, kept));
        LinkIdentity link = old.link();
        try {
            Member self =
                    new Member(link.nodeId(), link.nodeName(), old.address(), old.port(), true);
            NewCluster.ofStoppedNode(
                    data, self, List.of(), listenAddress, true, old.clusterName(), notices);
        } catch (IOException e) {
            throw new UserException(
                    "%s; remove the cause, rename %s back to %s, and run this again"
                            .formatted(FailureText.of(e), kept, files.directory().getFileName()),
                    e);
        }
    }
}
