package org.jpmxcfs.fuse.node;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.author.Processes;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.status.RaftStatus;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.materializer.tree.ChecksumRestart;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeListener;
import org.jpmxcfs.transport.Sequencer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Submits a {@link ChecksumRestart} whenever the checksum of this node's tree is unknown. */
final class ChecksumKeeper implements TreeListener, AutoCloseable {
    /** Between two restarts, because each makes all Raft members read their whole tree. */
    static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /**
     * Mostly all members lose their checksums at the same entry, and the leader's line suffices.
     */
    static final long FOLLOWER_DELAY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final Logger LOG = LoggerFactory.getLogger(ChecksumKeeper.class);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String nodeName;
    private final Supplier<Tree> tree;
    private final Sequencer sequencer;
    private final Supplier<OrderStatus> status;
    private final LongSupplier nanoClock;
    private final BackgroundTask task =
            new BackgroundTask(
                    "checksum",
                    RETRY_NANOS,
                    this::restartIfDue,
                    (reason, _) -> LOG.warn("{}; retrying", reason));
    private volatile long lostNanos; // when the checksum last became unknown, or the node started
    private long submittedNanos; // of the last restart; only for the thread of the task

    ChecksumKeeper(
            String nodeName,
            Supplier<Tree> tree,
            Sequencer sequencer,
            Supplier<OrderStatus> status,
            LongSupplier nanoClock) {
        this.nodeName = nodeName;
        this.tree = tree;
        this.sequencer = sequencer;
        this.status = status;
        this.nanoClock = nanoClock;
        this.lostNanos = nanoClock.getAsLong();
        this.submittedNanos = lostNanos - PAUSE_NANOS;
    }

    void start() {
        tree.get().listeners().add(this);
        task.start();
    }

    @Override
    public void checksumLost() {
        lostNanos = nanoClock.getAsLong();
        task.wake();
    }

    /** A snapshot brings the checksum of its sender, which may be unknown. */
    @Override
    public void replaced() {
        checksumLost();
    }

    /** Returns after how many nanoseconds it has to run again. */
    long restartIfDue() throws IOException {
        if (tree.get().checksum() != Tree.UNKNOWN_CHECKSUM) {
            return BackgroundTask.UNTIL_WOKEN;
        }
        long now = nanoClock.getAsLong();
        long waitNanos = submittedNanos + PAUSE_NANOS - now;
        if (status.get().cluster() instanceof RaftStatus raft && !raft.role().equals("leader")) {
            waitNanos = Math.max(waitNanos, lostNanos + FOLLOWER_DELAY_NANOS - now);
        }
        if (waitNanos > 0) {
            return Math.min(waitNanos, PAUSE_NANOS); // it may become the leader
        }
        if (sequencer.isQuorate()
                && !sequencer.isBehind() // a restart may be among the entries that it lacks
                && !tree.get().isSealed()) {
            submittedNanos = now;
            submit();
        }
        return PAUSE_NANOS;
    }

    private void submit() throws IOException {
        int pid = (int) ProcessHandle.current().pid();
        Outcome outcome =
                sequencer.submit(ChecksumRestart.message(pid, nodeName), Processes.self());
        if (!outcome.isDone()) {
            throw new IOException(
                    "cannot reset the checksum with which the nodes compare their trees: "
                            + outcome.refusal());
        }
    }

    @Override
    public void close() {
        tree.get().listeners().remove(this);
        task.close();
    }
}
