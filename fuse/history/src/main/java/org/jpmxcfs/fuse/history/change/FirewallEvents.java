package org.jpmxcfs.fuse.history.change;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;

/**
 * Recognises the events of one firewall. A rename is one removal and one creation of the same type:
 * in one request to the API, or with the same content.
 */
final class FirewallEvents {
    static final String ALIASES = "aliases";

    private FirewallEvents() {}

    static List<Event> of(ChangeHead head, List<ObjectChange> sections) {
        boolean isOneRequest = head.isByProxmox();
        List<ObjectChange> rest = new ArrayList<>(sections);
        List<Event> events = new ArrayList<>(renamedSection(rest, isOneRequest));
        for (ObjectChange section : rest) {
            events.addAll(
                    renamedAlias(section, isOneRequest)
                            .orElse(List.of(ChangeEvents.ofSection(section))));
        }
        return events;
    }

    /** The events of a renamed IP set or group, whose two sections are removed from the list. */
    private static List<Event> renamedSection(List<ObjectChange> sections, boolean isOneRequest) {
        Optional<ObjectChange> removed =
                only(sections, section -> section.effect() == Effect.REMOVED);
        Optional<ObjectChange> added = only(sections, section -> section.effect() == Effect.ADDED);
        if (removed.isEmpty() || added.isEmpty()) {
            return List.of();
        }
        ObjectKey key = added.get().key();
        String[] from = removed.get().key().section().split(" ", 2);
        String[] to = key.section().split(" ", 2);
        List<ObjectChange> edits =
                ObjectChange.between(
                        version(key, removed.get(), SettingChange::before),
                        version(key, added.get(), SettingChange::after));
        if (key.isUnknownSection()
                || !from[0].equals(to[0])
                || !(edits.isEmpty() || isOneRequest)) {
            return List.of();
        }
        sections.removeAll(List.of(removed.get(), added.get()));
        List<Event> events = new ArrayList<>(List.of(new Event.Renamed(to[0], from[1], to[1])));
        edits.forEach(edit -> events.add(new Event.Edited(edit)));
        return List.copyOf(events);
    }

    private static Map<ObjectKey, ConfigObject> version(
            ObjectKey key, ObjectChange section, Function<SettingChange, Optional<String>> value) {
        Map<String, String> settings = new LinkedHashMap<>();
        section.settings()
                .forEach(setting -> settings.put(setting.name(), value.apply(setting).orElse("")));
        return Map.of(key, new ConfigObject(key, settings));
    }

    private static Optional<List<Event>> renamedAlias(ObjectChange section, boolean isOneRequest) {
        Optional<SettingChange> removed =
                only(section.settings(), alias -> alias.after().isEmpty());
        Optional<SettingChange> added = only(section.settings(), alias -> alias.before().isEmpty());
        if (!section.key().section().equals(ALIASES)
                || section.settings().size() != 2
                || removed.isEmpty()
                || added.isEmpty()) {
            return Optional.empty();
        }
        SettingChange to = added.get();
        Event renamed = new Event.Renamed("alias", removed.get().name(), to.name());
        if (removed.get().before().equals(to.after())) {
            return Optional.of(List.of(renamed));
        }
        SettingChange value =
                new SettingChange(to.name(), to.form(), removed.get().before(), to.after());
        Event edited =
                new Event.Edited(new ObjectChange(section.key(), Effect.CHANGED, List.of(value)));
        return isOneRequest ? Optional.of(List.of(renamed, edited)) : Optional.empty();
    }

    private static <T> Optional<T> only(List<T> all, Predicate<T> isWanted) {
        List<T> wanted = all.stream().filter(isWanted).toList();
        return wanted.size() == 1 ? Optional.of(wanted.getFirst()) : Optional.empty();
    }
}
