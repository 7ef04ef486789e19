package org.jpmxcfs.fuse.proxmox.objects;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;

/**
 * What Proxmox VE 8 has and Proxmox VE 9 has retired. After the upgrade, HA converts its groups,
 * and the rest is dropped with the next save of its file.
 */
public enum Retired {
    HA_GROUPS("HA groups", "use HA rules"),
    GLUSTERFS("GlusterFS", "mount the volume, and use a directory storage"),
    MAXFILES("maxfiles", "use prune-backups"),
    JOB_NOTIFICATIONS("the notification policy and target of a job", "use a notification matcher"),
    MONITOR_PRIVILEGE("VM.Monitor", "use Sys.Audit or the VM.GuestAgent privileges");

    /** The first major release without them. */
    public static final int SINCE_MAJOR = 9;

    private static final String PRUNE_BACKUPS = "prune-backups";
    private static final Set<String> NOTIFICATION_SETTINGS =
            Set.of("notification-policy", "notification-target");

    /**
     * The part of an edit that takes something retired away.
     *
     * @param part a whole object that is removed, or settings of an object
     */
    public record Loss(Retired retired, ObjectChange part) {}

    private final String words;
    private final String remedy;

    Retired(String words, String remedy) {
        this.words = words;
        this.remedy = remedy;
    }

    /** As in "Proxmox VE 9 has retired HA groups". */
    public String reason() {
        return "Proxmox VE %d has retired %s".formatted(SINCE_MAJOR, words);
    }

    public String remedy() {
        return remedy;
    }

    /** What an edit takes away. Ask for the reversed edit to learn what it brings. */
    public static List<Loss> lostIn(ObjectChange edit) {
        List<Loss> losses = new ArrayList<>();
        for (Retired retired : values()) {
            retired.partOf(edit).ifPresent(part -> losses.add(new Loss(retired, part)));
        }
        return losses;
    }

    /** Whether a loss can leave a setting with a new value. */
    public static boolean mayChange(ObjectKind kind, String setting) {
        return kind == ObjectKind.ROLE || setting.equals(PRUNE_BACKUPS);
    }

    private Optional<ObjectChange> partOf(ObjectChange edit) {
        if (edit.effect() == Effect.REMOVED && isObject(edit)) {
            return Optional.of(edit);
        }
        List<SettingChange> lost = new ArrayList<>(edit.settings());
        lost.removeIf(setting -> !isLostIn(edit.key().kind(), setting));
        if (lost.isEmpty()) {
            return Optional.empty();
        } else if (this == MAXFILES) { // Proxmox VE 8 converts it
            edit.setting(PRUNE_BACKUPS).filter(it -> it.before().isEmpty()).ifPresent(lost::add);
        }
        return Optional.of(new ObjectChange(edit.key(), Effect.CHANGED, lost));
    }

    private boolean isObject(ObjectChange removal) {
        ObjectKind kind = removal.key().kind();
        Optional<String> type = removal.setting(ConfigObject.TYPE).flatMap(SettingChange::before);
        return (this == HA_GROUPS && kind == ObjectKind.HA_GROUP)
                || (this == GLUSTERFS
                        && kind == ObjectKind.STORAGE
                        && type.equals(Optional.of("glusterfs")));
    }

    private boolean isLostIn(ObjectKind kind, SettingChange setting) {
        String removed = setting.after().isEmpty() ? setting.name() : "";
        return switch (this) {
            case HA_GROUPS -> kind == ObjectKind.HA_RESOURCE && removed.equals("group");
            case GLUSTERFS -> false;
            case MAXFILES ->
                    (kind == ObjectKind.STORAGE || kind == ObjectKind.JOB)
                            && removed.equals("maxfiles");
            case JOB_NOTIFICATIONS ->
                    kind == ObjectKind.JOB && NOTIFICATION_SETTINGS.contains(removed);
            case MONITOR_PRIVILEGE -> kind == ObjectKind.ROLE && setting.removed().contains(words);
        };
    }
}
