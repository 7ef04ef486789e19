package org.jpmxcfs.fuse.cli.commands;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.cli.hosted.ReadingCommand;
import org.jpmxcfs.fuse.cli.options.ChangeOptions;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.NodeDirOption;
import org.jpmxcfs.fuse.cli.options.PastAccess;
import org.jpmxcfs.fuse.cli.options.TreePath;
import org.jpmxcfs.fuse.cli.options.ViewAccess;
import org.jpmxcfs.fuse.cli.text.ChangeOutput;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cli.text.HistoryOutput;
import org.jpmxcfs.fuse.cli.text.Pager;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.cli.text.Terminal;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.files.Printable;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.fuse.history.Moment;
import org.jpmxcfs.fuse.history.OpenPast;
import org.jpmxcfs.fuse.history.PathGlob;
import org.jpmxcfs.fuse.history.StepListing;
import org.jpmxcfs.fuse.history.SupersededChange;
import org.jpmxcfs.fuse.history.TimeText;
import org.jpmxcfs.fuse.history.audit.RedactedEntries;
import org.jpmxcfs.fuse.history.audit.RemovedVersions;
import org.jpmxcfs.fuse.history.git.ExportScope;
import org.jpmxcfs.fuse.history.git.FastExport;
import org.jpmxcfs.fuse.history.git.GitStream;
import org.jpmxcfs.fuse.history.git.ImportingRepository;
import org.jpmxcfs.fuse.history.view.Change;
import org.jpmxcfs.fuse.history.view.ChangeContents;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.CompleteListing;
import org.jpmxcfs.fuse.history.view.GuestLife;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.ProgressListener;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "history",
        subcommands = HistoryRedactCommand.class,
        description = {
            "Show who changed which setting of a guest, a storage or any other object, and when.",
            "Oldest change first. A task of Proxmox is one change, whatever files and steps it took."
                    + " The number in front is the one for undo and --at. A guest keeps its history"
                    + " when it migrates or gets another name. Changes of locks alone, states that"
                    + " services write, and files that editors leave are shown with --all."
        },
        footer = {
            "  jpmxcfs history --since='yesterday 9:00' --by=anna",
            "  jpmxcfs history db --setting=memory",
            "  jpmxcfs history --search=vm-110-disk-1",
            "  jpmxcfs history storage.cfg -p -n 5",
            "  jpmxcfs history --superseded",
            "  jpmxcfs history redact storage.cfg --at=4711",
            "  jpmxcfs history --fast-export | git -C /root/mirror.git fast-import"
        })
public final class HistoryCommand extends PrintingCommand implements ReadingCommand {
    /** How often to check that the output is still read, in steps. */
    private static final int FLUSH_EVERY_STEPS = 1 << 10;

