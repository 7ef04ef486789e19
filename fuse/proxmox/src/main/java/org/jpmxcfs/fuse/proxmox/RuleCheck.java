package org.jpmxcfs.fuse.proxmox;

import java.math.BigInteger;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds why Proxmox ignores a rule of its firewall. Each step returns that, or the empty text. */
final class RuleCheck {
    private static final Pattern ACTION =
            Pattern.compile("\\S+\\((ACCEPT|DROP|REJECT)\\)|ACCEPT|DROP|REJECT");
    private static final Pattern INTERFACE =
            Pattern.compile("[A-Za-z][A-Za-z0-9_]{1,20}([:.]\\d+)?");
    private static final Pattern PORTS = Pattern.compile("(\\d+)(?::(\\d+))?");
    private static final Pattern SET =
            Pattern.compile("\\+(?:guest/|dc/|sdn/)?(" + FirewallFile.NAME + ")");

    /** The sets that SDN makes for its networks and for guests. */
    private static final Pattern OF_SDN =
            Pattern.compile("\\+sdn/.+|.*(-all|-gateway|-dhcp|guest-ipam-\\d+)");

    private static final Set<String> WITH_PORTS =
            Set.of("tcp", "6", "udp", "17", "udplite", "136", "dccp", "33", "sctp", "132");
    private static final Set<String> ICMPV6 = Set.of("icmpv6", "ipv6-icmp");
    private static final BigInteger PORT_MAX = BigInteger.valueOf(65_535);
    private static final int ICMP_TYPE_MAX = 255;
    private static final int PORTS_MAX = 15;
    private static final int IPV4_BYTES = 4;
    private static final int IPV6_BYTES = 16;

    private final String kind;
    private final String action;
    private final Map<String, String> conditions;
    private final FirewallFile file;
    private final boolean isInGroup;
    private final String protocol;
    private final Set<Integer> families = new HashSet<>(); // by the size of their addresses

    RuleCheck(
            String kind,
            String action,
            Map<String, String> conditions,
            FirewallFile file,
            boolean isInGroup) {
        this.kind = kind;
        this.action = action;
        this.conditions = conditions;
        this.file = file;
        this.isInGroup = isInGroup;
        protocol = conditions.getOrDefault("proto", "");
    }

    String fault() {
        return Stream.<Supplier<String>>of(
                        this::ofKind,
                        this::ofInterface,
                        this::ofProtocol,
                        () -> ofPorts("dport"),
                        () -> ofPorts("sport"),
                        this::ofIcmpType,
                        () -> ofAddresses("source"),
                        () -> ofAddresses("dest"),
                        () -> families.size() > 1 ? "it mixes IPv4 and IPv6" : "",
                        this::ofMacro)
                .map(Supplier::get)
                .filter(fault -> !fault.isEmpty())
                .findFirst()
                .orElse("");
    }

    private String ofKind() {
        if (!FirewallLevel.CLUSTER.kinds.contains(kind)) {
            return "it needs IN, OUT, FORWARD or GROUP, and ACCEPT, DROP or REJECT";
        }
        if (!file.level().kinds.contains(kind) || (isInGroup && kind.equals("group"))) {
            return "a rule of the kind '%s' is not allowed here".formatted(kind);
        }
        if (kind.equals("group")) {
            if (!Set.of("i").containsAll(conditions.keySet())) {
                return "GROUP takes no condition but -i";
            }
            return FirewallFile.NAME.matcher(action).matches() ? "" : "a group has no such name";
        }
        if (!ACTION.matcher(action).matches()) {
            return "it needs IN, OUT, FORWARD or GROUP, and ACCEPT, DROP or REJECT";
        }
        return kind.equals("forward") && action.matches("REJECT|.*\\(REJECT\\)")
                ? "FORWARD cannot REJECT"
                : "";
    }

    private String ofInterface() {
        String name = conditions.get("i");
        if (name == null) {
            return "";
        }
        if (isInGroup || file.level() == FirewallLevel.VNET) {
            return "-i is not allowed here";
        }
        if (file.level() == FirewallLevel.GUEST && !name.matches("net\\d+")) {
            return "the interface of a guest is named like net0, not '%s'".formatted(name);
        }
        return INTERFACE.matcher(name).matches() ? "" : "'" + name + "' is no name of an interface";
    }

    private boolean isIcmp() {
        return protocol.equals("icmp") || ICMPV6.contains(protocol);
    }

    private String ofProtocol() {
        if (isIcmp()) {
            families.add(protocol.equals("icmp") ? IPV4_BYTES : IPV6_BYTES);
            return "";
        }
        return protocol.isEmpty() || NetworkNames.isProtocol(protocol)
                ? ""
                : "/etc/protocols has no protocol '%s'".formatted(protocol);
    }

