package org.jpmxcfs.fuse.history.change;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.views.GuestPath;

/** Divides a change into objects, and recognises the events of each. */
final class ChangeEvents {
    /** With more creations and removals in a change, none counts as the cause of the others. */
    private static final int DEPENDENTS_MAX = 20;

    private final Change change;
    private final FileEvents files;

    ChangeEvents(Change change) {
        this.change = change;
        this.files = new FileEvents(change);
    }

    List<ChangedObject> objects() {
        return withDependents(flat());
    }

    /** All objects, none as the dependent of another. */
    List<ChangedObject> flat() {
        List<ChangedObject> all = new ArrayList<>();
        for (ChangedFile file : change.files()) {
            if (file.objects().isEmpty() && !file.isOfGuest()) {
                all.addAll(files.objectsOf(file));
            } else if (file.objects().isEmpty()) {
                all.add(object(ObjectFile.keyOf(GuestPath.parse(file.path())), file, List.of()));
            }
            for (List<ObjectChange> sections : byObject(file)) {
                all.add(object(sections.getFirst().key().withSection(""), file, sections));
            }
        }
        return all;
    }

    private static List<List<ObjectChange>> byObject(ChangedFile file) {
        List<List<ObjectChange>> objects = new ArrayList<>();
        ObjectKey last = null;
        for (ObjectChange section : file.objects()) {
            ObjectKey key = section.key().withSection("");
            // A state transfer may have two guests with one id, and each begins with itself.
            if (!key.equals(last) || section.key().equals(key)) {
                objects.add(new ArrayList<>());
            }
            objects.getLast().add(section);
            last = key;
        }
        return objects;
    }

    private ChangedObject object(ObjectKey key, ChangedFile file, List<ObjectChange> sections) {
        List<Event> events = events(key, file, sections);
        boolean isRoutine =
                events.stream()
                                .allMatch(event ->
                                        event instanceof Event.Bookkeeping
                                                || event instanceof Event.Unchanged)
                        || isDefault(key, file, sections);
        return new ChangedObject(key, file, sections, events, List.of(), isRoutine);
    }

    private List<Event> events(ObjectKey key, ChangedFile file, List<ObjectChange> sections) {
        if (key.kind().isGuest()) {
            return new GuestEvents(change, key, file, sections).events();
        }
        if (key.kind().isFirewall()) {
            return FirewallEvents.of(change.head(), sections);
        }
        List<Event.CleanedUp> cleanups = cleanupsIn(sections.getFirst());
        if (!cleanups.isEmpty()) {
            return withCleanups(sections.getFirst(), cleanups);
        }
        if (key.isImplicit()) {
            return sections.stream().map(ChangeEvents::ofSection).toList();
        }
        ObjectChange own = sections.getFirst();
        return List.of(
                switch (own.effect()) {
                    case ADDED ->
                            new Event.Created(
                                    own.setting(ConfigObject.TYPE).flatMap(SettingChange::after));
                    case REMOVED -> new Event.Removed();
                    case CHANGED -> new Event.Edited(own);
                });
    }

    /** A narrowed change may lack some of the settings. */
    private List<Event.CleanedUp> cleanupsIn(ObjectChange edit) {
        return change.cleanupsOf(edit.key()).stream()
                .filter(cleanup ->
                        edit.effect() == Effect.REMOVED
                                || edit.settings().stream().anyMatch(cleanup::includes))
                .toList();
    }

    private static List<Event> withCleanups(ObjectChange edit, List<Event.CleanedUp> cleanups) {
        List<SettingChange> requested =
                edit.settings().stream()
                        .filter(setting ->
                                cleanups.stream().noneMatch(cleanup -> cleanup.includes(setting)))
                        .toList();
        List<Event> events = new ArrayList<>(cleanups);
        if (!requested.isEmpty()) {
            events.add(
                    0, new Event.Edited(new ObjectChange(edit.key(), Effect.CHANGED, requested)));
        }
        return events;
    }

    static Event ofSection(ObjectChange section) {
        return switch (section.effect()) {
            case ADDED -> new Event.SectionCreated(section);
            case REMOVED -> new Event.SectionRemoved(section);
            case CHANGED -> new Event.Edited(section);
        };
    }

    /**
     * Proxmox has one user and one storage without a file, and writes them with the first other.
     */
    private boolean isDefault(ObjectKey key, ChangedFile file, List<ObjectChange> sections) {
        if (file.pathBefore().isPresent()
                || (change.files().size() == 1 && file.objects().size() == 1)) {
            return false;
        }
        return key.isBuiltIn()
                && (key.kind() != ObjectKind.STORAGE
                        || sections.getFirst()
                                .setting("path")
                                .flatMap(SettingChange::after)
                                .equals(Optional.of("/var/lib/vz")));
    }

    private List<ChangedObject> withDependents(List<ChangedObject> all) {
        Optional<ChangedObject> cause = cause(all);
        if (cause.isEmpty()) {
            return all;
        }
        ChangedObject owner = cause.get();
        Predicate<ChangedObject> isDependent =
                object -> isOwnedBy(object, owner) || isSecret(object);
        ChangedObject whole =
                new ChangedObject(
                        owner.key(),
                        owner.file(),
                        owner.sections(),
                        owner.events(),
                        all.stream().filter(isDependent).toList(),
                        false);
        return all.stream()
                .filter(isDependent.negate())
                .map(object -> object.equals(owner) ? whole : object)
                .toList();
    }

    /** The one object that was created or removed, apart from those that depend on it. */
    private static Optional<ChangedObject> cause(List<ChangedObject> all) {
        List<ChangedObject> whole =
                all.stream()
                        .filter(object -> !object.isRoutine() && object.effect() != Effect.CHANGED)
                        .filter(object -> !object.has(Event.CleanedUp.class))
                        .toList();
        if (whole.size() > DEPENDENTS_MAX) {
            return Optional.empty();
        }
        List<ChangedObject> causes =
                whole.stream()
                        .filter(object ->
                                whole.stream().noneMatch(owner -> isOwnedBy(object, owner)))
                        .toList();
        return causes.size() == 1 ? Optional.of(causes.getFirst()) : Optional.empty();
    }

    private static boolean isOwnedBy(ChangedObject object, ChangedObject owner) {
        return !object.isRoutine()
                && (owner.effect() == Effect.REMOVED || !object.has(Event.CleanedUp.class))
                && !object.sections().isEmpty()
                && object.sections().stream()
                        .allMatch(section -> DependentObjects.belongsTo(owner.key(), section));
    }

    private boolean isSecret(ChangedObject object) {
        return TreePaths.isPrivate(object.file().path())
                && !object.key().kind().isCredential() // it belongs to no other object
                && !object.isRoutine()
                && change.head().takeover().isEmpty();
    }
}
