package org.jpmxcfs.fuse.proxmox;

import static org.jpmxcfs.fuse.proxmox.Reference.IfGone.EMPTY_LIST;
import static org.jpmxcfs.fuse.proxmox.Reference.IfGone.KEEP;
import static org.jpmxcfs.fuse.proxmox.Reference.IfGone.REMOVE_PLACE;
import static org.jpmxcfs.fuse.proxmox.Reference.IfGone.REMOVE_SECTION;
import static org.jpmxcfs.fuse.proxmox.Reference.Target.GROUP;
import static org.jpmxcfs.fuse.proxmox.Reference.Target.GUEST;
import static org.jpmxcfs.fuse.proxmox.Reference.Target.MAPPING;
import static org.jpmxcfs.fuse.proxmox.Reference.Target.NODE;
import static org.jpmxcfs.fuse.proxmox.Reference.Target.POOL;
import static org.jpmxcfs.fuse.proxmox.Reference.Target.ROLE;
import static org.jpmxcfs.fuse.proxmox.Reference.Target.STORAGE;
import static org.jpmxcfs.fuse.proxmox.Reference.Target.USER;
import static org.jpmxcfs.fuse.proxmox.Reference.Target.VNET;
import static org.jpmxcfs.fuse.proxmox.Reference.Target.ZONE;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A place in a configuration file that names something else. {@link #TABLE} has all of them.
 *
 * @param file its path in the tree, or {@link #GUESTS}
 * @param place is found in a line, once for each list of names, which is its group {@code names}
 */
public record Reference(String file, Pattern place, Target target, IfGone ifGone) {
    /** Stands for the configurations of all guests. */
    static final String GUESTS = "nodes/*/*/*.conf";

    /** As few options as possible. A repeated group would take stack space for each. */
    private static final String OPTIONS = "(?s:.*?,)??";

    /** A disk or file on a storage: its group {@code volume} follows the name of the storage. */
    static final Pattern VOLUME =
            Pattern.compile(
                    "\\G(?:^(?:(?:ide|sata|scsi|virtio|efidisk|tpmstate|unused|mp)\\d+|rootfs|vmstate"
                            + "|hookscript|cicustom):\\s*|(?!^),)"
                            + OPTIONS
                            + "(?:[\\w-]+=)?"
                            + "(?<names>[A-Za-z][A-Za-z0-9._-]*):(?<volume>[^,\\s]+)");

    /** An id after {@code vzdump}. Only a possessive quantifier repeats it without stack space. */
    public static final String CRON_GUEST = "(?:\\s+\\d+(?!\\S))";

    private static final String DEVICE = "(?:hostpci|usb|virtiofs)\\d+:.*?\\b(?:mapping|dirid)=";

    /** The first option of a directory needs no key. */
    private static final String DIRECTORY =
            "virtiofs\\d+:\\s*" + OPTIONS + "(?<names>[^,=\\s]+)(?=,|\\s*$)";

    public enum Target {
        NODE("([^:]+)(?::\\d+)?"), // with a priority
        GUEST("(?:[a-z]+:)?(\\d+)(?:-\\d+)?"), // as vm:100 or 100-0
        STORAGE,
        POOL,
        USER,
        ROLE,
        MAPPING,
        /** A network card, by its MAC address. */
        CARD,
        /** A group of nodes for HA. */
        GROUP,
        ZONE,
        VNET;

        /** The form of an item in a list of names; the name is its group. */
        final Pattern item;

        Target(String item) {
            this.item = Pattern.compile(item);
        }

        Target() {
            this("(.*)");
        }
    }

    /** What happens to a place if all that it names is gone. */
    public enum IfGone {
        /** The section has no purpose; or without the place it would apply to everything. */
        REMOVE_SECTION,
        /** The rest of the section still applies. */
        REMOVE_PLACE,
        /** Proxmox understands an empty list as none. */
        EMPTY_LIST,
        /** Only an administrator knows a replacement. */
        KEEP
    }

    /** All places, those of HA first: it acts on them by itself. */
    static final List<Reference> TABLE =
            List.of(
                    id("ha/resources.cfg", GUEST),
                    property("ha/resources.cfg", "group", GROUP, REMOVE_PLACE),
                    property("ha/rules.cfg", "nodes", NODE, REMOVE_SECTION),
                    property("ha/rules.cfg", "resources", GUEST, REMOVE_SECTION),
                    property("ha/groups.cfg", "nodes", NODE, REMOVE_SECTION),
                    line("ha/fence.cfg", "connect\\s+\\S+\\s+node=(?<names>[\\w-]+)", NODE),
                    id("replication.cfg", GUEST),
                    property("replication.cfg", "target", NODE, REMOVE_SECTION),
                    property("replication.cfg", "source", NODE, REMOVE_PLACE),
                    property("jobs.cfg", "node", NODE, REMOVE_SECTION),
                    property("jobs.cfg", "vmid", GUEST, REMOVE_SECTION),
                    property("jobs.cfg", "exclude", GUEST, REMOVE_PLACE),
                    property("jobs.cfg", "pool", POOL, KEEP),
                    property("jobs.cfg", "storage", STORAGE, KEEP),
                    option("jobs.cfg", "fleecing", "storage", STORAGE, KEEP),
                    cron("--?node[ =](?<names>\\S+)", NODE, REMOVE_SECTION),
                    cron("vzdump(?<names>" + CRON_GUEST + "++)", GUEST, REMOVE_SECTION),
                    cron("--?exclude[ =](?<names>\\S+)", GUEST, REMOVE_PLACE),
                    cron("--?pool[ =](?<names>\\S+)", POOL, KEEP),
                    cron("--?storage[ =](?<names>\\S+)", STORAGE, KEEP),
                    property("storage.cfg", "nodes", NODE, REMOVE_SECTION),
                    line("storage.cfg", "\\s+base\\s+(?<names>[^:\\s]+):", STORAGE, KEEP),
                    property("sdn/zones.cfg", "nodes", NODE, REMOVE_SECTION),
                    property("sdn/zones.cfg", "exitnodes", NODE, REMOVE_PLACE),
                    property("sdn/zones.cfg", "exitnodes-primary", NODE, REMOVE_PLACE),
                    property("sdn/vnets.cfg", "zone", ZONE, REMOVE_SECTION),
                    property("sdn/subnets.cfg", "vnet", VNET, REMOVE_SECTION),
                    property("sdn/controllers.cfg", "node", NODE, REMOVE_SECTION),
                    line("sdn/fabrics.cfg", "\\w+_node:\\s*[^\\s_]+_(?<names>\\S+)", NODE),
                    option("sdn/fabrics.cfg", "peers", "node", NODE, REMOVE_PLACE),
                    id("priv/wg-keys.cfg", NODE),
                    option("mapping/pci.cfg", "map", "node", NODE, REMOVE_SECTION),
                    option("mapping/usb.cfg", "map", "node", NODE, REMOVE_SECTION),
                    option("mapping/directory.cfg", "map", "node", NODE, REMOVE_SECTION),
                    line(
                            "notifications.cfg",
                            "\\s+match-field\\s+exact:hostname=(?<names>\\S.*?)\\s*$",
                            NODE),
                    line(
                            "notifications.cfg",
                            "\\s+match-field\\s+regex:hostname=\\^(?<names>[\\w-]+)\\$\\s*$",
                            NODE),
                    line("user.cfg", "pool:[^:]*:[^:]*:(?<names>[^:]*)", GUEST, EMPTY_LIST),
                    line("user.cfg", "pool:(?:[^:]*:){3}(?<names>[^:]*)", STORAGE, EMPTY_LIST),
                    line("user.cfg", "acl:[^:]*:/nodes/(?<names>[^:/]+)", NODE),
                    line("user.cfg", "acl:[^:]*:/vms/(?<names>[^:/]+)", GUEST),
                    line("user.cfg", "acl:[^:]*:/storage/(?<names>[^:/]+)", STORAGE),
                    line("user.cfg", "acl:[^:]*:/pool/(?<names>[^:]+)", POOL, KEEP),
                    line("user.cfg", "acl:[^:]*:[^:]*:(?<names>[^:]+)", USER, KEEP),
                    line("user.cfg", "acl:(?:[^:]*:){3}(?<names>[^:]+)", ROLE, KEEP),
                    line("user.cfg", "group:[^:]*:(?<names>[^:]*)", USER, EMPTY_LIST),
                    line("priv/authorized_keys", "[^#].*\\sroot@(?<names>\\S+)\\s*$", NODE),
                    line("priv/known_hosts", "(?<names>[^#@|\\s]\\S*)\\s", NODE),
                    new Reference(GUESTS, VOLUME, STORAGE, KEEP),
                    line(GUESTS, DEVICE + "(?<names>[^,\\s]+)", MAPPING, KEEP),
                    line(GUESTS, DIRECTORY, MAPPING, KEEP));

    /** Services that keep the name of their node from their start on. */
    public static final List<String> SERVICES =
            List.of(
                    "pvedaemon.service",
                    "pveproxy.service", // makes the node's certificate
                    "spiceproxy.service",
                    "pvestatd.service",
                    "pvescheduler.service",
                    "pve-firewall.service",
                    "proxmox-firewall.service");

    /** Files whose sections are what others name. */
    public static final Map<String, Target> DEFINITIONS =
            Map.of(
                    "storage.cfg", STORAGE,
                    "ha/groups.cfg", GROUP,
                    "sdn/zones.cfg", ZONE,
                    "sdn/vnets.cfg", VNET,
                    "mapping/pci.cfg", MAPPING,
                    "mapping/usb.cfg", MAPPING,
                    "mapping/directory.cfg", MAPPING);

    Reference with(IfGone other) {
        return new Reference(file, place, target, other);
    }

    /** The id of a section is that of something else. */
    private static Reference id(String file, Target target) {
        return line(file, "[^\\s:]+:\\s*(?<names>\\S+)", target);
    }

    /** A property with a list of names. */
    private static Reference property(String file, String key, Target target, IfGone ifGone) {
        return line(file, "\\s+" + key + "\\s+(?<names>\\S.*?)\\s*$", target, ifGone);
    }

    /** A part of a property such as {@code map id=10de:1,node=pve1}. */
    private static Reference option(
            String file, String key, String part, Target target, IfGone ifGone) {
        String names = part + "=(?<names>[^,\\s]+).*$";
        return line(file, "\\s+" + key + "\\s+(?:\\S*,)?" + names, target, ifGone);
    }

    private static Reference line(String file, String form, Target target) {
        return line(file, form, target, REMOVE_SECTION);
    }

    private static Reference line(String file, String form, Target target, IfGone ifGone) {
        return new Reference(file, Pattern.compile("^" + form, Pattern.DOTALL), target, ifGone);
    }

    /** An option of the backup jobs of older versions. */
    private static Reference cron(String form, Target target, IfGone ifGone) {
        // Tried only where blanks begin, or a long run of them would be read again from each.
        Pattern place = Pattern.compile("(?<!\\s)\\s++" + form + "(?=\\s|$)");
        return new Reference("vzdump.cron", place, target, ifGone);
    }
}
