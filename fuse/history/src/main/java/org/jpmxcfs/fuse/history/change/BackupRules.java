package org.jpmxcfs.fuse.history.change;

import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.proxmox.PropertyString;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;

/** Decides whether an edit of a job or storage leaves fewer backups, for {@link MarkRules}. */
final class BackupRules {
    private static final String KEEP_ALL = "keep-all";

    private BackupRules() {}

    static boolean weakens(ObjectChange edit) {
        ObjectKind kind = edit.key().kind();
        if (kind != ObjectKind.JOB && kind != ObjectKind.STORAGE) {
            return false;
        }
        return edit.settings().stream()
                .anyMatch(setting ->
                        setting.name().equals("prune-backups")
                                ? keepsFewer(setting, kind)
                                : kind == ObjectKind.JOB && losesGuests(setting, edit));
    }

    /** A list or a pool that gives way to all guests loses none. */
    private static boolean losesGuests(SettingChange setting, ObjectChange job) {
        boolean getsAll =
                job.settings().stream().anyMatch(it -> it.name().equals("all") && isOn(it.after()));
        return switch (setting.name()) {
            case "vmid" -> !setting.removed().isEmpty() && !getsAll;
            case "pool" -> setting.before().isPresent() && !getsAll;
            case "exclude" -> !setting.added().isEmpty() && !getsAll;
            case "node" -> setting.after().isPresent();
            case "all" -> isOn(setting.before()) && !isOn(setting.after());
            default -> false;
        };
    }

    private static boolean isOn(Optional<String> flag) {
        return flag.flatMap(PropertyString::booleanOf).orElse(false);
    }

    /** Without a retention, a storage keeps all, and a job has the unknown one of its storage. */
    private static boolean keepsFewer(SettingChange retention, ObjectKind kind) {
        Map<String, String> before = PropertyString.options(retention.before().orElse(""));
        Map<String, String> after = PropertyString.options(retention.after().orElse(""));
        if (isOn(Optional.ofNullable(after.get(KEEP_ALL)))
                || (retention.after().isEmpty() && kind == ObjectKind.STORAGE)) {
            return false;
        }
        return retention.before().isEmpty()
                || before.keySet().stream().anyMatch(key -> count(after, key) < count(before, key));
    }

    private static long count(Map<String, String> retention, String key) {
        String value = retention.getOrDefault(key, "");
        return value.matches("\\d{1,18}") ? Long.parseLong(value) : 0;
    }
}
