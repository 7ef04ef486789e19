package org.jpmxcfs.fuse.history.change;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.FirewallLine;
import org.jpmxcfs.fuse.proxmox.PropertyString;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.Escapes;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;

/** Says in a few words what happened to a setting, such as {@code memory 4096 -> 512}. */
public final class SettingWords {
    private static final int VALUE_CHARS_MAX = 64;
    private static final int ITEMS_MAX = 8;

    private SettingWords() {}

    /** The words for a setting whose secrets are masked, of an object that still exists. */
    public static String of(ObjectKey key, SettingChange setting) {
        return of(key.kind(), setting, defaultOf(key, setting.name(), UnaryOperator.identity()));
    }

    private static String of(ObjectKind kind, SettingChange setting, Optional<String> ifAbsent) {
        String name = setting.name();
        String before = Escapes.readable(kind, name, setting.before().orElse(""));
        String after = Escapes.readable(kind, name, setting.after().orElse(""));
        String verb =
                setting.before().isEmpty()
                        ? "set"
                        : setting.after().isEmpty() ? "removed" : "changed";
        if (kind == ObjectKind.PERMISSION) {
            return role(setting);
        }
        if (kind == ObjectKind.USER && name.equals("keys")) {
            return "two-factor login " + verb;
        }
        if (before.equals(after)
                || before.equals(SecretSettings.MASK)
                || after.equals(SecretSettings.MASK)
                || name.equals(ConfigObject.DESCRIPTION)) {
            return name + " " + verb;
        }
        if (isByItems(setting, ifAbsent)) {
            return setting.form().hasLines() ? lines(kind, setting) : name + " " + items(setting);
        }
        if (setting.before().isPresent() && setting.after().isPresent()) {
            return name + " " + difference(KnownSettings.of(kind, name), before, after);
        }
        return ofValues(
                name,
                setting.before().map(value -> before),
                setting.after().map(value -> after).or(() -> ifAbsent));
    }

    /** The words for a setting that went with its object, so that no default takes its place. */
    static String ofRemoved(ObjectKey key, SettingChange setting) {
        return of(key.kind(), setting, Optional.empty());
    }

    /**
     * What applies without a setting: {@code default}, or {@code default (0)} if the value is
     * certain. Empty if nothing takes its place, as with a device or a pending value.
     */
    public static Optional<String> defaultOf(
            ObjectKey key, String setting, UnaryOperator<String> spelling) {
        ObjectKind kind = key.kind();
        boolean hasDefault =
                kind.isFirewall()
                        ? key.section().equals(FirewallLine.OPTIONS)
                        : key.section().isEmpty() && KnownSettings.hasDefault(kind, setting);
        return hasDefault
                ? Optional.of(defaultWords(KnownSettings.defaultOf(kind, setting).map(spelling)))
                : Optional.empty();
    }

    private static String defaultWords(Optional<String> value) {
        return value.map("default (%s)"::formatted).orElse("default");
    }

    /**
     * Whether the items that came and went describe a change. They do not if the other value is a
     * default: a storage that loses its last node is available on all nodes.
     */
    public static boolean isByItems(SettingChange setting, Optional<String> ifAbsent) {
        return setting.form().hasItems()
                && (ifAbsent.isEmpty()
                        || (setting.before().isPresent() && setting.after().isPresent()));
    }

    /** The words for the whole values of a setting, or of an option in it. */
    public static String ofValues(String name, Optional<String> before, Optional<String> after) {
        String from = shortened(before.orElse(""));
        String to = shortened(after.orElse(""));
        if (before.isEmpty()) {
            return name + " set to " + to;
        }
        return after.isEmpty()
                ? name + " removed (was " + from + ")"
                : name + " " + from + " -> " + to;
    }

    private static String role(SettingChange role) {
        if (role.after().isEmpty()) {
            return role.name() + " revoked";
        }
        if (role.before().isPresent()) {
            return role.name() + " " + role.before().get() + " -> " + role.after().get();
        }
        String terms = role.after().get();
        return role.name()
                + " granted"
                + (terms.equals(ConfigObject.PROPAGATED) ? "" : " (" + terms + ")");
    }

    private static String items(SettingChange setting) {
        List<String> items = new ArrayList<>();
        setting.added().forEach(item -> items.add("+" + item));
        setting.removed().forEach(item -> items.add("-" + item));
        return some(items, " ");
    }

    private static String lines(ObjectKind kind, SettingChange setting) {
        String name = setting.name();
        String one = kind.isFirewall() ? name.substring(0, name.length() - 1) : name;
        List<String> added = setting.added();
        List<String> removed = setting.removed();
        if (added.size() == 1 && removed.size() == 1) {
            if (added.get(0).equals("|" + removed.get(0))) {
                return one + " disabled: " + shortened(removed.get(0));
            }
            return removed.get(0).equals("|" + added.get(0))
                    ? one + " enabled: " + shortened(added.get(0))
                    : one + " " + line(kind, removed.get(0)) + " -> " + line(kind, added.get(0));
        }
        List<String> words = new ArrayList<>();
        added.forEach(line -> words.add(one + " added: " + line(kind, line)));
        removed.forEach(line -> words.add(one + " removed: " + line(kind, line)));
        return words.isEmpty() ? name + " reordered" : some(words, ", ");
    }

    private static String line(ObjectKind kind, String line) {
        boolean isDisabled = kind.isFirewall() && line.startsWith("|");
        return isDisabled ? "(disabled) " + shortened(line.substring(1)) : shortened(line);
    }

    /** Of values such as {@code virtio=MAC,bridge=vmbr0}, only the options that differ. */
    public static String difference(SettingRow row, String before, String after) {
        Map<String, String> old = PropertyString.options(before);
        Map<String, String> now = PropertyString.options(after);
        Set<String> names = new LinkedHashSet<>(now.keySet());
        names.addAll(old.keySet());
        if (Disk.isCd(before) && Disk.isCd(after) && !Objects.equals(old.get(""), now.get(""))) {
            names.remove("size"); // it follows from the image
        }
        List<String> words = new ArrayList<>();
        for (String name : names) {
            Optional<String> from = Optional.ofNullable(old.get(name));
            Optional<String> to = Optional.ofNullable(now.get(name));
            if (to.isEmpty()
                    && row.form() == ValueForm.OPTIONS
                    && KnownSettings.isBooleanOption(name)) {
                to = Optional.of(defaultWords(row.defaultOfOption(name)));
            }
            if (!from.equals(to)) {
                words.add(ofValues(name, from, to).strip());
            }
        }
        // An option without a name that came or went would read as if the whole setting had.
        return words.isEmpty()
                        || words.size() == names.size()
                        || old.containsKey("") != now.containsKey("")
                ? shortened(before) + " -> " + shortened(after)
                : String.join(" and ", words);
    }

    /** Joins some items, and counts the rest. */
    public static String some(List<String> words, String separator) {
        if (words.size() <= ITEMS_MAX) {
            return String.join(separator, words);
        }
        return String.join(separator, words.subList(0, ITEMS_MAX - 1))
                + " and %d more".formatted(words.size() - ITEMS_MAX + 1);
    }

    /** The beginning of a value that is too long for a summary. */
    public static String shortened(String value) {
        if (value.isBlank()) {
            return "\"\"";
        }
        return value.codePointCount(0, value.length()) <= VALUE_CHARS_MAX
                ? value
                : value.substring(0, value.offsetByCodePoints(0, VALUE_CHARS_MAX - 3)) + "...";
    }
}
