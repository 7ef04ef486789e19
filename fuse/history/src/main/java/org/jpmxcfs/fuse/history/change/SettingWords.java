package org.jpmxcfs.fuse.history.change;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
    private static final int ITEMS_MAX = 8;

    /** A row counts the items of a long list, and only names a changed description. */
    private static final SettingWords IN_ROW = new SettingWords(false, true);

    private static final SettingWords IN_FULL = new SettingWords(true, true);

    private static final SettingWords WITHOUT_DATES = new SettingWords(false, false);

    private final boolean isFull;
    private final boolean withDates;
    private final ValueText values;

    private SettingWords(boolean isFull, boolean withDates) {
        this.withDates = withDates;
        this.isFull = isFull;
        this.values = isFull ? ValueText.WHOLE : ValueText.ROW;
    }

    /** The words for a setting whose secrets are masked, of an object that still exists. */
    public static String of(ObjectKey key, SettingChange setting) {
        return IN_ROW.of(
                key.kind(), setting, defaultOf(key, setting.name(), UnaryOperator.identity()));
    }

    /** The same with times as they are stored, so that it does not depend on the time zone. */
    static String withoutDates(ObjectKey key, SettingChange setting) {
        return WITHOUT_DATES.of(
                key.kind(), setting, defaultOf(key, setting.name(), UnaryOperator.identity()));
    }

    /** The same with all values and items, for a preview. */
    public static String inFull(ObjectKey key, SettingChange setting) {
        return IN_FULL.of(
                key.kind(), setting, defaultOf(key, setting.name(), UnaryOperator.identity()));
    }

    private String of(ObjectKind kind, SettingChange setting, Optional<String> ifAbsent) {
        String name = setting.name();
        String before = ReadableValue.of(kind, name, setting.before().orElse(""));
        String after = ReadableValue.of(kind, name, setting.after().orElse(""));
        if (!withDates || before.equals(after)) { // two times may be on the same day
            before = Escapes.readable(kind, name, setting.before().orElse(""));
            after = Escapes.readable(kind, name, setting.after().orElse(""));
        }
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
                || (!isFull && name.equals(ConfigObject.DESCRIPTION))) {
            return name + " " + verb;
        }
        if (isByItems(setting, ifAbsent)) {
            return setting.form().hasLines() ? lines(kind, setting) : items(setting);
        }
        if (setting.before().isPresent() && setting.after().isPresent()) {
            return name + " " + options(KnownSettings.of(kind, name), before, after);
        }
        return whole(
                name,
                Optional.of(before).filter(_ -> setting.before().isPresent()),
                Optional.of(after).filter(_ -> setting.after().isPresent()),
                ifAbsent);
    }

    /** The words for a setting that went with its object, so that no default takes its place. */
    static String ofRemoved(ObjectKey key, SettingChange setting) {
        return IN_ROW.of(key.kind(), setting, Optional.empty());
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

    /** The words for the whole values of a setting. */
    public static String ofValues(
            String name,
            Optional<String> before,
            Optional<String> after,
            Optional<String> ifAbsent) {
        return IN_ROW.whole(name, before, after, ifAbsent);
    }

    private String whole(
            String name,
            Optional<String> before,
            Optional<String> after,
            Optional<String> ifAbsent) {
        if (before.isEmpty()) {
            return name + " set to " + values.of(after.orElse(""));
        }
        // Some settings take the word "default" as a value.
        return after.or(() -> ifAbsent.filter(words -> !words.equals(before.get())))
                .map(next -> name + " " + values.ofChange(before.get(), next))
                .orElseGet(() -> name + " removed (was " + values.of(before.get()) + ")");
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

    private String items(SettingChange setting) {
        List<String> items = new ArrayList<>();
        setting.added().forEach(item -> items.add("+" + values.of(item)));
        setting.removed().forEach(item -> items.add("-" + values.of(item)));
        return items.isEmpty()
                ? whole(setting.name(), setting.before(), setting.after(), Optional.empty())
                : setting.name() + " " + joined(items, " ");
    }

    private String lines(ObjectKind kind, SettingChange setting) {
        String name = setting.name();
        String one = kind.isFirewall() ? name.substring(0, name.length() - 1) : name;
        List<String> added = setting.added();
        List<String> removed = setting.removed();
        if (added.size() == 1 && removed.size() == 1) {
            if (added.getFirst().equals("|" + removed.getFirst())) {
                return one + " disabled: " + values.of(removed.getFirst());
            }
            return removed.getFirst().equals("|" + added.getFirst())
                    ? one + " enabled: " + values.of(added.getFirst())
                    : one
                            + " "
                            + values.ofChange(
                                    line(kind, removed.getFirst()), line(kind, added.getFirst()));
        }
        List<String> words = new ArrayList<>();
        added.forEach(line -> words.add(one + " added: " + values.of(line(kind, line))));
        removed.forEach(line -> words.add(one + " removed: " + values.of(line(kind, line))));
        if (words.isEmpty()) {
            return name + " reordered" + (isFull ? ": " + order(kind, setting) : "");
        }
        return joined(words, ", ");
    }

    /** The new order, from the first line that has moved to the last. */
    private String order(ObjectKind kind, SettingChange setting) {
        List<String> before = setting.form().itemsOf(setting.before());
        List<String> after = setting.form().itemsOf(setting.after());
        int[] moved =
                IntStream.range(0, after.size())
                        .filter(i -> !before.get(i).equals(after.get(i)))
                        .toArray();
        return after.subList(moved[0], moved[moved.length - 1] + 1).stream()
                .map(line -> values.of(line(kind, line)))
                .collect(Collectors.joining(", then "));
    }

    private static String line(ObjectKind kind, String line) {
        boolean isDisabled = kind.isFirewall() && line.startsWith("|");
        return isDisabled ? "(disabled) " + line.substring(1) : line;
    }

    /** Of values such as {@code virtio=MAC,bridge=vmbr0}, only the options that differ. */
    public static String difference(SettingRow row, String before, String after) {
        return IN_ROW.options(row, before, after);
    }

    private String options(SettingRow row, String before, String after) {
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
            Optional<String> ifAbsent =
                    row.form() == ValueForm.OPTIONS && KnownSettings.isBooleanOption(row, name)
                            ? Optional.of(defaultWords(row.defaultOfOption(name)))
                            : Optional.empty();
            if (!from.equals(to)) {
                words.add(whole(name.isEmpty() ? "" : values.of(name), from, to, ifAbsent).strip());
            }
        }
        // An option without a name that came or went would read as if the whole setting had.
        return words.isEmpty()
                        || words.size() == names.size()
                        || old.containsKey("") != now.containsKey("")
                ? values.ofChange(before, after)
                : String.join(" and ", words);
    }

    private String joined(List<String> words, String separator) {
        return isFull ? String.join(separator, words) : some(words, separator);
    }

    /** Joins some items, and counts the rest. */
    public static String some(List<String> words, String separator) {
        if (words.size() <= ITEMS_MAX) {
            return String.join(separator, words);
        }
        return String.join(separator, words.subList(0, ITEMS_MAX - 1))
                + " and %d more".formatted(words.size() - ITEMS_MAX + 1);
    }
}
