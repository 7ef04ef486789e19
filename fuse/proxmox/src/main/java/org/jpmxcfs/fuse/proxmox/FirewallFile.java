package org.jpmxcfs.fuse.proxmox;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.FirewallLine.Header;

/**
 * A file of Proxmox's firewall, read as its services read it: what they ignore has no effect here.
 * They report that only to their own log. Unknown sections, options and rules are skipped.
 */
public final class FirewallFile {
    public static final String OF_CLUSTER = "firewall/cluster.fw";

    /** The path of a guest's firewall. Its group is the guest's id. */
    public static final Pattern OF_GUEST = Pattern.compile("firewall/([1-9]\\d{0,9})\\.fw");

    /** Proxmox removes these at both ends of a line, and not a carriage return. */
    private static final Pattern BLANKS = Pattern.compile("^\\h+|(?<!\\h)\\h+\\z");

    private static final Pattern ZERO_PREFIX = Pattern.compile("/0+$");
    private static final Pattern SCOPE = Pattern.compile("^(dc|guest)/");
    private static final Pattern ABOVE_A_MILLION = Pattern.compile("0*+(?!1000000$)\\d{7,}");
    private static final int GROUP_NAME_MAX = 18;
    private static final int SET_NAME_MAX = 64;
    static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_-]+");

    private final FirewallLevel level;
    private final FirewallFile cluster; // has names that this file may use; itself for cluster.fw
    private final Map<String, String> options = new HashMap<>();
    private final Map<String, AddressRange> aliases = new HashMap<>();
    private final Map<String, List<Entry>> sets = new HashMap<>();
    private final Map<String, List<FirewallRule>> groups = new HashMap<>();
    private final Map<Integer, FirewallRule> rules = new TreeMap<>(); // the valid ones, by line
    private final Consumer<Diagnostic> diagnostics;
    private Set<String> membersOfSet = new HashSet<>(); // of the one that is being read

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

    private FirewallFile(
            FirewallLevel level, Optional<FirewallFile> cluster, Consumer<Diagnostic> diagnostics) {
        this.level = level;
        this.cluster = cluster.orElse(this);
        this.diagnostics = diagnostics;
    }

    /** Reads the bytes of cluster.fw, or those of a node's file beside that of the cluster. */
    public static FirewallFile of(String text, Optional<FirewallFile> cluster) {
        FirewallLevel level = cluster.isEmpty() ? FirewallLevel.CLUSTER : FirewallLevel.HOST;
        return of(text, level, cluster, Diagnostic.DISCARD);
    }

    /**
     * Reads the bytes of a file of any level.
     *
     * @param cluster has names that the file may use; empty for cluster.fw itself
     */
    public static FirewallFile of(
            String text,
            FirewallLevel level,
            Optional<FirewallFile> cluster,
            Consumer<Diagnostic> diagnostics) {
        FirewallFile file = new FirewallFile(level, cluster, diagnostics);
        file.read(text);
        file.checkGroups();
        return file;
    }

    private void read(String text) {
        String section = "";
        String name = "";
        int number = 0;
        for (String raw : text.split("\n", -1)) {
            number++;
            String line = BLANKS.matcher(raw).replaceAll("");
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            Optional<Header> header = FirewallLine.headerIn(line);
            String fault;
            if (header.isEmpty()) {
                fault =
                        line.startsWith("[")
                                ? "a section is named like [RULES], alone on its line"
                                : add(section, name, line, number);
            } else if (!FirewallLine.isKnown(header.get().type())) {
                section = header.get().type();
                fault = "";
            } else if (!level.sections.contains(header.get().type())) {
                fault = "this file can have no such section"; // the one before it goes on
            } else {
                name = header.get().name();
                fault = name.isEmpty() ? "" : begin(header.get().type(), name, number);
                section = fault.isEmpty() ? header.get().type() : "";
            }
            if (!fault.isEmpty()) {
                diagnostics.accept(Diagnostic.ignored(number, fault));
            }
        }
    }

    /** A rule may name a group that is defined below it. */
    private void checkGroups() {
        rules.forEach((line, rule) -> {
            if (rule.isInEffect()
                    && rule.kind().equals("group")
                    && !cluster.groups.containsKey(rule.action())) {
                String why = "there is no group %s; names of groups are in lower case";
                diagnostics.accept(Diagnostic.ignored(line, why.formatted(rule.action())));
            }
        });
    }

    /** Begins a set or a group; returns why Proxmox ignores it, or the empty text. */
    private String begin(String section, String name, int number) {
        boolean isSet = section.equals("ipset");
        int lengthMax = isSet ? SET_NAME_MAX : GROUP_NAME_MAX;
        if (!NAME.matcher(name).matches() || name.length() > lengthMax) {
            return "its name is 2 to %d letters, digits, - and _, with a letter first"
                    .formatted(lengthMax);
        }
        membersOfSet = new HashSet<>();
        List<?> earlier =
                isSet ? sets.put(name, new ArrayList<>()) : groups.put(name, new ArrayList<>());
        if (earlier != null && !earlier.isEmpty()) {
            diagnostics.accept(Diagnostic.definedTwice(number, section + " " + name));
        }
        return "";
    }

    FirewallLevel level() {
        return level;
    }

    /** Adds a line; returns why Proxmox ignores it, or the empty text. */
    private String add(String section, String name, String line, int number) {
        FirewallLine parts = FirewallLine.of(line);
        return switch (section) {
            case "" -> "it is in no section";
            case FirewallLine.OPTIONS ->
                    FirewallLine.optionIn(line)
                            .map(option -> addOption(option, number))
                            .orElse("an option has one value, and no comment behind it");
            case FirewallLine.ALIASES -> addAlias(parts, number);
            case FirewallLine.IPSET -> addMember(name, parts);
            case "rules", "group" -> addRule(name, parts, number);
            default -> "";
        };
    }

    private String addOption(Field option, int number) {
        if (FirewallLevel.isNew(option.name())) {
            return "";
        }
        if (option.name().startsWith("protection_synflood_")
                && ABOVE_A_MILLION.matcher(option.value()).matches()) {
            diagnostics.accept(Diagnostic.outdated(number, option.name() + " ends at 1000000"));
        }
        String fault = level.faultOf(option.name(), option.value());
        if (fault.isEmpty() && options.put(option.name(), option.value()) != null) {
            diagnostics.accept(Diagnostic.definedTwice(number, option.name()));
        }
        return fault;
    }

    private String addAlias(FirewallLine line, int number) {
        Optional<Field> alias = FirewallLine.aliasIn(line.content());
        Optional<AddressRange> network = alias.map(Field::value).flatMap(AddressRange::network);
        if (network.isEmpty()) {
            return "an alias is a name, one blank and a network";
        }
        if (aliases.put(alias.get().name().toLowerCase(Locale.ROOT), network.get()) != null) {
            diagnostics.accept(Diagnostic.definedTwice(number, "alias " + alias.get().name()));
        }
        return "";
    }

    private String addMember(String set, FirewallLine line) {
        String member = line.member();
        Optional<AddressRange> network = scopedAlias(member).or(() -> AddressRange.network(member));
        if (network.isEmpty()) {
            return "a member of a set is a network or a known alias";
        }
        if (ZERO_PREFIX.matcher(member).find()) {
            return "a set cannot hold a network with the prefix 0";
        }
        if (!membersOfSet.add(member)) {
            return "the set has this member already";
        }
        sets.get(set).add(new Entry(line.isExclusion(), network.get()));
        return "";
    }

    /** Adds a rule to a group, or to the rules of the file if the name is empty. */
    private String addRule(String group, FirewallLine line, int number) {
        if (FirewallRule.isNew(line.content())) {
            return "";
        }
        FirewallRule rule = FirewallRule.parse(line.content(), this, !group.isEmpty());
        if (rule.isInEffect() && RuleCheck.hasPaddedIcmpType(rule.conditions())) {
            diagnostics.accept(Diagnostic.outdated(number, "a type of ICMP has no leading zero"));
        }
        if (rule.fault().isEmpty() && group.isEmpty()) {
            rules.put(number, rule);
        } else if (rule.fault().isEmpty()) {
            groups.get(group).add(rule);
        }
        return rule.fault();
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
        return rulesAbout(port).findAny().isPresent();
    }

    Stream<FirewallRule> rulesAbout(int port) {
        return rules.values().stream()
                .filter(rule -> Integer.toString(port).equals(rule.conditions().get("dport")));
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
        String alias = SCOPE.matcher(name).replaceFirst("").toLowerCase(Locale.ROOT);
        return Optional.ofNullable(aliases.get(alias))
                .or(() -> Optional.ofNullable(cluster.aliases.get(alias)));
    }

    /** The same for a member of a set, where {@code dc/} and {@code guest/} must be right. */
    private Optional<AddressRange> scopedAlias(String name) {
        if (name.startsWith("dc/")) {
            return cluster.alias(name);
        }
        String own = SCOPE.matcher(name).replaceFirst("").toLowerCase(Locale.ROOT);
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
                        Comparator.comparing(entry ->
                                entry.addresses().last().subtract(entry.addresses().first())))
                .map(entry -> !entry.isExcluded())
                .orElse(name.equals("management") && ifUnknown);
    }
}
