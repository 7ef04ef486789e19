package org.jpmxcfs.fuse.cluster.stopped;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.jpmxcfs.fuse.cluster.firewall.PortRules;
import org.jpmxcfs.fuse.cluster.membership.ClusterAuthority;
import org.jpmxcfs.fuse.cluster.membership.ClusterFiles;
import org.jpmxcfs.fuse.cluster.membership.ClusterIdentity;
import org.jpmxcfs.fuse.cluster.membership.Invitations;
import org.jpmxcfs.fuse.cluster.membership.MembershipFile;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.corosync.conf.CorosyncException;
import org.jpmxcfs.transport.raft.node.LinkIdentity;
import org.jpmxcfs.transport.raft.node.MarkFile;

/** Makes a node of its own the only member of a new cluster of this program; others join later. */
public final class NewCluster {
    private NewCluster() {}

    /**
     * Makes the cluster. The caller holds the lock of the data directory.
     *
     * @param furtherAddresses those of this node on links 1, 2 and so on
     * @param listenAddress empty to listen on all addresses
     * @param isRecovery whether the tree has the files of an earlier cluster
     * @param notices receives reports about repairs
     */
    public static void ofStoppedNode(
            DataDirectory directory,
            Member self,
            List<String> furtherAddresses,
            Optional<String> listenAddress,
            boolean isRecovery,
            String clusterName,
            Consumer<String> notices)
            throws IOException {
        ClusterIdentity identity;
        long last;
        // The tree is changed first. After an interruption the directory cluster/ is missing, so
        // the node is read-only until 'cluster create' is repeated, or 'cluster leave' has run.
        try (StoppedNode stopped = StoppedNode.open(directory, notices)) {
            SequencedFiles tree = stopped.files();
            identity =
                    inTree(
                            tree,
                            new ClusterAuthority(tree),
                            clusterName,
                            self,
                            furtherAddresses,
                            isRecovery);
            PortRules.write(tree, new MembershipFile(tree).read().links().of(self));
            last = stopped.lastIndex();
        }
        // Terms restart at the mark, and the ballot in the journal is above all earlier ones.
        SnapshotMetadata mark = new SnapshotMetadata(last, 0, List.of(self));
        ClusterFiles.in(directory)
                .create(identity, file -> MarkFile.found(file, mark), listenAddress);
    }

    /**
     * Makes a tree that of a new cluster. It has another id and authority than an earlier one, so
     * that none of the lost nodes can join by mistake, and open invitations end.
     *
     * @return the identity of this node; not stored yet
     */
    public static ClusterIdentity inTree(
            SharedFiles tree,
            ClusterAuthority authority,
            String clusterName,
            Member self,
            List<String> furtherAddresses,
            boolean isRecovery)
            throws IOException {
        Optional<byte[]> present = tree.read(CorosyncConf.PATH);
        CorosyncConf conf =
                alone(present.filter(file -> isRecovery).orElse(new byte[0]), clusterName, self)
                        .withFurtherAddresses(self.name(), furtherAddresses);
        // An interrupted creation leaves exactly the file that this call writes.
        if (present.isPresent() && !isRecovery && !Arrays.equals(present.get(), conf.toBytes())) {
            throw new UserException(
                    "the tree has a corosync.conf, so this node belongs to a cluster; first leave that cluster with 'jpmxcfs cluster leave --to-local'");
        }
        for (String invitation : tree.pathsFrom(Invitations.DIRECTORY)) {
            tree.delete(invitation);
        }
        authority.create(clusterName);
        LinkIdentity link = authority.identify(UUID.randomUUID().toString(), self);
        // Last, since it is what makes the tree that of a cluster.
        tree.replace(CorosyncConf.PATH, conf.toBytes());
        return new ClusterIdentity(clusterName, link, self.address(), self.port());
    }

    /** The present configuration without other nodes, or a new one if that is of no use. */
    private static CorosyncConf alone(byte[] present, String clusterName, Member self)
            throws IOException {
        try {
            CorosyncConf conf = CorosyncConf.parse(present);
            if (conf.clusterName().equals(clusterName) && conf.member(self.name()).isPresent()) {
                for (Member member : conf.members()) {
                    if (!member.name().equals(self.name())) {
                        conf = conf.withoutNode(member.name());
                    }
                }
                for (String separated : conf.separatedNodes()) {
                    conf = conf.withoutNode(separated);
                }
                return conf;
            }
        } catch (CorosyncException unusable) {
            // As if there was none.
        }
        return CorosyncConf.fresh(clusterName, self);
    }
}
