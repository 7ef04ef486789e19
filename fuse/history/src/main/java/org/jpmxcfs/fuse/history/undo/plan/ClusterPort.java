package org.jpmxcfs.fuse.history.undo.plan;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.proxmox.FirewallFile;
import org.jpmxcfs.fuse.proxmox.FirewallFile.Connection;
import org.jpmxcfs.fuse.proxmox.MemberFirewall;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.corosync.conf.CorosyncException;
import org.jpmxcfs.transport.corosync.conf.LinkTable;

/**
 * Keeps Proxmox's firewall from separating the members of a Raft cluster. Proxmox opens the ports
 * of Corosync by itself, so other clusters and standalone nodes need no protection.
 */
public final class ClusterPort {
    /** Only a Raft cluster writes it; a switch to Raft does so before it checks the firewall. */
    private static final String AUTHORITY = TreePaths.OWN + "/ca.crt";

    private ClusterPort() {}

    /**
     * Why a file must not get a planned content; empty if it may, as any file but a firewall of the
     * datacenter or of a node. An empty content stands for no file. The caller adds the remedy.
     */
    public static Optional<String> obstacle(
            RestorationTarget target,
            String path,
            Optional<byte[]> present,
            Optional<byte[]> planned)
            throws IOException {
        SharedFiles files = target.files();
        boolean isOfCluster = path.equals(FirewallFile.OF_CLUSTER);
        Optional<CorosyncConf> conf =
                isOfCluster || path.endsWith("/host.fw") ? raftCluster(files) : Optional.empty();
        for (Member node : conf.map(CorosyncConf::nodes).orElse(List.of())) {
            String hostPath = MemberFirewall.hostPath(node);
            if (!isOfCluster && !path.equals(hostPath)) {
                continue;
            }
            String other = text(files.readIfFile(isOfCluster ? hostPath : FirewallFile.OF_CLUSTER));
            Function<Optional<byte[]>, MemberFirewall> with =
                    content ->
                            isOfCluster
                                    ? MemberFirewall.of(text(content), other)
                                    : MemberFirewall.of(other, text(content));
            if (closes(conf.orElseThrow(), node, with.apply(present), with.apply(planned))) {
                return Optional.of(
                        "%s would no longer open TCP port %d between the members of the Raft cluster, which may lose quorum without it"
                                .formatted(path, node.port()));
            }
        }
        return Optional.empty();
    }

    /** Whether a planned content switches the firewall on, and keeps all rules for the port. */
    public static boolean onlySwitchesOn(
            RestorationTarget target,
            String path,
            Optional<byte[]> present,
            Optional<byte[]> planned)
            throws IOException {
        MemberFirewall before = MemberFirewall.of(text(present), "");
        MemberFirewall after = MemberFirewall.of(text(planned), "");
        return path.equals(FirewallFile.OF_CLUSTER)
                && !before.isOn()
                && after.isOn()
                && raftCluster(target.files()).stream()
                        .flatMap(conf -> conf.members().stream())
                        .noneMatch(member -> after.lacksRuleOf(before, member.port()));
    }

    /**
     * Judges by the connections between the members. Where these tell nothing, the rules that name
     * the port are protected: for a host name, for members that will join, and for the day on which
     * the firewall is switched on. To switch it off ends a lock-out, and stops no connection.
     */
    private static boolean closes(
            CorosyncConf conf, Member node, MemberFirewall present, MemberFirewall planned) {
        LinkTable links = conf.links();
        List<List<Connection>> byPeer =
                conf.members().stream()
                        .filter(peer -> peer.id() != node.id())
                        .map(peer -> MemberFirewall.connections(links.of(node), links.of(peer)))
                        .toList();
        if (byPeer.stream()
                .flatMap(List::stream)
                .anyMatch(connection -> planned.stops(connection) && !present.stops(connection))) {
            return true;
        }
        boolean knowsAllPeers = !byPeer.isEmpty() && byPeer.stream().noneMatch(List::isEmpty);
        boolean isHarmless = planned.isOn() ? knowsAllPeers : present.isOn();
        return !isHarmless
                && conf.members().stream().anyMatch(it -> planned.lacksRuleOf(present, it.port()));
    }

    private static Optional<CorosyncConf> raftCluster(SharedFiles files) throws IOException {
        Optional<byte[]> conf = files.readIfFile(CorosyncConf.PATH);
        if (conf.isEmpty() || files.kind(AUTHORITY) != SharedFiles.Kind.FILE) {
            return Optional.empty();
        }
        try {
            return Optional.of(CorosyncConf.parse(conf.get()));
        } catch (CorosyncException notForRaft) {
            return Optional.empty();
        }
    }

    private static String text(Optional<byte[]> content) {
        return content.map(Names::ofBytes).orElse("");
    }
}
