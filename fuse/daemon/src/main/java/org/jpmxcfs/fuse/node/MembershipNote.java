package org.jpmxcfs.fuse.node;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.log.DurableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file outside the data directory that names the Raft cluster of the machine's own node.
 *
 * <p>A member whose data directory was emptied looks like a node that joins a Corosync cluster.
 * This note tells the two apart. It only selects advice, so a failure to use it stops nothing. The
 * records of {@code RollbackDetector} cannot serve: they outlast a membership, and each member on
 * the machine has them.
 */
record MembershipNote(Path file) {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipNote.class);

    /** The note of a node; empty unless it is the machine's own node. */
    static Optional<MembershipNote> of(NodeConfig config) {
        return config.machine().access().isOwn()
                ? Optional.of(
                        new MembershipNote(config.machine().stateDir().resolve("raft-cluster")))
                : Optional.empty();
    }

    /** Notes the name of the node's Raft cluster, or that the node is in none. */
    void update(Optional<String> cluster) {
        try {
            if (cluster.isEmpty()) {
                DurableFiles.delete(file);
            } else if (!cluster.equals(read())) {
                Files.createDirectories(file.getParent());
                DurableFiles.replace(file, (cluster.get() + "\n").getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            LOG.warn("cannot update {}: {}", file, e.toString());
        }
    }

    /**
     * What to do for a node that has neither a tree nor a membership; empty if it was no member.
     *
     * @param hostCluster the cluster that the machine's {@code corosync.conf} names, or empty
     */
    Optional<String> advice(String node, String hostCluster) {
        return read().filter(cluster -> hostCluster.isEmpty() || cluster.equals(hostCluster))
                .map(cluster ->
                        "this node was a member of the Raft cluster %s, and has lost its tree and its key: to let it join again, run 'jpmxcfs cluster remove %s' and 'jpmxcfs cluster invite %2$s' on another node, and here 'systemctl stop jpmxcfs', 'jpmxcfs cluster join --replace' and 'systemctl start jpmxcfs'; if the others have no quorum, or this node has left them, see 'A member lost its data directory' in docs/emergency.md"
                                .formatted(Printable.line(cluster), node));
    }

    private Optional<String> read() {
        try {
            return Optional.of(Files.readString(file).strip());
        } catch (IOException missing) {
            return Optional.empty();
        }
    }
}
