package org.jpmxcfs.fuse.proxmox;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.proxmox.FirewallFile.Connection;

/**
 * A rule of Proxmox's firewall.
 *
 * @param isEnabled whether it has no {@code |} before it
 * @param kind {@code in}, {@code out}, {@code forward} or {@code group}
 * @param action {@code ACCEPT}, {@code DROP}, {@code REJECT}, one of them with a macro, or the name
 *     of a group
 * @param conditions their values by name, such as {@code dport}
 * @param fault why Proxmox ignores the rule; empty if it does not
 */
record FirewallRule(
        boolean isEnabled,
        String kind,
        String action,
        Map<String, String> conditions,
        String fault) {
    private static final Pattern LINE =
            Pattern.compile("(\\|?)(\\S+)\\s+(\\S+)\\s*(.*)", Pattern.DOTALL);

    // Only one blank may stand before a value.
    private static final Pattern CONDITION =
            Pattern.compile(
                    "(?:-(i|p)|--?(proto|dport|sport|source|dest|icmp-type)) (\\S+)\\s*"
                            + "|--?(log) ("
                            + FirewallLevel.LOG_LEVELS
                            + ")\\s*");

    /** The conditions in the order in which Proxmox writes them. */
    private static final List<String> ORDER =
            List.of("i", "source", "dest", "proto", "dport", "sport", "log", "icmp-type");

    private static final Pattern CONDITION_NAME = Pattern.compile("\\s--?([\\w-]++)");

    /** The first words of rules, and those that people take from other firewalls. */
    private static final List<String> KIND_WORDS =
            SectionFile.items("in out forward group input output accept allow deny drop reject");

    /** The same for the names of conditions. */
    private static final List<String> CONDITION_WORDS =
            SectionFile.items(String.join(" ", ORDER) + " p destination dst iface protocol src");

    /** Whether a line has a kind or a condition that may be one of a newer Proxmox. */
    static boolean isNew(String line) {
        Matcher rule = LINE.matcher(line);
        return rule.matches()
                && (Typos.isNew(rule.group(2), KIND_WORDS)
                        || CONDITION_NAME
                                .matcher(line)
                                .results()
                                .anyMatch(name -> Typos.isNew(name.group(1), CONDITION_WORDS)));
    }

    /** Reads a line without its comment, and checks it against the names that a file knows. */
    static FirewallRule parse(String line, FirewallFile names, boolean isInGroup) {
        FirewallRule rule = read(line);
        if (!rule.fault.isEmpty()) {
            return rule;
        }
        String fault =
                new RuleCheck(rule.kind, rule.action, rule.conditions, names, isInGroup).fault();
        return new FirewallRule(rule.isEnabled, rule.kind, rule.action, rule.conditions, fault);
    }

    /** Reads a line without its comment. The only faults are those of its syntax. */
    static FirewallRule read(String line) {
        Matcher rule = LINE.matcher(line);
        if (!rule.matches()) {
            return new FirewallRule(false, "", "", Map.of(), "a rule is a direction and an action");
        }
        Map<String, String> conditions = new HashMap<>();
        Matcher condition = CONDITION.matcher(rule.group(4));
        int end = 0;
        while (condition.find() && condition.start() == end) {
            end = condition.end();
            if (condition.group(3) == null) {
                conditions.put("log", condition.group(5));
            } else {
                String name = Optional.ofNullable(condition.group(1)).orElse(condition.group(2));
                conditions.put(name.equals("p") ? "proto" : name, condition.group(3));
            }
        }
        String kind = rule.group(2).toLowerCase(Locale.ROOT);
        String action = rule.group(3);
        String rest = rule.group(4).substring(end);
        String fault = rest.isEmpty() ? "" : "'" + rest + "' is no condition";
        return new FirewallRule(rule.group(1).isEmpty(), kind, action, conditions, fault);
    }

    /** The rule as Proxmox writes it; empty if Proxmox cannot read it. */
    Optional<String> canonical() {
        if (!fault.isEmpty() || !FirewallLevel.CLUSTER.kinds.contains(kind)) {
            return Optional.empty();
        }
        StringBuilder line = new StringBuilder(isEnabled ? "" : "|");
        int macroEnd = Math.max(0, action.indexOf('('));
        line.append(kind.toUpperCase(Locale.ROOT))
                .append(' ')
                .append(NetworkNames.macroName(action.substring(0, macroEnd)))
                .append(action.substring(macroEnd));
        for (String name : ORDER) {
            if (conditions.containsKey(name)) {
                line.append(name.equals("proto") ? " -p " : " -" + name + " ");
                line.append(conditions.get(name));
            }
        }
        return Optional.of(line.toString());
    }

    /** A member of a group, under the conditions of the rule that names the group. */
    FirewallRule with(Map<String, String> more) {
        Map<String, String> all = new HashMap<>(conditions);
        all.putAll(more);
        return new FirewallRule(isEnabled, kind, action, all, fault);
    }

    private static String setOf(String text) {
        return text.replaceFirst("^\\+((dc|guest|sdn)/)?", "");
    }

    boolean isInEffect() {
        return isEnabled && fault.isEmpty();
    }

    boolean isAccept() {
        return action.equals("ACCEPT");
    }

    /**
     * Whether the rule applies to a connection. A condition that depends on the machine is taken as
     * met by a rule that accepts, and as not met by one that drops.
     */
    boolean appliesTo(Connection connection, FirewallFile names) {
        boolean isMacro = action.endsWith(")"); // the ports of a known service, never of this one
        return !isMacro
                && kind.equalsIgnoreCase(connection.direction().name())
                && conditions.entrySet().stream()
                        .allMatch(one -> isMet(one.getKey(), one.getValue(), connection, names));
    }

    private boolean isMet(
            String condition, String value, Connection connection, FirewallFile names) {
        return switch (condition) {
            case "proto" -> value.equals("tcp") || value.equals("6");
            case "dport" -> hasPort(value, connection.port());
            case "source" -> includes(value, connection.from(), names);
            case "dest" -> includes(value, connection.to(), names);
            case "log" -> true;
            case "i", "sport" -> isAccept();
            default -> false;
        };
    }

    private boolean includes(String value, InetAddress address, FirewallFile names) {
        return value.startsWith("+")
                ? names.includesSet(setOf(value), address, isAccept())
                : Arrays.stream(value.split(","))
                        .map(item -> names.alias(item).or(() -> AddressRange.exact(item)))
                        .flatMap(Optional::stream)
                        .anyMatch(range -> range.contains(address));
    }

    private static boolean hasPort(String list, int port) {
        for (String item : list.split(",")) {
            if (item.matches("\\d{1,5}(:\\d{1,5})?")) {
                String[] ends = item.split(":");
                if (Integer.parseInt(ends[0]) <= port
                        && port <= Integer.parseInt(ends[ends.length - 1])) {
                    return true;
                }
            }
        }
        return false;
    }
}
