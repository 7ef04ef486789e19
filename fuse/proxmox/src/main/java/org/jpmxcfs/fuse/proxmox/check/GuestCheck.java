package org.jpmxcfs.fuse.proxmox.check;

import static org.jpmxcfs.fuse.proxmox.check.ConfigFiles.STORAGES;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.PropertyString;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.fuse.proxmox.check.GuestContext.Storage;
import org.jpmxcfs.materializer.views.GuestType;

/** Finds what keeps a guest from starting, and what two guests have in common and must not. */
final class GuestCheck {
    private final GuestContext context;
    private final Map<Possession, Set<String>> owners = new HashMap<>();
    private final FaultList faults = new FaultList();

    /** Two guests with one disk damage it; with one address they lose connections. */
    private record Possession(FindingCode code, String words) {}

    private GuestCheck(GuestContext context) {
        this.context = context;
    }

    static List<ConfigFault> of(ConfigFiles files, GuestContext context) {
        GuestCheck check = new GuestCheck(context);
        files.guests().forEach(check::checkStorages);
        files.guests().forEach(check::checkSlots);
        files.guests().forEach(check::checkCores);
        files.guests().forEach(check::notePossessions);
        check.owners.entrySet().stream()
                .filter(owned -> owned.getValue().size() > 1)
                .sorted(Comparator.comparing(owned -> owned.getKey().words()))
                .forEach(owned -> check.addDuplicate(owned.getKey(), owned.getValue()));
        return check.faults.toList();
    }

    private void checkStorages(GuestFacts guest) {
        for (String id : guest.storages()) {
            Storage storage = context.storages().get(id);
            if (storage == null) {
                continue;
            }
            if (!storage.isOn(guest.path().node())) {
                add(guest, FindingCode.STORAGE_NOT_ON_NODE, id, "which its node does not have");
            }
            boolean isVm = guest.path().type() == GuestType.QEMU;
            if (!storage.isFor(isVm ? "vm-vol" : "ct-vol") && hasDiskOn(guest, id)) {
                String types = isVm ? "images nor vm-vol" : "rootdir nor ct-vol";
                String reason = "whose content has neither %s, so it cannot start".formatted(types);
                add(guest, FindingCode.STORAGE_WITHOUT_DISKS, id, reason);
            }
        }
    }

    private void checkSlots(GuestFacts guest) {
        String path = guest.path().toString();
        Map<String, String> slots = new HashMap<>(); // by volume
        for (Disk disk : Disk.in(new TreeMap<>(guest.devices()))) {
            String first =
                    disk.isAttached() ? slots.putIfAbsent(disk.volume(), disk.setting()) : null;
            if (first != null && !PropertyString.has(disk.value(), "shared", true)) {
                String text =
                        "%s and %s have the same disk %s"
                                .formatted(
                                        first,
                                        disk.setting(),
                                        ProxmoxText.printable(disk.volume()));
                add(guest, FindingCode.DUPLICATE_DISK, text, text, ConfigFiles.file(path));
            }
        }
    }

    private void checkCores(GuestFacts guest) {
        if (guest.lacksCores()) {
            String text = "vcpus exceeds its cores, so it cannot start";
            add(
                    guest,
                    FindingCode.CONFLICTING_SETTINGS,
                    text,
                    "vcpus",
                    ConfigFiles.file(guest.path().toString()));
        }
    }

    private static boolean hasDiskOn(GuestFacts guest, String storage) {
        return Disk.in(guest.devices()).stream()
                .anyMatch(disk -> disk.isAttached() && disk.storage().equals(storage));
    }

    private void add(GuestFacts guest, FindingCode code, String storage, String reason) {
        String text = "uses storage %s, %s".formatted(ProxmoxText.printable(storage), reason);
        add(
                guest,
                code,
                text,
                storage,
                ConfigFiles.file(guest.path().toString()).or(STORAGES::equals));
    }

    /** The subject identifies the fault among those of its guest. */
    private void add(
            GuestFacts guest,
            FindingCode code,
            String text,
            String subject,
            Predicate<String> sources) {
        String path = guest.path().toString();
        faults.add(
                path,
                code,
                () ->
                        new ConfigFault(
                                code,
                                FaultPlace.of(path),
                                text,
                                guest.id() + " " + subject,
                                sources));
    }

    private void notePossessions(GuestFacts guest) {
        GuestFacts.Claims claims = guest.claims();
        claims.cards()
                .forEach(mac -> note(guest, FindingCode.DUPLICATE_MAC, "network card " + mac));
        claims.uuids().forEach(uuid -> note(guest, FindingCode.DUPLICATE_UUID, "UUID " + uuid));
        claims.uid().ifPresent(uid -> note(guest, FindingCode.DUPLICATE_UID, "uid " + uid));
        claims.hostDisks().forEach(disk -> note(guest, FindingCode.DUPLICATE_DISK, "disk " + disk));
        for (String volume : claims.volumes()) {
            Storage storage = context.storages().get(Disk.storageOf(volume));
            String where =
                    storage != null && storage.isShared() ? "" : " on " + guest.path().node();
            note(guest, FindingCode.DUPLICATE_DISK, "disk " + volume + where);
        }
    }

    private void note(GuestFacts guest, FindingCode code, String words) {
        owners.computeIfAbsent(new Possession(code, words), _ -> new TreeSet<>()).add(guest.id());
    }

    private void addDuplicate(Possession thing, Set<String> ids) {
        FaultPlace place = FaultPlace.ofGuests(ids);
        String text = "have the same " + ProxmoxText.printable(thing.words());
        Predicate<String> sources = ConfigFiles.guests(ids).or(STORAGES::equals);
        faults.add(
                place.text(),
                thing.code(),
                () -> new ConfigFault(thing.code(), place, text, place.text() + text, sources));
    }
}
