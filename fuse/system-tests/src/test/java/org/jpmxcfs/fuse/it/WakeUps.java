package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** How often the threads of a process wake up by themselves. */
public final class WakeUps {
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final int WINDOWS_MAX = 9;
    private static final String SLEPT = "voluntary_ctxt_switches:";

    private WakeUps() {}

    /**
     * Returns when each process has woken up at most this often in 20 seconds; what a start leaves
     * to do may go on for a while before.
     */
    public static void awaitAtMost(int count, List<ProcessHandle> processes) throws IOException {
        Map<ProcessHandle, Map<String, Long>> tooMany = new HashMap<>();
        processes.forEach(process -> tooMany.put(process, Map.of()));
        // Not for as long as it takes: on a busy machine even a restless process sleeps at times.
        for (int i = 0; i < WINDOWS_MAX && !tooMany.isEmpty(); i++) {
            tooMany.putAll(inWindow(tooMany.keySet()));
            tooMany.values().removeIf(woken -> sum(woken) <= count);
        }
        assertTrue(
                tooMany.isEmpty(),
                () -> "at most " + count + " wake-ups in 20 s, but " + tooMany.values());
    }

    private static long sum(Map<String, Long> counts) {
        return counts.values().stream().mapToLong(n -> n).sum();
    }

    /**
     * For each process the counts of the threads that woke up. Java's compilers are left out: they
     * go on for minutes, as more and more code has been called often enough.
     */
    private static Map<ProcessHandle, Map<String, Long>> inWindow(Set<ProcessHandle> processes)
            throws IOException {
        Map<ProcessHandle, Map<String, Long>> window = new HashMap<>();
        for (ProcessHandle process : processes) {
            window.put(process, counts(process));
        }
        long end = System.nanoTime() + WINDOW_NANOS;
        for (long left = WINDOW_NANOS; left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
        for (ProcessHandle process : processes) {
            Map<String, Long> woken = counts(process);
            window.get(process).forEach((thread, count) -> woken.merge(thread, -count, Long::sum));
            woken.values().removeIf(count -> count <= 0);
            woken.keySet().removeIf(thread -> thread.contains("Compiler"));
            window.put(process, woken);
        }
        return window;
    }

    /** How often each thread has slept so far, by its name and number. */
    public static Map<String, Long> counts(ProcessHandle process) throws IOException {
        Map<String, Long> counts = new HashMap<>();
        try (Stream<Path> threads = Files.list(Path.of("/proc", "" + process.pid(), "task"))) {
            threads.forEach(thread -> add(counts, thread));
        }
        return counts;
    }

    private static void add(Map<String, Long> counts, Path thread) {
        try {
            List<String> lines = Files.readAllLines(thread.resolve("status"));
            String name = lines.get(0).substring("Name:".length()).strip();
            for (String line : lines) {
                if (line.startsWith(SLEPT)) {
                    long count = Long.parseLong(line.substring(SLEPT.length()).strip());
                    counts.put(name + " " + thread.getFileName(), count);
                }
            }
        } catch (IOException e) {
            if (Files.exists(thread)) {
                throw new UncheckedIOException(e);
            } // else it has ended
        }
    }
}
