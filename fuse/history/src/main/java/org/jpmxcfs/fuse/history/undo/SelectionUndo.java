package org.jpmxcfs.fuse.history.undo;

import static org.jpmxcfs.fuse.history.undo.SelectedChanges.createsGuest;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.undo.SelectionPlan.Retry;
import org.jpmxcfs.fuse.history.undo.plan.KeepPolicy;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.proxmox.objects.NameUse;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Plans to take back the changes of a selection, newest first, and skips those it cannot.
 *
 * <p>A <em>new guest</em> is one whose creation is selected. If all its later changes are, too,
 * they are not reversed one by one, since a resize cannot be: its configuration is removed as it
 * is. If its removal is refused, as by the {@link KeepPolicy}, or if it replaces a destroyed guest
 * that cannot come back, the guest stays as it is, with its firewall, pool and permissions.
 *
 * <p>Findings and the refusal of a new guest show only after later changes were planned, so the
 * planning is repeated with what it has learned. A check may read the whole tree, so the changes
 * that bring a finding are found by bisection.
 */
final class SelectionUndo {
    private record NewGuest(GuestLife life, ChangeHead creation) {}

    /** A change that is taken back, or stays for a reason. */
    private record Outcome(Change change, Optional<RefusedException> refusal) {}

    private final ChangeUndo.Context context;
    private final UndoSelection selection;
    private final SelectedChanges selected;
    private final List<Change> changes; // newest first
    private final SecretGuard secrets;
    private final boolean isFirstPlan;
    private final Map<Long, NewGuest> newGuests = new HashMap<>(); // by life
    private final Set<Long> removedWhole = new HashSet<>(); // lives of those with no other change

    private NewFindings newFindings;

    // What earlier passes have learned.
    private final Map<NewGuest, String> stayingGuests = new HashMap<>(); // with the reason
    private final Map<Long, RefusedException> stayingChanges; // by number
    private final Set<String> avoidedFindings = new HashSet<>();

    // The result of the last pass.
    private final List<Outcome> outcomes = new ArrayList<>();
    private final Set<Long> takenBack = new HashSet<>();

    SelectionUndo(ChangeUndo.Context context, UndoSelection selection, Retry retry)
            throws IOException {
        this.context = context;
        this.selection = selection;
        this.selected = new SelectedChanges(context, selection);
        this.changes = selected.all().stream().filter(it -> retry.isOpen(it.head())).toList();
        this.secrets = new SecretGuard(selection, changes);
        this.isFirstPlan = retry.equals(Retry.NONE);
        this.stayingChanges = new HashMap<>(retry.staying());
    }

    SelectionPlan plan() throws IOException {
        findNewGuests();
        newFindings = new NewFindings(context.past(), changes.stream().map(Change::head).toList());
        Draft present = new Draft(context.target(), selected.policy());
        selected.findUnchanged(present);
        while (true) {
            int stayingCount = learnedCount();
            Draft draft = pass(present);
            if (learnedCount() == stayingCount) {
                skipKeptGuests(draft);
            }
            if (learnedCount() > stayingCount) {
                continue;
            }
            Draft checked = new Draft(draft);
            List<String> findings = findingsToAvoid(checked);
            if (!avoidedFindings.addAll(findings)) {
                selected.notes().forEach(draft::note);
                draft.adopt(checked);
                return planOf(
                        draft, context.options().isForced() ? newFindings.of(draft) : findings);
            }
        }
    }

    private int learnedCount() {
        return stayingGuests.size() + secrets.learnedCount() + stayingChanges.size();
    }

    private SelectionPlan planOf(Draft draft, List<String> findings) throws IOException {
        RestorationPlan files = draft.plan();
        List<Change> undone = new ArrayList<>();
        Set<String> written =
                files.actions().stream()
                        .map(it -> PlanPart.fileOf(it.path()))
                        .collect(Collectors.toSet());
        List<Change> left = new ArrayList<>();
        List<UndoPlan.Skipped> skipped = new ArrayList<>();
        for (Outcome outcome : outcomes) {
            if (outcome.refusal.isPresent()) {
                left.add(outcome.change);
                skipped.add(new UndoPlan.Skipped(outcome.change.head(), outcome.refusal.get()));
            } else if (files.kept().isEmpty()
                    || outcome.change.files().stream()
                            .anyMatch(file -> written.contains(PlanPart.fileOf(file.path())))) {
                undone.add(outcome.change);
            }
        }
        List<String> notes = new ArrayList<>(draft.notes());
        if (changes.isEmpty()) {
            notes.add(selected.hasMatches() ? UndoPlan.ONLY_STATE : UndoPlan.NO_MATCH);
        }
        RestoreAdvice advice =
                new RestoreAdvice(context, selection.subject(), selected.startIndex(), changes);
        if (isFirstPlan
                && selection.isComplete()
                && (!left.isEmpty() || !selected.notes().isEmpty() || advice.hasLostFiles())) {
            advice.on(draft, left).ifPresent(notes::add);
        }
        List<ChangeHead> heads = undone.stream().map(Change::head).toList();
        List<String> remaining = RemainingFindings.of(context, undone, draft);
        return new SelectionPlan(
                new UndoPlan(heads, skipped, notes, findings, remaining, files, false), undone);
    }

