package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jpmxcfs.fuse.data.files.Printable;
import org.jpmxcfs.fuse.history.AuthorText;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.EditSearch;
import org.jpmxcfs.fuse.history.Moment;
import org.jpmxcfs.fuse.history.OpenPast;
import org.jpmxcfs.fuse.history.RestorationTarget;
import org.jpmxcfs.fuse.history.UndoNote;
import org.jpmxcfs.fuse.history.view.Change;
import org.jpmxcfs.fuse.history.view.ChangeHead;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.ChangedFile;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.ProgressListener;

/**
 * Plans to take changes back and to keep later ones. A change is taken back as a whole or not at
 * all. Planning writes nothing.
 */
public final class Undo {
    private final HistoryView view;
    private final OpenPast past;
    private final RestorationTarget target;
    private final FileVersions versions;
    private final Function<ChangeHead, String> authors;

    /** The past must be opened after the view, so that it has all of the view's entries. */
    public Undo(
            HistoryView view, OpenPast past, RestorationTarget target, ProgressListener progress) {
        this(view, past, target, progress, head -> new AuthorText().user(head.by()));
    }

    /**
     * The same for a reader who may not know every author.
     *
     * @param authors what a refusal calls the author of a change that stands in the way
     */
    public Undo(
            HistoryView view,
            OpenPast past,
            RestorationTarget target,
            ProgressListener progress,
            Function<ChangeHead, String> authors) {
        this.authors = authors;
        this.view = view;
        this.past = past;
        this.target = target;
        this.versions = new FileVersions(past.timeline(), progress);
    }

    /**
     * Plans to undo the change that an entry is part of.
     *
     * @throws RefusedException if there is no such change, or if it cannot be undone
     */
    public UndoPlan of(long number) throws IOException {
        return plan(find(number), Optional.empty());
    }

    /**
     * The same for a change of a guest, as a whole, or for what a change did at or below a path.
     */
    public UndoPlan of(long number, Subject subject) throws IOException {
        past.timeline().requireHeld(number);
        Optional<Change> whole = view.change(number);
        Optional<Change> part = Optional.empty();
        if (whole.isPresent()) {
            long last = whole.get().head().number();
            ChangeFilter only =
                    new ChangeFilter(
                            Optional.of(Moment.after(last - 1)),
                            Optional.of(Moment.after(last)),
                            Optional.empty(),
                            path -> true);
            ChangeQuery query =
                    new ChangeQuery(subject, only, Optional.empty(), Optional.empty(), true);
            part = view.newest(query, 1).stream().findFirst();
        }
        if (part.isEmpty() && subject instanceof Subject.OfPath) {
            part = ofJournal(subject.path(), number);
        }
        if (part.isEmpty()) {
            throw new RefusedException(
                    "%s has no change %d".formatted(Printable.path(subject.path()), number),
                    "'jpmxcfs history PATH' lists them");
        }
        return subject instanceof Subject.OfGuest
                ? plan(whole.orElseThrow(), Optional.empty())
                : plan(part.get(), Optional.of(subject.path()));
    }

    /** Plans to undo all selected changes, newest first, and lists those that cannot be undone. */
    public UndoPlan ofAll(ChangeFilter filter) throws IOException {
        List<Change> changes = new ArrayList<>();
        view.forEach(
                ChangeQuery.of(Subject.OfPath.EVERYTHING, filter),
                change -> change.head().taskType().equals(UndoNote.TASK) || changes.add(change));
        Collections.reverse(changes);
        versions.load(changes);
        Draft draft = new Draft(target);
        Set<Long> takenBack = new HashSet<>();
        List<ChangeHead> undone = new ArrayList<>();
        List<UndoPlan.Skipped> skipped = new ArrayList<>();
        for (Change change : changes) {
            try {
                Draft next = undo(change, draft, takenBack, Optional.empty());
                takenBack.add(change.head().number());
                if (next.differsFrom(draft)) {
                    undone.add(change.head());
                }
                draft = next;
            } catch (RefusedException refused) {
                skipped.add(new UndoPlan.Skipped(change.head(), refused.getMessage()));
            }
        }
        withoutUser(filter).ifPresent(draft::note);
        return new UndoPlan(undone, skipped, draft.notes(), draft.plan());
    }

