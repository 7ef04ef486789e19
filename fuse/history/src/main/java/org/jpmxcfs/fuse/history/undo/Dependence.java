package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.undo.NameIndex.LifeEvent;
import org.jpmxcfs.fuse.history.undo.NameIndex.Usage;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.objects.NameUse;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SecretOwners;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow.Trait;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Finds the later changes that depend on a change through a name. {@link LaterChanges} finds those
 * that wrote the same setting.
 *
 * <p>A later change depends on it if it created or removed an object whose name the undo writes, or
 * if it began to use the name of an object that the undo removes, or may take from its users. The
 * later users of an object that gets any other setting back are only named in a note.
 */
final class Dependence {
    /** The most dependents that are searched for, and taken back with a change. */
    static final int DEPENDENTS_MAX = 100;

    private static final int USERS_NAMED_MAX = 3;

    /** What an undo risks if it is forced, the worst first. */
    enum Risk {
        /** Rights, secrets or what belongs to a guest would go to a successor. Never forced. */
        SUCCESSOR_INHERITS,
        /** A name would mean nothing, or another object. */
        BROKEN_REFERENCE,
        /** The object stays, with a setting that its later users may not work with. */
        ALTERED_OBJECT
    }

    /**
     * A reason not to undo.
     *
     * @param by the later changes, oldest first
     */
    private record Obstacle(String text, List<ChangeHead> by, Risk risk) {
        ChangeHead newest() {
            return by.getLast();
        }
    }

    private final ChangeUndo.Context context;
    private final Change change;
    private final Set<Long> takenBack;
    private final Draft draft;
    private final Set<ObjectKey> broughtBack = new HashSet<>();
    private final List<Obstacle> obstacles = new ArrayList<>();

    /**
     * Prepares one check.
     *
     * @param takenBack the numbers of the later changes that the draft is without
     * @param draft the tree without the change
     */
    Dependence(ChangeUndo.Context context, Change change, Set<Long> takenBack, Draft draft) {
        this.context = context;
        this.change = change;
        this.takenBack = takenBack;
        this.draft = draft;
    }

    /** Refuses the edits since an earlier draft if they have dependents; if forced, lists them. */
    void check(Draft before) throws IOException {
        Map<String, List<ObjectChange>> edits = draft.editsSince(before);
        List<ObjectChange> named =
                NameUse.ofNamedObjects(edits.values().stream().flatMap(List::stream).toList());
        named.stream()
                .filter(edit -> edit.effect() == Effect.ADDED)
                .forEach(edit -> broughtBack.add(edit.key()));
        for (ChangedFile file : change.files()) {
            // FileUndo accepts a guest in the place of a destroyed one only if it was restored.
            if (file.isOfGuest() && file.pathAfter().isEmpty()) {
                draft.guest(GuestPath.parse(file.path()).id())
                        .map(ObjectFile::keyOf)
                        .ifPresent(broughtBack::add);
            }
        }
        checkOwnObjects(!edits.isEmpty());
        for (Map.Entry<String, List<ObjectChange>> file : edits.entrySet()) {
            checkSecrets(file.getKey(), before);
            for (ObjectChange edit : file.getValue()) {
                checkNames(edit, file.getKey().equals(UserFile.PATH));
            }
        }
        for (ObjectChange edit : named) {
            checkUsers(edit);
        }
        conclude();
    }

    /** An object of the change must not have been removed or created again since. */
    private void checkOwnObjects(boolean writes) throws IOException {
        for (ChangedFile file : change.files()) {
            for (ObjectChange own : NameUse.ofNamedObjects(file.objects())) {
                // FileUndo follows the life of a guest.
                if (!own.key().kind().isGuest() && (own.effect() == Effect.REMOVED || writes)) {
                    List<LifeEvent> events =
                            context.names().lifeAfter(change.head(), own.key(), takenBack);
                    addLife(events, "", own.effect() == Effect.CHANGED);
                }
            }
        }
    }

    private void checkSecrets(String path, Draft before) throws IOException {
        Set<ObjectKey> present = SecretOwners.in(path, before.content(path));
        for (ObjectKey owner : SecretOwners.in(path, draft.content(path))) {
            if (!present.contains(owner) && !broughtBack.contains(owner)) {
                addLife(eventsOf(owner), Printable.path(path) + ": ", true);
            }
        }
    }

    /** Refuses a restored or removed reference that now names a different object. */
    private void checkNames(ObjectChange edit, boolean isRight) throws IOException {
        for (NameUse use : NameUse.in(edit)) {
            for (List<LifeEvent> events : livesOf(use.name()).values()) {
                ObjectKey object = events.getFirst().object();
                if (use.mayMean(object)
                        && !broughtBack.contains(object)
                        && (use.isAdded() || isReplaced(events))) {
                    addLife(events, edit.key() + ": ", isRight || object.kind().isGuest());
                }
            }
        }
    }

    private void addLife(List<LifeEvent> events, String place, boolean transfersRights) {
        if (events.isEmpty()) {
            return;
        }
        ObjectKey object = events.getFirst().object();
        String noun = object.kind().isGuest() ? "guest" : "object";
        String what =
                events.getLast().isCreation()
                        ? "is now a different %s with the same id".formatted(noun)
                        : "was removed";
        obstacles.add(
                new Obstacle(
                        "%s%s %s".formatted(place, object, what),
                        events.stream().map(LifeEvent::by).toList(),
                        transfersRights && isReplaced(events)
                                ? Risk.SUCCESSOR_INHERITS
                                : Risk.BROKEN_REFERENCE));
    }

