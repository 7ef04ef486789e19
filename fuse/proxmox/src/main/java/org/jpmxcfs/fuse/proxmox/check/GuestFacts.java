package org.jpmxcfs.fuse.proxmox.check;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.proxmox.Device;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.Field;
import org.jpmxcfs.fuse.proxmox.GuestDefinition;
import org.jpmxcfs.fuse.proxmox.OptionsFile;
import org.jpmxcfs.fuse.proxmox.PropertyString;
import org.jpmxcfs.fuse.proxmox.References;
import org.jpmxcfs.fuse.proxmox.SectionFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * All that the checks need of a guest's file, so that its content need not be kept. Most changes of
 * a guest leave its facts equal.
 *
 * @param dropped the faults of its syntax
 * @param devices the values of its disks and devices that are in effect, by setting
 * @param storages those of the volumes that are in effect
 * @param addresses the IP addresses in its settings
 * @param lacksCores whether its next start would have more vcpus than cores
 */
record GuestFacts(
        GuestPath path,
        String name,
        List<ConfigFault> dropped,
        List<Mention> mentions,
        Map<String, String> devices,
        SortedSet<String> storages,
        Set<String> addresses,
        boolean lacksCores,
        Claims claims) {
    private static final Pattern COUNT = Pattern.compile("[1-9]\\d{0,8}");

    /**
     * What no other guest may have, too. Of a guest's content, only this affects the faults of
     * others.
     *
     * @param hostDisks whole disks, by a name that is the same on every machine
     */
    record Claims(
            Set<String> cards,
            Set<String> uuids,
            Optional<String> uid,
            Set<String> volumes,
            Set<String> hostDisks) {
        static final Claims NONE =
                new Claims(Set.of(), Set.of(), Optional.empty(), Set.of(), Set.of());
    }

    static GuestFacts of(GuestPath guest, byte[] content) {
        SyntaxCheck syntax = new SyntaxCheck(guest.toString(), content);
        ObjectKind kind = ObjectFile.keyOf(guest).kind();
        GuestDefinition config =
                new GuestDefinition(
                        syntax.text(),
                        syntax.read((text, out) -> ValueCheck.readOptions(kind, text, out)));
        if (syntax.text().isBlank()) {
            syntax.addOfFile(
                    FindingCode.EMPTY_GUEST,
                    "the file is empty, so the guest has no disks and no settings: see 'jpmxcfs history %d'"
                            .formatted(guest.id()));
        }
        List<Mention> mentions = new ArrayList<>();
        SortedSet<String> storages = new TreeSet<>();
        Set<String> addresses = new HashSet<>();
        for (OptionsFile.Option option : config.options()) {
            Field setting = option.field();
            for (References.Named named : References.namesInGuest(setting)) {
                mentions.add(new Mention(named, "line " + option.line(), false));
            }
            if (option.section().isEmpty()) {
                Disk.volumesIn(setting).forEach(id -> storages.add(Disk.storageOf(id.value())));
            }
            if (Device.NET.matches(setting.name()) || setting.name().startsWith("ipconfig")) {
                addresses.addAll(addressesIn(setting.value()));
            }
        }
        Map<String, String> devices = config.active();
        devices.keySet().removeIf(setting -> Device.of(setting).isEmpty());
        Claims claims =
                new Claims(
                        Set.copyOf(config.networkCards()),
                        Set.copyOf(config.uuids()),
                        config.uid(),
                        Set.copyOf(config.disks()),
                        hostDisks(devices));
        return new GuestFacts(
                guest,
                config.name(),
                syntax.faults(),
                List.copyOf(mentions),
                devices,
                storages,
                Set.copyOf(addresses),
                lacksCores(config),
                claims);
    }

    /** The API accepts that, and QEMU does not. */
    private static boolean lacksCores(GuestDefinition config) {
        Map<String, String> next = config.active();
        config.options().stream()
                .filter(option -> option.section().equalsIgnoreCase("pending"))
                .forEach(option -> next.put(option.field().name(), option.field().value()));
        SectionFile.items(next.getOrDefault("delete", "").replace("!", "")).forEach(next::remove);
        return count(next, "vcpus") > count(next, "sockets") * count(next, "cores");
    }

    private static long count(Map<String, String> settings, String name) {
        String value = settings.getOrDefault(name, "");
        return COUNT.matcher(value).matches() ? Long.parseLong(value) : 1;
    }

    private static List<String> addressesIn(String value) {
        return PropertyString.fields(value).stream()
                .filter(option -> option.name().equals("ip") || option.name().equals("ip6"))
                .map(option -> option.value().split("/", 2)[0])
                .toList();
    }

    private static Set<String> hostDisks(Map<String, String> devices) {
        Set<String> disks = new HashSet<>();
        devices.forEach((setting, value) ->
                Disk.hostPath(setting, value)
                        .filter(it -> it.matches("/dev/disk/by-(id|uuid)/.+"))
                        .filter(_ -> !Disk.isUnused(setting))
                        .filter(_ -> !PropertyString.has(value, "shared", true))
                        .ifPresent(disks::add));
        return Set.copyOf(disks);
    }

    String id() {
        return Long.toString(path.id());
    }
}
