package org.jpmxcfs.transport.raft.node;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;

/**
 * The callers that wait until a majority has synced an entry. Only the loop thread uses this class.
 * A caller that gives up completes its own future.
 */
final class SyncWaits {
    private record Wait(long index, CompletableFuture<Outcome> result) {}

    private final List<Wait> waits = new ArrayList<>();

    void add(long index, CompletableFuture<Outcome> result) {
        waits.add(new Wait(index, result));
    }

    /** Answers the callers that wait for an entry up to {@code syncedIndex}. */
    void confirm(long syncedIndex) {
        if (waits.isEmpty()) {
            return;
        }
        for (Wait wait : waits) {
            if (wait.index() <= syncedIndex) {
                wait.result().complete(Outcome.done());
            }
        }
        waits.removeIf(wait -> wait.result().isDone());
    }

    /** Tells all callers that it is unknown whether their entries are synced. */
    void abandon() {
        waits.forEach(wait -> wait.result().complete(Outcome.refused(Refusal.TIMED_OUT)));
        waits.clear();
    }
}
