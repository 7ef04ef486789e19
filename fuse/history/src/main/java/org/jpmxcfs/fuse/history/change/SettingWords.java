package org.jpmxcfs.fuse.history.change;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jpmxcfs.fuse.proxmox.PropertyString;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.Escapes;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;

/** Says in a few words what happened to a setting, such as {@code memory 4096 -> 512}. */
public final class SettingWords {
    private static final int VALUE_CHARS_MAX = 64;
    private static final int ITEMS_MAX = 8;

    private SettingWords() {}

    /** The words for a setting whose secrets are masked. */
    public static String of(ObjectKind kind, SettingChange setting) {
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
        return switch (setting.form()) {
            case SET, TAGS -> name + " " + items(setting);
            case LINES, LINE_SET -> lines(kind, setting);
            case TEXT, BOOLEAN, OPTIONS -> {
                if (setting.before().isEmpty()) {
                    yield name + " set to " + shortened(after);
                }
                yield setting.after().isEmpty()
                        ? name + " removed (was " + shortened(before) + ")"
                        : name + " " + difference(before, after);
            }
        };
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
    private static String difference(String before, String after) {
        Map<String, String> old = PropertyString.options(before);
        Map<String, String> now = PropertyString.options(after);
        Set<String> names = new LinkedHashSet<>(now.keySet());
        names.addAll(old.keySet());
        List<String> words = new ArrayList<>();
        for (String name : names) {
            String from = old.get(name);
            String to = now.get(name);
            if (from == null || to == null) {
                String option = (name.isEmpty() ? "" : name + "=") + (from == null ? to : from);
                words.add((from == null ? "+" : "-") + shortened(option));
            } else if (!from.equals(to)) {
                words.add((name + " " + shortened(from) + " -> " + shortened(to)).strip());
            }
        }
        return words.isEmpty() || words.size() == names.size()
                ? shortened(before) + " -> " + shortened(after)
                : String.join(" ", words);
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
