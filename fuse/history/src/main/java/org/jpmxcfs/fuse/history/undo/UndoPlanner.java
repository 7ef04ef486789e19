package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.Event;
import org.jpmxcfs.fuse.history.legacy.EditSearch;
import org.jpmxcfs.fuse.history.undo.plan.RestorationTarget;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.CompleteListing;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.author.StateFiles;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.ProgressListener;

/**
 * Plans to take changes back and to keep later ones. A change, or its chosen settings, is taken
 * back as a whole or not at all. Planning writes nothing.
 */
public final class UndoPlanner {
    private final HistoryView view;
    private final OpenPast past;
    private final ChangeUndo.Context context;

    /** The past must be opened after the view, so that it has all of the view's entries. */
    public UndoPlanner(
            HistoryView view,
            OpenPast past,
            RestorationTarget target,
            ProgressListener progress,
            UndoOptions options) {
        this.view = view;
        this.past = past;
        this.context =
                new ChangeUndo.Context(
                        view,
                        past,
                        new FileVersions(past.timeline(), progress),
                        new NameIndex(view),
                        StateFiles.in(past),
                        target,
                        options,
                        Optional.empty(),
                        Set.of());
    }

    /**
     * Plans to undo the change that an entry is part of.
     *
     * @throws RefusedException if there is no such change, or if it cannot be undone; a {@link
     *     DependentChangesException} if later changes depend on it
     */
    public UndoPlan of(long number) throws IOException {
        return plan(find(number), Optional.empty());
    }

    /**
     * The same for a change of a guest, as a whole, or for what a change did to another object, or
     * at or below a path.
     */
    public UndoPlan of(long number, Subject subject) throws IOException {
        past.timeline().requireKnown(number);
        Optional<Change> whole = view.unabridged(number);
        Optional<Change> part = Optional.empty();
        if (whole.isPresent()) {
            long last = whole.get().head().number();
            ChangeFilter only =
                    new ChangeFilter(
                            Optional.of(Moment.after(last - 1)),
                            Optional.of(Moment.after(last)),
                            Optional.empty(),
                            _ -> true);
            ChangeQuery query = ChangeQuery.includingQuiet(subject, only).includingRequests();
            for (Change found : view.newest(query, 1)) {
                part = Optional.of(view.expander(query).expand(found));
            }
        }
        if (part.isEmpty() && whole.isPresent() && subject instanceof Subject.OfGuest of) {
            ChangeHead head = whole.get().head();
            HistoryView.Membership membership = view.membership(of.guest(), head.number());
            if (membership == HistoryView.Membership.SHARED) {
                throw new RefusedException(
                        "change %s has changed more than the place of %s in a job, pool or HA rule"
                                .formatted(head.label(), subject.label()),
                        "'jpmxcfs undo %s' undoes all of it".formatted(head.label()));
            }
            part = whole.filter(_ -> membership == HistoryView.Membership.EXCLUSIVE);
        }
        if (part.isEmpty() && subject instanceof Subject.OfPath) {
            part = ofJournal(subject.path(), number);
        }
        if (part.isEmpty()) {
            throw new RefusedException(
                    "change %s has not changed %s"
                            .formatted(
                                    whole.map(it -> it.head().label())
                                            .orElse(Long.toString(number)),
                                    subject.label()),
                    "'jpmxcfs history %s' lists its changes"
                            .formatted(ShellWord.ofTree(subject.path())));
        }
        if (subject instanceof Subject.OfGuest) {
            return plan(whole.orElseThrow(), Optional.empty());
        }
        if (subject.path().equals(UserFile.PATH)) {
            // Whoever has created an object of SDN again may want what an apply has dropped.
            part = part.map(it -> it.withCleanupsAsEdits(Event.CleanedUp::isOfSdn));
        }
        if (subject instanceof Subject.OfObjects) {
            context.load(List.of(part.get()));
        }
        return plan(
                SelectedChanges.separateParts(part.get(), subject, context),
                Optional.of(subject.path()));
    }

    /** Plans to undo all selected changes, newest first, and lists those that cannot be undone. */
    public SelectionPlan ofAll(UndoSelection selection, SelectionPlan.Retry retry)
            throws IOException {
        LongSummaryStatistics listed = new LongSummaryStatistics();
        for (long number : selection.numbers()) {
            listed.accept(find(number).head().number());
        }
        ChangeFilter filter = selection.filter();
        if (listed.getCount() > 0) {
            filter =
                    new ChangeFilter(
                            Optional.of(Moment.after(listed.getMin() - 1)),
                            Optional.of(Moment.after(listed.getMax())),
                            filter.by(),
                            filter.path());
        }
        UndoSelection bounded = new UndoSelection(filter, selection.subject(), selection.numbers());
        return new SelectionUndo(context.selecting(filter), bounded, retry).plan();
    }

    private Change find(long number) throws IOException {
        if (number > past.timeline().lastIndex()) {
            throw new UserException(
                    "there is no change %d yet; 'jpmxcfs history' lists the changes"
                            .formatted(number));
        }
        past.timeline().requireKnown(number);
        return view.unabridged(number)
                .orElseThrow(() ->
                        new RefusedException(
                                "there is no change " + number,
                                "'jpmxcfs history' lists the changes"));
    }

    /** A change of a file that the view leaves out, such as the state of a service. */
    private Optional<Change> ofJournal(String path, long number) throws IOException {
        LiveHistory history = past.history(ProgressListener.NONE);
        return new EditSearch(history, path)
                .with(number)
                .filter(change ->
                        change.takeover() == null && !ChangeFilter.isInView(change.place()))
                .map(change -> CompleteListing.changeOf(change, history.nodes()));
    }

    private UndoPlan plan(Change change, Optional<String> named) throws IOException {
        return new SingleUndo(context, change, named).plan();
    }
}
