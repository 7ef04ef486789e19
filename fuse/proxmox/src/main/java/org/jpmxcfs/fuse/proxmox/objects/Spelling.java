package org.jpmxcfs.fuse.proxmox.objects;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.Device;
import org.jpmxcfs.fuse.proxmox.Field;
import org.jpmxcfs.fuse.proxmox.FirewallLine;
import org.jpmxcfs.fuse.proxmox.PropertyString;

/**
 * The canonical spelling of values, which is the one that Proxmox writes. Proxmox respells parts of
 * a file whenever it saves the file, and that must not count as a change. A value that Proxmox
 * would not understand stays as it is.
 */
final class Spelling {
    private static final Set<String> GUEST_BOOLEANS =
            words(
                    """
                    acpi allow-ksm autostart ciupgrade console debug freeze keephugepages kvm
                    localtime numa onboot protection reboot tablet tdf template unprivileged""");

    /** The boolean options of disks, network cards and the settings in {@link #DEFAULT_KEYS}. */
    private static final Set<String> BOOLEAN_OPTIONS =
            words(
                    """
                    acl backup detect_zeroes enabled firewall host-managed iothread keepattrs
                    link_down pre-enrolled-keys quota replicate ro scsiblock shared snapshot ssd""");

    /** The boolean properties of sections, which are set if they have no value. */
    private static final Set<String> FLAGS =
            words(
                    """
                    all default disable enabled fuse krbd mkdir nofailback nowritecache restricted
                    saferemove shared sparse strict tagged_only""");

    private static final Set<String> NOTIFICATION_BOOLEANS = words("disable invert-match");

    /** The settings with options in files other than a guest's, and their default keys. */
    private static final Map<String, String> DEFAULT_KEYS =
            Map.ofEntries(
                    Map.entry("migration", "type"),
                    Map.entry("replication", "type"),
                    Map.entry("fleecing", "enabled"),
                    Map.entry("crs", ""),
                    Map.entry("ha", ""),
                    Map.entry("next-id", ""),
                    Map.entry("notify", ""),
                    Map.entry("performance", ""),
                    Map.entry("prune-backups", ""),
                    Map.entry("tag-style", ""),
                    Map.entry("u2f", ""),
                    Map.entry("user-tag-access", ""),
                    Map.entry("webauthn", ""));

    /** An option that means the same in any position. */
    private static final Pattern OPTION = Pattern.compile("(?:[\\w-]++=)?+(?!\\s)[^=]++(?<!\\s)");

    /** Proxmox rewrites these at each save, and other devices only when they are edited. */
    private static final Set<Device> DRIVES =
            Set.of(Device.IDE, Device.SATA, Device.SCSI, Device.VIRTIO);

    private static final Pattern SIZE = Pattern.compile("(\\d{1,18})([KMGT]?)");
    private static final List<String> UNITS = List.of("", "K", "M", "G", "T");
    private static final int UNIT_STEP = 1024;

    private Spelling() {}

    private static Set<String> words(String text) {
        return Set.of(text.split("\\s+"));
    }

    /** The default key of a property string outside guests; empty for any other setting. */
    static Optional<String> defaultKeyOf(String setting) {
        return Optional.ofNullable(DEFAULT_KEYS.get(setting));
    }

    /** The canonical spelling of a whole value. */
    static String of(ObjectKey key, String setting, String value) {
        return key.kind().isGuest() && setting.equals(ConfigObject.DESCRIPTION)
                ? value.stripTrailing()
                : ofLines(key, setting, value);
    }

    /** The canonical spelling of any of the lines of a value. */
    static String ofLines(ObjectKey key, String setting, String value) {
        ValueForm form = ValueForm.of(key.kind(), setting);
        return form == ValueForm.TEXT
                ? ofItem(key, setting, value)
                : form.join(
                        form.items(value).stream().map(it -> ofItem(key, setting, it)).toList());
    }

    private static String ofItem(ObjectKey key, String setting, String item) {
        if (key.kind().isFirewall()) {
            return setting.equals(FirewallForm.COMMENT) && !key.isImplicit()
                    ? item
                    : FirewallLine.canonical(key.section(), setting, item);
        }
        if (key.kind().isGuest()) {
            return ofGuest(setting, item);
        }
        if (key.kind() == ObjectKind.NOTIFICATION) {
            return NOTIFICATION_BOOLEANS.contains(setting)
                    ? PropertyString.booleanOf(item).map(String::valueOf).orElse(item)
                    : item;
        }
        if (DEFAULT_KEYS.containsKey(setting)) {
            return options(item, DEFAULT_KEYS.get(setting)::equals);
        }
        return item.isEmpty() && FLAGS.contains(setting) ? "1" : item;
    }

    private static String ofGuest(String setting, String value) {
        if (GUEST_BOOLEANS.contains(setting)) {
            return bit(value);
        }
        Optional<Device> device = Device.of(setting).filter(it -> it.isDisk() || it == Device.NET);
        if (device.isEmpty()) {
            return value;
        }
        return DRIVES.contains(device.get())
                ? options(value, device.get()::isDefaultKey)
                : Stream.of(value.split(",", -1))
                        .map(Spelling::withBit)
                        .collect(Collectors.joining(","));
    }

    private static String withBit(String option) {
        String[] parts = option.split("=", 2);
        return parts.length == 2 && BOOLEAN_OPTIONS.contains(parts[0])
                ? parts[0] + "=" + bit(parts[1])
                : option;
    }

    /** The default option without its key, then the others by key. */
    private static String options(String value, Predicate<String> isDefaultKey) {
        for (String option : value.split(",", -1)) {
            if (!OPTION.matcher(option).matches()) {
                return value;
            }
        }
        Map<String, String> byKey = new TreeMap<>();
        for (Field option : PropertyString.fields(value)) {
            String key = isDefaultKey.test(option.name()) ? "" : option.name();
            String text = (key.isEmpty() ? "" : key + "=") + valueOf(option);
            if (byKey.put(key, text) != null) {
                return value;
            }
        }
        return String.join(",", byKey.values());
    }

    private static String valueOf(Field option) {
        if (option.name().equals("size")) {
            return size(option.value());
        }
        return BOOLEAN_OPTIONS.contains(option.name()) ? bit(option.value()) : option.value();
    }

    private static String bit(String word) {
        return PropertyString.booleanOf(word).map(isOn -> isOn ? "1" : "0").orElse(word);
    }

    /** A size in the largest unit that divides it. */
    private static String size(String text) {
        Matcher size = SIZE.matcher(text);
        if (!size.matches()) {
            return text;
        }
        long count = Long.parseLong(size.group(1));
        int unit = UNITS.indexOf(size.group(2));
        while (count % UNIT_STEP == 0 && unit < UNITS.size() - 1) {
            count /= UNIT_STEP;
            unit++;
        }
        return count + UNITS.get(unit);
    }
}
