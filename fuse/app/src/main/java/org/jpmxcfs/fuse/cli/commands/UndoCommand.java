package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jpmxcfs.fuse.audit.RemovedVersions;
import org.jpmxcfs.fuse.cli.options.ApiOption;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.NodeHistory;
import org.jpmxcfs.fuse.cli.options.TreeMountOption;
import org.jpmxcfs.fuse.cli.options.TreePath;
import org.jpmxcfs.fuse.cli.options.YesOption;
import org.jpmxcfs.fuse.cli.text.HistoryOutput;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.UndoDialogue;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.LetterCase;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.service.CertainMoment;
import org.jpmxcfs.fuse.history.service.HistoryReader;
import org.jpmxcfs.fuse.history.service.Meanings;
import org.jpmxcfs.fuse.history.service.MomentResolver;
import org.jpmxcfs.fuse.history.service.MomentResolver.Use;
import org.jpmxcfs.fuse.history.undo.UndoOptions;
import org.jpmxcfs.fuse.history.undo.UndoPlan;
import org.jpmxcfs.fuse.history.undo.UndoSelection;
import org.jpmxcfs.fuse.history.undo.plan.RestorationTarget;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.RecordingCheck;
import org.jpmxcfs.fuse.past.TimeText;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code undo}. */
@Command(
        name = "undo",
        description = {
            "Take back one change, several, or all since a time.",
            "Shows the difference and asks first. A guest stays on its node, and is changed through"
                    + " Proxmox's API. The undo is itself a change, which can be undone."
        },
        footer = {
            "  jpmxcfs undo --since='today 9:00'",
            "  jpmxcfs undo web",
            "  jpmxcfs undo web --since=-2h",
            "  jpmxcfs undo kqzmtwbr",
            "  jpmxcfs undo kqzmtwbr mwtqzrkd",
            "  jpmxcfs undo kqzmtwbr --setting=ipconfig0",
            "  jpmxcfs undo kqzmtwbr storage.cfg --dry-run --json",
            "  jpmxcfs undo --by='ci@pve!agent' --since=-1h"
        })
public final class UndoCommand extends PrintingCommand {
    private static final int LISTED_MAX = 10;

    @Parameters(
            arity = "0..*",
            paramLabel = "CHANGE|GUEST|PATH",
            description =
                    "Change IDs or numbers from 'jpmxcfs history'. A guest, another object or a path at the end"
                            + " limits the undo to what was done to it; alone, it lists its last changes.")
    private List<String> words = new ArrayList<>();

    @Option(
            names = "--setting",
            paramLabel = "NAME",
            description = "Take back only this setting of the change; may be repeated.")
    private List<String> settings = new ArrayList<>();

    @Option(
            names = "--by",
            paramLabel = "USER",
            description = "Only the changes of this user or token; needs --since or change IDs.")
    private Optional<String> by = Optional.empty();

    @Option(
            names = "--since",
            paramLabel = "CHANGE|TIME",
            description = "All changes after this one, or since this time, " + TimeText.EXAMPLES)
    private Optional<Moment> since = Optional.empty();

    @Option(
            names = "--until",
            paramLabel = "CHANGE|TIME",
            description = "With --since: changes up to this one or this time (default: now).")
    private Optional<Moment> until = Optional.empty();

    @Option(names = "--dry-run", description = "Show what would change, and change nothing.")
    private boolean isDry;

    @Option(
            names = "--force",
            description =
                    "Undo even if that adds a finding of 'jpmxcfs check', or if a later"
                            + " change uses what it alters.")
    private boolean isForced;

    @Option(
            names = "--cascade",
            description = "Also take back the later changes that depend on CHANGE.")
    private boolean cascades;

    @Mixin private YesOption yes;
    @Mixin private ApiOption api;
    @Mixin private TreeMountOption mountOption;
    @Mixin private JsonOption json;

    /** The changes that the words list, and the subject that the undo is limited to. */
    private record Arguments(List<Long> numbers, Subject subject) {}

    /** The changes to undo, with the ends of their period as far as those are given. */
    private record Selected(
            UndoSelection changes, Optional<CertainMoment> start, Optional<CertainMoment> end) {
        Optional<String> understood(List<ChangeHead> undone) {
            String limit = end.map(last -> ", up to " + last.words()).orElse("");
            return start.map(first -> first.understood(undone) + limit);
        }
    }

