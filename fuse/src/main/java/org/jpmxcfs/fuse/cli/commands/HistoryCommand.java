package org.jpmxcfs.fuse.cli.commands;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.cli.hosted.ReadingCommand;
import org.jpmxcfs.fuse.cli.options.ChangeOptions;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.NodeDirOption;
import org.jpmxcfs.fuse.cli.options.TreePath;
import org.jpmxcfs.fuse.cli.text.ChangeOutput;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cli.text.Pager;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.cli.text.Terminal;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.files.Printable;
import org.jpmxcfs.fuse.history.AuthorText;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.EditContents;
import org.jpmxcfs.fuse.history.EditGrouping;
import org.jpmxcfs.fuse.history.EditSearch;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.fuse.history.Moment;
import org.jpmxcfs.fuse.history.OpenPast;
import org.jpmxcfs.fuse.history.PastState;
import org.jpmxcfs.fuse.history.PathGlob;
import org.jpmxcfs.fuse.history.TimeText;
import org.jpmxcfs.fuse.history.audit.RedactedEntries;
import org.jpmxcfs.fuse.history.git.ExportScope;
import org.jpmxcfs.fuse.history.git.FastExport;
import org.jpmxcfs.fuse.history.git.GitStream;
import org.jpmxcfs.fuse.history.git.ImportingRepository;
import org.jpmxcfs.fuse.proxmox.GuestDefinition;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.OverwrittenChange;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.views.Guest;
import org.jpmxcfs.materializer.views.GuestPath;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "history",
        subcommands = HistoryRedactCommand.class,
        description = {
            "Show the changes of a file, also under former names, or of all files below a directory.",
            "The id of a guest, or a name that it has or had, stands for its configuration."
                    + " Oldest change first. A save is one line, whatever steps the program took. The number in"
                    + " front is the one for --undo and --at of 'restore'. Locks, states that"
                    + " services write, and files that editors leave are shown with --all."
        },
        footer = {
            "  jpmxcfs history storage.cfg -p",
            "  jpmxcfs history webserver -p",
            "  jpmxcfs history --since='yesterday 9:00' --by=anna",
            "  jpmxcfs history /etc/pve/qemu-server/100.conf -n 5",
            "  jpmxcfs history --superseded",
            "  jpmxcfs history redact storage.cfg --at=4711",
            "  jpmxcfs history --fast-export | git -C /root/mirror.git fast-import"
        })
public final class HistoryCommand extends PrintingCommand implements ReadingCommand {
    /** How often to check that the output is still read, in changes. */
    private static final int FLUSH_EVERY_CHANGES = 1 << 10;

    @Parameters(
            arity = "0..1",
            paramLabel = "PATH",
            description = TreePath.FORMS + " (default: the whole tree).")
    private String path = "/";

    @Mixin private NodeDirOption dataDir;

    @Option(
            names = "--since",
            paramLabel = "INDEX|TIME",
            description =
                    "Leave out entries up to this index, or what is older: " + TimeText.FORMS + ".")
    private Moment since;

    @Option(
            names = "--until",
            paramLabel = "INDEX|TIME",
            description = "Leave out what came after this entry or time.")
    private Moment until;

    @Option(
            names = "--by",
            paramLabel = "USER|PROGRAM",
            description = "Only what this user, or this program, has changed.")
    private String by;

    @Option(
            names = {"-n", "--lines"},
            paramLabel = "N",
            description = "Only the newest N changes.")
    private Integer count;

    @Option(
            names = {"-p", "--patch"},
            description = "Show below each change what it did to the content.")
    private boolean withPatch;

    @Mixin private ChangeOptions changes;

    @Option(
            names = "--superseded",
            description =
                    "List local changes that were overwritten by another node's state, as when a "
                            + "cluster merges, and how to restore them.")
    private boolean ofSuperseded;

    @Option(
            names = "--fast-export",
            description =
                    "Write the history of the whole tree as a stream for 'git fast-import', with one"
                            + " commit for each change. Piped into git, it continues the export in"
                            + " that repository. Elsewhere give --since=INDEX, with the end of the"
                            + " trailer 'Entries' of the newest commit.")
    private boolean forGit;

    @Option(
            names = "--exclude",
            paramLabel = "PATTERN",
            description = "Leave out files that match, or are below a match; may be repeated.")
    private List<String> excluded = List.of();

