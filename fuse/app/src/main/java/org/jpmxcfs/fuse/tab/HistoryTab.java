package org.jpmxcfs.fuse.tab;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.control.StartingException;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.ChangedObject;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.change.UndoNote;
import org.jpmxcfs.fuse.history.service.HistoryReader;
import org.jpmxcfs.fuse.history.service.HistoryService;
import org.jpmxcfs.fuse.history.service.HistoryUnavailableException;
import org.jpmxcfs.fuse.history.undo.DependentChangesException;
import org.jpmxcfs.fuse.history.undo.UndoOptions;
import org.jpmxcfs.fuse.history.undo.UndoPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.undo.plan.RestorationTarget;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.Coverage;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.proxmox.ProxmoxApi;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck.Findings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.status.AuthorStatus;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.PmxcfsState;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Answers the requests of the tab. It writes nothing but the notes of undos. A worker of pvedaemon
 * waits for each answer, so none takes long, and none starts a program of Proxmox. Any thread.
 *
 * @param node the name of this node
 * @param notes see {@link TabChanges#notes}
 * @param numberedBy see {@link UndoPlan#numberedBy}
 * @param workMax after which a request is refused
 */
public record HistoryTab(
        String node,
        HistoryService history,
        SharedFiles tree,
        Supplier<Notes> notes,
        Supplier<Optional<String>> numberedBy,
        Duration workMax) {
    /** A search ends after this time, and the next page continues it. */
    private static final Duration SEARCH_MAX = Duration.ofMillis(700);

    /** pvedaemon has given up by then. */
    public static final Duration WORK_MAX = Duration.ofSeconds(2);

    /** Nobody waits for it, and a node that misses it is not asked for a minute. */
    private static final Duration ANNOUNCEMENT_MAX = Duration.ofSeconds(20);

    private static final int BATCH_CHANGES = 50;

    private static final int PAGE_ROWS_MAX = 500;

    /**
     * What a list may lack.
     *
     * @param isBehindProxmox whether Proxmox on this node may have a newer configuration. Its
     *     privileges for a guest may then be those of a later guest with the same id.
     * @param ofAuthors sentences about the nodes whose changes have no user
     */
    public record Notes(
            Optional<String> whyNotRecording, boolean isBehindProxmox, List<String> ofAuthors) {
        public static Notes of(NodeStatus status) {
            AuthorStatus authors = status.order().authors();
            List<String> remarks = authors == null ? List.of() : authors.remarks();
            Optional<String> reason = status.whyNotRecording();
            Optional<PmxcfsState> pmxcfs = status.pmxcfsState();
            if (pmxcfs.equals(Optional.of(PmxcfsState.NO_QUORUM))) {
                return new Notes(
                        Optional.of("pmxcfs has no quorum (see 'pvecm status' there)"),
                        false,
                        remarks);
            }
            return new Notes(reason, pmxcfs.isPresent() && reason.isPresent(), remarks);
        }
    }

    /** One page of the changes that a user may see, up to the next gap that another node covers. */
    public TabChanges changes(TabRequests.ListChanges asked) throws IOException {
        Notes noted = notes.get();
        return read(noted, workMax, reader -> page(reader.view(), asked, noted));
    }

    /** The periods for which this node can be asked now. */
    public List<Coverage.Period> periods() throws IOException {
        try {
            return read(
                    notes.get(), ANNOUNCEMENT_MAX, reader -> reader.view().coverage().periods());
        } catch (RefusedException | StartingException cannotAnswer) {
            return List.of();
        }
    }

    /** Who set each present setting of a guest. */
    public TabBlame blame(TabUser user, long guest) throws IOException {
        return read(
                notes.get(),
                workMax,
                reader -> {
                    HistoryView view = reader.view();
                    return TabBlame.of(
                            node,
                            view,
                            present(view, user, guest),
                            new AllowList(user, view, node));
                });
    }

    /**
     * Plans to undo what a change did to the configuration of a guest, and announces the undo if
     * that is asked for.
     */
    public TabUndo undo(TabRequests.PlanUndo asked) throws IOException {
        return readForUndo(reader -> {
            GuestLife guest = present(reader.view(), asked.user(), asked.guest());
            return tree.readInOneLook(files -> plan(reader, files, guest, asked));
        });
    }

    /**
     * Plans to undo a whole change, of which the user sees at least a part, and announces the undo
     * if that is asked for.
     */
    public TabPlan plan(TabRequests.PlanWholeUndo asked) throws IOException {
        return readForUndo(reader -> tree.readInOneLook(files -> planWhole(reader, files, asked)));
    }

    /** Deletes the note of a user's undo, if there is one. */
    public Request.Done endUndo(TabRequests.EndUndo asked) throws IOException {
        String note = UndoNote.pathForTab(Names.ofText(asked.user()));
        if (tree.kind(note) != SharedFiles.Kind.NOTHING) {
            tree.delete(note);
        }
        return new Request.Done();
    }

    /** The findings of {@code check}. They name objects of all kinds. */
    public static Findings findings(TabUser user, Supplier<Findings> check)
            throws RefusedException {
        if (!user.auditsEverything()) {
            throw new RefusedException(
                    "findings name guests, users, storages and networks",
                    "they need the role PVEAuditor on /");
        }
        return check.get();
    }

    /** A node that does not record may lack the present settings, or cannot change them. */
    private <R> R readForUndo(HistoryService.Query<R> query) throws IOException {
        Notes noted = notes.get();
        refuseUnlessRecording(noted);
        return read(noted, workMax, query);
    }

    private void refuseUnlessRecording(Notes noted) throws RefusedException {
        if (noted.whyNotRecording().isPresent()) {
            throw new RefusedException(notRecording(noted.whyNotRecording().get()), "");
        }
    }

    private <R> R read(Notes noted, Duration limit, HistoryService.Query<R> query)
            throws IOException {
        if (noted.isBehindProxmox()) {
            refuseUnlessRecording(noted);
        }
        try {
            return history.read(limit, query);
        } catch (HistoryUnavailableException.Behind behind) {
            throw new StartingException("on %s, %s".formatted(node, behind.getMessage()));
        } catch (HistoryUnavailableException unavailable) {
            throw new RefusedException(
                    "the history on %s cannot answer now: %s"
                            .formatted(node, unavailable.getMessage()),
                    "try again, or use 'jpmxcfs history' there");
        }
    }

    private String notRecording(String reason) {
        return "the history on %s is not up to date: %s".formatted(node, reason);
    }

    private TabChanges page(HistoryView view, TabRequests.ListChanges asked, Notes noted)
            throws IOException {
        TabUser user = asked.user();
        TabQuery query = asked.query();
        Subject subject = subject(view, user, query);
        ChangeQuery whole = ChangeQuery.of(subject, filter(query, OptionalLong.empty()));
        Optional<PageCursor> cursor = PageCursor.parse(query.before());
        PageBounds bounds = PageBounds.of(view.coverage(), whole, cursor, asked.elsewhere());
        TabRows shown = new TabRows(user, new AllowList(user, view, node), view, query);
        List<TabChanges.Row> rows = new ArrayList<>();
        OptionalLong stop = addRows(shown, subject, bounds, rows);
        boolean isContinued = cursor.filter(PageCursor.BelowChange.class::isInstance).isPresent();
        Optional<String> warning = noted.whyNotRecording().map(this::notRecording);
        return new TabChanges(
                node,
                GapRows.addedTo(rows, bounds.gapsUntil(stop)),
                bounds.next(stop).map(PageCursor::encoded).orElse(0L),
                Stream.concat(warning.stream(), noted.ofAuthors().stream()).toList(),
                warning.orElse(""),
                query.isByContent() && !isContinued && hasUnsearched(view, subject));
    }

    /**
     * Adds the rows of one page.
     *
     * @return the number below which this node continues; empty if it has no further page
     */
    private static OptionalLong addRows(
            TabRows shown, Subject subject, PageBounds bounds, List<TabChanges.Row> rows)
            throws IOException {
        TabQuery query = shown.query();
        long deadlineNanos = System.nanoTime() + SEARCH_MAX.toNanos();
        int count = 0;
        OptionalLong below = bounds.start().below();
        do {
            ChangeQuery older =
                    ChangeQuery.of(subject, filter(query, below))
                            .includingRequests()
                            .includingMemberships();
            List<Change> batch = shown.view().newest(older, BATCH_CHANGES);
            for (int i = batch.size() - 1; i >= 0; i--) {
                ChangeHead head = batch.get(i).head();
                if (bounds.isHandedOver(head.number())) {
                    return OptionalLong.empty();
                }
                boolean isFull = count >= query.limit() || rows.size() >= PAGE_ROWS_MAX;
                if (isFull && bounds.mayEndAt(below.orElseThrow())) {
                    return below;
                }
                if (!bounds.isShownAlready(head)) {
                    count += rows.addAll(shown.of(batch.get(i))) ? 1 : 0;
                }
                below = OptionalLong.of(head.number());
            }
            if (batch.size() < BATCH_CHANGES) {
                return OptionalLong.empty();
            }
        } while (System.nanoTime() - deadlineNanos < 0 || !bounds.mayEndAt(below.orElseThrow()));
        return below;
    }

    /** The files, number and times of such changes may be hidden from the user. */
    private static boolean hasUnsearched(HistoryView view, Subject subject) throws IOException {
        ChangeQuery ever = ChangeQuery.of(subject, ChangeFilter.ALL).includingMemberships();
        return view.unsearched(ever.ofKinds(Set.of(ObjectKind.values()))).isPresent();
    }

    private static ChangeFilter filter(TabQuery query, OptionalLong below) {
        Optional<Moment> until =
                below.isPresent()
                        ? Optional.of(Moment.after(below.getAsLong() - 1))
                        : time(query.until(), 999);
        return new ChangeFilter(time(query.since(), 0), until, Optional.empty(), _ -> true);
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

    private TabPlan planWhole(
            HistoryReader reader, SharedFiles files, TabRequests.PlanWholeUndo asked)
            throws IOException {
        TabUser user = asked.user();
        long number = asked.change();
        HistoryView view = reader.view();
        AllowList allowed = new AllowList(user, view, node);
        Optional<Change> found = view.change(number);
        if (found.isEmpty()
                || allowed.objectsOf(found.get()).stream().allMatch(ChangedObject::isRoutine)) {
            throw new RefusedException("there is no change " + number, "reload the list");
        }
        Change change = found.get();
        Optional<String> obstacle = new UndoObstacle(user, allowed, view).of(change);
        if (obstacle.isPresent()) {
            return TabPlan.forShell(node, change, obstacle.get());
        }
        if (asked.guest() != 0
                && view.membership(present(view, user, asked.guest()), change.head().number())
                        == HistoryView.Membership.SHARED) {
            return TabPlan.forShell(
                    node,
                    change,
                    "it changed more than this guest's place in a job, pool or HA rule, and only the datacenter's tab shows all of it");
        }
        // Reasons and findings may name objects of any kind.
        String reason =
                "change %s cannot be undone: it conflicts with the present configuration"
                        .formatted(change.head().label());
        try {
            UndoPlan plan =
                    reader.planUndo(
                            RestorationTarget.of(files),
                            new UndoOptions(false, allowed::author, false, List.of(), false),
                            undo -> undo.of(number));
            TabPlan requests = TabPlan.of(node, change, plan, allowed, view.guests());
            if (asked.announces() && !requests.steps().isEmpty()) {
                plan.announceFor(Names.ofText(user.name()), numberedBy.get(), true);
            }
            return requests;
        } catch (RefusedException refused) {
            // To the planner, an object that ordinary requests have brought back is another one.
            if (TabPlan.isOutOfEffect(change, files)) {
                return TabPlan.undone(node, change);
            }
            throw new RefusedException(
                    user.auditsEverything() ? refused.reason() : reason,
                    "'%s' in a root shell says what to do".formatted(TabPlan.commandFor(change)));
        }
    }

    private TabUndo plan(
            HistoryReader reader, SharedFiles files, GuestLife guest, TabRequests.PlanUndo asked)
            throws IOException {
        TabUser user = asked.user();
        long number = asked.change();
        List<String> only = asked.only();
        ChangedFile file =
                reader.view().change(number).stream()
                        .flatMap(change -> change.files().stream())
                        .filter(one -> one.isOf(guest) && GuestPath.parse(one.path()) != null)
                        .filter(one -> !AllowList.isFromBefore(one, guest))
                        .findFirst()
                        .orElseThrow(() ->
                                new RefusedException(
                                        "%s has no change %d of its settings"
                                                .formatted(guest.key(), number),
                                        ""));
        // One file only: the change may have touched others, which the user may not see.
        UndoOptions options =
                new UndoOptions(
                        true, new AllowList(user, reader.view(), node)::author, true, only, false);
        UndoPlan plan;
        try {
            plan =
                    reader.planUndo(
                            RestorationTarget.of(files),
                            options,
                            undo -> undo.of(number, new Subject.OfPath(file.path())));
        } catch (DependentChangesException refused) {
            throw withWayInTab(refused);
        }
        String label = plan.changes().getFirst().label();
        String command =
                "jpmxcfs undo "
                        + label
                        + only.stream()
                                .map(name -> " --setting=" + ShellWord.of(name))
                                .collect(Collectors.joining());
        // A finding may name guests and storages that the user may not see.
        if (!plan.findings().isEmpty()) {
            throw new RefusedException(
                    "change %s cannot be undone: the undo would cause a problem".formatted(label),
                    "'%s' in a root shell names it".formatted(command));
        }
        for (Action action : plan.files().actions()) {
            GuestPath path = GuestPath.parse(action.path());
            if (action.guestUpdate().filter(update -> !update.needsFile()).isPresent()
                    && path.id() == guest.path().id()) {
                TabUndo.Parts parts = TabUndo.Parts.of(action.guestUpdate().get(), user);
                if (asked.announces() && !parts.requests().isEmpty()) {
                    plan.announceFor(
                            Names.ofText(user.name()), numberedBy.get(), parts.forRoot().isEmpty());
                }
                return new TabUndo(
                        node,
                        ProxmoxApi.route(path),
                        ProxmoxApi.digest(action.present().orElseThrow()),
                        parts.settings(),
                        parts.requests(),
                        parts.forRoot(),
                        command,
                        plan.notes(),
                        false,
                        only,
                        parts.reason());
            }
        }
        if (!plan.isEmpty()) {
            throw new RefusedException(
                    "change %s cannot be undone by requests: it would create, remove or rewrite a whole file"
                            .formatted(label),
                    "'%s' in a root shell shows a preview and asks".formatted(command));
        }
        // An empty plan has notes if the undo is pending. The route shows only the first note.
        String reason =
                plan.notes().isEmpty()
                        ? "%schange %s is undone already"
                                .formatted(only.isEmpty() ? "" : "this part of ", label)
                        : String.join("; ", plan.notes());
        return new TabUndo(
                node,
                ProxmoxApi.route(guest.path()),
                "",
                List.of(),
                List.of(),
                List.of(),
                command,
                List.of(reason),
                true,
                only,
                "");
    }

    /** The tab has no cascade. With several dependents, it would next advise undoing its undo. */
    private static RefusedException withWayInTab(DependentChangesException refused) {
        return refused.offer()
                .filter(plan -> plan.changes().size() == 2)
                .map(plan -> plan.changes().getFirst().label())
                .map(newest ->
                        new RefusedException(
                                refused.reason(),
                                "undo change %s first, or %s".formatted(newest, refused.remedy())))
                .orElse(refused);
    }
}
