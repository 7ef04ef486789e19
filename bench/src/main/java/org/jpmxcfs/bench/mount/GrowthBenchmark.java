package org.jpmxcfs.bench.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jpmxcfs.bench.Scratch;
import org.jpmxcfs.bench.Table;
import org.jpmxcfs.fuse.control.ControlClient;
import org.jpmxcfs.fuse.control.StartingException;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.tab.TabPlan;
import org.jpmxcfs.fuse.tab.TabRequests;
import org.jpmxcfs.fuse.tab.TabUser;
import org.jpmxcfs.log.util.Polling;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Measures how the cost of each command grows with the size of the cluster. */
@Command(
        name = "growth",
        description = {
            "Measure processor time and memory of the commands, with more and more guests.",
            "Each size has twice as many changes as guests."
        },
        mixinStandardHelpOptions = true,
        footer = {"", "Example:", "  bench/run growth 1000 10000"})
public final class GrowthBenchmark implements Callable<Integer> {
    private static final long SAMPLE_MILLIS = 20;
    private static final Duration IDLE_MIN = Duration.ofMillis(300);
    private static final Duration BUSY_MAX = Duration.ofMinutes(5);
    private static final String GUEST = Integer.toString(SampleCluster.FIRST_GUEST + 1);

    @Parameters(
            paramLabel = "GUESTS",
            arity = "0..*",
            description = "Numbers of guests, 10 to 50000 (default: 1000 10000).")
    private List<Integer> counts = List.of(1_000, 10_000);

    @Mixin private BuiltProgram program;
    @Mixin private Table table;

    /** The cells of each row, one for each number of guests. */
    private final Map<String, List<String>> rows = new LinkedHashMap<>();

