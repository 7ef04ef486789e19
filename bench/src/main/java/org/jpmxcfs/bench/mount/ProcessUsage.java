package org.jpmxcfs.bench.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Processor time and resident memory of processes, from {@code /proc}. */
public final class ProcessUsage {
    private static final long TICK_MILLIS = 10;

    /** Indexes in {@code stat}, counted from the field after the name. */
    private static final int USER_TIME = 11;

    private static final int USER_TIME_OF_CHILDREN = 13;

    private static final String RESET_PEAK = "5";

    private ProcessUsage() {}

    /** The processor time of a process and all its descendants, running or ended. */
    static Duration time(Process process) throws IOException {
        Duration sum = Duration.ZERO;
        for (ProcessHandle member : withDescendants(process)) {
            sum = sum.plus(time(member, USER_TIME)).plus(time(member, USER_TIME_OF_CHILDREN));
        }
        return sum;
    }

    /** The processor time of the programs that this process has run to their end. */
    static Duration timeOfEndedCommands() throws IOException {
        return time(ProcessHandle.current(), USER_TIME_OF_CHILDREN);
    }

    /** Restarts the measurement of peak memory, for a process and its descendants. */
    static void resetPeaks(Process process) throws IOException {
        for (ProcessHandle member : withDescendants(process)) {
            Files.writeString(file(member.pid(), "clear_refs"), RESET_PEAK);
        }
    }

    /** The peak of resident memory; 0 if the process has ended. */
    static long peakMebibytes(ProcessHandle process) {
        return mebibytes(process.pid(), "VmHWM:");
    }

    /** The resident memory; 0 if the process has ended. */
    public static long residentMebibytes(long pid) {
        return mebibytes(pid, "VmRSS:");
    }

    /** The same for all descendants of a process, such as a daemon's history process. */
    static long residentMebibytesOfChildren(long pid) {
        return ProcessHandle.of(pid).stream()
                .flatMap(ProcessHandle::descendants)
                .mapToLong(child -> residentMebibytes(child.pid()))
                .sum();
    }

    private static long mebibytes(long pid, String label) {
        try {
            return Files.readAllLines(file(pid, "status")).stream()
                    .filter(line -> line.startsWith(label))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) >> 10)
                    .sum();
        } catch (IOException ended) {
            return 0;
        }
    }

    /** The sum of a user time and the system time that follows it. */
    private static Duration time(ProcessHandle process, int userTimeIndex) throws IOException {
        String stat = Files.readString(file(process.pid(), "stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        long ticks =
                Long.parseLong(fields[userTimeIndex]) + Long.parseLong(fields[userTimeIndex + 1]);
        return Duration.ofMillis(ticks * TICK_MILLIS);
    }

    private static List<ProcessHandle> withDescendants(Process process) {
        return Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
    }

    private static Path file(long pid, String name) {
        return Path.of("/proc", Long.toString(pid), name);
    }
}
