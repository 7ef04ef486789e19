package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import org.jpmxcfs.fuse.author.Processes;
import org.jpmxcfs.fuse.cli.options.ApiOption;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.NodeDirOption;
import org.jpmxcfs.fuse.cli.options.NodeHistory;
import org.jpmxcfs.fuse.cli.options.TreePath;
import org.jpmxcfs.fuse.cli.options.YesOption;
import org.jpmxcfs.fuse.cli.text.PlanOutput;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.cluster.stopped.NextStart;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.Examination;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.service.CertainMoment;
import org.jpmxcfs.fuse.history.service.HistoryReader;
import org.jpmxcfs.fuse.history.service.MomentResolver;
import org.jpmxcfs.fuse.history.service.MomentResolver.Use;
import org.jpmxcfs.fuse.history.undo.PlanReport;
import org.jpmxcfs.fuse.history.undo.Restoration;
import org.jpmxcfs.fuse.history.undo.UndoPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationTarget;
import org.jpmxcfs.fuse.history.view.Meaning;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.PastMoment;
import org.jpmxcfs.fuse.past.TimeText;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "restore",
        description = {
            "Restore a past version of a guest, a file or a directory.",
            "Works also after it was deleted, and removes the settings that were made since."
                    + " Shows the difference and what it keeps first, and asks. A guest stays on"
                    + " its node and keeps its snapshots. The restore is one change, which can be"
                    + " undone."
        },
        footer = {
            "  jpmxcfs restore storage.cfg --at=kqzmtwbr",
            "  jpmxcfs restore 100 --at='today 9:00'",
            "  jpmxcfs restore firewall --at=-2h --dry-run",
            "  jpmxcfs restore / --at=yesterday --into=/root/then",
            "  jpmxcfs restore / --at=yesterday --into=/root/then.db"
        })
public final class RestoreCommand extends PrintingCommand {
    @Parameters(paramLabel = "PATH", description = NodeHistory.FORMS + "; / is the whole tree.")
    private String path;

    @Mixin private NodeDirOption dataDir;

    @Option(
            names = "--at",
            paramLabel = "CHANGE|TIME",
            description =
                    "The version after this change of 'jpmxcfs history PATH', or at this time, "
                            + TimeText.EXAMPLES)
    private Moment at;

    @Option(
            names = "--exact",
            description =
                    "With --at: also delete the new files that otherwise stay, such as keys, unknown files, and stopped guests that have disks.")
    private boolean isExact;

    @Option(names = "--dry-run", description = "With --at: only show what would be done.")
    private boolean isDry;

    @Option(
            names = "--into",
            paramLabel = "DIR|FILE.db",
            description =
                    "Write the version of --at, or the newest one, to this new or empty directory,"
                            + " and change nothing in the tree. Needs no mount. For /, a name that ends in .db"
                            + " becomes a database that jpmxcfs and pmxcfs can start from.")
    private Path into;

    @Mixin private YesOption yes;
    @Mixin private ApiOption api;
    @Mixin private JsonOption json;

    private record Planned(String name, Restoration restoration, String understood) {}

    @Override
    protected void run() throws IOException {
        requireBeside("--exact", "--at");
        requireBeside("--dry-run", "--at");
        if (at == null && into == null) {
            throw misuse(
                    "give --at=CHANGE or --at=TIME; 'jpmxcfs history %s' lists the changes"
                            .formatted(ShellWord.of(path)));
        }
        if (into != null && (isExact || isDry)) {
            throw misuse("--into cannot be combined with --exact or --dry-run");
        }
        TreePath given = TreePath.of(path);
        if (into != null) {
            copy(given);
        } else {
            restore(new TreePath(given.name(), dataDir.targetFor(given)));
        }
    }

    /** The guest or path that the argument stands for after an entry, or now. */
    private Subject subject(TreePath given, HistoryReader history, OptionalLong index)
            throws IOException {
        Subject subject =
                history.meanings(path, given.name(), index)
                        .only(index.orElse(Meaning.NO_END - 1), this::commandFor);
        if (subject instanceof Subject.OfObjects) {
            String file = ShellWord.ofTree(subject.file());
            throw new RefusedException(
                    "%s is a part of %s, and only guests and whole files are restored"
                            .formatted(subject.label(), Printable.path(subject.file())),
                    "use %s for that part, or %s for the file"
                            .formatted(commandFor(subject), commandWith(List.of(file))));
        }
        return subject;
    }

    private String commandFor(Meaning meaning) {
        return meaning.subject() instanceof Subject.OfObjects
                ? commandFor(meaning.subject())
                : commandWith(List.of(meaning.argument()));
    }

    /** The command that does for an object what this one does for a file. */
    private String commandFor(Subject object) {
        String name = object.argument();
        if (at == null) {
            return "'jpmxcfs blame %s'".formatted(name);
        }
        String moment = ShellWord.of(spec.findOption("--at").originalStringValues().getLast());
        return (into == null ? "'jpmxcfs undo %s --since=%s%s'" : "'jpmxcfs blame %s --at=%s%s'")
                .formatted(name, moment, isDry ? " --dry-run" : "");
    }

