package org.jpmxcfs.fuse.history.undo;

import static java.util.stream.Collectors.toSet;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeOrigin;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.ChangedObject;
import org.jpmxcfs.fuse.history.change.Event;
import org.jpmxcfs.fuse.history.undo.Verdict.Treatment;
import org.jpmxcfs.fuse.history.undo.plan.RestorationTarget;
import org.jpmxcfs.fuse.history.undo.plan.RevokedSecrets;
import org.jpmxcfs.fuse.history.undo.reversal.GuestReversal;
import org.jpmxcfs.fuse.history.undo.reversal.GuestSettings;
import org.jpmxcfs.fuse.history.undo.reversal.Versions;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.SecretSettings.ScannedLine;
import org.jpmxcfs.fuse.proxmox.author.StateFiles;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.Irreplaceable;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.log.model.CredentialFile;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.history.BackgroundPaths;

/** Takes back one change in a draft, as a whole or not at all, by the {@link UndoTable}. */
final class ChangeUndo {
    /** Begins the reason of a refusal that holds only if Proxmox made the change. */
    static final String DOUBT = "it is unknown whether Proxmox made the change; if so, ";

    /**
     * What all changes of one undo are planned with.
     *
     * @param selected the numbers of the changes of a selection
     */
    record Context(
            HistoryView view,
            OpenPast past,
            FileVersions versions,
            NameIndex names,
            StateFiles states,
            RestorationTarget target,
            UndoOptions options,
            Optional<ChangeFilter> selection,
            Set<Long> selected) {
        Context with(UndoOptions other) {
            return new Context(
                    view, past, versions, names, states, target, other, selection, selected);
        }

        /** The same for the undo of all changes that a filter selects. */
        Context selecting(ChangeFilter filter) {
            return new Context(
                    view,
                    past,
                    versions,
                    names,
                    states,
                    target,
                    options,
                    Optional.of(filter),
                    selected);
        }

        Context withSelected(Set<Long> numbers) {
            return new Context(
                    view, past, versions, names, states, target, options, selection, numbers);
        }

        /** Prepares for the undo of some changes. */
        void load(List<Change> changes) throws IOException {
            versions.load(changes);
            names.expect(changes);
        }
    }

    /** An event with its entry in the table. */
    private record Entry(ChangedObject object, Event event, Verdict verdict) {
        boolean is(Treatment treatment) {
            return verdict.treatment() == treatment;
        }

        boolean isApply() {
            return event.operation() instanceof Event.SdnApplied && is(Treatment.LEFT);
        }
    }

    /** A setting that still has the value that the change gave it. */
    private record InEffect(ObjectKey key, String setting, boolean isOtherPending) {
        RefusedException refusal() {
            return new RefusedException(
                    "jpmxcfs finds no way to revert %s, which still has the value from this change"
                            .formatted(key.describe(setting)),
                    isOtherPending
                            ? "another value is pending until the guest restarts"
                            : "change it in Proxmox");
        }
    }

    private final Context context;
    private final Change change;
    private final Optional<String> named;
    private final boolean isSingle;
    private final List<Entry> entries = new ArrayList<>();
    private final Set<ChangedFile> states = new HashSet<>();

    /**
     * Looks up the events of a change.
     *
     * @param named the path that the user has given
     * @param isSingle whether the user has chosen this very change
     */
    ChangeUndo(Context context, Change change, Optional<String> named, boolean isSingle)
            throws IOException {
        this.context = context;
        this.change = change;
        this.named = named;
        this.isSingle = isSingle;
        // If all files are unknown, treat them as explicitly named.
        boolean namesUnknown =
                isSingle
                        && change.files().stream()
                                .allMatch(
                                        it -> it.isDirectory() || StateFiles.isUnknown(it.path()));
        for (ChangedFile file : change.files()) {
            if (!namesUnknown && !named.equals(Optional.of(file.path())) && isState(file)) {
                states.add(file);
            }
        }
        change.objects().forEach(this::lookUp);
    }