    private void findNewGuests() throws IOException {
        Set<Long> numbers =
                changes.stream().map(change -> change.head().number()).collect(Collectors.toSet());
        for (Change change : changes) {
            for (ChangedFile file : change.files()) {
                if (file.isOfGuest() && file.pathBefore().isEmpty()) {
                    GuestLife life = context.view().guests().of(file.guest().orElseThrow());
                    if (isFirstCreation(change, life)) {
                        newGuests.put(life.life(), new NewGuest(life, change.head()));
                        if (life.isDestroyed() || hasOnly(life, numbers)) {
                            removedWhole.add(life.life());
                        }
                    }
                }
            }
        }
    }

    /** A later creation only restores the guest's configuration. */
    private static boolean isFirstCreation(Change change, GuestLife life) {
        return life.periods().stream()
                        .filter(period -> period.firstIndex() <= change.head().number())
                        .count()
                == 1;
    }

    private boolean hasOnly(GuestLife life, Set<Long> numbers) throws IOException {
        List<Change> others = new ArrayList<>();
        context.view()
                .forEach(
                        ChangeQuery.of(new Subject.OfGuest(life), ChangeFilter.ALL),
                        change -> {
                            Change own = configurationPart(change, life);
                            if (!numbers.contains(change.head().number())
                                    && !SelectedChanges.isRoutine(own)) {
                                others.add(own);
                            }
                            return true;
                        });
        selected.removeStates(others);
        return others.isEmpty();
    }

    private static Change configurationPart(Change change, GuestLife life) {
        return change.narrowed(
                file -> isConfiguration(file, life) ? Optional.of(file) : Optional.empty());
    }

    private static boolean isConfiguration(ChangedFile file, GuestLife life) {
        return file.isOfGuest() && file.isOf(life);
    }

    private static boolean isConfiguration(ChangedFile file, List<NewGuest> guests) {
        return guests.stream().anyMatch(guest -> isConfiguration(file, guest.life));
    }

    private Draft pass(Draft present) throws IOException {
        outcomes.clear();
        takenBack.clear();
        Draft draft = new Draft(present);
        undoAvoiding(changes, draft);
        for (Outcome outcome : outcomes) {
            for (NewGuest guest : newGuestsOf(outcome.change)) {
                if (outcome.refusal.isPresent() && isRemovedWith(outcome.change, guest)) {
                    stayingGuests.putIfAbsent(guest, outcome.refusal.get().getMessage());
                }
            }
            if (outcome.refusal.isPresent()) {
                keepReplacements(outcome.change, outcome.refusal.get());
                secrets.noteSkipped(outcome.change);
            }
        }
        return draft;
    }

    /** Skips the creation of each guest that the policy keeps, and so its later changes. */
    private void skipKeptGuests(Draft draft) throws IOException {
        if (changes.stream()
                .flatMap(change -> change.files().stream())
                .noneMatch(
                        file -> file.isOfGuest() && !file.pathBefore().equals(file.pathAfter()))) {
            return; // saves the time of a plan
        }
        for (Map.Entry<String, String> kept : draft.plan().kept().entrySet()) {
            GuestPath guest = GuestPath.parse(kept.getKey());
            changes.stream()
                    .filter(change -> guest != null && createsGuest(change, guest.id()))
                    .findFirst()
                    .ifPresent(creation ->
                            stayingChanges.putIfAbsent(
                                    creation.head().number(),
                                    new RefusedException(kept.getValue(), "")));
        }
    }

    /** A guest that has taken the id of a destroyed one goes only if that one comes back. */
    private void keepReplacements(Change staying, RefusedException refused) {
        for (ChangedFile file : staying.files()) {
            if (!file.isOfGuest()
                    || file.pathAfter().isPresent()
                    || newGuests.containsKey(file.guest().orElseThrow().life())) {
                continue;
            }
            GuestPath destroyed = GuestPath.parse(file.path());
            String reason =
                    "this guest replaced %s, which cannot be restored (%s)"
                            .formatted(ObjectFile.keyOf(destroyed), refused.reason());
            changes.stream()
                    .takeWhile(later -> later.head().number() > staying.head().number())
                    .filter(later -> createsGuest(later, destroyed.id()))
                    .forEach(later ->
                            stayingChanges.putIfAbsent(
                                    later.head().number(), new RefusedException(reason, "")));
        }
    }

