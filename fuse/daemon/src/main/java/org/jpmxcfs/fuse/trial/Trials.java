package org.jpmxcfs.fuse.trial;

import static java.util.function.Predicate.not;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.ProtectedPaths;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.files.TrialPaths;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.author.AuthorText;
import org.jpmxcfs.fuse.proxmox.author.StateFiles;
import org.jpmxcfs.fuse.proxmox.objects.Irreplaceable;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.SdnAccess;
import org.jpmxcfs.fuse.proxmox.objects.SdnObjects;
import org.jpmxcfs.fuse.trial.TrialFiles.Found;
import org.jpmxcfs.fuse.trial.TrialFiles.Stage;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.AtomicWrites;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.tree.WatchedFiles;
import org.jpmxcfs.transport.corosync.conf.ConfigVersion;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Begins, confirms and undoes trials, of which the cluster has one at a time. For commands and for
 * daemons.
 */
public final class Trials {
    private static final Logger LOG = LoggerFactory.getLogger(Trials.class);

    private static final String FIREWALL = "firewall";
    private static final List<String> USUAL_PATHS =
            List.of(FIREWALL, "sdn", "storage.cfg", "datacenter.cfg", CorosyncConf.PATH);

    private final SharedFiles files;
    private final TrialFiles records;
    private final History history;
    private final InstantSource clock;
    private final boolean restoresMembers;

    /** Opens the history of this node, which names the authors of changes. */
    @FunctionalInterface
    public interface History {
        OpenPast open() throws IOException;
    }

    public Trials(SharedFiles files, History history, InstantSource clock) {
        this(files, history, clock, false);
    }

    /** With {@code restoresMembers}, an undo also restores the members in corosync.conf. */
    Trials(SharedFiles files, History history, InstantSource clock, boolean restoresMembers) {
        this.restoresMembers = restoresMembers;
        this.files = files;
        this.records = new TrialFiles(files);
        this.history = history;
        this.clock = clock;
    }

    /** The files and directories that a trial covers by default. */
    public List<String> usualPaths() throws IOException {
        return withNodeFirewalls(USUAL_PATHS);
    }

    /**
     * What a trial covers if a user names these paths.
     *
     * @throws UserException if one of them would cover nothing
     */
    public List<String> pathsFor(List<String> named) throws IOException {
        for (String path : named) {
            requireCoverable(path);
            requireKnown(path);
        }
        if (named.equals(List.of(CorosyncConf.PATH)) && config().isEmpty()) {
            throw new UserException(
                    "corosync.conf does not exist, and a trial never reverts the creation of a cluster; name other files");
        }
        return withNodeFirewalls(named);
    }

    /** Lists each node's file, so that members of all versions revert it. It need not exist yet. */
    private List<String> withNodeFirewalls(List<String> paths) throws IOException {
        Stream<String> ofNodes =
                paths.contains(FIREWALL)
                        ? files.list("nodes").stream().sorted().map("nodes/%s/host.fw"::formatted)
                        : Stream.empty();
        return Stream.concat(paths.stream(), ofNodes).distinct().toList();
    }

    /** A path must exist, or be one at which Proxmox creates a file or directory. */
    private void requireKnown(String path) throws IOException {
        int nameStart = path.lastIndexOf('/') + 1;
        String parent = path.substring(0, Math.max(0, nameStart - 1));
        String name = path.substring(nameStart);
        // Unlike kind(), a listing lacks the computed files, such as .members.
        if (path.isEmpty() || files.list(parent).contains(name)) {
            return;
        }
        boolean isOfProxmox =
                !StateFiles.isUnknown(path)
                        || ObjectFile.hasObjects(path + "/vnet.fw")
                        || WatchedFiles.paths().stream().anyMatch(it -> it.startsWith(path + '/'));
        if (isOfProxmox
                && (!path.startsWith("nodes/")
                        || files.kind(parent) == SharedFiles.Kind.DIRECTORY)) {
            return;
        }
        String remedy =
                Stream.concat(
                                files.filePaths(List.of(""), Trials::isCoverable).stream(),
                                WatchedFiles.paths().stream().filter(Trials::isCoverable))
                        .filter(other -> ("/" + other).endsWith("/" + name))
                        .findFirst()
                        .map(other -> "did you mean " + Printable.path(other) + "?")
                        .orElse(
                                "give a path such as firewall or storage.cfg, a new file's directory, or a duration as in --for=30m");
        throw new UserException(
                "%s is no file or directory of the tree, so no trial was begun; %s"
                        .formatted(Printable.path(path), remedy));
    }

