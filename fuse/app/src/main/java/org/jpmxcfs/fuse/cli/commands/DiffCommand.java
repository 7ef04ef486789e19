package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.cli.commands.history.PatchText;
import org.jpmxcfs.fuse.cli.hosted.ReadingCommand;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.NodeDirOption;
import org.jpmxcfs.fuse.cli.options.NodeHistory;
import org.jpmxcfs.fuse.cli.options.TreePath;
import org.jpmxcfs.fuse.cli.text.ChangeOutput;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.Terminal;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.Comparison;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.service.HistoryReader;
import org.jpmxcfs.fuse.history.service.Meanings;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.ChangeName;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.PastMoment;
import org.jpmxcfs.fuse.past.TimeText;
import org.jpmxcfs.log.model.Names;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "diff",
        description = {
            "Compare two versions of a guest, a file or a directory.",
            "Without --from: what the newest change of 'jpmxcfs history' did. A guest is compared with its firewall, HA resource and permissions."
        },
        footer = {
            "  jpmxcfs diff storage.cfg",
            "  jpmxcfs diff --from='yesterday 9:00' --stat",
            "  jpmxcfs diff 100 --from='yesterday 9:00' --to=-1h"
        })
public final class DiffCommand extends PrintingCommand implements ReadingCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "GUEST|PATH",
            description =
                    NodeHistory.FORMS
                            + "; or another object, such as a storage; or a change ID (default: the whole tree).")
    private String path = "/";

    @Mixin private NodeDirOption dataDir;

    @Option(
            names = "--from",
            paramLabel = "CHANGE|TIME",
            description =
                    "The earlier version: after this change, or at this time, " + TimeText.EXAMPLES)
    private Moment from;

    @Option(
            names = "--to",
            paramLabel = "CHANGE|TIME",
            description = "The later version (default: now).")
    private Moment to;

    @Option(
            names = "--all",
            description =
                    "Also compare locks, runtime state such as that of HA, and editors'"
                            + " temporary files.")
    private boolean isAll;

    @Option(names = "--stat", description = "Only show how many lines of each file differ.")
    private boolean isStat;

    @Option(
            names = "--with-private",
            description =
                    "Also show secret settings, private keys, and the files in priv and"
                            + " nodes/*/priv. A patch needs this.")
    private boolean withPrivate;

    @Mixin private JsonOption json;

    /**
     * A file for programs. A path and its size are null where the file did not exist.
     *
     * @param unified null with {@code --stat}
     */
    private record Differing(
            String pathBefore,
            String pathAfter,
            Integer beforeBytes,
            Integer afterBytes,
            long added,
            long removed,
            String unified) {}

    @Override
    protected void run() throws IOException {
        Terminal terminal = Terminal.ofOutput();
        boolean isScreen = Terminal.isAt(Terminal.OUTPUT);
        PatchText patch = new PatchText(withPrivate);
        List<FileDifference> files = read();
        noteWarnings();
        if (json.isWanted()) {
            printJson(files, patch);
        } else if (files.isEmpty()) {
            note(isAll ? "nothing differs" : "nothing differs in the configuration");
        } else if (isStat) {
            Facts.printTable(
                    Comparison.withMigrations(files).stream().map(Stat::of).toList(),
                    out,
                    "added",
                    "removed",
                    "file");
        } else {
            files.stream()
                    .map(patch::linesOf)
                    .flatMap(List::stream)
                    // A program such as patch needs each byte.
                    .map(line -> isScreen ? terminal.diffLine(line) : line)
                    .forEach(line -> out.print(line + "\n"));
        }
        out.flush();
        patch.warning().ifPresent(this::note);
    }

    private void printJson(List<FileDifference> files, PatchText patch) {
        Comparison.withMigrations(files).forEach(file -> json.print(forPrograms(file, patch)));
        if (files.isEmpty() && hasWarnings()) {
            // An empty output would say that nothing has changed.
            json.print(new Differing(null, null, null, null, 0, 0, isStat ? null : ""));
        }
    }

    private Differing forPrograms(FileDifference file, PatchText patch) {
        Stat stat = Stat.of(file);
        return new Differing(
                file.before() == null ? null : Names.toText(file.pathBefore()),
                file.after() == null ? null : Names.toText(file.pathAfter()),
                file.before() == null ? null : file.before().length,
                file.after() == null ? null : file.after().length,
                stat.added,
                stat.removed,
                isStat
                        ? null
                        : patch.linesOf(file).stream()
                                .map(line -> line + "\n")
                                .collect(Collectors.joining()));
    }

    private List<FileDifference> read() throws IOException {
        TreePath treePath = TreePath.of(path);
        return NodeHistory.read(
                dataDir.withJournalOf(treePath),
                reading(),
                history -> {
                    Optional<PastMoment> end = history.locate(Optional.ofNullable(to));
                    Meanings meanings =
                            history.meanings(path, treePath.name(), PastMoment.indexOf(end));
                    NodeHistory.noteChoice(meanings, history, this::note);
                    Subject subject = meanings.chosen();
                    Optional<Change> named =
                            ChangeName.parse(path).isEmpty() || history.knows(subject)
                                    ? Optional.empty()
                                    : history.changeNamed(path);
                    if (named.isPresent()) {
                        return filesOf(named.get(), history);
                    }
                    Predicate<String> files =
                            isAll ? any -> true : ChangeFilter.configurationIn(subject.path());
                    Optional<PastMoment> start = history.locate(Optional.ofNullable(from));
                    warn(history.warnings(subject, start, end, any -> true));
                    if (end.isEmpty()) {
                        warnUnlessRecording(history.recording());
                    }
                    return history.compare(subject, start, end, files, Long.MAX_VALUE).files();
                });
    }

    private List<FileDifference> filesOf(Change change, HistoryReader history) throws IOException {
        if (from != null || to != null) {
            throw misuse(path + " is one change: leave out --from and --to");
        }
        return history.differencesOf(change);
    }

    private record Stat(String file, long added, long removed) {
        static Stat of(FileDifference file) {
            // The first two lines name the file; the only one of a binary file does, too.
            List<String> changes = file.unified().stream().skip(2).toList();
            return new Stat(
                    name(file),
                    changes.stream().filter(line -> line.startsWith("+")).count(),
                    changes.stream().filter(line -> line.startsWith("-")).count());
        }

        private static String name(FileDifference file) {
            String before = Printable.path(file.pathBefore());
            String after = Printable.path(file.pathAfter());
            if (file.before() == null || file.after() == null || before.equals(after)) {
                return file.after() == null ? before : after;
            }
            return ChangeOutput.move(before, after);
        }
    }
}
