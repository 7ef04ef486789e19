package org.jpmxcfs.bench.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.bench.LongHistory;
import org.jpmxcfs.bench.Scratch;
import org.jpmxcfs.bench.Table;
import org.jpmxcfs.log.util.Polling;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What a person waits for a command that reads, from the start of the launcher to its end. */
@Command(
        name = "commands",
        description = {
            "Measure commands that read, in a warm daemon and with a Java of their own.",
            "Also on an observer, where JPMXCFS_PEER names the program of pmxcfs."
        },
        mixinStandardHelpOptions = true,
        footer = {"", "Example:", "  bench/run commands --entries=1000000"})
public final class CommandsBenchmark implements Callable<Integer> {
    private static final String FILE = "nodes/n1/qemu-server/100.conf"; // LongHistory has it, too
    private static final int VERSIONS = 3;
    private static final int RUNS_IN_JAVA = 3;
    private static final Duration IDLE_WITHIN = Duration.ofMinutes(30);
    private static final Duration IDLE_SECOND_TAKES = Duration.ofMillis(30);

    /** Java ends at once with this option, which shows whether the daemon has run a command. */
    private static final String NO_JAVA = "JPMXCFS_JAVA_OPTS=-XX:+NoSuchOption";

    private static final String IN_JAVA = "JPMXCFS_IN_JAVA=1";

    @Option(names = "--count", description = "Runs of each command, after as many (default: 20).")
    private int count = 20;

    @Option(
            names = "--entries",
            description = "Entries of a year of history; 0 for none (default: 500000).")
    private long entries = 500_000;

    @Option(names = "--guests", description = "Guests in that year (default: 1000).")
    private int guests = 1_000;

    @Mixin private BuiltProgram program;
    @Mixin private Table table;

    /** A daemon, the command that runs a program on its machine, and a moment of its history. */
    private record Subject(
            String name, ProcessHandle daemon, List<String> entering, Path point, String moment) {}

    public static void main(String[] args) {
        System.exit(new CommandLine(new CommandsBenchmark()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        table.line(
                "%-10s %-14s %8s %10s %12s %10s %10s",
                "ms", "command", "first", "median", "daemon's CPU", "in daemon", "in Java");
        measureNode("node", 0);
        measureObserver();
        if (entries > 0) {
            measureNode("a year", entries);
        }
        return 0;
    }

    private void measureNode(String name, long historyEntries) throws Exception {
        try (Scratch scratch = Scratch.make("commands")) {
            if (historyEntries > 0) {
                String data = scratch.directory().resolve("data").toString();
                new CommandLine(new LongHistory())
                        .execute(
                                data,
                                "--entries=" + historyEntries,
                                "--guests=" + guests,
                                "--settings");
            }
            try (Daemon daemon = program.start(scratch.directory(), List.of())) {
                Path point = daemon.mountPoint();
                writeVersions(point);
                String moment = historyEntries > 0 ? "-100d" : "now";
                measure(new Subject(name, daemon.process().toHandle(), List.of(), point, moment));
            }
        }
    }

    private void measureObserver() throws Exception {
        try (Scratch scratch = Scratch.make("commands");
                Peer peer = Peer.startIfNamed(scratch.directory())) {
            if (peer == null) {
                return;
            }
            List<String> command = new ArrayList<>(peer.entering());
            command.addAll(List.of(program.launcher(), "observe", "--foreground"));
            Process observer = new ProcessBuilder(command).redirectErrorStream(true).start();
            try {
                if (observer.inputReader()
                        .lines()
                        .noneMatch(line -> line.contains("jpmxcfs: observing"))) {
                    throw new IOException("the observer has ended with " + observer.waitFor());
                }
                writeVersions(peer.mountPoint());
                measure(
                        new Subject(
                                "observer",
                                observer.toHandle(),
                                peer.entering(),
                                Path.of("/etc/pve"),
                                "now"));
            } finally {
                observer.destroy();
                observer.waitFor();
            }
        }
    }

    private static void writeVersions(Path point) throws IOException {
        Files.createDirectories(point.resolve(FILE).getParent());
        for (int cores = 1; cores <= VERSIONS; cores++) {
            Files.writeString(point.resolve(FILE), "cores: " + cores + "\nname: web\n");
        }
    }

    private void measure(Subject subject) throws Exception {
        String file = subject.point().resolve(FILE).toString();
        time(subject, IN_JAVA, 1, "history", file); // it waits for the view
        Polling.await(IDLE_WITHIN, () -> isIdle(subject.daemon())); // it indexes and compresses
        measure(subject, "history", "history", file);
        measure(subject, "history -n 10", "history", file, "-n", "10");
        measure(subject, "diff", "diff", file);
        measure(subject, "show", "show", file, "--at=" + subject.moment());
        measure(subject, "health", "health", subject.point().toString());
    }

    private static boolean isIdle(ProcessHandle daemon) throws InterruptedException {
        Duration before = processorTime(daemon);
        TimeUnit.SECONDS.sleep(1);
        return processorTime(daemon).minus(before).compareTo(IDLE_SECOND_TAKES) < 0;
    }

    private void measure(Subject subject, String label, String... words) throws Exception {
        double first = time(subject, "JPMXCFS_IN_JAVA=", 1, words).medianMillis();
        time(subject, NO_JAVA, count, words);
        Duration before = processorTime(subject.daemon());
        Runs warm = time(subject, NO_JAVA, count, words);
        Duration used = processorTime(subject.daemon()).minus(before);
        Runs inJava = time(subject, IN_JAVA, RUNS_IN_JAVA, words);
        table.line(
                "%-10s %-14s %8.0f %10.1f %12.1f %10s %10.0f",
                subject.name(),
                label,
                first,
                warm.medianMillis(),
                (double) used.toMillis() / count,
                warm.answered() + "/" + count,
                inJava.medianMillis());
    }

    private record Runs(double medianMillis, int answered) {}

    private Runs time(Subject subject, String variable, int times, String... words)
            throws Exception {
        List<String> command = new ArrayList<>(subject.entering());
        command.addAll(List.of("env", variable, program.launcher()));
        command.addAll(List.of(words));
        long[] nanos = new long[times];
        int answered = 0;
        for (int i = 0; i < times; i++) {
            long start = System.nanoTime();
            Process process =
                    new ProcessBuilder(command)
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start();
            boolean hasPrinted = process.getInputStream().readAllBytes().length > 0;
            process.waitFor();
            nanos[i] = System.nanoTime() - start;
            answered += hasPrinted ? 1 : 0;
        }
        Arrays.sort(nanos);
        return new Runs(nanos[times / 2] / 1e6, answered);
    }

    private static Duration processorTime(ProcessHandle process) {
        return process.info().totalCpuDuration().orElseThrow();
    }
}
