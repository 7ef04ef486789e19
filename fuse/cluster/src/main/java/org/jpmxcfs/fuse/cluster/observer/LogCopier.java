package org.jpmxcfs.fuse.cluster.observer;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jpmxcfs.fuse.cluster.ordering.LogRecorder;
import org.jpmxcfs.fuse.cluster.ordering.UnsharedLines;
import org.jpmxcfs.fuse.machine.PmxcfsCalls;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.materializer.views.LogLine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the cluster log of pmxcfs for a {@link LogRecorder}. It has its own thread, so that neither
 * a backlog of changes nor a slow answer of pmxcfs delays the other.
 *
 * <p>The newest lines come from the mount, which costs little. The whole ring is read by IPC if
 * they do not continue the recorded ones, and now and then, because a merge inserts older lines.
 */
final class LogCopier implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogCopier.class);
    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A script can overrun the ring within a second. */
    private static final long BURST_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long RING_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** A restarted pmxcfs gets the recorded lines back once Corosync runs, and then has no gap. */
    private static final long MERGE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    /** After a longer pause between two polls, the end of a ring may have been missed. */
    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private final PeerLog log;
    private final Ring ring;
    private final LogRecorder recorder;
    private final UnsharedLines unshared;
    private final LongSupplier nanoClock;
    private final BackgroundTask task =
            new BackgroundTask(
                    "log-copy",
                    POLL_NANOS,
                    this::copy,
                    (reason, _) ->
                            LOG.warn("the cluster log is not recorded, trying again: {}", reason));
    private long ringReadNanos;
    private long beforeRestartNanos; // of the last poll that found no bare restart
    private long polledNanos;
    private boolean isWatching; // all lines were recorded, and no poll was missed since
    private boolean isResuming; // nothing is recorded yet after a planned stop
    private String ringTrouble = ""; // as last logged

    /** Dumps all lines that pmxcfs holds, in the form of {@code .clusterlog}. */
    @FunctionalInterface
    interface Ring {
        byte[] dump() throws IOException;
    }

    LogCopier(
            PeerLog log,
            Ring ring,
            LogRecorder recorder,
            UnsharedLines unshared,
            LongSupplier nanoClock) {
        this.log = log;
        this.ring = ring;
        this.recorder = recorder;
        this.unshared = unshared;
        this.nanoClock = nanoClock;
        this.ringReadNanos = nanoClock.getAsLong();
        this.beforeRestartNanos = ringReadNanos;
    }

    /**
     * The last observer has read the former ring until pmxcfs was stopped. Call it before the
     * start.
     */
    void resumeAfterPlannedStop() {
        isResuming = true;
    }

    void start() {
        task.start();
    }

    /** Records the new lines, and returns the nanoseconds until the next poll. */
    long copy() throws IOException {
        List<LogLine> newest = log.read();
        isWatching &= nanoClock.getAsLong() - polledNanos < PAUSE_NANOS_MAX;
        polledNanos = nanoClock.getAsLong();
        if (isWatching || !recorder.isBareRestart(newest)) {
            beforeRestartNanos = nanoClock.getAsLong();
        } else if (nanoClock.getAsLong() - beforeRestartNanos < MERGE_NANOS_MAX) {
            return POLL_NANOS;
        }
        boolean isDue = nanoClock.getAsLong() - ringReadNanos >= RING_NANOS;
        boolean isPartial = newest.size() >= PeerLog.SHOWN_MAX;
        boolean isBurst = isPartial && !recorder.isContinuedBy(newest);
        List<LogLine> lines = isBurst || (isPartial && isDue) ? readRing(newest) : newest;
        boolean isRecorded = recorder.record(lines, isWatching || isResuming);
        isWatching = isRecorded && (isWatching || !lines.isEmpty());
        isResuming &= lines.isEmpty();
        unshared.check(lines);
        return isBurst && isRecorded ? BURST_POLL_NANOS : POLL_NANOS;
    }

    /** Without IPC the newest lines must do, and the recorder marks what is missing. */
    private List<LogLine> readRing(List<LogLine> newest) throws PmxcfsCalls.NoAnswerException {
        ringReadNanos = nanoClock.getAsLong();
        try {
            List<LogLine> all = PeerLog.parse(ring.dump());
            ringTrouble = "";
            return all.size() < newest.size() ? newest : all; // pmxcfs has just restarted
        } catch (PmxcfsCalls.NoAnswerException hung) {
            throw hung; // it keeps its lines, and the next poll reads them
        } catch (IOException e) {
            String reason = FailureText.of(e);
            if (!reason.equals(ringTrouble)) {
                ringTrouble = reason;
                LOG.warn("only the newest lines of the cluster log can be read: {}", reason);
            }
            return newest;
        }
    }

    @Override
    public void close() {
        task.close();
    }
}
