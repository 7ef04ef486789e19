package org.jpmxcfs.fuse.machine;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.jpmxcfs.fuse.status.PmxcfsState;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.transport.ipc.qb.StatusClient;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes all calls of an observer to pmxcfs, to its mount and to its IPC service. Such a call has no
 * time limit and cannot be interrupted, so it runs in another thread than its caller.
 *
 * <p>pmxcfs is hung while one call is overdue. All callers then get a {@link NoAnswerException},
 * and no further call begins, so few threads are left behind. The hang ends with the overdue calls:
 * when pmxcfs continues, or has ended. Any thread may use this.
 *
 * <p>No signal ends a thread whose FUSE request pmxcfs has already read. Such a thread outlasts the
 * exit of its process, so a stop must release locks and sockets itself.
 */
public final class PmxcfsCalls {
    private static final Logger LOG = LoggerFactory.getLogger(PmxcfsCalls.class);

    /** pmxcfs may well take a second, as for a checkpoint of its database. */
    private static final Duration BRIEF_LIMIT = Duration.ofSeconds(2);

    /** The thread that accepts clients also reloads Corosync. Each IPC request gets as long. */
    private static final Duration CONNECTED_WITHIN = Duration.ofSeconds(5);

    private static final Duration WITHOUT_LIMIT = ChronoUnit.FOREVER.getDuration();
    private static final Duration FRESH_WITHIN = Duration.ofMillis(500);
    private static final Duration CHECK_EVERY = Duration.ofMillis(100);

    /** A link that is always there. Its mode shows the quorum, which that of the root does not. */
    private static final String OWN_NODE = "local";

    private static final Executor THREADS =
            Executors.newCachedThreadPool(DaemonThreads.factory("pmxcfs-call"));

    private final Path mountPoint;
    private final Duration briefLimit;
    private final Set<Started<?>> pending = ConcurrentHashMap.newKeySet();
    private Started<PmxcfsState> probe; // the newest; null before the first; guarded by this
    private volatile PmxcfsState known = PmxcfsState.WRITABLE; // by the last probe that has ended
    private volatile boolean isStopping;

    /** The call was not made, or its caller has stopped waiting. It may still take effect. */
    public static final class NoAnswerException extends IOException {
        private static final long serialVersionUID = 1L;

        private NoAnswerException() {
            super("pmxcfs does not answer");
        }
    }

    private record Started<T>(CompletableFuture<T> answer, long nanos, Duration limit) {
        Duration age() {
            return Duration.ofNanos(System.nanoTime() - nanos);
        }
    }

    public PmxcfsCalls(Path mountPoint) {
        this(mountPoint, BRIEF_LIMIT);
    }

    /** The same with another time after which a brief call is overdue. */
    public PmxcfsCalls(Path mountPoint, Duration briefLimit) {
        this.mountPoint = mountPoint;
        this.briefLimit = briefLimit;
    }

    public Path mountPoint() {
        return mountPoint;
    }

    /** Makes a call that pmxcfs answers from its memory, such as the read of a computed file. */
    public <T> T brief(DaemonWait.Call<T> call) throws IOException {
        return make(call, briefLimit);
    }

    /** Connects to the IPC service, whose requests have a time limit of their own. */
    public StatusClient.Connection connect(StatusClient client) throws IOException {
        return make(client::connect, CONNECTED_WITHIN);
    }

    /** Makes a call that may take long, such as a write. It is awaited unless pmxcfs hangs. */
    public <T> T lengthy(DaemonWait.Call<T> call) throws IOException {
        return make(call, WITHOUT_LIMIT);
    }

    /** From here on each call counts as brief, so that none delays the stop of the observer. */
    public void prepareStop() {
        isStopping = true;
    }

    /**
     * The present state. If pmxcfs is slow, this waits half a second once, and returns the last
     * known state. Call it every second to keep that recent.
     */
    public PmxcfsState state() {
        if (!isHung()) {
            Started<PmxcfsState> newest = probe();
            try {
                DaemonWait.awaitDone(newest.answer, FRESH_WITHIN.minus(newest.age()));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
        return isHung() ? PmxcfsState.HUNG : known;
    }

    private synchronized Started<PmxcfsState> probe() {
        if (probe == null || probe.answer.isDone()) {
            probe = start(this::readState, briefLimit);
        }
        return probe;
    }

    /** Asks the mount in the calling thread, and so may be used only within a call. */
    public PmxcfsState readState() {
        PmxcfsState state = PmxcfsState.NOT_RUNNING;
        try {
            PosixFileAttributes link =
                    Files.readAttributes(
                            mountPoint.resolve(OWN_NODE),
                            PosixFileAttributes.class,
                            LinkOption.NOFOLLOW_LINKS);
            boolean isWritable = link.permissions().contains(PosixFilePermission.OWNER_WRITE);
            state = isWritable ? PmxcfsState.WRITABLE : PmxcfsState.NO_QUORUM;
        } catch (IOException bareOrDead) {
            // pmxcfs is not running.
        }
        known = state;
        return state;
    }

    private boolean isHung() {
        return pending.stream()
                .anyMatch(call -> call.age().compareTo(isStopping ? briefLimit : call.limit) >= 0);
    }

    private <T> T make(DaemonWait.Call<T> call, Duration limit) throws IOException {
        if (isHung()) {
            throw new NoAnswerException();
        }
        CompletableFuture<T> answer = start(call, limit).answer;
        try {
            while (!DaemonWait.awaitDone(answer, CHECK_EVERY)) {
                if (state() == PmxcfsState.HUNG && answer.cancel(false)) {
                    throw new NoAnswerException();
                }
            }
            return DaemonWait.resultOf(answer);
        } catch (InterruptedException _) {
            answer.cancel(false);
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for pmxcfs");
        }
    }

    private <T> Started<T> start(DaemonWait.Call<T> call, Duration limit) {
        Started<T> started = new Started<>(new CompletableFuture<>(), System.nanoTime(), limit);
        THREADS.execute(() -> run(call, started));
        return started;
    }

    private <T> void run(DaemonWait.Call<T> call, Started<T> started) {
        pending.add(started);
        try {
            T result;
            try {
                result = call.run();
            } finally {
                pending.remove(started);
            }
            if (!started.answer.complete(result) && result instanceof AutoCloseable late) {
                late.close(); // its caller has stopped waiting
            }
        } catch (Exception | Error e) {
            if (!started.answer.completeExceptionally(e)) {
                LOG.debug("a call to pmxcfs has failed after its caller stopped waiting", e);
            }
        }
    }
}
