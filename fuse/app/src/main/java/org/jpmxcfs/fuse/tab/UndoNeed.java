package org.jpmxcfs.fuse.tab;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;

/**
 * A privilege without which Proxmox refuses an undo, so that the tab can say so beforehand. A need
 * is never stricter than Proxmox, which may ask for more, such as the right to use a bridge.
 *
 * @param setting of a guest, which may be left out of the undo; empty for other objects
 * @param orBelow whether the privilege may also be on any path below {@code path}
 * @param privileges one of them is enough
 */
public record UndoNeed(String setting, String path, boolean orBelow, List<String> privileges) {
    private static final String SYS_MODIFY = "Sys.Modify";
    private static final String USER_MODIFY = "User.Modify";
    private static final String GROUPS = "/access/groups";

    /**
     * The parts of a guest that have a privilege {@code VM.Config.PART}, and their settings. The
     * first match counts.
     */
    private record GuestRule(String settings, String parts) {}

    /** Other settings need one of the privileges that open the route of the configuration. */
    private static final List<GuestRule> OF_VM =
            List.of(
                    new GuestRule("cores|smp|sockets|vcpus|cpu(limit|units)?|numa\\d*", "CPU"),
                    new GuestRule("allow-ksm|balloon|memory|shares", "Memory"),
                    new GuestRule("net\\d+", "Network"),
                    new GuestRule("(ide|sata|scsi|virtio)\\d+", "Disk CDROM"),
                    new GuestRule(
                            "boot|bootdisk|vmstatestorage|(efidisk|tpmstate|virtiofs)\\d+", "Disk"),
                    new GuestRule(
                            "acpi|hotplug|kvm|machine|scsihw|tablet|vga|watchdog"
                                    + "|(audio|hostpci|rng|serial|smbios|usb)\\d+",
                            "HWType"),
                    new GuestRule("nameserver|searchdomain", "Cloudinit Network"),
                    new GuestRule("ci[a-z]+|ipconfig\\d+|sshkeys", "Cloudinit"),
                    new GuestRule(
                            "agent|autostart|bios|description|keyboard|localtime|migrate_(downtime|speed)"
                                    + "|name|onboot|ostype|protection|reboot|startdate|startup|tags|tdf",
                            "Options"),
                    new GuestRule(".*", "Options CPU Memory Disk CDROM Network HWType Cloudinit"));

    private static final List<GuestRule> OF_CONTAINER =
            List.of(
                    new GuestRule("cores|cpu(limit|units)", "CPU"),
                    new GuestRule("memory|swap", "Memory"),
                    new GuestRule("net\\d+|hostname|nameserver|searchdomain", "Network"),
                    new GuestRule("rootfs|mp\\d+", "Disk"),
                    new GuestRule("features", "Options CPU Memory Disk Network"),
                    new GuestRule(".*", "Options"));

    /** What it takes to set back one setting of a guest. */
    static UndoNeed ofGuest(ObjectKey guest, String setting) {
        List<GuestRule> rules = guest.kind() == ObjectKind.VM ? OF_VM : OF_CONTAINER;
        String parts =
                rules.stream()
                        .filter(rule -> setting.matches(rule.settings()))
                        .findFirst()
                        .orElse(rules.getLast())
                        .parts();
        return new UndoNeed(
                setting,
                "/vms/" + guest.name(),
                false,
                Stream.of(parts.split(" ", -1)).map("VM.Config."::concat).toList());
    }

    /** What it takes to edit another object; empty if the tab never does, or its owner may. */
    static Optional<UndoNeed> of(ObjectKey key, TabUser user) {
        String name = key.name();
        return switch (key.kind()) {
            case PERMISSION -> Optional.of(toGrantOn(name.split(" ", 2)[0]));
            case POOL -> on("/pool/" + name, "Pool.Allocate");
            case ROLE -> on("/access", SYS_MODIFY);
            case USER -> onOrBelow(GROUPS, USER_MODIFY);
            case TOKEN -> user.owns(name) ? Optional.empty() : onOrBelow(GROUPS, USER_MODIFY);
            case GROUP -> onOrBelow(GROUPS, USER_MODIFY, "Group.Allocate");
            case DATACENTER, NODE, CLUSTER_FIREWALL, JOB, MULTIPATH -> on("/", SYS_MODIFY);
            case NODE_FIREWALL -> on("/nodes/" + name, SYS_MODIFY);
            case GUEST_FIREWALL -> on("/vms/" + name, "VM.Config.Network");
            case HA_RESOURCE, HA_RULE -> on("/", "Sys.Console");
            case STORAGE -> on("/storage", "Datastore.Allocate");
            case ZONE -> on("/sdn/zones/" + name, "SDN.Allocate");
            case VNET, SUBNET, VNET_FIREWALL -> onOrBelow("/sdn", "SDN.Allocate");
            case PCI_MAPPING, USB_MAPPING, DIRECTORY_MAPPING ->
                    onOrBelow("/mapping", "Mapping.Modify");
            default -> Optional.empty();
        };
    }

    /** Who may create a guest, storage, pool or object of SDN may also grant some roles on it. */
    static UndoNeed toGrantOn(String path) {
        Stream<String> ofOwner =
                switch (path.replaceFirst("^/([a-z]+)/.+", "$1")) {
                    case "vms" -> Stream.of("VM.Allocate");
                    case "storage" -> Stream.of("Datastore.Allocate");
                    case "pool" -> Stream.of("Pool.Allocate");
                    case "sdn" -> Stream.of("SDN.Allocate");
                    default -> Stream.empty();
                };
        return new UndoNeed(
                "", path, false, Stream.concat(Stream.of("Permissions.Modify"), ofOwner).toList());
    }

    private static Optional<UndoNeed> on(String path, String privilege) {
        return Optional.of(new UndoNeed("", path, false, List.of(privilege)));
    }

    private static Optional<UndoNeed> onOrBelow(String path, String... privileges) {
        return Optional.of(new UndoNeed("", path, true, List.of(privileges)));
    }
}
