package org.jpmxcfs.log.util;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates named threads that do not keep the process alive. */
public final class DaemonThreads {
    private static final long DEFAULT_STACK = 0;
    private static final long STOP_SECONDS_MAX = 10;
    private static final long IDLE_SECONDS_MAX = 10;

    private DaemonThreads() {}

    public static Thread create(String name, Runnable task) {
        return create(name, DEFAULT_STACK, task);
    }

    /** A thread with a stack of this size that has not been started yet. */
    public static Thread create(String name, long stackBytes, Runnable task) {
        Thread thread = new Sized(task, name, stackBytes);
        thread.setDaemon(true);
        return thread;
    }

    /** Whether the calling thread was created here with a stack of at least this size. */
    public static boolean hasStack(long bytes) {
        return Thread.currentThread() instanceof Sized sized && sized.stackBytes >= bytes;
    }

    private static final class Sized extends Thread {
        private final long stackBytes;

        Sized(Runnable task, String name, long stackBytes) {
            super(null, task, name, stackBytes);
            this.stackBytes = stackBytes;
        }
    }

    /** Threads that end when they are idle. If more tasks wait, they are refused. */
    public static ExecutorService pool(String name, int threads, int waitingMax) {
        ThreadPoolExecutor pool =
                new ThreadPoolExecutor(
                        threads,
                        threads,
                        IDLE_SECONDS_MAX,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(waitingMax),
                        factory(name));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /**
     * Ends an executor. Its tasks get ten seconds first, since an interrupt would close the file
     * that a thread is writing to, such as the journal.
     */
    public static void stop(ExecutorService executor) {
        drain(executor, TimeUnit.SECONDS.toMillis(STOP_SECONDS_MAX));
        executor.shutdownNow();
    }

    /** Refuses further tasks and waits for the others; returns whether all have ended. */
    public static boolean drain(ExecutorService executor, long millisMax) {
        executor.shutdown();
        try {
            return executor.awaitTermination(millisMax, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Waits for a thread; returns whether it has ended. */
    public static boolean join(Thread thread, long millisMax) {
        try {
            thread.join(millisMax);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return !thread.isAlive();
    }

    public static ThreadFactory factory(String name) {
        return task -> create(name, task);
    }
}
