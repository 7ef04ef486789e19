package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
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
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.service.HistoryReader;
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
                    "Change IDs or numbers from 'jpmxcfs history'. A guest or a path at the end"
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
        boolean endsWithChange =
                lastChange.isPresent()
                        && (leading.isEmpty() || !namesSubject(mount, treePath.name()));
        List<Moment> changes = new ArrayList<>(leading);
        lastChange.filter(_ -> endsWithChange).ifPresent(changes::add);
        Optional<String> named = last.filter(_ -> !endsWithChange);
        if (since.isPresent() || by.isPresent() || changes.size() > 1) {
            requireSelection(changes);
            UndoSelection selection =
                    NodeHistory.read(
                            mount.data(),
                            reading(),
                            history -> selection(history, changes, named, treePath.name()));
            dialogue.run(
                    retry ->
                            NodeHistory.read(
                                    mount.data(),
                                    reading(),
                                    history ->
                                            history.planUndo(
                                                    target,
                                                    options,
                                                    undo -> undo.ofAll(selection, retry))),
                    mount.status());
            return;
        }
        Optional<Moment> change = changes.stream().findFirst();
        Optional<UndoPlan> plan;
        try {
            plan =
                    NodeHistory.read(
                            mount.data(),
                            reading(),
                            history -> {
                                if (words.size() == 1
                                        && listsChoices(history, change, treePath.name())) {
                                    return Optional.empty();
                                }
                                return Optional.of(
                                        history.planUndo(
                                                target,
                                                options,
                                                choice(
                                                        history,
                                                        change.orElseThrow(),
                                                        named,
                                                        treePath.name())));
                            });
        } catch (RefusedException refused) {
            plan = Optional.of(dialogue.offer(refused, yes.willAsk()));
        }
        if (plan.isPresent()) {
            dialogue.run(plan.get(), mount.status());
        }
    }

    /** Whether a last word that has the form of a change is a guest or a file, such as 103. */
    private boolean namesSubject(LiveMount mount, String word) throws IOException {
        return NodeHistory.read(
                mount.data(),
                reading(),
                history -> history.knows(history.subject(word, word, OptionalLong.empty())));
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

    private UndoSelection selection(
            HistoryReader history, List<Moment> changes, Optional<String> named, String treePath)
            throws IOException {
        Set<Long> numbers = new HashSet<>();
        for (int i = 0; i < changes.size(); i++) {
            numbers.add(history.numberOf(changes.get(i)));
            requireNoGuest(history, words.get(i));
        }
        ChangeFilter filter =
                new ChangeFilter(history.bound(since), history.bound(until), by, _ -> true);
        Subject subject = Subject.OfPath.EVERYTHING;
        if (named.isPresent()) {
            subject = history.subject(named.get(), treePath, OptionalLong.empty());
            if (!history.knows(subject)) {
                history.suggestLongerPaths(subject);
                throw notFound(named.get());
            }
        }
        if (since.isPresent()) {
            history.view().coverage().caveat(ChangeQuery.of(subject, filter)).ifPresent(this::note);
            if (RecordingCheck.concernsList(until)) {
                warnUnlessRecording(history.recording());
                noteWarnings();
            }
        }
        return new UndoSelection(filter, subject, numbers);
    }

    /** Somebody who lists the ids of guests must not undo the changes that have those numbers. */
    private void requireNoGuest(HistoryReader history, String word) throws IOException {
        Optional<GuestLife> guest = history.view().guests().find(word, OptionalLong.empty());
        if (guest.isPresent() && !json.isWanted()) {
            throw new RefusedException(
                    "%s is the id of %s, and may be the number of a change"
                            .formatted(word, guest.get()),
                    "give the IDs of the changes, which 'jpmxcfs history' lists");
        }
    }

    private HistoryReader.UndoChoice<UndoPlan> choice(
            HistoryReader history, Moment change, Optional<String> path, String treePath)
            throws IOException {
        long number = history.numberOf(change);
        if (path.isEmpty()) {
            return undo -> undo.of(number);
        }
        Subject subject = history.subject(path.get(), treePath, OptionalLong.of(number));
        return undo -> undo.of(number, subject);
    }

    /** Lists the changes of a guest or a path if the word is that. Returns whether it is. */
    private boolean listsChoices(HistoryReader history, Optional<Moment> change, String treePath)
            throws IOException {
        String given = words.getFirst();
        if (change.isEmpty()) {
            list(history, history.subject(given, treePath, OptionalLong.empty()));
            return true;
        }
        Optional<GuestLife> guest = history.view().guests().find(given, OptionalLong.empty());
        if (guest.isEmpty()) {
            return false;
        }
        OptionalLong number = change.get().asIndex();
        Optional<Change> other =
                number.isPresent() ? history.view().change(number.getAsLong()) : Optional.empty();
        if (other.isEmpty()) {
            list(history, new Subject.OfGuest(guest.get()));
            return true;
        }
        String label = other.get().head().label();
        // A program has the number from 'history --json'.
        if (json.isWanted()) {
            err.println(
                    "Note: %s is interpreted as change %s, not as %s"
                            .formatted(given, label, guest.get()));
            return false;
        }
        print(history, new Subject.OfGuest(guest.get()));
        throw new RefusedException(
                "%s is the id of %s, and also the number of a change".formatted(given, guest.get()),
                "give the ID of a change listed above, or run 'jpmxcfs undo %s' if you mean the change with that number"
                        .formatted(label));
    }

    private void list(HistoryReader history, Subject subject) throws IOException {
        String given = Printable.line(words.getFirst());
        Optional<ChangeHead> newest = print(history, subject);
        if (newest.isEmpty()) {
            history.suggestLongerPaths(subject);
            throw notFound(words.getFirst());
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

    private RuntimeException notFound(String word) {
        return misuse(
                "'%s' is not a change, guest or file; 'jpmxcfs history' lists the changes"
                        .formatted(Printable.line(word)));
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
