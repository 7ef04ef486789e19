package org.jpmxcfs.fuse.cluster.ordering.raft;

import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.log.util.DaemonThreads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the tasks of a member that take longer than its loop may wait, one after the other. Tasks
 * are dropped once the member stops.
 */
final class WatchThread implements Executor, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WatchThread.class);
    private static final long STOP_MILLIS_MAX = 5_000;

    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory("cluster-watch"));

    @Override
    public void execute(Runnable task) {
        executeLater(task, 0);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the task logs its own failure
    void executeLater(Runnable task, long millis) {
        try {
            thread.schedule(() -> runLogged(task), millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException stopping) {
            LOG.debug("this node is stopping", stopping);
        }
    }

    private static void runLogged(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            Thread current = Thread.currentThread();
            current.getUncaughtExceptionHandler().uncaughtException(current, e);
        }
    }

    /** Interrupts the running task, and waits some seconds for its end. */
    @Override
    public void close() {
        thread.shutdownNow();
        DaemonThreads.drain(thread, STOP_MILLIS_MAX);
    }
}