    private String ofPorts(String condition) {
        String list = conditions.get(condition);
        if (list == null) {
            return "";
        }
        if (isIcmp() && condition.equals("dport")) {
            // Before 9.3, Proxmox reads any list of ports here, and fails when it applies the rule.
            boolean isType =
                    list.matches("\\d{1,9}")
                            ? Integer.parseInt(list) <= ICMP_TYPE_MAX
                            : icmpTypes().contains(list);
            return isType
                    ? ""
                    : "with %s, -dport is one type, and not '%s'".formatted(protocol, list);
        }
        if (!WITH_PORTS.contains(protocol)) {
            return "ports need a protocol that has them, such as -p tcp";
        }
        int count = 0;
        for (String item : list.split(",", -1)) {
            Matcher ports = PORTS.matcher(item);
            if (ports.matches()) {
                BigInteger first = new BigInteger(ports.group(1));
                BigInteger last = ports.group(2) == null ? first : new BigInteger(ports.group(2));
                if (first.compareTo(last) > 0 || last.compareTo(PORT_MAX) > 0) {
                    return "'%s' is no port, or no ascending range, up to 65535".formatted(item);
                }
                count += ports.group(2) == null ? 1 : 2;
            } else if (item.isEmpty()) {
                return "'%s' has a comma too many".formatted(list);
            } else if (item.matches("\\d+-\\d+")) {
                return "a range of ports is written " + item.replace('-', ':');
            } else if (!NetworkNames.isService(item)) {
                return "'%s' is neither a port nor a service in /etc/services".formatted(item);
            }
        }
        return count > PORTS_MAX ? "it has more than %d ports".formatted(PORTS_MAX) : "";
    }

    private String ofIcmpType() {
        String type = conditions.get("icmp-type");
        if (type == null) {
            return "";
        }
        if (!isIcmp() || conditions.containsKey("dport")) {
            return "-icmp-type needs -p icmp or -p icmpv6, and no -dport";
        }
        return icmpTypes().contains(type) ? "" : "%s has no type '%s'".formatted(protocol, type);
    }

    private Set<String> icmpTypes() {
        return ICMPV6.contains(protocol) ? NetworkNames.ICMPV6_TYPES : NetworkNames.ICMP_TYPES;
    }

    /** Whether a valid rule has a type of ICMP such as {@code 03}. */
    static boolean hasPaddedIcmpType(Map<String, String> conditions) {
        return conditions.getOrDefault("proto", "").contains("icmp")
                && conditions.getOrDefault("dport", "").matches("0\\d+");
    }

    private String ofAddresses(String condition) {
        String addresses = conditions.get(condition);
        return addresses == null || areKnown(addresses)
                ? ""
                : "'%s' is neither a list of networks of one family, nor an IP set or alias above it"
                        .formatted(addresses);
    }

    private boolean areKnown(String addresses) {
        if (addresses.startsWith("+")) { // sets are named in lower case
            Matcher set = SET.matcher(addresses);
            return set.matches()
                    && (file.hasSet(set.group(1)) || OF_SDN.matcher(addresses).matches());
        }
        Optional<AddressRange> alias = file.alias(addresses);
        if (alias.isPresent()) {
            families.add(alias.get().size());
            return true;
        }
        List<String> items = List.of(addresses.split(",", -1));
        Set<Integer> sizes = new HashSet<>();
        for (String item : items) {
            Optional<AddressRange> range = AddressRange.exact(item);
            if (range.isEmpty() || (items.size() > 1 && item.contains("-"))) {
                return false;
            }
            sizes.add(range.get().size());
        }
        families.addAll(sizes);
        return sizes.size() == 1;
    }

    private String ofMacro() {
        if (kind.equals("group") || !action.endsWith(")")) {
            return "";
        }
        String name = action.substring(0, action.lastIndexOf('('));
        Optional<Map<String, String>> macro = NetworkNames.macro(name);
        if (macro.isEmpty()) {
            return NetworkNames.isNewMacro(name) ? "" : "there is no macro " + name;
        }
        for (Map.Entry<String, String> fixed : macro.get().entrySet()) {
            String given = conditions.getOrDefault(fixed.getKey(), fixed.getValue());
            boolean isIcmpOfIpv6 = fixed.getValue().equals("icmp") && given.equals("icmpv6");
            if (!given.equals(fixed.getValue()) && !isIcmpOfIpv6) {
                return "the macro %s sets another %s itself".formatted(name, fixed.getKey());
            }
        }
        return "";
    }
}
