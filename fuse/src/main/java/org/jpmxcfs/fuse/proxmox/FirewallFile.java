package org.jpmxcfs.fuse.proxmox;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file of Proxmox's firewall, read as its services read it: what they ignore has no effect here.
 * They report that only to their own log.
 */
public final class FirewallFile {
    private static final Pattern HEADER =
            Pattern.compile(
                    "\\[(?:(options|aliases|rules)\\]|(ipset|group)\\s+(\\S+)\\]\\s*(?:#.*)?)");
    private static final Pattern OPTION = Pattern.compile("([a-z0-9_]+):\\s*(\\S*)\\s*");
    static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_-]+");

    private final FirewallFile cluster; // has names that this file may use; itself for cluster.fw
    private final Map<String, String> options = new HashMap<>();
    private final Map<String, AddressRange> aliases = new HashMap<>();
    private final Map<String, List<Entry>> sets = new HashMap<>();
    private final Map<String, List<FirewallRule>> groups = new HashMap<>();
    private final Map<Integer, FirewallRule> rules = new TreeMap<>(); // by line
    private final Map<Integer, String> ignored = new TreeMap<>();

    /** A new TCP connection that the firewall lets through or stops. */
    public record Connection(Direction direction, InetAddress from, InetAddress to, int port) {}

    /** The direction of a connection, seen from the host of the firewall. */
    public enum Direction {
        IN("source", "DROP"),
        OUT("dest", "ACCEPT");

        /** The condition of a rule about the other host. */
        public final String peer;

        /** What is done if no rule applies, unless an option says otherwise. */
        private final String policy;

        Direction(String peer, String policy) {
            this.peer = peer;
            this.policy = policy;
        }
    }

    /** A member of a set, or what is excluded from it. */
    private record Entry(boolean isExcluded, AddressRange addresses) {}

    private FirewallFile(Optional<FirewallFile> cluster) {
        this.cluster = cluster.orElse(this);
    }

    /** Reads a text of bytes. Another file may have the rules for the whole cluster. */
    public static FirewallFile of(String text, Optional<FirewallFile> cluster) {
        FirewallFile file = new FirewallFile(cluster);
        String section = "";
        String name = "";
        int number = 0;
        for (String raw : text.split("\n")) {
            number++;
            String line = raw.strip();
            Matcher header = HEADER.matcher(line.toLowerCase(Locale.ROOT));
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            if (header.matches()) {
                name = header.group(3);
                section = header.group(1) == null ? header.group(2) : header.group(1);
                if (name != null && !NAME.matcher(name).matches()) {
                    section = "";
                }
                if (section.equals("ipset")) {
                    file.sets.put(name, new ArrayList<>());
                } else if (section.equals("group")) {
                    file.groups.put(name, new ArrayList<>());
                }
            } else {
                String fault = file.add(section, name, line, number);
                if (!fault.isEmpty()) {
                    file.ignored.put(number, fault);
                }
            }
        }
        return file;
    }

    /** The section that a line begins, in lower case: {@code rules}, or {@code ipset NAME}. */
    public static Optional<String> sectionIn(String line) {
        Matcher header = HEADER.matcher(line.strip().toLowerCase(Locale.ROOT));
        if (!header.matches()) {
            return Optional.empty();
        }
        String named = header.group(2) + " " + header.group(3);
        return Optional.of(header.group(1) == null ? named : header.group(1));
    }

    /** Adds a line; returns why Proxmox ignores it, or the empty text. */
    private String add(String section, String name, String line, int number) {
        String content = line.replaceFirst("\\s*#.*", "");
        switch (section) {
            case "options" -> {
                Matcher option = OPTION.matcher(line.toLowerCase(Locale.ROOT));
                if (!option.matches()) {
                    return "an option has one value, and no comment behind it";
                }
                if (!option.group(2).isEmpty()) {
                    options.put(option.group(1), option.group(2));
                }
            }
            case "aliases" -> {
                String[] alias = content.split("\\s", 2);
                Optional<AddressRange> network = AddressRange.network(alias[alias.length - 1]);
                if (alias.length < 2 || network.isEmpty()) {
                    return "an alias is a name, one blank and a network";
                }
                aliases.put(alias[0].toLowerCase(Locale.ROOT), network.get());
            }
            case "ipset" -> {
                boolean isExcluded = content.startsWith("!");
                String member = isExcluded ? content.substring(1).strip() : content;
                Optional<AddressRange> network =
                        alias(member).or(() -> AddressRange.network(member));
                if (network.isEmpty()) {
                    return "a member of a set is a network or a known alias";
                }
                sets.get(name).add(new Entry(isExcluded, network.get()));
            }
            case "group", "rules" -> {
                FirewallRule rule = FirewallRule.parse(content, this);
                if (section.equals("rules")) {
                    rules.put(number, rule);
                } else {
                    groups.get(name).add(rule);
                }
                return rule.fault();
            }
            default -> {
                return "it is in no section";
            }
        }
        return "";
    }

    /** Why Proxmox ignores lines, by their numbers. */
    public Map<Integer, String> ignored() {
        Map<Integer, String> all = new TreeMap<>(ignored);
        rules.forEach(
                (line, rule) -> {
                    if (rule.isInEffect()
                            && rule.kind().equals("group")
                            && !cluster.groups.containsKey(rule.action())) {
                        String why = "there is no group %s; names of groups are in lower case";
                        all.put(line, why.formatted(rule.action()));
                    }
                });
        return all;
    }

    /** Whether the firewall is on, for the cluster or for a host. */
    public boolean isOn(boolean byDefault) {
        // A time is that of a trial, which Proxmox ends after a minute.
        return options.getOrDefault("enable", byDefault ? "1" : "0").matches("0*1");
    }

    /** Whether a connection that no rule is about may be made. */
    public boolean isAcceptedByPolicy(Direction direction) {
        String option = "policy_" + direction.name().toLowerCase(Locale.ROOT);
        return options.getOrDefault(option, direction.policy).equalsIgnoreCase("ACCEPT");
    }

    /** Whether a rule names a port, which is then a decision of the administrator. */
    public boolean hasRuleAbout(int port) {
        return rules.values().stream()
                .filter(rule -> rule.fault().isEmpty())
                .anyMatch(rule -> Integer.toString(port).equals(rule.conditions().get("dport")));
    }

    /** Whether a connection is stopped before all rules. */
    public boolean isBlacklisted(Connection connection) {
        return connection.direction() == Direction.IN
                && sets.containsKey("blacklist")
                && includesSet("blacklist", connection.from(), false);
    }

    /** Whether the first rule that applies to a connection accepts it; empty if there is none. */
    public Optional<Boolean> decision(Connection connection) {
        return rules.values().stream()
                .filter(FirewallRule::isInEffect)
                .flatMap(rule -> cluster.members(rule).stream())
                .filter(rule -> rule.isInEffect() && rule.appliesTo(connection, this))
                .findFirst()
                .map(FirewallRule::isAccept);
    }

    private List<FirewallRule> members(FirewallRule rule) {
        return rule.kind().equals("group")
                ? groups.getOrDefault(rule.action(), List.of()).stream()
                        .map(member -> member.with(rule.conditions()))
                        .toList()
                : List.of(rule);
    }

    /** The addresses of an alias, in this file or that of the cluster. */
    Optional<AddressRange> alias(String name) {
        String alias = name.replaceFirst("^(dc|guest)/", "").toLowerCase(Locale.ROOT);
        return Optional.ofNullable(aliases.get(alias))
                .or(() -> Optional.ofNullable(cluster.aliases.get(alias)));
    }

    /** Whether there is a set, whose name is in lower case. */
    boolean hasSet(String name) {
        return sets.containsKey(name) || cluster.sets.containsKey(name);
    }

    /**
     * Whether a set includes an address. Of its entries the narrowest decides.
     *
     * @param ifUnknown the answer if it depends on the machine
     */
    boolean includesSet(String name, InetAddress address, boolean ifUnknown) {
        List<Entry> entries = sets.getOrDefault(name, cluster.sets.get(name));
        if (entries == null) {
            return ifUnknown;
        }
        // Proxmox adds the network of the node's own name to one set.
        return entries.stream()
                .filter(entry -> entry.addresses().contains(address))
                .min(
                        Comparator.comparing(
                                entry ->
                                        entry.addresses()
                                                .last()
                                                .subtract(entry.addresses().first())))
                .map(entry -> !entry.isExcluded())
                .orElse(name.equals("management") && ifUnknown);
    }
}
