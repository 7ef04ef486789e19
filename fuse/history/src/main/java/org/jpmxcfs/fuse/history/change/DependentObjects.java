package org.jpmxcfs.fuse.history.change;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;

/** Which changes of other objects come with the creation or the removal of one. */
public final class DependentObjects {
    private DependentObjects() {}

    /** Whether a change is only about an owner: its permission, or its place in a pool or job. */
    public static boolean belongsTo(ObjectKey owner, ObjectChange other) {
        ObjectKey key = other.key();
        if (key.kind().isGuest() || key.kind() == owner.kind()) {
            return false;
        }
        List<String> names = namesOf(owner);
        if (owner.kind().isGuest() && key.guest().isPresent()) {
            return names.contains(Long.toString(key.guest().getAsLong()));
        }
        if (key.kind() == ObjectKind.TOKEN) {
            return key.name().startsWith(owner.name() + "!");
        }
        if (key.kind() == ObjectKind.PERMISSION) {
            return Stream.of(key.name().split("[ !]")).anyMatch(names::contains)
                    || key.name().endsWith(" " + owner.name());
        }
        // A job or a rule is removed with the last guest that it names.
        return other.effect() == Effect.CHANGED
                ? other.settings().stream().allMatch(setting -> listsOnly(setting, names))
                : other.settings().stream().anyMatch(setting -> listsOnly(setting, names));
    }

    /** What lists and permissions call an object. */
    private static List<String> namesOf(ObjectKey owner) {
        String name = owner.name();
        return switch (owner.kind()) {
            case VM, CONTAINER -> List.of(name, owner.kind().label() + ":" + name);
            case USER -> List.of(name);
            case GROUP -> List.of("@" + name);
            case POOL -> List.of("/pool/" + name);
            case STORAGE -> List.of(name, "/storage/" + name);
            default -> List.of();
        };
    }

    private static boolean listsOnly(SettingChange setting, List<String> names) {
        return setting.form() == ValueForm.SET
                && names.containsAll(setting.added())
                && names.containsAll(setting.removed());
    }

    /**
     * What came or went with an object, and the lists that it has joined or left, such as {@code ,
     * with firewall; removed from pool web}. Empty if it has no dependents.
     */
    static String words(ChangedObject owner) {
        Set<String> own = new LinkedHashSet<>();
        Map<String, List<String>> lists = new TreeMap<>();
        for (ChangedObject dependent : owner.dependents()) {
            if (isListOfOwner(dependent)) {
                boolean grows =
                        dependent.sections().stream()
                                .flatMap(section -> section.settings().stream())
                                .anyMatch(setting -> !setting.added().isEmpty());
                lists.computeIfAbsent(grows ? "added to" : "removed from", _ -> new ArrayList<>())
                        .add(noun(dependent) + " " + dependent.key().name());
            } else {
                own.add(noun(dependent));
            }
        }
        StringBuilder words =
                new StringBuilder(own.isEmpty() ? "" : ", with " + String.join(", ", own));
        lists.forEach((verb, names) ->
                words.append("; %s %s".formatted(verb, SettingWords.some(names, ", "))));
        return words.toString();
    }

    /** Whether an object exists before and after, and only lists the owner or no longer does. */
    private static boolean isListOfOwner(ChangedObject dependent) {
        return !dependent.sections().isEmpty()
                && dependent.effect() == Effect.CHANGED
                && !dependent.key().isImplicit();
    }

    private static String noun(ChangedObject dependent) {
        if (dependent.sections().isEmpty()) {
            return "secret";
        }
        ObjectKind kind = dependent.key().kind();
        return switch (kind) {
            case GUEST_FIREWALL -> "firewall";
            case JOB -> "backup job";
            case HA_RESOURCE -> "HA resource";
            case HA_RULE -> "HA rule";
            default -> kind.label();
        };
    }
}
