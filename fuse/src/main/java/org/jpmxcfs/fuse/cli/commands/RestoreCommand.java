package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jpmxcfs.fuse.cli.options.ApiOption;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.NodeDirOption;
import org.jpmxcfs.fuse.cli.options.OutputFile;
import org.jpmxcfs.fuse.cli.options.TreeMountOption;
import org.jpmxcfs.fuse.cli.options.TreePath;
import org.jpmxcfs.fuse.cli.options.ViewAccess;
import org.jpmxcfs.fuse.cli.options.YesOption;
import org.jpmxcfs.fuse.cli.text.ChangeOutput;
import org.jpmxcfs.fuse.cli.text.PlanOutput;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.cli.text.UndoDialogue;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.files.Printable;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.EditSearch;
import org.jpmxcfs.fuse.history.Moment;
import org.jpmxcfs.fuse.history.OpenPast;
import org.jpmxcfs.fuse.history.RestorationPlan;
import org.jpmxcfs.fuse.history.TimeText;
import org.jpmxcfs.fuse.history.undo.PlanPreview;
import org.jpmxcfs.fuse.history.undo.Undo;
import org.jpmxcfs.fuse.history.undo.UndoPlan;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.PathChange;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "restore",
        description = {
            "Restore a past version of a file or directory, also after it was deleted.",
            "Shows the difference first, and asks if you have typed the command; a script is not asked. Files created since then are kept unless --exact is given. A guest stays on its node and keeps its snapshots."
        },
        footer = {
            "  jpmxcfs restore storage.cfg",
            "  jpmxcfs restore storage.cfg --undo=4711",
            "  jpmxcfs restore 100 --at='today 9:00'",
            "  jpmxcfs restore /mnt/pve/firewall --at=1000 --dry-run",
            "  jpmxcfs restore / --into=/root/pve"
        })
public final class RestoreCommand extends PrintingCommand {
    private static final int VERSIONS = 10;

    @Parameters(paramLabel = "PATH", description = ViewAccess.FORMS + "; / is the whole tree.")
    private String path;

    @Mixin private NodeDirOption dataDir;

    @Option(
            names = "--at",
            paramLabel = "INDEX|TIME",
            description = "As after this entry of the journal, or at this time: " + TimeText.FORMS)
    private Moment at;

    @Option(
            names = "--undo",
            paramLabel = "N",
            description =
                    "Take back change N of 'jpmxcfs history PATH', also a deletion, and keep what was"
                            + " changed since.")
    private Long undone;

    @Option(names = "--exact", description = "With --at: delete files created since then.")
    private boolean isExact;

    @Option(names = "--dry-run", description = "With --at or --undo: only show what would be done.")
    private boolean isDry;

    @Option(
            names = "--into",
            paramLabel = "DIR",
            description =
                    "Write the version of --at, or the newest one, to this new or empty directory,"
                            + " and change nothing in the tree. Needs no mount.")
    private Path into;

    @Mixin private YesOption yes;
    @Mixin private ApiOption api;
    @Mixin private TreeMountOption mount;
    @Mixin private JsonOption json;

    /** What is restored, for programs. */
    private record Answer(
            boolean dryRun,
            List<Step> actions,
            List<String> kept,
            List<PlanPreview.Item> items,
            List<String> notes,
            List<String> findings,
            List<String> remarks) {}

    /** An action; its trouble is null if it has none. */
    private record Step(String kind, String path, String trouble) {}

    @Override
    protected void run() throws IOException {
        if (at != null && undone != null) {
            throw misuse("choose one of --at and --undo");
        }
        requireBeside("--exact", "--at");
        requireBeside("--dry-run", "--at", "--undo");
        if (into != null && (undone != null || isExact || isDry)) {
            throw misuse("beside --into only --at is possible");
        }
        requireBeside("--json", "--at", "--undo", "--into");
        TreePath given = TreePath.of(path);
        if (into != null) {
            copy(given);
            return;
        }
        TreePath treePath =
                given.mount() == null ? new TreePath(given.name(), mount.find()) : given;
        if (undone != null) {
            undo(treePath);
        } else if (at != null) {
            restore(treePath);
        } else {
            printVersions(treePath);
        }
    }

    /** The path that the argument stands for, which may name a guest. */
    private String resolved(TreePath given, OpenPast past, ProgressLine progress)
            throws IOException {
        OptionalLong index =
                at == null ? OptionalLong.empty() : OptionalLong.of(at.index(past.timeline()));
        return ViewAccess.subject(dataDir.withJournalOf(given), path, index, progress).path();
    }

