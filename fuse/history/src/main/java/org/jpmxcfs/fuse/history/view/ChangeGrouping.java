package org.jpmxcfs.fuse.history.view;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.history.view.GroupingRule.Contact;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.CredentialFile;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.materializer.views.GuestPath;

/** Keeps the recent changes, and finds the one that a step continues by a {@link GroupingRule}. */
final class ChangeGrouping {
    /** The newest changes that may continue. */
    static final int OPEN_MAX = 1 << 10;

    /** Locks of guests that are held by a task which changes the guest. */
    static final Set<String> TASK_LOCKS =
            Set.of(
                    "create",
                    "clone",
                    "import",
                    "migrate",
                    "rollback",
                    "snapshot",
                    "snapshot-delete",
                    "destroyed",
                    "disk");

    private record ProcessId(int origin, int pid) {
        static ProcessId of(OpenChange change) {
            return new ProcessId(change.origin, change.by.pid());
        }
    }

    private record Saver(int origin, long pid) {}

    private record Task(int origin, String user, String task) {}

    private final Map<Long, OpenChange> open = new LinkedHashMap<>(); // ordered by their last steps
    private final Map<String, OpenChange> byPath = new HashMap<>();
    private final Map<ProcessId, OpenChange> byProcess = new HashMap<>();
    private final Map<Task, OpenChange> byTask = new HashMap<>();
    private final Map<Saver, OpenChange> bySaver = new HashMap<>();

    /**
     * A step that is no state transfer, with its author as far as it is known.
     *
     * @param seconds see {@link StepReader.Step#seconds}
     */
    record Next(
            Entry entry, RequestId request, long seconds, List<FileStep> files, SaveTrace trace) {}

    /**
     * The change that a step continues, if there is one.
     *
     * @param kept the change that it has been shown in. The rules apply only if that cannot be
     *     continued, as after retention has deleted its first step.
     */
    Optional<OpenChange> continuedBy(Next step, OptionalLong kept) {
        if (kept.isEmpty()) {
            return byRules(step);
        }
        if (kept.getAsLong() == step.entry().index()) {
            return Optional.empty();
        }
        return find(kept.getAsLong())
                .filter(change ->
                        !change.isTransfer && !facts(change, step).has(Contact.INTERLEAVED))
                .or(() -> byRules(step));
    }

    private Optional<OpenChange> byRules(Next step) {
        List<FileStep> files = step.files();
        Author by = step.entry().by();
        int origin = step.entry().origin();
        List<OpenChange> candidates = new ArrayList<>();
        // A file that was moved aside must not stay removed in one change and come in another.
        for (FileStep file : files) {
            OpenChange last = byPath.get(file.path());
            if (last != null && last.paths.get(file.path()) == PathState.MOVED_AWAY) {
                candidates.add(last);
            }
        }
        candidates.add(newestOf(new ProcessId(origin, by.pid())));
        candidates.add(byTask.get(new Task(origin, by.apiUser(), by.apiRequest())));
        Optional.ofNullable(bySaver.get(new Saver(origin, step.trace().pid())))
                .filter(change -> change.sharesLockWith(step.trace()))
                .ifPresent(candidates::add);
        files.forEach(file -> candidates.add(byPath.get(file.path())));
        return candidates.stream()
                .filter(Objects::nonNull)
                .filter(change -> open.containsKey(change.id) && !change.isTransfer)
                .filter(change -> GroupingRule.of(facts(change, step)).continues())
                .findFirst();
    }

    /**
     * The newest change whose present author is this process; null if there is none. A reloaded
     * view knows only present authors, and must find the same change.
     */
    private OpenChange newestOf(ProcessId process) {
        OpenChange noted = byProcess.get(process);
        if (noted == null || ProcessId.of(noted).equals(process)) {
            return noted;
        }
        return open.values().stream()
                .filter(change -> ProcessId.of(change).equals(process))
                .filter(change -> !areCredentials(change.paths.keySet()))
                .reduce((_, newer) -> newer)
                .orElse(null);
    }

    /** Notes that a change has the newest step, which touched these paths. */
    void add(OpenChange change, Collection<String> paths) {
        open.remove(change.id);
        open.put(change.id, change);
        paths.forEach(path -> byPath.put(path, change));
        // A credential must not displace the change that its writer continues afterwards.
        if (!areCredentials(change.paths.keySet())) {
            noteWriter(change);
        }
        if (open.size() > OPEN_MAX) {
            OpenChange oldest = open.values().iterator().next();
            open.remove(oldest.id);
            oldest.paths.keySet().forEach(path -> byPath.remove(path, oldest));
        }
        // A change may be there under the authors of several steps, so these are swept.
        if (byProcess.size() + byTask.size() + bySaver.size() > 8 * OPEN_MAX) {
            bySaver.values().removeIf(old -> !open.containsKey(old.id));
            byProcess.values().removeIf(old -> !open.containsKey(old.id));
            byTask.values().removeIf(old -> !open.containsKey(old.id));
        }
    }

    private void noteWriter(OpenChange change) {
        byProcess.put(ProcessId.of(change), change);
        if (!change.by.apiRequest().isEmpty()) {
            byTask.put(
                    new Task(change.origin, change.by.apiUser(), change.by.apiRequest()), change);
        }
        if (change.saver != 0) {
            bySaver.put(new Saver(change.origin, change.saver), change);
        }
    }

