package org.jpmxcfs.fuse.cli.hosted;

import java.util.concurrent.TimeUnit;

/**
 * How much commands may allocate in the daemon over time. Each collection stops the mount for a
 * moment, so a loop of large commands must get only a small share. One thread.
 */
final class Allowance {
    private final long bytesMax;
    private final long bytesASecond;
    private long bytes; // negative after a command that took more than was left
    private long countedNanos;

    /** Begins full, and fills again at a steady rate. */
    Allowance(long bytesMax, long bytesASecond, long nowNanos) {
        this.bytesMax = bytesMax;
        this.bytesASecond = bytesASecond;
        bytes = bytesMax;
        countedNanos = nowNanos;
    }

    long available(long nowNanos) {
        double seconds = (double) (nowNanos - countedNanos) / TimeUnit.SECONDS.toNanos(1);
        bytes = (long) Math.min((double) bytesMax, bytes + seconds * bytesASecond);
        countedNanos = nowNanos;
        return bytes;
    }

    void spend(long allocatedBytes) {
        bytes -= allocatedBytes;
    }
}
