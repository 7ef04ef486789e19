package org.jpmxcfs.fuse.proxmox.check;

import static org.jpmxcfs.fuse.proxmox.check.ConfigFiles.STORAGES;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.data.files.Printable;
import org.jpmxcfs.fuse.proxmox.GuestDefinition;
import org.jpmxcfs.fuse.proxmox.SectionFile.Section;
import org.jpmxcfs.fuse.proxmox.StorageTypes;
import org.jpmxcfs.materializer.views.GuestPath;

/** Finds disks that a guest cannot reach, and what two guests have in common and must not. */
final class GuestCheck {
    /** A whole disk by a name that is the same on every machine. */
    private static final Pattern DEVICE =
            Pattern.compile(
                    "(?:(?:ide|sata|scsi|virtio|mp)\\d+|rootfs):(?!.*\\bshared=1)"
                            + ".*?(/dev/disk/by-(?:id|uuid)/[^,\\s]+)");

    private final Map<String, Section> storages = new HashMap<>();
    private final Map<Possession, Set<String>> owners =
            new TreeMap<>(Comparator.comparing(Possession::words));
    private final List<ConfigFault> faults = new ArrayList<>();

    /** Two guests with one disk damage it; with one address they lose connections. */
    private record Possession(FindingCode code, String words) {}

    private GuestCheck() {}

    static List<ConfigFault> of(ConfigFiles files) {
        GuestCheck check = new GuestCheck();
        files.sections(STORAGES).forEach(storage -> check.storages.put(storage.id(), storage));
        files.guests().forEach(check::checkStorages);
        files.guests().forEach(check::notePossessions);
        check.owners.forEach(check::checkOwners);
        return check.faults;
    }

    private void checkStorages(GuestPath guest, GuestDefinition config) {
        for (String id : new TreeSet<>(config.withoutSections().storages())) {
            if (storages.containsKey(id) && !storages.get(id).allows("nodes", guest.node())) {
                String text = "uses storage %s, which its node does not have";
                faults.add(
                        new ConfigFault(
                                FindingCode.STORAGE_NOT_ON_NODE,
                                Printable.path(guest.toString()),
                                text.formatted(Printable.name(id)),
                                guest.id() + " " + id,
                                ConfigFiles.file(guest.toString()).or(STORAGES::equals)));
            }
        }
    }

    private void notePossessions(GuestPath guest, GuestDefinition config) {
        for (String card : config.networkCards()) {
            note(guest, FindingCode.DUPLICATE_MAC, "network card " + card);
        }
        config.uuids().forEach(uuid -> note(guest, FindingCode.DUPLICATE_UUID, "UUID " + uuid));
        for (String disk : config.disks()) {
            Section storage = storages.get(disk.substring(0, disk.indexOf(':')));
            boolean isShared = storage != null && StorageTypes.isShared(storage);
            String where = isShared ? "" : " on " + guest.node();
            note(guest, FindingCode.DUPLICATE_DISK, "disk " + disk + where);
        }
        for (String line : config.withoutSections().text().lines().toList()) {
            Matcher device = DEVICE.matcher(line);
            if (device.lookingAt()) {
                note(guest, FindingCode.DUPLICATE_DISK, "disk " + device.group(1));
            }
        }
    }

    private void note(GuestPath guest, FindingCode code, String words) {
        owners.computeIfAbsent(new Possession(code, words), key -> new TreeSet<>())
                .add(Long.toString(guest.id()));
    }

    private void checkOwners(Possession thing, Set<String> ids) {
        if (ids.size() > 1) {
            String place = "guests " + String.join(", ", ids);
            String text = "have the same " + Printable.name(thing.words());
            Predicate<String> sources =
                    ids.stream().map(ConfigFiles::guest).reduce(STORAGES::equals, Predicate::or);
            faults.add(new ConfigFault(thing.code(), place, text, place + text, sources));
        }
    }
}
