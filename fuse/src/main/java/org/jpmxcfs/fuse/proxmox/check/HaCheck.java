package org.jpmxcfs.fuse.proxmox.check;

import static org.jpmxcfs.fuse.proxmox.check.ConfigFiles.STORAGES;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.data.files.Printable;
import org.jpmxcfs.fuse.proxmox.GuestDefinition;
import org.jpmxcfs.fuse.proxmox.SectionFile;
import org.jpmxcfs.fuse.proxmox.SectionFile.Section;
import org.jpmxcfs.fuse.proxmox.StorageTypes;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/** Finds guests under HA that would not start on another node. */
final class HaCheck {
    private static final String RESOURCES = "ha/resources.cfg";
    private static final String GROUPS = "ha/groups.cfg";
    private static final String RULES = "ha/rules.cfg";
    private static final String REPLICATION = "replication.cfg";
    private static final Map<String, String> MAPPINGS =
            Map.of("hostpci", "mapping/pci.cfg", "usb", "mapping/usb.cfg");
    private static final Predicate<String> SOURCES =
            ConfigFiles.oneOf(RESOURCES, GROUPS, RULES, REPLICATION, STORAGES, CorosyncConf.PATH)
                    .or(MAPPINGS::containsValue);

    private static final Pattern SETTING = Pattern.compile("(([a-z]+)\\d*):\\s*(.*?)\\s*");
    private static final Pattern MAPPING = Pattern.compile("(?:^|,)mapping=([^,]+)");
    private static final Pattern PATH = Pattern.compile("(?:^|(?:^|,)(?:file|volume|path)=)/");
    private static final Pattern NOT_REPLICATED = Pattern.compile("replicate=(0|no|off|false)");

    private final ConfigFiles files;
    private final Map<String, Section> storages = new HashMap<>();
    private final List<Section> rules;
    private final List<Section> jobs;
    private final List<ConfigFault> faults = new ArrayList<>();

    private HaCheck(ConfigFiles files) {
        this.files = files;
        files.sections(STORAGES).forEach(storage -> storages.put(storage.id(), storage));
        rules = files.sections(RULES);
        jobs = files.sections(REPLICATION);
    }

    static List<ConfigFault> of(ConfigFiles files) {
        if (files.members().size() < 2) {
            return List.of(); // HA only restarts guests there
        }
        HaCheck check = new HaCheck(files);
        Map<String, Section> resources = new HashMap<>();
        files.sections(RESOURCES).forEach(resource -> resources.put(resource.id(), resource));
        files.guests()
                .forEach(
                        (guest, config) -> {
                            Section resource = resources.get(Long.toString(guest.id()));
                            if (resource != null && check.mayMove(resource)) {
                                config.withoutSections()
                                        .text()
                                        .lines()
                                        .forEach(line -> check.check(guest, line));
                            }
                        });
        return check.faults;
    }

    /** Whether HA manages a guest, and no group or rule confines it to one node. */
    private boolean mayMove(Section resource) {
        boolean isInGroupOfOne =
                resource.property("group")
                        .flatMap(SectionFile.of(files.content(GROUPS))::find)
                        .filter(group -> StorageTypes.isSet(group, "restricted"))
                        .filter(HaCheck::hasOneNode)
                        .isPresent();
        boolean hasRuleOfOne =
                rules.stream()
                        .filter(rule -> StorageTypes.isSet(rule, "strict"))
                        .filter(rule -> !StorageTypes.isSet(rule, "disable"))
                        .filter(
                                rule ->
                                        rule.allows(
                                                "resources", resource.type() + ":" + resource.id()))
                        .anyMatch(HaCheck::hasOneNode);
        return !resource.has("state", "ignored") && !isInGroupOfOne && !hasRuleOfOne;
    }

    private static boolean hasOneNode(Section section) {
        return SectionFile.items(section.property("nodes").orElse("")).size() == 1;
    }

    private void check(GuestPath guest, String line) {
        Matcher setting = SETTING.matcher(line);
        if (!setting.matches()) {
            return;
        }
        String key = setting.group(1);
        String value = setting.group(3);
        switch (setting.group(2)) {
            case "hostpci", "usb" -> checkDevice(guest, key, value, MAPPINGS.get(setting.group(2)));
            case "serial", "parallel" -> {
                if (value.startsWith("/")) {
                    add(FindingCode.HA_LOCAL_DEVICE, guest, key, "is a port of its node");
                }
            }
            case "ide", "sata", "scsi", "virtio", "efidisk", "tpmstate", "rootfs", "mp" -> {
                if (!value.contains("media=cdrom") && !value.contains("shared=1")) {
                    checkDisk(guest, key, value, new GuestDefinition(line));
                }
            }
            default -> {} // other settings move with the guest
        }
    }

    private void checkDevice(GuestPath guest, String key, String value, String mappings) {
        Matcher name = MAPPING.matcher(value);
        if (!name.find()) {
            if (!value.matches("(?i)(.*host=)?spice(,.*)?")) {
                add(FindingCode.HA_LOCAL_DEVICE, guest, key, "is passed through without a mapping");
            }
            return;
        }
        String own = "node=" + guest.node();
        Optional<Section> mapping = SectionFile.of(files.content(mappings)).find(name.group(1));
        if (mapping.isPresent()
                && mapping.get().values("map").stream()
                        .allMatch(place -> SectionFile.items(place).contains(own))) {
            add(FindingCode.HA_LOCAL_DEVICE, guest, key, "has a mapping for no other node");
        }
    }

    private void checkDisk(GuestPath guest, String key, String value, GuestDefinition disk) {
        if (PATH.matcher(value).find()) {
            add(FindingCode.HA_LOCAL_DISK, guest, key, "is a path of its node, without shared=1");
        }
        for (String id : disk.storages()) {
            Section storage = storages.get(id);
            boolean isLocal =
                    storage == null ? id.equals("local") : !StorageTypes.isShared(storage);
            if (isLocal && !isReplicated(guest, value, storage)) {
                String text = "is on the local storage %s, and is not replicated";
                add(FindingCode.HA_LOCAL_DISK, guest, key, text.formatted(Printable.name(id)));
            }
        }
    }

    private boolean isReplicated(GuestPath guest, String disk, Section storage) {
        return storage != null
                && List.of("zfspool", "btrfs").contains(storage.type())
                && !NOT_REPLICATED.matcher(disk).find()
                && jobs.stream()
                        .filter(job -> job.id().startsWith(guest.id() + "-"))
                        .anyMatch(job -> !StorageTypes.isSet(job, "disable"));
    }

    private void add(FindingCode code, GuestPath guest, String key, String reason) {
        faults.add(
                new ConfigFault(
                        code,
                        "guest " + guest.id(),
                        "HA cannot move it: %s %s".formatted(key, reason),
                        guest.id() + " " + key,
                        SOURCES.or(ConfigFiles.file(guest.toString()))));
    }
}
