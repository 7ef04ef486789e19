package org.jpmxcfs.fuse.history.view;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.history.EditGrouping;
import org.jpmxcfs.fuse.history.view.StepReader.Step;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Decides which steps are one change: those of one task, request or command of Proxmox, on all
 * files that it touches, and those by which a person saves one file.
 *
 * <p>A change never continues on a file that another change has touched meanwhile. So it has one
 * version of each file before it, and one after it.
 */
final class ChangeGrouping {
    /** The newest changes that may continue. */
    static final int OPEN_MAX = 1 << 10;

    private static final long TASK_MILLIS_MAX = TimeUnit.DAYS.toMillis(1);

    /** Each run of these programs is one action. */
    private static final Set<String> COMMANDS =
            Set.of(
                    "qm",
                    "pct",
                    "pvesh",
                    "pvesm",
                    "pvesr",
                    "pveum",
                    "pvecm",
                    "pvenode",
                    "ha-manager");

    /** Locks of guests that are held by a task which changes the guest. */
    private static final Set<String> TASK_LOCKS =
            Set.of(
                    "create",
                    "clone",
                    "migrate",
                    "rollback",
                    "snapshot",
                    "snapshot-delete",
                    "destroyed",
                    "disk");

    private record ProcessId(int origin, int pid) {}

    private record Task(int origin, String user, String task) {}

    private final Map<Long, OpenChange> open = new LinkedHashMap<>(); // ordered by their last steps
    private final Map<String, OpenChange> byPath = new HashMap<>();
    private final Map<ProcessId, OpenChange> byProcess = new HashMap<>();
    private final Map<Task, OpenChange> byTask = new HashMap<>();

    /** The change that a step continues, if there is one. */
    Optional<OpenChange> continuedBy(Step step) {
        Author by = step.entry().by();
        int origin = step.entry().origin();
        List<OpenChange> candidates = new ArrayList<>();
        candidates.add(byProcess.get(new ProcessId(origin, by.pid())));
        candidates.add(byTask.get(new Task(origin, by.apiUser(), by.apiRequest())));
        step.files().forEach(file -> candidates.add(byPath.get(file.path())));
        return candidates.stream()
                .filter(Objects::nonNull)
                .filter(change -> mayContinue(change, step) && belongTogether(change, step))
                .findFirst();
    }

    /** Notes that a change has the newest step, which touched these paths. */
    void add(OpenChange change, Collection<String> paths) {
        open.remove(change.id);
        open.put(change.id, change);
        paths.forEach(path -> byPath.put(path, change));
        byProcess.put(new ProcessId(change.origin, change.by.pid()), change);
        if (!change.by.apiRequest().isEmpty()) {
            byTask.put(
                    new Task(change.origin, change.by.apiUser(), change.by.apiRequest()), change);
        }
        if (open.size() > OPEN_MAX) {
            OpenChange oldest = open.values().iterator().next();
            open.remove(oldest.id);
            oldest.paths.keySet().forEach(path -> byPath.remove(path, oldest));
        }
        // A change may be there under the authors of several steps, so these are swept.
        if (byProcess.size() + byTask.size() > 8 * OPEN_MAX) {
            byProcess.values().removeIf(old -> !open.containsKey(old.id));
            byTask.values().removeIf(old -> !open.containsKey(old.id));
        }
    }

    Optional<OpenChange> find(long id) {
        return Optional.ofNullable(open.get(id));
    }

    /** Makes a change the continuation of an earlier one. */
    void join(OpenChange first, OpenChange next) {
        first.number = next.number;
        first.timeMillis = next.timeMillis;
        next.paths.forEach(first::leave);
        open.remove(next.id);
        next.paths.keySet().forEach(path -> byPath.replace(path, next, first));
        byProcess.replace(new ProcessId(next.origin, next.by.pid()), next, first);
    }

    private boolean mayContinue(OpenChange change, Step step) {
        return open.containsKey(change.id)
                && !change.isTakeover
                && step.takeover().isEmpty()
                && change.origin == step.entry().origin()
                && Math.abs(step.entry().timeMillis() - change.timeMillis) <= TASK_MILLIS_MAX
                && step.files().stream().allMatch(file -> mayContinue(change, file))
                && change.mayContinueGuestsAt(
                        step.files().stream().map(FileStep::path).collect(Collectors.toSet()));
    }

    private boolean mayContinue(OpenChange change, FileStep file) {
        return !change.paths.containsKey(file.path()) || byPath.get(file.path()) == change;
    }

    private static boolean belongTogether(OpenChange change, Step step) {
        Author first = change.by;
        Author next = step.entry().by();
        boolean isSoon = EditGrouping.isTogether(change.timeMillis, step.entry().timeMillis());
        boolean isSameProcess = first.pid() != 0 && first.pid() == next.pid();
        boolean isSameRequest =
                first.apiUser().equals(next.apiUser())
                        && change.requestHash == next.apiRequest().hashCode();
        boolean isTask = !first.apiRequest().isEmpty();
        if (isSameRequest && isSameProcess && (isTask || first.isTask())) {
            return true;
        }
        if (isSameRequest && isSoon) {
            // Two processes with the title of a task are two tasks; others are children of one.
            boolean isOfTask = isTask && !(first.isTask() && next.isTask());
            boolean isOneAction = change.requestHash != 0 || isCommand(first);
            if (isOfTask || (isSameProcess && isOneAction)) {
                return true;
            }
        }
        for (FileStep file : step.files()) {
            PathState left = change.paths.get(file.path());
            if (left == null) {
                continue;
            }
            boolean isUserOpen =
                    first.apiUser().isEmpty() || first.apiUser().equals(next.apiUser());
            boolean isSamePerson = first.person() == next.person();
            boolean mayBeSame = isUserOpen && (isSamePerson || !first.isKnown());
            boolean isUnfinished = isLockedByTask(file) || (isSoon && left == PathState.MOVED_AWAY);
            boolean isSameSave =
                    isSoon
                            && isSamePerson
                            && isSameRequest
                            && isByHand(first)
                            && isByHand(next)
                            && !destroysGuest(file);
            if ((mayBeSame && isUnfinished && (!isTask || isSameRequest)) || isSameSave) {
                return true;
            }
        }
        return false;
    }

    /**
     * This program also writes as {@code jpmxcfs-undo}, {@code jpmxcfs-web} and {@code token:NAME}.
     */
    private static boolean isCommand(Author by) {
        String program = by.program();
        return COMMANDS.contains(program)
                || program.startsWith("jpmxcfs")
                || program.startsWith("token:");
    }

    /** Whether a program may need several processes and steps for one save, as a shell does. */
    static boolean isByHand(Author by) {
        return !by.isApiWorker() && !by.isTask() && !isCommand(by);
    }

    private static boolean destroysGuest(FileStep file) {
        return file.after().state() == PathState.NOTHING && GuestPath.parse(file.path()) != null;
    }

    private static boolean isLockedByTask(FileStep file) {
        GuestPath guest = GuestPath.parse(file.path());
        return guest != null
                && file.before()
                        .objects()
                        .flatMap(objects -> objects.find(ObjectFile.keyOf(guest)))
                        .flatMap(object -> object.setting("lock"))
                        .filter(TASK_LOCKS::contains)
                        .isPresent();
    }
}
