package org.jpmxcfs.fuse.cluster.membership;

import org.jpmxcfs.log.model.Member.Kind;
import org.jpmxcfs.transport.raft.node.LinkIdentity;

/**
 * The part of a node's membership that is stored outside the tree.
 *
 * @param address when it became a member; {@code corosync.conf} in the tree has the present one
 */
public record ClusterIdentity(
        String clusterName, LinkIdentity link, String address, int port, Kind kind) {
    public ClusterIdentity {
        kind = kind == null ? Kind.NODE : kind; // tokens and files of nodes do not say it
    }

    public ClusterIdentity(String clusterName, LinkIdentity link, String address, int port) {
        this(clusterName, link, address, port, Kind.NODE);
    }
}
