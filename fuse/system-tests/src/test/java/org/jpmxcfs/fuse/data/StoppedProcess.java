package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.log.util.Polling;

/**
 * Runs a process under strace(1), which stops all its threads after each system call of some names.
 * What the files hold then is what a kill at this moment leaves.
 */
final class StoppedProcess {
    private static final String STOPPED = "--- stopped by SIGSTOP ---";

    private static final Duration STOP_WITHIN = Duration.ofMinutes(2);
    private static final int LINES_TOLD = 30;

    private StoppedProcess() {}

    /** Called while the process is stopped. */
    @FunctionalInterface
    interface Observer {
        void stopped(String call) throws IOException;
    }

    /**
     * Runs a command to its end.
     *
     * @param calls the names of the system calls, with commas
     */
    static void run(String calls, List<String> command, Observer observer) throws Exception {
        Prerequisites.requireProgram("strace", "strace");
        List<String> traced = new ArrayList<>();
        traced.addAll(List.of("strace", "-f", "-qq", "-e", "trace=" + calls));
        traced.addAll(List.of("-e", "inject=" + calls + ":signal=STOP"));
        traced.addAll(command);
        Process strace = new ProcessBuilder(traced).start();
        Process shell = new ProcessBuilder("sh").start(); // Java has no kill(2)
        List<String> lines = new ArrayList<>();
        try (BufferedReader trace = strace.errorReader();
                Writer toShell = shell.outputWriter()) {
            String call = "";
            long process = 0;
            int stopped = 0;
            for (String line = trace.readLine(); line != null; line = trace.readLine()) {
                lines.add(line);
                if (!line.endsWith(STOPPED)) {
                    call = line.contains(" = ") ? line : call;
                    continue;
                }
                stopped++;
                if (process == 0) {
                    process = strace.children().findFirst().orElseThrow().pid();
                }
                if (areAllStopped(process, stopped, trace)) {
                    observer.stopped(call);
                    stopped = 0;
                    toShell.write("kill -CONT " + process + "\n");
                    toShell.flush();
                }
            }
            assertEquals(0, strace.waitFor(), () -> String.join("\n", tail(lines)));
        } finally {
            strace.descendants().forEach(ProcessHandle::destroyForcibly);
            strace.destroyForcibly();
            shell.destroyForcibly();
        }
    }

    /** The command that runs a class of the tests in a process of its own. */
    static List<String> java(Class<?> main, List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith("--add-") || option.startsWith("-Dchronicle"))
                .forEach(command::add);
        command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"));
        command.addAll(
                List.of(
                        "-cp",
                        System.getProperty(
                                "surefire.test.class.path", System.getProperty("java.class.path")),
                        main.getName()));
        command.addAll(arguments);
        return command;
    }

    /** The last lines, which say how the process ended. */
    private static List<String> tail(List<String> lines) {
        return lines.subList(Math.max(0, lines.size() - LINES_TOLD), lines.size());
    }

    /**
     * Whether strace has reported the stop of every thread. It reports nothing for a thread that
     * exits meanwhile, so this waits until that thread is gone or another line arrives.
     */
    private static boolean areAllStopped(long process, int stopped, BufferedReader trace)
            throws IOException {
        assertTrue(
                Polling.await(STOP_WITHIN, () -> trace.ready() || stopped >= threads(process)),
                () -> "only %d threads of process %d have stopped".formatted(stopped, process));
        return stopped >= threads(process);
    }

    private static long threads(long process) throws IOException {
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + process + "/task"))) {
            return threads.count();
        }
    }
}
