package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.util.Optional;
import org.jpmxcfs.fuse.cli.options.ApiOption;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.TreeMountOption;
import org.jpmxcfs.fuse.cli.options.ViewAccess;
import org.jpmxcfs.fuse.cli.options.YesOption;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.cli.text.UndoDialogue;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.Moment;
import org.jpmxcfs.fuse.history.OpenPast;
import org.jpmxcfs.fuse.history.TimeText;
import org.jpmxcfs.fuse.history.undo.Undo;
import org.jpmxcfs.fuse.history.undo.UndoPlan;
import org.jpmxcfs.fuse.history.view.HistoryView;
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
            "  jpmxcfs undo 667",
            "  jpmxcfs undo 667 --dry-run --json",
            "  jpmxcfs undo --by='ci@pve!agent' --since=-1h"
        })
public final class UndoCommand extends PrintingCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "CHANGE",
            description = "A number from 'jpmxcfs history'.")
    private Optional<Long> number = Optional.empty();

    @Option(
            names = "--by",
            paramLabel = "USER",
            description = "In place of CHANGE: all changes of this user or token; needs --since.")
    private Optional<String> by = Optional.empty();

    @Option(
            names = "--since",
            paramLabel = "INDEX|TIME",
            description =
                    "With --by: changes after this entry of the journal, or since "
                            + TimeText.FORMS)
    private Optional<Moment> since = Optional.empty();

    @Option(
            names = "--until",
            paramLabel = "INDEX|TIME",
            description = "With --by: changes up to this entry or time (default: now).")
    private Optional<Moment> until = Optional.empty();

    @Option(names = "--dry-run", description = "Only show what would be done.")
    private boolean isDry;

    @Mixin private YesOption yes;
    @Mixin private ApiOption api;
    @Mixin private TreeMountOption mountOption;
    @Mixin private JsonOption json;

    @Override
    protected void run() throws IOException {
        requireBeside("--by", "--since");
        requireBeside("--since", "--by");
        requireBeside("--until", "--by");
        if (number.isPresent() == by.isPresent()) {
            throw misuse("give either the number of a change or --by");
        }
        LiveMount mount = mountOption.find();
        new UndoDialogue(out, err, json.isWanted(), isDry, yes::ask)
                .run(plan(mount), mount.status());
    }

    private UndoPlan plan(LiveMount mount) throws IOException {
        try (ProgressLine progress = reading();
                HistoryView view = ViewAccess.open(mount.data(), progress);
                OpenPast past = OpenPast.of(mount.data())) {
            Undo undo = new Undo(view, past, api.target(mount), progress);
            return number.isPresent()
                    ? undo.of(number.get())
                    : undo.ofAll(new ChangeFilter(since, until, by, path -> true));
        }
    }
}
