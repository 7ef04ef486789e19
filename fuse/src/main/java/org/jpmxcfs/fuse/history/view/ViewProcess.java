package org.jpmxcfs.fuse.history.view;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.Writer;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.status.ViewProgress;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.UserException;

/**
 * A {@link ViewUpdater} in a child process, for a tree that the daemon's heap cannot hold twice.
 * Whatever happens to that process, the daemon goes on.
 *
 * <p>For each round it reads a line with the last final entry, and answers with a line: its
 * position and the stored one, or the reason of a failure. It ends with its standard input.
 */
final class ViewProcess {
    private static final Pattern POSITIONS = Pattern.compile("(\\d+) (\\d+)");

    /** Beside the daemon's properties. Java's own messages must not pass for answers. */
    private static final List<String> JAVA_OPTIONS =
            List.of(
                    "-XX:+UseSerialGC",
                    "-XX:-UsePerfData",
                    "-Xms16m",
                    "-XX:MaxRAMPercentage=50",
                    "-XX:MaxNewSize=16m",
                    "-XX:MinHeapFreeRatio=20",
                    "-XX:MaxHeapFreeRatio=40",
                    "-XX:+ExitOnOutOfMemoryError",
                    "-XX:+DisplayVMOutputToStderr",
                    "-XX:ErrorFile=/dev/null", // a report may hold secrets
                    "-Xlog:disable",
                    "--enable-native-access=ALL-UNNAMED");

    private final DataDirectory data;
    private volatile Process process; // null before the first round

    ViewProcess(DataDirectory data) {
        this.data = data;
    }

    // --- in the daemon --------------------------------------------------------------------------

    /** Runs one round, and starts the process if there is none. One thread. */
    ViewProgress advance(long lastIndex) throws IOException {
        if (process == null || !process.isAlive()) {
            process = start();
        }
        String answer = ask(lastIndex);
        Matcher positions = POSITIONS.matcher(answer);
        if (!positions.matches()) {
            throw new UserException(answer);
        }
        return new ViewProgress(
                Long.parseLong(positions.group(1)), Long.parseLong(positions.group(2)), lastIndex);
    }

    private String ask(long lastIndex) throws UserException {
        try {
            Writer questions = process.outputWriter(StandardCharsets.UTF_8);
            questions.write(lastIndex + "\n");
            questions.flush();
            String answer = process.inputReader(StandardCharsets.UTF_8).readLine();
            if (answer != null) {
                return answer;
            }
        } catch (IOException brokenPipe) {
            end();
        }
        // Once it has its status, the next round starts another one.
        throw new UserException(
                "the process that keeps the view ended with exit status %d; it may lack memory"
                        .formatted(process.onExit().join().exitValue()));
    }

    private Process start() throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JAVA_OPTIONS);
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith("-D") || option.startsWith("--sun-misc"))
                .forEach(command::add);
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(ViewProcess.class.getName(), data.path().toString()));
        return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    }

    /** Ends the process at once, which takes back a round that has begun. Any thread. */
    void end() {
        Process running = process;
        if (running != null) {
            running.destroyForcibly();
        }
    }

    // --- in the child process -------------------------------------------------------------------

    public static void main(String[] args) throws IOException {
        PrintStream answers = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        System.setOut(System.err);
        giveWayOnLackOfMemory();
        DataDirectory data = new DataDirectory(Path.of(args[0]));
        BufferedReader questions =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (ViewUpdater updater = new ViewUpdater(data, data.view())) {
            for (String last = questions.readLine(); last != null; last = questions.readLine()) {
                answers.println(round(data, updater, Long.parseLong(last)));
            }
        }
    }

    /** The daemon is the last that the kernel kills, and its children inherit that. */
    private static void giveWayOnLackOfMemory() throws IOException {
        Path score = Path.of("/proc/self/oom_score_adj");
        if (Files.isWritable(score)) {
            Files.writeString(score, "1000");
        }
    }

    /** The journal is open only during a round, because a reader keeps its segments. */
    private static String round(DataDirectory data, ViewUpdater updater, long lastIndex) {
        long startNanos = System.nanoTime();
        try (ReadOnlyJournal journal = ReadOnlyJournal.open(data.journal())) {
            updater.place().ifPresent(place -> journal.searchEndFrom(updater.position(), place));
            updater.advance(
                    journal.snapshot(lastIndex),
                    journal.id(),
                    () -> System.nanoTime() - startNanos > ViewKeeper.ROUND_NANOS);
            return updater.position() + " " + updater.storedPosition();
        } catch (IOException | RuntimeException e) {
            return FailureText.of(e).replaceAll("\\R", " ");
        }
    }
}
