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

    // The state is the first word behind the name in parentheses.
    private static boolean isIn(Path thread, IntPredicate state) {
        try {
            String line = Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1);
            return state.test(line.charAt(line.lastIndexOf(')') + 2));
        } catch (IOException gone) {
            return false;
        }
    }
}
