package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cli.commands.history.ChangeListing;
import org.jpmxcfs.fuse.cli.commands.history.GitExport;
import org.jpmxcfs.fuse.cli.commands.history.PatchText;
import org.jpmxcfs.fuse.cli.commands.history.SupersededListing;
import org.jpmxcfs.fuse.cli.hosted.ReadingCommand;
import org.jpmxcfs.fuse.cli.options.ChangeOptions;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.NodeDirOption;
import org.jpmxcfs.fuse.cli.options.NodeHistory;
import org.jpmxcfs.fuse.cli.options.PeriodEnd;
import org.jpmxcfs.fuse.cli.options.TreePath;
import org.jpmxcfs.fuse.cli.text.Pager;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.PathGlob;
import org.jpmxcfs.fuse.history.SupersededChange;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.git.ExportScope;
import org.jpmxcfs.fuse.history.git.FastExport;
import org.jpmxcfs.fuse.history.service.BeyondHistoryException;
import org.jpmxcfs.fuse.history.service.HistoryReader;
import org.jpmxcfs.fuse.history.service.HistoryService;
import org.jpmxcfs.fuse.history.service.Meanings;
import org.jpmxcfs.fuse.history.service.NamedChanges;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.ChangeQuery.Scope;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.RecordingCheck;
import org.jpmxcfs.fuse.past.TimeText;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.model.CredentialFile;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "history",
        subcommands = HistoryRedactCommand.class,
        description = {
            "Show who changed which setting, and when.",
            "Oldest change first. A change is one task, API request, command or save, whatever files it touched."
                    + " Give its ID to undo and --at. A guest keeps its history when it"
                    + " migrates or is renamed."
        },
        footer = {
            "  jpmxcfs history --since='yesterday 9:00' --by=anna",
            "  jpmxcfs history db --setting=memory",
            "  jpmxcfs history --search=vm-110-disk-1",
            "  jpmxcfs history storage.cfg -p -n 5",
            "  jpmxcfs history --superseded",
            "  jpmxcfs history redact storage.cfg --at=kqzmtwbr"
        })
public final class HistoryCommand extends PrintingCommand implements ReadingCommand {

    @Parameters(
            arity = "0..1",
            paramLabel = "GUEST|PATH",
            description =
                    NodeHistory.FORMS
                            + "; or a change ID; or the name of a user, a storage or another object"
                            + " (default: the whole tree).")
    private String path = "/";

    @Mixin private NodeDirOption dataDir;

    @Option(
            names = "--since",
            paramLabel = "CHANGE|TIME",
            description =
                    "Only changes after this one, or since this time: " + TimeText.FORMS + ".")
    private Moment since;

    @Option(
            names = "--until",
            paramLabel = "CHANGE|TIME",
            description = "Only changes up to this one, or until this time.")
    private Moment until;

    @Option(
            names = "--by",
            paramLabel = "USER|PROGRAM",
            description =
                    "Only what this user or program has changed, or both, as in 'root (sed)'.")
    private String by;

    @Option(
            names = "--setting",
            paramLabel = "NAME",
            description =
                    "Only changes of these settings; * stands for anything, as in 'memory,net*'.")
    private String setting;

    @Option(
            names = "--search",
            paramLabel = "TEXT",
            description =
                    "Only rows that have all these words: as their ID or client's address, in their author,"
                            + " object or description, or in a setting that they changed. Secrets, comment lines"
                            + " and the content of files without settings are not searched.")
    private String search;

