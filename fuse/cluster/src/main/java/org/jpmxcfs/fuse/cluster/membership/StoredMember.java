package org.jpmxcfs.fuse.cluster.membership;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.fuse.proxmox.AddressRange;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.pki.Certificates;
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The membership of a node as stored in its data directory.
 *
 * @param directory the {@code cluster/} of the data directory
 * @param listenAddress the address to listen on besides its own in corosync.conf; empty for all
 *     addresses of the machine
 */
public record StoredMember(
        ClusterIdentity identity, Path directory, Optional<String> listenAddress, MarkFile marks) {
    private static final Logger LOG = LoggerFactory.getLogger(StoredMember.class);

    /**
     * Reads it; empty for a node without a cluster. A node that was renamed has its new name from
     * here on.
     */
    public static Optional<StoredMember> of(DataDirectory data, String nodeName)
            throws IOException {
        if (!(NodeState.of(data) instanceof NodeState.Member member)) {
            return Optional.empty();
        }
        ClusterFiles files = ClusterFiles.in(data);
        ClusterIdentity identity = files.load();
        String name = identity.link().nodeName();
        // Its certificate has its earlier names, too, but the tree has nothing for them any more.
        if (!name.equals(nodeName) && !files.isCertified(nodeName)) {
            throw new UserException(
                    "%s belongs to node %s of cluster %s, not to node %s; if that node runs on no other machine, start it with --node=%s; otherwise name another directory with --data-dir"
                            .formatted(
                                    files.directory(),
                                    name,
                                    identity.clusterName(),
                                    nodeName,
                                    name));
        }
        if (member.hasServedAlone()) {
            throw new UserException(servedAlone(data));
        }
        if (!name.equals(nodeName)) {
            files.rename(nodeName);
            LOG.info("node {} was renamed to {}", name, nodeName);
        }
        return Optional.of(
                new StoredMember(
                        name.equals(nodeName) ? identity : files.load(),
                        files.directory(),
                        files.listenAddress(),
                        MarkFile.open(data.mark())));
    }

    /** Why a member that has served alone does not start without {@code --local}. */
    public static String servedAlone(DataDirectory data) {
        return "%s: this node has run standalone with --local, so its files may differ from the cluster's: keep using --local, or leave with 'jpmxcfs cluster leave --to-local' and let it join again"
                .formatted(data.cluster());
    }

    /**
     * A file name that no other member has, on a machine with several. It stays the same when the
     * node gets another name.
     */
    public String notesName() {
        byte[] cluster = identity.link().clusterId().getBytes(StandardCharsets.UTF_8);
        List<String> names = Certificates.nodeNames(identity.link().certificate());
        return names.get(names.size() - 1) + "-" + UUID.nameUUIDFromBytes(cluster);
    }

    /**
     * This member, with a new certificate if the present one ends within a year. Without the
     * authority it keeps the present one, which other members accept with a warning.
     */
    public StoredMember renewedIfDue(DataDirectory data, ClusterAuthority authority)
            throws IOException {
        ClusterFiles files = ClusterFiles.in(data);
        try {
            if (!files.renewIfDue(authority)) {
                return this;
            }
        } catch (UserException e) {
            LOG.warn("cannot renew the certificate of this node: {}", e.getMessage());
            return this;
        }
        ClusterIdentity renewed = files.load();
        LOG.info(
                "the certificate of this node was renewed, and is valid until {}",
                renewed.link().certificate().getNotAfter().toInstant());
        return new StoredMember(renewed, directory, listenAddress, marks);
    }

    /** Writes deleted files again; the remaining ones are kept under a dated name. */
    public void restore(DataDirectory data) throws IOException {
        ClusterFiles files = ClusterFiles.in(data);
        if (files.areWhole()) {
            return;
        }
        files.replace(identity, marks::copyTo, listenAddress, now -> now);
        LOG.warn(
                "{}: this member's key, certificate or Raft state file was deleted; the files were rewritten",
                directory);
    }

    /**
     * The first address to listen on for other nodes. If the machine does not have the configured
     * address, the node listens on all, so that it is not locked out.
     */
    public InetSocketAddress listenAt() throws IOException {
        if (listenAddress.isPresent()) {
            InetAddress address = InetAddress.getByName(listenAddress.get());
            if (AddressRange.isOfThisMachine(address)) {
                return new InetSocketAddress(address, identity.port());
            }
            LOG.warn(
                    "{} is not an address of this machine now: listening for other nodes on all addresses",
                    listenAddress.get());
        }
        return new InetSocketAddress(identity.port());
    }
}
