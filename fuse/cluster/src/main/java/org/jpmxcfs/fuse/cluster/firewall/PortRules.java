package org.jpmxcfs.fuse.cluster.firewall;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.files.ClusterLock;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.files.SharedFiles.Kind;
import org.jpmxcfs.fuse.proxmox.AddressRange;
import org.jpmxcfs.fuse.proxmox.FirewallFile;
import org.jpmxcfs.fuse.proxmox.FirewallFile.Connection;
import org.jpmxcfs.fuse.proxmox.FirewallFile.Direction;
import org.jpmxcfs.fuse.proxmox.MemberFirewall;
import org.jpmxcfs.fuse.proxmox.References;
import org.jpmxcfs.log.model.LinkAddress;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.transport.corosync.conf.LinkTable;

/**
 * The rules of Proxmox's firewall that let the members of a cluster reach each other. Proxmox's
 * firewall opens the ports of Corosync by itself, and not this program's.
 */
public final class PortRules {
    public static final String PATH = FirewallFile.OF_CLUSTER;

    private static final String HEADER = "[RULES]";

    /** The form of the rules that this class writes. */
    private static final Pattern OWN_RULE =
            Pattern.compile(
                    "(?m)^(IN ACCEPT -source|OUT ACCEPT -dest) [0-9a-f.:/]+ -p tcp -dport \\d+ -log nolog$");

    // A status asks for the risk every few seconds, and an IP set can have thousands of lines.
    private static List<Object> lastInput = List.of(); // guarded by the class
    private static String lastRisk = "";

    private PortRules() {}

    /** The same as {@link #write}, in a running cluster. */
    public static void writeLocked(SharedFiles tree, List<LinkAddress> own) throws IOException {
        ClusterLock.ofFile(tree, PATH, LockSupport::parkNanos)
                .hold(locked -> {
                    write(locked, own);
                    return true;
                });
    }

    /**
     * Writes the rules for each network of a node, before all others, so that they are there when
     * the firewall is switched on. Changes nothing if another kind of rule about the port exists,
     * which is a decision of the administrator, or if the tree is not that of a Proxmox node.
     *
     * @param own the addresses of this node. Other members are expected in their networks.
     */
    public static void write(SharedFiles tree, List<LinkAddress> own) throws IOException {
        if (tree.kind("firewall") != Kind.DIRECTORY) {
            return;
        }
        String present = References.read(PATH, tree.read(PATH)).toString();
        Set<String> missing = missingRules(present, own);
        if (missing.isEmpty()) {
            return;
        }
        List<String> text = new ArrayList<>(present.lines().toList());
        int header = 0;
        while (header < text.size() && !text.get(header).strip().equalsIgnoreCase(HEADER)) {
            header++;
        }
        if (header == text.size()) {
            text.add(HEADER);
        }
        text.addAll(header + 1, missing);
        text.add(header + 1, "");
        tree.replace(PATH, Names.toBytes(String.join("\n", text) + "\n"));
    }

    private static Set<String> missingRules(String present, List<LinkAddress> own) {
        FirewallFile all = FirewallFile.of(present, Optional.empty());
        FirewallFile foreign =
                FirewallFile.of(OWN_RULE.matcher(present).replaceAll(""), Optional.empty());
        Set<String> missing = new LinkedHashSet<>();
        for (LinkAddress address : own) {
            int port = address.port();
            InetAddress ip = AddressRange.address(address.host()).orElse(null);
            if (ip == null || foreign.hasRuleAbout(port)) {
                continue;
            }
            Connection inside = new Connection(Direction.IN, ip, ip, port);
            if (!all.hasRuleAbout(port) || !all.decision(inside).orElse(false)) {
                missing.add(line(Direction.IN, AddressRange.networkOf(ip), port));
                missing.add(line(Direction.OUT, AddressRange.networkOf(ip), port));
            }
        }
        return missing;
    }

    /**
     * A warning that the firewall stops connections, with the rules to add; empty if it does not.
     * Members whose address is a host name are not checked. Connections that exist when the
     * firewall is switched on go on, but a member that restarts would reach no other.
     *
     * @param files the contents of the tree's files by path
     */
    public static synchronized String risk(
            Function<String, Optional<byte[]>> files,
            Member self,
            List<Member> members,
            LinkTable links) {
        String clusterText = files.apply(PATH).map(Names::ofBytes).orElse("");
        String hostText = files.apply(MemberFirewall.hostPath(self)).map(Names::ofBytes).orElse("");
        List<Object> input = List.of(clusterText, hostText, self, List.copyOf(members), links);
        if (!input.equals(lastInput)) {
            lastRisk = findRisk(MemberFirewall.of(clusterText, hostText), self, members, links);
            lastInput = input;
        }
        return lastRisk;
    }

    private static String findRisk(
            MemberFirewall firewall, Member self, List<Member> members, LinkTable links) {
        if (!firewall.isOn()) {
            return "";
        }
        Set<String> peers = new LinkedHashSet<>();
        Set<String> paths = new LinkedHashSet<>();
        Set<String> rules = new LinkedHashSet<>();
        for (Member member : members) {
            if (member.id() == self.id()) {
                continue;
            }
            for (Connection connection :
                    MemberFirewall.connections(links.of(self), links.of(member))) {
                if (firewall.cluster().isBlacklisted(connection)) {
                    return "Proxmox's firewall stops new connections from %s to %s, and HA reboots nodes without quorum: take that address out of [IPSET blacklist] in %s"
                            .formatted(member.name(), self.name(), PATH);
                }
                if (firewall.stops(connection)) {
                    peers.add(member.name());
                    paths.add(
                            firewall.host().decision(connection).isPresent()
                                    ? MemberFirewall.hostPath(self)
                                    : PATH);
                    rules.add(rule(connection, members, links));
                }
            }
        }
        return peers.isEmpty()
                ? ""
                : "Proxmox's firewall stops new connections between %s and %s, and HA reboots nodes without quorum: add %s at the top of [RULES] in %s"
                        .formatted(
                                self.name(),
                                String.join(", ", peers),
                                rules.stream().collect(Collectors.joining("' and '", "'", "'")),
                                String.join(" and ", paths));
    }

    private static String rule(Connection connection, List<Member> members, LinkTable links) {
        String networks =
                members.stream()
                        .flatMap(member -> links.of(member).stream())
                        .flatMap(address -> AddressRange.address(address.host()).stream())
                        .filter(ip -> ip.getClass() == connection.from().getClass())
                        .map(AddressRange::networkOf)
                        .distinct()
                        .collect(Collectors.joining(","));
        return line(connection.direction(), networks, connection.port());
    }

    /** A rule about networks of one address family, with commas between them. */
    private static String line(Direction direction, String networks, int port) {
        return "%s ACCEPT -%s %s -p tcp -dport %d -log nolog"
                .formatted(direction, direction.peer, networks, port);
    }
}
