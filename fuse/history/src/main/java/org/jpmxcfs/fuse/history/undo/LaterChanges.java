package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.Event;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.undo.reversal.GuestSettings;
import org.jpmxcfs.fuse.history.undo.reversal.RuleOrder;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.objects.KeyedItems;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SdnAccess;
import org.jpmxcfs.fuse.proxmox.objects.SdnObjects;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * The changes of a file since the one that is to be undone. They name the author of a conflict, and
 * they show one that the present value hides: somebody has chosen the same value again.
 */
final class LaterChanges {
    /** A setting that later changes have decided on. */
    record Decision(ObjectKey key, String setting, List<ChangeHead> by) {}

    /** A later change, with one file. */
    private record Later(Change change) {
        ChangeHead head() {
            return change.head();
        }

        ChangedFile file() {
            return change.files().getFirst();
        }

        /** Without those in which Proxmox has only dropped something retired. */
        Stream<ObjectChange> edits() {
            return file().objects().stream().filter(edit -> !isOnlyCleanup(edit));
        }

        private boolean isOnlyCleanup(ObjectChange edit) {
            return change.cleanupsOf(edit.key()).stream()
                    .filter(cleanup -> cleanup.retired().isPresent())
                    .anyMatch(cleanup -> edit.settings().stream().allMatch(cleanup::includes));
        }
    }

    private record Place(ObjectKey key, String setting) {}

    /** A later change of one setting; only of the items in question. */
    private record Step(ChangeHead head, List<String> before) {}

    private final ChangedFile undone;
    private final FileVersions versions;
    private final List<Later> all = new ArrayList<>(); // oldest first

    /** Finds them, without those that the same undo has taken back already. */
    LaterChanges(HistoryView view, FileVersions versions, ChangedFile undone, Set<Long> takenBack)
            throws IOException {
        this.undone = undone;
        this.versions = versions;
        for (Subject subject : subjects(view)) {
            view.forEach(
                    query(subject, undone.path(), undone.indexAfter()),
                    change -> {
                        for (ChangedFile file : change.files()) {
                            if (file.indexAfter() > undone.indexAfter()
                                    && !takenBack.contains(change.head().number())) {
                                all.add(
                                        new Later(
                                                new Change(
                                                        change.head(),
                                                        List.of(file),
                                                        change.cleanups())));
                            }
                        }
                        return true;
                    });
        }
        if (undone.objects().stream().anyMatch(SdnAccess::isTouchedBy)) {
            removeAppliesOfSdn(view);
        }
        all.sort(Comparator.comparingLong(later -> later.file().indexAfter()));
    }

    /** An apply decides nothing: it only lets entries of user.cfg follow their objects. */
    private void removeAppliesOfSdn(HistoryView view) throws IOException {
        Set<Long> applies = new HashSet<>();
        view.forEach(
                query(
                        new Subject.OfPath(SdnObjects.APPLIED),
                        SdnObjects.APPLIED,
                        undone.indexAfter()),
                apply -> applies.add(apply.head().number()));
        all.removeIf(later ->
                applies.contains(later.head().number())
                        && later.edits().allMatch(SdnAccess::isTouchedBy));
    }

    /** Asks for all changes of a file after an entry. */
    private static ChangeQuery query(Subject subject, String path, long index) {
        ChangeFilter since = ChangeFilter.after(index, other -> isSameFile(other, path));
        return ChangeQuery.includingQuiet(subject, since);
    }

    private List<Subject> subjects(HistoryView view) throws IOException {
        GuestPath guest = GuestPath.parse(undone.path());
        List<GuestLife> lives = guest == null ? List.of() : view.guests().withId(guest.id());
        return lives.isEmpty()
                ? List.of(new Subject.OfPath(undone.path()))
                : lives.stream().<Subject>map(Subject.OfGuest::new).toList();
    }

    private static boolean isSameFile(String one, String other) {
        GuestPath first = GuestPath.parse(one);
        GuestPath second = GuestPath.parse(other);
        return (first == null || second == null) ? one.equals(other) : first.id() == second.id();
    }

    /** All of them, each with this file alone; oldest first. */
    List<Change> all() {
        return all.stream().map(Later::change).toList();
    }

    /** Those that touched a setting, an object, or else the file; oldest first. */
    List<ChangeHead> touching(Optional<ObjectKey> object, Optional<String> setting) {
        return all.stream()
                .filter(later ->
                        object.isEmpty()
                                || replacesGuest(later)
                                || touches(later, object.get(), setting))
                .map(Later::head)
                .toList();
    }

    /** A later decision, not undone since, on a setting that differs between two contents. */
    Optional<Decision> decisionOn(String path, Optional<byte[]> present, Optional<byte[]> planned)
            throws IOException {
        for (Map.Entry<Place, SettingChange> edit : settings(path, present, planned).entrySet()) {
            Place place = edit.getKey();
            if (place.key.kind().isFirewall()
                    && edit.getValue().form() == ValueForm.LINES
                    && !hasCertainOrder(place, edit.getValue())) {
                List<ChangeHead> by = touching(Optional.of(place.key), Optional.of(place.setting));
                return Optional.of(new Decision(place.key, place.setting, by));
            }
            // The order of lines is merged as text, and unused disks follow from attached ones.
            if (edit.getValue().form() != ValueForm.LINES && !Disk.isUnused(place.setting)) {
                List<Step> standing = standing(place, edit.getValue());
                if (!standing.isEmpty()) {
                    List<ChangeHead> by = standing.stream().map(Step::head).toList();
                    return Optional.of(new Decision(place.key, place.setting, by));
                }
            }
        }
        return Optional.empty();
    }

