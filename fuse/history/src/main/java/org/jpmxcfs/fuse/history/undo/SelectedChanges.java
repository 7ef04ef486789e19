package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeOrigin;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.DependentObjects;
import org.jpmxcfs.fuse.history.change.Event;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.change.SettingWords;
import org.jpmxcfs.fuse.history.undo.plan.KeepPolicy;
import org.jpmxcfs.fuse.history.undo.reversal.ConflictException;
import org.jpmxcfs.fuse.history.undo.reversal.FileReversal;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.SdnObjects;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.views.GuestPath;

/** The changes of an {@link UndoSelection}, each narrowed to its subject, with their versions. */
final class SelectedChanges {
    /** A file under the name that it had at one time. The content is empty if there was none. */
    private record State(String path, Optional<byte[]> content) {
        boolean hasSameSettings(State other) {
            return (content.isEmpty() || path.equals(other.path))
                    && FileVersions.haveSameSettings(path, content, other.content);
        }
    }

    private static final String INSEPARABLE_REMEDY =
            "give the path of the file in place of the name";

    private final ChangeUndo.Context context;
    private final UndoSelection selection;
    private final List<Change> changes = new ArrayList<>();
    private final Set<String> notes = new TreeSet<>();
    private final Set<String> unchanged = new HashSet<>(); // see fileOf
    private final Map<Long, Boolean> newGuests = new HashMap<>(); // see isNewGuest
    private final boolean hasMatches;

    SelectedChanges(ChangeUndo.Context context, UndoSelection selection) throws IOException {
        this.selection = selection;
        select(context.view());
        this.context =
                context.withSelected(
                        changes.stream().map(it -> it.head().number()).collect(Collectors.toSet()));
        if (selection.isOfUser()) {
            withoutUser().ifPresent(notes::add);
        }
        hasMatches = !changes.isEmpty();
        notes.addAll(removeStates(changes));
        context.load(changes);
        for (int i = 0; i < changes.size(); i++) {
            if (!isTaskOfGuest(changes.get(i))) {
                changes.set(i, separateParts(changes.get(i), selection.subject(), context));
            }
        }
        Collections.reverse(changes);
    }

    /** Newest first. */
    List<Change> all() {
        return changes;
    }

    /** Whether any change has matched, even one of nothing but state. */
    boolean hasMatches() {
        return hasMatches;
    }

    /** Sentences about what is not selected. */
    Set<String> notes() {
        return notes;
    }

    /** The entry to which their undo goes back. */
    long startIndex() {
        return selection
                .filter()
                .since()
                .map(Moment::asIndex)
                .filter(OptionalLong::isPresent)
                .map(OptionalLong::getAsLong)
                .orElseGet(() ->
                        changes.stream()
                                .mapToLong(it -> it.head().firstIndex() - 1)
                                .min()
                                .orElse(0));
    }

    /** A guest is never named: its ID, like any other filter, only narrows the selection. */
    KeepPolicy policy() {
        Set<String> named = new HashSet<>();
        selection.namedPath().filter(path -> GuestPath.parse(path) == null).ifPresent(named::add);
        if (!selection.isOfPeriod()) {
            changes.forEach(change -> named.addAll(ChangeUndo.filesNamedBy(change)));
        }
        return new KeepPolicy(named, false, this::isNewGuest, OptionalLong.of(startIndex()));
    }

    /** Whether the selection has the creation of a present guest, or would without its subject. */
    boolean isNewGuest(long id) throws IOException {
        if (!newGuests.containsKey(id)) {
            List<Change> own = new ArrayList<>();
            for (GuestLife life : context.view().guests().withId(id)) {
                if (!life.isDestroyed() && !life.existsAt(startIndex())) {
                    ChangeQuery query =
                            ChangeQuery.of(new Subject.OfGuest(life), selection.filter());
                    context.view().forEach(query, own::add);
                }
            }
            if (!selection.isOfPeriod()) {
                own.removeIf(change -> !context.selected().contains(change.head().number()));
            }
            newGuests.put(id, own.stream().anyMatch(change -> createsGuest(change, id)));
        }
        return newGuests.get(id);
    }

    static boolean createsGuest(Change change, long id) {
        return change.files().stream()
                .anyMatch(file -> hasId(file.pathAfter(), id) && !hasId(file.pathBefore(), id));
    }

    private static boolean hasId(Optional<String> path, long id) {
        return path.map(GuestPath::parse).filter(guest -> guest.id() == id).isPresent();
    }

    ChangeUndo undoOf(Change change) throws IOException {
        return new ChangeUndo(context, change, selection.namedPath(), false);
    }

