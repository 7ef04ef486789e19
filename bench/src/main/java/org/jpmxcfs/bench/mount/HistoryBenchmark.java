package org.jpmxcfs.bench.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import org.jpmxcfs.bench.LongHistory;
import org.jpmxcfs.bench.Scratch;
import org.jpmxcfs.bench.Table;
import org.jpmxcfs.fuse.data.DataDirectory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Measures the view of objects and settings of a large cluster: its build, its size, its answers.
 */
@Command(
        name = "history",
        description = "Measure history, blame and query with many guests and a long history.",
        mixinStandardHelpOptions = true,
        footer = {"", "Example:", "  bench/run history --guests=1000 --changes=50000"})
public final class HistoryBenchmark implements Callable<Integer> {
    private static final int RUNS = 21;
    private static final int QUERY_RUNS = 3; // each starts Java

    /** At the default size. A time would find nothing in a directory that was kept. */
    private static final long ENTRIES_AN_HOUR = 500;

    @Option(names = "--guests", description = "Guests (default: 10000).")
    private int guests = 10_000;

    @Option(names = "--changes", description = "Changes of their settings (default: 1000000).")
    private long changes = 1_000_000;

    @Option(
            names = "--keep",
            paramLabel = "DIR",
            description = "Keep the data in this directory, and use what an earlier run has left.")
    private Path kept;

    @Mixin private BuiltProgram program;
    @Mixin private Table table;

    private DataDirectory data;

    public static void main(String[] args) {
        System.exit(new CommandLine(new HistoryBenchmark()).execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (kept != null) {
            return measureIn(Files.createDirectories(kept.toAbsolutePath()));
        }
        try (Scratch scratch = Scratch.make("history")) {
            return measureIn(scratch.directory());
        }
    }

    private int measureIn(Path place) throws IOException, InterruptedException {
        data = new DataDirectory(place.resolve("data"));
        if (Files.notExists(data.path()) && !writeJournal()) {
            return 1;
        }
        boolean isBuilt = Files.exists(data.view());
        try (Daemon daemon = program.start(place, List.of())) {
            if (!isBuilt) {
                measureBuild(daemon);
            }
            measureAnswers();
        }
        table.line("size of the view: %d MiB", Files.size(data.view()) >> 20);
        return 0;
    }

    private long entryCount() {
        return (long) (changes * LongHistory.ENTRIES_A_CHANGE);
    }

    private boolean writeJournal() {
        String entries = "--entries=" + entryCount();
        return new CommandLine(new LongHistory())
                        .execute(data.toString(), entries, "--guests=" + guests, "--settings")
                == 0;
    }

    private void measureBuild(Daemon daemon) throws IOException, InterruptedException {
        Duration before = ProcessUsage.time(daemon.process());
        double millis = run("history", "-n", "1").millis();
        Duration used = ProcessUsage.time(daemon.process()).minus(before);
        table.line(
                "%d guests, %d changes: built in %.0f s, with %d s of processor time and %s MiB at most",
                guests, changes, millis / 1e3, used.toSeconds(), daemon.peakMebibytes());
    }

    private void measureAnswers() throws IOException, InterruptedException {
        int guest = guests / 2;
        String id = Integer.toString(LongHistory.FIRST_GUEST + guest);
        table.line("%10s %7s  %s", "median ms", "lines", "command");
        measure(RUNS, "history", "-n", "50");
        measure(RUNS, "history", "--since=" + (entryCount() - ENTRIES_AN_HOUR));
        measure(RUNS, "history", "--by=user3", "-n", "50");
        measure(RUNS, "history", id);
        measure(RUNS, "history", "guest-" + guest, "--setting=memory");
        measure(RUNS, "history", "--search=vm-" + id + "-disk-1");
        measure(RUNS, "history", "--setting=memory", "-n", "50");
        measure(RUNS, "history", "--setting=name", "-n", "50");
        measure(RUNS, "history", "--search=vmbr0", "-n", "50");
        measure(RUNS, "blame", id);
        measure(
                QUERY_RUNS,
                "query",
                "SELECT id, name FROM nics JOIN guests USING (id) WHERE vlan = 7");
    }

    private void measure(int times, String... words) throws IOException, InterruptedException {
        long lines = 0;
        double[] millis = new double[times];
        for (int i = -times; i < times; i++) {
            Run run = run(words);
            millis[Math.max(0, i)] = run.millis();
            lines = run.lines();
        }
        Arrays.sort(millis);
        table.line("%10.0f %7d  %s", millis[times / 2], lines, String.join(" ", words));
    }

    private record Run(double millis, long lines) {}

    private Run run(String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(program.launcher()));
        command.addAll(List.of(words));
        command.add("--data-dir=" + data);
        Path errors = data.path().resolveSibling("errors");
        long startNanos = System.nanoTime();
        Process process = new ProcessBuilder(command).redirectError(errors.toFile()).start();
        long lines = process.inputReader().lines().count();
        if (process.waitFor() != 0) {
            throw new IOException(command + " has failed: " + Files.readString(errors));
        }
        return new Run((System.nanoTime() - startNanos) / 1e6, lines);
    }
}