    /** Takes changes back in a draft, except those that bring an avoided finding. */
    private void undoAvoiding(List<Change> some, Draft draft) throws IOException {
        int count = outcomes.size();
        Draft trial = new Draft(draft);
        for (Change change : some) {
            undoOrSkip(change, trial);
        }
        List<String> findings =
                avoidedFindings.isEmpty() || !trial.differsFrom(draft)
                        ? List.of()
                        : findingsToAvoid(new Draft(trial)).stream() // discards its notes
                                .filter(avoidedFindings::contains)
                                .toList();
        if (findings.isEmpty()) {
            draft.adopt(trial);
            return;
        }
        outcomes.subList(count, outcomes.size()).clear();
        some.forEach(change -> takenBack.remove(change.head().number()));
        if (some.size() == 1) {
            RefusedException refusal =
                    CertificatePair.splitBy(trial).stream()
                            .findFirst()
                            .map(CertificatePair::refusal)
                            .orElseGet(() -> NewFindings.refusal(findings));
            outcomes.add(new Outcome(some.getFirst(), Optional.of(refusal)));
        } else {
            undoAvoiding(some.subList(0, some.size() / 2), draft);
            undoAvoiding(some.subList(some.size() / 2, some.size()), draft);
        }
    }

    /** A selection never brings back a key, so even a forced one must leave its certificate. */
    private List<String> findingsToAvoid(Draft draft) throws IOException {
        return context.options().isForced()
                ? CertificatePair.splitBy(draft).stream().map(CertificatePair::finding).toList()
                : newFindings.of(draft);
    }

    private void undoOrSkip(Change change, Draft draft) throws IOException {
        List<NewGuest> guests = newGuestsOf(change);
        try {
            if (stayingChanges.containsKey(change.head().number())) {
                throw stayingChanges.get(change.head().number());
            }
            Draft next = undo(change, guests, draft);
            takenBack.add(change.head().number());
            if (next.differsFrom(draft)
                    || guests.stream().anyMatch(it -> isWhole(it) && !it.life.isDestroyed())) {
                outcomes.add(new Outcome(change, Optional.empty()));
            }
            draft.adopt(next);
        } catch (RefusedException refused) {
            outcomes.add(new Outcome(change, Optional.of(refused)));
        }
    }

    private List<NewGuest> newGuestsOf(Change change) {
        return change.files().stream()
                .filter(ChangedFile::isOfGuest)
                .map(file -> newGuests.get(file.guest().orElseThrow().life()))
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    private boolean isWhole(NewGuest guest) {
        return removedWhole.contains(guest.life.life());
    }

    private static boolean isRemovedWith(Change change, NewGuest guest) {
        return !guest.life.isDestroyed() && guest.creation.equals(change.head());
    }

    /** Takes a change back. Of the new guests that it touches, only a creation is planned. */
    private Draft undo(Change change, List<NewGuest> guests, Draft before) throws IOException {
        for (NewGuest guest : guests) {
            requireRemovable(guest, change);
        }
        List<NewGuest> unplanned =
                guests.stream().filter(it -> isWhole(it) && !isRemovedWith(change, it)).toList();
        Change rest =
                change.narrowed(file ->
                        isConfiguration(file, unplanned) || selected.isUnchanged(file)
                                ? Optional.empty()
                                : Optional.of(file));
        ChangeUndo undo = selected.undoOf(rest);
        Draft next = undo.applyTo(before, takenBack, removedWhole);
        if (!next.differsFrom(before)) {
            undo.requireNoPendingUndo(before);
        }
        List<String> returning = secrets.check(rest, undo, before, next);
        if (!stayingGuests.isEmpty() || !selection.subject().path().isEmpty()) {
            requireNoPartOfStayingGuest(change, next.editsSince(before));
        }
        returning.forEach(next::note);
        return next;
    }

    /** The creation of a new guest may be skipped, or be outside the subject of the selection. */
    private void requireNoPartOfStayingGuest(Change change, Map<String, List<ObjectChange>> edits)
            throws IOException {
        Set<String> names =
                edits.entrySet().stream()
                        .filter(file -> !selection.namedPath().equals(Optional.of(file.getKey())))
                        .flatMap(file -> file.getValue().stream())
                        .flatMap(edit -> NameUse.in(edit).stream())
                        .map(NameUse::name)
                        .collect(Collectors.toSet());
        for (NewGuest guest : stayingGuests.keySet()) {
            if (change.head().number() > guest.creation.number()
                    && names.contains(guest.life.key().name())) {
                requireRemovable(guest, change);
            }
        }
        for (String name : names) {
            if (name.matches("\\d{3,9}")
                    && selected.isNewGuest(Long.parseLong(name))
                    && changes.stream().noneMatch(it -> createsGuest(it, Long.parseLong(name)))) {
                throw new RefusedException(
                        "guest %s is new and stays, so the changes to it are skipped"
                                .formatted(name),
                        "'jpmxcfs undo %s' reverts this one".formatted(change.head().label()));
            }
        }
    }

    private void requireRemovable(NewGuest guest, Change change) throws RefusedException {
        if (stayingGuests.containsKey(guest)) {
            throw new RefusedException(
                    guest.creation.equals(change.head())
                            ? stayingGuests.get(guest)
                            : "%s cannot be removed, so the changes to it are skipped; see change %s"
                                    .formatted(guest.life.key(), guest.creation.label()),
                    "");
        }
    }
}
