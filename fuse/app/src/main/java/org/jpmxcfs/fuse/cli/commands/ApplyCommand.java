package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jpmxcfs.fuse.cli.options.BaselineOptions;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.YesOption;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cli.text.PlanOutput;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.Terminal;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.fuse.history.git.baseline.DirectoryMerge;
import org.jpmxcfs.fuse.history.git.baseline.Drift;
import org.jpmxcfs.fuse.history.undo.PlanReport;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.proxmox.check.ConfigFault;
import org.jpmxcfs.fuse.proxmox.check.FindingCode;
import org.jpmxcfs.fuse.trial.Trial;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.DiskNames;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "apply",
        description = {
            "Make the tree equal to a directory, such as a git checkout.",
            "Shows what would change and asks before it writes. A checkout of"
                    + " 'jpmxcfs pull', or a clone"
                    + " of one, is merged: only what was changed there is written, and nothing if"
                    + " the tree has changed the same file. Masked secrets keep their values."
        },
        footer = {
            "  jpmxcfs apply /root/pve --dry-run",
            "  jpmxcfs apply /root/pve --only=firewall,storage.cfg --try=10m"
        })
public final class ApplyCommand extends PrintingCommand {
    @Mixin private BaselineOptions baseline;

    @Option(
            names = "--prune",
            description =
                    "Delete files that the directory lacks. What cannot be made again, such as"
                            + " ceph.conf, stays unless --only has its path.")
    private boolean isPruning;

    @Option(
            names = "--overwrite",
            description = "Also overwrite what has changed in the tree since 'jpmxcfs pull'.")
    private boolean isOverwriting;

    @Option(
            names = "--force",
            description = "Write a file even if Proxmox would ignore lines of it.")
    private boolean isForced;

    @Option(
            names = "--check",
            paramLabel = "COMMAND",
            description =
                    "Run this in a temporary directory that holds the new and changed files; if it"
                            + " fails, nothing is written.")
    private String check;

    @Option(
            names = "--try",
            paramLabel = "DURATION",
            description =
                    "Undo the changes after this time, such as 10m, unless 'jpmxcfs confirm' keeps"
                            + " them.")
    private Duration trial; // null if they are final

    @Option(names = "--dry-run", description = "Show what would change, and change nothing.")
    private boolean isDry;

    @Mixin private YesOption yes;
    @Mixin private JsonOption json;

    @Override
    protected void run() throws IOException {
        LiveMount mount = baseline.mount();
        SharedFiles tree = mount.files();
        DirectoryMerge merge = baseline.compare(mount, isOverwriting, this::note);
        Drift drift = merge.toWrite();
        RestorationPlan plan = drift.plan(tree, isPruning);
        List<ConfigFault> added = plan.addedFaults();
        PlanReport report = PlanReport.of(plan, plan.notes(), plan.newFindings(added));
        show(drift, plan);
        report.notes().forEach(this::note);
        new PlanOutput(textOutput()).kept(report);
        if (!report.kept().isEmpty() || !report.notes().isEmpty() || !report.findings().isEmpty()) {
            json.print(report);
        }
        if (plan.actions().isEmpty()) {
            note("nothing to write");
            if (!isDry) {
                recordUnwritten(merge);
            }
            return;
        }
        checkFindings(added);
        if (check != null) {
            runCheck(drift);
        }
        if (isDry) {
            plan.actions().forEach(action -> report(action, false, null));
            note("this was a dry run: nothing was changed");
            return;
        }
        yes.ask("Write these changes?");
        if (!drift.isCurrent(tree)) {
            throw new UserException(
                    "the files have changed since they were compared, and nothing was written; run it again");
        }
        if (trial != null) {
            Trial begun =
                    TryCommand.begin(mount, TryCommand.trials(mount), trial, filesOf(plan), err);
            PrintWriter people = textOutput();
            people.println(TryCommand.beginningText(begun));
            people.flush();
        }
        carryOut(plan, merge);
    }

