package org.jpmxcfs.fuse.cli.commands;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.cli.options.ChangeOptions;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.NodeDirOption;
import org.jpmxcfs.fuse.cli.options.TreePath;
import org.jpmxcfs.fuse.cli.text.ChangeOutput;
import org.jpmxcfs.fuse.cli.text.HistoryOutput;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.history.EditQueue;
import org.jpmxcfs.fuse.history.OpenPast;
import org.jpmxcfs.fuse.history.PathChangeJson;
import org.jpmxcfs.fuse.history.PathGlob;
import org.jpmxcfs.fuse.history.audit.RemovedVersions;
import org.jpmxcfs.fuse.history.view.ChangeWords;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.RecentSaves;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.history.Selection;
import org.jpmxcfs.materializer.history.Timeline;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "watch",
        description = {
            "Print a line for each change, two seconds after its last step, until interrupted.",
            "To continue later, give the index of the last line plus one as --from.",
            "A member of a cluster shows a change as soon as its own journal has it. If the"
                    + " change is lost in an election, watch ends with a message."
        },
        footer = {
            "  jpmxcfs watch",
            "  jpmxcfs watch 'nodes/*/qemu-server/*.conf' --json --from=1000",
            "  jpmxcfs watch storage.cfg --oneline --exec='logger \"$JPMXCFS_USER: $JPMXCFS_PATH\"'"
        })
public final class WatchCommand extends PrintingCommand {
    private static final Duration LOOK_AGAIN_AFTER = Duration.ofMillis(50);
    private static final int LOOK_BACK_ENTRIES = 1_000;
    private static final String PREFIX = "JPMXCFS_"; // of variables for --exec

    private final long startedMillis = startedMillis();
    private long lastSeen; // entries up to here are old, unless their time says otherwise

    @Parameters(
            paramLabel = "PATH-GLOB",
            arity = "0..1",
            description =
                    "Only paths that match this pattern, or are below a match: in the tree, or below a"
                            + " mount point.")
    private String glob;

    @Option(
            names = "--from",
            paramLabel = "INDEX",
            description = "Begin with the changes from this entry on (default: with new ones).")
    private Long from;

    @Option(
            names = "--exec",
            paramLabel = "COMMAND",
            description =
                    "Run this shell command for each change instead of printing it, one run after the"
                            + " other. The fields of --json are in its environment (JPMXCFS_PATH,"
                            + " JPMXCFS_KIND, JPMXCFS_USER, ...); the change as JSON is its input.")
    private String command;

    @Option(
            names = "--batch",
            description =
                    "With --exec: run it once for all changes that came during the run before: JPMXCFS_COUNT of"
                            + " them, one a line of its input.")
    private boolean isForBatches;

    @Mixin private ChangeOptions which;
    @Mixin private NodeDirOption dataDir;
    @Mixin private JsonOption json;

    @Override
    protected void run() throws IOException {
        requireBeside("--batch", "--exec");
        if (which.isContradictory()) {
            throw misuse("choose one of --oneline and --steps");
        }
        TreePath pattern = TreePath.of(glob == null ? "/" : glob);
        PathGlob wanted = pattern.name().isEmpty() ? null : new PathGlob(pattern.name());
        try (OpenPast open = OpenPast.following(dataDir.withJournalOf(pattern));
                Replayer replayer = start(open.timeline())) {
            boolean isForProgram = json.isWanted() || command != null;
            Predicate<String> files = which.filesIn(pattern.name(), isForProgram);
            follow(
                    replayer,
                    change ->
                            new Selection(by -> true, files).includes(change)
                                    && (wanted == null || wanted.matches(change)),
                    which.isBySteps(isForProgram),
                    which.isAll() || !HistoryView.covers(pattern.name()),
                    newestNames(open.timeline(), replayer));
        }
    }

    /** Begins a little earlier, because changes during the start of this process are new, too. */
    private Replayer start(Timeline past) throws IOException {
        lastSeen = from == null ? past.lastIndex() : -1;
        long begin = from == null ? past.lastIndex() - LOOK_BACK_ENTRIES : from - 1;
        try (ProgressLine progress = reading()) {
            return past.at(from == null ? Math.max(past.baseIndex(), begin) : begin, progress);
        }
    }

    /** The present names of nodes, unless the whole journal would have to be read for them. */
    private static NodeNames newestNames(Timeline past, Replayer replayer) throws IOException {
        if (!past.isNearNow()) {
            return NodeNames.of(replayer.tree());
        }
        try (Replayer newest = past.at(past.lastIndex(), ProgressListener.NONE)) {
            return NodeNames.of(newest.tree());
        }
    }