    /** Without a daemon, nothing else has said what the data directory lacks. */
    private void warnOfDamage(DataDirectory data) {
        try (ProgressLine progress = ProgressLine.on(err, "checking the journal")) {
            if (!DataDirLock.isTaken(data)) {
                NextStart next = NextStart.ofFiles(data, Examination.Depth.START, progress);
                progress.clear();
                if (!next.findings().isEmpty() || !next.canServe()) {
                    err.println("jpmxcfs: the copy may be incomplete: " + next.text());
                }
            }
        } catch (IOException e) {
            err.println("jpmxcfs: the data directory cannot be checked: " + FailureText.of(e));
        }
    }

    private void copy(TreePath given) throws IOException {
        DataDirectory data = dataDir.withJournalOf(given);
        warnOfDamage(data);
        CopyTarget.Written copy =
                NodeHistory.read(
                        data,
                        reading(),
                        history -> {
                            OptionalLong index =
                                    PastMoment.indexOf(history.locate(Optional.ofNullable(at)));
                            CopyTarget target =
                                    CopyTarget.of(
                                            into, subject(given, history, index).path(), data);
                            Optional<Moment> wanted =
                                    at == null
                                            ? Optional.empty()
                                            : Optional.of(history.resolve(at));
                            return history.readPast(past -> {
                                Moment last = Moment.after(past.timeline().lastIndex());
                                return target.write(
                                        history.recording(),
                                        past,
                                        wanted.orElse(last),
                                        history.progress());
                            });
                        });
        warn(copy.warnings());
        noteWarnings();
        if (json.isWanted()) {
            json.print(copy.copied());
        } else {
            out.println(
                    "%s: written, as of entry %d".formatted(copy.path(), copy.copied().index()));
        }
        copy.copied().requireWhole();
    }

    private Planned plan(TreePath treePath, RestorationTarget target, HistoryReader history)
            throws IOException {
        MomentResolver.SubjectFinder subjects =
                index -> subject(treePath, history, OptionalLong.of(index));
        MomentResolver resolver =
                new MomentResolver(history, subjects, Optional.empty(), json.isWanted());
        CertainMoment moment = certain(resolver, "--at", at, Use.STATE);
        Subject subject = subjects.after(moment.index());
        return new Planned(
                subject.path(),
                history.planRestore(subject, moment.index(), moment.time(), target, isExact),
                history.understood(moment, subject));
    }

    private void restore(TreePath treePath) throws IOException {
        RestorationTarget target = api.target(treePath.mount());
        Planned planned =
                NodeHistory.read(
                        dataDir.withJournalOf(treePath),
                        reading(),
                        history -> plan(treePath, target, history));
        noteWarnings();
        Restoration restoration = planned.restoration();
        PlanReport preview = restoration.preview().withUnderstood(planned.understood());
        PrintWriter people = json.isWanted() ? err : out;
        // Scripts read the lines of the actions, so those stay alone on standard output.
        PlanOutput output = new PlanOutput(isDry ? people : err);
        output.preview(preview);
        if (!isDry) {
            restoration.rehearse(preview, this::printObstacle);
        }
        new PlanOutput(people).kept(preview);
        output.understood(preview);
        if (restoration.files().actions().isEmpty()) {
            people.println(
                    "%s: %s, nothing to do; 'jpmxcfs undo' reverts a single change"
                            .formatted(
                                    Printable.path(planned.name()),
                                    preview.notes().isEmpty() && preview.kept().isEmpty()
                                            ? "is as it was then"
                                            : "differs only in parts that this restore keeps"));
        } else if (!isDry) {
            yes.ask("Restore it?");
        }
        BiConsumer<RestorationPlan.Action, Optional<String>> print =
                (action, trouble) -> {
                    people.println(line(action) + trouble.map(why -> ": " + why).orElse(""));
                    people.flush();
                };
        Restoration.Report report =
                isDry
                        ? restoration.rehearse(preview, print)
                        : restoration.carryOut(
                                preview,
                                Processes.self(),
                                UndoPlan.numberedBy(treePath.mount().status()),
                                print);
        report.remarks().forEach(people::println);
        if (isDry) {
            people.println("this was a dry run: nothing was changed");
        }
        json.print(report);
        long failed = report.actions().stream().filter(step -> step.trouble() != null).count();
        if (failed > 0 && !isDry) {
            throw new UserException(
                    "%d of %d paths could not be restored; the lines above say why"
                            .formatted(failed, report.actions().size()));
        }
    }

    private void printObstacle(RestorationPlan.Action action, Optional<String> obstacle) {
        obstacle.ifPresent(why ->
                err.println(
                        "Cannot be restored: %s: %s"
                                .formatted(Printable.path(action.path()), why)));
        err.flush();
    }

    private static String line(RestorationPlan.Action action) {
        String path = Printable.path(action.path());
        return switch (action.kind()) {
            case DELETE -> "delete   " + path;
            case MAKE_DIRECTORY -> "mkdir    " + path;
            case MOVE ->
                    "move     %s  from %s".formatted(path, Printable.path(action.presentPath()));
            case CREATE -> "create   %s  %d bytes".formatted(path, action.content().length);
            case REPLACE, EXCHANGE ->
                    "replace  %s  %d -> %d bytes"
                            .formatted(path, action.sizeNow(), action.content().length);
        };
    }
}