    /**
     * Marks the present state.
     *
     * @throws UserException when another trial is pending, or a path is never undone
     */
    public Trial begin(Author by, String node, Duration length, List<String> paths)
            throws IOException {
        for (String path : paths) {
            requireCoverable(path);
        }
        if (!records.lock.tryTake()) {
            throw new UserException(
                    "another process holds the lock of trials; try it again, after two minutes if it was killed");
        }
        try {
            Optional<Found> last = records.find();
            if (last.isPresent() && !last.get().stage().isLast()) {
                Trial open = last.get().trial();
                throw new UserException(
                        "a trial of %s is pending; end it with 'jpmxcfs confirm' or 'jpmxcfs try --cancel'"
                                .formatted(open.user()));
            }
            List<byte[]> saved =
                    TrialFiles.toParts(
                            SavedFiles.pack(files, files.filePaths(paths, Trials::isCoverable)));
            Trial trial =
                    new Trial(
                            Trial.FORMAT,
                            UUID.randomUUID().toString(),
                            new AuthorText().user(by),
                            by.person(),
                            node,
                            clock.millis(),
                            length.toSeconds(),
                            paths.stream().map(Names::toText).toList(),
                            saved.size(),
                            directories(paths).stream().map(ProxmoxText::decode).toList(),
                            null);
            records.begin(trial, saved);
            return trial;
        } finally {
            records.lock.release();
        }
    }

    /** The directories that exist at, below and above some paths. */
    private SortedSet<String> directories(List<String> paths) throws IOException {
        SortedSet<String> found = new TreeSet<>();
        Deque<String> left = new ArrayDeque<>(paths);
        for (String path : paths) {
            for (int end = path.indexOf('/'); end > 0; end = path.indexOf('/', end + 1)) {
                if (files.kind(path.substring(0, end)) == SharedFiles.Kind.DIRECTORY) {
                    found.add(path.substring(0, end));
                }
            }
        }
        while (!left.isEmpty()) {
            String path = left.pop();
            if (isCoverable(path) && files.kind(path) == SharedFiles.Kind.DIRECTORY) {
                found.add(path);
                files.list(path)
                        .forEach(name -> left.push(path.isEmpty() ? name : path + '/' + name));
            }
        }
        return found;
    }

