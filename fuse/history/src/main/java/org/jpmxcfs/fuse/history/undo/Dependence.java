package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow.Trait;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Finds the later changes that depend on a change through a name. {@link LaterChanges} finds those
 * that wrote the same setting.
 *
 * <p>A later change depends on it if it created or removed an object whose name the undo writes, or
 * if it began to use the name of an object that the undo removes or alters. Only what is known to
 * be harmless is exempt, so a gap in our knowledge costs a question and not a wrong result.
 */
final class Dependence {
    /** The most dependents that are searched for, and taken back with a change. */
    static final int DEPENDENTS_MAX = 100;

    /**
     * A reason not to undo.
     *
     * @param by the later changes, oldest first
     * @param mayBeForced false if rights, secrets or what belongs to a guest would go to another
     */
    private record Obstacle(String text, List<ChangeHead> by, boolean mayBeForced) {
        ChangeHead newest() {
            return by.get(by.size() - 1);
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
        checkOwnObjects(!edits.isEmpty());
        for (Map.Entry<String, List<ObjectChange>> file : edits.entrySet()) {
            checkSecrets(file.getKey(), before);
            for (ObjectChange edit : file.getValue()) {
                checkNames(edit, file.getKey().equals(UserFile.PATH));
            }
        }
        for (ObjectChange edit : named) {
            checkUsers(edit);
            checkLostPermissions(edit);
        }
        conclude();
    }

    /** What the change created or removed must not have been removed or created again. */
    private void checkOwnObjects(boolean writes) throws IOException {
        for (ChangedFile file : change.files()) {
            for (ObjectChange own : NameUse.ofNamedObjects(file.objects())) {
                // FileUndo follows the life of a guest.
                if (!own.key().kind().isGuest()
                        && (own.effect() == Effect.REMOVED
                                || (own.effect() == Effect.ADDED && writes))) {
                    addLife(eventsOf(own.key()), "", false);
                }
            }
        }
    }

    private void checkSecrets(String path, Draft before) throws IOException {
        Set<ObjectKey> present = SecretOwners.in(path, before.content(path));
        for (ObjectKey owner : SecretOwners.in(path, draft.content(path))) {
            if (!present.contains(owner)) {
                addLife(eventsOf(owner), Printable.path(path) + ": ", true);
            }
        }
    }

    /** A name that comes back must mean what it did. One that goes must not mean a successor. */
    private void checkNames(ObjectChange edit, boolean isRight) throws IOException {
        for (NameUse use : NameUse.in(edit)) {
            for (List<LifeEvent> events : livesOf(use.name()).values()) {
                ObjectKey object = events.get(0).object();
                if (use.mayMean(object) && (use.isAdded() || isReplaced(events))) {
                    addLife(events, edit.key() + ": ", isRight || object.kind().isGuest());
                }
            }
        }
    }

    private void addLife(List<LifeEvent> events, String place, boolean isPersonal) {
        if (events.isEmpty() || broughtBack.contains(events.get(0).object())) {
            return;
        }
        ObjectKey object = events.get(0).object();
        String noun = object.kind().isGuest() ? "guest" : "object";
        String what =
                events.get(events.size() - 1).isCreation()
                        ? "is another %s now".formatted(noun)
                        : "was removed";
        obstacles.add(
                new Obstacle(
                        "%s%s %s".formatted(place, object, what),
                        events.stream().map(LifeEvent::by).toList(),
                        !isPersonal || !isReplaced(events)));
    }

    private static boolean isReplaced(List<LifeEvent> events) {
        return events.size() > 1;
    }

    private List<LifeEvent> eventsOf(ObjectKey object) throws IOException {
        return livesOf(NameUse.namesOf(object).get(0)).getOrDefault(object, List.of());
    }

    private Map<ObjectKey, List<LifeEvent>> livesOf(String name) throws IOException {
        return context.names().livesAfter(change.head(), name, takenBack);
    }

    /** Adds the later users of an object that the undo removes or alters. */
    private void checkUsers(ObjectChange edit) throws IOException {
        ObjectKey object = edit.key();
        boolean isRemoved = edit.effect() == Effect.REMOVED && !object.isBuiltIn();
        if (!isRemoved && !mayMatterToUsers(edit)) {
            return;
        }
        Set<NameUse> seen = new HashSet<>();
        for (String name : NameUse.namesOf(object)) {
            List<Usage> usages = context.names().usagesAfter(change.head(), name, takenBack);
            for (int i = usages.size() - 1; i >= 0 && obstacles.size() <= DEPENDENTS_MAX; i--) {
                Usage usage = usages.get(i);
                // Permissions and memberships only need their objects to exist.
                if ((isRemoved || !usage.path().equals(UserFile.PATH))
                        && usage.use().isAdded()
                        && usage.use().mayMean(object)
                        && seen.add(usage.use())
                        && isStanding(usage)) {
                    String text = "%s uses %s".formatted(usage.use().user(), object);
                    obstacles.add(new Obstacle(text, List.of(usage.by()), true));
                }
            }
        }
    }

    /** Any save of user.cfg drops the permissions that still name a removed role. */
    private void checkLostPermissions(ObjectChange edit) throws IOException {
        if (edit.effect() != Effect.ADDED || edit.key().kind() != ObjectKind.ROLE) {
            return;
        }
        for (Usage usage :
                context.names().usagesAfter(change.head(), edit.key().name(), takenBack)) {
            if (!usage.use().isAdded() && usage.use().mayMean(edit.key()) && !isStanding(usage)) {
                String text = "%s has lost %s".formatted(usage.use().user(), edit.key());
                obstacles.add(new Obstacle(text, List.of(usage.by()), true));
            }
        }
    }

    /** Others refer to a guest as a whole. Lists merge by item, and {@code check} judges them. */
    private static boolean mayMatterToUsers(ObjectChange edit) {
        return edit.effect() == Effect.CHANGED
                && !edit.key().kind().isGuest()
                && edit.settings().stream()
                        .anyMatch(
                                it ->
                                        !KnownSettings.of(edit.key().kind(), it.name())
                                                        .is(Trait.FREE_TEXT)
                                                && !it.form().hasItems());
    }

    private boolean isStanding(Usage usage) throws IOException {
        String path =
                Optional.ofNullable(GuestPath.parse(usage.path()))
                        .flatMap(guest -> draft.guest(guest.id()))
                        .map(GuestPath::toString)
                        .orElse(usage.path());
        return ObjectFile.read(path, draft.content(path)).filter(usage.use()::isIn).isPresent();
    }

    private void conclude() throws DependentChangesException {
        // A cascade takes the dependents back, so it forces only what remains.
        boolean isForced = context.options().isForced() && !context.options().cascades();
        List<Obstacle> blocking =
                obstacles.stream()
                        .filter(it -> !it.mayBeForced || !isForced)
                        .sorted(Comparator.comparing(Obstacle::mayBeForced))
                        .toList();
        if (blocking.isEmpty()) {
            obstacles.stream()
                    .map(it -> "%s, since change %s".formatted(it.text, it.newest().label()))
                    .distinct()
                    .forEach(finding -> draft.addFinding(Printable.line(finding)));
            return;
        }
        Obstacle first = blocking.get(0);
        List<ChangeHead> dependents = new ArrayList<>(List.of(first.newest()));
        blocking.forEach(obstacle -> dependents.addAll(obstacle.by));
        throw DependentChangesException.of(
                Printable.line(first.text),
                first.mayBeForced
                        ? "--force undoes it all the same"
                        : "make the change in Proxmox if that one is meant",
                dependents,
                context.options().authors());
    }
}
