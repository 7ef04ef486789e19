package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.NodeDirOption;
import org.jpmxcfs.fuse.cli.options.NodeHistory;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.TimeText;
import org.jpmxcfs.log.model.Names;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "replay",
        description = {
            "Rebuild the tree from the journal, as files or as a database.",
            "It writes a copy, as 'jpmxcfs restore / --into' does, and needs no daemon. A node whose"
                    + " config.db is damaged replays its journal by itself at the next mount."
        },
        footer = {
            "  jpmxcfs replay --to='yesterday 9:00' --into=/tmp/then",
            "  jpmxcfs replay --to=now --into=replayed.db --data-dir=/tmp/pve-data"
        })
public final class ReplayCommand extends PrintingCommand {
    @Mixin private NodeDirOption dataDir;

    @Option(
            names = "--to",
            paramLabel = "CHANGE|TIME",
            required = true,
            description = "Up to this change, or this time, " + TimeText.EXAMPLES)
    private Moment to;

    @Option(
            names = "--into",
            paramLabel = "DIR|FILE.db",
            required = true,
            description =
                    "A directory that is not there yet or is empty, or a name that ends in .db: a"
                            + " database that jpmxcfs and Proxmox's pmxcfs can start from.")
    private Path into;

    @Mixin private JsonOption json;

    private record Replayed(String into, long index, List<String> leftOut) {}

    @Override
    protected void run() throws IOException {
        DataDirectory data = dataDir.withJournal();
        CopyTarget target = CopyTarget.of(into, "", data);
        Moment moment = NodeHistory.resolve(data, reading(), to);
        try (OpenPast open = OpenPast.of(data);
                ProgressLine progress = ProgressLine.on(err, "replaying the journal")) {
            CopyTarget.Written written =
                    target.write(NodeHistory.of(data).recording(), open, moment, progress);
            progress.clear();
            warn(written.warnings());
            noteWarnings();
            OpenPast.Copied copied = written.copied();
            json.text()
                    .println(
                            target.location()
                                    + ": written, with the tree as of entry "
                                    + copied.index());
            List<String> leftOut = copied.leftOut().stream().map(Names::toText).sorted().toList();
            json.print(new Replayed(target.location().toString(), copied.index(), leftOut));
            copied.requireWhole();
        }
    }
}
