package org.jpmxcfs.fuse.cluster.observer;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.author.Upid;
import org.jpmxcfs.fuse.proxmox.author.LoggedAction;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.materializer.views.LogLine;

/**
 * The users of changes according to the cluster log, which has the tasks of all nodes and their
 * edits of VMs. That a user had to do with a guest proves nothing. A save is named by the process
 * in the name of its temporary file, and a deletion or move by the task that exists to make it.
 */
final class LoggedUsers {
    /** A worker logs what it is going to do, does it, and may then serve another user. */
    private static final long EDIT_SECONDS_MAX = 2;

    /** A task whose end is not in the log has not run for longer. */
    private static final long TASK_SECONDS_MAX = 24 * 60 * 60;

    private static final int ROOT = 0;
    private static final Set<String> CREATING =
            Set.of("qmcreate", "qmrestore", "vzcreate", "vzrestore");
    private static final Set<String> CLONING = Set.of("qmclone", "vzclone");
    private static final Set<String> DESTROYING = Set.of("qmdestroy", "vzdestroy");
    private static final Set<String> MIGRATING = Set.of("qmigrate", "vzmigrate");

    private final List<LogLine> lines;
    private final long seconds;

    private record Task(LogLine line, Upid upid) {
        Author author() {
            return by(upid.pid(), line, upid.user(), upid.request());
        }

        boolean is(Set<String> types, String guest) {
            return types.contains(upid.type()) && upid.id().equals(guest);
        }
    }

    /** For a change by a node, at a time of its clock in seconds since 1970. */
    LoggedUsers(List<LogLine> log, String node, long seconds) {
        this.lines = log.stream().filter(line -> line.node().equals(node)).toList();
        this.seconds = seconds;
    }

    /** The tasks that began to destroy a guest after a time, such as {@code qmdestroy 100}. */
    static List<String> destructionsAfter(List<LogLine> log, long seconds) {
        List<String> tasks = new ArrayList<>();
        for (LogLine line : log) {
            if (line.timeSeconds() > seconds
                    && LoggedAction.of(line).orElse(null) instanceof LoggedAction.Task task
                    && task.isStart()
                    && DESTROYING.contains(task.type())) {
                tasks.add(task.upid().request());
            }
        }
        return tasks;
    }

    /** The task that a process was at that time. */
    Optional<Author> ofTask(int pid) {
        return only(running(task -> task.upid.pid() == pid));
    }

    /** The user for whom a process has just announced an edit of this guest. */
    Optional<Author> ofEdit(int pid, String guest) {
        // A worker that has logged something later has finished the earlier request.
        long sinceSeconds =
                lines.stream()
                        .filter(line -> line.pid() == pid && line.timeSeconds() < seconds)
                        .mapToLong(LogLine::timeSeconds)
                        .max()
                        .orElse(0);
        List<Author> found = new ArrayList<>();
        for (LogLine line : lines) {
            long age = seconds - line.timeSeconds();
            if (line.pid() == pid
                    && age >= 0
                    && age <= EDIT_SECONDS_MAX
                    && line.timeSeconds() >= sinceSeconds) {
                if (LoggedAction.of(line).orElse(null) instanceof LoggedAction.GuestRequest request
                        && request.isEdit()
                        && Long.toString(request.guest()).equals(guest)) {
                    found.add(by(pid, line, line.user(), line.text()));
                }
            }
        }
        return only(found.stream());
    }

    /** The task for which a process has reserved the id of a new guest, just before it began. */
    Optional<Author> ofCreation(int pid, String guest) {
        return only(
                tasks(LoggedAction.Task::isStart).stream()
                        .filter(task -> task.line.pid() == pid)
                        .filter(task -> task.line.timeSeconds() >= seconds)
                        .filter(task -> task.line.timeSeconds() <= seconds + EDIT_SECONDS_MAX)
                        .filter(task ->
                                CLONING.contains(task.upid.type()) || task.is(CREATING, guest))
                        .map(Task::author));
    }

    Optional<Author> ofDeletion(String guest) {
        return only(running(task -> task.is(DESTROYING, guest)));
    }

    Optional<Author> ofMove(String guest) {
        return only(running(task -> task.is(MIGRATING, guest)));
    }

    private Stream<Author> running(Predicate<Task> isWanted) {
        List<Task> ended = tasks(task -> !task.isStart());
        return tasks(LoggedAction.Task::isStart).stream()
                .filter(isWanted)
                // Its parent logs it when it is running already.
                .filter(task -> task.line.timeSeconds() <= seconds + 1)
                .filter(task -> task.line.timeSeconds() >= seconds - TASK_SECONDS_MAX)
                .filter(task -> ended.stream().noneMatch(end -> isEndBefore(end, task)))
                .map(Task::author);
    }

    private boolean isEndBefore(Task end, Task task) {
        return end.upid.pid() == task.upid.pid()
                && end.line.timeSeconds() >= task.line.timeSeconds()
                && end.line.timeSeconds() < seconds;
    }

    private List<Task> tasks(Predicate<LoggedAction.Task> isWanted) {
        List<Task> tasks = new ArrayList<>();
        for (LogLine line : lines) {
            if (LoggedAction.of(line).orElse(null) instanceof LoggedAction.Task task
                    && isWanted.test(task)) {
                tasks.add(new Task(line, task.upid()));
            }
        }
        return tasks;
    }

    private static Author by(int pid, LogLine said, String user, String request) {
        String tag = said.tag();
        String program = tag.substring(0, Math.min(tag.length(), Limits.PROGRAM_BYTES_MAX));
        Author process = new Author(ROOT, Author.NO_LOGIN, pid, program);
        return user.isEmpty() ? process : process.workingFor(user, request);
    }

    /** The newest of these, if all are of one user. */
    private static Optional<Author> only(Stream<Author> authors) {
        List<Author> all = authors.toList();
        return all.stream().map(Author::apiUser).collect(Collectors.toSet()).size() == 1
                ? Optional.of(all.getFirst())
                : Optional.empty();
    }
}
