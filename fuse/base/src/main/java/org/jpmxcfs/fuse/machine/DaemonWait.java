package org.jpmxcfs.fuse.machine;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.machine.libc.Libc;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.transport.ipc.RunningProcess;

/**
 * Waits for the answer of a daemon, and tells a slow daemon from a hung one.
 *
 * <p>When the usual time has passed, the kernel shows what the daemon's threads do. While one of
 * them runs, waits for a processor or waits for a disk, the daemon is slow, and the wait goes on.
 * If all sleep or are stopped, no answer is being worked on.
 */
public final class DaemonWait {
    /** How much longer than usual a slow daemon is awaited. */
    public static final Duration EXTENSION = Duration.ofSeconds(30);

    private static final Duration SAMPLE_PERIOD = Duration.ofMillis(100);

    /** A daemon is hung if it was busy in fewer than half of so many samples. */
    private static final int SAMPLE_COUNT = 10;

    /** A thread that stays in one uninterruptible wait for so long is blocked. */
    private static final Duration BLOCKED_AFTER = Duration.ofSeconds(2);

    private DaemonWait() {}

    /** The daemon has not answered in time, but is at work. Ending it would be wrong. */
    public static final class SlowException extends SocketTimeoutException {
        private static final long serialVersionUID = 1L;

        private SlowException(int pid, Duration waited) {
            super(
                    "does not answer within %d s, but process %d is busy; check the load and the disks of this machine, and try again"
                            .formatted(waited.toSeconds(), pid));
        }
    }

    /** The daemon has not answered in time, and does nothing. */
    public static final class HungException extends SocketTimeoutException {
        private static final long serialVersionUID = 1L;

        private HungException(int pid, Duration waited) {
            super(
                    "does not answer within %d s, and process %d is idle or stopped"
                            .formatted(waited.toSeconds(), pid));
        }
    }

    /** The daemon has not answered, and the kernel holds up one of its threads. */
    public static final class BlockedException extends SocketTimeoutException {
        private static final long serialVersionUID = 1L;

        private BlockedException(long pid) {
            super(
                    "does not answer, and process %d is blocked in the kernel: most likely the disk of the data directory hangs or is frozen; do not kill it, and see 'dmesg'"
                            .formatted(pid));
        }
    }

    /** Returns once there is an answer, or throws why the wait for it ends. */
    @FunctionalInterface
    private interface Wait {
        void until(FutureTask<?> answer) throws SocketTimeoutException, InterruptedException;
    }

    /** A call that only the daemon's answer ends. */
    @FunctionalInterface
    public interface Call<T> {
        T run() throws IOException;
    }

    /**
     * Makes a call in a thread of its own, which is left behind if there is no answer.
     *
     * @param socket at which the daemon listens
     * @throws SlowException if the daemon is still busy after the {@link #EXTENSION}
     * @throws HungException if it is not busy
     * @throws SocketTimeoutException if its process cannot be found
     */
    public static <T> T call(Path socket, Duration usual, Call<T> call) throws IOException {
        return call(socket, usual, EXTENSION, call);
    }

    static <T> T call(Path socket, Duration usual, Duration extension, Call<T> call)
            throws IOException {
        return call(call, answer -> awaitWhileBusy(answer, socket, usual, extension));
    }

    /**
     * Makes a call for monitoring, which must not wait for a disk as other calls do. The call has
     * to have its own limit.
     *
     * @throws BlockedException if the daemon, or a process that it has started, is blocked
     */
    public static <T> T callUnlessBlocked(Path socket, Call<T> call) throws IOException {
        return call(call, answer -> awaitUnlessBlocked(answer, socket));
    }

    private static <T> T call(Call<T> call, Wait wait) throws IOException {
        FutureTask<T> answer = new FutureTask<>(call::run);
        DaemonThreads.create("daemon-call", answer).start();
        try {
            wait.until(answer);
            return resultOf(answer);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    /** Waits for the result of a call, and throws what the call has thrown. */
    static <T> T resultOf(Future<T> answer) throws IOException, InterruptedException {
        try {
            return answer.get();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof RuntimeException unchecked) {
                throw unchecked;
            }
            throw failed.getCause() instanceof IOException known
                    ? known
                    : new IOException(failed.getCause());
        }
    }

    private static void awaitWhileBusy(
            FutureTask<?> answer, Path socket, Duration usual, Duration extension)
            throws SocketTimeoutException, InterruptedException {
        if (awaitDone(answer, usual)) {
            return;
        }
        long startNanos = System.nanoTime();
        OptionalInt pid = Libc.listenerOf(socket);
        do {
            int busyCount = 0;
            for (int i = 0; i < SAMPLE_COUNT; i++) {
                if (awaitDone(answer, SAMPLE_PERIOD)) {
                    return;
                }
                busyCount += pid.isPresent() && RunningProcess.isBusy(pid.getAsInt()) ? 1 : 0;
            }
            if (pid.isEmpty()) {
                throw new SocketTimeoutException("no answer within " + usual.toSeconds() + " s");
            }
            if (busyCount < SAMPLE_COUNT / 2) {
                throw new HungException(pid.getAsInt(), usual);
            }
        } while (System.nanoTime() - startNanos < extension.toNanos());
        throw new SlowException(pid.getAsInt(), usual.plus(extension));
    }

    private static void awaitUnlessBlocked(FutureTask<?> answer, Path socket)
            throws BlockedException, InterruptedException {
        if (awaitDone(answer, SAMPLE_PERIOD.multipliedBy(SAMPLE_COUNT / 2))) {
            return;
        }
        Optional<ProcessHandle> daemon =
                Libc.listenerOf(socket).stream()
                        .mapToObj(ProcessHandle::of)
                        .flatMap(Optional::stream)
                        .findFirst();
        Map<String, Long> sinceNanos = new HashMap<>(); // by blocked thread
        while (daemon.isPresent() && !awaitDone(answer, SAMPLE_PERIOD.multipliedBy(2))) {
            for (ProcessHandle process :
                    Stream.concat(daemon.stream(), daemon.get().children()).toList()) {
                for (String thread : RunningProcess.blockedThreads(process.pid())) {
                    long nowNanos = System.nanoTime();
                    sinceNanos.putIfAbsent(thread, nowNanos);
                    if (nowNanos - sinceNanos.get(thread) >= BLOCKED_AFTER.toNanos()) {
                        throw new BlockedException(process.pid());
                    }
                }
            }
        }
    }

    /** Whether a call ends in time, with a result or a failure. */
    static boolean awaitDone(Future<?> answer, Duration limit) throws InterruptedException {
        try {
            answer.get(limit.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (ExecutionException failed) {
            return true;
        } catch (TimeoutException late) {
            return false;
        }
    }
}