    /** The tree may have a change of the checkout already, and then a revert must still win. */
    private void recordUnwritten(DirectoryMerge merge) {
        try {
            merge.record(Set.of(), System.currentTimeMillis());
        } catch (IOException readOnly) {
            note("the merge is not recorded in the tree: " + FailureText.of(readOnly));
        }
    }

    /** Where people read; programs get JSON from standard output. */
    private PrintWriter textOutput() {
        return json.isWanted() ? err : out;
    }

    private void show(Drift drift, RestorationPlan plan) {
        PrintWriter people = textOutput();
        Terminal terminal = Terminal.ofOutput();
        for (FileDifference file : drift.files()) {
            String path = Printable.path(file.pathBefore());
            if (file.after() == null && !isPruning) {
                note(path + " is not in the directory: kept without --prune");
            } else if (!plan.kept().containsKey(file.pathBefore())) {
                file.masked().unified().forEach(line -> people.println(terminal.diffLine(line)));
            }
        }
        people.flush();
        err.flush();
    }

    /** Names the findings that the new files bring. Fails if Proxmox would drop parts of them. */
    private void checkFindings(List<ConfigFault> added) throws UserException {
        CheckCommand.warn(added, err);
        boolean isDropped =
                added.stream()
                        .anyMatch(fault -> fault.code().weight() == FindingCode.Weight.DROPPED);
        if (isDropped && !isForced) {
            throw new UserException(
                    "nothing was written, as Proxmox would ignore what is named above: correct it, or give --force");
        }
    }

    private static List<String> filesOf(RestorationPlan plan) {
        return plan.actions().stream()
                .filter(action -> action.kind() != RestorationPlan.Kind.MAKE_DIRECTORY)
                .map(RestorationPlan.Action::path)
                .toList();
    }

    private void carryOut(RestorationPlan plan, DirectoryMerge merge) throws IOException {
        int failed = 0;
        Set<String> written = new TreeSet<>();
        for (RestorationPlan.Action action : plan.actions()) {
            Optional<String> trouble = plan.carryOut(action);
            report(action, trouble.isEmpty(), trouble.orElse(null));
            if (trouble.isPresent()) {
                failed++;
                note(Printable.path(action.path()) + ": " + trouble.get());
            } else if (action.kind() != RestorationPlan.Kind.MAKE_DIRECTORY) {
                written.add(action.path());
            }
        }
        if (!written.isEmpty()) {
            merge.record(written, System.currentTimeMillis());
        }
        int count = plan.actions().size();
        if (failed > 0) {
            throw new UserException(
                    "%d of %s failed; the lines above say why"
                            .formatted(failed, Plural.of(count, "change")));
        }
        note("changes written: " + count);
    }

    private void report(RestorationPlan.Action action, boolean isWritten, String trouble) {
        if (json.isWanted()) {
            out.println(
                    Facts.object()
                            .put("path", Names.toText(action.path()))
                            .put("change", action.kind().name().toLowerCase(Locale.ROOT))
                            .put("written", isWritten)
                            .put("trouble", trouble));
        }
    }

    private void runCheck(Drift drift) throws IOException {
        Path directory = Files.createTempDirectory("jpmxcfs-apply"); // only its owner may read it
        try {
            for (FileDifference file : drift.files()) {
                if (file.after() != null) {
                    Path copy = directory.resolve(DiskNames.toPath(file.pathAfter()));
                    Files.createDirectories(copy.getParent());
                    Files.write(copy, file.after());
                }
            }
            // With --json, standard output is for the objects alone.
            String command = json.isWanted() ? "exec >&2\n" + check : check;
            int status =
                    run(
                            new ProcessBuilder("sh", "-c", command)
                                    .directory(directory.toFile())
                                    .inheritIO());
            if (status != 0) {
                throw new UserException(
                        "the check ended with status %d, and nothing was written: %s"
                                .formatted(status, check));
            }
        } finally {
            FileTree.delete(directory);
        }
    }
}