    /**
     * The files that a user names by the ID of a change: all of them if it has only irreplaceable
     * ones, or if it has merely brought them back from the history.
     */
    static List<String> filesNamedBy(Change change) {
        List<String> paths =
                change.files().stream()
                        .filter(file -> !file.isDirectory() && !file.isOfGuest())
                        .map(ChangedFile::path)
                        .toList();
        boolean isOnlyOfThose =
                change.files().stream()
                        .allMatch(
                                it -> it.isDirectory() || Irreplaceable.of(it.path()).isPresent());
        return isOnlyOfThose || change.head().undo().isPresent() ? paths : List.of();
    }

    private boolean isState(ChangedFile file) throws IOException {
        if (revokedBy(file).isPresent()) {
            return true;
        }
        if (BackgroundPaths.isGenerated(file.path())) {
            // A mistake with a key can be undone, and a renewal cannot.
            return change.head().madeBy() != ChangeOrigin.OTHER;
        }
        // An unknown file that was deleted with its object is restored with it.
        return file.paths().stream().anyMatch(BackgroundPaths::isState)
                || (!file.isDirectory()
                        && file.pathAfter().isPresent()
                        && context.states.isState(file.path(), file.indexBefore()));
    }

    /** The path of the credential that a change has removed or replaced. It stays as state does. */
    private static Optional<String> revokedBy(ChangedFile file) {
        return file.pathBefore()
                .filter(path -> CredentialFile.at(path).isPresent() && !file.objects().isEmpty());
    }

    private void lookUp(ChangedObject object) {
        ChangedFile file = object.file();
        Optional<String> revoked = revokedBy(file).filter(_ -> states.contains(file));
        if (revoked.isPresent()) {
            RefusedException why = RevokedSecrets.refusal(revoked.get(), file.indexBefore());
            Verdict left = new Verdict(Treatment.LEFT, why.reason(), why.remedy());
            entries.add(new Entry(object, new Event.FileChanged(file.effect()), left));
            return;
        }
        boolean isNamed = named.equals(Optional.of(file.path()));
        UndoTable table = new UndoTable(change.head(), object, isNamed, states.contains(file));
        // State is left as a whole file, also if it has objects.
        List<Event> events =
                table.isState() && object.key().kind().isUnknown()
                        ? List.of(new Event.FileChanged(file.effect()))
                        : object.events();
        events.forEach(event -> entries.add(new Entry(object, event, table.verdictOn(event))));
        object.dependents().forEach(this::lookUp);
    }

    /** Whether it has only changed Proxmox's own state. */
    boolean isOnlyState() {
        return !entries.isEmpty() && entries.stream().allMatch(entry -> entry.is(Treatment.LEFT));
    }

    /** A sentence for each file of state that stays. The plan has its own note on SDN. */
    List<String> statesLeft() {
        return entries.stream()
                .filter(entry -> entry.is(Treatment.LEFT) && states.contains(entry.object.file()))
                .filter(entry -> !entry.isApply())
                .map(entry -> entry.verdict.refusal().getMessage())
                .distinct()
                .toList();
    }

    /**
     * A copy of the draft without the change.
     *
     * @param takenBack the numbers of the later changes that the draft is without
     * @param removedWhole the lives of guests that are removed with their creation, as they are now
     */
    Draft applyTo(Draft before, Set<Long> takenBack, Set<Long> removedWhole) throws IOException {
        try {
            return takeBack(before, takenBack, removedWhole);
        } catch (DependentChangesException refused) {
            throw refused;
        } catch (RefusedException refused) {
            if (change.head().madeBy() != ChangeOrigin.UNKNOWN) {
                throw refused;
            }
            Change edit = new Change(change.head().asEdit(), change.files());
            Draft draft;
            try {
                draft =
                        new ChangeUndo(context, edit, named, isSingle)
                                .takeBack(before, takenBack, removedWhole);
            } catch (RefusedException eitherWay) {
                throw refused;
            }
            return despiteDoubt(draft, refused);
        }
    }