    private void select(HistoryView view) throws IOException {
        Map<Long, ChangeHead> listed = new TreeMap<>();
        for (long entry : selection.numbers()) {
            ChangeHead head = view.change(entry).orElseThrow().head();
            listed.put(head.number(), head);
        }
        ChangeQuery query =
                ChangeQuery.includingQuiet(selection.subject(), selection.filter())
                        .includingRequests();
        List<Change> found = new ArrayList<>();
        view.forEach(query, change -> !isWanted(change.head(), listed) || found.add(change));
        HistoryView.Expander expander = view.expander(query);
        for (Change change : found) {
            listed.remove(change.head().number());
            changes.add(
                    isTaskOfGuest(change)
                            ? view.unabridged(change.head().number()).orElseThrow()
                            : expander.expand(change));
        }
        if (selection.subject() instanceof Subject.OfGuest) {
            noteMemberships(view, query, listed);
        }
        if (selection.isOfPeriod()) {
            changes.replaceAll(change -> change.narrowed(SelectedChanges::unlessNewDirectory));
            changes.removeIf(SelectedChanges::onlyApplies);
        }
        changes.removeIf(SelectedChanges::isRoutine);
        changes.replaceAll(change -> change.withCleanupsAsEdits(this::followsSelectedDeletion));
        for (ChangeHead other : listed.values()) {
            notes.add(
                    "change %s is not selected, because it is of another user, guest or path"
                            .formatted(other.label()));
        }
    }

    /** The guest's history lists them, but jobs, pools and rules are shared with other guests. */
    private void noteMemberships(HistoryView view, ChangeQuery query, Map<Long, ChangeHead> listed)
            throws IOException {
        Set<Long> selected = new HashSet<>();
        changes.forEach(change -> selected.add(change.head().number()));
        List<String> left = new ArrayList<>();
        view.forEach(
                query.includingMemberships(),
                change -> {
                    ChangeHead head = change.head();
                    if (!selected.contains(head.number()) && isWanted(head, listed)) {
                        listed.remove(head.number());
                        left.add(head.label());
                    }
                    return true;
                });
        if (!left.isEmpty()) {
            notes.add(
                    "the edits of its jobs, pools and HA rules are kept; 'jpmxcfs undo ID' reverts one as a whole: "
                            + SettingWords.some(left.reversed(), " "));
        }
    }

    /**
     * Whether an apply of SDN has dropped an entry because of a selected change. The entry then
     * returns in the order of the changes, since others may have edited it in between.
     */
    private boolean followsSelectedDeletion(Event.CleanedUp cleanup) {
        return cleanup.isOfSdn()
                && changes.stream()
                        .filter(change -> cleanup.mayBeCausedBy(change.head()))
                        .flatMap(change -> change.files().stream())
                        .anyMatch(file ->
                                !file.objects().isEmpty() && SdnObjects.areDefinedIn(file.path()));
    }

    /** A repeated undo of a user's changes must not take back the first one. */
    private boolean isWanted(ChangeHead head, Map<Long, ChangeHead> listed) {
        if (selection.isOfUser()) {
            return head.undo().isEmpty() || head.isRestore();
        }
        return selection.numbers().isEmpty() || listed.containsKey(head.number());
    }

    /** A task of a guest is undone as a whole: its destruction has also edited pools and jobs. */
    private boolean isTaskOfGuest(Change change) {
        return selection.subject() instanceof Subject.OfGuest
                && change.head().madeBy() == ChangeOrigin.PROXMOX
                && change.head().undo().isEmpty()
                && change.head().takeover().isEmpty()
                && change.files().stream().anyMatch(ChangedFile::isOfGuest);
    }

    /** Proxmox expects its directories, such as the empty ones of a node that has joined. */
    private static Optional<ChangedFile> unlessNewDirectory(ChangedFile file) {
        return file.isDirectory() && file.pathBefore().isEmpty()
                ? Optional.empty()
                : Optional.of(file);
    }

    /**
     * Whether a start has only applied pending values. They were chosen by other changes, and those
     * before the period stay.
     */
    private static boolean onlyApplies(Change change) {
        return !change.head().isEdit()
                && change.objects().stream()
                        .flatMap(object -> object.events().stream())
                        .map(Event::operation)
                        .allMatch(event ->
                                event instanceof Event.PendingApplied
                                        || event instanceof Event.Bookkeeping);
    }

    /** Routine changes are left as they are, except directories. */
    static boolean isRoutine(Change change) {
        return change.objects().stream()
                .allMatch(object -> object.isRoutine() && !object.file().isDirectory());
    }

    /** Removes the changes of nothing but Proxmox's state, and returns notes on its files. */
    Set<String> removeStates(List<Change> some) throws IOException {
        Set<String> left = new TreeSet<>();
        for (Iterator<Change> all = some.iterator(); all.hasNext(); ) {
            ChangeUndo undo = undoOf(all.next());
            left.addAll(undo.statesLeft());
            if (undo.isOnlyState()) {
                all.remove();
            }
        }
        return left;
    }