    @Option(
            names = "--with-private",
            description =
                    "With --fast-export or --patch: do not leave out the contents of priv, nodes/*/priv"
                            + " and private keys, nor secret settings.")
    private boolean withPrivate;

    @Mixin private JsonOption json;

    @Override
    public boolean onlyReads() {
        return !forGit;
    }

    @Override
    protected void run() throws IOException {
        if (ofSuperseded) {
            requireAlone("--superseded", "--json", "--data-dir");
            printSuperseded();
            return;
        }
        if (forGit) {
            requireAlone(
                    "--fast-export",
                    "--since",
                    "--exclude",
                    "--with-private",
                    "--all",
                    "--data-dir");
            exportForGit();
            return;
        }
        warnWithout("--with-private", "--fast-export", "--patch");
        if (withPatch && isBySteps()) {
            throw misuse("--patch shows whole changes, to people: leave out --steps and --json");
        }
        if (changes.isContradictory()) {
            throw misuse("choose one of --oneline and --steps");
        }
        try (Pager pager = Pager.on(out)) {
            out = pager.out();
            print();
        }
    }

    private void print() throws IOException {
        TreePath treePath = TreePath.of(path);
        DataDirectory data = dataDir.withJournalOf(treePath);
        ChangeFilter filter;
        boolean isFound;
        try (OpenPast open = OpenPast.of(data);
                LiveHistory history = live(open)) {
            String name = placeOf(treePath.name(), open, history);
            filter = filter(name);
            Map<Long, RedactedEntries.Redacted> removals =
                    RedactedEntries.of(data).byChange(history);
            isFound =
                    withPatch
                            ? printPatches(open, history, name, filter)
                            : printChanges(history, name, filter, removals);
        }
        if (!isFound && !json.isWanted()) {
            note(nothing(filter));
        }
    }

    /** Who removed a content that a step of the change wrote; empty if it is there. */
    private static String removalIn(
            PathChange change, Map<Long, RedactedEntries.Redacted> removals) {
        for (Map.Entry<Long, RedactedEntries.Redacted> removal : removals.entrySet()) {
            long index = removal.getKey();
            RedactedEntries.Redacted by = removal.getValue();
            boolean isStep =
                    index >= change.firstIndex()
                            && index < change.index()
                            && Names.toText(change.place()).equals(by.path());
            if (index == change.index() || isStep) {
                String time = Facts.timeOfMillis(by.timeMillis());
                return "by %s on %s, %s".formatted(by.user(), by.node(), time);
            }
        }
        return "";
    }

    /** The path itself or, if nothing was ever there, that of the guest with this id or name. */
    private String placeOf(String name, OpenPast open, LiveHistory history) throws IOException {
        if (name.isEmpty() || history.knows(name)) {
            return name;
        }
        Optional<String> guest = Optional.empty();
        if (!name.contains("/")) {
            try (ProgressLine progress = reading()) {
                guest = findGuest(name, open, history, progress);
            }
        }
        if (guest.isEmpty()) {
            throw new UserException(
                    "%s: nothing in the journal ever changed it, and no guest had that name; see what there is with 'jpmxcfs history .'"
                            .formatted(Printable.path(name)));
        }
        note(Printable.path(name) + " is " + Printable.path(guest.get()));
        return guest.get();
    }

    private boolean printChanges(
            LiveHistory history,
            String name,
            ChangeFilter filter,
            Map<Long, RedactedEntries.Redacted> removals)
            throws IOException {
        ChangeOutput output = new ChangeOutput(out, changes.form(json.isWanted()));
        NodeNames nodes = history.nodes();
        boolean isFound =
                forEach(
                        history,
                        name,
                        filter,
                        change -> output.add(change, nodes, removalIn(change, removals)));
        output.print();
        return isFound;
    }

