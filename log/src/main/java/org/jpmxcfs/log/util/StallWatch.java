package org.jpmxcfs.log.util;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices when a call that is usually quick has stalled, as an append does on a busy disk. A quick
 * call costs no switch of threads: the watching thread looks at intervals, and sleeps while there
 * are no calls. One call at a time is watched.
 *
 * @param <T> what identifies a call
 */
public final class StallWatch<T> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StallWatch.class);

    /** A call has stalled if two looks find it, which are this far apart. */
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Consumer<T> stalled;
    private final BackgroundTask task;
    private final AtomicReference<T> running = new AtomicReference<>(); // null for none
    private volatile boolean hasBegun; // a call, since the last look
    private volatile boolean isAsleep = true;

    /**
     * Starts the watching thread.
     *
     * @param stalled gets a call that has stalled, on that thread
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

    /** A call begins. The one before has ended, or was reported as stalled. */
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
        // A call that began before that did not wake this thread.
        return hasBegun || running.get() != null ? 0 : BackgroundTask.UNTIL_WOKEN;
    }

    @Override
    public void close() {
        task.close();
    }
}