    /**
     * Gives the parts of shared files versions that differ by nothing but the subject's objects.
     *
     * @param change narrowed to the subject, with its versions loaded
     */
    static Change separateParts(Change change, Subject subject, ChangeUndo.Context context)
            throws IOException {
        FileVersions versions = context.versions();
        List<ChangedFile> parts = new ArrayList<>();
        for (ChangedFile file : change.files()) {
            parts.add(
                    switch (subject) {
                        case Subject.OfPath _ -> file;
                        case Subject.OfGuest guest ->
                                guest.ownsFile(file.path())
                                        ? file
                                        : partOf(file, it -> guest.owns(it.key()), versions);
                        case Subject.OfObjects objects ->
                                file.objects().isEmpty()
                                        ? unlessShared(file, change, context.view())
                                        : partOf(file, it -> isPartOf(objects, it), versions);
                    });
        }
        return change.withFiles(parts);
    }

    /** A user also has its place in a group, and a storage that in a pool. */
    private static boolean isPartOf(Subject.OfObjects subject, ObjectChange edit) {
        return subject.owns(edit.key())
                || (edit.effect() == ObjectChange.Effect.CHANGED
                        && DependentObjects.belongsTo(subject.key(), edit));
    }

    /** A file without objects, such as that of the passwords, is reverted as a whole. */
    private static ChangedFile unlessShared(ChangedFile part, Change change, HistoryView view)
            throws IOException {
        for (ChangedFile whole : view.unabridged(change.head().number()).orElseThrow().files()) {
            if (whole.path().equals(part.path()) && !part.entries().containsAll(whole.entries())) {
                throw new RefusedException(
                        "change %s has also changed the entries of other objects in %s"
                                .formatted(change.head().label(), Printable.path(part.path())),
                        INSEPARABLE_REMEDY);
            }
        }
        return part;
    }

    private static ChangedFile partOf(
            ChangedFile file, Predicate<ObjectChange> isOwn, FileVersions versions)
            throws RefusedException {
        Optional<String> path = Optional.of(file.path());
        ChangedFile part =
                new ChangedFile(
                        path,
                        file.pathAfter(),
                        file.indexBefore(),
                        file.indexAfter(),
                        false,
                        file.guest(),
                        file.objects(),
                        false);
        Optional<byte[]> after = versions.after(file);
        try {
            Optional<byte[]> before =
                    FileReversal.withObjectsOf(file.path(), after, versions.before(file), isOwn);
            versions.add(part, before, after);
        } catch (ConflictException inseparable) {
            throw new RefusedException(inseparable.getMessage(), INSEPARABLE_REMEDY);
        }
        return part;
    }

    /** Warns of changes in the same period whose user is unknown, and may be the selected one. */
    private Optional<String> withoutUser() throws IOException {
        ChangeFilter filter = selection.filter();
        ChangeFilter ofAll =
                new ChangeFilter(filter.since(), filter.until(), Optional.empty(), filter.path());
        List<String> labels = new ArrayList<>();
        context.view()
                .forEach(
                        ChangeQuery.of(selection.subject(), ofAll),
                        change -> {
                            Author by = change.head().by();
                            if (!by.isKnown() || by.awaitsUser()) {
                                labels.add(change.head().label());
                            }
                            return true;
                        });
        return labels.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "changes whose user is unknown are not selected: "
                                + String.join(", ", labels));
    }

    /**
     * Finds the files that are as they were before a complete selection, as after an earlier undo
     * of it, or a migration there and back. Their changes need no undo, so none is refused.
     */
    void findUnchanged(Draft present) throws IOException {
        if (!selection.isComplete()) {
            return;
        }
        Map<String, State> oldest = new HashMap<>();
        Set<String> renamed = new HashSet<>();
        for (Change change : changes) {
            Set<String> seen = new HashSet<>();
            for (ChangedFile file : change.files()) {
                Set<String> names = new HashSet<>();
                file.paths().forEach(path -> names.add(PlanPart.fileOf(path)));
                if (file.isDirectory() || names.size() > 1 || !seen.addAll(names)) {
                    renamed.addAll(names);
                }
                oldest.put(
                        PlanPart.fileOf(file.path()),
                        new State(file.paths().getFirst(), context.versions().before(file)));
            }
        }
        oldest.keySet().removeAll(renamed);
        for (Map.Entry<String, State> file : oldest.entrySet()) {
            String path = present.locate(file.getValue().path);
            if (file.getValue().hasSameSettings(new State(path, present.content(path)))) {
                unchanged.add(file.getKey());
            }
        }
    }

    /** Whether {@link #findUnchanged} has found a file. */
    boolean isUnchanged(ChangedFile file) {
        return unchanged.contains(PlanPart.fileOf(file.path()));
    }
}
