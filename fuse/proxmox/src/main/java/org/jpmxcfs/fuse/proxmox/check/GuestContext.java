package org.jpmxcfs.fuse.proxmox.check;

import static org.jpmxcfs.fuse.proxmox.check.ConfigFiles.STORAGES;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.PropertyString;
import org.jpmxcfs.fuse.proxmox.SectionFile;
import org.jpmxcfs.fuse.proxmox.SectionFile.Section;
import org.jpmxcfs.fuse.proxmox.StorageTypes;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.corosync.conf.CorosyncException;

/**
 * All that the files of the cluster say about the faults in the content of a guest. Those faults
 * are a function of this and of the {@link GuestFacts}.
 *
 * @param mappings for each file of mappings, the nodes of each mapping
 * @param movable the ids of the guests that HA may move to another node
 * @param replicated the ids of the guests with an enabled replication job
 */
record GuestContext(
        Map<String, Storage> storages,
        Map<String, Map<String, Set<String>>> mappings,
        Set<String> cpuModels,
        List<Member> witnesses,
        Set<String> movable,
        Set<String> replicated) {
    static final String PCI_MAPPINGS = "mapping/pci.cfg";
    static final String USB_MAPPINGS = "mapping/usb.cfg";

    private static final String DIRECTORY_MAPPINGS = "mapping/directory.cfg";
    private static final String CPU_MODELS = "virtual-guest/cpu-models.conf";
    private static final String RESOURCES = "ha/resources.cfg";
    private static final String GROUPS = "ha/groups.cfg";
    private static final String RULES = "ha/rules.cfg";
    private static final String REPLICATION = "replication.cfg";

    /** The files that it is read from. */
    static final List<String> FILES =
            List.of(
                    STORAGES,
                    PCI_MAPPINGS,
                    USB_MAPPINGS,
                    DIRECTORY_MAPPINGS,
                    CPU_MODELS,
                    RESOURCES,
                    GROUPS,
                    RULES,
                    REPLICATION,
                    CorosyncConf.PATH);

    /**
     * A storage.
     *
     * @param nodes those that it is restricted to, if it is
     * @param content those of the checked content types that it may hold
     */
    record Storage(
            boolean isShared,
            boolean canReplicate,
            Optional<Set<String>> nodes,
            Set<String> content) {
        static Storage of(Section section) {
            return new Storage(
                    StorageTypes.isShared(section),
                    List.of("zfspool", "btrfs").contains(section.type()),
                    section.property("nodes").map(SectionFile::items).map(Set::copyOf),
                    Stream.of("vm-vol", "ct-vol", "backup")
                            .filter(type -> StorageTypes.mayHold(section, type))
                            .collect(Collectors.toSet()));
        }

        boolean isFor(String kind) {
            return content.contains(kind);
        }

        boolean isOn(String node) {
            return nodes.map(names -> names.contains(node)).orElse(true);
        }
    }

    static GuestContext of(ConfigFiles files) {
        Map<String, Storage> storages = new HashMap<>();
        files.sections(STORAGES)
                .forEach(storage -> storages.put(storage.id(), Storage.of(storage)));
        Map<String, Map<String, Set<String>>> mappings = new HashMap<>();
        for (String path : List.of(PCI_MAPPINGS, USB_MAPPINGS, DIRECTORY_MAPPINGS)) {
            Map<String, Set<String>> nodes = new HashMap<>();
            files.sections(path).forEach(mapping -> nodes.put(mapping.id(), nodesOf(mapping)));
            mappings.put(path, nodes);
        }
        Set<String> replicated =
                files.sections(REPLICATION).stream()
                        .filter(job -> !StorageTypes.isSet(job, "disable"))
                        .map(job -> job.id().split("-", 2)[0])
                        .collect(Collectors.toSet());
        Set<String> cpuModels =
                files.sections(CPU_MODELS).stream().map(Section::id).collect(Collectors.toSet());
        // With fewer than two nodes, HA only restarts guests.
        Set<String> movable = files.members().size() < 2 ? Set.of() : movable(files);
        return new GuestContext(
                storages, mappings, cpuModels, witnesses(files), movable, replicated);
    }

    /** Whether the same content of a guest can have other faults in another context. */
    boolean differsFor(String guest, GuestContext other) {
        return movable.contains(guest) != other.movable.contains(guest)
                || replicated.contains(guest) != other.replicated.contains(guest);
    }

    /** Whether that can be so for any guest. */
    boolean differsForAll(GuestContext other) {
        return !storages.equals(other.storages)
                || !mappings.equals(other.mappings)
                || !cpuModels.equals(other.cpuModels)
                || !witnesses.equals(other.witnesses);
    }

    private static Set<String> nodesOf(Section mapping) {
        return mapping.values("map").stream()
                .map(place -> PropertyString.options(place).getOrDefault("node", ""))
                .collect(Collectors.toSet());
    }

    /** The guests that HA manages, and that no group or rule confines to one node. */
    private static Set<String> movable(ConfigFiles files) {
        Set<String> groupsOfOne =
                files.sections(GROUPS).stream()
                        .filter(group ->
                                StorageTypes.isSet(group, "restricted") && hasOneNode(group, files))
                        .map(Section::id)
                        .collect(Collectors.toSet());
        Set<String> confined = new HashSet<>(); // such as vm:100
        for (Section rule : files.sections(RULES)) {
            if (StorageTypes.isSet(rule, "strict")
                    && !StorageTypes.isSet(rule, "disable")
                    && hasOneNode(rule, files)) {
                confined.addAll(SectionFile.items(rule.property("resources").orElse("")));
            }
        }
        return files.sections(RESOURCES).stream()
                .filter(resource -> !resource.has("state", "ignored"))
                .filter(resource -> !groupsOfOne.contains(resource.property("group").orElse("")))
                .filter(resource -> !confined.contains(resource.type() + ":" + resource.id()))
                .map(Section::id)
                .collect(Collectors.toSet());
    }

    /** Whether a group or rule leaves one node. A negative rule lists the nodes to avoid. */
    private static boolean hasOneNode(Section section, ConfigFiles files) {
        List<String> nodes = SectionFile.items(section.property("nodes").orElse(""));
        return section.has("affinity", "negative")
                ? files.members().stream().filter(node -> !nodes.contains(node)).count() == 1
                : nodes.size() == 1;
    }

    private static List<Member> witnesses(ConfigFiles files) {
        Optional<byte[]> conf = files.content(CorosyncConf.PATH);
        try {
            List<Member> members =
                    conf.isEmpty() ? List.of() : CorosyncConf.parse(conf.get()).members();
            return members.stream().filter(it -> it.kind() == Member.Kind.WITNESS).toList();
        } catch (CorosyncException none) {
            return List.of(); // the cluster uses Corosync, or the file is damaged
        }
    }
}