    /** Warns of changes in the same time that may be of the same user, as nobody is named. */
    private Optional<String> withoutUser(ChangeFilter filter) throws IOException {
        ChangeFilter ofAll =
                new ChangeFilter(filter.since(), filter.until(), Optional.empty(), filter.path());
        List<String> numbers = new ArrayList<>();
        view.forEach(
                ChangeQuery.of(Subject.OfPath.EVERYTHING, ofAll),
                change -> {
                    Author by = change.head().by();
                    if (!by.isKnown() || (by.isApiWorker() && by.apiUser().isEmpty())) {
                        numbers.add(Long.toString(change.head().number()));
                    }
                    return true;
                });
        return numbers.isEmpty() || filter.by().isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "changes whose user is unknown are not selected: "
                                + String.join(", ", numbers));
    }

    private Change find(long number) throws IOException {
        past.timeline().requireHeld(number);
        return view.change(number)
                .orElseThrow(
                        () ->
                                new RefusedException(
                                        "there is no change " + number,
                                        "'jpmxcfs history' lists them"));
    }

    /** A change of a file that the view leaves out, such as the state of a service. */
    private Optional<Change> ofJournal(String path, long number) throws IOException {
        LiveHistory history = past.history(ProgressListener.NONE);
        return new EditSearch(history, path)
                .with(number)
                .filter(change -> change.takeover() == null && !HistoryView.covers(change.place()))
                .map(change -> asChange(change, history.nodes().of(change.origin())));
    }

    private static Change asChange(PathChange change, String node) {
        boolean existed = change.sizeBefore() != PathChange.ABSENT || change.target() != null;
        ChangedFile file =
                new ChangedFile(
                        Optional.of(change.path()).filter(path -> existed),
                        Optional.of(change.place())
                                .filter(path -> change.sizeAfter() != PathChange.ABSENT),
                        change.firstIndex() - 1,
                        change.index(),
                        false,
                        Optional.empty(),
                        List.of(),
                        true);
        ChangeHead head =
                new ChangeHead(
                        change.index(),
                        change.firstIndex(),
                        change.timeMillis(),
                        change.origin(),
                        node,
                        change.by(),
                        Optional.empty());
        return new Change(head, List.of(file));
    }

    private UndoPlan plan(Change change, Optional<String> named) throws IOException {
        versions.load(List.of(change));
        try {
            Draft draft = undo(change, new Draft(target), Set.of(), named);
            return new UndoPlan(List.of(change.head()), List.of(), draft.notes(), draft.plan());
        } catch (RefusedException refused) {
            throw new RefusedException(
                    "change %d cannot be undone: %s"
                            .formatted(change.head().number(), refused.reason()),
                    refused.remedy());
        }
    }

    private Draft undo(Change change, Draft before, Set<Long> takenBack, Optional<String> named)
            throws IOException {
        Draft draft = new Draft(before);
        boolean hasObjects = change.files().stream().anyMatch(file -> !file.objects().isEmpty());
        for (ChangedFile file : change.files()) {
            if (hasObjects && file.isBlank()) {
                continue; // a side effect, which Proxmox may have filled since
            }
            LaterChanges later = new LaterChanges(view, versions, file, takenBack);
            new FileUndo(
                            change.head(),
                            file,
                            versions,
                            later,
                            draft,
                            target,
                            past.timeline(),
                            authors)
                    .plan(named);
        }
        List<String> notes = draft.notes().subList(before.notes().size(), draft.notes().size());
        if (!draft.differsFrom(before) && !notes.isEmpty()) {
            throw new RefusedException(String.join("; ", notes), "");
        }
        return draft;
    }
}
