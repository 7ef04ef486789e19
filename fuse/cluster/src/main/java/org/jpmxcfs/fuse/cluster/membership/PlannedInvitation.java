package org.jpmxcfs.fuse.cluster.membership;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.files.ClusterIdFile;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Member.Kind;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.pki.Certificates;

/** An invitation that the cluster can honour, and that is not open yet. */
public final class PlannedInvitation {
    private final SharedFiles files;
    private final DataDirectory data;
    private final CorosyncConf conf;
    private final Member host;
    private final String node;
    private final Kind kind;

    /**
     * Checks that a node can be invited on a running member, and changes nothing.
     *
     * @param status of the member that invites
     * @param kind null for a node with a mount
     */
    public PlannedInvitation(NodeStatus status, SharedFiles files, String node, Kind kind)
            throws IOException {
        String self = status.daemon().node();
        if (status.order().mode() == OrderStatus.Mode.COROSYNC) {
            throw new RefusedException(
                    "this cluster uses Corosync, where a node joins without an invitation",
                    "run 'pvecm add %s' on %s".formatted(self, node));
        }
        conf = new MembershipFile(files).read();
        MemberEnrolment.requireFreeName(conf, node);
        MemberEnrolment.requireRoom(conf, kind);
        host =
                conf.member(self)
                        .orElseThrow(() ->
                                new RefusedException(
                                        "corosync.conf does not name this node, " + self,
                                        "run the command on a node that corosync.conf lists"));
        this.files = files;
        this.data = new DataDirectory(Path.of(status.daemon().dataDir()));
        this.node = node;
        this.kind = kind;
    }

    /** Opens the invitation; an earlier one of the same node is void. */
    public Token open(Duration valid) throws IOException {
        // As this member shows it; the one in the tree may have been renewed since.
        byte[] authority =
                Certificates.fingerprint(ClusterFiles.in(data).load().link().authority());
        String treeId = ClusterIdFile.read(files).orElse(null);
        byte[] secret = new Invitations(files).open(node, kind, valid);
        return new Token(node, host.address(), host.port(), authority, secret, kind, treeId);
    }

    /** Why the new member will be of no use; normally empty. */
    public Optional<String> warning() {
        int nodes = conf.nodes().size();
        return kind == Kind.WITNESS && nodes % 2 == 1
                ? Optional.of(
                        "a witness helps only with an even number of nodes, and the cluster has "
                                + nodes)
                : Optional.empty();
    }
}