    /** Accepts, only if forced, a draft that is right unless Proxmox made the change. */
    private Draft despiteDoubt(Draft draft, RefusedException ifByProxmox) throws RefusedException {
        String doubt = DOUBT + ifByProxmox.reason();
        if (!context.options.isForced()) {
            throw ifByProxmox.withReason(doubt);
        }
        draft.addFinding(doubt);
        return draft;
    }

    private Draft takeBack(Draft before, Set<Long> takenBack, Set<Long> removedWhole)
            throws IOException {
        for (Entry entry : entries) {
            if (entry.is(Treatment.REFUSED)) {
                check(entry, before);
            }
        }
        Draft draft = new Draft(before);
        boolean hasObjects = change.files().stream().anyMatch(file -> !file.objects().isEmpty());
        for (ChangedFile file : change.files()) {
            if (file.isOfGuest() && removedWhole.contains(file.guest().orElseThrow().life())) {
                fileUndo(file, draft, takenBack).planRemoval();
            } else if (!states.contains(file) && !(hasObjects && file.isBlank())) {
                // Proxmox may have filled a blank file since.
                fileUndo(file, draft, takenBack).plan(named);
                if (!file.isDirectory()) {
                    draft.noteEarlier(file.path(), context.versions.before(file));
                }
            }
        }
        new DroppedEntries(context, change.head(), takenBack).restoreIn(draft, before);
        new Dependence(context, change, takenBack, draft).check(before);
        entries.stream()
                .filter(entry -> entry.is(Treatment.PARTLY_REVERSED))
                .forEach(entry -> draft.note(entry.verdict.text()));
        List<String> notes = draft.notes().subList(before.notes().size(), draft.notes().size());
        if (!draft.differsFrom(before) && !notes.isEmpty() && !isAcceptedAsPending(draft)) {
            throw entries.stream().anyMatch(entry -> entry.is(Treatment.PARTLY_REVERSED))
                    ? new RefusedException(
                            "the change replaced the data on the disks, and there is no setting to revert",
                            "only a backup can restore the earlier data")
                    : new RefusedException(String.join("; ", notes), "");
        }
        return draft;
    }

    private void check(Entry entry, Draft draft) throws IOException {
        new GuestAdvice(context, change.head(), draft, entry.object, entry.verdict)
                .check(entry.event);
    }

    /** Whether the change counts as undone, although a guest keeps its value until a restart. */
    private boolean isAcceptedAsPending(Draft draft) throws IOException {
        if (!context.options.acceptsPendingUndo()) {
            return false;
        }
        for (ChangedFile file : change.files()) {
            String path = draft.locate(file.path());
            if (file.isOfGuest()
                    && GuestReversal.isUndoPending(
                            new Versions(
                                    path,
                                    context.versions.before(file),
                                    context.versions.after(file),
                                    draft.content(path)))) {
                return true;
            }
        }
        return false;
    }

    private FileUndo fileUndo(ChangedFile file, Draft draft, Set<Long> takenBack)
            throws IOException {
        LaterChanges later = new LaterChanges(context.view, context.versions, file, takenBack);
        return new FileUndo(context, change, file, later, draft);
    }

    /** A sentence for each secret of some objects that the later of two drafts has brought back. */
    List<String> secretsBetween(Draft before, Draft after, Predicate<ChangedObject> isWanted)
            throws IOException {
        List<String> secrets = new ArrayList<>();
        for (Entry entry : entries.stream().filter(it -> isWanted.test(it.object)).toList()) {
            String path = entry.object.file().path();
            boolean isWritten =
                    entry.object.file().isOfGuest()
                            ? !Versions.isSame(
                                    before.content(before.locate(path)),
                                    after.content(after.locate(path)))
                            : after.differsFrom(before);
            if (entry.is(Treatment.RETURNS_SECRET)
                    && isWritten
                    && !(TreePaths.isSecret(path)
                            && lines(before, path).containsAll(lines(after, path)))) {
                secrets.add(entry.verdict.text());
            } else if (entry.event instanceof Event.FileChanged
                    && gainsSecret(path, before, after)) {
                secrets.add(
                        entry.object.key()
                                + ": the undo would restore a line that contains an earlier secret");
            }
        }
        return secrets;
    }

