package org.jpmxcfs.fuse.proxmox.settings;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The kinds of objects. Their labels are shown to people, stored, and part of JSON. */
public enum ObjectKind {
    VM("vm"),
    CONTAINER("ct"),
    GUEST_FIREWALL("guest-firewall"),
    NODE_FIREWALL("node-firewall"),
    VNET_FIREWALL("vnet-firewall"),
    CLUSTER_FIREWALL("firewall"),
    DATACENTER("datacenter"),
    NODE("node"),
    USER("user", "", "user", "root@pam"),
    TOKEN("token"),
    GROUP("group"),
    POOL("pool"),
    ROLE("role"),
    /** Named {@code PATH USER}; has a setting for each role that the user has on the path. */
    PERMISSION("permission"),
    /** The lines of unknown types in {@code user.cfg}, with a setting for each type. */
    ACCESS("access"),
    STORAGE("storage", "storage.cfg", "storage", "local"),
    MULTIPATH("multipath", "multipath.cfg"),
    JOB("job", "jobs.cfg"),
    REPLICATION("replication", "replication.cfg"),
    HA_RESOURCE("ha", "ha/resources.cfg"),
    HA_GROUP("ha-group", "ha/groups.cfg", "group"),
    HA_RULE("ha-rule", "ha/rules.cfg"),
    ZONE("zone", "sdn/zones.cfg", "zone"),
    VNET("vnet", "sdn/vnets.cfg", "vnet"),
    SUBNET("subnet", "sdn/subnets.cfg"),
    SDN_CONTROLLER("sdn-controller", "sdn/controllers.cfg", "controller"),
    IPAM("ipam", "sdn/ipams.cfg", "ipam", "pve"),
    SDN_DNS("sdn-dns", "sdn/dns.cfg", "dns-server"),
    FABRIC("fabric", "sdn/fabrics.cfg", "fabric"),
    REALM("realm", "domains.cfg", "", "pam", "pve"),
    NOTIFICATION("notification", "notifications.cfg"),
    METRIC_SERVER("metric-server", "status.cfg"),
    PCI_MAPPING("pci-mapping", "mapping/pci.cfg", "mapping"),
    USB_MAPPING("usb-mapping", "mapping/usb.cfg", "mapping"),
    DIRECTORY_MAPPING("dir-mapping", "mapping/directory.cfg", "mapping"),
    CPU_MODEL("cpu-model", "virtual-guest/cpu-models.conf", "cpu-model"),
    /** A token of this program's HTTP API. */
    WEB_TOKEN("web-token"),
    /** The invitation of a node to a Raft cluster. */
    INVITATION("invitation"),
    /** A section of an unknown file, named {@code PATH ID}. */
    SECTION("section"),
    /** A file that has no objects. Its name is its path. */
    FILE("file");

    private final String label;
    private final String sectionFile; // the file with a section for each; empty if there is none
    private final String target; // by which references name it; empty if none does
    private final String builtIn; // the ids that exist without a definition, with blanks

    ObjectKind(String label) {
        this(label, "");
    }

    ObjectKind(String label, String sectionFile) {
        this(label, sectionFile, "");
    }

    ObjectKind(String label, String sectionFile, String target, String... builtIn) {
        this.label = label;
        this.sectionFile = sectionFile;
        this.target = target;
        this.builtIn = String.join(" ", builtIn);
    }

    public String label() {
        return label;
    }

    /** The file that has a section for each object of this kind, if there is one. */
    public Optional<String> sectionFile() {
        return Optional.of(sectionFile).filter(path -> !path.isEmpty());
    }

    /** The word behind the arrow of the rows in {@link SettingTable} that name such an object. */
    public Optional<String> target() {
        return Optional.of(target).filter(word -> !word.isEmpty());
    }

    /** The ids of the objects that Proxmox has without a definition. */
    public List<String> builtIn() {
        return builtIn.isEmpty() ? List.of() : List.of(builtIn.split(" ", -1));
    }

    /** Whether each object of this kind is a section of a file. */
    public boolean isSection() {
        return this == SECTION || !sectionFile.isEmpty();
    }

    /** Whether its objects are lines of {@code user.cfg}. */
    public boolean isInUserFile() {
        return switch (this) {
            case USER, TOKEN, GROUP, POOL, ROLE, PERMISSION, ACCESS -> true;
            default -> false;
        };
    }

    /** Whether this program issues its objects as a means of access. */
    public boolean isCredential() {
        return this == WEB_TOKEN || this == INVITATION;
    }

    public boolean isGuest() {
        return this == VM || this == CONTAINER;
    }

    /** Whether it stands for what only a newer Proxmox knows. */
    public boolean isUnknown() {
        return this == ACCESS || this == SECTION;
    }

    public boolean isFirewall() {
        return this == GUEST_FIREWALL
                || this == NODE_FIREWALL
                || this == VNET_FIREWALL
                || this == CLUSTER_FIREWALL;
    }

    public static Optional<ObjectKind> ofLabel(String label) {
        return Stream.of(values()).filter(kind -> kind.label.equals(label)).findFirst();
    }

    /** The paths of the files that have a section for each object. */
    public static List<String> sectionFiles() {
        return Stream.of(values())
                .map(kind -> kind.sectionFile)
                .filter(path -> !path.isEmpty())
                .toList();
    }

    public static Optional<ObjectKind> ofSectionFile(String path) {
        return Stream.of(values())
                .filter(kind -> !path.isEmpty() && kind.sectionFile.equals(path))
                .findFirst();
    }
}
