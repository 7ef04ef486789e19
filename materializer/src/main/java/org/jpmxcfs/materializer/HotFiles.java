package org.jpmxcfs.materializer;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jpmxcfs.log.SyncRule;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.materializer.history.AtomicWrites;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.history.HaQueue;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.Bookkeeping;
import org.jpmxcfs.materializer.views.LogLine;

/**
 * Distinguishes frequently rewritten files, such as the status of a service, from occasional edits.
 * Only the former may delay their sync: ephemeral files always, the others only if the user has set
 * a sync window. The thread that applies entries reports them here; any thread may ask.
 *
 * <p>A change is a rewrite if its path was changed less than a minute before. Writes that follow
 * each other within a second are one change, such as a large copy, however long it takes. A
 * temporary file of Proxmox's tools is judged like the file that it replaces.
 *
 * <p>Locks and the status of HA services are <em>ephemeral</em>: their last half minute is of no
 * use after a crash, so they may wait longer than other rewrites. Neither they nor the lines of the
 * cluster log, except for gaps, count as <em>lasting</em> changes. A request to {@linkplain HaQueue
 * HA} does.
 */
public final class HotFiles implements SyncRule {
    private static final long RECENT_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long ONE_CHANGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How long to wait for an entry to be applied; it is not acknowledged before that either. */
    private static final int APPLY_MILLIS_MAX = 20;

    /** Paths that are remembered; those used longest ago are forgotten first. */
    private static final int RECENT_MAX = 16_384;

    private final LongSupplier nanoClock;
    private final Map<String, Activity> recent = new LinkedHashMap<>(16, 0.75f, true);
    private long appliedIndex;
    private long urgentIndex; // of the last change that may not wait
    private long rewriteIndex; // of the last rewrite that is not ephemeral
    private long lastingIndex; // of the last change that is not ephemeral
    private long lastingCount; // of such changes, and of installed snapshots

    /** How a path was changed last. */
    private record Activity(long nanos, boolean isRewrite, boolean isEphemeral) {
        /** Whether a change at this time is a rewrite, or continues one. */
        private boolean isRewriteAt(long now) {
            long age = now - nanos;
            return age < RECENT_NANOS && (isRewrite || age >= ONE_CHANGE_NANOS);
        }
    }

    /** Starts after {@code appliedIndex}; nothing is known of earlier entries, so none may wait. */
    HotFiles(long appliedIndex, LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        startAfter(appliedIndex);
    }

    private void startAfter(long index) {
        urgentIndex = index;
        rewriteIndex = index;
        lastingIndex = index;
    }

    synchronized void applied(Tree tree, Entry entry, Outcome outcome) {
        if (entry.index() <= appliedIndex) { // a snapshot with an earlier index was installed
            startAfter(entry.index() - 1);
        }
        appliedIndex = entry.index();
        if (outcome.isDone()) {
            if (entry.mutation() instanceof Mutation.Rename rename) {
                changed(tree, rename.from());
                changed(tree, rename.to());
            } else if (entry.mutation() instanceof Mutation.LogMessage line
                    && !line.tag().equals(LogLine.GAP_TAG) // it causes an alert
                    && !Bookkeeping.includes(line.tag(), line.text())) {
                urgentIndex = appliedIndex; // synced at once, but no work for the history
            } else {
                changed(tree, entry.mutation().at());
            }
        }
    }

    private void changed(Tree tree, Location at) {
        String path = at == null ? null : tree.pathOf(at);
        if (path == null) {
            urgentIndex = appliedIndex;
            lastingAt(appliedIndex);
            return;
        }
        long now = nanoClock.getAsLong();
        String target = AtomicWrites.targetOf(path);
        Activity before = recent.get(target);
        boolean isRewrite = before != null && before.isRewriteAt(now);
        boolean isEphemeral =
                before == null ? BackgroundPaths.isEphemeral(target) : before.isEphemeral;
        boolean isRequest = HaQueue.isFilledAt(path, tree);
        if (!isRewrite || isRequest) {
            urgentIndex = appliedIndex;
        } else if (!isEphemeral) {
            rewriteIndex = appliedIndex;
        }
        if (!isEphemeral || isRequest) {
            lastingAt(appliedIndex);
        }
        // A slow write of a temporary file must not make its rename a rewrite.
        recent.put(path, new Activity(now, isRewrite, isEphemeral));
        if (recent.size() > RECENT_MAX) {
            recent.remove(recent.keySet().iterator().next());
        }
    }

    @Override
    public synchronized SyncDelay delay(long syncedIndex, long lastIndex) {
        awaitApplied(syncedIndex, lastIndex);
        if (appliedIndex < lastIndex || urgentIndex > syncedIndex) {
            return SyncDelay.NONE;
        }
        return rewriteIndex > syncedIndex ? SyncDelay.WINDOW : SyncDelay.KERNEL;
    }

    // In a cluster, an entry is in the journal for some milliseconds before it is applied.
    private void awaitApplied(long syncedIndex, long lastIndex) {
        try {
            for (int i = 0; i < APPLY_MILLIS_MAX; i++) {
                if (appliedIndex >= lastIndex || urgentIndex > syncedIndex) {
                    return;
                }
                wait(1);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Whether an entry after {@code index} changed something that is not ephemeral. */
    synchronized boolean hasLastingChangeAfter(long index) {
        return lastingIndex > index;
    }

    /** Notes a change that is not ephemeral, or a snapshot that replaces the tree. */
    synchronized void lastingAt(long index) {
        lastingIndex = index;
        lastingCount++;
    }

    synchronized long lastingChangeCount() {
        return lastingCount;
    }
}
