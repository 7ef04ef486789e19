package org.jpmxcfs.fuse.cluster.firewall;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.data.files.SharedFiles;
import org.jpmxcfs.fuse.data.files.SharedFiles.Kind;
import org.jpmxcfs.fuse.proxmox.AddressRange;
import org.jpmxcfs.fuse.proxmox.FirewallFile;
import org.jpmxcfs.fuse.proxmox.FirewallFile.Connection;
import org.jpmxcfs.fuse.proxmox.FirewallFile.Direction;
import org.jpmxcfs.fuse.proxmox.References;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Names;

/**
 * The rules of Proxmox's firewall that let the members of a cluster reach each other. Proxmox's
 * firewall opens the ports of Corosync by itself, and not this program's.
 */
public final class PortRules {
    public static final String PATH = "firewall/cluster.fw";

    private static final String HEADER = "[RULES]";

    // A status asks for the risk every few seconds, and an IP set can have thousands of lines.
    private static List<Object> lastInput = List.of(); // guarded by the class
    private static String lastRisk = "";

    private PortRules() {}

    /**
     * Writes the rules for a new cluster, before all others, so that they are there when the
     * firewall is switched on. Changes nothing if a rule about the port exists, which is a decision
     * of the administrator, or if the tree is not that of a Proxmox node.
     *
     * @param self the only member so far. Others are expected in its network.
     */
    public static void write(SharedFiles tree, Member self) throws IOException {
        Optional<InetAddress> address = AddressRange.address(self.address());
        if (tree.kind("firewall") != Kind.DIRECTORY || address.isEmpty()) {
            return;
        }
        String present = References.read(PATH, tree.read(PATH)).toString();
        if (FirewallFile.of(present, Optional.empty()).hasRuleAbout(self.port())) {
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
        String network = AddressRange.networkOf(address.get());
        String in = line(Direction.IN, network, self.port());
        String out = line(Direction.OUT, network, self.port());
        text.addAll(header + 1, List.of("", in, out));
        tree.replace(PATH, Names.toBytes(String.join("\n", text) + "\n"));
    }

    /**
     * A warning that the firewall stops connections, with the rules to add; empty if it does not.
     * Members whose address is a host name are not checked. Connections that exist when the
     * firewall is switched on go on, but a member that restarts would reach no other.
     *
     * @param files the contents of the tree's files by path
     */
    public static synchronized String risk(
            Function<String, Optional<byte[]>> files, Member self, List<Member> members) {
        String clusterText = files.apply(PATH).map(Names::ofBytes).orElse("");
        String hostText = files.apply(hostPath(self)).map(Names::ofBytes).orElse("");
        List<Object> input = List.of(clusterText, hostText, self, List.copyOf(members));
        if (!input.equals(lastInput)) {
            FirewallFile cluster = FirewallFile.of(clusterText, Optional.empty());
            FirewallFile host = FirewallFile.of(hostText, Optional.of(cluster));
            lastRisk = findRisk(cluster, host, self, members);
            lastInput = input;
        }
        return lastRisk;
    }

    private static String findRisk(
            FirewallFile cluster, FirewallFile host, Member self, List<Member> members) {
        Optional<InetAddress> here = AddressRange.address(self.address());
        if (here.isEmpty() || !cluster.isOn(false) || !host.isOn(true)) {
            return "";
        }
        Set<String> peers = new LinkedHashSet<>();
        Set<String> paths = new LinkedHashSet<>();
        Set<String> rules = new LinkedHashSet<>();
        for (Member member : members) {
            Optional<InetAddress> there =
                    AddressRange.address(member.address())
                            .filter(ip -> ip.getClass() == here.get().getClass());
            if (there.isEmpty() || member.id() == self.id()) {
                continue;
            }
            Connection in = new Connection(Direction.IN, there.get(), here.get(), self.port());
            Connection out = new Connection(Direction.OUT, here.get(), there.get(), member.port());
            for (Connection connection : List.of(in, out)) {
                if (cluster.isBlacklisted(connection)) {
                    return "Proxmox's firewall stops new connections from %s to %s, and HA reboots nodes without quorum: take that address out of [IPSET blacklist] in %s"
                            .formatted(member.name(), self.name(), PATH);
                }
                Optional<Boolean> own = host.decision(connection);
                if (!own.or(() -> cluster.decision(connection))
                        .orElseGet(() -> cluster.isAcceptedByPolicy(connection.direction()))) {
                    peers.add(member.name());
                    paths.add(own.isPresent() ? hostPath(self) : PATH);
                    rules.add(rule(connection, members));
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

    private static String hostPath(Member self) {
        return "nodes/" + self.name() + "/host.fw";
    }

    private static String rule(Connection connection, List<Member> members) {
        String networks =
                members.stream()
                        .flatMap(member -> AddressRange.address(member.address()).stream())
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