    /** Prints a heading and the difference of each change that matches, as git does. */
    private boolean printPatches(
            OpenPast open, LiveHistory history, String name, ChangeFilter filter)
            throws IOException {
        List<PathChange> changes = new ArrayList<>();
        forEach(history, name, filter, change -> changes.addAll(byFile(change, name, filter)));
        Terminal terminal = Terminal.ofOutput();
        NodeNames nodes = history.nodes();
        AuthorText authors = new AuthorText();
        Predicate<String> isHidden =
                withPrivate || TreePaths.isSecret(name) ? any -> false : TreePaths::isSecret;
        EditContents.forEach(
                open.timeline(),
                changes,
                ProgressListener.NONE,
                (change, file) -> {
                    String heading =
                            "%d  %s  %s on %s: %s %s"
                                    .formatted(
                                            change.index(),
                                            Facts.timeOfMillis(change.timeMillis()),
                                            authors.of(change.by()),
                                            nodes.of(change.origin()),
                                            ChangeOutput.word(change),
                                            Printable.path(change.place()));
                    out.println(terminal.yellow(heading));
                    if (isHidden.test(change.path()) || isHidden.test(change.place())) {
                        out.println("(secret; --with-private shows it)");
                    } else {
                        FileDifference shown = withPrivate ? file : file.masked();
                        shown.unified().stream().map(terminal::diffLine).forEach(out::println);
                    }
                    out.println();
                });
        return !changes.isEmpty();
    }

    /** A change; for a transfer, one change for each wanted file that it has changed. */
    private static List<PathChange> byFile(PathChange change, String name, ChangeFilter filter) {
        if (change.takeover() == null) {
            return List.of(change);
        }
        String asked = change.path().isEmpty() ? name : change.path(); // maybe a former name
        return change.byPath()
                .filter(file -> asked.isEmpty() || (file.path() + '/').startsWith(asked + '/'))
                .filter(file -> filter.path().test(file.path()))
                .toList();
    }

    private LiveHistory live(OpenPast open) throws IOException {
        try (ProgressLine progress = reading()) {
            return open.live(progress);
        }
    }

    /** Passes on the changes that match, or the newest of them. Returns whether there are any. */
    private boolean forEach(
            LiveHistory history, String name, ChangeFilter filter, Consumer<PathChange> action)
            throws IOException {
        if (count != null) {
            List<PathChange> newest =
                    new EditSearch(history, name, isBySteps(), Integer.MAX_VALUE)
                            .newest(Long.MAX_VALUE, Math.max(0, count), filter);
            newest.forEach(action);
            return !newest.isEmpty();
        }
        AtomicLong matched = new AtomicLong();
        Consumer<PathChange> match =
                change -> {
                    if (filter.matches(change)) {
                        matched.incrementAndGet();
                        action.accept(change);
                    }
                };
        EditGrouping grouping = new EditGrouping(match);
        AtomicLong read = new AtomicLong();
        history.forEach(
                name,
                filter.after(history),
                filter.last(history),
                filter.selection(),
                step -> {
                    if (isBySteps()) {
                        match.accept(step);
                    } else {
                        grouping.add(step);
                    }
                    // The output is closed by "| head".
                    return read.incrementAndGet() % FLUSH_EVERY_CHANGES != 0 || !out.checkError();
                });
        grouping.finish();
        return matched.get() > 0;
    }

    private boolean isBySteps() {
        return changes.isBySteps(json.isWanted());
    }

    private ChangeFilter filter(String name) throws UserException {
        return new ChangeFilter(
                Optional.ofNullable(since),
                Optional.ofNullable(until),
                Optional.ofNullable(by),
                changes.filesIn(name, json.isWanted()).and(excluded().negate()));
    }

    private Predicate<String> excluded() throws UserException {
        Predicate<String> left = any -> false;
        for (String pattern : excluded) {
            left = left.or(new PathGlob(TreePath.of(pattern).name())::matches);
        }
        return left;
    }

    private String nothing(ChangeFilter filter) {
        if (filter.isEmpty()) {
            return "nothing has changed yet";
        }
        return until == null && by == null ? "no change since then" : "no such change";
    }

    private void printSuperseded() throws IOException {
        TreePath treePath = TreePath.of(path);
        OverwrittenChange.Found found;
        try (OpenPast open = OpenPast.of(dataDir.withJournalOf(treePath));
                ProgressLine progress = reading()) {
            found = OverwrittenChange.in(open.timeline(), progress);
        }
        List<Superseded> changes =
                found.changes().stream()
                        .filter(overwritten -> overwritten.change().isIn(treePath.name()))
                        .map(overwritten -> Superseded.of(overwritten, found.nodes()))
                        .toList();
        if (json.isWanted()) {
            changes.forEach(change -> out.println(StatusJson.tree(change)));
        } else if (changes.isEmpty()) {
            out.println("no state of another node has taken away a change of this one");
        } else {
            Facts.printTable(
                    changes, out, "at", "timeMillis", "leader", "node", "removed", "bytes", "path");
            out.println(
                    "Bring a change back with 'jpmxcfs restore PATH --at=AT'; if a file was removed,"
                            + " add --exact.");
        }
    }

