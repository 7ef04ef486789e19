package org.jpmxcfs.bench.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jpmxcfs.bench.LongHistory;
import org.jpmxcfs.bench.Scratch;
import org.jpmxcfs.bench.Table;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.history.HistoryIndex;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.sqlite.Backups;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures how long a node with a long history is without its mount if it must rebuild. */
@Command(
        name = "recovery",
        description = "Measure starts that rebuild config.db, beside a usual start.",
        mixinStandardHelpOptions = true,
        footer = {"", "Example:", "  bench/run recovery --entries=400000 --keep=/var/tmp/aged"})
public final class RecoveryBenchmark implements Callable<Integer> {
    // With three nodes.
    private static final double MEMBER_ENTRIES_A_DAY = 400_000;
    private static final double OBSERVER_ENTRIES_A_DAY = 190_000;

    private static final Path EDITED_FILE = Path.of("nodes/n1/qemu-server/100.conf");
    private static final String EDITED_CONTENT = "name: edited\n";

    @Option(names = "--entries", description = "Entries of the journal (default: 4000000).")
    private long entries = 4_000_000;

    @Option(
            names = "--guests",
            description = "Guests, whose last changes are spread over the journal (default: 5000).")
    private int guests = 5_000;

    @Option(names = "--ha-guests", description = "Guests that HA manages (default: 30).")
    private int haGuests = 30;

    @Option(
            names = "--observer",
            description = "Write the entries of an observer, not those of a Raft member.")
    private boolean isObserver;

    @Option(
            names = "--keep",
            paramLabel = "DIR",
            description = "Keep the history in DIR/data, or use the one there. Daemons get a copy.")
    private Path kept;

    @Option(names = "--no-full-replay", description = "Leave out the start without the index.")
    private boolean skipsFullReplay;

    @Mixin private BuiltProgram program;
    @Mixin private Table table;

    private DataDirectory data;
    private Map<Path, String> expected; // the configurations of the guests

    public static void main(String[] args) {
        // A later --app replaces that of bench/run, to measure another release.
        System.exit(
                new CommandLine(new RecoveryBenchmark())
                        .setOverwrittenOptionsAllowed(true)
                        .execute(args));
    }

    @Override
    public Integer call() throws IOException, SQLException {
        try (Scratch scratch = Scratch.make("recovery")) {
            data = new DataDirectory(scratch.directory().resolve("data"));
            Path history =
                    kept == null ? data.path() : Files.createDirectories(kept).resolve("data");
            if (Files.notExists(history) && !writeHistory(history)) {
                return 1;
            }
            if (kept != null) {
                FileTree.copy(history, data.path());
            }
            measureStarts(writeDatabase());
        }
        return 0;
    }

    private boolean writeHistory(Path directory) {
        double days = entries / (isObserver ? OBSERVER_ENTRIES_A_DAY : MEMBER_ENTRIES_A_DAY);
        return new CommandLine(new LongHistory())
                        .execute(
                                directory.toString(),
                                "--entries=" + entries,
                                "--days=" + days,
                                "--nodes=3",
                                "--guests=" + guests,
                                "--changes=" + guests,
                                "--ha-guests=" + haGuests,
                                "--observer=" + isObserver,
                                "--settings")
                == 0;
    }

    /** Returns the number of entries. */
    private long writeDatabase() throws IOException {
        try (ReadOnlyJournal journal = ReadOnlyJournal.open(data.journal());
                Timeline timeline =
                        Timeline.open(
                                journal.snapshot(),
                                journal.id(),
                                data.base(),
                                HistoryIndex.in(data.journal()))) {
            timeline.rebuild(
                    data.database(), timeline.lastIndex(), List.of(), ProgressListener.NONE);
            return timeline.lastIndex();
        }
    }

    private void measureStarts(long entryCount) throws IOException, SQLException {
        try (Daemon first = start()) {
            expected = guestsOf(first);
        }
        table.line("%d entries, %d guests", entryCount, expected.size());
        table.line("%-32s %8s %8s %9s", "start", "s", "CPU s", "peak MiB");
        double usualSeconds = measure("usual");

        Backups.discard(data.database());
        measure("without config.db");

        Path exported = data.path().resolveSibling("pmxcfs.db");
        Backups.exportTo(data.database(), exported);
        Backups.replace(exported, data.database());
        measure("with the config.db of pmxcfs");

        editDatabase();
        measure("with an edited config.db");

        if (!skipsFullReplay) {
            Backups.discard(data.database());
            FileTree.delete(HistoryIndex.in(data.journal()));
            double seconds = measure("without config.db and index") - usualSeconds;
            table.line("full replay, beyond a usual start: %.0f entries/s", entryCount / seconds);
        }
    }

    private void editDatabase() throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + data.database());
                PreparedStatement edit =
                        connection.prepareStatement("UPDATE tree SET data = ? WHERE name = ?")) {
            edit.setString(1, EDITED_CONTENT);
            edit.setString(2, EDITED_FILE.getFileName().toString());
            edit.executeUpdate();
        }
        expected.put(EDITED_FILE, EDITED_CONTENT);
    }

    /** Returns the seconds until the mount is there. */
    private double measure(String name) throws IOException {
        long startNanos = System.nanoTime();
        try (Daemon daemon = start()) {
            double seconds = (System.nanoTime() - startNanos) / 1e9;
            Duration used = daemon.process().info().totalCpuDuration().orElseThrow();
            table.line(
                    "%-32s %8.1f %8.1f %9d",
                    name, seconds, used.toMillis() / 1e3, daemon.peakMebibytes());
            if (!guestsOf(daemon).equals(expected)) {
                throw new IOException("the guests differ after the start: " + name);
            }
            return seconds;
        }
    }

    private Daemon start() throws IOException {
        return program.startUnpinned(data.path().getParent());
    }

    private static Map<Path, String> guestsOf(Daemon daemon) throws IOException {
        Map<Path, String> contents = new HashMap<>();
        try (Stream<Path> files = Files.walk(daemon.mountPoint().resolve("nodes"))) {
            for (Path file : files.filter(path -> path.toString().endsWith(".conf")).toList()) {
                contents.put(daemon.mountPoint().relativize(file), Files.readString(file));
            }
        }
        return contents;
    }
}
