package org.jpmxcfs.fuse.history.undo.reversal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;

/**
 * Two versions of a file, merged by setting. A merge is an undo: in their version, it takes back
 * the way from ours to the base. The lines that are no settings are theirs.
 *
 * @param withOurs the merged file, with our side of each conflict
 * @param withTheirs the same with their side
 * @param conflicts what both have changed, such as {@code cores of vm 100}
 */
public record SettingMerge(ObjectFile withOurs, ObjectFile withTheirs, List<String> conflicts) {
    public static SettingMerge of(ObjectFile base, ObjectFile ours, ObjectFile theirs) {
        ObjectFile merged = theirs;
        List<ObjectChange> conflicts = new ArrayList<>();
        for (ObjectChange change : ours.changesTo(base)) {
            for (ObjectChange part : parts(change)) {
                try {
                    requireKnownOrder(part, theirs);
                    merged = FileReversal.reverted(part, ours, base, merged);
                } catch (ConflictException bothChanged) {
                    conflicts.add(part);
                }
            }
        }
        return new SettingMerge(
                overruled(merged, conflicts, ours),
                merged,
                conflicts.stream().map(SettingMerge::name).toList());
    }

    /** Neither side is the later one, so nothing orders the rules that both have put on top. */
    private static void requireKnownOrder(ObjectChange part, ObjectFile theirs)
            throws ConflictException {
        for (SettingChange setting : part.settings()) {
            Optional<String> other =
                    theirs.find(part.key()).flatMap(it -> it.setting(setting.name()));
            if (setting.form() == ValueForm.LINES
                    && !other.equals(setting.before())
                    && SettingReversal.ofLines(setting, other, false).isEmpty()) {
                throw ConflictException.ofSetting(part.key(), setting.name());
            }
        }
    }

    /** Each setting of a changed object has its own outcome. */
    private static List<ObjectChange> parts(ObjectChange change) {
        if (change.effect() != ObjectChange.Effect.CHANGED) {
            return List.of(change);
        }
        return change.settings().stream()
                .map(setting -> new ObjectChange(change.key(), change.effect(), List.of(setting)))
                .toList();
    }

    private static ObjectFile overruled(
            ObjectFile merged, List<ObjectChange> conflicts, ObjectFile ours) {
        ObjectFile result = merged;
        try {
            for (ObjectChange conflict : conflicts) {
                ObjectKey key = conflict.key();
                Optional<ConfigObject> own = ours.find(key);
                if (conflict.effect() == ObjectChange.Effect.CHANGED
                        && (key.isImplicit() || result.find(key).isPresent())) {
                    SettingChange setting = conflict.settings().getFirst();
                    result = result.with(key, setting.name(), setting.before());
                } else {
                    result = own.isPresent() ? result.with(own.get()) : result.without(key);
                }
            }
            return result;
        } catch (IllegalArgumentException cannotHold) {
            return ours;
        }
    }

    private static String name(ObjectChange conflict) {
        return conflict.effect() == ObjectChange.Effect.CHANGED
                ? conflict.key().describe(conflict.settings().getFirst().name())
                : conflict.key().toString();
    }
}
