package org.jpmxcfs.fuse.proxmox.objects;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.Field;
import org.jpmxcfs.fuse.proxmox.FirewallLine;
import org.jpmxcfs.fuse.proxmox.PropertyString;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow.Trait;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;

/**
 * The canonical spelling of values, which is the one that Proxmox writes. Proxmox respells parts of
 * a file whenever it saves the file, and that must not count as a change. A value that Proxmox
 * would not understand stays as it is.
 */
final class Spelling {
    /** An option that means the same in any position. */
    private static final Pattern OPTION = Pattern.compile("(?:[\\w-]++=)?+(?!\\s)[^=]++(?<!\\s)");

    private static final Pattern SIZE = Pattern.compile("(\\d{1,18})([KMGT]?)");
    private static final List<String> UNITS = List.of("", "K", "M", "G", "T");
    private static final int UNIT_STEP = 1024;

    private Spelling() {}

    /** The canonical spelling of a whole value. */
    static String of(ObjectKey key, String setting, String value) {
        return key.kind().isGuest() && setting.equals(ConfigObject.DESCRIPTION)
                ? value.stripTrailing()
                : ofLines(key, setting, value);
    }

    /** The canonical spelling of any of the lines of a value. */
    static String ofLines(ObjectKey key, String setting, String value) {
        SettingRow row = KnownSettings.of(key.kind(), setting);
        ValueForm form = row.form();
        return form.hasItems()
                ? form.join(
                        form.items(value).stream()
                                .map(it -> ofItem(key, setting, row, it))
                                .toList())
                : ofItem(key, setting, row, value);
    }

    private static String ofItem(ObjectKey key, String setting, SettingRow row, String item) {
        if (key.kind().isFirewall()) {
            return setting.equals(FirewallForm.COMMENT) && !key.isImplicit()
                    ? item
                    : FirewallLine.canonical(key.section(), setting, item);
        }
        return switch (row.form()) {
            case BOOLEAN -> ofBoolean(key.kind(), item);
            case OPTIONS -> ofOptions(key.kind(), row, item);
            default -> item;
        };
    }

    private static String ofBoolean(ObjectKind kind, String value) {
        if (kind == ObjectKind.NOTIFICATION) {
            return PropertyString.booleanOf(value).map(String::valueOf).orElse(value);
        }
        if (kind.isSection()) {
            return value.isEmpty() ? "1" : value; // a property without a value is set
        }
        return kind.isGuest() || kind == ObjectKind.DATACENTER ? bit(value) : value;
    }

    /** A save of a guest rewrites less than that of any other file. */
    private static String ofOptions(ObjectKind kind, SettingRow row, String value) {
        if (!kind.isGuest() || row.is(Trait.SORTED)) {
            return options(row, value);
        }
        return row.is(Trait.DISK) || row.is(Trait.DEVICE)
                ? Stream.of(value.split(",", -1))
                        .map(option -> withBit(row, option))
                        .collect(Collectors.joining(","))
                : value;
    }

    private static String withBit(SettingRow row, String option) {
        String[] parts = option.split("=", 2);
        return parts.length == 2 && KnownSettings.isBooleanOption(row, parts[0])
                ? parts[0] + "=" + bit(parts[1])
                : option;
    }

    /** The default option without its key, then the others by key. */
    private static String options(SettingRow row, String value) {
        for (String option : value.split(",", -1)) {
            if (!OPTION.matcher(option).matches()) {
                return value;
            }
        }
        Map<String, String> byKey = new TreeMap<>();
        for (Field option : PropertyString.fields(value)) {
            String key = row.isDefaultKey(option.name()) ? "" : option.name();
            String text = (key.isEmpty() ? "" : key + "=") + valueOf(row, option);
            if (byKey.put(key, text) != null) {
                return value;
            }
        }
        return String.join(",", byKey.values());
    }

    private static String valueOf(SettingRow row, Field option) {
        if (option.name().equals("size")) {
            return size(option.value());
        }
        return KnownSettings.isBooleanOption(row, option.name())
                ? bit(option.value())
                : option.value();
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
