package org.jpmxcfs.fuse.http;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.log.util.BackgroundTask;

/**
 * An HTTP server of a node. If it cannot start, for example because another program uses its port,
 * the start is retried in the background: the mount must not depend on it.
 */
public final class RetriedServer implements AutoCloseable {
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final String RETRIED = " (retried every 10 s)";

    private final String url;
    private final BackgroundTask task;
    private Runnable stop = () -> {}; // written by the thread, which has ended when it is read
    private volatile boolean isServing;

    /** An attempt to start a server. */
    public interface Start {
        /**
         * Starts the server, and returns what stops it.
         *
         * @throws IOException if it cannot start; the message is one line with a remedy
         */
        Runnable start() throws IOException;
    }

    /**
     * A server that is not started yet.
     *
     * @param name of the thread that retries the start
     * @param url where clients find it
     * @param warnings receives the reason of a failure
     */
    public RetriedServer(String name, String url, Start server, Consumer<String> warnings) {
        this.url = url;
        this.task =
                new BackgroundTask(
                        name,
                        RETRY_NANOS,
                        () -> {
                            stop = server.start();
                            isServing = true;
                            return BackgroundTask.END;
                        },
                        (reason, cause) -> warnings.accept(reason + RETRIED));
    }

    /** Starts it. If that fails, the start is retried every 10 s. */
    public void start() {
        if (task.attempt() != BackgroundTask.END) {
            task.startAfter(RETRY_NANOS);
        }
    }

    /** Whether clients are served. */
    public boolean isServing() {
        return isServing;
    }

    public NodeStatus.Server status() {
        String reason = task.trouble();
        String trouble = reason.isEmpty() ? url + ": not started yet" : reason + RETRIED;
        return new NodeStatus.Server(url, isServing ? "" : trouble);
    }

    /** Stops the server, or the attempts to start it. */
    @Override
    public void close() {
        task.close();
        stop.run();
    }
}
