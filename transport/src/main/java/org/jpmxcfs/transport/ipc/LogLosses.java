package org.jpmxcfs.transport.ipc;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.log.util.BackgroundSync;
import org.jpmxcfs.log.util.DaemonThreads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks whether a {@link LogOutbox} has lost cluster log lines, so that the outbox can write a
 * <em>gap</em> line in their place. Lines are lost if the outbox is full, if writing them fails, or
 * if the process ends while they wait.
 *
 * <p>To detect the last case, an empty marker file exists in two situations: while an acknowledged
 * line is still queued, and between a loss and the writing of its gap line. A process that finds
 * the file at its start writes a gap line.
 *
 * <p>Any thread may call this class; its counters are guarded by its monitor. A separate thread
 * creates and deletes the file, because no client may wait for the disk. The file therefore follows
 * the state with a short delay.
 */
public final class LogLosses implements BackgroundSync {
    private static final Logger LOG = LoggerFactory.getLogger(LogLosses.class);
    private static final long CLOSE_MILLIS = 1_000;

    private final Path file;
    private final LogMessage gap;
    private final Predicate<LogMessage> needsGap;
    private final ExecutorService keeper = DaemonThreads.pool("cluster-log-note", 1, 1);

    /**
     * The highest number of a message whose client has been answered. While it exceeds {@link
     * #endedNumber}, the end of the process would lose a line that its client believes to be
     * logged.
     */
    private long waitingNumber;

    /** The number of the last message that was written or lost. */
    private long endedNumber;

    /**
     * The number of the last message that was queued before the newest drop, or 0. A gap line is
     * due once that message has left the outbox.
     */
    private long droppedAfter;

    private boolean isGapDue;
    private volatile boolean isFileWanted;
    private final Lock storing = new ReentrantLock(); // held while the file is changed
    private boolean isSyncWanted = true; // guarded by storing

    /**
     * Begins with a loss if the last process has left the file.
     *
     * @param gap the line that stands for lost ones
     * @param needsGap whether the loss of a message counts
     */
    public LogLosses(Path file, LogMessage gap, Predicate<LogMessage> needsGap) {
        this.file = file;
        this.gap = gap;
        this.needsGap = needsGap;
        isGapDue = Files.exists(file);
        isFileWanted = isGapDue;
    }

    /** The client of a message no longer waits for it. The outbox numbers its messages from 1. */
    synchronized void answered(long number, LogMessage message) {
        if (needsGap.test(message)) {
            waitingNumber = Math.max(waitingNumber, number);
            updateFile();
        }
    }

    /**
     * A message was dropped because the outbox was full or closed. {@code lastNumber} is the last
     * message that was queued before it.
     */
    synchronized void dropped(long lastNumber, LogMessage message) {
        if (needsGap.test(message)) {
            droppedAfter = lastNumber;
            answered(lastNumber, message);
        }
    }

    /** A message has left the outbox. They do so in the order of their numbers. */
    synchronized void ended(long number, LogMessage message, boolean isWritten) {
        endedNumber = number;
        isGapDue |= number == droppedAfter || (!isWritten && needsGap.test(message));
        updateFile();
    }

    /** The line to write before the next message, if any. */
    synchronized Optional<LogMessage> dueGap() {
        return isGapDue ? Optional.of(gap) : Optional.empty();
    }

    synchronized void gapWritten() {
        isGapDue = false;
        updateFile();
    }

    private void updateFile() {
        boolean isWanted = isGapDue || waitingNumber > endedNumber;
        if (isWanted != isFileWanted) {
            isFileWanted = isWanted;
            try {
                keeper.execute(this::store);
            } catch (RejectedExecutionException pendingOrClosed) {
                // A pending run stores the newest state.
            }
        }
    }

    private void store() {
        storing.lock();
        try {
            if (!isFileWanted) {
                Files.deleteIfExists(file);
            } else if (isSyncWanted) {
                DurableFiles.replace(file, new byte[0]);
            } else {
                Files.write(file, new byte[0]);
            }
        } catch (IOException e) {
            LOG.warn(
                    "{} cannot be updated, so a restart may misjudge a gap in the cluster log",
                    file,
                    e);
        } finally {
            storing.unlock();
        }
    }

    /** The file is still created afterwards, which suffices for a restart within one boot. */
    @Override
    public void stopSyncing() {
        storing.lock();
        try {
            isSyncWanted = false;
        } finally {
            storing.unlock();
        }
    }

    void close() {
        DaemonThreads.drain(keeper, CLOSE_MILLIS);
    }
}