    /** The view has no contents of files without settings, so the table cannot know this. */
    private static boolean gainsSecret(String path, Draft before, Draft after) throws IOException {
        Set<String> present = lines(before, path).stream().map(ScannedLine::text).collect(toSet());
        return lines(after, path).stream()
                .anyMatch(line -> !present.contains(line.text()) && !line.places().isEmpty());
    }

    private static List<ScannedLine> lines(Draft draft, String path) throws IOException {
        return SecretSettings.lines(draft.content(path).map(Names::ofBytes).orElse(""));
    }

    /** Refuses a change for which nothing was planned, unless it is out of effect. */
    void requireUndone(Draft draft) throws IOException {
        for (Entry entry : entries) {
            if (entry.isApply()) {
                check(entry, draft);
            }
        }
        Optional<Entry> left = entries.stream().filter(it -> it.is(Treatment.LEFT)).findFirst();
        if (left.isPresent()
                && entries.stream()
                        .allMatch(it -> it.is(Treatment.LEFT) || it.object.file().isDirectory())) {
            check(left.get(), draft);
        }
        // Beside files, a directory is a side effect that others may use by now.
        boolean isOfDirectories = change.files().stream().allMatch(ChangedFile::isDirectory);
        for (Entry entry : entries) {
            ChangedFile file = entry.object.file();
            if (isOfDirectories
                    && file.pathAfter().isPresent()
                    && !(entry.event instanceof Event.Unchanged)
                    && draft.tree().kind(file.path()) == SharedFiles.Kind.DIRECTORY) {
                throw new RefusedException(
                        "the directory %s is not empty".formatted(Printable.path(file.path())),
                        "remove its files first");
            }
        }
        Optional<InEffect> value = inEffect(draft).stream().findFirst();
        if (value.isPresent() && !isAcceptedAsPending(draft)) {
            throw value.get().refusal();
        }
    }

    /**
     * Refuses a change whose value a guest keeps until it restarts. Among several changes, any
     * other value in effect may be the one that the undo of an earlier change has brought back.
     */
    void requireNoPendingUndo(Draft draft) throws IOException {
        for (InEffect value : inEffect(draft)) {
            if (value.isOtherPending) {
                throw value.refusal();
            }
        }
    }

    private List<InEffect> inEffect(Draft draft) throws IOException {
        List<InEffect> values = new ArrayList<>();
        for (Entry entry : entries) {
            ChangedFile file = entry.object.file();
            if (entry.event instanceof Event.Edited edit) {
                values.addAll(
                        inEffect(draft, file, edit.section().key(), edit.section().settings()));
            } else if (entry.event instanceof Event.PendingApplied applied) {
                values.addAll(inEffect(draft, file, entry.object.key(), applied.settings()));
            }
        }
        return values;
    }

    private static List<InEffect> inEffect(
            Draft draft, ChangedFile file, ObjectKey key, List<SettingChange> settings)
            throws IOException {
        String path = draft.locate(file.path());
        Optional<ObjectFile> present = ObjectFile.read(path, draft.content(path));
        Optional<ConfigObject> object = present.flatMap(read -> read.find(key));
        List<InEffect> values = new ArrayList<>();
        for (SettingChange setting : settings) {
            // Proxmox renumbers unused disks, and a masked secret tells nothing.
            boolean isKnown =
                    !setting.before().equals(setting.after())
                            && !(Disk.isUnused(setting.name()) && setting.after().isEmpty());
            if (isKnown
                    && object.isPresent()
                    && object.get().setting(setting.name()).equals(setting.after())) {
                boolean isPending =
                        file.isOfGuest()
                                && new GuestSettings(key, present.get()).isPending(setting.name());
                values.add(new InEffect(key, setting.name(), isPending));
            }
        }
        return values;
    }
}
