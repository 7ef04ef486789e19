package org.jpmxcfs.log.util;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that a call which is usually quick has stalled, as an append does on a busy disk.
 *
 * <p>The calling thread brackets each call with {@link #begin} and {@link #end}. A watching thread
 * checks at intervals whether the same call is still running, and if so passes it to the callback.
 * A quick call thus needs no hand-over to another thread. The watching thread sleeps while no calls
 * are made.
 *
 * <p>Only one call is watched at a time. Different threads may make the calls, but the next call
 * may begin only after the previous one has ended or was reported. Either {@link #end} returns true
 * for a call or the callback receives it, never both. In rare cases a call that begins during a
 * check is reported at once, so a report must be harmless for a call that has not stalled.
 *
 * @param <T> what identifies a call
 */
public final class StallWatch<T> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StallWatch.class);

    /**
     * The interval between two checks. A call counts as stalled if it is still running at two
     * consecutive checks.
     */
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Consumer<T> stalled;
    private final BackgroundTask task;

    /**
     * The call being watched, or null. Both {@link #end} and the watching thread try to clear it,
     * and the one that succeeds decides whether the call has stalled.
     */
    private final AtomicReference<T> running = new AtomicReference<>();

    /** Whether a call has begun since the last check. */
    private volatile boolean hasBegun;

    /** Whether the watching thread has stopped checking, so that the next call must wake it. */
    private volatile boolean isAsleep = true;

    /**
     * Starts the watching thread.
     *
     * @param stalled receives each stalled call, on the watching thread
     */
    public StallWatch(String threadName, Consumer<T> stalled) {
        this.stalled = stalled;
        this.task =
                new BackgroundTask(
                        threadName,
                        LOOK_NANOS,
                        this::look,
                        (reason, cause) -> LOG.error("internal error: {}", reason, cause));
        task.startAfter(BackgroundTask.UNTIL_WOKEN);
    }

    /** Starts to watch a call. The previous call must have ended or been reported as stalled. */
    public void begin(T call) {
        hasBegun = true;
        running.set(call);
        if (isAsleep) {
            isAsleep = false;
            task.wake();
        }
    }

    /** The call has ended. Returns false if it was reported as stalled, or is about to be. */
    public boolean end(T call) {
        return running.compareAndSet(call, null);
    }

    private long look() {
        if (hasBegun) {
            hasBegun = false;
            task.restWhile(() -> true, LOOK_NANOS);
            return 0;
        }
        T call = running.getAndSet(null);
        if (call != null) {
            stalled.accept(call);
        }
        isAsleep = true;
        // A call that began before isAsleep was set has not woken this thread, so check again.
        return hasBegun || running.get() != null ? 0 : BackgroundTask.UNTIL_WOKEN;
    }

    @Override
    public void close() {
        task.close();
    }
}
