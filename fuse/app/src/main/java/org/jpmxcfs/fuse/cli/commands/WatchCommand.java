package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.audit.RemovedVersions;
import org.jpmxcfs.fuse.cli.options.ChangeOptions;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.NodeDirOption;
import org.jpmxcfs.fuse.cli.options.NodeHistory;
import org.jpmxcfs.fuse.cli.options.TreePath;
import org.jpmxcfs.fuse.cli.text.ChangeOutput;
import org.jpmxcfs.fuse.cli.text.HistoryOutput;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.cli.text.Terminal;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.PathChangeJson;
import org.jpmxcfs.fuse.history.PathGlob;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.legacy.EditQueue;
import org.jpmxcfs.fuse.history.legacy.StepFollower;
import org.jpmxcfs.fuse.history.service.HistoryService;
import org.jpmxcfs.fuse.history.service.Meanings;
import org.jpmxcfs.fuse.history.service.Subscription;
import org.jpmxcfs.fuse.history.view.CompleteListing;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.Selection;
import org.jpmxcfs.materializer.history.Timeline;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

@Command(
        name = "watch",
        description = {
            "Print new changes, until interrupted.",
            "Each is printed as by 'jpmxcfs history', two seconds after its last step.",
            "To continue later, give --from the number of the last line plus one.",
            "With --steps, --json or --exec it reports each step of a file instead."
                    + " A member of a cluster shows a step as soon as its own journal has it."
                    + " If the"
                    + " step is lost in an election, watch ends with a message."
        },
        footer = {
            "  jpmxcfs watch",
            "  jpmxcfs watch 'nodes/*/qemu-server/*.conf' --json --from=1000",
            "  jpmxcfs watch storage.cfg --oneline --exec='logger \"$JPMXCFS_USER: $JPMXCFS_PATH\"'"
        })
public final class WatchCommand extends PrintingCommand {
    private static final Duration LOOK_AGAIN_AFTER = Duration.ofMillis(50);
    private static final Duration POLL_VIEW_AFTER = Duration.ofMillis(250);
    private static final int LOOK_BACK_ENTRIES = 1_000;
    private static final String PREFIX = "JPMXCFS_"; // of variables for --exec

    private final long startedMillis = startedMillis();
    private long lastSeen; // entries up to here are old, unless their time says otherwise

