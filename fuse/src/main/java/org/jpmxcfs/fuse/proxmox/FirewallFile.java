package org.jpmxcfs.fuse.proxmox;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
                    "\\[(?:(options|aliases|rules)\\]|(ipset|group)\\s+(\\S+)\\]\\s*(?:#.*)?)",
                    Pattern.DOTALL);
    private static final Pattern OPTION = Pattern.compile("(\\w+):\\s*(\\S*)\\s*");

    /** Proxmox removes these at both ends of a line, and not a carriage return. */
    private static final Pattern BLANKS = Pattern.compile("^\\h+|(?<!\\h)\\h+\\z");

    private static final int GROUP_NAME_MAX = 18;
    private static final int SET_NAME_MAX = 64;
    static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_-]+");

    private final FirewallLevel level;
    private final FirewallFile cluster; // has names that this file may use; itself for cluster.fw
    private final Map<String, String> options = new HashMap<>();
    private final Map<String, AddressRange> aliases = new HashMap<>();
    private final Map<String, List<Entry>> sets = new HashMap<>();
    private final Map<String, List<FirewallRule>> groups = new HashMap<>();
    private final Map<Integer, FirewallRule> rules = new TreeMap<>(); // by line
    private final Map<Integer, String> ignored = new TreeMap<>();
    private final Map<Integer, String> redefined = new TreeMap<>();
    private final Set<String> membersOfSet = new HashSet<>(); // of the one that is being read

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

    private FirewallFile(FirewallLevel level, Optional<FirewallFile> cluster) {
        this.level = level;
        this.cluster = cluster.orElse(this);
    }

    /** Reads the bytes of cluster.fw, or those of a node's file beside that of the cluster. */
    public static FirewallFile of(String text, Optional<FirewallFile> cluster) {
        FirewallLevel level = cluster.isEmpty() ? FirewallLevel.CLUSTER : FirewallLevel.HOST;
        return new FirewallFile(level, cluster).read(text);
    }

    /** Reads the bytes of a file that may use the names in that of the cluster. */
    public static FirewallFile of(String text, FirewallLevel level, FirewallFile cluster) {
        return new FirewallFile(level, Optional.of(cluster)).read(text);
    }

    private FirewallFile read(String text) {
        String section = "";
        String name = "";
        int number = 0;
        for (String raw : text.split("\n", -1)) {
            number++;
            String line = BLANKS.matcher(raw).replaceAll("");
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            Matcher header = HEADER.matcher(line.toLowerCase(Locale.ROOT));
            String fault;
            if (!header.matches()) {
                fault =
                        line.startsWith("[")
                                ? "a section is named like [RULES], alone on its line"
                                : add(section, name, line, number);
            } else if (!level.sections.contains(sectionOf(header))) {
                fault = "this file can have no such section"; // the one before it goes on
            } else {
                name = header.group(3);
                fault = name == null ? "" : begin(header.group(2), name, number);
                section = fault.isEmpty() ? sectionOf(header) : "";
            }
            if (!fault.isEmpty()) {
                ignored.put(number, fault);
            }
        }
        return this;
    }

    private static String sectionOf(Matcher header) {
        return header.group(1) == null ? header.group(2) : header.group(1);
    }

    /** Begins a set or a group; returns why Proxmox ignores it, or the empty text. */
    private String begin(String section, String name, int number) {
        boolean isSet = section.equals("ipset");
        int lengthMax = isSet ? SET_NAME_MAX : GROUP_NAME_MAX;
        if (!NAME.matcher(name).matches() || name.length() > lengthMax) {
            return "its name is 2 to %d letters, digits, - and _, with a letter first"
                    .formatted(lengthMax);
        }
        membersOfSet.clear();
        List<?> earlier =
                isSet ? sets.put(name, new ArrayList<>()) : groups.put(name, new ArrayList<>());
        if (earlier != null && !earlier.isEmpty()) {
            redefined.put(number, section + " " + name);
        }
        return "";
    }

    FirewallLevel level() {
        return level;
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
        String content = line.replaceFirst("(?s)#.*", "").stripTrailing();
        switch (section) {
            case "options" -> {
                Matcher option = OPTION.matcher(line);
                if (!option.matches()) {
                    return "an option has one value, and no comment behind it";
                }
                String key = option.group(1).toLowerCase(Locale.ROOT);
                String fault = level.faultOf(key, option.group(2));
                if (fault.isEmpty() && options.put(key, option.group(2)) != null) {
                    redefined.put(number, key);
                }
                return fault;
            }
            case "aliases" -> {
                String[] alias = content.split("\\s", 2);
                Optional<AddressRange> network = AddressRange.network(alias[alias.length - 1]);
                if (alias.length < 2 || network.isEmpty()) {
                    return "an alias is a name, one blank and a network";
                }
                if (aliases.put(alias[0].toLowerCase(Locale.ROOT), network.get()) != null) {
                    redefined.put(number, "alias " + alias[0]);
                }
            }
            case "ipset" -> {
                boolean isExcluded = content.startsWith("!");
                String member = isExcluded ? content.substring(1).strip() : content;
                Optional<AddressRange> network =
                        scopedAlias(member).or(() -> AddressRange.network(member));
                if (network.isEmpty()) {
                    return "a member of a set is a network or a known alias";
                }
                if (member.matches(".*/0+")) {
                    return "a set cannot hold a network with the prefix 0";
                }
                String written =
                        member.replaceFirst(network.get().size() == 4 ? "/32$" : "/128$", "");
                if (!membersOfSet.add(written)) {
                    return "the set has this member already";
                }
                sets.get(name).add(new Entry(isExcluded, network.get()));
            }
            case "group", "rules" -> {
                FirewallRule rule = FirewallRule.parse(content, this, section.equals("group"));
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

    /** What lines define again, by their numbers. Proxmox drops the earlier definition. */
    public Map<Integer, String> redefined() {
        return Collections.unmodifiableMap(redefined);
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

    /** The same for a member of a set, where {@code dc/} and {@code guest/} must be right. */
    private Optional<AddressRange> scopedAlias(String name) {
        if (name.startsWith("dc/")) {
            return cluster.alias(name);
        }
        String own = name.replaceFirst("^guest/", "").toLowerCase(Locale.ROOT);
        return name.startsWith("guest/") ? Optional.ofNullable(aliases.get(own)) : alias(name);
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
