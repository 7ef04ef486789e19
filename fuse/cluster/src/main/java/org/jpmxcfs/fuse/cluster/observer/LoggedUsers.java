package org.jpmxcfs.fuse.cluster.observer;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Mutation.LogMessage;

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
    private static final Pattern TASK =
            Pattern.compile(
                    "(starting|end) task (UPID:[^:]*:([0-7][0-9A-F]{7}):[0-9A-F]+:[0-9A-F]+"
                            + ":([^:]+):([^:]*):([^:]+):).*");
    private static final Pattern EDIT = Pattern.compile("update VM ([0-9]+):.*", Pattern.DOTALL);

    private final List<PeerLog.Line> lines;
    private final long seconds;

    private record Task(PeerLog.Line line, int pid, String type, String id, String user) {
        Author author() {
            return by(pid, line.message(), user, (type + ' ' + id).strip());
        }
    }

    /** For a change by a node, at a time of its clock in seconds since 1970. */
    LoggedUsers(List<PeerLog.Line> log, String node, long seconds) {
        this.lines = log.stream().filter(line -> line.message().node().equals(node)).toList();
        this.seconds = seconds;
    }

    /** The task that a process was at that time. */
    Optional<Author> ofTask(int pid) {
        return only(running(task -> task.pid == pid));
    }

    /** The user for whom a process has just announced an edit of this guest. */
    Optional<Author> ofEdit(int pid, String guest) {
        // A worker that has logged something later has finished the earlier request.
        long sinceSeconds =
                lines.stream()
                        .filter(line -> line.message().pid() == pid && line.seconds() < seconds)
                        .mapToLong(PeerLog.Line::seconds)
                        .max()
                        .orElse(0);
        List<Author> found = new ArrayList<>();
        for (PeerLog.Line line : lines) {
            LogMessage said = line.message();
            long age = seconds - line.seconds();
            if (said.pid() == pid
                    && age >= 0
                    && age <= EDIT_SECONDS_MAX
                    && line.seconds() >= sinceSeconds) {
                Matcher edit = EDIT.matcher(said.text());
                if (edit.matches() && edit.group(1).equals(guest)) {
                    found.add(by(pid, said, said.user(), said.text()));
                }
            }
        }
        return only(found.stream());
    }

    /** The task for which a process has reserved the id of a new guest, just before it began. */
    Optional<Author> ofCreation(int pid, String guest) {
        return only(
                tasks("starting").stream()
                        .filter(task -> task.line.message().pid() == pid)
                        .filter(task -> task.line.seconds() >= seconds)
                        .filter(task -> task.line.seconds() <= seconds + EDIT_SECONDS_MAX)
                        .filter(
                                task ->
                                        CLONING.contains(task.type)
                                                || (CREATING.contains(task.type)
                                                        && task.id.equals(guest)))
                        .map(Task::author));
    }

    Optional<Author> ofDeletion(String guest) {
        return only(running(task -> DESTROYING.contains(task.type) && task.id.equals(guest)));
    }

    Optional<Author> ofMove(String guest) {
        return only(running(task -> MIGRATING.contains(task.type) && task.id.equals(guest)));
    }

    private Stream<Author> running(Predicate<Task> isWanted) {
        List<Task> ended = tasks("end");
        return tasks("starting").stream()
                .filter(isWanted)
                // Its parent logs it when it is running already.
                .filter(task -> task.line.seconds() <= seconds + 1)
                .filter(task -> task.line.seconds() >= seconds - TASK_SECONDS_MAX)
                .filter(task -> ended.stream().noneMatch(end -> isEndBefore(end, task)))
                .map(Task::author);
    }

    private boolean isEndBefore(Task end, Task task) {
        return end.pid == task.pid
                && end.line.seconds() >= task.line.seconds()
                && end.line.seconds() < seconds;
    }

    /** The tasks of the lines that begin with this word. */
    private List<Task> tasks(String word) {
        List<Task> tasks = new ArrayList<>();
        for (PeerLog.Line line : lines) {
            Matcher task = TASK.matcher(line.message().text());
            if (task.matches()
                    && task.group(1).equals(word)
                    && task.group(6).length() <= Limits.API_TEXT_BYTES_MAX) {
                int pid = Integer.parseInt(task.group(3), 16);
                tasks.add(new Task(line, pid, task.group(4), task.group(5), task.group(6)));
            }
        }
        return tasks;
    }

    private static Author by(int pid, LogMessage said, String user, String request) {
        String tag = said.tag();
        String program = tag.substring(0, Math.min(tag.length(), Limits.PROGRAM_BYTES_MAX));
        Author process = new Author(ROOT, Author.NO_LOGIN, pid, program);
        return user.isEmpty() ? process : process.workingFor(user, request);
    }

    /** The newest of these, if all are of one user. */
    private static Optional<Author> only(Stream<Author> authors) {
        List<Author> all = authors.toList();
        return all.stream().map(Author::apiUser).collect(Collectors.toSet()).size() == 1
                ? Optional.of(all.get(0))
                : Optional.empty();
    }
}
