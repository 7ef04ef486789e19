package org.jpmxcfs.transport;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;
import org.jpmxcfs.log.Journal;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.util.DaemonThreads;

/**
 * Syncs this node's journal for callers that may give up. A thread cannot leave a sync that has
 * begun, so another thread runs it; that thread ends when it is idle. Any thread may call this.
 */
public final class OwnDiskSync {
    private final Executor thread = DaemonThreads.pool("fsync", 1, Integer.MAX_VALUE);
    private final Journal journal;
    private final LongFunction<Outcome> sync;

    /**
     * Syncs {@code journal}.
     *
     * @param sync syncs the journal up to an index, and turns a failure into a refusal
     */
    public OwnDiskSync(Journal journal, LongFunction<Outcome> sync) {
        this.journal = journal;
        this.sync = sync;
    }

    /** Waits until the entries up to {@code index} are synced, or the caller gives up. */
    public Outcome await(long index, WaitLimit limit) {
        if (index <= journal.syncedIndex()) {
            return sync.apply(index); // it only reports a journal that has failed
        }
        return limit.isReached()
                ? Outcome.refused(Refusal.TIMED_OUT)
                : limit.await(CompletableFuture.supplyAsync(() -> sync.apply(index), thread));
    }
}
