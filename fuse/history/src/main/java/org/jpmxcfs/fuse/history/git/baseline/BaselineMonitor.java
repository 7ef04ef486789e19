package org.jpmxcfs.fuse.history.git.baseline;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.proxmox.author.StateFiles;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.BackgroundTask;

/**
 * Compares the tree with a directory while the status of the node is asked for. The comparison runs
 * in the background, because the directory may be on a slow disk.
 */
public final class BaselineMonitor implements AutoCloseable {
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Path directory;
    private final Supplier<SharedFiles> tree;
    private final StateFiles states;
    private final BackgroundTask task =
            new BackgroundTask(
                    "baseline",
                    BackgroundTask.UNTIL_WOKEN,
                    this::compare,
                    (reason, failure) -> {}); // the status has it
    private volatile List<String> differing; // null before the first comparison
    private volatile long dueNanos = System.nanoTime();

    public BaselineMonitor(Path directory, Supplier<SharedFiles> tree, StateFiles states) {
        this.directory = directory;
        this.tree = tree;
        this.states = states;
        task.startAfter(BackgroundTask.UNTIL_WOKEN);
    }

    /** The last comparison. Begins the next one if it is older than 10 s, and does not wait. */
    public NodeStatus.Baseline status() {
        if (System.nanoTime() - dueNanos >= 0) {
            task.wake();
        }
        String trouble = task.trouble();
        return trouble.isEmpty()
                ? new NodeStatus.Baseline(directory.toString(), differing, "")
                : new NodeStatus.Baseline(
                        directory.toString(), null, "the baseline cannot be compared: " + trouble);
    }

    private long compare() throws IOException {
        dueNanos = System.nanoTime() + FRESH_NANOS;
        BaselineScope scope = BaselineScope.of(directory, List.of());
        BaselineDirectory intended = BaselineDirectory.read(directory, scope::includes);
        differing =
                Drift.between(tree.get(), intended, scope, states).files().stream()
                        .map(file -> Names.toText(file.pathBefore()))
                        .toList();
        return BackgroundTask.UNTIL_WOKEN;
    }

    @Override
    public void close() {
        task.close();
    }
}
