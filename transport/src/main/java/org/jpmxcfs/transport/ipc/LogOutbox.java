package org.jpmxcfs.transport.ipc;

import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.transport.Sequencer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cluster log messages on their way to the sequencer. A client that logs must not wait for the
 * cluster, so a separate thread submits them in order. Without quorum up to 1024 messages are kept
 * until there is one. Safe to use from any thread.
 */
public final class LogOutbox implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogOutbox.class);
    private static final int CAPACITY = 1024;
    private static final long RETRY_MILLIS = 500;
    private static final long CLOSE_MILLIS = 3_000;

    private final Sequencer sequencer;
    private final LogLosses losses;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final ExecutorService writer = DaemonThreads.pool("cluster-log", 1, CAPACITY);
    private long lastNumber; // of the messages that were queued; guarded by this

    /** An outbox that writes a gap in the place of lost messages. */
    public LogOutbox(Sequencer sequencer, LogLosses losses) {
        this.sequencer = sequencer;
        this.losses = losses;
    }

    /** Writes the gap for what the last process has lost, without waiting for a next message. */
    public void start() {
        try {
            writer.execute(this::writeDueGap);
        } catch (RejectedExecutionException fullOrClosed) {
            // The gap precedes the first of the messages.
        }
    }

    /**
     * Queues a message and waits briefly until it is visible, so that a client that reads the log
     * next usually finds it there.
     *
     * @param by author of the message
     * @param waitMillisMax longest wait; 0 for none
     * @return false if the outbox is full or closed; the message is then dropped
     */
    public boolean offer(LogMessage message, Author by, long waitMillisMax) {
        long number;
        Future<?> written;
        synchronized (this) {
            number = lastNumber + 1;
            try {
                written = writer.submit(() -> write(number, message, by));
            } catch (RejectedExecutionException fullOrClosed) {
                losses.dropped(number - 1, message);
                return false;
            }
            lastNumber = number;
        }
        try {
            // Without quorum the wait would be in vain, and every request would pay for it.
            if (waitMillisMax > 0 && sequencer.isQuorate()) {
                written.get(waitMillisMax, TimeUnit.MILLISECONDS);
            }
        } catch (TimeoutException | ExecutionException notNow) {
            // It is written later, or the failure was logged.
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
        losses.answered(number, message);
        return true;
    }

    /** Submits waiting messages for up to 3 seconds, and stops the thread. */
    @Override
    public void close() {
        closing.countDown();
        DaemonThreads.drain(writer, CLOSE_MILLIS);
        losses.close();
    }

    private void write(long number, LogMessage message, Author by) {
        writeDueGap();
        boolean isWritten = submitUntilQuorate(message, by);
        synchronized (this) { // a drop behind this message is noted first
            losses.ended(number, message, isWritten);
        }
        writeDueGap();
    }

    private void writeDueGap() {
        Optional<LogMessage> gap = losses.dueGap();
        // After the close, the next process writes it.
        if (gap.isPresent()
                && closing.getCount() > 0
                && submitUntilQuorate(gap.get(), Author.UNKNOWN)) {
            losses.gapWritten();
        }
    }

    private boolean submitUntilQuorate(LogMessage message, Author by) {
        Outcome outcome = submit(message, by);
        while (outcome.refusal() == Refusal.NO_QUORUM && awaitRetry()) {
            outcome = submit(message, by);
        }
        if (!outcome.isDone()) {
            LOG.warn(
                    "cluster log message not written ({}): {}: {}",
                    outcome.refusal(),
                    message.tag(),
                    message.text());
        }
        return outcome.isDone();
    }

    /** Returns false if the outbox closes first. */
    private boolean awaitRetry() {
        try {
            return !closing.await(RETRY_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private Outcome submit(LogMessage message, Author by) {
        try {
            return sequencer.submit(message, by);
        } catch (RuntimeException broken) {
            LOG.error("cluster log: submitting a message failed", broken);
            return Outcome.refused(Refusal.IO_ERROR);
        }
    }
}
