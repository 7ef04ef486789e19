package org.jpmxcfs.fuse.proxmox.check;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.proxmox.Device;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.PropertyString;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;

/** Finds guests under HA that would not start on another node. */
final class HaCheck {
    private final GuestContext context;
    private final GuestFacts guest;
    private final FaultList faults;

    private HaCheck(GuestContext context, GuestFacts guest, FaultList faults) {
        this.context = context;
        this.guest = guest;
        this.faults = faults;
    }

    static List<ConfigFault> of(ConfigFiles files, GuestContext context) {
        FaultList faults = new FaultList();
        for (GuestFacts guest : files.guests()) {
            if (context.movable().contains(guest.id())) {
                guest.devices().forEach(new HaCheck(context, guest, faults)::check);
            }
        }
        return faults.toList();
    }

    private void check(String setting, String value) {
        Device device = Device.of(setting).orElseThrow();
        switch (device.prefix()) {
            case "hostpci" -> checkMapping(setting, value, GuestContext.PCI_MAPPINGS);
            case "usb" -> {
                if (device.source(value).filter("spice"::equalsIgnoreCase).isEmpty()) {
                    checkMapping(setting, value, GuestContext.USB_MAPPINGS);
                }
            }
            case "serial", "parallel" -> {
                if (value.startsWith("/")) {
                    add(FindingCode.HA_LOCAL_DEVICE, setting, "is a port of its node");
                }
            }
            default -> {
                if (device.isAttachedDisk()
                        && !Disk.isCd(value)
                        && !PropertyString.has(value, "shared", true)) {
                    checkDisk(setting, value);
                }
            }
        }
    }

    private void checkMapping(String setting, String value, String mappings) {
        String name = PropertyString.options(value).get("mapping");
        if (name == null) {
            add(FindingCode.HA_LOCAL_DEVICE, setting, "is passed through without a mapping");
            return;
        }
        Set<String> nodes = context.mappings().get(mappings).get(name);
        if (nodes != null && nodes.stream().allMatch(guest.path().node()::equals)) {
            add(FindingCode.HA_LOCAL_DEVICE, setting, "has a mapping for no other node");
        }
    }

    private void checkDisk(String setting, String value) {
        if (Disk.hostPath(setting, value).isPresent()) {
            add(FindingCode.HA_LOCAL_DISK, setting, "is a path of its node, without shared=1");
        }
        Optional<Disk> disk = Disk.of(setting, Optional.of(value));
        if (disk.isPresent() && staysBehind(disk.get())) {
            add(
                    FindingCode.HA_LOCAL_DISK,
                    setting,
                    "is on the local storage %s, and is not replicated"
                            .formatted(ProxmoxText.printable(disk.get().storage())));
        }
    }

    private boolean staysBehind(Disk disk) {
        GuestContext.Storage storage = context.storages().get(disk.storage());
        if (storage == null) {
            return disk.storage().equals("local");
        }
        boolean isReplicated =
                storage.canReplicate()
                        && context.replicated().contains(guest.id())
                        && !PropertyString.has(disk.value(), "replicate", false);
        return !storage.isShared() && !isReplicated;
    }

    private void add(FindingCode code, String setting, String reason) {
        String path = guest.path().toString();
        faults.add(
                path,
                code,
                () ->
                        new ConfigFault(
                                code,
                                FaultPlace.ofGuests(List.of(guest.id())),
                                "HA cannot move it: %s %s".formatted(setting, reason),
                                guest.id() + " " + setting,
                                ConfigFiles.file(path).or(GuestContext.FILES::contains)));
    }
}
