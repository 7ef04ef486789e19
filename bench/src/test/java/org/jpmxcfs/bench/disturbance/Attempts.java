package org.jpmxcfs.bench.disturbance;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Runs the calls of clients and counts those that fail. A client that waits makes no further calls,
 * while one that is refused tries again. So a wait counts as all the calls that were due in it.
 */
final class Attempts {
    /** Proxmox gives up a lock after this time. */
    private static final long WAIT_MILLIS_MAX = 10_000;

    interface Activity {
        void run() throws IOException;
    }

    private final Observations seen;
    private final CountDownLatch stopped = new CountDownLatch(1);

    Attempts(Observations seen) {
        this.seen = seen;
    }

    /** The number of failed calls that one attempt stands for. */
    static int countFailures(boolean isRefused, long tookMillis, long periodMillis) {
        return isRefused || tookMillis >= WAIT_MILLIS_MAX
                ? 1 + (int) (tookMillis / periodMillis)
                : 0;
    }

    /**
     * Runs an activity if its node is up. It is no failure if the end or the pause of the node's
     * own daemon interrupts it.
     *
     * @param periodMillis how often the client tries it
     * @return whether it succeeded, however late
     */
    boolean run(DisturbedNode node, String name, long periodMillis, Activity activity) {
        int interruptions = node.interruptions();
        if (!node.isUp()) {
            return false;
        }
        long startNanos = System.nanoTime();
        Optional<String> refusal = refusalOf(activity);
        long tookMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        int failures = countFailures(refusal.isPresent(), tookMillis, periodMillis);
        if (failures > 0 && node.interruptions() == interruptions) {
            seen.failed(node, name + ": " + refusal.orElse("waited 10 s or more"), failures);
        }
        return refusal.isEmpty();
    }

    /** Waits between two attempts. False if the client must end. */
    boolean pause(long millis) throws InterruptedException {
        return !stopped.await(millis, TimeUnit.MILLISECONDS);
    }

    void stop() {
        stopped.countDown();
    }

    private static Optional<String> refusalOf(Activity activity) {
        try {
            activity.run();
            return Optional.empty();
        } catch (IOException e) {
            String reason =
                    e instanceof FileSystemException named ? named.getReason() : e.getMessage();
            return Optional.of(reason == null ? e.getClass().getSimpleName() : reason);
        }
    }
}