    private static boolean areCredentials(Collection<String> paths) {
        return !paths.isEmpty()
                && paths.stream().allMatch(path -> CredentialFile.at(path).isPresent());
    }

    Optional<OpenChange> find(long id) {
        return Optional.ofNullable(open.get(id));
    }

    private GroupingRule.Facts facts(OpenChange change, Next step) {
        Entry next = step.entry();
        List<FileStep> files = step.files();
        Set<Contact> contacts = EnumSet.noneOf(Contact.class);
        if (!change.mayContinueGuestsAt(
                files.stream().map(FileStep::path).collect(Collectors.toSet()))) {
            contacts.add(Contact.INTERLEAVED);
        }
        if (areCredentials(change.paths.keySet())
                != areCredentials(files.stream().map(FileStep::path).toList())) {
            contacts.add(Contact.CREDENTIAL_AND_OTHER);
        }
        files.forEach(file -> contacts.addAll(contacts(change, file)));
        if (files.stream().anyMatch(file -> beginsNextSave(change, step, file))) {
            contacts.add(Contact.NEXT_SAVE);
        }
        if (change.sharesLockWith(step.trace())) {
            contacts.add(Contact.SAME_LOCK);
        }
        boolean setsTime = next.mutation() instanceof Mutation.SetMtime;
        return new GroupingRule.Facts(
                change.by,
                change.request,
                next.by(),
                step.request(),
                change.origin == next.origin(),
                pauseSeconds(change, step),
                setsTime ? 0 : step.seconds() - change.firstSeconds,
                contacts);
    }

    /** All nodes of a cluster have only the same whole seconds. A single node can be exact. */
    private static long pauseSeconds(OpenChange change, Next step) {
        Entry next = step.entry();
        if (next.origin() == 0) {
            return (Math.abs(next.timeMillis() - change.timeMillis) + 999) / 1_000; // rounded up
        }
        // cp -p sets a time of the past. When it did so is not the same on all nodes.
        boolean setsOwnTime =
                next.mutation() instanceof Mutation.SetMtime
                        && step.seconds() < change.seconds
                        && next.by().pid() == change.by.pid();
        return setsOwnTime ? 0 : Math.abs(step.seconds() - change.seconds);
    }

    private Set<Contact> contacts(OpenChange change, FileStep file) {
        Set<Contact> contacts = EnumSet.noneOf(Contact.class);
        PathState left = change.paths.get(file.path());
        if (left == null) {
            return isBackup(change, file) ? Set.of(Contact.BACKUP) : contacts;
        }
        if (byPath.get(file.path()) != change) {
            contacts.add(Contact.INTERLEAVED);
        }
        if (SaveTrace.hasTaskLock(file.path(), file.before())) {
            contacts.add(Contact.LOCKED);
        }
        if (left == PathState.MOVED_AWAY) {
            contacts.add(Contact.MOVED_AWAY);
        }
        if (!destroysGuest(file)) {
            contacts.add(Contact.SAME_FILE);
        }
        return contacts;
    }

    private boolean beginsNextSave(OpenChange change, Next step, FileStep file) {
        Entry next = step.entry();
        PathState left = change.paths.get(file.path());
        // One request of Proxmox saves a guest twice, and without authors nothing else joins them.
        boolean mayBeOneRequest = !next.by().isKnown() && GuestPath.parse(file.path()) != null;
        if (left == null || file.isUnchanged() || mayBeOneRequest) {
            return false;
        }
        // Ansible's temporary file is hidden, and its name ends as that of its target.
        boolean isHidden = file.path().startsWith(".", directoryOf(file.path()).length());
        boolean isTemporary =
                change.createdPaths.contains(file.path())
                        && (isHidden || !FileStep.isRead(file.path()));
        if (left == PathState.MOVED_AWAY) {
            return isTemporary; // its name is used again
        }
        if (!file.after().state().exists()) {
            return file.sizeBefore() > 0 && !isTemporary;
        }
        long keptBytes = keptBytes(next.mutation());
        if (next.by().pid() == change.by.pid()) { // it may overwrite the file piece by piece
            return keptBytes == 0 && file.sizeBefore() > 0;
        }
        // A process that has written the file before is a writer of its own, not part of a
        // pipeline.
        OpenChange own = newestOf(new ProcessId(next.origin(), next.by().pid()));
        return keptBytes < file.sizeBefore()
                || (file.sizeBefore() > 0 && own != null && own.paths.containsKey(file.path()));
    }

    /** How much of the beginning of a file a mutation leaves as it is. */
    private static long keptBytes(Mutation mutation) {
        if (mutation instanceof Mutation.Write write) {
            return write.offset();
        }
        return mutation instanceof Mutation.Truncate truncate ? truncate.size() : 0;
    }

    private static boolean isBackup(OpenChange change, FileStep file) {
        if (change.paths.size() != 1 || file.source().filter(file.path()::startsWith).isEmpty()) {
            return false;
        }
        String written = change.paths.keySet().iterator().next();
        return !ObjectFile.hasObjects(written)
                && directoryOf(written).equals(directoryOf(file.path()));
    }

    private static String directoryOf(String path) {
        return path.substring(0, path.lastIndexOf('/') + 1);
    }

    private static boolean destroysGuest(FileStep file) {
        return file.after().state() == PathState.NOTHING && GuestPath.parse(file.path()) != null;
    }
}
