package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.ChangedObject;
import org.jpmxcfs.fuse.history.change.Event;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.undo.SelectionPlan.Retry;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.proxmox.objects.NameUse;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Plans to take back all changes that a filter selects, newest first, and skips those it cannot.
 *
 * <p>A <em>new guest</em> is one whose creation and all later changes are selected. Its changes are
 * not reversed one by one, since a resize cannot be: its configuration is removed as it is. If that
 * is refused, or if it replaces a destroyed guest that cannot come back, the guest stays, with its
 * firewall, pool and permissions.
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
    private final ChangeFilter filter;
    private final Retry retry;
    private final List<Change> changes = new ArrayList<>(); // newest first
    private final Map<Long, NewGuest> newGuests = new HashMap<>(); // by life

    private NewFindings newFindings;

    // What earlier passes have learned.
    private final Map<NewGuest, String> stayingGuests = new HashMap<>(); // with the reason
    private final Map<ObjectKey, ChangeHead> stayingSecrets = new HashMap<>(); // by owner
    private final Map<Long, RefusedException> stayingChanges; // by number
    private final Set<String> avoidedFindings = new HashSet<>();

    // The result of the last pass.
    private final List<Outcome> outcomes = new ArrayList<>();
    private final Set<Long> takenBack = new HashSet<>();

    SelectionUndo(ChangeUndo.Context context, ChangeFilter filter, Retry retry) {
        this.context = context;
        this.retry = retry;
        this.stayingChanges = new HashMap<>(retry.staying());
        this.filter = filter;
    }

    SelectionPlan plan() throws IOException {
        select();
        Set<String> statesLeft = removeStates(changes);
        Collections.reverse(changes);
        context.load(changes);
        findNewGuests();
        newFindings = new NewFindings(context.past(), changes.stream().map(Change::head).toList());
        Draft present = new Draft(context.target());
        while (true) {
            int stayingCount = learnedCount();
            Draft draft = pass(present);
            if (learnedCount() > stayingCount) {
                continue;
            }
            Draft checked = new Draft(draft);
            List<String> findings = findingsToAvoid(checked);
            if (!avoidedFindings.addAll(findings)) {
                statesLeft.forEach(draft::note);
                withoutUser().ifPresent(draft::note);
                draft.adopt(checked);
                return planOf(
                        draft, context.options().isForced() ? newFindings.of(draft) : findings);
            }
        }
    }

    private int learnedCount() {
        return stayingGuests.size() + stayingSecrets.size() + stayingChanges.size();
    }

    private SelectionPlan planOf(Draft draft, List<String> findings) throws IOException {
        List<Change> undone = new ArrayList<>();
        List<UndoPlan.Skipped> skipped = new ArrayList<>();
        for (Outcome outcome : outcomes) {
            ChangeHead head = outcome.change.head();
            outcome.refusal.ifPresentOrElse(
                    refused -> skipped.add(new UndoPlan.Skipped(head, refused)),
                    () -> undone.add(outcome.change));
        }
        if (changes.isEmpty()) {
            draft.note(UndoPlan.NO_MATCH);
        }
        List<ChangeHead> heads = undone.stream().map(Change::head).toList();
        List<String> remaining = RemainingFindings.of(context, undone, draft);
        return new SelectionPlan(
                new UndoPlan(
                        heads, skipped, draft.notes(), findings, remaining, draft.plan(), false),
                undone);
    }

    private void select() throws IOException {
        ChangeQuery query = ChangeQuery.includingQuiet(Subject.OfPath.EVERYTHING, filter);
        context.view()
                .forEach(query, change -> change.head().undo().isPresent() || changes.add(change));
        HistoryView.Expander expander = context.view().expander(query);
        for (int i = 0; i < changes.size(); i++) {
            changes.set(i, expander.expand(changes.get(i)));
        }
        changes.removeIf(change -> isRoutine(change) || !retry.isOpen(change.head()));
    }

    /** Removes the changes of nothing but Proxmox's state, and returns notes on its files. */
    private Set<String> removeStates(List<Change> some) throws IOException {
        Set<String> notes = new TreeSet<>();
        for (Iterator<Change> all = some.iterator(); all.hasNext(); ) {
            ChangeUndo undo = undoOf(all.next());
            notes.addAll(undo.statesLeft());
            if (undo.isOnlyState()) {
                all.remove();
            }
        }
        return notes;
    }

    private ChangeUndo undoOf(Change change) throws IOException {
        return new ChangeUndo(context, change, Optional.empty(), false);
    }

    /** Routine changes are left as they are, except directories. */
    private static boolean isRoutine(Change change) {
        return change.objects().stream()
                .allMatch(object -> object.isRoutine() && !object.file().isDirectory());
    }

    private void findNewGuests() throws IOException {
        Set<Long> selected =
                changes.stream().map(change -> change.head().number()).collect(Collectors.toSet());
        for (Change change : changes) {
            for (ChangedFile file : change.files()) {
                if (file.isOfGuest() && file.pathBefore().isEmpty()) {
                    GuestLife life = context.view().guests().of(file.guest().orElseThrow());
                    if (isFirstCreation(change, life)
                            && (life.isDestroyed() || hasOnly(life, selected))) {
                        newGuests.put(life.life(), new NewGuest(life, change.head()));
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

    private boolean hasOnly(GuestLife life, Set<Long> selected) throws IOException {
        List<Change> others = new ArrayList<>();
        context.view()
                .forEach(
                        ChangeQuery.of(new Subject.OfGuest(life), ChangeFilter.ALL),
                        change -> {
                            Change own = configurationPart(change, life);
                            if (!selected.contains(change.head().number()) && !isRoutine(own)) {
                                others.add(own);
                            }
                            return true;
                        });
        removeStates(others);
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
            outcome.refusal.ifPresent(refused -> keepReplacements(outcome.change, refused));
        }
        return draft;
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
                    .filter(later ->
                            later.files().stream().anyMatch(it -> creates(it, destroyed.id())))
                    .forEach(later ->
                            stayingChanges.putIfAbsent(
                                    later.head().number(), new RefusedException(reason, "")));
        }
    }

    private static boolean creates(ChangedFile file, long id) {
        return file.isOfGuest()
                && file.pathBefore().isEmpty()
                && GuestPath.parse(file.path()).id() == id;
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
            outcomes.add(new Outcome(some.get(0), Optional.of(refusal)));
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
                    || guests.stream().anyMatch(guest -> !guest.life.isDestroyed())) {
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

    private static boolean isRemovedWith(Change change, NewGuest guest) {
        return !guest.life.isDestroyed() && guest.creation.equals(change.head());
    }

    /** Takes a change back. Of the new guests that it touches, only a creation is planned. */
    private Draft undo(Change change, List<NewGuest> guests, Draft before) throws IOException {
        for (NewGuest guest : guests) {
            requireRemovable(guest, change);
        }
        List<NewGuest> unplanned =
                guests.stream().filter(guest -> !isRemovedWith(change, guest)).toList();
        Change rest =
                change.narrowed(file ->
                        isConfiguration(file, unplanned) ? Optional.empty() : Optional.of(file));
        ChangeUndo undo = undoOf(rest);
        Draft next = undo.applyTo(before, takenBack, newGuests.keySet());
        if (!next.differsFrom(before)) {
            undo.requireNoPendingUndo(before);
        }
        List<String> secrets = undo.secretsBetween(before, next);
        if (!secrets.isEmpty() && hasRevokedSecret(rest, before, next)) {
            rest.objects().stream()
                    .filter(object -> TreePaths.isSecret(object.file().path()))
                    .forEach(object -> stayingSecrets.putIfAbsent(object.key(), change.head()));
            throw new RefusedException(
                    "the change must be undone separately because its undo would restore a revoked secret (%s)"
                            .formatted(String.join(" | ", secrets)),
                    "");
        }
        if (!stayingSecrets.isEmpty()) {
            requireSecrets(before, next);
        }
        for (NewGuest guest : stayingGuests.keySet()) {
            if (change.head().number() > guest.creation.number()
                    && next.editsSince(before).values().stream()
                            .flatMap(List::stream)
                            .flatMap(edit -> NameUse.in(edit).stream())
                            .anyMatch(use -> use.name().equals(guest.life.key().name()))) {
                requireRemovable(guest, change);
            }
        }
        secrets.forEach(next::note);
        return next;
    }

    /** Refuses to bring back an object, such as a user, whose secret another change has removed. */
    private void requireSecrets(Draft before, Draft after) throws IOException {
        for (List<ObjectChange> edits : after.editsSince(before).values()) {
            for (ObjectChange edit : edits) {
                ChangeHead other = stayingSecrets.get(edit.key());
                if (other != null && edit.effect() == ObjectChange.Effect.ADDED) {
                    throw new RefusedException(
                            "%s and its secret can only be restored together".formatted(edit.key()),
                            "see change " + other.label());
                }
            }
        }
    }

    /** The removal of a guest revokes none of its secrets, so they come back with it. */
    private boolean hasRevokedSecret(Change change, Draft before, Draft after) throws IOException {
        List<ChangedFile> removedGuests =
                change.objects().stream()
                        .filter(object ->
                                object.mayHave(Event.Destroyed.class)
                                        || object.mayHave(Event.DestructionBegun.class)
                                        || object.has(Event.MovedAside.class))
                        .map(ChangedObject::file)
                        .toList();
        Change others =
                change.narrowed(file ->
                        removedGuests.contains(file) ? Optional.empty() : Optional.of(file));
        return !undoOf(others).secretsBetween(before, after).isEmpty();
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

    /** Warns of changes in the same period whose user is unknown, and may be the selected one. */
    private Optional<String> withoutUser() throws IOException {
        ChangeFilter ofAll =
                new ChangeFilter(filter.since(), filter.until(), Optional.empty(), filter.path());
        List<String> labels = new ArrayList<>();
        context.view()
                .forEach(
                        ChangeQuery.of(Subject.OfPath.EVERYTHING, ofAll),
                        change -> {
                            Author by = change.head().by();
                            if (!by.isKnown() || by.awaitsUser()) {
                                labels.add(change.head().label());
                            }
                            return true;
                        });
        return labels.isEmpty() || filter.by().isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "changes whose user is unknown are not selected: "
                                + String.join(", ", labels));
    }
}
