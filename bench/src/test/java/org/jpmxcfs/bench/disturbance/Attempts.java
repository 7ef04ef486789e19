package org.jpmxcfs.bench.disturbance;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Runs the calls of clients and counts those that fail. A client that waits makes no further calls,
 * while one that is refused tries again. So a wait that exceeds its limit counts as all the calls
 * that were due in it. A shorter wait is recorded apart, and fails nothing.
 */
final class Attempts {
    /** Proxmox gives up a lock after this time. */
    static final long LOCK_MILLIS_MAX = 10_000;

    /**
     * Proxmox gives up no move. One waits 12.5 s for a lost target, and again after an election.
     */
    static final long MOVE_MILLIS_MAX = 25_000;

    /** A shorter call is merely slow. */
    private static final long WAIT_MILLIS_MIN = 5_000;

    interface Activity {
        void run() throws IOException;
    }

    private final Observations seen;
    private final CountDownLatch stopped = new CountDownLatch(1);

    Attempts(Observations seen) {
        this.seen = seen;
    }

    /** The number of failed calls that one attempt stands for. */
    static int countFailures(
            boolean isRefused, long tookMillis, long periodMillis, long limitMillis) {
        return isRefused || tookMillis >= limitMillis ? 1 + (int) (tookMillis / periodMillis) : 0;
    }

    /**
     * Runs an activity if its node is up. It is no failure if the end or the pause of the node's
     * own daemon interrupts it.
     *
     * @param periodMillis how often the client tries it
     * @return whether it succeeded, however late
     */
    boolean run(DisturbedNode node, String name, long periodMillis, Activity activity) {
        return run(node, name, periodMillis, LOCK_MILLIS_MAX, activity);
    }

    /** The same for a move, or for a call in the directories that a waiting move locks. */
    boolean runOnGuests(DisturbedNode node, String name, long periodMillis, Activity activity) {
        return run(node, name, periodMillis, MOVE_MILLIS_MAX, activity);
    }

    private boolean run(
            DisturbedNode node,
            String name,
            long periodMillis,
            long limitMillis,
            Activity activity) {
        int interruptions = node.interruptions();
        if (!node.isUp()) {
            return false;
        }
        long startNanos = System.nanoTime();
        Optional<String> refusal = refusalOf(activity);
        long tookMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        int failures = countFailures(refusal.isPresent(), tookMillis, periodMillis, limitMillis);
        if (node.interruptions() != interruptions) {
            return refusal.isEmpty();
        }
        node.calls().noteCall(name, tookMillis);
        refusal.ifPresent(reason -> node.calls().noteRefusal(name, reason));
        if (failures > 0) {
            String late = "waited " + limitMillis / 1_000 + " s or more";
            seen.failed(node, name + ": " + refusal.orElse(late), failures);
        } else if (tookMillis >= WAIT_MILLIS_MIN) {
            seen.waitedMillis.add(tookMillis);
        }
        return refusal.isEmpty();
    }

    /** A client that runs an activity, with a pause of this length, until {@link #stop}. */
    Callable<Void> every(long millis, DisturbedNode node, String name, Activity activity) {
        return () -> {
            do {
                run(node, name, millis, activity);
            } while (pause(millis));
            return null;
        };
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
