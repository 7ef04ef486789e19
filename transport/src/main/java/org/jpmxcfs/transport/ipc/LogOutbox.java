package org.jpmxcfs.transport.ipc;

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
    private final CountDownLatch closing = new CountDownLatch(1);
    private final ExecutorService writer = DaemonThreads.pool("cluster-log", 1, CAPACITY);

    public LogOutbox(Sequencer sequencer) {
        this.sequencer = sequencer;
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
        try {
            Future<?> written = writer.submit(() -> submitUntilQuorate(message, by));
            // Without quorum the wait would be in vain, and every request would pay for it.
            if (waitMillisMax > 0 && sequencer.isQuorate()) {
                written.get(waitMillisMax, TimeUnit.MILLISECONDS);
            }
        } catch (RejectedExecutionException fullOrClosed) {
            return false;
        } catch (TimeoutException | ExecutionException notNow) {
            // It is written later, or the failure was logged.
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
        return true;
    }

    /** Submits waiting messages for up to 3 seconds, and stops the thread. */
    @Override
    public void close() {
        closing.countDown();
        DaemonThreads.drain(writer, CLOSE_MILLIS);
    }

    private Void submitUntilQuorate(LogMessage message, Author by) throws InterruptedException {
        Outcome outcome = submit(message, by);
        while (outcome.refusal() == Refusal.NO_QUORUM
                && !closing.await(RETRY_MILLIS, TimeUnit.MILLISECONDS)) {
            outcome = submit(message, by);
        }
        if (!outcome.isDone()) {
            LOG.warn(
                    "cluster log message not written ({}): {}: {}",
                    outcome.refusal(),
                    message.tag(),
                    message.text());
        }
        return null;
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
