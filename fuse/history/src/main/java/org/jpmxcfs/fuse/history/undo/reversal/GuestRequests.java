package org.jpmxcfs.fuse.history.undo.reversal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jpmxcfs.fuse.proxmox.Device;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;

/**
 * Orders the requests that change a guest's settings.
 *
 * <p>Proxmox handles the parameters of one request in any order, and some change other settings as
 * a side effect. So the sequence is:
 *
 * <ol>
 *   <li>Revert pending changes. Any other request would apply them to a stopped guest.
 *   <li>Lift the settings that would forbid the rest, such as {@code protection}.
 *   <li>Remove devices, which frees their volumes; then set devices. Each has its own request,
 *       since a refusal can leave the rest of a request behind as pending changes.
 *   <li>Set all other settings. These include the boot order if a device has disturbed it.
 *   <li>Set the machine type again if Proxmox has pinned its version.
 * </ol>
 */
final class GuestRequests {
    private static final String MACHINE = "machine";

    private final GuestSettings present;
    private final GuestSettings wanted;

    GuestRequests(GuestSettings present, GuestSettings wanted) {
        this.present = present;
        this.wanted = wanted;
    }

    List<Map<String, String>> of(List<SettingChange> changes) {
        Map<String, String> reverts = new TreeMap<>();
        Map<String, String> guards = new TreeMap<>();
        List<Map<String, String>> devices = new ArrayList<>();
        Map<String, String> others = new TreeMap<>();
        boolean setsBoot = false;
        for (SettingChange change : changes) {
            String name = change.name();
            setsBoot |= disturbsBootOrder(change);
            if (name.equals(GuestSettings.BOOT)) {
                setsBoot = true; // a revert, too, needs all devices of the order
            } else if (change.after().equals(present.active(name))) {
                addTo(reverts, "revert", name);
            } else if (isGuard(change)) {
                put(guards, name);
            } else if (Device.of(name).isPresent()) {
                devices.add(change.after().isEmpty() ? 0 : devices.size(), requestFor(name));
            } else {
                put(others, name);
            }
        }
        if (setsBoot) {
            put(others, GuestSettings.BOOT);
        }
        List<Map<String, String>> requests = new ArrayList<>(List.of(reverts, guards));
        requests.addAll(devices);
        requests.add(others);
        if (pinsMachine(others)) {
            requests.add(requestFor(MACHINE));
        }
        return requests.stream().filter(request -> !request.isEmpty()).toList();
    }

    /** Protection forbids changes of disks, and Proxmox checks memory against the old balloon. */
    private boolean isGuard(SettingChange change) {
        return switch (change.name()) {
            case GuestSettings.PROTECTION -> !change.after().equals(Optional.of("1"));
            case "balloon" ->
                    change.after().isEmpty()
                            && !change.before().equals(Optional.of("0"))
                            && !present.get("memory").equals(wanted.get("memory"));
            default -> false;
        };
    }

    /** Proxmox drops a removed device from the active order, and appends each CD drive it sets. */
    private boolean disturbsBootOrder(SettingChange change) {
        List<String> order = GuestSettings.bootOrder(present.active(GuestSettings.BOOT));
        if (change.after().isEmpty()) {
            return order.contains(change.name());
        }
        String value = change.after().get();
        return Device.of(change.name()).filter(Device::isDisk).isPresent()
                && Disk.isCd(value)
                && Disk.cloudInit(change.name(), value).isEmpty()
                && !order.isEmpty()
                && !order.contains(change.name());
    }

    /** Proxmox pins the version of the machine when a guest becomes one for Windows. */
    private boolean pinsMachine(Map<String, String> request) {
        return request.getOrDefault("ostype", "").startsWith("w")
                && present.get(MACHINE).equals(wanted.get(MACHINE));
    }

    private Map<String, String> requestFor(String name) {
        Map<String, String> request = new TreeMap<>();
        put(request, name);
        return request;
    }

    /** The API takes no empty value. A blank boot order has a meaning: nothing is bootable. */
    private void put(Map<String, String> request, String name) {
        Optional<String> value = wanted.get(name);
        if (value.isPresent() && !value.get().isBlank()) {
            request.put(name, withNewCloudInit(name, value.get()));
        } else if (value.isPresent() && name.equals(GuestSettings.BOOT)) {
            request.put(name, " ");
        } else {
            addTo(request, GuestSettings.DELETE, name);
        }
    }

    private static void addTo(Map<String, String> request, String list, String name) {
        request.merge(list, name, (names, next) -> names + "," + next);
    }

    /** Proxmox frees the volume of a cloud-init drive with the drive, so it must make a new one. */
    private String withNewCloudInit(String name, String value) {
        Optional<String> volume = Disk.cloudInit(name, value);
        if (volume.isEmpty()
                || volume.equals(present.active(name).flatMap(it -> Disk.cloudInit(name, it)))) {
            return value;
        }
        // Proxmox refuses a format for a CD, and makes the drive one by itself.
        String[] parts = volume.get().split("cloudinit\\.", -1);
        return value.replace(volume.get(), Disk.storageOf(volume.get()) + ":cloudinit")
                        .replace(",media=cdrom", "")
                + (parts.length == 2 ? ",format=" + parts[1] : "");
    }
}
