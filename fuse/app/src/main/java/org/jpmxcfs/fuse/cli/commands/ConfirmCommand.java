package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.time.Instant;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.TreeMountOption;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.trial.Trial;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.ProgressListener;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "confirm",
        description = "Keep the changes that were made since 'jpmxcfs try', on any node.",
        footer = "  jpmxcfs confirm")
public final class ConfirmCommand extends PrintingCommand {
    @Mixin private TreeMountOption mountOption;
    @Mixin private JsonOption json;

    @Override
    protected void run() throws IOException {
        LiveMount live = mountOption.find();
        Trial trial = TryCommand.trials(live).confirm();
        out.println(json.isWanted() ? StatusJson.tree(trial) : TryCommand.confirmedText(trial));
        warn(live, trial);
    }

    /** Names what the changes refer to and does not exist. */
    private void warn(LiveMount live, Trial trial) throws UserException {
        Moment beginning = Moment.at(Instant.ofEpochMilli(trial.startMillis()));
        try (OpenPast past = OpenPast.of(live.data());
                PastState before = past.at(beginning, ProgressListener.NONE)) {
            CheckCommand.warn(
                    ConfigCheck.addedBy(
                            ConfigCheck.read(new SequencedFiles(before::tree, null)),
                            ConfigCheck.read(live.files())),
                    err);
        } catch (IOException unreadable) {
            // The changes are kept, and 'jpmxcfs check' finds the same.
        }
    }
}
