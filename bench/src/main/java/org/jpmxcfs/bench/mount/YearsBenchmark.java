package org.jpmxcfs.bench.mount;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.jpmxcfs.bench.LongHistory;
import org.jpmxcfs.bench.Scratch;
import org.jpmxcfs.bench.Table;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.materializer.archive.WholeTree;
import org.jpmxcfs.materializer.history.HistoryIndex;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/**
 * Measures a history that the archive keeps: its size, the build of its view, and the answers about
 * an old and a new change. With {@code --days=1 --rounds=8640}, HA writes at its real rate, which
 * gives the sizes of a day. A year has thinned rounds.
 */
@Command(
        name = "years",
        description = "Measure the archive of a cluster with HA and nightly backups.",
        mixinStandardHelpOptions = true,
        footer = {"", "Example:", "  bench/run years --days=30"})
public final class YearsBenchmark implements Callable<Integer> {
    private static final int RUNS = 7;
    private static final int EDITS_A_DAY = 20;
    private static final Duration ARCHIVED_WITHIN = Duration.ofHours(2);
    private static final double MEGABYTE = 1e6;

    /** The lock requests, renewals and saves of one node in a round. */
    private static final int MEMBER_ENTRIES_A_NODE = 17;

    private static final int OBSERVER_ENTRIES_A_NODE = 5;

    @Option(names = "--days", description = "Days of history (default: 365).")
    private int days = 365;

    @Option(
            names = "--rounds",
            description = "Rounds of HA a day; it really has 8640 (default: 24).")
    private int roundsADay = 24;

    @Option(names = "--nodes", description = "Nodes (default: 16).")
    private int nodes = 16;

    @Option(names = "--guests", description = "Guests, all managed by HA (default: 300).")
    private int guests = 300;

    @Option(names = "--observer", description = "Write the entries of an observer.")
    private boolean isObserver;

    @Option(
            names = "--keep",
            paramLabel = "DIR",
            description = "Keep the data in this directory, and use what an earlier run has left.")
    private Path kept;

    @Mixin private BuiltProgram program;
    @Mixin private Table table;

    private DataDirectory data;
    private Path mountPoint;

