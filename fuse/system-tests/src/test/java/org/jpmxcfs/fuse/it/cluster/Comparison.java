package org.jpmxcfs.fuse.it.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * How long the same calls took on two mounts.
 *
 * @param own on a mount of this program
 * @param other on the other one
 */
public record Comparison(Latencies own, Latencies other) {
    // Corosync rests 200 ms after the last change.
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** One thing that is done in a directory. */
    public interface Work {
        /** Does it once more. */
        void run(Path directory, int number) throws IOException;
    }

    /**
     * Measures call by call in turns, so that whatever else the machine does slows both down.
     *
     * @param other is seen through a process; so is the own one, that paths cost the same
     */
    public static Comparison of(int times, Path own, Path other, Work work) throws IOException {
        return inTurns(1, 0, times, own, other, work);
    }

    /**
     * The same in one turn each, after a pause: where both belong to clusters of their own, what
     * one does behind its calls, such as Corosync that passes its token on, must not slow the
     * other.
     */
    public static Comparison inLongTurns(int times, Path own, Path other, Work work)
            throws IOException {
        return inTurns(times, QUIET_NANOS, times, own, other, work);
    }

    private static Comparison inTurns(
            int turn, long restNanos, int times, Path own, Path other, Work work)
            throws IOException {
        Path seen = Path.of("/proc/self/root" + own);
        long[] ours = new long[times];
        long[] theirs = new long[times];
        for (int i = 0; i < times; i += turn) {
            int end = Math.min(times, i + turn);
            LockSupport.parkNanos(restNanos);
            measure(ours, i, end, work, seen);
            LockSupport.parkNanos(restNanos);
            measure(theirs, i, end, work, other);
        }
        return new Comparison(Latencies.of(ours), Latencies.of(theirs));
    }

    private static void measure(long[] nanos, int from, int to, Work work, Path directory)
            throws IOException {
        for (int i = from; i < to; i++) {
            long begin = System.nanoTime();
            work.run(directory, i);
            nanos[i] = System.nanoTime() - begin;
        }
    }
}