    @Option(
            names = "--kind",
            paramLabel = "KIND",
            split = ",",
            description = "Only objects of these kinds, such as permission, user, storage or vm.")
    private List<String> kinds = List.of();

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
                    "List local changes that were overwritten by another node's tree, as"
                            + " when a split cluster merges, and how to restore them.")
    private boolean ofSuperseded;

    @Option(
            names = "--fast-export",
            description = "Print the commits of 'jpmxcfs pull' as a stream for 'git fast-import'.")
    private boolean forGit;

    @Option(
            names = "--exclude",
            paramLabel = "PATTERN",
            description = "Leave out files that match, or are below a match; may be repeated.")
    private List<String> excluded = List.of();

    @Option(
            names = "--with-private",
            description =
                    "With --patch: also show secret settings, private keys, and the files"
                            + " in priv and nodes/*/priv.")
    private boolean withPrivate;

    @Mixin private JsonOption json;

    @Option(
            names = "--objects",
            description =
                    "With --json: print each change with its objects and settings, instead"
                            + " of each step of a file. --setting, --search and --kind imply it.")
    private boolean isByObjects;

    @Override
    public boolean onlyReads() {
        return !forGit;
    }

    @Override
    protected void run() throws IOException {
        if (ofSuperseded) {
            requireAlone("--superseded", "--json", "--data-dir", "--mount");
            listSuperseded();
        } else if (forGit) {
            requireAlone(
                    "--fast-export",
                    "--since",
                    "--exclude",
                    "--with-private",
                    "--all",
                    "--data-dir",
                    "--mount");
            exportForGit();
        } else {
            listChanges();
        }
    }

    private void listChanges() throws IOException {
        warnWithout("--with-private", "--patch");
        requireBeside("--objects", "--json");
        if (withPatch && (json.isWanted() || changes.isBySteps(false))) {
            throw misuse("--patch shows whole changes, to people: leave out --steps and --json");
        }
        if (changes.isContradictory()) {
            throw misuse("choose one of --oneline and --steps");
        }
        boolean needsObjects = isByObjects || setting != null || search != null || !kinds.isEmpty();
        if (needsObjects && changes.isBySteps(false)) {
            throw misuse(
                    "--steps shows files: leave out --objects, --setting, --search and --kind");
        }
        until = PeriodEnd.of(spec, since, until, this::note);
        TreePath treePath = TreePath.of(path);
        HistoryService service = NodeHistory.of(dataDir.withJournalOf(treePath));
        boolean isByFiles = changes.isBySteps(false) || (json.isWanted() && !needsObjects);
        OptionalInt newest =
                count == null ? OptionalInt.empty() : OptionalInt.of(Math.max(0, count));
        try (Pager pager = Pager.on(out);
                ProgressLine progress = reading()) {
            service.visit(
                    progress,
                    history -> {
                        if (RecordingCheck.concernsList(Optional.ofNullable(until))) {
                            warnUnlessRecording(history.recording());
                        }
                        ChangeListing listing =
                                new ChangeListing(
                                        history, progress, withWarnings(pager.out()), newest);
                        noteOpenEnd(listing);
                        NamedChanges named = named(listing, treePath.name(), isByFiles);
                        boolean hasSteps =
                                named.kind() == NamedChanges.Kind.SUBJECT
                                        && !(named.query().subject() instanceof Subject.OfObjects);
                        if (isByFiles && hasSteps) {
                            printSteps(listing, named.query());
                        } else {
                            printChanges(listing, named.query());
                        }
                        progress.clear();
                        noteWarnings();
                    });
        }
    }

    /** Scripts give a large number for "no limit", but it may also be meant as a time. */
    private void noteOpenEnd(ChangeListing listing) throws IOException {
        try {
            listing.history().bound(Optional.ofNullable(until));
        } catch (BeyondHistoryException beyond) {
            listing.progress().clear();
            note("--until sets no limit: " + beyond.getMessage());
        }
    }

    private void printChanges(ChangeListing listing, ChangeQuery query) throws IOException {
        if (changes.isBySteps(false)) {
            throw misuse(
                    "--steps shows a guest or a path, and %s is neither: leave out --steps"
                            .formatted(Printable.line(path)));
        }
        if (query.subject() instanceof Subject.OfGuest of) {
            noteOtherGuests(listing.history().guestsWithId(of.guest().path().id()));
        }
        if (!print(listing, query)) {
            noteNothing(listing, query);
        }
    }

    private ChangeQuery query(ChangeFilter filter) {
        return new ChangeQuery(
                Subject.OfPath.EVERYTHING,
                filter,
                Optional.ofNullable(setting),
                Optional.ofNullable(search),
                Scope.VALUES_AND_CLIENTS,
                changes.isAll(),
                kinds.stream().map(this::kindOf).collect(Collectors.toSet()),
                /* withRequests= */ true,
                /* withMemberships= */ true);
    }

    private boolean print(ChangeListing listing, ChangeQuery query) throws IOException {
        listing.history().view().unsearched(query).ifPresent(this::note);
        if (!withPatch) {
            return listing.printChanges(query, json.isWanted());
        }
        PatchText patch = new PatchText(withPrivate);
        boolean hasAny = listing.printPatches(query, patch);
        listing.out().flush();
        patch.warning().ifPresent(this::note);
        return hasAny;
    }

    /** The changes that the argument and the options select. */
    private NamedChanges named(ChangeListing listing, String treePath, boolean isByFiles)
            throws IOException {
        HistoryReader history = listing.history();
        ChangeFilter filter = filter(history);
        // Steps come from the journal, and need no view.
        OptionalLong index = isByFiles ? OptionalLong.empty() : history.changeAt(filter.until());
        Optional<NamedChanges> named =
                NamedChanges.of(history, history.meanings(path, treePath, index), query(filter));
        listing.progress().clear();
        String word = Printable.line(path);
        if (named.isEmpty()) {
            throw new UserException(
                    "%s: the history has no such guest, path, object or change; try --search=%1$s, or see what there is with 'jpmxcfs history'"
                            .formatted(word));
        }
        if (named.get().kind() == NamedChanges.Kind.CHANGE && (since != null || until != null)) {
            throw misuse("%s is one change: leave out --since and --until".formatted(word));
        }
        named.get().notes().forEach(this::note);
        return named.get();
    }

    private ObjectKind kindOf(String label) {
        String all =
                Stream.of(ObjectKind.values())
                        .map(ObjectKind::label)
                        .collect(Collectors.joining(", "));
        String fault = "--kind: '%s' is none of %s".formatted(Printable.line(label), all);
        return ObjectKind.ofLabel(label).orElseThrow(() -> misuse(fault));
    }

    private void noteOtherGuests(List<GuestLife> withId) {
        if (withId.size() > 1 && !json.isWanted()) {
            note(
                    "this id was also that of %s, not shown here; a guest is also found by its name, or with --until"
                            .formatted(Plural.of(withId.size() - 1, "other guest")));
        }
    }

    private void printSteps(ChangeListing listing, ChangeQuery query) throws IOException {
        HistoryReader history = listing.history();
        Subject subject = query.subject();
        if (subject instanceof Subject.OfGuest of) {
            GuestLife guest = of.guest();
            long last = guest.endIndex().orElse(Long.MAX_VALUE) - 1;
            String remedy = changes.isBySteps(false) ? "leave out --steps" : "add --objects";
            note(
                    Printable.line(path)
                            + " is "
                            + Printable.path(subject.path())
                            + history.view()
                                    .guests()
                                    .otherParts(guest, guest.firstIndex(), last)
                                    .map(parts ->
                                            "; to see its %s too, %s".formatted(parts, remedy))
                                    .orElse(""));
        }
        boolean isJson = json.isWanted();
        ChangeFilter filter =
                query.filter()
                        .of(changes.filesIn(subject.path(), isJson).and(query.filter().path()));
        if (!listing.printSteps(subject, filter, changes.form(isJson), changes.isBySteps(isJson))
                && expectsRows()) {
            long base = history.readPast(past -> past.timeline().baseIndex());
            note(
                    nothing()
                            + " among the steps of the journal"
                            + (base == 0 ? "" : ", which begins after entry " + base));
        }
    }

    private ChangeFilter filter(HistoryReader history) throws IOException {
        return new ChangeFilter(
                history.bound(Optional.ofNullable(since)),
                history.resolve(Optional.ofNullable(until)),
                history.author(Optional.ofNullable(by)),
                excluded().negate());
    }

    private Predicate<String> excluded() throws UserException {
        Predicate<String> left = any -> false;
        for (String pattern : excluded) {
            left = left.or(new PathGlob(TreePath.of(pattern).name())::matches);
        }
        return left;
    }

    /** Says what was not searched, so that an empty listing proves no more than it can. */
    private void noteNothing(ChangeListing listing, ChangeQuery query) throws IOException {
        if (!expectsRows()) {
            return;
        }
        HistoryReader history = listing.history();
        List<String> parts = new ArrayList<>(List.of(nothing()));
        history.view().coverage().caveat(query).ifPresent(parts::add);
        if (by != null) {
            ChangeFilter ofAuthor = ChangeFilter.ALL.ofAuthor(query.filter().by().orElseThrow());
            ChangeQuery all =
                    ChangeQuery.of(Subject.OfPath.EVERYTHING, ofAuthor)
                            .includingQuiet()
                            .includingRequests();
            if (history.newestChanges(all, 1).isEmpty()) {
                parts.add(
                        "the history knows no user or program '%s'".formatted(Printable.line(by)));
            }
            parts.add("changes without a known user are not searched");
        }
        // A search covers locks and generated files anyway.
        if (search == null
                && !query.withQuiet()
                && !history.newestChanges(query.includingQuiet(), 1).isEmpty()) {
            parts.add("--all shows changes of locks, directories or runtime state");
        }
        listing.progress().clear();
        note(String.join("; ", parts));
    }

    private boolean expectsRows() {
        return !json.isWanted() && (count == null || count > 0);
    }

    private String nothing() {
        boolean isFiltered =
                Stream.of(until, by, setting, search).anyMatch(Objects::nonNull)
                        || !kinds.isEmpty()
                        || !excluded.isEmpty();
        if (isFiltered) {
            return "no such change";
        }
        return since == null ? "no change is recorded" : "no change since then";
    }

    private void listSuperseded() throws IOException {
        TreePath treePath = TreePath.of(path);
        List<SupersededChange> superseded =
                NodeHistory.read(
                        dataDir.withJournalOf(treePath),
                        reading(),
                        history -> {
                            Meanings meanings =
                                    history.meanings(path, treePath.name(), OptionalLong.empty());
                            NodeHistory.noteChoice(meanings, history, this::note);
                            String name = meanings.chosen().file();
                            return history.readPast(
                                    past -> SupersededChange.in(past, name, history.progress()));
                        });
        SupersededListing.print(superseded, out, json.isWanted());
    }

    private void exportForGit() throws IOException {
        if (since != null && since.asIndex().isEmpty()) {
            throw new UserException("--fast-export continues after an entry: give --since=INDEX");
        }
        TreePath whole = TreePath.of(path);
        if (!whole.name().isEmpty()) {
            throw misuse("--fast-export writes the whole tree: leave out PATH");
        }
        Predicate<String> isNoConfiguration =
                file -> BackgroundPaths.isAny(file) || CredentialFile.at(file).isPresent();
        Predicate<String> left = excluded().or(changes.isAll() ? any -> false : isNoConfiguration);
        ExportScope scope = new ExportScope(left, withPrivate, List.of());
        OptionalLong reached = since == null ? OptionalLong.empty() : since.asIndex();
        FastExport.Exported exported;
        try (ProgressLine progress = reading()) {
            exported =
                    new GitExport(dataDir.withJournalOf(whole), scope, reached, this::note)
                            .write(progress);
        }
        err.printf(
                "%s up to entry %d; continue later with --since=%d%n",
                Plural.of(exported.commitCount(), "commit"), exported.index(), exported.index());
    }
}
