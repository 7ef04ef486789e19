package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.undo.plan.KeepPolicy;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.undo.reversal.GuestSettings;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/**
 * Plans to take back one change, alone or in a <em>cascade</em>: after the later changes that
 * depend on it, and those that depend on them, newest first.
 *
 * <p>It adds an undo command to a refusal only after planning that command.
 */
final class SingleUndo {
    private static final int LISTED_MAX = 10;

    /** A command with its effect in words, and its plan. */
    private record Way(String text, UndoPlan plan) {}

    private final ChangeUndo.Context context;
    private final Change change;
    private final Optional<String> named;
    private final SortedMap<Long, Change> dependents = new TreeMap<>(Comparator.reverseOrder());
    private boolean breaksOthers; // the last plan does; see NewFindings.hasUnrelated

    /** The user may have named a path, to which the change is narrowed already. */
    SingleUndo(ChangeUndo.Context context, Change change, Optional<String> named) {
        this.context = context;
        this.change = change;
        this.named = named;
    }

    UndoPlan plan() throws IOException {
        try {
            return context.options().cascades() ? cascade() : attempt();
        } catch (RefusedException refused) {
            if (refused instanceof DependentChangesException dependent
                    && !context.options().cascades()) {
                throw withOffer(dependent);
            }
            throw refusal(dependents.isEmpty() ? "" : " with " + labels(), withOverride(refused));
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
        Draft present = new Draft(with.target(), policy());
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
        requireNoGuestKept(files);
        if (dependents.isEmpty() ? files.actions().isEmpty() : !draft.differsFrom(before)) {
            undo.requireUndone(before);
        }
        List<ChangeHead> heads = all.stream().map(Change::head).toList();
        NewFindings broken = new NewFindings(with.past(), heads);
        List<String> findings = broken.of(draft);
        breaksOthers = broken.hasUnrelated(all);
        if (!findings.isEmpty() && !with.options().isForced()) {
            throw NewFindings.refusal(findings);
        }
        boolean isPartial = !part.equals(change);
        List<String> remaining =
                isPartial || named.isPresent() ? List.of() : RemainingFindings.of(with, all, draft);
        return new UndoPlan(heads, List.of(), draft.notes(), findings, remaining, files, isPartial);
    }

    /** The user has named the change, and so the guests that it has created. */
    private KeepPolicy policy() throws IOException {
        Set<String> files = new HashSet<>(ChangeUndo.filesNamedBy(change));
        named.ifPresent(files::add);
        for (ChangedFile file : change.files()) {
            if (file.isOfGuest()) {
                files.add(file.path());
                files.add(context.view().guests().of(file.guest().orElseThrow()).path().toString());
            }
        }
        return new KeepPolicy(
                files,
                false,
                KeepPolicy.NewGuests.NONE,
                OptionalLong.of(change.head().firstIndex() - 1));
    }

    /** A cascade takes back all of its changes or none. */
    private static void requireNoGuestKept(RestorationPlan files) throws RefusedException {
        for (Map.Entry<String, String> kept : files.kept().entrySet()) {
            if (GuestPath.parse(kept.getKey()) != null) {
                throw new RefusedException(kept.getValue(), "");
            }
        }
    }

    private static Draft takeBack(ChangeUndo undo, Draft before, Set<Long> takenBack)
            throws IOException {
        Draft draft = undo.applyTo(before, takenBack, Set.of());
        undo.statesLeft().forEach(draft::note);
        undo.secretsBetween(before, draft, _ -> true).forEach(draft::note);
        return draft;
    }

    /** A later guest is never removed as a mere dependent of the one that it has replaced. */
    private static void requireNoExchange(Draft present, Draft draft) throws RefusedException {
        for (GuestPath guest : present.guests()) {
            if (draft.broughtBack(guest.id()).isPresent() && draft.guest(guest.id()).isPresent()) {
                throw new RefusedException(
                        "the undo would replace "
                                + ObjectFile.keyOf(guest)
                                + " with an earlier guest that had the same id",
                        "");
            }
        }
    }

    /** Adds the dependents that each attempt names, until one succeeds or names no further ones. */
    private UndoPlan cascade() throws IOException {
        while (true) {
            try {
                return attempt();
            } catch (DependentChangesException refused) {
                if (!addDependents(refused.dependents())) {
                    throw refused;
                }
            }
        }
    }

    private boolean addDependents(List<ChangeHead> found) throws IOException {
        int count = dependents.size();
        for (ChangeHead head : found) {
            long number = head.number();
            if (number == change.head().number() || dependents.containsKey(number)) {
                continue;
            } else if (dependents.size() == Dependence.DEPENDENTS_MAX) {
                throw new RefusedException(
                        "more than %d later changes depend on this change"
                                .formatted(dependents.size()),
                        "");
            }
            dependents.put(number, context.view().unabridged(number).orElseThrow());
        }
        return dependents.size() > count;
    }

    /** Adds the command that overrides a refusal, by force or by naming a file. */
    private RefusedException withOverride(RefusedException refused) throws IOException {
        UndoOptions options = context.options();
        String text =
                refused.reason().startsWith(ChangeUndo.DOUBT)
                        ? "if the file was edited by hand, %s reverts the edit"
                        : "%s undoes the change anyway";
        Optional<Way> way =
                options.isForced()
                        ? Optional.empty()
                        : way(change, named, options.withForce(true), text);
        // corosync.conf is edited in a copy, which need not come back.
        List<ChangedFile> files = new ArrayList<>(change.files());
        files.removeIf(it -> change.files().size() > 1 && !it.path().equals(CorosyncConf.PATH));
        if (way.isEmpty() && named.isEmpty() && refused.remedy().isEmpty() && files.size() == 1) {
            way = way(change.withFiles(files), Optional.of(files.getFirst().path()), options, text);
        }
        return way.map(it -> AdvisedException.extended(refused, it.text)).orElse(refused);
    }

    /** Adds all dependents to a refusal, and the ways that would work, the smallest first. */
    private DependentChangesException withOffer(DependentChangesException refused)
            throws IOException {
        UndoOptions options = context.options();
        Optional<Way> alone =
                way(change, named, options.withForce(true), "%s undoes only this change");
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

    private Optional<Way> together(DependentChangesException refused) throws IOException {
        try {
            addDependents(refused.dependents());
            UndoPlan plan = cascade();
            return offer(
                    plan,
                    context.options().withCascade(true).withForce(!plan.findings().isEmpty()),
                    "%s undoes "
                            + (dependents.size() == 1
                                    ? "both"
                                    : "this change together with " + labels()));
        } catch (RefusedException cascadeRefused) {
            return Optional.empty();
        }
    }

    /** The undo of the settings that the newest dependent shares, if the change can go after it. */
    private Optional<Way> sharedSettingsFirst() throws IOException {
        if (dependents.isEmpty()) {
            return Optional.empty();
        }
        Change newest = dependents.get(dependents.firstKey());
        List<String> chosen = context.options().settings();
        List<String> shared = new ArrayList<>(ChosenSettings.namesIn(newest));
        shared.retainAll(chosen.isEmpty() ? ChosenSettings.namesIn(change) : chosen);
        UndoOptions options = context.options().withForce(false);
        SingleUndo both = new SingleUndo(context.with(options), change, named);
        try {
            context.load(List.of(newest));
            both.dependents.put(
                    dependents.firstKey(), ChosenSettings.of(newest, shared, context.versions()));
            if (shared.isEmpty() || !both.leadsBack(both.attempt())) {
                return Optional.empty();
            }
        } catch (RefusedException refused) {
            return Optional.empty();
        }
        return way(
                newest,
                Optional.empty(),
                options.withSettings(shared),
                "%s reverts the conflicting settings of the later change first");
    }

    /** Plans another undo command, and offers it unless it is refused. */
    private Optional<Way> way(Change one, Optional<String> path, UndoOptions options, String text)
            throws IOException {
        SingleUndo undo = new SingleUndo(context.with(options), one, path);
        try {
            return undo.offer(options.cascades() ? undo.cascade() : undo.attempt(), options, text);
        } catch (RefusedException refused) {
            return Optional.empty();
        }
    }

    /** Puts the command of a plan in place of a text's {@code %s}, if the plan leads back. */
    private Optional<Way> offer(UndoPlan plan, UndoOptions options, String text) {
        boolean needsStop = plan.files().actions().stream().anyMatch(Action::changesSlot);
        String advice =
                text.formatted(options.commandFor(change.head(), named))
                        + (needsStop ? " while the guest is stopped" : "");
        return leadsBack(plan) ? Optional.of(new Way(advice, plan)) : Optional.empty();
    }

    /** Whether a plan repairs all, and removes no earlier file and no later guest, user or disk. */
    private boolean leadsBack(UndoPlan plan) {
        Set<String> removed = new HashSet<>();
        List<String> earlier =
                change.files().stream().flatMap(it -> it.pathBefore().stream()).toList();
        for (Action action : plan.files().actions()) {
            removed.addAll(attachedBetween(action.path(), action.wanted(), action.present()));
            if (action.kind() == RestorationPlan.Kind.DELETE && earlier.contains(action.path())) {
                removed.add(action.path());
            }
        }
        // The planned files do not show that a user gives way to an earlier one of the same name.
        dependents.values().forEach(dependent -> removed.addAll(createdBy(dependent)));
        createdBy(change).forEach(removed::remove);
        FileVersions versions = context.versions();
        for (ChangedFile file : change.files().stream().filter(ChangedFile::isOfGuest).toList()) {
            attachedBetween(file.path(), versions.before(file), versions.after(file))
                    .forEach(removed::remove);
        }
        return (dependents.isEmpty() || removed.isEmpty())
                && plan.remaining().isEmpty()
                && !breaksOthers
                && plan.files().keepsMembers();
    }

    /** The guests and users that a change has created. */
    private static List<String> createdBy(Change change) {
        return change.files().stream()
                .flatMap(file -> file.objects().stream())
                .filter(object -> object.effect() == Effect.ADDED)
                .map(ObjectChange::key)
                .filter(key -> key.section().isEmpty() && !key.isBuiltIn())
                .filter(key -> key.kind().isGuest() || key.kind() == ObjectKind.USER)
                .map(ObjectKey::toString)
                .toList();
    }

    /** The volumes that only the later of two versions of a guest has attached, in any slot. */
    private static List<String> attachedBetween(
            String path, Optional<byte[]> earlier, Optional<byte[]> later) {
        GuestPath guest = GuestPath.parse(path);
        if (guest == null || earlier.isEmpty()) {
            return List.of();
        }
        List<String> before = attached(guest, earlier).toList();
        return attached(guest, later).filter(volume -> !before.contains(volume)).toList();
    }

    private static Stream<String> attached(GuestPath guest, Optional<byte[]> content) {
        return GuestSettings.read(guest, content).stream()
                .flatMap(GuestSettings::disks)
                .filter(Disk::isAttached)
                .map(Disk::volume);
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