    /** The directories that were made during a trial, each before its parent. */
    private List<String> madeDuring(Trial trial) throws IOException {
        if (trial.directories() == null) {
            return List.of();
        }
        return directories(trial.paths().stream().map(Names::ofText).toList()).stream()
                .filter(path -> !trial.directories().contains(ProxmoxText.decode(path)))
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    private static void requireCoverable(String path) throws UserException {
        if (!isCoverable(path)) {
            throw new UserException(
                    Printable.path(path)
                            + ": guests' files, keys, locks and runtime state are never undone; bring one back with 'jpmxcfs restore'");
        }
    }

    private static boolean isCoverable(String path) {
        return !ProtectedPaths.isOfGuests(path)
                && !ProtectedPaths.isKeyLockOrState(path)
                && !AtomicWrites.isTemporary(path);
    }

    /** Keeps the changes of the pending trial, which may be confirmed already. */
    public Trial confirm() throws IOException {
        records.advance(Stage.PENDING, Stage.CONFIRMED);
        deleteSaved();
        Found found = records.find().orElse(null);
        if (found == null) {
            throw new UserException("no trial is pending; begin one with 'jpmxcfs try'");
        }
        if (found.stage() != Stage.CONFIRMED) {
            String state = found.stage() == Stage.UNDONE ? "were reverted" : "are being reverted";
            throw new UserException(
                    "too late: the changes of this trial %s; 'jpmxcfs history' has them"
                            .formatted(state));
        }
        return found.trial();
    }

    /** Deletes saved contents, also those that a killed command has left. */
    private void deleteSaved() throws IOException {
        if (records.savedPaths().isEmpty() || !records.lock.tryTake()) {
            return;
        }
        try {
            // Another trial may have begun.
            if (records.find().map(found -> found.stage().isLast()).orElse(true)) {
                records.deleteSaved();
            }
        } finally {
            records.lock.release();
        }
    }

    /** A trial and its present stage; empty if another one has taken its place. */
    private Optional<Found> find(Trial trial) throws IOException {
        return records.find().filter(found -> found.trial().id().equals(trial.id()));
    }

    List<String> changed(Trial trial, SavedFiles saved) throws IOException {
        List<String> covered = trial.paths().stream().map(Names::ofText).toList();
        SortedSet<String> paths = files.filePaths(covered, Trials::isCoverable);
        MemberChanges members = memberChanges(saved);
        saved.forEach((path, content) -> {
            byte[] wanted = path.equals(CorosyncConf.PATH) ? members.config() : content;
            if (ConfigVersion.isSameFile(path, wanted, files.readIfFile(path).orElse(null))) {
                paths.remove(path);
            } else {
                paths.add(path);
            }
        });
        paths.removeIf(members::covers);
        return List.copyOf(paths);
    }

    private MemberChanges memberChanges(SavedFiles saved) throws IOException {
        return restoresMembers
                ? MemberChanges.none(saved)
                : MemberChanges.of(saved, files.readIfFile(CorosyncConf.PATH));
    }

    public TrialFiles records() {
        return records;
    }

    /** Whether no other node has warned of the end of this trial: only one gets true. */
    boolean isFirstWarning() throws IOException {
        return files.makeDirectory(TrialPaths.DIRECTORY + "/warned");
    }

    Optional<byte[]> config() throws IOException {
        return files.read(CorosyncConf.PATH);
    }

    /** The saved {@code corosync.conf} as the successor of the present one, if they differ. */
    Optional<byte[]> previousConfig(SavedFiles saved) throws IOException {
        byte[] previous = saved.config().orElse(null);
        return previous == null
                ? Optional.empty()
                : config().filter(now -> !ConfigVersion.isSameBesides(previous, now))
                        .map(now -> ConfigVersion.successor(previous, now));
    }

    /**
     * Completes also what a node that died has begun. Empty if another node is at it, or none is
     * due.
     */
    public Optional<Trial> undo() throws IOException {
        Optional<Found> present = records.find();
        return present.isPresent() ? undoOnly(present.get().trial()) : Optional.empty();
    }

    /** As {@link #undo}, for a person: it says why there is nothing to undo. */
    public Trial cancel() throws IOException {
        Optional<Trial> undone = undo();
        if (undone.isPresent()) {
            return undone.get();
        }
        boolean isOpen = records.find().filter(found -> !found.stage().isLast()).isPresent();
        throw new UserException(
                (isOpen ? "another process is ending the trial" : "no trial is pending")
                        + "; see 'jpmxcfs try --status'");
    }

    /** Does the same, unless another trial has taken the place of {@code due}. */
    Optional<Trial> undoOnly(Trial due) throws IOException {
        if (!records.lock.tryTake()) {
            return Optional.empty();
        }
        try {
            // A node that was cut off learns only with the lock which trial is the present one.
            if (find(due).isEmpty()) {
                return Optional.empty();
            }
            records.advance(Stage.PENDING, Stage.UNDOING);
            Optional<Found> found = find(due);
            return found.isPresent() && found.get().stage() == Stage.UNDOING
                    ? Optional.of(undo(found.get().trial()))
                    : Optional.empty();
        } finally {
            records.lock.release();
        }
    }

    private Trial undo(Trial trial) throws IOException {
        SavedFiles saved = records.saved(trial);
        Trial decided = trial;
        if (trial.outcome() == null) {
            // Stored first, so that a node that has to go on does the same and names everything.
            decided = trial.with(decide(trial, saved));
            records.update(new Found(Stage.UNDOING, decided));
        }
        List<String> paths = decided.outcome().restored().stream().map(Names::ofText).toList();
        // SDN is last, because it may wait for the lock of user.cfg, and a firewall must not.
        revert(decided, saved, paths.stream().filter(not(SdnObjects::areDefinedIn)).toList());
        if (SdnRollback.isNeededFor(paths)) {
            decided = followSdn(decided, new SdnRollback(files, saved, paths));
        }
        revert(decided, saved, paths.stream().filter(SdnObjects::areDefinedIn).toList());
        Rollback rollback = new Rollback(files);
        MemberChanges members = memberChanges(saved);
        for (String path : madeDuring(decided)) {
            if (!members.covers(path)) {
                takeStep(decided, path, () -> rollback.deleteIfEmpty(path));
            }
        }
        // Otherwise another node has undone it, and the contents may be those of the next trial.
        if (records.advance(Stage.UNDOING, Stage.UNDONE)) {
            records.deleteSaved();
        }
        return decided;
    }

    private void revert(Trial trial, SavedFiles saved, List<String> paths) throws IOException {
        Rollback rollback = new Rollback(files);
        for (String path : paths) {
            if (!saved.contains(path)) {
                takeStep(trial, path, () -> rollback.deleteFile(path));
            }
        }
        Set<String> restored = Set.copyOf(paths);
        saved.forEach((path, content) -> {
            if (restored.contains(path)) {
                // A node may join until the file is locked.
                Rollback.Wanted wanted =
                        () ->
                                path.equals(CorosyncConf.PATH)
                                        ? memberChanges(saved).config()
                                        : content;
                takeStep(trial, path, () -> rollback.restore(path, wanted));
            }
        });
    }

    /** Edits user.cfg, and returns the trial with the notes on that. */
    private Trial followSdn(Trial trial, SdnRollback rollback) throws IOException {
        Set<String> notes = new LinkedHashSet<>(trial.outcome().notes());
        try (OpenPast past = history.open()) {
            rollback.readHistory(past);
        } catch (IOException e) {
            notes.add(
                    "permissions that an apply of SDN has dropped are not restored (%s); 'jpmxcfs history user.cfg' shows them"
                            .formatted(FailureText.of(e)));
        }
        takeStep(
                trial,
                UserFile.PATH,
                () -> {
                    if (rollback.write()) {
                        notes.add(SdnAccess.FOLLOW_NOTE);
                    }
                });
        Trial noted = trial.with(trial.outcome().withNotes(List.copyOf(notes)));
        takeStep(
                trial, Stage.UNDOING.path(), () -> records.update(new Found(Stage.UNDOING, noted)));
        return noted;
    }

    @FunctionalInterface
    private interface RollbackStep {
        void run() throws IOException;
    }

    private void takeStep(Trial trial, String path, RollbackStep step) throws IOException {
        if (find(trial).filter(found -> found.stage() == Stage.UNDOING).isEmpty()) {
            // This node was suspended for so long that its lock was released.
            throw new UserException(
                    "another node has undone the changes; see 'jpmxcfs try --status'");
        }
        try {
            step.run();
        } catch (IOException e) {
            throw new UserException(Printable.path(path) + ": " + FailureText.of(e), e);
        }
    }

    private Trial.Outcome decide(Trial trial, SavedFiles saved) throws IOException {
        List<String> changed = changed(trial, saved);
        TrialEdits edits = TrialEdits.unknown();
        Set<String> states = Set.of();
        if (!changed.isEmpty()) {
            try (OpenPast past = history.open()) {
                edits = TrialEdits.in(past.history(ProgressListener.NONE), Stage.UNDOING);
                states = statesAmong(changed, trial, edits, past);
            } catch (IOException e) {
                LOG.warn("the authors of changes are not known, all are undone: {}", e.toString());
            }
        }
        return Trial.Outcome.of(clock.millis(), covered(trial, changed, saved, edits, states));
    }

    /**
     * What the end of the pending trial would do now, also to the changed files that it does not
     * cover. Empty if no trial is pending.
     */
    public List<TrialChange> preview(OpenPast past) throws IOException {
        Optional<Found> found = records.find().filter(last -> last.stage() == Stage.PENDING);
        if (found.isEmpty()) {
            return List.of();
        }
        Trial trial = found.get().trial();
        SavedFiles saved = records.saved(trial);
        List<String> changed = changed(trial, saved);
        TrialEdits edits = TrialEdits.in(past.history(ProgressListener.NONE), Stage.PENDING);
        List<TrialChange> all =
                covered(trial, changed, saved, edits, statesAmong(changed, trial, edits, past));
        MemberChanges members = memberChanges(saved);
        for (String path : edits.paths()) {
            Optional<String> reason = whyUncovered(path, trial);
            if (path.equals(UserFile.PATH) && SdnRollback.isNeededFor(changed)) {
                reason = reason.map(why -> why + ", except for the entries of SDN's objects");
            }
            if (reason.isPresent() && !members.covers(path) && isLasting(path, edits)) {
                all.add(TrialChange.of(Names.toText(path), edits.authorsOf(path), reason));
            }
        }
        return all;
    }

    /**
     * Every changed file is reverted, whoever has edited it, except state, membership and new files
     * that cannot be made again.
     */
    private List<TrialChange> covered(
            Trial trial,
            List<String> changed,
            SavedFiles saved,
            TrialEdits edits,
            Set<String> states)
            throws IOException {
        List<TrialChange> all = new ArrayList<>();
        for (String path : changed) {
            Optional<String> reason = Optional.empty();
            if (path.equals(CorosyncConf.PATH) && !saved.contains(path)) {
                reason = Optional.of("a cluster was created during the trial, and needs this file");
            } else if (states.contains(path)) {
                reason = Optional.of("runtime state that Proxmox maintains");
            } else if (!saved.contains(path) && whyIrreplaceable(path, trial).isPresent()) {
                reason = whyIrreplaceable(path, trial);
            } else if (edits.isAdopted(path)) {
                reason = Optional.of("a node has joined, and its guests need this file");
            } else if (!Names.isUtf8(path)) {
                // The record of a trial names its files as text, which would be another file.
                reason = Optional.of("its name is not UTF-8; revert it with 'jpmxcfs undo'");
            }
            all.add(TrialChange.of(Names.toText(path), edits.authorsOf(path), reason));
        }
        for (String name : memberChanges(saved).names()) {
            Optional<String> reason = Optional.of("the member has joined, left or been renamed");
            all.add(TrialChange.of("nodes/" + name, List.of(), reason));
        }
        return all;
    }

    /**
     * Why a new file stays. An unknown one cannot be named before it exists, but its directory can.
     */
    private static Optional<String> whyIrreplaceable(String path, Trial trial) {
        String name = Names.toText(path);
        boolean isLeftUnknown =
                mayBeState(path, trial)
                        && trial.paths().stream()
                                .noneMatch(top -> !top.isEmpty() && TreePaths.isWithin(name, top));
        return Irreplaceable.of(path)
                .filter(kind ->
                        kind == Irreplaceable.UNKNOWN
                                ? isLeftUnknown
                                : !trial.paths().contains(name))
                .map(Irreplaceable::reason);
    }

    private static Optional<String> whyUncovered(String path, Trial trial) {
        if (ProtectedPaths.isOfGuests(path)) {
            return Optional.of("a trial never covers guests");
        }
        if (ProtectedPaths.isKeyLockOrState(path)) {
            return Optional.of("a trial never covers keys and runtime state");
        }
        return trial.paths().stream().anyMatch(top -> TreePaths.isWithin(path, Names.ofText(top)))
                ? Optional.empty()
                : Optional.of("not among the paths of this trial");
    }

    /** False for directories, hidden files, and files that came and went. */
    private boolean isLasting(String path, TrialEdits edits) throws IOException {
        if (BackgroundPaths.isAny(path) || AtomicWrites.isTemporary(path)) {
            return false;
        }
        SharedFiles.Kind kind = files.kind(path);
        return kind == SharedFiles.Kind.FILE
                || (kind == SharedFiles.Kind.NOTHING && !edits.isCreated(path));
    }

    private static Set<String> statesAmong(
            List<String> changed, Trial trial, TrialEdits edits, OpenPast past) throws IOException {
        List<String> unknown = changed.stream().filter(path -> mayBeState(path, trial)).toList();
        return StateFiles.in(past).among(unknown, edits.startIndex());
    }

    /**
     * A trial guards against a lock-out through Proxmox's API. So it also undoes an unknown file
     * that has the suffix of Proxmox's configuration files.
     */
    private static boolean mayBeState(String path, Trial trial) {
        return StateFiles.isUnknown(path)
                && Stream.of(".cfg", ".conf", ".fw").noneMatch(path::endsWith)
                && !trial.paths().contains(Names.toText(path));
    }
}
