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
 * Whether this node has quorum, and whether it is behind, by the newest leases of its replica. A
 * thread of its own notices their end, because the loop thread may hang on the disk. Safe to use
 * from any thread.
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
    private volatile QuorumLease readLease = QuorumLease.UNLIMITED;

    // Guarded by this.
    private QuorumLease lease = QuorumLease.NONE;
    private long givenNanos;
    private boolean isCheckScheduled;
    private boolean wasBehind; // at the last update
    private boolean isStopping;

    /**
     * Begins without quorum.
     *
     * @param changed runs after each change of {@link #isQuorate}, and each second while {@link
     *     #isBehind}, on the thread that noticed it
     */
    QuorumWatch(LongSupplier nanoClock, Runnable changed) {
        this.nanoClock = nanoClock;
        this.changed = changed;
        this.losses = new LastDayCounter(nanoClock);
    }

    boolean isQuorate() {
        return isQuorate;
    }

    boolean isBehind() {
        return isBehindAt(nanoClock.getAsLong());
    }

    private boolean isBehindAt(long nanos) {
        return isQuorate && !readLease.holdsAt(nanos);
    }

    /** Waits until this node has caught up with now, or has no quorum; a lease's time at most. */
    synchronized void awaitCurrent() throws InterruptedException {
        long startNanos = nanoClock.getAsLong();
        long leftNanos = RaftSettings.LEASE_NANOS;
        while (isBehindAt(startNanos) && !isStopping && leftNanos > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
            leftNanos = startNanos + RaftSettings.LEASE_NANOS - nanoClock.getAsLong();
        }
    }

    /** Lets no reader wait any more. */
    synchronized void prepareStop() {
        isStopping = true;
        notifyAll();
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

    /** Takes the leases of the replica, after each of its steps. */
    void follow(QuorumLease next, QuorumLease nextForReads, long nowNanos) {
        boolean isChanged;
        synchronized (this) {
            lease = next;
            readLease = nextForReads;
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
            isChanged = update(nanoClock.getAsLong()) || wasBehind;
        }
        if (isChanged) {
            changed.run();
        }
    }

    /** Returns whether there is news for the listener. A renewal does not wake the timer. */
    private boolean update(long nowNanos) {
        boolean was = isQuorate;
        isQuorate = lease.holdsAt(nowNanos);
        if (isQuorate && !isCheckScheduled && lease instanceof QuorumLease.Until limited) {
            long readNanos =
                    readLease instanceof QuorumLease.Until reads && reads.holdsAt(nowNanos)
                            ? reads.endNanos() - nowNanos
                            : RaftSettings.BEHIND_NANOS_MAX;
            scheduleCheck(Math.min(limited.endNanos() - nowNanos, readNanos));
        }
        if (was && !isQuorate) {
            losses.add();
        }
        boolean fallsBehind = !wasBehind && isBehindAt(nowNanos);
        wasBehind = isBehindAt(nowNanos);
        notifyAll();
        return isQuorate != was || fallsBehind;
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
        prepareStop();
        timer.shutdownNow();
    }
}
