package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.cli.options.NodeDirOption;
import org.jpmxcfs.fuse.cli.options.OutputFile;
import org.jpmxcfs.fuse.cli.options.TreeMountOption;
import org.jpmxcfs.fuse.cli.options.TreePath;
import org.jpmxcfs.fuse.cli.text.ChangeOutput;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.data.files.Printable;
import org.jpmxcfs.fuse.data.files.SharedFiles;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.EditSearch;
import org.jpmxcfs.fuse.history.Moment;
import org.jpmxcfs.fuse.history.OpenPast;
import org.jpmxcfs.fuse.history.RestorationPlan;
import org.jpmxcfs.fuse.history.TimeText;
import org.jpmxcfs.fuse.history.Undo;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.ProgressListener;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "restore",
        description = {
            "Restore a past version of a file or directory, also after it was deleted.",
            "Writes through the mount, as any program would. Files created since then are "
                    + "kept unless --exact is given."
        },
        footer = {
            "  jpmxcfs restore storage.cfg",
            "  jpmxcfs restore storage.cfg --undo=4711",
            "  jpmxcfs restore qemu-server/100.conf --at='today 9:00'",
            "  jpmxcfs restore /mnt/pve/firewall --at=1000 --dry-run",
            "  jpmxcfs restore / --into=/root/pve"
        })
public final class RestoreCommand extends PrintingCommand {
    private static final int VERSIONS = 10;

    @Parameters(paramLabel = "PATH", description = TreePath.FORMS + "; / is the whole tree.")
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

    @Mixin private TreeMountOption mount;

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
        TreePath given = TreePath.of(path);
        if (into != null) {
            copy(given);
            return;
        }
        TreePath treePath =
                given.mount() == null ? new TreePath(given.name(), mount.find()) : given;
        if (at == null && undone == null) {
            printVersions(treePath);
            return;
        }
        RestorationPlan plan = plan(treePath);
        plan.kept().stream()
                .sorted()
                .forEach(name -> out.println("keep     " + Printable.path(name)));
        carryOut(plan);
    }

    private void copy(TreePath given) throws IOException {
        Path directory = OutputFile.outside(into);
        try (OpenPast open = OpenPast.of(dataDir.withJournalOf(given));
                ProgressLine progress = reading()) {
            Moment wanted = at == null ? Moment.after(open.timeline().lastIndex()) : at;
            OpenPast.Copied copied = open.exportTo(directory, given.name(), wanted, progress);
            out.println(
                    "%s: as after entry %d"
                            .formatted(
                                    directory.resolve(Names.toText(given.name())), copied.index()));
            copied.requireWhole();
        }
    }

    private void printVersions(TreePath treePath) throws IOException {
        String name = treePath.name();
        try (OpenPast open = OpenPast.of(dataDir.withJournalOf(treePath));
                LiveHistory history = open.live(ProgressListener.NONE)) {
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

    private RestorationPlan plan(TreePath treePath) throws IOException {
        String name = treePath.name();
        try (OpenPast open = OpenPast.of(dataDir.withJournalOf(treePath));
                ProgressLine progress = reading()) {
            SharedFiles now = treePath.mount().files();
            if (undone != null) {
                return Undo.plan(open, name, undone, now);
            }
            RestorationPlan plan = open.planRestoration(name, at, now, isExact, progress);
            if (plan.actions().isEmpty()) {
                out.println(
                        Printable.path(name)
                                + ": is as it was then, nothing to do; --undo takes back what a change did");
            }
            return plan;
        }
    }

    private void carryOut(RestorationPlan plan) throws UserException {
        int failed = 0;
        for (RestorationPlan.Action action : plan.actions()) {
            Optional<String> trouble = isDry ? Optional.empty() : plan.carryOut(action);
            failed += trouble.isPresent() ? 1 : 0;
            out.println(line(action) + trouble.map(why -> ": " + why).orElse(""));
            out.flush();
        }
        if (isDry) {
            out.println("this was a dry run: nothing was changed");
        }
        if (failed > 0) {
            throw new UserException(
                    "%d of %d could not be restored; the lines above say why"
                            .formatted(failed, plan.actions().size()));
        }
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
