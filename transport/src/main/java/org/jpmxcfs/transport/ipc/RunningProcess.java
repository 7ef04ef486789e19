package org.jpmxcfs.transport.ipc;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Whether a process still runs. An ended process stays in the process table as a zombie until its
 * parent reaps it, which never happens in a container without an init. A process that looks like a
 * zombie may still have threads that write and hold its files. See proc(5).
 */
public final class RunningProcess {
    private static final Path PROCESSES = Path.of("/proc");
    private static final long TICK_NANOS = 10_000_000; // USER_HZ is 100

    /** The position of utime in a line of stat, counted from the state; stime follows it. */
    private static final int USER_TIME_FIELD = 11;

    private RunningProcess() {}

    /** Whether any thread of the process with this id runs, or waits for something. */
    public static boolean isThere(long pid) {
        return hasThread(pid, state -> state != 'Z' && state != 'X');
    }

    /** Whether any of its threads is on a processor, waits for one, or waits for a disk. */
    public static boolean isBusy(long pid) {
        return hasThread(pid, state -> state == 'R' || state == 'D');
    }

    /**
     * The processor time of all its threads; 0 if it is gone. {@link ProcessHandle#info} would also
     * read the arguments from the process's memory, and so wait for swap.
     */
    public static long processorNanos(long pid) {
        try {
            String[] fields = statFromState(PROCESSES.resolve(Long.toString(pid))).split(" ", -1);
            long userTicks = Long.parseLong(fields[USER_TIME_FIELD]);
            return (userTicks + Long.parseLong(fields[USER_TIME_FIELD + 1])) * TICK_NANOS;
        } catch (IOException gone) {
            return 0;
        }
    }

    /**
     * Its threads that wait uninterruptibly, as for a disk. Each is named with the number of its
     * waits so far, so a name that is still there later stands for one and the same wait.
     */
    public static Set<String> blockedThreads(long pid) {
        try (Stream<Path> threads = Files.list(PROCESSES.resolve(pid + "/task"))) {
            return threads.filter(thread -> isIn(thread, state -> state == 'D'))
                    .flatMap(thread -> waitCountOf(thread).map(count -> thread + " " + count))
                    .collect(Collectors.toSet());
        } catch (IOException | UncheckedIOException gone) {
            return Set.of();
        }
    }

    private static Stream<String> waitCountOf(Path thread) {
        try {
            return Files.readAllLines(thread.resolve("status"), StandardCharsets.ISO_8859_1)
                    .stream()
                    .filter(line -> line.startsWith("voluntary_ctxt_switches"));
        } catch (IOException gone) {
            return Stream.empty();
        }
    }

    private static boolean hasThread(long pid, IntPredicate state) {
        try (Stream<Path> threads = Files.list(PROCESSES.resolve(pid + "/task"))) {
            return threads.anyMatch(thread -> isIn(thread, state));
        } catch (IOException | UncheckedIOException gone) {
            return false;
        }
    }

    private static boolean isIn(Path thread, IntPredicate state) {
        try {
            return state.test(statFromState(thread).charAt(0));
        } catch (IOException gone) {
            return false;
        }
    }

    // The state is the first word behind the name in parentheses.
    private static String statFromState(Path directory) throws IOException {
        String line = Files.readString(directory.resolve("stat"), StandardCharsets.ISO_8859_1);
        return line.substring(line.lastIndexOf(')') + 2);
    }
}
