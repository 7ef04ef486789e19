package org.jpmxcfs.transport.raft.node;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.transport.raft.core.QuorumLease;
import org.jpmxcfs.transport.raft.core.RaftSettings;

/**
 * Whether this node has quorum, by the newest lease of its replica. A thread of its own ends the
 * quorum with the lease, because the loop thread may hang on the disk. Safe to use from any thread.
 */
final class QuorumWatch implements AutoCloseable {
    /** A loop that runs takes several steps in this time, and each replaces or renews the lease. */
    private static final long STALL_NANOS = RaftSettings.ELECTION_NANOS_MAX;

    private final LongSupplier nanoClock;
    private final Runnable changed;
    private final ScheduledExecutorService timer =
            new ScheduledThreadPoolExecutor(1, DaemonThreads.factory("cluster-quorum"));
    private final LastDayCounter losses;
    private volatile boolean isQuorate;

    // Guarded by this.
    private QuorumLease lease = QuorumLease.NONE;
    private long givenNanos;
    private boolean isCheckScheduled;

    /**
     * Begins without quorum.
     *
     * @param changed runs after each change of {@link #isQuorate}, on the thread that made it
     */
    QuorumWatch(LongSupplier nanoClock, Runnable changed) {
        this.nanoClock = nanoClock;
        this.changed = changed;
        this.losses = new LastDayCounter(nanoClock);
    }

    boolean isQuorate() {
        return isQuorate;
    }

    int lossesLastDay() {
        return losses.count();
    }

    /** Whether the lease has run out because the loop thread takes no steps. */
    synchronized boolean isStalled() {
        return !isQuorate
                && lease instanceof QuorumLease.Until
                && nanoClock.getAsLong() - givenNanos > STALL_NANOS;
    }

    /** Takes the lease of the replica, after each of its steps. */
    void follow(QuorumLease next, long nowNanos) {
        boolean isChanged;
        synchronized (this) {
            lease = next;
            givenNanos = nowNanos;
            isChanged = update(nowNanos);
        }
        if (isChanged) {
            changed.run();
        }
    }

    private void check() {
        boolean isChanged;
        synchronized (this) {
            isCheckScheduled = false;
            isChanged = update(nanoClock.getAsLong());
        }
        if (isChanged) {
            changed.run();
        }
    }

    /** Returns whether the quorum has changed. A renewal does not wake the timer. */
    private boolean update(long nowNanos) {
        boolean was = isQuorate;
        isQuorate = lease.holdsAt(nowNanos);
        if (isQuorate && !isCheckScheduled && lease instanceof QuorumLease.Until limited) {
            scheduleCheck(limited.endNanos() - nowNanos);
        }
        if (was && !isQuorate) {
            losses.add();
        }
        return isQuorate != was;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a check has no result
    private void scheduleCheck(long delayNanos) {
        try {
            timer.schedule(this::check, delayNanos, TimeUnit.NANOSECONDS);
            isCheckScheduled = true;
        } catch (RejectedExecutionException closed) {
            isQuorate = false; // nothing would end it
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
