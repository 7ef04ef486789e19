package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jpmxcfs.fuse.cli.options.NodeDirOption;
import org.jpmxcfs.fuse.cli.options.OutputFile;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.history.FastExport;
import org.jpmxcfs.fuse.history.OpenPast;
import org.jpmxcfs.fuse.history.baseline.GitCheckout;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "pull",
        description = {
            "Bring the changes of the tree into a git repository, as commits with their authors, and"
                    + " merge them as 'git pull' does.",
            "A missing or empty directory becomes a repository with the whole history. Keys and other"
                    + " secrets, locks and states of services are left out. 'jpmxcfs apply' writes"
                    + " what you change there into the tree."
        },
        footer = {
            "  jpmxcfs pull /root/pve",
            "  jpmxcfs pull /root/pve && jpmxcfs apply /root/pve"
        })
public final class PullCommand extends PrintingCommand {
    /** After this time, a change that one program makes in several steps is over. */
    private static final Duration FINISHED_AFTER = Duration.ofMillis(2_100);

    @Parameters(paramLabel = "DIR", description = "The repository.")
    private Path directory;

    @Mixin private NodeDirOption dataDir;
    private long commitCount;

    @Override
    protected void run() throws IOException {
        DataDirectory data = dataDir.withJournal();
        GitCheckout checkout = GitCheckout.openOrCreate(OutputFile.outside(directory));

        if (!fetch(checkout, data)) {
            LockSupport.parkNanos(FINISHED_AFTER.toNanos());
            fetch(checkout, data);
        }
        note("new commits of the tree: " + commitCount);
        if (!checkout.merge()) {
            throw new UserException(
                    "%s: git could not merge: resolve and commit what it names above, then run this again"
                            .formatted(directory));
        }
    }

    /** Returns false if the newest changes may still continue, and were left out. */
    private boolean fetch(GitCheckout checkout, DataDirectory data) throws IOException {
        try (OpenPast past = OpenPast.of(data);
                ProgressLine progress = reading()) {
            FastExport.Exported exported =
                    checkout.fetch(
                            past,
                            path -> TreePaths.isSecret(path) || BackgroundPaths.isAny(path),
                            System.currentTimeMillis(),
                            progress);
            commitCount += exported.commitCount();
            return exported.index() == past.timeline().lastIndex();
        }
    }
}
