package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Plans to take back one change, alone or in a <em>cascade</em>: after the later changes that
 * depend on it, and those that depend on them, newest first.
 */
final class SingleUndo {
    private static final int LISTED_MAX = 10;

    /** A command with its effect in words, and its plan. */
    private record Way(String text, UndoPlan plan) {}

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
            throw NewFindings.refusal(
                    findings, with.options().withForce(true).commandFor(change.head(), named));
        }
        boolean isPartial = !part.equals(change);
        List<String> remaining =
                isPartial || named.isPresent() ? List.of() : RemainingFindings.of(with, all, draft);
        return new UndoPlan(heads, List.of(), draft.notes(), findings, remaining, files, isPartial);
    }

    private static Draft takeBack(ChangeUndo undo, Draft before, Set<Long> takenBack)
            throws IOException {
        Draft draft = undo.applyTo(before, takenBack, Set.of());
        undo.statesLeft().forEach(draft::note);
        undo.secretsBetween(before, draft).forEach(draft::note);
        return draft;
    }

    /** A later guest is never removed as a mere dependent of the one that it has replaced. */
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

    /** Adds all dependents to a refusal, and the ways that would work, the smallest first. */
    private DependentChangesException withOffer(DependentChangesException refused)
            throws IOException {
        UndoOptions options = context.options();
        Optional<Way> alone = way(change, named, options.withForce(true), "undoes it alone");
        Optional<Way> together = together(refused);
        Optional<Way> first = together.isPresent() ? Optional.empty() : sharedSettingsFirst();
        String remedy =
                (refused.onlyUseObject() ? Stream.of(alone) : Stream.of(first, together, alone))
                        .flatMap(Optional::stream)
                        .map(Way::text)
                        .reduce((one, other) -> one + ", or " + other)
                        .orElse(refused.remedy());
        return new DependentChangesException(
                refusal("", refused).reason(),
                remedy,
                dependents.values().stream().map(Change::head).toList(),
                (refused.onlyUseObject() ? alone : together).map(Way::plan));
    }

    /** The cascade, unless it is refused, or removes a guest, disk or user for something less. */
    private Optional<Way> together(DependentChangesException refused) throws IOException {
        UndoPlan plan;
        try {
            plan = cascade(refused);
        } catch (RefusedException cascadeRefused) {
            return Optional.empty();
        }
        if (!addsValuables(change)
                && dependents.values().stream().anyMatch(SingleUndo::addsValuables)) {
            return Optional.empty();
        }
        UndoOptions options =
                context.options().withCascade(true).withForce(!plan.findings().isEmpty());
        String effect = dependents.size() == 1 ? "both" : "it with " + labels();
        return Optional.of(
                new Way(options.commandFor(change.head(), named) + " undoes " + effect, plan));
    }

    /** Whether a change has created a guest or a user, or attached a disk. */
    private static boolean addsValuables(Change change) {
        return change.files().stream()
                .flatMap(file -> file.objects().stream())
                .filter(object -> !object.key().isSnapshot() && !object.key().isBuiltIn())
                .anyMatch(
                        object ->
                                object.key().kind().isGuest()
                                        ? object.effect() == Effect.ADDED || attachesDisk(object)
                                        : object.effect() == Effect.ADDED
                                                && object.key().kind() == ObjectKind.USER);
    }

    private static boolean attachesDisk(ObjectChange guest) {
        return guest.settings().stream()
                .filter(it -> Disk.of(it.name(), it.before()).isEmpty())
                .flatMap(it -> Disk.of(it.name(), it.after()).stream())
                .anyMatch(Disk::isAttached);
    }

    /** The undo of only those settings of the newest dependent that the change has, too. */
    private Optional<Way> sharedSettingsFirst() throws IOException {
        if (dependents.isEmpty()) {
            return Optional.empty();
        }
        Change newest = dependents.get(dependents.firstKey());
        List<String> chosen = context.options().settings();
        List<String> shared =
                ChosenSettings.namesIn(newest).stream()
                        .filter(
                                (chosen.isEmpty() ? ChosenSettings.namesIn(change) : chosen)
                                        ::contains)
                        .toList();
        UndoOptions options = context.options().withSettings(shared).withForce(false);
        return shared.isEmpty()
                ? Optional.empty()
                : way(newest, Optional.empty(), options, "takes that back first");
    }

    /** A command that undoes one change; empty if that is refused. */
    private Optional<Way> way(Change one, Optional<String> path, UndoOptions options, String effect)
            throws IOException {
        try {
            UndoPlan plan = new SingleUndo(context.with(options), one, path).attempt();
            return Optional.of(new Way(options.commandFor(one.head(), path) + " " + effect, plan));
        } catch (RefusedException refused) {
            return Optional.empty();
        }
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