    private void copy(TreePath given) throws IOException {
        Path directory = OutputFile.outside(into);
        try (OpenPast open = OpenPast.of(dataDir.withJournalOf(given));
                ProgressLine progress = reading()) {
            Moment wanted = at == null ? Moment.after(open.timeline().lastIndex()) : at;
            String name = resolved(given, open, progress);
            OpenPast.Copied copied = open.exportTo(directory, name, wanted, progress);
            out.println(
                    json.isWanted()
                            ? StatusJson.tree(copied)
                            : "%s: as after entry %d"
                                    .formatted(
                                            directory.resolve(Names.toText(name)), copied.index()));
            copied.requireWhole();
        }
    }

    private void printVersions(TreePath treePath) throws IOException {
        try (OpenPast open = OpenPast.of(dataDir.withJournalOf(treePath));
                ProgressLine progress = reading()) {
            LiveHistory history = open.history(progress);
            String name = resolved(treePath, open, progress);
            ChangeFilter filter = ChangeFilter.ALL.of(ChangeFilter.configurationIn(name));
            List<PathChange> changes =
                    new EditSearch(history, name).newest(Long.MAX_VALUE, VERSIONS, filter);
            if (changes.isEmpty()) {
                throw new UserException(
                        Printable.path(name) + ": nothing in the journal ever changed it");
            }
            ChangeOutput output = new ChangeOutput(out, ChangeOutput.Form.CHANGES);
            changes.forEach(change -> output.add(change, history.nodes()));
            output.print();
        }
        out.println(
                "Give --at=CHANGE for the version after a change, or --undo=CHANGE without it.");
    }

    private void undo(TreePath treePath) throws IOException {
        DataDirectory data = dataDir.withJournalOf(treePath);
        UndoPlan plan;
        try (ProgressLine progress = reading();
                HistoryView view = ViewAccess.open(data, progress);
                OpenPast past = OpenPast.of(data)) {
            Subject subject = view.guests().subject(path, treePath.name(), OptionalLong.of(undone));
            plan = new Undo(view, past, api.target(treePath.mount()), progress).of(undone, subject);
        }
        new UndoDialogue(out, err, json.isWanted(), isDry, yes::askIfTyped)
                .run(plan, treePath.mount().status());
    }

    private void restore(TreePath treePath) throws IOException {
        RestorationPlan plan;
        String name;
        try (OpenPast past = OpenPast.of(dataDir.withJournalOf(treePath));
                ProgressLine progress = reading()) {
            name = resolved(treePath, past, progress);
            plan = past.planRestoration(name, at, api.target(treePath.mount()), isExact, progress);
        }
        PrintWriter people = json.isWanted() ? err : out;
        List<PlanPreview.Item> items = PlanPreview.of(plan);
        List<String> findings = plan.newFindings().stream().map(ConfigCheck.Finding::line).toList();
        // Scripts read the lines of the actions, so those stay alone on standard output.
        new PlanOutput(isDry ? people : err).preview(items, plan.notes(), findings);
        if (plan.actions().isEmpty()) {
            people.println(
                    Printable.path(name)
                            + ": is as it was then, nothing to do; --undo takes back what a change did");
        } else if (!isDry && !items.isEmpty()) {
            yes.askIfTyped("Restore it?");
        }
        List<String> kept = plan.kept().stream().sorted().map(Printable::path).toList();
        kept.forEach(file -> people.println("keep     " + file));
        List<Step> steps = carryOut(plan, people);
        if (json.isWanted()) {
            out.println(
                    StatusJson.tree(
                            new Answer(
                                    isDry,
                                    steps,
                                    kept,
                                    items,
                                    plan.notes(),
                                    findings,
                                    plan.remarks())));
        }
        long failed = steps.stream().filter(step -> step.trouble != null).count();
        if (failed > 0 && !isDry) {
            throw new UserException(
                    "%d of %d could not be restored; the lines above say why"
                            .formatted(failed, steps.size()));
        }
    }

    /** Goes on after a refusal: one locked guest must not hold up the recovery of a whole tree. */
    private List<Step> carryOut(RestorationPlan plan, PrintWriter people) {
        List<Step> steps = new ArrayList<>();
        for (RestorationPlan.Action action : plan.actions()) {
            Optional<String> trouble =
                    isDry ? RestorationPlan.obstacle(action) : plan.carryOut(action);
            steps.add(
                    new Step(
                            action.kind().word(),
                            Names.toText(action.path()),
                            trouble.orElse(null)));
            people.println(line(action) + trouble.map(why -> ": " + why).orElse(""));
            people.flush();
        }
        plan.remarks().forEach(people::println);
        if (isDry) {
            people.println("this was a dry run: nothing was changed");
        }
        return steps;
    }

    private static String line(RestorationPlan.Action action) {
        String path = Printable.path(action.path());
        return switch (action.kind()) {
            case DELETE -> "delete   " + path;
            case MAKE_DIRECTORY -> "mkdir    " + path;
            case CREATE -> "create   %s  %d bytes".formatted(path, action.content().length);
            case REPLACE ->
                    "replace  %s  %d -> %d bytes"
                            .formatted(path, action.sizeNow(), action.content().length);
        };
    }
}
