package org.jpmxcfs.fuse.tab;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.files.SharedFiles;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.Moment;
import org.jpmxcfs.fuse.history.OpenPast;
import org.jpmxcfs.fuse.history.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.RestorationTarget;
import org.jpmxcfs.fuse.history.undo.Undo;
import org.jpmxcfs.fuse.history.undo.UndoPlan;
import org.jpmxcfs.fuse.history.view.Change;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.ChangedFile;
import org.jpmxcfs.fuse.history.view.GuestLife;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.proxmox.ProxmoxApi;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck.Findings;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.WorkBudget;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Answers the requests of the tab. It changes nothing. A worker of pvedaemon waits for each answer,
 * so none takes long, and none starts a program of Proxmox. Any thread.
 *
 * @param node the name of this node
 * @param workMax after which a request is refused
 */
public record HistoryTab(
        String node, DataDirectory data, SharedFiles tree, Views views, Duration workMax) {
    /** A search ends after this time, and the next page continues it. */
    private static final Duration SEARCH_MAX = Duration.ofMillis(700);

    /** pvedaemon has given up by then. */
    public static final Duration WORK_MAX = Duration.ofSeconds(2);

    private static final long ALLOCATED_BYTES_MAX = 512L << 20;
    private static final long KEPT_BYTES_MAX = 64L << 20;
    private static final int BATCH_CHANGES = 50;
    private static final int PAGE_ROWS_MAX = 500;
    private static final ProgressListener WITHIN_BUDGET = (done, all) -> WorkBudget.check();

    /** Opens the view of the present history. */
    @FunctionalInterface
    public interface Views {
        HistoryView open(ProgressListener progress) throws IOException;
    }

    @FunctionalInterface
    private interface Question<R> {
        R ask(HistoryView view) throws IOException;
    }

    /** One page of the changes that a user may see. */
    public TabChanges changes(TabUser user, TabQuery query) throws IOException {
        return withinBudget(view -> page(view, user, query));
    }

    /** Plans to undo what a change did to the configuration of a guest. */
    public TabUndo undo(TabUser user, long guest, long number) throws IOException {
        return withinBudget(view -> plan(view, user, present(view, user, guest), number));
    }

    /** The findings of {@code check}. They name objects of all kinds. */
    public static Findings findings(TabUser user, WorkBudget.Work<Findings> check)
            throws IOException {
        if (!user.auditsEverything()) {
            throw new RefusedException(
                    "findings name guests, users, storages and networks",
                    "they need the role PVEAuditor on /");
        }
        return check.run();
    }

    private <R> R withinBudget(Question<R> question) throws IOException {
        WorkBudget budget =
                WorkBudget.begin(
                        System.nanoTime() + workMax.toNanos(), ALLOCATED_BYTES_MAX, KEPT_BYTES_MAX);
        try (budget;
                HistoryView view = views.open(WITHIN_BUDGET)) {
            return question.ask(view);
        } catch (WorkBudget.Exceeded exceeded) {
            throw new RefusedException(
                    "the history on %s cannot answer now: %s".formatted(node, budget.excess()),
                    "try again, or use 'jpmxcfs history' there");
        }
    }

    private TabChanges page(HistoryView view, TabUser user, TabQuery query) throws IOException {
        Subject subject = subject(view, user, query);
        TabRows shown = new TabRows(new AllowList(user, view.guests(), node), query);
        long deadlineNanos = System.nanoTime() + SEARCH_MAX.toNanos();
        List<TabChanges.Row> rows = new ArrayList<>();
        int count = 0;
        long before = query.before();
        do {
            List<Change> batch =
                    view.newest(ChangeQuery.of(subject, filter(query, before)), BATCH_CHANGES);
            for (int i = batch.size() - 1; i >= 0; i--) {
                if (count == query.limit() || rows.size() >= PAGE_ROWS_MAX) {
                    return new TabChanges(node, rows, before);
                }
                count += rows.addAll(shown.of(batch.get(i))) ? 1 : 0;
                before = batch.get(i).head().number();
            }
            if (batch.size() < BATCH_CHANGES) {
                return new TabChanges(node, rows, 0);
            }
        } while (System.nanoTime() - deadlineNanos < 0);
        return new TabChanges(node, rows, before);
    }

    private static ChangeFilter filter(TabQuery query, long before) {
        Optional<Moment> until =
                before > 0 ? Optional.of(Moment.after(before - 1)) : time(query.until(), 999);
        return new ChangeFilter(time(query.since(), 0), until, Optional.empty(), path -> true);
    }

    private static Optional<Moment> time(long seconds, long millis) {
        return seconds == 0
                ? Optional.empty()
                : Optional.of(Moment.at(Instant.ofEpochSecond(seconds).plusMillis(millis)));
    }

    private Subject subject(HistoryView view, TabUser user, TabQuery query) throws IOException {
        if (query.guest() != 0) {
            return new Subject.OfGuest(present(view, user, query.guest()));
        }
        return query.node().isEmpty()
                ? Subject.OfPath.EVERYTHING
                : new Subject.OfPath(GuestPath.NODES + query.node());
    }

    private GuestLife present(HistoryView view, TabUser user, long id) throws IOException {
        return view.guests().withId(id).stream()
                .filter(guest -> !guest.isDestroyed() && user.auditsGuest(id))
                .findFirst()
                .orElseThrow(() -> new RefusedException("there is no guest " + id, ""));
    }

    private TabUndo plan(HistoryView view, TabUser user, GuestLife guest, long number)
            throws IOException {
        ChangedFile file =
                view.change(number).stream()
                        .flatMap(change -> change.files().stream())
                        .filter(one -> one.isOf(guest) && GuestPath.parse(one.path()) != null)
                        .filter(one -> !AllowList.isFromBefore(one, guest))
                        .findFirst()
                        .orElseThrow(
                                () ->
                                        new RefusedException(
                                                "%s has no change %d of its settings"
                                                        .formatted(guest.key(), number),
                                                ""));
        UndoPlan plan = planFile(view, user, number, file);
        for (Action action : plan.files().actions()) {
            GuestPath path = GuestPath.parse(action.path());
            if (action.guestUpdate().isPresent() && path.id() == guest.path().id()) {
                TabUndo.Parts parts = TabUndo.Parts.of(action.guestUpdate().get(), user);
                return new TabUndo(
                        node,
                        TabUndo.routeOf(path),
                        ProxmoxApi.digest(action.present().orElseThrow()),
                        parts.settings(),
                        parts.requests(),
                        parts.forRoot(),
                        "jpmxcfs undo " + number,
                        plan.notes());
            }
        }
        throw new RefusedException("change %d is undone already".formatted(number), "");
    }

    /** Plans one file only: the change may have touched others, which the user may not see. */
    private UndoPlan planFile(HistoryView view, TabUser user, long number, ChangedFile file)
            throws IOException {
        AllowList allowed = new AllowList(user, view.guests(), node);
        try (OpenPast past = OpenPast.of(data)) {
            return new Undo(view, past, RestorationTarget.of(tree), WITHIN_BUDGET, allowed::author)
                    .of(number, new Subject.OfPath(file.path()));
        }
    }
}
