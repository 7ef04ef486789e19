package org.jpmxcfs.fuse.cluster.observer;

/**
 * When a transaction of pmxcfs appeared, by {@link System#nanoTime}.
 *
 * @param afterNanos it was not there yet
 * @param readNanos it was read
 */
record Arrival(long afterNanos, long readNanos) {
    boolean isOlderThan(long nanos) {
        return System.nanoTime() - readNanos > nanos;
    }
}
