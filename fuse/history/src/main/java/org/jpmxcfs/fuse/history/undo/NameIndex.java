package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.ChangedFile.Owner;
import org.jpmxcfs.fuse.history.change.UndoRange;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.proxmox.objects.NameUse;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;

/**
 * For each name, the later changes that began to use it, and those that created or removed an
 * object of that name. It is derived from the view's edits when an undo first asks, and reads each
 * change once, however many are taken back.
 */
final class NameIndex {
    /** A change that added a use of a name to a file. */
    record Usage(ChangeHead by, String path, Optional<Owner> guest, NameUse use) {}

    /** The beginning or the end of an object's life. */
    record LifeEvent(ChangeHead by, ObjectKey object, boolean isCreation, Optional<Owner> guest) {
        /** Whether it reverses an earlier event, so that the object is the same as before that. */
        private boolean cancels(LifeEvent earlier) {
            if (guest.isPresent()) {
                return guest.map(Owner::life).equals(earlier.guest.map(Owner::life))
                        && (isCreation || by.undo().isPresent());
            }
            return by.undo().filter(range -> range.contains(earlier.by.number())).isPresent();
        }

        /** The same for an undo whose range does not say which change of this node it reverses. */
        private boolean mayCancel(LifeEvent earlier) {
            Predicate<UndoRange> isVague =
                    range -> range.numberedBy().isPresent() || range.isPartial();
            return guest.isEmpty()
                    && by.undo().isPresent()
                    && (isVague.test(by.undo().get()) || earlier.by.undo().isPresent());
        }
    }

    /** Entries by name, and then by the number of their change. */
    private static final class ByName<T> {
        private final Map<String, NavigableMap<Long, List<T>>> entries = new HashMap<>();
        private long readAfter = Long.MAX_VALUE; // it has all changes with higher numbers

        void add(String name, ChangeHead by, T entry) {
            entries.computeIfAbsent(name, _ -> new TreeMap<>())
                    .computeIfAbsent(by.number(), _ -> new ArrayList<>(1))
                    .add(entry);
        }

        List<T> after(ChangeHead undone, String name, Set<Long> takenBack) {
            List<T> found = new ArrayList<>();
            entries.getOrDefault(name, Collections.emptyNavigableMap())
                    .tailMap(undone.firstIndex(), false)
                    .forEach((number, some) -> {
                        if (number != undone.number() && !takenBack.contains(number)) {
                            found.addAll(some);
                        }
                    });
            return found;
        }
    }

    private final HistoryView view;
    private final ByName<LifeEvent> lifeEvents = new ByName<>();
    private final Set<String> wanted = new HashSet<>(); // the uses of other words are not kept
    private ByName<Usage> usages = new ByName<>();

    NameIndex(HistoryView view) {
        this.view = view;
    }

    /** Announces the changes that are undone, so that one pass finds the uses of their objects. */
    void expect(List<Change> changes) {
        changes.stream()
                .flatMap(change -> change.files().stream())
                .flatMap(file -> NameUse.ofNamedObjects(file.objects()).stream())
                .flatMap(edit -> NameUse.namesOf(edit.key()).stream())
                .forEach(this::want);
    }

    private void want(String name) {
        if (wanted.add(name)) {
            usages = new ByName<>();
        }
    }

    /** Those after a change, oldest first. They may have been reversed since. */
    List<Usage> usagesAfter(ChangeHead undone, String name, Set<Long> takenBack)
            throws IOException {
        want(name);
        if (undone.firstIndex() < usages.readAfter) {
            view.forEachBetween(undone.firstIndex(), usages.readAfter, false, this::addUsages);
            usages.readAfter = undone.firstIndex();
        }
        return usages.after(undone, name, takenBack);
    }

    /** Whether a usage is an undo that brings back a use which was removed after an entry. */
    boolean bringsBack(Usage usage, long afterIndex) throws IOException {
        if (usage.by.undo().isEmpty()) {
            return false;
        }
        Subject user =
                usage.guest.isPresent()
                        ? new Subject.OfGuest(view.guests().of(usage.guest.get()))
                        : new Subject.OfPath(usage.path);
        ChangeFilter between =
                new ChangeFilter(
                        Optional.of(Moment.after(afterIndex)),
                        Optional.of(Moment.after(usage.by.number() - 1)),
                        Optional.empty(),
                        _ -> true);
        NameUse removal =
                new NameUse(usage.use.user(), usage.use.setting(), usage.use.name(), false);
        List<Change> found = new ArrayList<>();
        view.forEach(
                ChangeQuery.includingQuiet(user, between),
                change -> {
                    if (change.files().stream()
                            .flatMap(NameIndex::usesIn)
                            .anyMatch(removal::equals)) {
                        found.add(change);
                    }
                    return found.isEmpty();
                });
        return !found.isEmpty();
    }