    @Parameters(
            arity = "0..1",
            paramLabel = "GUEST|PATH",
            description = ViewAccess.FORMS + " (default: the whole tree).")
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
            names = "--setting",
            paramLabel = "NAME",
            description = "Only changes of this setting; * stands for anything, as in 'net*'.")
    private String setting;

    @Option(
            names = "--search",
            paramLabel = "TEXT",
            description = "Only changes in which a value with this text came or went.")
    private String search;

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

    @Option(
            names = "--objects",
            description =
                    "With --json: each change with its objects and settings, in place of the steps of"
                            + " files. --setting and --search imply it.")
    private boolean isByObjects;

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
        requireBeside("--objects", "--json");
        if (withPatch && (json.isWanted() || changes.isBySteps(false))) {
            throw misuse("--patch shows whole changes, to people: leave out --steps and --json");
        }
        if (changes.isContradictory()) {
            throw misuse("choose one of --oneline and --steps");
        }
        boolean needsObjects = isByObjects || setting != null || search != null;
        if (needsObjects && changes.isBySteps(false)) {
            throw misuse("--steps shows files: leave out --objects, --setting and --search");
        }
        TreePath treePath = TreePath.of(path);
        DataDirectory data = dataDir.withJournalOf(treePath);
        boolean isByFiles = changes.isBySteps(false) || (json.isWanted() && !needsObjects);
        try (Pager pager = Pager.on(out)) {
            out = pager.out();
            if (isByFiles) {
                printFiles(data);
            } else {
                printObjects(data, treePath.name());
            }
        }
    }

    // --- objects and settings -------------------------------------------------------------------

    private void printObjects(DataDirectory data, String name) throws IOException {
        try (HistoryView view = open(data)) {
            Subject subject =
                    view.guests().subject(path, name, view.changeAt(Optional.ofNullable(until)));
            ChangeQuery query =
                    new ChangeQuery(
                            subject,
                            filter(any -> true),
                            Optional.ofNullable(setting),
                            Optional.ofNullable(search),
                            changes.isAll());
            if (subject instanceof Subject.OfGuest of) {
                noteOtherGuests(view.guests().withId(of.guest().path().id()));
            }
            if (withPatch ? printPatches(data, view, query) : printChanges(data, view, query)) {
                return;
            }
            if (isNamedPath(subject)) {
                PastAccess.use(data, past -> requireKnown(history(past), subject));
            }
            noteNothing();
        }
    }

    private void noteOtherGuests(List<GuestLife> withId) {
        if (withId.size() > 1 && !json.isWanted()) {
            note(
                    "this id was also that of %s, not shown here; a guest is also found by its name, or with --until"
                            .formatted(Plural.of(withId.size() - 1, "other guest")));
        }
    }

    private boolean printChanges(DataDirectory data, HistoryView view, ChangeQuery query)
            throws IOException {
        HistoryOutput output = new HistoryOutput(out, json.isWanted(), query::words, removed(data));
        forEach(data, view, query, output::add);
        return output.finish();
    }

    /** Prints a heading and the difference of each file, as git does. */
    private boolean printPatches(DataDirectory data, HistoryView view, ChangeQuery query)
            throws IOException {
        List<Change> found = new ArrayList<>();
        forEach(data, view, query, found::add);
        Terminal terminal = Terminal.ofOutput();
        boolean isAskedFor = withPrivate || TreePaths.isSecret(query.subject().path());
        BiConsumer<Change, FileDifference> print =
                (change, file) -> {
                    out.println(terminal.yellow(HistoryOutput.heading(change)));
                    if (file.isSecret() && !isAskedFor) {
                        out.println("(secret; --with-private shows it)");
                    } else {
                        FileDifference shown = withPrivate ? file : file.masked();
                        shown.unified().stream().map(terminal::diffLine).forEach(out::println);
                    }
                    out.println();
                };
        PastAccess.use(
                data,
                past ->
                        ChangeContents.forEach(
                                past.timeline(), found, ProgressListener.NONE, print));
        return !found.isEmpty();
    }

    private void forEach(
            DataDirectory data, HistoryView view, ChangeQuery query, Predicate<Change> action)
            throws IOException {
        if (query.isAnsweredByView()) {
            if (count == null) {
                view.forEach(query, action);
            } else {
                view.newest(query, count).forEach(action::test);
            }
            return;
        }
        PastAccess.use(
                data,
                past -> {
                    CompleteListing listing = new CompleteListing(view, history(past), query);
                    if (count == null) {
                        listing.forEach(action);
                    } else {
                        listing.newest(Math.max(0, count)).forEach(action::test);
                    }
                });
    }

    // --- files and their steps ------------------------------------------------------------------

    private void printFiles(DataDirectory data) throws IOException {
        Subject subject;
        try (ProgressLine progress = reading()) {
            subject = ViewAccess.subject(data, path, OptionalLong.empty(), progress);
        }
        if (subject instanceof Subject.OfGuest) {
            note(Printable.line(path) + " is " + Printable.path(subject.path()));
        }
        RemovedVersions removed = removed(data);
        PastAccess.use(data, past -> printFiles(history(past), subject, removed));
    }

    private void printFiles(LiveHistory history, Subject subject, RemovedVersions removed)
            throws IOException {
        ChangeOutput output = new ChangeOutput(out, changes.form(json.isWanted()));
        AtomicLong printed = new AtomicLong();
        requireKnown(history, subject);
        NodeNames nodes = history.nodes();
        Predicate<PathChange> print =
                change -> {
                    Optional<String> removal =
                            removed.in(change.place(), change.firstIndex(), change.index())
                                    .map(HistoryOutput::removal);
                    output.add(change, nodes, removal.orElse(""));
                    // The output is closed by "| head".
                    return printed.incrementAndGet() % FLUSH_EVERY_STEPS != 0 || !out.checkError();
                };
        StepListing listing =
                new StepListing(
                        history,
                        subject.path(),
                        filter(changes.filesIn(subject.path(), json.isWanted())),
                        change -> subject.mayHave(change.index()),
                        changes.isBySteps(json.isWanted()));
        if (count == null) {
            listing.forEach(print);
        } else {
            listing.newest(Math.max(0, count)).forEach(print::test);
        }
        output.print();
        if (printed.get() == 0) {
            noteNothing();
        }
    }

    // --- both -----------------------------------------------------------------------------------

    private HistoryView open(DataDirectory data) throws IOException {
        try (ProgressLine progress = reading()) {
            return ViewAccess.open(data, progress);
        }
    }

    private LiveHistory history(OpenPast past) throws IOException {
        try (ProgressLine progress = reading()) {
            return past.history(progress);
        }
    }

    private RemovedVersions removed(DataDirectory data) throws IOException {
        RedactedEntries redacted = RedactedEntries.of(data);
        return redacted.count() == 0
                ? RemovedVersions.none()
                : PastAccess.read(data, past -> RemovedVersions.of(redacted, history(past)));
    }

    private static boolean isNamedPath(Subject subject) {
        return subject instanceof Subject.OfPath && !subject.path().isEmpty();
    }

    private static void requireKnown(LiveHistory history, Subject subject) throws IOException {
        if (isNamedPath(subject) && !history.knows(subject.path())) {
            throw new UserException(
                    "%s: nothing in the journal ever changed it, and no guest had that name; see what there is with 'jpmxcfs history'"
                            .formatted(Printable.path(subject.path())));
        }
    }

    private ChangeFilter filter(Predicate<String> files) throws UserException {
        return new ChangeFilter(
                Optional.ofNullable(since),
                Optional.ofNullable(until),
                Optional.ofNullable(by),
                files.and(excluded().negate()));
    }

    private Predicate<String> excluded() throws UserException {
        Predicate<String> left = any -> false;
        for (String pattern : excluded) {
            left = left.or(new PathGlob(TreePath.of(pattern).name())::matches);
        }
        return left;
    }

    private void noteNothing() {
        if (json.isWanted()) {
            return;
        }
        if (until != null || by != null || setting != null || search != null) {
            note("no such change");
        } else {
            note(since == null ? "nothing has changed yet" : "no change since then");
        }
    }

    // --- other questions ------------------------------------------------------------------------

    private void printSuperseded() throws IOException {
        DataDirectory data = dataDir.withJournalOf(TreePath.of(path));
        List<SupersededChange> changes;
        try (ProgressLine progress = reading()) {
            String name = ViewAccess.subject(data, path, OptionalLong.empty(), progress).path();
            changes = PastAccess.read(data, past -> SupersededChange.in(past, name, progress));
        }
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
}
