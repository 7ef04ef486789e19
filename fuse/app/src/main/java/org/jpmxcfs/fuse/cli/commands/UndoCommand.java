package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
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
import org.jpmxcfs.fuse.history.undo.SelectionPlan;
import org.jpmxcfs.fuse.history.undo.UndoOptions;
import org.jpmxcfs.fuse.history.undo.UndoPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationTarget;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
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
            "Take back a change, or all changes of one user, and keep what was changed since.",
            "Shows the difference and asks first. A guest stays on its node, and is changed through"
                    + " Proxmox's API. The undo is itself a change, which can be undone."
        },
        footer = {
            "  jpmxcfs undo web",
            "  jpmxcfs undo kqzmtwbr",
            "  jpmxcfs undo kqzmtwbr --setting=ipconfig0",
            "  jpmxcfs undo kqzmtwbr storage.cfg --dry-run --json",
            "  jpmxcfs undo --by='ci@pve!agent' --since=-1h"
        })
public final class UndoCommand extends PrintingCommand {
    private static final int LISTED_MAX = 10;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "CHANGE",
            description =
                    "A change ID or number from 'jpmxcfs history'. Give a guest or a path"
                            + " instead to list its last changes.")
    private Optional<String> word = Optional.empty();

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "PATH",
            description = "Take back only what the change did to this file or directory.")
    private Optional<String> path = Optional.empty();

    @Option(
            names = "--setting",
            paramLabel = "NAME",
            description = "Take back only this setting of the change; may be repeated.")
    private List<String> settings = new ArrayList<>();

    @Option(
            names = "--by",
            paramLabel = "USER",
            description = "In place of CHANGE: all changes of this user or token; needs --since.")
    private Optional<String> by = Optional.empty();

    @Option(
            names = "--since",
            paramLabel = "CHANGE|TIME",
            description =
                    "With --by: changes after this one, or since this time, " + TimeText.EXAMPLES)
    private Optional<Moment> since = Optional.empty();

    @Option(
            names = "--until",
            paramLabel = "CHANGE|TIME",
            description = "With --by: changes up to this one or this time (default: now).")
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
        requireBeside("--by", "--since");
        requireBeside("--since", "--by");
        requireBeside("--until", "--by");
        if (word.isPresent() == by.isPresent()) {
            throw misuse("give either a change or --by");
        }
        if (by.isPresent() && (cascades || !settings.isEmpty())) {
            throw misuse(
                    (cascades ? "--cascade" : "--setting")
                            + " needs one change, and cannot be combined with --by");
        }
        Optional<Moment> change = word.flatMap(Moment::parseChange);
        if (path.isPresent() && change.isEmpty()) {
            throw misuse("give the ID or number of a change before the path");
        }
        Optional<String> named = path.or(() -> word.filter(any -> change.isEmpty()));
        TreePath treePath = named.isPresent() ? TreePath.of(named.get()) : new TreePath("", null);
        LiveMount mount = mountOption.findFor(treePath);
        RestorationTarget target = api.target(mount);
        UndoOptions options =
                new UndoOptions(isForced).withSettings(settings).withCascade(cascades);
        UndoDialogue dialogue = new UndoDialogue(out, err, json.isWanted(), isDry, yes::ask);
        if (by.isPresent()) {
            undoSelection(mount, target, options, dialogue);
            return;
        }
        Optional<UndoPlan> plan;
        try {
            plan =
                    NodeHistory.read(
                            mount.data(),
                            reading(),
                            history -> {
                                if (listsChoices(history, change, treePath.name())) {
                                    return Optional.empty();
                                }
                                return Optional.of(
                                        history.planUndo(
                                                target,
                                                options,
                                                choice(
                                                        history,
                                                        change.orElseThrow(),
                                                        treePath.name())));
                            });
        } catch (RefusedException refused) {
            plan = Optional.of(dialogue.offer(refused, yes.willAsk()));
        }
        if (plan.isPresent()) {
            dialogue.run(plan.get(), mount.status());
        }
    }

    private void undoSelection(
            LiveMount mount, RestorationTarget target, UndoOptions options, UndoDialogue dialogue)
            throws IOException {
        ChangeFilter filter = NodeHistory.read(mount.data(), reading(), this::selection);
        SelectionPlan.Planner planner =
                retry ->
                        NodeHistory.read(
                                mount.data(),
                                reading(),
                                history ->
                                        history.planUndo(
                                                target,
                                                options,
                                                undo -> undo.ofAll(filter, retry)));
        dialogue.run(planner, mount.status());
    }

    private ChangeFilter selection(HistoryReader history) throws IOException {
        ChangeFilter filter =
                new ChangeFilter(history.bound(since), history.bound(until), by, any -> true);
        history.view()
                .coverage()
                .caveat(ChangeQuery.of(Subject.OfPath.EVERYTHING, filter))
                .ifPresent(this::note);
        history.warningOfList(until).ifPresent(this::note);
        return filter;
    }

    private HistoryReader.UndoChoice<UndoPlan> choice(
            HistoryReader history, Moment change, String treePath) throws IOException {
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
        String given = word.orElseThrow();
        if (change.isEmpty()) {
            list(history, history.subject(given, treePath, OptionalLong.empty()));
            return true;
        }
        Optional<GuestLife> guest =
                path.isPresent()
                        ? Optional.empty()
                        : history.view().guests().find(given, OptionalLong.empty());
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
        String given = Printable.line(word.orElseThrow());
        Optional<ChangeHead> newest = print(history, subject);
        if (newest.isEmpty()) {
            history.suggestLongerPaths(subject);
            throw misuse(
                    "'%s' is not a change, guest or file; 'jpmxcfs history' lists the changes"
                            .formatted(given));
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

    /** Prints the last changes for people, and returns the newest. */
    private Optional<ChangeHead> print(HistoryReader history, Subject subject) throws IOException {
        List<Change> changes =
                history.newestChanges(ChangeQuery.of(subject, ChangeFilter.ALL), LISTED_MAX);
        HistoryOutput output =
                new HistoryOutput(
                        json.isWanted() ? err : out,
                        false,
                        ChangeWords::atLeastOne,
                        RemovedVersions.none(),
                        List.of());
        changes.forEach(output::add);
        output.finish();
        return changes.stream().map(Change::head).reduce((older, newer) -> newer);
    }
}