    /** Whether the planned rules stand as they would without the undone change. */
    private boolean hasCertainOrder(Place place, SettingChange planned) throws IOException {
        if (planned.added().isEmpty()) {
            return true;
        }
        List<String> after = rulesIn(versions.after(undone), place);
        List<String> present = ValueForm.LINES.itemsOf(planned.before());
        if (Set.copyOf(present).containsAll(after)) {
            return true; // no rule can have lost its neighbour
        }
        List<Later> edits =
                all.stream()
                        .filter(later -> touches(later, place.key, Optional.of(place.setting)))
                        .toList();
        load(edits);
        List<List<String>> since = new ArrayList<>();
        since.add(after);
        edits.forEach(later -> since.add(rulesIn(versions.after(later.file()), place)));
        since.add(present);
        return RuleOrder.isConfirmed(
                ValueForm.LINES.itemsOf(planned.after()),
                rulesIn(versions.before(undone), place),
                since);
    }

    private List<String> rulesIn(Optional<byte[]> content, Place place) {
        return ValueForm.LINES.itemsOf(
                ObjectFile.read(undone.path(), content)
                        .flatMap(file -> file.find(place.key))
                        .flatMap(object -> object.setting(place.setting)));
    }

    private void load(List<Later> changes) throws IOException {
        versions.load(changes.stream().map(Later::change).toList());
    }

    /** The later changes of a setting, without those that were reversed since. */
    private List<Step> standing(Place place, SettingChange planned) throws IOException {
        List<Later> candidates =
                all.stream()
                        .filter(later ->
                                replacesGuest(later)
                                        || touches(later, place.key, Optional.of(place.setting)))
                        .toList();
        load(candidates);
        KeyedItems items = new KeyedItems(place.key.kind(), place.setting);
        List<Step> standing = new ArrayList<>();
        for (Later later : candidates) {
            SettingChange change =
                    settings(
                                    later.file().path(),
                                    versions.before(later.file()),
                                    versions.after(later.file()))
                            .get(place);
            List<String> before =
                    items.touchedBy(planned, change == null ? planned.before() : change.before());
            List<String> after = change == null ? before : items.touchedBy(planned, change.after());
            if (before.equals(after) && !replacesGuest(later)) {
                continue;
            }
            int undoneFrom = standing.stream().map(Step::before).toList().lastIndexOf(after);
            // An undo may take back several changes, and an ordinary edit only the last one.
            boolean cancels =
                    later.head().undo().isPresent()
                            || (undoneFrom == standing.size() - 1 && !replacesGuest(later));
            if (undoneFrom >= 0 && cancels) {
                standing.subList(undoneFrom, standing.size()).clear();
            } else {
                standing.add(new Step(later.head(), before));
            }
        }
        return standing;
    }

    /** A rollback or restore chooses all settings of its source, also those that stay the same. */
    private static boolean replacesGuest(Later later) {
        return later.change().objects().stream()
                .anyMatch(object ->
                        object.mayHave(Event.RolledBack.class) || object.has(Event.Restored.class));
    }

    private static boolean touches(Later later, ObjectKey key, Optional<String> setting) {
        boolean comesOrGoes =
                later.edits()
                        .anyMatch(it ->
                                it.key().equals(key) && it.effect() != ObjectChange.Effect.CHANGED);
        return comesOrGoes
                || later.edits()
                        .filter(object ->
                                object.key().equals(key)
                                        || object.key().equals(key.withSection(ObjectKey.PENDING)))
                        .flatMap(object -> object.settings().stream())
                        .flatMap(it ->
                                Stream.concat(Stream.of(it.name()), GuestSettings.namesIn(it)))
                        .anyMatch(name ->
                                setting.map(name::equals).orElse(!GuestSettings.isState(name)));
    }

    /** The settings that differ between two contents; of a guest, those that were chosen. */
    private static Map<Place, SettingChange> settings(
            String path, Optional<byte[]> before, Optional<byte[]> after) {
        Optional<ObjectFile> earlier = ObjectFile.read(path, before);
        Optional<ObjectFile> later = ObjectFile.read(path, after);
        Map<Place, SettingChange> settings = new HashMap<>();
        if (earlier.isEmpty() || later.isEmpty()) {
            return settings;
        }
        GuestPath guest = GuestPath.parse(path);
        Stream<ObjectChange> changes = earlier.get().changesTo(later.get()).stream();
        if (guest != null) {
            ObjectKey key = ObjectFile.keyOf(guest);
            List<SettingChange> chosen =
                    new GuestSettings(key, earlier.get())
                            .changesTo(new GuestSettings(key, later.get()));
            changes = Stream.of(new ObjectChange(key, ObjectChange.Effect.CHANGED, chosen));
        }
        changes.forEach(change ->
                change.settings()
                        .forEach(setting ->
                                settings.put(new Place(change.key(), setting.name()), setting)));
        return settings;
    }
}
