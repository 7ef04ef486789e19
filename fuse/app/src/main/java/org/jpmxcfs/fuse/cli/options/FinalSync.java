package org.jpmxcfs.fuse.cli.options;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.files.MountedFiles;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine;
import picocli.CommandLine.ExecutionException;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.ParseResult;

/**
 * Runs a command, and then syncs each mount that the command has changed. The journal keeps the
 * order of the writes, so one sync covers all, and the command holds no lock while it waits.
 */
public final class FinalSync implements IExecutionStrategy {
    /** The kernel locks the file of a sync, and no other call needs the lock of this one. */
    private static final String SYNCED_FILE = ".version";

    private static final ScopedValue<Set<Path>> CHANGED_MOUNTS = ScopedValue.newInstance();

    /** The files of a mount, which is synced at the end of this command if they are changed. */
    static MountedFiles filesAt(Path point) {
        if (!CHANGED_MOUNTS.isBound()) {
            return new MountedFiles(point);
        }
        Set<Path> changed = CHANGED_MOUNTS.get();
        return new MountedFiles(point, () -> changed.add(point));
    }

    @Override
    public int execute(ParseResult parsed) {
        Set<Path> changed = ConcurrentHashMap.newKeySet();
        int status =
                ScopedValue.where(CHANGED_MOUNTS, changed)
                        .call(() -> new CommandLine.RunLast().execute(parsed));
        CommandLine command = parsed.commandSpec().commandLine();
        for (Path point : changed) {
            command.getOut().flush();
            String remedy =
                    "do not repeat the command, but see 'jpmxcfs health', and run 'sync %s' until that succeeds"
                            .formatted(ShellWord.of(point.resolve(SYNCED_FILE).toString()));
            try {
                sync(point, command.getErr(), remedy);
            } catch (UserException unsynced) {
                throw new ExecutionException(command, unsynced.getMessage(), unsynced);
            }
        }
        return status;
    }

    /** Syncs a mount now, for a command whose next step must not outlive its changes. */
    public static void sync(Path point, PrintWriter err, String remedy) throws UserException {
        CountDownLatch end = new CountDownLatch(1);
        ProgressLine progress = ProgressLine.on(err, "syncing");
        Thread display = DaemonThreads.create("progress", () -> showUntil(end, progress));
        display.start();
        try (FileChannel channel = FileChannel.open(point.resolve(SYNCED_FILE))) {
            channel.force(true);
        } catch (NoSuchFileException _) {
            // The command has stopped the daemon, which syncs as it stops.
        } catch (IOException e) {
            throw new UserException(
                    "%s: the change is made, but not yet safe from a power failure (%s); %s"
                            .formatted(point, FailureText.of(e), remedy),
                    e);
        } finally {
            end.countDown();
            DaemonThreads.join(display, TimeUnit.SECONDS.toMillis(1));
        }
    }

    private static void showUntil(CountDownLatch end, ProgressLine progress) {
        try (progress) {
            while (!end.await(200, TimeUnit.MILLISECONDS)) {
                progress.waitFor(() -> "the change is made, and the disks are still syncing it");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