    private static Stream<NameUse> usesIn(ChangedFile file) {
        return file.objects().stream().flatMap(edit -> NameUse.in(edit).stream());
    }

    /**
     * What has become of the objects of a name since a change. An object that is the same as then
     * is left out; each other has its removal, the creation of the present one, or both.
     */
    Map<ObjectKey, List<LifeEvent>> livesAfter(ChangeHead undone, String name, Set<Long> takenBack)
            throws IOException {
        return livesAfter(undone, name, takenBack, _ -> true);
    }

    /**
     * The same for one object, which a change has touched. A successor that came and went counts,
     * unless an undo has removed it: whoever deleted it wanted no object of that name.
     */
    List<LifeEvent> lifeAfter(ChangeHead undone, ObjectKey object, Set<Long> takenBack)
            throws IOException {
        String name = NameUse.namesOf(object).getFirst();
        return livesAfter(undone, name, takenBack, removal -> removal.by.undo().isPresent())
                .getOrDefault(object, List.of());
    }

    private Map<ObjectKey, List<LifeEvent>> livesAfter(
            ChangeHead undone, String name, Set<Long> takenBack, Predicate<LifeEvent> isPassing)
            throws IOException {
        if (undone.firstIndex() < lifeEvents.readAfter) {
            view.forEachBetween(undone.firstIndex(), lifeEvents.readAfter, true, this::addLives);
            lifeEvents.readAfter = undone.firstIndex();
        }
        Map<ObjectKey, List<LifeEvent>> lives = new LinkedHashMap<>();
        for (LifeEvent event : lifeEvents.after(undone, name, takenBack)) {
            apply(event, lives.computeIfAbsent(event.object, _ -> new ArrayList<>()), undone);
        }
        lives.replaceAll((_, events) -> withoutPassingObjects(events, isPassing));
        lives.values().removeIf(List::isEmpty);
        return lives;
    }

    private void apply(LifeEvent event, List<LifeEvent> standing, ChangeHead undone)
            throws IOException {
        if (removeLast(standing, event, event::cancels)
                || removeLast(standing, event, event::mayCancel)) {
            return;
        }
        // Ignore a creation that only restores the earlier object.
        boolean isOlder =
                event.guest.isPresent()
                        ? view.guests().of(event.guest.get()).firstIndex() <= undone.number()
                        : event.by.undo().isPresent();
        if (!standing.isEmpty() || !event.isCreation || !isOlder) {
            standing.add(event);
        }
    }

    /** Removes the last opposite of an event that passes a test. Returns whether there is one. */
    private static boolean removeLast(
            List<LifeEvent> standing, LifeEvent event, Predicate<LifeEvent> test) {
        for (int i = standing.size() - 1; i >= 0; i--) {
            LifeEvent earlier = standing.get(i);
            if (earlier.isCreation != event.isCreation
                    && !earlier.by.equals(event.by)
                    && test.test(earlier)) {
                standing.remove(i);
                return true;
            }
        }
        return false;
    }

    /** Leaves out the objects that were created since, and whose removal passes a test. */
    private static List<LifeEvent> withoutPassingObjects(
            List<LifeEvent> events, Predicate<LifeEvent> isPassing) {
        List<LifeEvent> rest = new ArrayList<>();
        for (LifeEvent event : events) {
            if (!event.isCreation
                    && isPassing.test(event)
                    && !rest.isEmpty()
                    && rest.getLast().isCreation) {
                rest.removeLast();
            } else {
                rest.add(event);
            }
        }
        return rest;
    }

    private void addUsages(Change change) {
        for (ChangedFile file : change.files()) {
            usesIn(file)
                    .filter(NameUse::isAdded)
                    .filter(use -> wanted.contains(use.name()))
                    .map(use -> new Usage(change.head(), file.path(), file.guest(), use))
                    .forEach(usage -> usages.add(usage.use.name(), usage.by, usage));
        }
    }

    private void addLives(Change change) {
        for (ChangedFile file : change.files()) {
            for (ObjectChange edit : NameUse.ofNamedObjects(file.objects())) {
                if (edit.effect() != Effect.CHANGED && !edit.key().isBuiltIn()) {
                    boolean isCreation = edit.effect() == Effect.ADDED;
                    Optional<Owner> guest = file.guest().filter(_ -> edit.key().kind().isGuest());
                    LifeEvent event = new LifeEvent(change.head(), edit.key(), isCreation, guest);
                    NameUse.namesOf(edit.key())
                            .forEach(name -> lifeEvents.add(name, event.by, event));
                }
            }
        }
    }
}
