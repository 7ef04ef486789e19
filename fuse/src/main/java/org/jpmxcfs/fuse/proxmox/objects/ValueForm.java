package org.jpmxcfs.fuse.proxmox.objects;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jpmxcfs.fuse.proxmox.SectionFile;

/** How the value of a setting consists of items. */
public enum ValueForm {
    /** One item. */
    TEXT,
    /** Items without an order, which Proxmox may shuffle at each save. Sorted, between commas. */
    SET,
    /** A line for each item, in an order that matters, such as the rules of a firewall. */
    LINES;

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

    private static final Set<String> REPEATED =
            Set.of("map", "match-field", "match-severity", "exclude-path", "dhcp-range");

    public static ValueForm of(ObjectKind kind, String setting) {
        if (kind.isFirewall()) {
            return setting.equals(FirewallForm.RULES) || setting.equals(FirewallForm.MEMBERS)
                    ? LINES
                    : TEXT;
        }
        if (kind.isGuest()) {
            return setting.startsWith("lxc.") ? LINES : TEXT;
        }
        if (SETS.contains(setting) || (kind == ObjectKind.POOL && setting.equals("storage"))) {
            return SET;
        }
        return REPEATED.contains(setting) ? LINES : TEXT;
    }

    public List<String> items(String value) {
        return switch (this) {
            case TEXT -> List.of(value);
            case SET -> SectionFile.items(value);
            case LINES -> List.of(value.split("\n", -1));
        };
    }

    /** The value that consists of these items. */
    public String join(List<String> items) {
        return this == SET ? String.join(",", new TreeSet<>(items)) : String.join("\n", items);
    }

    /** The one spelling of a value. */
    String normalized(String value) {
        return this == SET ? join(items(value)) : value;
    }
}