    private static boolean isReplaced(List<LifeEvent> events) {
        return events.size() > 1;
    }

    private List<LifeEvent> eventsOf(ObjectKey object) throws IOException {
        return livesOf(NameUse.namesOf(object).getFirst()).getOrDefault(object, List.of());
    }

    private Map<ObjectKey, List<LifeEvent>> livesOf(String name) throws IOException {
        return context.names().livesAfter(change.head(), name, takenBack);
    }

    /** Refuses or notes the later users of an object that the undo removes or alters. */
    private void checkUsers(ObjectChange edit) throws IOException {
        ObjectKey object = edit.key();
        boolean isRemoved = edit.effect() == Effect.REMOVED && !object.isBuiltIn();
        List<SettingChange> altered = alteredSettings(edit);
        if (!isRemoved && altered.isEmpty()) {
            return;
        }
        List<Usage> usages = laterUsages(object, isRemoved);
        if (isRemoved || altered.stream().anyMatch(it -> mayTakeAway(object, it))) {
            Risk risk = isRemoved ? Risk.BROKEN_REFERENCE : Risk.ALTERED_OBJECT;
            for (Usage usage : usages) {
                ObjectKey user = usage.use().user();
                boolean isPlainPart = user.kind().isFirewall() && user.isImplicit();
                String text =
                        "%s uses %s".formatted(isPlainPart ? user.withSection("") : user, object);
                obstacles.add(new Obstacle(text, List.of(usage.by()), risk));
            }
        } else if (!usages.isEmpty()) {
            noteUsers(object, usages);
        }
    }

    /** Others refer to a guest as a whole. Lists merge by item, and {@code check} judges them. */
    private static List<SettingChange> alteredSettings(ObjectChange edit) {
        ObjectKind kind = edit.key().kind();
        return edit.settings().stream()
                .filter(_ -> edit.effect() == Effect.CHANGED && !kind.isGuest())
                .filter(it -> !it.form().hasItems())
                .filter(it -> !KnownSettings.of(kind, it.name()).is(Trait.FREE_TEXT))
                .toList();
    }

    /** The rules that name an alias mean whatever address it has, so they never lose it. */
    private static boolean mayTakeAway(ObjectKey object, SettingChange setting) {
        return !object.kind().isFirewall()
                && KnownSettings.mayAffectUsers(object.kind(), setting.name());
    }

    /** The uses that began after the change and still exist, newest first. */
    private List<Usage> laterUsages(ObjectKey object, boolean isRemoved) throws IOException {
        // A use that had ended before the object was created was one of its predecessor.
        long sinceIndex = isRemoved ? change.head().number() : 0;
        List<Usage> found = new ArrayList<>();
        for (String name : NameUse.namesOf(object)) {
            for (Usage usage : beginningsOfUses(name)) {
                // Permissions and memberships only need their objects to exist.
                if (found.size() <= DEPENDENTS_MAX
                        && (isRemoved || !usage.path().equals(UserFile.PATH))
                        && usage.use().mayMean(object)
                        && isStillPresent(usage)
                        && !context.names().bringsBack(usage, sinceIndex)) {
                    found.add(usage);
                }
            }
        }
        return found;
    }

    /** The later change that began each use of a name, newest first. An undo only repeats a use. */
    private Collection<Usage> beginningsOfUses(String name) throws IOException {
        SequencedMap<NameUse, Usage> beginnings = new LinkedHashMap<>();
        for (Usage usage : context.names().usagesAfter(change.head(), name, takenBack)) {
            if (usage.by().undo().isEmpty() || !beginnings.containsKey(usage.use())) {
                beginnings.putLast(usage.use(), usage);
            }
        }
        return beginnings.reversed().values();
    }

    private boolean isStillPresent(Usage usage) throws IOException {
        String path = draft.locate(usage.path());
        return ObjectFile.read(path, draft.content(path)).filter(usage.use()::isIn).isPresent();
    }

    private void noteUsers(ObjectKey object, List<Usage> usages) {
        List<String> users =
                usages.stream().map(usage -> usage.use().user().toString()).distinct().toList();
        String named = users.stream().limit(USERS_NAMED_MAX).collect(Collectors.joining(", "));
        draft.note(
                Printable.line(
                        "%s is now used by %s%s, which did not use it at the time of the change and will also be affected by the undo"
                                .formatted(
                                        object,
                                        named,
                                        users.size() > USERS_NAMED_MAX ? " and others" : "")));
    }

    private void conclude() throws DependentChangesException {
        // A cascade takes the dependents back, so it forces only what remains.
        boolean isForced = context.options().isForced() && !context.options().cascades();
        List<Obstacle> blocking =
                obstacles.stream()
                        .filter(it -> it.risk == Risk.SUCCESSOR_INHERITS || !isForced)
                        .sorted(Comparator.comparing(Obstacle::risk))
                        .toList();
        if (blocking.isEmpty()) {
            obstacles.stream()
                    .map(it -> "%s, since change %s".formatted(it.text, it.newest().label()))
                    .distinct()
                    .forEach(finding -> draft.addFinding(Printable.line(finding)));
            return;
        }
        Obstacle first = blocking.getFirst();
        List<ChangeHead> dependents = new ArrayList<>(List.of(first.newest()));
        blocking.forEach(obstacle -> dependents.addAll(obstacle.by));
        throw new DependentChangesException(
                Printable.line(first.text),
                first.risk == Risk.SUCCESSOR_INHERITS
                        ? "to change the new guest or object that now has this id, edit it in Proxmox"
                        : "",
                dependents,
                first.risk == Risk.ALTERED_OBJECT,
                context.options().authors());
    }
}