    @Override
    protected void run() throws IOException {
        requireBeside("--until", "--since");
        if (words.isEmpty() && since.isEmpty()) {
            throw misuse(
                    by.isPresent()
                            ? "--by needs --since, or the IDs of changes"
                            : "give a change, or --since");
        } else if (words.size() > 1 && since.isPresent()) {
            throw misuse("--since takes the place of the changes; give at most one guest or path");
        }
        Optional<String> last = words.stream().reduce((_, later) -> later);
        List<Moment> leading = new ArrayList<>();
        for (String word : words.subList(0, Math.max(0, words.size() - 1))) {
            leading.add(
                    Moment.parseChange(word)
                            .orElseThrow(() ->
                                    misuse("give the ID or number of a change before the path")));
        }
        Optional<Moment> lastChange =
                last.flatMap(Moment::parseChange).filter(_ -> since.isEmpty());
        TreePath treePath =
                last.isPresent() && lastChange.isEmpty()
                        ? TreePath.of(last.get())
                        : new TreePath(last.orElse(""), null);
        LiveMount mount = mountOption.findFor(treePath);
        RestorationTarget target = api.target(mount);
        UndoOptions options =
                new UndoOptions(isForced).withSettings(settings).withCascade(cascades);
        UndoDialogue dialogue = new UndoDialogue(out, err, json.isWanted(), isDry, yes::ask);
        Optional<Arguments> arguments =
                NodeHistory.read(
                        mount.data(),
                        reading(),
                        history -> arguments(history, leading, lastChange, treePath.name()));
        if (arguments.isEmpty()) {
            return;
        }
        List<Long> numbers = arguments.get().numbers();
        Subject subject = arguments.get().subject();
        if (isSelection(numbers.size())) {
            Selected selected =
                    NodeHistory.read(
                            mount.data(),
                            reading(),
                            history -> selection(history, numbers, subject));
            dialogue.run(
                    retry ->
                            NodeHistory.read(
                                    mount.data(),
                                    reading(),
                                    history ->
                                            history.planUndo(
                                                    target,
                                                    options,
                                                    undo -> undo.ofAll(selected.changes, retry))),
                    selected::understood,
                    mount.status());
            return;
        }
        long number = numbers.getFirst();
        HistoryReader.UndoChoice<UndoPlan> choice =
                subject.equals(Subject.OfPath.EVERYTHING)
                        ? undo -> undo.of(number)
                        : undo -> undo.of(number, subject);
        UndoPlan plan;
        try {
            plan =
                    NodeHistory.read(
                            mount.data(),
                            reading(),
                            history -> history.planUndo(target, options, choice));
        } catch (RefusedException refused) {
            plan = dialogue.offer(refused, yes.willAsk());
        }
        dialogue.run(plan, mount.status());
    }

    private boolean isSelection(int changeCount) {
        return since.isPresent() || by.isPresent() || changeCount > 1;
    }

    /**
     * Resolves the words. Empty if they only ask for the last changes of a subject, which are then
     * listed.
     *
     * @param lastChange the last word, if it has the form of a change
     */
    private Optional<Arguments> arguments(
            HistoryReader history,
            List<Moment> leading,
            Optional<Moment> lastChange,
            String treePath)
            throws IOException {
        String last = words.isEmpty() ? "/" : words.getLast();
        Meanings meanings = history.meanings(last, treePath, OptionalLong.empty());
        List<Moment> changes = new ArrayList<>(leading);
        if (lastChange.isPresent()
                && (meanings.found().isEmpty()
                        || (leading.isEmpty() && isRecorded(history, lastChange.get())))) {
            changes.add(lastChange.get());
        }
        if (isSelection(changes.size())) {
            requireSelection(changes);
        } else if (changes.isEmpty()) {
            NodeHistory.noteChoice(meanings, history, this::note);
            list(history, meanings.chosen());
            return Optional.empty();
        }
        boolean hasSubject = changes.size() < words.size();
        List<Long> numbers = new ArrayList<>();
        long start = history.changeAt(history.resolve(since)).orElse(Long.MAX_VALUE);
        for (int i = 0; i < changes.size(); i++) {
            long number = history.numberOf(changes.get(i));
            Optional<ChangeHead> head = history.view().head(number);
            if (changes.get(i).asIndex().isPresent() && (!hasSubject || changes.size() > 1)) {
                requireOnlyChange(history, words.get(i), head);
            }
            numbers.add(number);
            start = Math.min(start, head.map(ChangeHead::firstIndex).orElse(number) - 1);
        }
        if (!hasSubject) {
            return Optional.of(new Arguments(numbers, Subject.OfPath.EVERYTHING));
        }
        if (!isSelection(numbers.size())) {
            meanings = history.meanings(last, treePath, OptionalLong.of(numbers.getFirst()));
        }
        Subject subject = meanings.only(start, meaning -> commandEndingWith(meaning.argument()));
        if (!history.knows(subject)) {
            throw notFound(history, subject);
        }
        return Optional.of(new Arguments(numbers, subject));
    }

    private static boolean isRecorded(HistoryReader history, Moment change) throws IOException {
        OptionalLong number = change.asIndex();
        return number.isPresent() && history.view().head(number.getAsLong()).isPresent();
    }

    private String commandEndingWith(String argument) {
        List<String> arguments = new ArrayList<>(words);
        arguments.set(words.size() - 1, argument);
        return commandWith(arguments);
    }

