package org.jpmxcfs.log.util;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.log.DurableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether a disk currently syncs quickly, without waiting for a slow sync to finish. Work
 * that needs syncs and can be postponed asks this probe first.
 *
 * <p>Each trial sync runs on a new thread, and at most one runs at a time. While a slow one is
 * still running, the disk counts as slow and no further trial begins. Any thread may call it.
 */
public final class DiskProbe {
    private static final Logger LOG = LoggerFactory.getLogger(DiskProbe.class);

    private final Runnable sync;
    private final long quickNanosMax;
    private final long validNanos;

    /** Reaches zero when the newest trial sync has ended. */
    private CountDownLatch ended = new CountDownLatch(0);

    private long validUntilNanos = System.nanoTime();
    private boolean isQuick;
    private boolean isStopped;

    /**
     * A probe that has not run yet.
     *
     * @param sync runs on a thread of its own
     * @param valid how long a result is reused
     */
    public DiskProbe(Runnable sync, Duration quickMax, Duration valid) {
        this.sync = sync;
        this.quickNanosMax = quickMax.toNanos();
        this.validNanos = valid.toNanos();
    }

    /**
     * Creates, syncs and deletes a file. A failure is ignored, because the work that asked for the
     * probe will meet and report it.
     */
    public static void syncNewFile(Path file) {
        try {
            try {
                DurableFiles.create(file, new byte[1], FileTree.OWNER_FILE);
            } finally {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            LOG.debug("cannot probe the disk with {}", file, e);
        }
    }

    /**
     * Whether the newest trial sync was quick. If that result has expired, this starts another
     * trial and waits for it, but no longer than a quick sync may take.
     */
    public synchronized boolean isQuick() {
        if (isStopped) {
            return false;
        }
        if (ended.getCount() == 0 && System.nanoTime() - validUntilNanos >= 0) {
            isQuick = probe();
            validUntilNanos = System.nanoTime() + validNanos;
        }
        return isQuick;
    }

    /** Lets the disk count as slow from now on, and waits until a running trial has ended. */
    public void stop() {
        CountDownLatch last;
        synchronized (this) {
            isStopped = true;
            last = ended;
        }
        try {
            last.await(); // without the monitor, so that no caller of isQuick waits for the disk
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean probe() {
        CountDownLatch latch = new CountDownLatch(1);
        ended = latch;
        Runnable task =
                () -> {
                    try {
                        sync.run();
                    } finally {
                        latch.countDown();
                    }
                };
        DaemonThreads.create("disk-probe", task).start();
        try {
            return latch.await(quickNanosMax, TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
