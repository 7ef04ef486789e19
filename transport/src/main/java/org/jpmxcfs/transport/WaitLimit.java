package org.jpmxcfs.transport;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;

/**
 * Decides how long one caller of {@link Sequencer#sync} waits. Only the caller's thread asks it.
 */
@FunctionalInterface
public interface WaitLimit {
    /** For a caller that never gives up. */
    WaitLimit NONE = () -> Long.MAX_VALUE;

    /** How long the caller may wait before it asks again; 0 or less once it gives up. */
    long restNanos();

    default boolean isReached() {
        return restNanos() <= 0;
    }

    /**
     * Waits for a result. If the caller gives up first, the result becomes {@code TIMED_OUT}, so
     * that the work can be dropped.
     */
    default Outcome await(CompletableFuture<Outcome> result) {
        for (long nanos = restNanos(); nanos > 0; nanos = restNanos()) {
            try {
                return result.get(nanos, TimeUnit.NANOSECONDS);
            } catch (TimeoutException _) {
                // The limit decides again.
            } catch (ExecutionException _) {
                break;
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                break;
            }
        }
        result.complete(Outcome.refused(Refusal.TIMED_OUT));
        return result.join();
    }
}