    @Parameters(
            paramLabel = "PATH-GLOB",
            arity = "0..1",
            description =
                    "Only paths that match this pattern, or are below a match. It may begin"
                            + " with the mount point.")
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
                    "With --exec: run it once for all changes that arrived during the"
                            + " previous run. Its input has a line for each; JPMXCFS_COUNT is their"
                            + " number.")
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
        DataDirectory data = dataDir.withJournalOf(pattern);
        try (OpenPast past = OpenPast.following(data)) {
            boolean isForProgram = json.isWanted() || command != null;
            Selection files =
                    new Selection(by -> true, which.filesIn(pattern.name(), isForProgram));
            Predicate<PathChange> isWanted =
                    step -> files.includes(step) && (wanted == null || wanted.matches(step));
            if (isForProgram || which.isBySteps(false)) {
                followSteps(past, new EditQueue(isWanted, which.isBySteps(isForProgram)));
            } else {
                noteOtherMeanings(data, pattern);
                Predicate<String> paths = path -> wanted == null || wanted.matches(path);
                boolean withQuiet = which.isAll() || !ChangeFilter.isInView(pattern.name());
                EditQueue others =
                        new EditQueue(isWanted.and(CompleteListing::isOutsideView), false);
                followChanges(
                        NodeHistory.of(data),
                        past,
                        paths,
                        withQuiet ? Optional.of(others) : Optional.empty());
            }
        } catch (InterruptedException asked) {
            Thread.currentThread().interrupt();
        }
    }

    /** The argument is always a path, because that need not exist yet. */
    private void noteOtherMeanings(DataDirectory data, TreePath pattern) throws IOException {
        if (glob == null) {
            return;
        }
        Meanings meanings =
                NodeHistory.read(
                        data,
                        reading(),
                        history -> history.meanings(glob, pattern.name(), OptionalLong.empty()));
        for (Subject other : meanings.others()) {
            note(
                    "%s is taken for a path; 'jpmxcfs watch %s' shows the file of %s"
                            .formatted(
                                    Printable.line(glob),
                                    ShellWord.ofTree(other.file()),
                                    other.label()));
        }
    }

    /** Begins a little earlier, because changes during the start of this process are new, too. */
    private long startIndex(Timeline past) throws UserException {
        if (from != null) {
            lastSeen = -1;
            past.requireHeld(from - 1);
            return from - 1;
        }
        lastSeen = past.lastIndex();
        return Math.max(past.baseIndex(), lastSeen - LOOK_BACK_ENTRIES);
    }

    private StepFollower follower(Timeline past, EditQueue queue) throws IOException {
        try (ProgressLine progress = reading()) {
            return new StepFollower(past, startIndex(past), queue, progress);
        }
    }

    /** Flushes the output, which is closed by "| head". */
    private boolean shouldGoOn() {
        return !out.checkError() && !Thread.currentThread().isInterrupted();
    }

    private void followSteps(OpenPast past, EditQueue queue)
            throws IOException, InterruptedException {
        ChangeOutput output = new ChangeOutput(out, which.form(json.isWanted()));
        try (StepFollower follower = follower(past.timeline(), queue)) {
            while (shouldGoOn()) {
                List<PathChange> steps = newSteps(follower);
                if (command != null) {
                    runCommand(steps, follower.nodes());
                } else if (!steps.isEmpty()) {
                    steps.forEach(step -> output.add(step, follower.nodes()));
                    output.print();
                }
                if (follower.isAtEnd() && !Terminal.pause(out, LOOK_AGAIN_AFTER)) {
                    return;
                }
            }
        }
    }

    private List<PathChange> newSteps(StepFollower follower) throws IOException {
        return follower.poll().stream()
                .filter(step -> isNew(step.index(), step.timeMillis()))
                .toList();
    }

    /** Prints the changes of the view. With a queue for other files, also theirs and quiet ones. */
    private void followChanges(
            HistoryService history,
            OpenPast past,
            Predicate<String> paths,
            Optional<EditQueue> others)
            throws IOException {
        Function<Change, List<ChangeWords.Line>> words =
                others.isPresent() ? ChangeWords::withQuiet : ChangeWords::of;
        HistoryOutput output = new HistoryOutput(out, false, words, RemovedVersions.none());
        Subscription subscription = new Subscription();
        Subscription.Position position = Subscription.Position.after(startIndex(past.timeline()));
        try (StepFollower follower =
                others.isPresent() ? follower(past.timeline(), others.get()) : null) {
            if (follower == null) {
                past.journal().unlock(); // only its end is read
            }
            while (shouldGoOn()) {
                Subscription.Batch batch =
                        poll(history, subscription, position, past.journal().lastIndex());
                position = batch.next();
                List<Change> changes = newChanges(batch, paths);
                if (follower != null) {
                    newSteps(follower)
                            .forEach(save ->
                                    changes.add(CompleteListing.changeOf(save, follower.nodes())));
                }
                changes.removeIf(change -> words.apply(change).isEmpty());
                if (!changes.isEmpty()) {
                    changes.forEach(output::add);
                    output.finish();
                } else if (batch.deliveries().isEmpty() && !Terminal.pause(out, POLL_VIEW_AFTER)) {
                    return;
                }
            }
        }
    }

    private Subscription.Batch poll(
            HistoryService history,
            Subscription subscription,
            Subscription.Position position,
            long lastIndex)
            throws IOException {
        Subscription.Batch batch;
        try (ProgressLine progress = reading()) {
            batch =
                    history.read(
                            progress, reader -> subscription.poll(reader, position, lastIndex));
        }
        batch.gap()
                .ifPresent(gap ->
                        note(
                                "changes of entries %d to %d are missing: the journal no longer has them"
                                        .formatted(gap.firstIndex(), gap.lastIndex())));
        return batch;
    }

    private List<Change> newChanges(Subscription.Batch batch, Predicate<String> paths) {
        return batch.deliveries().stream()
                .map(Subscription.Delivery::change)
                .filter(change -> isNew(change.head().number(), change.head().timeMillis()))
                .map(change ->
                        change.narrowed(file ->
                                Optional.of(file)
                                        .filter(one -> one.paths().stream().anyMatch(paths))))
                .filter(change -> glob == null || !change.files().isEmpty())
                .collect(Collectors.toCollection(ArrayList::new));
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
                        "the command exited with status %d at entry %s (%s %s); continuing"
                                .formatted(
                                        status,
                                        newest.get("index"),
                                        newest.get("kind").asString(),
                                        newest.get("path").asString()));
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
                environment.put(PREFIX + name, field.getValue().asString(""));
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

    private boolean isNew(long index, long timeMillis) {
        return index > lastSeen || timeMillis >= startedMillis;
    }

    private static long startedMillis() {
        return ProcessHandle.current()
                .info()
                .startInstant()
                .map(Instant::toEpochMilli)
                .orElseGet(System::currentTimeMillis);
    }
}
