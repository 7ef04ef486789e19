package org.jpmxcfs.fuse.history.change;

import java.util.List;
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

    /** What a belonging is called after the word "with". */
    static String noun(ChangedObject dependent) {
        if (dependent.sections().isEmpty()) {
            return "secret";
        }
        ObjectKind kind = dependent.key().kind();
        return switch (kind) {
            case GUEST_FIREWALL -> "firewall";
            case JOB -> "backup job";
            case HA_RESOURCE, HA_RULE -> "HA";
            default -> kind.label();
        };
    }
}