    public static void main(String[] args) {
        System.exit(new CommandLine(new GrowthBenchmark()).execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        for (int count : counts) {
            System.err.printf("measuring %d guests%n", count);
            addCell("guests", Integer.toString(count));
            try (Scratch scratch = Scratch.make("growth")) {
                measure(scratch.directory(), count);
            }
        }
        table.line(
                "Processor seconds of all processes; peak MiB of daemon + its children + command");
        rows.forEach((name, cells) -> table.line("%-28s%s", name, String.join("", cells)));
        return 0;
    }

    private void measure(Path place, int count) throws IOException, InterruptedException {
        SampleCluster cluster = new SampleCluster(place.resolve("mount"), count);
        try (Daemon daemon = program.start(place, List.of())) {
            cluster.create();
            cluster.change(2 * count);
            Node node = new Node(place, daemon);
            node.run(0, "history", "-n", "1", node.data);
            addCell("writes, and the view's build", seconds(ProcessUsage.time(daemon.process())));
        }
        try (Daemon daemon = program.start(place, List.of())) {
            measureCommands(new Node(place, daemon), cluster);
        }
        addCell("the view's size, MiB", Long.toString(viewBytes(place) >> 20));
    }

    private void measureCommands(Node node, SampleCluster cluster)
            throws IOException, InterruptedException {
        String mount = node.daemon.mountPoint().toString();
        node.measure("first history after a start", "history", "-n", "1", node.data);
        node.measure("history -n 50", "history", "-n", "50", node.data);
        node.measure("history of a guest", "history", GUEST, node.data);
        node.measure("history --search", "history", "--search=absent", node.data);
        node.measure("blame of a guest", "blame", GUEST, node.data);
        node.measure("blame user.cfg", "blame", "user.cfg", node.data);
        node.measure("blame firewall/cluster.fw", "blame", "firewall/cluster.fw", node.data);
        node.measure("diff of a guest", "diff", GUEST, node.data);
        node.measure("show of a guest", "show", GUEST, "--at=now", node.data);
        node.measure(1, "history of no such file", "history", "nosuch", node.data);
        node.measure("query", "query", "SELECT count(*) FROM guests", node.data);
        node.measure("first health", "health", mount);
        cluster.changeGuest(1);
        String change = Long.toString(node.daemon.appliedIndex());
        node.measure("health after a change", "health", mount);
        node.measure("check", "check", mount);
        node.measure("undo of one setting", "undo", change, "--yes", "--mount=" + mount);
        measureTabPlan(node, cluster);
        measureSelection(node);
    }

    private void measureTabPlan(Node node, SampleCluster cluster)
            throws IOException, InterruptedException {
        cluster.changePermission(0);
        Set<String> audit = Set.of("Sys.Audit");
        TabUser auditor = new TabUser("root@pam", Map.of("/", audit, "/*", audit), Set.of());
        TabRequests.PlanWholeUndo request =
                new TabRequests.PlanWholeUndo(auditor, 0, node.daemon.appliedIndex(), false);
        node.run(0, "history", "-n", "1", node.data);
        Polling.await(Duration.ofMinutes(2), () -> isAnswered(node, request));
        node.awaitIdle();
        node.measure(
                "tab's plan for a permission",
                () -> {
                    TabPlan plan = ControlClient.ask(node.daemon.mountPoint(), request);
                    if (plan.steps().isEmpty()) {
                        throw new IOException("the tab has no plan: " + plan.reason());
                    }
                    return 0;
                });
    }

    /** A command does not wait for the history process, which starts slowly on a busy machine. */
    private static boolean isAnswered(Node node, TabRequests.PlanWholeUndo request)
            throws IOException {
        try {
            ControlClient.ask(node.daemon.mountPoint(), request);
            return true;
        } catch (StartingException _) {
            return false;
        }
    }

    /** An edit of each guest, after the creation of a storage that a later guest uses. */
    private void measureSelection(Node node) throws IOException, InterruptedException {
        Path mount = node.daemon.mountPoint();
        String since = "--since=" + node.daemon.appliedIndex();
        Files.writeString(
                mount.resolve("storage.cfg"),
                "\ndir: extra\n\tpath /extra\n\tcontent images\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        List<Path> guests;
        try (Stream<Path> files = Files.walk(mount.resolve("nodes"))) {
            guests = files.filter(file -> file.toString().endsWith(".conf")).toList();
        }
        for (Path guest : guests) {
            Path temporary = Path.of(guest + ".tmp.1");
            Files.writeString(
                    temporary, Files.readString(guest).replaceFirst("(?m)^memory: ", "memory: 1"));
            Files.move(temporary, guest, StandardCopyOption.ATOMIC_MOVE);
        }
        String until = "--until=" + node.daemon.appliedIndex();
        Files.writeString(
                guests.getFirst().resolveSibling("999999.conf"),
                "scsi0: extra:999999/vm-999999-disk-0.raw\n");
        node.run(0, "history", "-n", "1", node.data);
        node.awaitIdle();
        node.measure(
                1,
                "undo --by, one must stay",
                "undo",
                "--by=root",
                since,
                until,
                "--dry-run",
                "--mount=" + mount);
    }

    private static long viewBytes(Path place) throws IOException {
        return Files.size(new DataDirectory(place.resolve("data")).view());
    }

    private static String seconds(Duration time) {
        return String.format(Locale.ROOT, "%.2f s", time.toMillis() / 1e3);
    }

    private void addCell(String row, String text) {
        rows.computeIfAbsent(row, _ -> new ArrayList<>()).add("%28s".formatted(text));
    }

    /** Returns the peak of resident memory of its command in MiB, or 0 if it runs none. */
    private interface Measured {
        long run() throws IOException, InterruptedException;
    }

    /** Runs commands beside one daemon. */
    private final class Node {
        private final Daemon daemon;
        private final Path output;
        private final String data;

        Node(Path place, Daemon daemon) {
            this.daemon = daemon;
            output = place.resolve("output");
            data = "--data-dir=" + place.resolve("data");
        }

        void measure(String row, String... words) throws IOException, InterruptedException {
            measure(0, row, words);
        }

        void measure(int status, String row, String... words)
                throws IOException, InterruptedException {
            measure(row, () -> run(status, words));
        }

        void measure(String row, Measured work) throws IOException, InterruptedException {
            Process process = daemon.process();
            ProcessUsage.resetPeaks(process);
            Duration before = ProcessUsage.time(process).plus(ProcessUsage.timeOfEndedCommands());
            long commandPeak = work.run();
            awaitIdle();
            Duration after = ProcessUsage.time(process).plus(ProcessUsage.timeOfEndedCommands());
            long childrenPeak = process.descendants().mapToLong(ProcessUsage::peakMebibytes).sum();
            addCell(
                    row,
                    "%s %4d + %3d + %3d"
                            .formatted(
                                    seconds(after.minus(before)),
                                    ProcessUsage.peakMebibytes(process.toHandle()),
                                    childrenPeak,
                                    commandPeak));
        }

        /** Work that goes on after a command, such as a first check, counts for that command. */
        private void awaitIdle() throws IOException {
            if (!Polling.await(BUSY_MAX, this::isIdle)) {
                throw new IOException("the daemon stays busy, so no command can be measured");
            }
        }

        private boolean isIdle() throws IOException {
            Duration limit = ProcessUsage.time(daemon.process()).plus(IDLE_MIN.dividedBy(10));
            return !Polling.await(
                    IDLE_MIN, () -> ProcessUsage.time(daemon.process()).compareTo(limit) >= 0);
        }

        /** Runs a command to its end, and returns its peak of resident memory in MiB. */
        long run(int status, String... words) throws IOException, InterruptedException {
            List<String> command = new ArrayList<>(List.of(program.launcher()));
            command.addAll(List.of(words));
            Process process =
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(output.toFile())
                            .start();
            long peak = 0;
            while (!process.waitFor(SAMPLE_MILLIS, TimeUnit.MILLISECONDS)) {
                peak = Math.max(peak, ProcessUsage.peakMebibytes(process.toHandle()));
            }
            if (process.exitValue() != status) {
                throw new IOException(command + " has failed: " + Files.readString(output));
            }
            return peak;
        }
    }
}
