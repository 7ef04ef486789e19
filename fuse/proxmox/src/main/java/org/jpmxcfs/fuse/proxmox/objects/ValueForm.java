package org.jpmxcfs.fuse.proxmox.objects;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jpmxcfs.fuse.proxmox.OptionsFile;
import org.jpmxcfs.fuse.proxmox.SectionFile;

/** How the value of a setting consists of items. The items of a set are sorted. */
public enum ValueForm {
    /** One item. */
    TEXT("\n"),
    /** Items without an order, which Proxmox may shuffle at each save; between commas. */
    SET(","),
    /** A set between semicolons. */
    TAGS(";"),
    /** A set with a line for each item, such as the members of an IP set. */
    LINE_SET("\n"),
    /** A line for each item, in an order that matters, such as the rules of a firewall. */
    LINES("\n");

    private static final Set<String> SETS =
            Set.of(
                    "content",
                    "nodes",
                    "exitnodes",
                    "vmid",
                    "exclude",
                    "resources",
                    "users",
                    "vms",
                    "privileges");

    private static final Set<String> RECIPIENTS = Set.of("target", "mailto", "mailto-user");

    private static final Set<String> REPEATED =
            Set.of(
                    "map",
                    "match-calendar",
                    "match-field",
                    "match-severity",
                    "exclude-path",
                    "dhcp-range");

    private final String separator;

    ValueForm(String separator) {
        this.separator = separator;
    }

    public static ValueForm of(ObjectKind kind, String setting) {
        if (kind.isFirewall()) {
            return switch (setting) {
                case FirewallForm.RULES, FirewallForm.LINES -> LINES;
                case FirewallForm.MEMBERS -> LINE_SET;
                default -> TEXT;
            };
        }
        if (kind == ObjectKind.ACCESS) {
            return LINES;
        }
        if (setting.equals("tags") || setting.equals("registered-tags")) {
            return TAGS;
        }
        if (kind.isGuest()) {
            return setting.startsWith(OptionsFile.RAW_PREFIX) ? LINES : TEXT;
        }
        if (SETS.contains(setting)
                || (kind == ObjectKind.POOL && setting.matches("storage|network"))) {
            return SET;
        }
        if (kind == ObjectKind.NOTIFICATION && RECIPIENTS.contains(setting)) {
            return LINE_SET;
        }
        return REPEATED.contains(setting) ? LINES : TEXT;
    }

    /** Whether it has items whose order does not count. */
    public boolean isSet() {
        return this != TEXT && this != LINES;
    }

    /** Whether each item is a line of the file. */
    public boolean hasLines() {
        return this == LINES || this == LINE_SET;
    }

    public List<String> items(String value) {
        return switch (this) {
            case TEXT -> List.of(value);
            case SET, TAGS -> SectionFile.items(value);
            case LINES, LINE_SET -> List.of(value.split("\n", -1));
        };
    }

    /** The items of a value; none if it is absent. */
    public List<String> itemsOf(Optional<String> value) {
        return value.map(this::items).orElse(List.of());
    }

    /** The value that consists of these items. */
    public String join(List<String> items) {
        return String.join(separator, isSet() ? new TreeSet<>(items) : items);
    }
}
