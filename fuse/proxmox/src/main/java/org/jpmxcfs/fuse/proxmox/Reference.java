package org.jpmxcfs.fuse.proxmox;

import static org.jpmxcfs.fuse.proxmox.Reference.IfGone.EMPTY_LIST;
import static org.jpmxcfs.fuse.proxmox.Reference.IfGone.KEEP;
import static org.jpmxcfs.fuse.proxmox.Reference.IfGone.REMOVE_PLACE;
import static org.jpmxcfs.fuse.proxmox.Reference.IfGone.REMOVE_SECTION;
import static org.jpmxcfs.fuse.proxmox.Reference.Target.CONTROLLER;
import static org.jpmxcfs.fuse.proxmox.Reference.Target.CPU_MODEL;
import static org.jpmxcfs.fuse.proxmox.Reference.Target.DNS_SERVER;
import static org.jpmxcfs.fuse.proxmox.Reference.Target.GROUP;
import static org.jpmxcfs.fuse.proxmox.Reference.Target.GUEST;
import static org.jpmxcfs.fuse.proxmox.Reference.Target.IPAM;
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
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A place in a configuration file that names something else. {@link #TABLE} has all of them.
 *
 * @param file its path in the tree, or {@link #GUESTS}
 * @param places finds the lists of names in a field of a line, as the file's reader has split it
 */
public record Reference(
        String file, Function<Field, Stream<Field>> places, Target target, IfGone ifGone) {
    /** Stands for the configurations of all guests. */
    static final String GUESTS = "nodes/*/*/*.conf";

    /** Begins the name of the field with the id of a section. Its type follows. */
    static final String HEADER = "header ";

    /** The name of the only field of a line in a file that has no reader of its own. */
    static final String LINE = "";

    public enum Target {
        NODE("([^:]+)(?::\\d+)?"), // with a priority
        GUEST("(?:vm:|ct:)?(\\d+)(?:-\\d+)?"), // as vm:100 or 100-0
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
        VNET,
        CONTROLLER,
        IPAM,
        DNS_SERVER,
        CPU_MODEL;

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
                    part(
                            "ha/resources.cfg",
                            name -> name.matches(HEADER + "(vm|ct)"),
                            "(.+)",
                            GUEST,
                            REMOVE_SECTION),
                    property("ha/resources.cfg", "group", GROUP, REMOVE_PLACE),
                    property("ha/rules.cfg", "nodes", NODE, REMOVE_SECTION),
                    property("ha/rules.cfg", "resources", GUEST, REMOVE_SECTION),
                    property("ha/groups.cfg", "nodes", NODE, REMOVE_SECTION),
                    line("ha/fence.cfg", "connect\\s+\\S+\\s+node=([\\w-]+)"),
                    part(
                            "replication.cfg",
                            name -> name.matches(HEADER + "local"),
                            "(.+)",
                            GUEST,
                            REMOVE_SECTION),
                    property("replication.cfg", "target", NODE, REMOVE_SECTION),
                    property("replication.cfg", "source", NODE, REMOVE_PLACE),
                    property("jobs.cfg", "node", NODE, REMOVE_SECTION),
                    property("jobs.cfg", "vmid", GUEST, REMOVE_SECTION),
                    property("jobs.cfg", "exclude", GUEST, REMOVE_PLACE),
                    property("jobs.cfg", "pool", POOL, KEEP),
                    property("jobs.cfg", "storage", STORAGE, KEEP),
                    option("jobs.cfg", "fleecing", "storage", STORAGE, KEEP),
                    property(CronJob.PATH, "node", NODE, REMOVE_SECTION),
                    property(CronJob.PATH, "vmid", GUEST, REMOVE_SECTION),
                    property(CronJob.PATH, "exclude", GUEST, REMOVE_PLACE),
                    property(CronJob.PATH, "pool", POOL, KEEP),
                    property(CronJob.PATH, "storage", STORAGE, KEEP),
                    property("storage.cfg", "nodes", NODE, REMOVE_SECTION),
                    part("storage.cfg", "base"::equals, "([^:\\s]+):", STORAGE, KEEP),
                    property("sdn/zones.cfg", "nodes", NODE, REMOVE_SECTION),
                    property("sdn/zones.cfg", "exitnodes", NODE, REMOVE_PLACE),
                    property("sdn/zones.cfg", "exitnodes-primary", NODE, REMOVE_PLACE),
                    property("sdn/zones.cfg", "controller", CONTROLLER, KEEP),
                    property("sdn/zones.cfg", "ipam", IPAM, KEEP),
                    property("sdn/zones.cfg", "dns", DNS_SERVER, KEEP),
                    property("sdn/zones.cfg", "reversedns", DNS_SERVER, KEEP),
                    property("sdn/vnets.cfg", "zone", ZONE, REMOVE_SECTION),
                    property("sdn/subnets.cfg", "vnet", VNET, REMOVE_SECTION),
                    property("sdn/controllers.cfg", "node", NODE, REMOVE_SECTION),
                    part(
                            "sdn/fabrics.cfg",
                            name -> name.startsWith(HEADER) && name.endsWith("_node"),
                            "[^_]+_(.+)",
                            NODE,
                            REMOVE_SECTION),
                    option("sdn/fabrics.cfg", "peers", "node", NODE, REMOVE_PLACE),
                    id("priv/wg-keys.cfg", NODE),
                    option("mapping/pci.cfg", "map", "node", NODE, REMOVE_SECTION),
                    option("mapping/usb.cfg", "map", "node", NODE, REMOVE_SECTION),
                    option("mapping/directory.cfg", "map", "node", NODE, REMOVE_SECTION),
                    matcher("exact:hostname=(\\S.*)"),
                    matcher("regex:hostname=\\^([\\w-]+)\\$$"),
                    property(UserFile.PATH, "pool vms", GUEST, EMPTY_LIST),
                    property(UserFile.PATH, "pool storage", STORAGE, EMPTY_LIST),
                    aclPath("/nodes/([^/]+)", NODE, REMOVE_SECTION),
                    aclPath("/vms/([^/]+)", GUEST, REMOVE_SECTION),
                    aclPath("/storage/([^/]+)", STORAGE, REMOVE_SECTION),
                    aclPath("/pool/(.+)", POOL, KEEP),
                    property(UserFile.PATH, "acl users", USER, KEEP),
                    property(UserFile.PATH, "acl roles", ROLE, KEEP),
                    property(UserFile.PATH, "group users", USER, EMPTY_LIST),
                    line("priv/authorized_keys", "[^#].*\\sroot@(\\S+)\\s*$"),
                    line("priv/known_hosts", "([^#@|\\s]\\S*)\\s"),
                    part(
                            GUESTS,
                            "cpu"::equals,
                            "(?:.*,)?(?:cputype=)?custom-([^,]+)",
                            CPU_MODEL,
                            KEEP),
                    new Reference(GUESTS, Reference::storagesIn, STORAGE, KEEP),
                    new Reference(GUESTS, Reference::mappingsIn, MAPPING, KEEP));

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
            Map.ofEntries(
                    Map.entry("storage.cfg", STORAGE),
                    Map.entry("ha/groups.cfg", GROUP),
                    Map.entry("sdn/zones.cfg", ZONE),
                    Map.entry("sdn/vnets.cfg", VNET),
                    Map.entry("sdn/controllers.cfg", CONTROLLER),
                    Map.entry("sdn/ipams.cfg", IPAM),
                    Map.entry("sdn/dns.cfg", DNS_SERVER),
                    Map.entry("virtual-guest/cpu-models.conf", CPU_MODEL),
                    Map.entry("mapping/pci.cfg", MAPPING),
                    Map.entry("mapping/usb.cfg", MAPPING),
                    Map.entry("mapping/directory.cfg", MAPPING));

    Reference with(IfGone other) {
        return new Reference(file, places, target, other);
    }

    /** The lists of names in some fields. */
    Stream<Field> placesIn(List<Field> fields) {
        return fields.stream().flatMap(places);
    }

    /** The id of a section is that of something else. */
    private static Reference id(String file, Target target) {
        return part(file, name -> name.startsWith(HEADER), "(.+)", target, REMOVE_SECTION);
    }

    /** A field that is a list of names. */
    private static Reference property(String file, String key, Target target, IfGone ifGone) {
        return new Reference(file, field -> named(key, Stream.of(field)), target, ifGone);
    }

    /** An option of a property such as {@code map id=10de:1,node=pve1}. */
    private static Reference option(
            String file, String key, String option, Target target, IfGone ifGone) {
        return new Reference(
                file,
                field ->
                        named(key, Stream.of(field))
                                .flatMap(it -> named(option, it.options().stream())),
                target,
                ifGone);
    }

    private static Stream<Field> named(String name, Stream<Field> fields) {
        return fields.filter(field -> field.name().equals(name));
    }

    private static Reference aclPath(String form, Target target, IfGone ifGone) {
        return part(UserFile.PATH, "acl path"::equals, form, target, ifGone);
    }

    private static Reference matcher(String form) {
        return part("notifications.cfg", "match-field"::equals, form, NODE, REMOVE_SECTION);
    }

    private static Reference line(String file, String form) {
        return part(file, LINE::equals, form, NODE, REMOVE_SECTION);
    }

    /** The first group of a pattern that the value of a field begins with. */
    private static Reference part(
            String file, Predicate<String> isField, String form, Target target, IfGone ifGone) {
        Pattern pattern = Pattern.compile(form, Pattern.DOTALL);
        Function<Field, Stream<Field>> places =
                field -> {
                    if (!isField.test(field.name())) {
                        return Stream.empty();
                    }
                    Matcher names = pattern.matcher(field.value());
                    return names.lookingAt()
                            ? Stream.of(field.part(names.start(1), names.end(1)))
                            : Stream.empty();
                };
        return new Reference(file, places, target, ifGone);
    }

    private static Stream<Field> storagesIn(Field setting) {
        return Disk.volumesIn(setting).map(id -> id.part(0, Disk.storageOf(id.value()).length()));
    }

    private static Stream<Field> mappingsIn(Field setting) {
        return Device.of(setting.name()).stream()
                .flatMap(
                        device ->
                                switch (device) {
                                    case HOSTPCI, USB ->
                                            named("mapping", setting.options().stream());
                                    case VIRTIOFS ->
                                            setting.options().stream()
                                                    .filter(it -> device.isDefaultKey(it.name()));
                                    default -> Stream.empty();
                                });
    }
}
