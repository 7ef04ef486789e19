package org.jpmxcfs.fuse.proxmox.objects;

import static java.util.stream.Collectors.joining;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.Device;
import org.jpmxcfs.fuse.proxmox.Field;
import org.jpmxcfs.fuse.proxmox.FirewallLine;
import org.jpmxcfs.fuse.proxmox.PropertyString;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow.Trait;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;

/**
 * Splits the values of a setting into items that change independently, each under its key.
 *
 * <p>The key of {@code tag=9} in {@code net0} is {@code tag}, that of {@code node2:5} in an HA rule
 * is {@code node2}, and that of {@code !192.0.2.1 # spam} in an IP set is the address.
 */
public record KeyedItems(ObjectKind kind, String setting) {
    /** The key of the default option of a property string. */
    public static final String DEFAULT = "";

    /** The items in their order; empty if the setting has none, or the value repeats a key. */
    public Optional<Map<String, String>> of(Optional<String> value) {
        if (!form().isSet()) {
            return hasOptions() ? value.flatMap(this::options) : Optional.empty();
        }
        Map<String, String> items = new LinkedHashMap<>();
        for (String item : value.map(form()::items).orElse(List.of())) {
            if (items.put(keyOf(item), item) != null) {
                return Optional.empty();
            }
        }
        return Optional.of(items);
    }

    /** The value that consists of these items; empty if there are none. */
    public Optional<String> join(Map<String, String> items) {
        if (items.isEmpty()) {
            return Optional.empty();
        } else if (form().isSet()) {
            return Optional.of(form().join(List.copyOf(items.values())));
        }
        // Proxmox writes the default option or a card's name first, and the others by key.
        String first = items.getOrDefault(DEFAULT, items.getOrDefault("name", ""));
        return Optional.of(
                items.values().stream()
                        .flatMap(item -> Stream.of(item.split(",", -1)))
                        .sorted(
                                Comparator.comparing((String option) -> !option.equals(first))
                                        .thenComparing(option -> option.split("=", 2)[0]))
                        .collect(joining(",")));
    }

    /** What a value says about the items that a change touches; all of it if it has no items. */
    public List<String> touchedBy(SettingChange change, Optional<String> value) {
        Optional<Map<String, String>> before = of(change.before());
        Optional<Map<String, String>> after = of(change.after());
        Optional<Map<String, String>> items = of(value);
        if (before.isEmpty() || after.isEmpty() || items.isEmpty()) {
            return value.map(form()::items).orElse(List.of());
        }
        return items.get().keySet().stream()
                .filter(key -> !Objects.equals(before.get().get(key), after.get().get(key)))
                .sorted()
                .map(items.get()::get)
                .toList();
    }

    /** The kind of device that the setting is. */
    public Optional<Device> device() {
        return Device.of(setting).filter(_ -> kind.isGuest());
    }

    private ValueForm form() {
        return ValueForm.of(kind, setting);
    }

    private String keyOf(String item) {
        if (kind.isFirewall()) {
            return FirewallLine.of(item).member().toLowerCase(Locale.ROOT);
        }
        return setting.equals("nodes") ? item.split(":", 2)[0] : item;
    }

    private boolean hasOptions() {
        return form() == ValueForm.OPTIONS
                && !KnownSettings.of(kind, setting).is(Trait.INDIVISIBLE);
    }

    private Optional<Map<String, String>> options(String value) {
        Map<String, String> options = new LinkedHashMap<>();
        for (Field option : PropertyString.fields(value)) {
            String name = option.name();
            String text = name.isEmpty() ? option.value() : name + "=" + option.value();
            if (options.put(isDefault(option) ? DEFAULT : name, text) != null) {
                return Optional.empty();
            }
        }
        KnownSettings.coupledOptions()
                .forEach((name, key) -> {
                    String option = options.remove(name);
                    if (option != null) {
                        options.merge(key, option, (one, other) -> one + "," + other);
                    }
                });
        return Optional.of(options);
    }

    private boolean isDefault(Field option) {
        String name = option.name();
        boolean hasDefaultKey = KnownSettings.of(kind, setting).isDefaultKey(name);
        if (hasDefaultKey || device().isEmpty()) {
            return hasDefaultKey;
        }
        // The card of a VM is written MODEL=MAC, and a mapping takes the place of an address.
        return name.equals("mapping")
                || (kind == ObjectKind.VM && Device.MAC.matcher(option.value()).matches());
    }
}
