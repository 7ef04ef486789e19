package org.jpmxcfs.fuse.history.change;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.proxmox.author.Programs;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SdnObjects;
import org.jpmxcfs.fuse.proxmox.objects.SecretOwners;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.history.BackgroundPaths;

/** Recognises the events of files in which no object changed. */
final class FileEvents {
    static final String SECRET = "secret";

    private static final String CA_SERIAL = "priv/pve-root-ca.srl";

    private final Change change;
    private final boolean hasObjects;
    private final boolean mayBeEditor;

    FileEvents(Change change) {
        this.change = change;
        this.hasObjects = change.files().stream().anyMatch(file -> !file.objects().isEmpty());
        ChangeHead head = change.head();
        this.mayBeEditor =
                head.madeBy() != ChangeOrigin.PROXMOX
                        && head.by().isKnown()
                        && !Programs.isThisProgram(head.by());
    }

    /** The event of a file as such. */
    static Event eventOf(ChangedFile file) {
        if (file.paths().size() > 1) {
            return new Event.FileMoved(file.pathBefore().orElseThrow());
        }
        return file.effect() == Effect.CHANGED && !file.hasOtherLines()
                ? new Event.Unchanged()
                : new Event.FileChanged(file.effect());
    }

    List<ChangedObject> objectsOf(ChangedFile file) {
        Event plain = eventOf(file);
        if (!file.isDirectory() && plain instanceof Event.FileChanged) {
            List<ChangedObject> named = namedBy(file);
            if (!named.isEmpty()) {
                return named;
            }
        }
        boolean isRoutine = plain instanceof Event.Unchanged || isRoutine(file);
        return List.of(
                new ChangedObject(
                        keyOf(file), file, List.of(), List.of(plain), List.of(), isRoutine));
    }

    /** The objects that a file stands for, if its path or its entries name any. */
    private List<ChangedObject> namedBy(ChangedFile file) {
        List<ChangedObject> objects = new ArrayList<>();
        Optional<EntryFile> form = EntryFile.at(file.path());
        for (SettingChange entry : file.entries()) {
            Effect effect = effect(entry.before().isPresent(), entry.after().isPresent());
            ObjectKey key = form.orElseThrow().keyOf(entry.name());
            Event event = form.get().eventOf(entry.name(), effect);
            boolean isRehash =
                    event.equals(new Event.PasswordChanged(Effect.CHANGED))
                            && change.head().isLoginOf(key.name());
            objects.add(object(key, file, isRehash ? new Event.PasswordRehashed() : event));
        }
        SecretOwners.ofFile(file.path())
                .map(owner -> object(owner, file, eventOfSecret(file)))
                .ifPresent(objects::add);
        if (file.path().equals(SdnObjects.APPLIED)
                && file.effect() != Effect.REMOVED
                && !change.head().isEdit()) {
            objects.add(object(keyOf(file), file, change.head().eventOf(new Event.SdnApplied())));
        }
        return objects;
    }

    private static Event eventOfSecret(ChangedFile secret) {
        return secret.path().endsWith(".pw")
                ? new Event.PasswordChanged(secret.effect())
                : new Event.SecretChanged(SECRET, secret.effect());
    }

    static Effect effect(boolean existed, boolean exists) {
        return existed && exists ? Effect.CHANGED : exists ? Effect.ADDED : Effect.REMOVED;
    }

    private static ChangedObject object(ObjectKey key, ChangedFile file, Event event) {
        boolean isRoutine = event instanceof Event.PasswordRehashed;
        return new ChangedObject(key, file, List.of(), List.of(event), List.of(), isRoutine);
    }

    private static ObjectKey keyOf(ChangedFile file) {
        // Keys identify objects, so two names must not get the same text.
        String name = Names.toExactText(file.path()).orElseGet(() -> Printable.name(file.path()));
        return new ObjectKey(ObjectKind.FILE, name);
    }

    private boolean isRoutine(ChangedFile file) {
        return (file.isDirectory() && file.paths().size() == 1)
                || file.path().equals(CA_SERIAL)
                || (file.effect() == Effect.ADDED && BackgroundPaths.isGenerated(file.path()))
                || (file.isBlank() && (hasObjects || !mayBeEditor))
                || isBackup(file);
    }

    /** Whether a save has left the old version under a longer name, as {@code sed -i.bak} does. */
    private boolean isBackup(ChangedFile file) {
        return mayBeEditor
                && file.pathAfter().isPresent()
                && change.files().stream()
                        .filter(saved -> saved.effect() == Effect.CHANGED && !saved.equals(file))
                        .anyMatch(saved -> file.path().startsWith(saved.path()));
    }
}
