package org.jpmxcfs.fuse.proxmox.objects;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;

/**
 * An object, or one section of it, that differs between two versions.
 *
 * @param settings those that differ; all of them for an object that was added or removed
 */
public record ObjectChange(ObjectKey key, Effect effect, List<SettingChange> settings) {
    /** An {@link ObjectKey#isImplicit implicit} object is only ever changed. */
    public enum Effect {
        ADDED,
        REMOVED,
        CHANGED;

        /** As in "the pool is created". */
        public String verb() {
            return this == ADDED ? "created" : name().toLowerCase(Locale.ROOT);
        }
    }

    public ObjectChange {
        settings = List.copyOf(settings);
    }

    public Optional<SettingChange> setting(String name) {
        return settings.stream().filter(setting -> setting.name().equals(name)).findFirst();
    }

    /** The change that takes this one back. */
    public ObjectChange reversed() {
        Effect opposite = effect == Effect.ADDED ? Effect.REMOVED : Effect.ADDED;
        return new ObjectChange(
                key,
                effect == Effect.CHANGED ? effect : opposite,
                settings.stream().map(it -> it.with(it.after(), it.before())).toList());
    }

    /** What differs between two sets of objects, those of the later one first. */
    public static List<ObjectChange> between(
            Map<ObjectKey, ConfigObject> before, Map<ObjectKey, ConfigObject> after) {
        List<ObjectChange> changes = new ArrayList<>();
        after.forEach((key, next) -> addIfDifferent(key, before.get(key), next, changes));
        before.forEach((key, old) -> {
            if (!after.containsKey(key)) {
                addIfDifferent(key, old, null, changes);
            }
        });
        return changes;
    }

    private static void addIfDifferent(
            ObjectKey key, ConfigObject old, ConfigObject next, List<ObjectChange> changes) {
        if (!Objects.equals(old, next)) {
            changes.add(new ObjectChange(key, effect(key, old, next), differing(key, old, next)));
        }
    }

    private static Effect effect(ObjectKey key, ConfigObject old, ConfigObject next) {
        if (key.isImplicit() || (old != null && next != null)) {
            return Effect.CHANGED;
        }
        return old == null ? Effect.ADDED : Effect.REMOVED;
    }

    private static List<SettingChange> differing(
            ObjectKey key, ConfigObject old, ConfigObject next) {
        Map<String, String> before = old == null ? Map.of() : old.settings();
        Map<String, String> after = next == null ? Map.of() : next.settings();
        List<SettingChange> changes = new ArrayList<>();
        for (String name : union(after.keySet(), before.keySet())) {
            Optional<String> from = Optional.ofNullable(before.get(name));
            Optional<String> to = Optional.ofNullable(after.get(name));
            if (!from.equals(to)) {
                changes.add(new SettingChange(name, ValueForm.of(key.kind(), name), from, to));
            }
        }
        return changes;
    }

    private static <T> Set<T> union(Set<T> first, Set<T> second) {
        Set<T> all = new LinkedHashSet<>(first);
        all.addAll(second);
        return all;
    }
}
