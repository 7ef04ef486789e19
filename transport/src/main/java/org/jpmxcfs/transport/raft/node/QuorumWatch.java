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
 * Tells other threads whether this node has quorum, and whether it is <em>behind</em>: it has
 * quorum, but its state may be so old that reads must wait.
 *
 * <p>The loop thread passes in the replica's two leases after each step. That thread may hang, for
 * example on the disk, so a timer thread checks the leases as well. While the node has quorum by a
 * limited lease, a check is always scheduled, so quorum ends even if the loop never takes another
 * step.
 *
 * <p>Any thread may call this class. The listener runs outside its monitor, on the loop thread or
 * on the timer thread.
 */
final class QuorumWatch implements AutoCloseable {
    /**
     * The loop counts as stalled if it has passed in no lease for this long. A running loop takes
     * several steps in this time.
     */
    private static final long STALL_NANOS = RaftSettings.ELECTION_NANOS_MAX;

    private final LongSupplier nanoClock;
    private final Runnable changed;
    private final ScheduledExecutorService timer =
            new ScheduledThreadPoolExecutor(1, DaemonThreads.factory("cluster-quorum"));
    private final LastDayCounter losses;
    private volatile boolean isQuorate;

    /** While this lease holds, reads need not wait. */
    private volatile QuorumLease readLease = QuorumLease.UNLIMITED;

    // Guarded by this.
    private QuorumLease lease = QuorumLease.NONE;

    /** When the loop thread last passed in the leases. */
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

    /**
     * Waits until the state is current enough for a read that begins now, or the node has no
     * quorum. It waits no longer than the length of a lease.
     */
    synchronized void awaitCurrent() throws InterruptedException {
        long startNanos = nanoClock.getAsLong();
        long leftNanos = RaftSettings.LEASE_NANOS;
        while (isBehindAt(startNanos) && !isStopping && leftNanos > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
            leftNanos = startNanos + RaftSettings.LEASE_NANOS - nanoClock.getAsLong();
        }
    }

    /** Releases the waiting readers, and keeps later ones from waiting. */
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