    /** What the state of the leader has taken away; there is no node if that was a removal. */
    private record Superseded(
            long at,
            long timeMillis,
            String leader,
            String path,
            boolean removed,
            String node,
            Long changedMillis,
            Boolean directory,
            Integer bytes) {
        static Superseded of(OverwrittenChange.Logged overwritten, NodeNames nodes) {
            Attributes changed = overwritten.change().changed().orElse(null);
            return new Superseded(
                    overwritten.index(),
                    overwritten.timeMillis(),
                    nodes.of(overwritten.leader()),
                    Names.toText(overwritten.change().path()),
                    changed == null,
                    changed == null ? null : nodes.of(changed.writer()),
                    changed == null ? null : (Long) (changed.mtime() * 1_000),
                    changed == null ? null : (Boolean) changed.isDirectory(),
                    changed == null ? null : (Integer) changed.size());
        }
    }

    private void exportForGit() throws IOException {
        if (since != null && since.asIndex().isEmpty()) {
            throw new UserException("--fast-export continues after an entry: give --since=INDEX");
        }
        TreePath whole = TreePath.of(path);
        if (!whole.name().isEmpty()) {
            throw misuse("--fast-export writes the whole tree: leave out PATH");
        }
        Predicate<String> left =
                excluded().or(changes.isAll() ? any -> false : BackgroundPaths::isAny);
        ExportScope scope = new ExportScope(left, withPrivate, List.of());
        Optional<ImportingRepository> target = ImportingRepository.behind(ProcessHandle.current());
        if (target.isPresent() && !withPrivate) {
            for (String secret : target.get().secrets()) {
                note(
                        "an earlier export has left the secret %s in the repository"
                                .formatted(Printable.path(secret)));
            }
        }
        FastExport.Exported exported;
        try (OpenPast open = OpenPast.of(dataDir.withJournalOf(whole));
                OutputStream out =
                        new BufferedOutputStream(new FileOutputStream(FileDescriptor.out));
                ProgressLine progress = reading()) {
            OptionalLong reached = since == null ? OptionalLong.empty() : since.asIndex();
            if (since == null && target.isPresent()) {
                reached = target.get().reached(open);
            }
            exported =
                    new FastExport(open.timeline(), scope, new GitStream(out))
                            .write(reached, System.currentTimeMillis(), progress);
        }
        err.printf(
                "%s up to entry %d; continue later with --since=%d%n",
                Plural.of(exported.commitCount(), "commit"), exported.index(), exported.index());
    }

    /** Finds the configuration of a guest by its id, its name, or a name that it once had. */
    private static Optional<String> findGuest(
            String idOrName, OpenPast past, LiveHistory history, ProgressListener progress)
            throws IOException {
        Moment now = Moment.after(past.timeline().lastIndex());
        try (PastState state = past.at(now, progress)) {
            for (Guest guest : state.tree().guests().list()) {
                String path = guest.path().toString();
                byte[] config = state.content(path).orElse(new byte[0]);
                if (isGuest(idOrName, path, config)) {
                    return Optional.of(path);
                }
            }
        }
        ChangeFilter ofGuests = ChangeFilter.ALL.of(path -> GuestPath.parse(path) != null);
        List<PathChange> changes =
                new EditSearch(history, "nodes")
                        .newest(Long.MAX_VALUE, Integer.MAX_VALUE, ofGuests);
        AtomicReference<String> found = new AtomicReference<>();
        EditContents.forEach(
                past.timeline(),
                changes,
                progress,
                (change, file) -> {
                    byte[] config = file.after() == null ? file.before() : file.after();
                    if (config != null && isGuest(idOrName, change.place(), config)) {
                        found.set(change.place());
                    }
                });
        return Optional.ofNullable(found.get());
    }

    private static boolean isGuest(String idOrName, String path, byte[] config) {
        GuestPath guest = GuestPath.parse(path);
        return guest != null
                && (Long.toString(guest.id()).equals(idOrName)
                        || GuestDefinition.of(config).name().equals(idOrName));
    }
}
