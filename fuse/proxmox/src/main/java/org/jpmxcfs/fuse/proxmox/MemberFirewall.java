package org.jpmxcfs.fuse.proxmox;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.FirewallFile.Connection;
import org.jpmxcfs.fuse.proxmox.FirewallFile.Direction;
import org.jpmxcfs.log.model.LinkAddress;
import org.jpmxcfs.log.model.Member;

/** Proxmox's firewall on one member of a Raft cluster: the cluster's file, and the node's own. */
public record MemberFirewall(FirewallFile cluster, FirewallFile host) {
    public static MemberFirewall of(String clusterText, String hostText) {
        FirewallFile cluster = FirewallFile.of(clusterText, Optional.empty());
        return new MemberFirewall(cluster, FirewallFile.of(hostText, Optional.of(cluster)));
    }

    public static String hostPath(Member member) {
        return "nodes/" + member.name() + "/host.fw";
    }

    /**
     * The connections in both directions on each link that two members share. There are none for a
     * host name.
     */
    public static List<Connection> connections(List<LinkAddress> own, List<LinkAddress> others) {
        List<Connection> connections = new ArrayList<>();
        for (LinkAddress one : own) {
            for (LinkAddress other : others) {
                InetAddress here = AddressRange.address(one.host()).orElse(null);
                InetAddress there = AddressRange.address(other.host()).orElse(null);
                if (one.link() == other.link()
                        && here != null
                        && here.getClass().isInstance(there)) {
                    connections.add(new Connection(Direction.IN, there, here, one.port()));
                    connections.add(new Connection(Direction.OUT, here, there, other.port()));
                }
            }
        }
        return connections;
    }

    public boolean isOn() {
        return cluster.isOn(false) && host.isOn(true);
    }

    public boolean stops(Connection connection) {
        return isOn()
                && (cluster.isBlacklisted(connection)
                        || !host.decision(connection)
                                .or(() -> cluster.decision(connection))
                                .orElseGet(
                                        () -> cluster.isAcceptedByPolicy(connection.direction())));
    }

    /** Whether this firewall lacks a rule of the other that names a port and opens it. */
    public boolean lacksRuleOf(MemberFirewall other, int port) {
        return !opening(port).containsAll(other.opening(port));
    }

    private List<FirewallRule> opening(int port) {
        return Stream.concat(cluster.rulesAbout(port), host.rulesAbout(port))
                .filter(rule -> rule.isInEffect() && rule.isAccept())
                .toList();
    }
}
