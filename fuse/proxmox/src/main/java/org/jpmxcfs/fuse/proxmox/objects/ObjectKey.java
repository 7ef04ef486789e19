package org.jpmxcfs.fuse.proxmox.objects;

import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.proxmox.FirewallLine;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;

/**
 * Names an object, or one section of it.
 *
 * @param name the id of a guest, storage or user; empty for the datacenter and its firewall
 * @param section empty for the object itself. A guest also has {@link #PENDING}, {@code
 *     special:NAME} and {@code snapshot NAME}. A firewall has only sections: {@code options},
 *     {@code rules}, {@code aliases}, {@code ipset NAME} and {@code group NAME}. An unknown section
 *     has the text of its header.
 */
public record ObjectKey(ObjectKind kind, String name, String section) {
    /** The section with the changes that wait for a restart of the guest. */
    public static final String PENDING = "pending";

    /** Begins the name of the section of a snapshot. */
    public static final String SNAPSHOT = "snapshot ";

    private static final Set<String> SPECIAL = Set.of("special:cloudinit", "special:fleecing");
    private static final Pattern OF_GUEST =
            Pattern.compile("(?:/vms/)?([1-9]\\d{0,9})(?:-\\d+| \\S+)?");

    public ObjectKey(ObjectKind kind, String name) {
        this(kind, name, "");
    }

    public ObjectKey withSection(String other) {
        return new ObjectKey(kind, name, other);
    }

    /** Whether it exists before Proxmox first writes it to its file. */
    public boolean isBuiltIn() {
        return section.isEmpty() && kind.builtIn().contains(name);
    }

    public boolean isSnapshot() {
        return section.startsWith(SNAPSHOT);
    }

    /** Whether it is a section of a kind that only a newer Proxmox has. */
    public boolean isUnknownSection() {
        if (kind.isGuest()) {
            return section.contains(":") && !SPECIAL.contains(section);
        }
        return !section.isEmpty() && !(kind.isFirewall() && FirewallLine.isKnown(section));
    }

    /**
     * Whether nobody creates or removes it: it is there exactly while it has a setting. Such are
     * the datacenter, a permission, and the pending changes of a guest.
     */
    public boolean isImplicit() {
        if (isUnknownSection()) {
            return false;
        }
        if (kind.isGuest()) {
            return !section.isEmpty() && !isSnapshot();
        }
        if (kind.isFirewall()) {
            return !section.contains(" "); // IP sets and groups have names
        }
        return kind == ObjectKind.DATACENTER
                || kind == ObjectKind.NODE
                || kind == ObjectKind.ACCESS
                || kind == ObjectKind.PERMISSION;
    }

    /** The id of the guest that it is or belongs to, as its firewall and its HA entry do. */
    public OptionalLong guest() {
        return switch (kind) {
            case VM, CONTAINER, GUEST_FIREWALL, HA_RESOURCE, REPLICATION, PERMISSION -> {
                Matcher id = OF_GUEST.matcher(name);
                yield id.matches()
                        ? OptionalLong.of(Long.parseLong(id.group(1)))
                        : OptionalLong.empty();
            }
            default -> OptionalLong.empty();
        };
    }

    /**
     * A setting as the subject of a sentence, such as {@code memory of vm 103}. The list of a
     * firewall's section is {@code a rule of firewall}.
     */
    public String describe(String setting) {
        if (kind.isFirewall() && ValueForm.of(kind, setting).hasLines()) {
            ObjectKey owner = section.equals(setting) ? withSection("") : this;
            return "a %s of %s".formatted(setting.substring(0, setting.length() - 1), owner);
        }
        return setting + " of " + this;
    }

    /** Such as {@code storage nas} or {@code vm 103 snapshot before-upgrade}. */
    @Override
    public String toString() {
        return kind.label()
                + (name.isEmpty() ? "" : " " + name)
                + (section.isEmpty() ? "" : " " + section);
    }
}