    public static void main(String[] args) {
        System.exit(new CommandLine(new YearsBenchmark()).execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (Scratch scratch = Scratch.make("years")) {
            Path place =
                    kept == null
                            ? scratch.directory()
                            : Files.createDirectories(kept.toAbsolutePath());
            data = new DataDirectory(place.resolve("data"));
            if (Files.notExists(data.path())) {
                if (!writeJournal()) {
                    return 1;
                }
                archive(place);
            }
            DerivedDatabase.delete(data.view());
            try (Daemon daemon = program.start(place, List.of("--history=3650d,1000GiB"))) {
                mountPoint = daemon.mountPoint();
                double seconds = run("history", "-n", "1") / 1e3;
                table.line(
                        "view: built in %.0f s, with %d MiB at most in the daemon",
                        seconds, daemon.peakMebibytes());
                measureAnswers();
                measureLog();
            }
            List<WholeTree> trees = WholeTree.listIn(data.archive().trees());
            printSize(
                    trees.size() + " whole trees",
                    trees.stream().mapToLong(WholeTree::diskBytes).sum());
            printSize("view and bounds", bytesOf(data.view()) + bytesOf(data.changeBounds()));
        }
        return 0;
    }

    private boolean writeJournal() {
        long ofHa =
                (long) roundsADay
                        * nodes
                        * (isObserver ? OBSERVER_ENTRIES_A_NODE : MEMBER_ENTRIES_A_NODE);
        return new CommandLine(new LongHistory())
                        .execute(
                                data.toString(),
                                "--entries=" + (days * (ofHa + EDITS_A_DAY * 3) + guests * 3L),
                                "--days=" + days,
                                "--nodes=" + nodes,
                                "--guests=" + guests,
                                "--ha-guests=" + guests,
                                "--changes=" + days * EDITS_A_DAY,
                                "--observer=" + isObserver,
                                "--settings",
                                "--backups")
                == 0;
    }

    /** Lets a daemon archive the journal, and then delete the older half of it. */
    private void archive(Path place) throws IOException {
        long journalBytes;
        long lastIndex;
        try (ReadOnlyJournal journal = ReadOnlyJournal.open(data.journal())) {
            journalBytes = journal.stat().diskBytes();
            lastIndex = journal.lastIndex();
        }
        table.line("%d nodes, %d guests, %d days, %d entries", nodes, guests, days, lastIndex);
        printSize("journal", journalBytes);
        long mebibytes = Math.max(1, (journalBytes >> 20) * 3 / 4);
        // As if that limit had always been in force: a lower one would wait for an hour.
        Files.writeString(
                data.path().resolve("history-limits"), "5256000 " + (mebibytes << 20) + "\n");
        try (Daemon daemon =
                program.start(place, List.of("--history=3650d," + mebibytes + "MiB"))) {
            if (!Polling.await(ARCHIVED_WITHIN, () -> isArchived(lastIndex))) {
                throw new IOException("the journal was not archived; see " + place.resolve("log"));
            }
            table.line(
                    "archived with %d s of processor time and %d MiB at most",
                    ProcessUsage.time(daemon.process()).toSeconds(), daemon.peakMebibytes());
        }
        Path records = data.archive().records();
        printSize("archive", compressedBytesOf(records));
        printSize("its index", bytesOf(HistoryIndex.in(records)));
    }

    /** The newest entries wait until they are many. */
    private boolean isArchived(long lastIndex) {
        try (OpenPast past = OpenPast.following(data)) {
            return past.timeline().isArchived(0)
                    && past.stored().archive().orElseThrow().entries().lastIndex()
                            > lastIndex - (64 << 10);
        } catch (IOException changing) {
            return false;
        }
    }

    private void printSize(String what, long bytes) {
        table.line(
                "%-16s %9.1f MB, %8.3f MB a day",
                what + ":", bytes / MEGABYTE, bytes / MEGABYTE / days);
    }

    /** The size of a journal's segments, with gzip for those that are not compressed yet. */
    private static long compressedBytesOf(Path journal) throws IOException {
        long bytes = 0;
        ByteArrayOutputStream newest = new ByteArrayOutputStream();
        try (DirectoryStream<Path> segments = Files.newDirectoryStream(journal, "*.{cq4,gz}");
                OutputStream gzip = new GZIPOutputStream(newest)) {
            for (Path segment : segments) {
                if (segment.toString().endsWith(".gz")) {
                    bytes += Files.size(segment);
                } else {
                    Files.copy(segment, gzip);
                }
            }
        }
        return bytes + newest.size();
    }

    private static long bytesOf(Path path) throws IOException {
        if (Files.notExists(path)) {
            return 0;
        }
        try (Stream<Path> files = Files.walk(path)) {
            return files.filter(Files::isRegularFile)
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }

    private void measureAnswers() throws IOException, InterruptedException {
        String guest = Integer.toString(LongHistory.FIRST_GUEST + guests / 2);
        List<Long> edits = new ArrayList<>();
        run("history", guest, "--json", "--objects");
        for (String line : Files.readAllLines(output())) {
            JsonNode change = StatusJson.parse(line);
            boolean isResize = !edits.isEmpty() && line.contains("scsi1"); // it has no undo
            if (!isResize && change.path("by").path("apiUser").asString().startsWith("user")) {
                edits.add(change.path("index").asLong());
            }
        }
        if (edits.size() < 3) {
            return; // too few days for an old and a new edit
        }
        long old = edits.get(1); // the first one has created the guest
        long recent = edits.getLast();
        table.line("%8s %8s %6s  %s", "old, ms", "new, ms", "ratio", "command");
        for (String command :
                List.of(
                        "history GUEST -n 20 --until=N",
                        "history GUEST -n 1 -p --until=N",
                        "blame GUEST --at=N",
                        "show GUEST --at=N",
                        "undo N --dry-run --force --cascade")) {
            String[] ofOld = command.replace("GUEST", guest).replace("N", "" + old).split(" ", -1);
            String[] ofNew =
                    command.replace("GUEST", guest).replace("N", "" + recent).split(" ", -1);
            double[][] millis = new double[2][RUNS];
            for (int i = -2; i < RUNS; i++) {
                millis[0][Math.max(0, i)] = run(ofOld);
                millis[1][Math.max(0, i)] = run(ofNew);
            }
            Stream.of(millis).forEach(Arrays::sort);
            double oldMillis = millis[0][RUNS / 2];
            double newMillis = millis[1][RUNS / 2];
            table.line(
                    "%8.0f %8.0f %6.2f  %s", oldMillis, newMillis, oldMillis / newMillis, command);
        }
    }

    private void measureLog() throws IOException, InterruptedException {
        for (String command :
                List.of(
                        "log",
                        "log " + LongHistory.FIRST_GUEST + " --since=30d",
                        "log " + LongHistory.FIRST_GUEST + " --since=1y",
                        "log --node=n1 --since=1y")) {
            double[] millis = new double[3];
            for (int i = 0; i < millis.length; i++) {
                millis[i] = run(command.split(" ", -1));
            }
            Arrays.sort(millis);
            table.line(
                    "%8.0f ms %6d lines  %s",
                    millis[1], Files.readAllLines(output()).size(), command);
        }
    }

    /** What the last command has printed. */
    private Path output() {
        return data.path().resolveSibling("output");
    }

    /** Returns the milliseconds that a command took. */
    private double run(String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(program.launcher()));
        command.addAll(List.of(words));
        command.add(words[0].equals("undo") ? "--mount=" + mountPoint : "--data-dir=" + data);
        Path errors = data.path().resolveSibling("errors");
        long startNanos = System.nanoTime();
        Process process =
                new ProcessBuilder(command)
                        .redirectOutput(output().toFile())
                        .redirectError(errors.toFile())
                        .start();
        if (process.waitFor() != 0) {
            throw new IOException(command + " has failed: " + Files.readString(errors));
        }
        return (System.nanoTime() - startNanos) / 1e6;
    }
}
