package org.jpmxcfs.fuse.tab;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.change.ChangedObject;
import org.jpmxcfs.fuse.history.change.Event;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;

/** Why a row deserves an auditor's attention. The first one that applies counts. */
enum Emphasis {
    /** A role was granted, a group got a member, or an existing role a privilege. */
    GRANT,
    /** An object, disk or snapshot is gone, or a grant was taken away. */
    REMOVAL,
    /** A password, token, key or second factor came, changed or went. */
    SECRET;

    static Optional<Emphasis> of(ChangedObject object) {
        return Stream.of(values()).filter(one -> one.appliesTo(object)).findFirst();
    }

    /** As JSON has it. */
    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    private boolean appliesTo(ChangedObject object) {
        ObjectKind kind = object.key().kind();
        boolean isEdit = object.effect() == Effect.CHANGED;
        return switch (this) {
            case GRANT ->
                    (isEdit || kind != ObjectKind.ROLE)
                            && rights(object).anyMatch(it -> !it.added().isEmpty());
            case REMOVAL ->
                    object.effect() == Effect.REMOVED
                            || object.events().stream().anyMatch(Emphasis::isRemoval)
                            || rights(object).anyMatch(it -> !it.removed().isEmpty());
            case SECRET ->
                    object.has(Event.PasswordChanged.class)
                            || object.has(Event.SecretChanged.class)
                            || (isEdit && settings(object).anyMatch(it -> isSecret(kind, it)));
        };
    }

    /** The changed settings that give rights to somebody. */
    private static Stream<SettingChange> rights(ChangedObject object) {
        return switch (object.key().kind()) {
            case PERMISSION -> settings(object);
            case GROUP, ROLE -> settings(object).filter(setting -> setting.form().isSet());
            default -> Stream.empty();
        };
    }

    /** A snapshot only repeats the settings of its guest. */
    private static Stream<SettingChange> settings(ChangedObject object) {
        return object.sections().stream()
                .filter(section -> !section.key().isSnapshot())
                .flatMap(section -> section.settings().stream());
    }

    private static boolean isRemoval(Event event) {
        return event instanceof Event.DiskDestroyed
                || event instanceof Event.SnapshotDeleted
                || event instanceof Event.NodeLeft
                || (event instanceof Event.FileChanged file && file.effect() == Effect.REMOVED);
    }

    private static boolean isSecret(ObjectKind kind, SettingChange setting) {
        // A proxy may have no password, and an unknown option has a mask without being a secret.
        boolean hasMask =
                Stream.concat(setting.before().stream(), setting.after().stream())
                        .anyMatch(value -> value.contains(SecretSettings.MASK));
        return (hasMask && KnownSettings.of(kind, setting.name()).hasSecret())
                || (kind.isGuest() && setting.name().equals("sshkeys"));
    }
}