    /** Somebody who gives the id of a guest must not undo the change that has this number. */
    private void requireOnlyChange(HistoryReader history, String word, Optional<ChangeHead> change)
            throws IOException {
        Meanings meanings = history.meanings(word, word, OptionalLong.empty());
        if (meanings.others().isEmpty()) {
            return;
        }
        Subject other = meanings.others().getFirst();
        String label = change.map(ChangeHead::label).orElse(word);
        // A program has the number from 'history --json'.
        if (json.isWanted()) {
            err.println(
                    "Note: %s is interpreted as change %s, not as %s"
                            .formatted(word, label, other.label()));
            return;
        }
        String reason =
                "%s is the id of %s, and may be the number of a change"
                        .formatted(word, other.label());
        if (words.size() > 1) {
            throw new RefusedException(
                    reason, "give the IDs of the changes, which 'jpmxcfs history' lists");
        }
        print(history, other);
        throw new RefusedException(
                reason,
                "give the ID of a change listed above, or run 'jpmxcfs undo %s' if you mean the change with that number"
                        .formatted(label));
    }

    private void requireSelection(List<Moment> changes) {
        if (since.isEmpty() && changes.isEmpty()) {
            throw misuse("--by needs --since, or the IDs of changes");
        } else if (cascades || !settings.isEmpty()) {
            throw misuse(
                    (cascades ? "--cascade" : "--setting")
                            + " needs one change, and cannot be combined with others, --since or --by");
        }
    }

    private Selected selection(HistoryReader history, List<Long> numbers, Subject subject)
            throws IOException {
        Optional<String> author =
                by.isEmpty()
                        ? by
                        : LetterCase.only(by.get(), history.view().authorNames()).or(() -> by);
        if (since.isEmpty()) {
            ChangeFilter ofUser = new ChangeFilter(since, until, author, _ -> true);
            return new Selected(
                    new UndoSelection(ofUser, subject, Set.copyOf(numbers)),
                    Optional.empty(),
                    Optional.empty());
        }
        MomentResolver resolver =
                new MomentResolver(history, _ -> subject, author, json.isWanted());
        CertainMoment start = certain(resolver, "--since", since.get(), Use.START);
        Optional<CertainMoment> end =
                until.isEmpty()
                        ? Optional.empty()
                        : Optional.of(certain(resolver, "--until", until.get(), Use.END));
        ChangeFilter filter =
                new ChangeFilter(
                        Optional.of(Moment.after(start.index())),
                        end.map(last -> Moment.after(last.index())),
                        author,
                        _ -> true);
        if (subject instanceof Subject.OfObjects objects) {
            requireNoAuthor(history, objects, filter);
        }
        history.view().coverage().caveat(ChangeQuery.of(subject, filter)).ifPresent(this::note);
        if (RecordingCheck.concernsList(until)) {
            warnUnlessRecording(history.recording());
        }
        noteWarnings();
        return new Selected(new UndoSelection(filter, subject, Set.of()), Optional.of(start), end);
    }

    /** The name of a user may stand for the account, or for what that user has done. */
    private void requireNoAuthor(
            HistoryReader history, Subject.OfObjects named, ChangeFilter filter)
            throws IOException {
        String word = words.getLast();
        String name = named.key().name();
        if (name.contains("@") && !word.contains(" ") && history.isAuthor(name, filter)) {
            throw new RefusedException(
                    Printable.line(word) + " has several meanings",
                    "use %s for %s, or %s for the changes that it has made"
                            .formatted(
                                    commandEndingWith(named.argument()),
                                    named.label(),
                                    commandEndingWith("--by=" + ShellWord.of(name))));
        }
    }

    private void list(HistoryReader history, Subject subject) throws IOException {
        String given = Printable.line(words.getFirst());
        Optional<ChangeHead> newest = print(history, subject);
        if (newest.isEmpty()) {
            if (!history.knows(subject)) {
                throw notFound(history, subject);
            }
            throw new UserException("no change of %s is recorded".formatted(subject.label()));
        }
        String advice =
                "choose one of these changes, as in 'jpmxcfs undo %s'"
                        .formatted(newest.get().label());
        if (yes.isGiven() || json.isWanted()) {
            throw new RefusedException(
                    "nothing was undone, as '%s' is not a change".formatted(given), advice);
        }
        out.println("Nothing was changed; " + advice + ".");
    }

    private RuntimeException notFound(HistoryReader history, Subject subject) throws IOException {
        history.suggestLongerPaths(subject);
        return misuse(
                "'%s' is not a change, guest or file, nor the name of another object; 'jpmxcfs history' lists the changes"
                        .formatted(Printable.line(words.getLast())));
    }

    /** Prints the last changes for people, and returns the newest. */
    private Optional<ChangeHead> print(HistoryReader history, Subject subject) throws IOException {
        List<Change> changes =
                history.newestChanges(ChangeQuery.of(subject, ChangeFilter.ALL), LISTED_MAX);
        HistoryOutput output =
                new HistoryOutput(
                        json.isWanted() ? err : out,
                        false,
                        ChangeWords::atLeastOne,
                        RemovedVersions.none());
        changes.forEach(output::add);
        output.finish();
        return changes.stream().map(Change::head).reduce((_, newer) -> newer);
    }
}
