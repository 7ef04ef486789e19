package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Plans to take back one change, alone or in a <em>cascade</em>: after the later changes that
 * depend on it, and those that depend on them, newest first.
 */
final class SingleUndo {
    private static final int LISTED_MAX = 10;

    private final ChangeUndo.Context context;
    private final Change change;
    private final Optional<String> named;
    private final SortedMap<Long, Change> dependents = new TreeMap<>(Comparator.reverseOrder());

    /** The user may have named a path, to which the change is narrowed already. */
    SingleUndo(ChangeUndo.Context context, Change change, Optional<String> named) {
        this.context = context;
        this.change = change;
        this.named = named;
    }

    UndoPlan plan() throws IOException {
        try {
            return attempt();
        } catch (DependentChangesException refused) {
            if (!context.options().cascades()) {
                throw withOffer(refused);
            }
            try {
                return cascade(refused);
            } catch (RefusedException cascadeRefused) {
                throw refusal(dependents.isEmpty() ? "" : " with " + labels(), cascadeRefused);
            }
        } catch (RefusedException refused) {
            throw refusal("", refused);
        }
    }

    /** Plans the dependents that are known so far, and then the change; all or none. */
    private UndoPlan attempt() throws IOException {
        ChangeUndo.Context with =
                dependents.isEmpty() ? context : context.with(context.options().withCascade(true));
        List<Change> all = Stream.concat(dependents.values().stream(), Stream.of(change)).toList();
        with.load(all);
        Change part = ChosenSettings.of(change, with.options().settings(), with.versions());
        Set<Long> takenBack = new HashSet<>();
        Draft present = new Draft(with.target());
        Draft before = present;
        for (Change dependent : dependents.values()) {
            ChangeUndo undo = new ChangeUndo(with, dependent, Optional.empty(), false);
            before = takeBack(undo, before, takenBack);
            takenBack.add(dependent.head().number());
        }
        ChangeUndo undo = new ChangeUndo(with, part, named, true);
        Draft draft = takeBack(undo, before, takenBack);
        requireNoExchange(present, draft);
        RestorationPlan files = draft.plan();
        if (dependents.isEmpty() ? files.actions().isEmpty() : !draft.differsFrom(before)) {
            undo.requireUndone(before);
        }
        List<ChangeHead> heads = all.stream().map(Change::head).toList();
        List<String> findings = new NewFindings(with.past(), heads).of(draft);
        if (!findings.isEmpty() && !with.options().isForced()) {
            throw NewFindings.refusal(findings);
        }
        return new UndoPlan(heads, List.of(), draft.notes(), findings, files, !part.equals(change));
    }

    private static Draft takeBack(ChangeUndo undo, Draft before, Set<Long> takenBack)
            throws IOException {
        Draft draft = undo.applyTo(before, takenBack, Set.of());
        undo.statesLeft().forEach(draft::note);
        undo.secretsBetween(before, draft).forEach(draft::note);
        return draft;
    }

    /** One write cannot end a guest and bring back another: Proxmox would take it for an edit. */
    private static void requireNoExchange(Draft present, Draft draft) throws RefusedException {
        for (GuestPath guest : present.guests()) {
            if (draft.broughtBack(guest.id()).isPresent() && draft.guest(guest.id()).isPresent()) {
                throw new RefusedException(
                        "an earlier guest would take the place of " + ObjectFile.keyOf(guest),
                        "undo them one at a time");
            }
        }
    }

    /** Adds the dependents that each attempt names, until one succeeds or names no further ones. */
    private UndoPlan cascade(DependentChangesException first) throws IOException {
        DependentChangesException refused = first;
        while (addDependents(refused.dependents())) {
            try {
                return attempt();
            } catch (DependentChangesException further) {
                refused = further;
            }
        }
        throw refused;
    }

    private boolean addDependents(List<ChangeHead> found) throws IOException {
        int count = dependents.size();
        for (ChangeHead head : found) {
            long number = head.number();
            if (number == change.head().number() || dependents.containsKey(number)) {
                continue;
            } else if (dependents.size() == Dependence.DEPENDENTS_MAX) {
                throw new RefusedException(
                        "more than %d changes depend on it".formatted(dependents.size()),
                        "undo the newest of them first");
            }
            dependents.put(number, context.view().unabridged(number).orElseThrow());
        }
        return dependents.size() > count;
    }

    /** Adds the other dependents to a refusal, and the ways to take them back that would work. */
    private DependentChangesException withOffer(DependentChangesException refused)
            throws IOException {
        Optional<UndoPlan> cascade;
        try {
            cascade = Optional.of(cascade(refused));
        } catch (RefusedException cascadeRefused) {
            cascade = Optional.empty();
        }
        boolean isOne = dependents.size() <= 1;
        String reason = refusal("", refused).reason();
        reason += isOne ? "" : "; the changes %s depend on it".formatted(labels());
        List<String> remedies = new ArrayList<>();
        if (cascade.isPresent()) {
            Change newest = dependents.get(dependents.firstKey());
            if (canUndoAlone(newest)) {
                remedies.add(isOne ? "undo that one first" : "begin with " + newest.head().label());
            }
            remedies.add(
                    "'%s' takes back %s".formatted(command(cascade.get()), isOne ? "both" : "all"));
        } else {
            reason += isOne ? ", which cannot be undone with it" : ", and cannot be undone with it";
        }
        remedies.add(refused.remedy());
        remedies.removeIf(String::isEmpty);
        return new DependentChangesException(
                reason,
                String.join(", or ", remedies),
                dependents.values().stream().map(Change::head).toList(),
                cascade);
    }

    private boolean canUndoAlone(Change dependent) throws IOException {
        UndoOptions whole = context.options().withSettings(List.of());
        try {
            return new SingleUndo(context.with(whole), dependent, Optional.empty())
                    .attempt()
                    .findings()
                    .isEmpty();
        } catch (RefusedException refused) {
            return false;
        }
    }

    private String command(UndoPlan cascade) {
        StringBuilder command = new StringBuilder("jpmxcfs undo " + change.head().label());
        named.ifPresent(path -> command.append(' ').append(Printable.path(path)));
        context.options().settings().forEach(it -> command.append(" --setting=").append(it));
        return command + (cascade.findings().isEmpty() ? " --cascade" : " --cascade --force");
    }

    private String labels() {
        return dependents.values().stream()
                .limit(LISTED_MAX)
                .map(dependent -> dependent.head().label())
                .collect(
                        Collectors.joining(
                                ", ", "", dependents.size() > LISTED_MAX ? " and more" : ""));
    }

    private RefusedException refusal(String qualifier, RefusedException refused) {
        return refused.withReason(
                "change %s cannot be undone%s: %s"
                        .formatted(change.head().label(), qualifier, refused.reason()));
    }
}