    // Ends when the output is closed, as by "| head".
    private void follow(
            Replayer replayer,
            Predicate<PathChange> isWanted,
            boolean isBySteps,
            boolean withQuiet,
            NodeNames newestNames)
            throws IOException {
        ChangeOutput output = new ChangeOutput(out, which.form(json.isWanted()));
        HistoryOutput words =
                new HistoryOutput(
                        out,
                        false,
                        withQuiet ? ChangeWords::withQuiet : ChangeWords::of,
                        RemovedVersions.none());
        boolean isInWords = which.form(json.isWanted()) == ChangeOutput.Form.CHANGES;
        RecentSaves saves = new RecentSaves(replayer);
        EditQueue news = new EditQueue(isWanted, isBySteps);
        NodeNames nodes = newestNames;
        try {
            while (!out.checkError() && !Thread.currentThread().isInterrupted()) {
                Entry entry = replayer.next();
                PathChange change = entry == null ? null : saves.apply(entry);
                if (change != null) {
                    news.add(change);
                } else if (entry != null) {
                    LateAuthor.of(entry).ifPresent(news::name);
                }
                if (entry == null) {
                    nodes = NodeNames.of(replayer.tree());
                }
                if (entry == null || news.isFull()) {
                    List<PathChange> changes = news.take().stream().filter(this::isNew).toList();
                    if (command != null) {
                        runCommand(changes, nodes);
                    } else if (isInWords) {
                        printWords(changes, saves, nodes, words);
                    } else if (!changes.isEmpty()) {
                        NodeNames known = nodes;
                        changes.forEach(one -> output.add(one, known));
                        output.print();
                    }
                }
                if (entry == null && !out.checkError()) { // flushes what was shown
                    LockSupport.parkNanos(LOOK_AGAIN_AFTER.toNanos());
                }
            }
        } catch (InterruptedException asked) {
            Thread.currentThread().interrupt();
        }
    }

    private static void printWords(
            List<PathChange> changes, RecentSaves saves, NodeNames nodes, HistoryOutput words) {
        if (!changes.isEmpty()) {
            changes.forEach(save -> words.add(saves.take(save, nodes)));
            words.finish();
        }
    }

    private void runCommand(List<PathChange> changes, NodeNames nodes)
            throws IOException, InterruptedException {
        List<ObjectNode> all =
                changes.stream().map(change -> PathChangeJson.of(change, nodes)).toList();
        if (isForBatches && !all.isEmpty()) {
            runCommand(all);
            return;
        }
        for (ObjectNode change : all) {
            runCommand(List.of(change));
        }
    }

    /**
     * Runs the command, and waits until it has ended. It finds the newest change in its environment
     * and all of them, as JSON lines, on its standard input.
     */
    private void runCommand(List<ObjectNode> changes) throws IOException, InterruptedException {
        ObjectNode newest = changes.get(changes.size() - 1);
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", command);
        builder.inheritIO().redirectInput(ProcessBuilder.Redirect.PIPE);
        builder.environment().put(PREFIX + "COUNT", Integer.toString(changes.size()));
        putAll(newest, builder.environment());
        Process process = builder.start();
        try {
            feed(process, changes);
            int status = process.waitFor();
            if (status != 0) {
                note(
                        "the command ended with %d at entry %s (%s %s); going on"
                                .formatted(
                                        status,
                                        newest.get("index"),
                                        newest.get("kind").asText(),
                                        newest.get("path").asText()));
            }
        } finally {
            process.destroy();
        }
    }

    /** The fields of a change, and those of {@code by}: timeMillis becomes JPMXCFS_TIME_MILLIS. */
    private static void putAll(JsonNode change, Map<String, String> environment) {
        for (Map.Entry<String, JsonNode> field : change.properties()) {
            if (field.getValue().isObject()) {
                putAll(field.getValue(), environment);
            } else if (!field.getValue().isNull()) {
                String name = field.getKey().replaceAll("([A-Z])", "_$1").toUpperCase(Locale.ROOT);
                environment.put(PREFIX + name, field.getValue().asText());
            }
        }
    }

    private static void feed(Process process, List<ObjectNode> changes) {
        try (OutputStream in = process.getOutputStream()) {
            for (ObjectNode change : changes) {
                in.write((change + "\n").getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException notRead) {
            // It has ended without looking at them.
        }
    }

    private boolean isNew(PathChange change) {
        return change.index() > lastSeen || change.timeMillis() >= startedMillis;
    }

    private static long startedMillis() {
        return ProcessHandle.current()
                .info()
                .startInstant()
                .map(Instant::toEpochMilli)
                .orElseGet(System::currentTimeMillis);
    }
}
