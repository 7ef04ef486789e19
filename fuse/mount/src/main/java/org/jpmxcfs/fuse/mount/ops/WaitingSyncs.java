package org.jpmxcfs.fuse.mount.ops;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jpmxcfs.fuse.mount.ops.SyncDeadlines.Locked;
import org.jpmxcfs.transport.Sequencer;

/**
 * The calls of a mount that wait for stable storage: fsync(2), and writes with O_SYNC. Each waits
 * until its {@linkplain SyncDeadlines deadline} at most, and takes no place of a write. Any thread
 * may call it.
 */
public final class WaitingSyncs {
    /** How many can wait. Each occupies a thread. */
    public static final int COUNT_MAX = 1024;

    /** How often a waiting sync looks for a signal. A quicker sync ignores signals. */
    static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Sequencer sequencer;
    private final Runnable beforeWait;
    private final LongSupplier nanoClock;
    private final SyncDeadlines deadlines;
    private final Set<CountDownLatch> waiting = ConcurrentHashMap.newKeySet();

    WaitingSyncs(Sequencer sequencer, Runnable beforeWait, LongSupplier nanoClock) {
        this.sequencer = sequencer;
        this.beforeWait = beforeWait;
        this.nanoClock = nanoClock;
        this.deadlines = new SyncDeadlines(nanoClock);
    }

    /** Notes the answer to a request that may precede a sync by the same thread. */
    public void answered(Caller caller) {
        deadlines.answered(caller.pid());
    }

    /**
     * Waits until every acknowledged change is on stable storage, for fsync(2) of a file.
     *
     * @param isSignalled whether the caller has received a signal; asked on this thread
     * @return 0, or the negative error number
     */
    public int ofFile(Caller caller, BooleanSupplier isSignalled) {
        return await(caller, Locked.FILE, deadlines.queuedNanos(caller.pid()), isSignalled);
    }

    /** The same for fsync(2) of a directory. */
    public int ofDirectory(Caller caller, BooleanSupplier isSignalled) {
        return await(caller, Locked.DIRECTORY, deadlines.queuedNanos(caller.pid()), isSignalled);
    }

    /**
     * Makes a write with O_SYNC, and waits as {@link #ofFile} does. The write is made by then, so
     * the call never fails with EINTR or EBUSY, after which a program would repeat it.
     */
    int afterWrite(Caller caller, IntSupplier write) {
        long queuedNanos = deadlines.queuedNanos(caller.pid());
        int written = write.getAsInt();
        int synced = written < 0 ? 0 : await(caller, Locked.FILE, queuedNanos, () -> false);
        if (synced == 0) {
            return written;
        }
        return synced == -Errnos.EBUSY ? -Errnos.ETIMEDOUT : synced;
    }

    private int await(Caller caller, Locked locked, long queuedNanos, BooleanSupplier isSignalled) {
        CountDownLatch end = new CountDownLatch(1);
        synchronized (this) {
            if (waiting.size() >= COUNT_MAX) {
                return -Errnos.EBUSY;
            }
            waiting.add(end);
        }
        SyncDeadlines.Sync sync = deadlines.begin(caller.pid(), locked, queuedNanos);
        BooleanSupplier isInterrupted =
                () ->
                        nanoClock.getAsLong() - sync.startNanos() >= POLL_NANOS
                                && isSignalled.getAsBoolean();
        int result = -Errnos.EIO;
        try {
            beforeWait.run();
            result = Errnos.result(sequencer.sync(() -> restNanos(sync, isInterrupted)));
            return result == -Errnos.ETIMEDOUT && isInterrupted.getAsBoolean()
                    ? -Errnos.EINTR
                    : result;
        } finally {
            deadlines.end(sync, result == 0);
            waiting.remove(end);
            end.countDown();
        }
    }

    private long restNanos(SyncDeadlines.Sync sync, BooleanSupplier isInterrupted) {
        return isInterrupted.getAsBoolean() ? 0 : Math.min(deadlines.restNanos(sync), POLL_NANOS);
    }

    public boolean isAnyWaiting() {
        return !waiting.isEmpty();
    }

    /** Returns when the syncs that wait now have ended. It does not wait for later ones. */
    public void awaitPresentOnes() {
        try {
            for (CountDownLatch end : List.copyOf(waiting)) {
                end.await();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
