package org.jpmxcfs.fuse.node;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jpmxcfs.fuse.control.StartingException;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.log.util.RefusedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a history process while one is needed: starts it, ends it when it is idle, kills it when it
 * hangs, and starts it again after growing pauses. Any thread may call.
 *
 * <p>The kernel kills the process when the thread that started it ends. So only the supervisor's
 * own thread starts it.
 */
final class HistorySupervisor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HistorySupervisor.class);

    private static final String MISSING =
            "; until it is back, the web UI, the History tab, syslog and mail are off";

    /** How often a silent process is sampled within {@link Times#killedAfter}. */
    private static final int HANG_SAMPLE_COUNT = 45;

    /**
     * The times of the supervision.
     *
     * @param probeEvery between two questions to an idle process
     * @param silentAfter without an answer: {@code health} warns, and requests are refused
     * @param killedAfter without an answer, as {@link HangTimer} counts it
     * @param firstPause before a restart; it doubles with each failure
     * @param longestPause also the time after which a process counts as stable again
     * @param lookEvery between two looks for work
     * @param keptAfterWork how long the process stays after the last work
     * @param keptAfterQuestion the same after a request; a monitor asks every five minutes
     */
    record Times(
            Duration probeEvery,
            Duration silentAfter,
            Duration killedAfter,
            Duration firstPause,
            Duration longestPause,
            Duration lookEvery,
            Duration keptAfterWork,
            Duration keptAfterQuestion) {
        static final Times USUAL =
                new Times(
                        Duration.ofMinutes(3),
                        Duration.ofSeconds(5),
                        Duration.ofSeconds(45),
                        Duration.ofSeconds(1),
                        Duration.ofMinutes(5),
                        Duration.ofMinutes(1),
                        Duration.ofMinutes(2),
                        Duration.ofMinutes(8));
    }

    /** See {@link HistoryDemand#look}. */
    @FunctionalInterface
    interface Demand {
        boolean look(boolean isRunning);
    }

    /** Work that does not wait for the next look: a cheap test, and how often it is made. */
    record Urgency(BooleanSupplier hasWork, Duration testEvery) {
        static final Urgency NONE = new Urgency(() -> false, Duration.ofDays(1));
    }

    /** Starts a process. */
    @FunctionalInterface
    interface Starter {
        /**
         * Returns without waiting for an answer.
         *
         * @param changed runs when the process is ready, and when it has ended
         */
        HistoryChild start(Runnable changed) throws IOException;
    }

    private final Starter starter;
    private final Demand demand;
    private final Urgency urgency;
    private final Times times;
    private final BackgroundTask task;

    private volatile Optional<HistoryChild> child = Optional.empty();
    private volatile Optional<HistoryChild> retired = Optional.empty();
    private volatile String failure = ""; // of the last process, until the next one has started
    private final AtomicLong failures = new AtomicLong();
    private volatile boolean isStopping;
    private volatile long warmProcessId; // of the last process that answered a relay; 0 for none
    private long neededUntilNanos = System.nanoTime(); // guarded by this

    // Used by the thread only.
    private Duration pause;
    private long startNanos = System.nanoTime(); // of the running process, or of the next one
    private long probeNanos; // when the next probe is due
    private long lookNanos = System.nanoTime(); // the same for the next look

    HistorySupervisor(Starter starter, Demand demand, Urgency urgency, Times times) {
        this.starter = starter;
        this.demand = demand;
        this.urgency = urgency;
        this.times = times;
        this.pause = times.firstPause();
        this.task =
                new BackgroundTask(
                        "history-process",
                        times.longestPause().toNanos(),
                        this::supervise,
                        (reason, cause) ->
                                LOG.error(
                                        "cannot start or monitor the history process: {}",
                                        reason,
                                        cause));
    }

    /** Looks for work after a delay. A request starts the process before that. */
    void startAfter(Duration delay) {
        task.startAfter(delay.toNanos());
    }

    /** Keeps the process for a request, or starts it; but not in the pause after a failure. */
    void startSoon() {
        keepFor(times.keptAfterQuestion());
        if (child.isEmpty()) {
            task.wake();
        }
    }

    private synchronized void keepFor(Duration time) {
        if (neededNanos() < time.toNanos()) {
            neededUntilNanos = System.nanoTime() + time.toNanos();
        }
    }

    private synchronized long neededNanos() {
        return neededUntilNanos - System.nanoTime();
    }

    private long supervise() {
        if (isStopping) {
            return BackgroundTask.UNTIL_WOKEN;
        }
        if (System.nanoTime() - lookNanos >= 0 || urgency.hasWork().getAsBoolean()) {
            lookNanos = System.nanoTime() + times.lookEvery().toNanos();
            if (demand.look(child.isPresent())) {
                keepFor(times.keptAfterWork());
            }
        }
        long nextNanos = child.isPresent() ? watch(child.get()) : startIfDue();
        long testNanos = Math.min(lookNanos - System.nanoTime(), urgency.testEvery().toNanos());
        return Math.max(0, Math.min(nextNanos, testNanos));
    }

    private long watch(HistoryChild running) {
        if (running.hasEnded()) {
            return failed(running.kill());
        }
        long limitNanos = times.killedAfter().toNanos();
        if (running.sampleHangNanos() >= limitNanos) {
            long silentSeconds = seconds(running.silenceNanos());
            running.kill();
            return failed("was killed after %d s without an answer".formatted(silentSeconds));
        }
        if (running.isReady()) {
            failure = "";
            if (neededNanos() <= 0 && running.isIdle(times.silentAfter()) && release()) {
                running.askToStop();
                running.kill();
                return 0;
            }
            probeIfDue(running);
        }
        long sampleNanos = running.silenceNanos() > 0 ? limitNanos / HANG_SAMPLE_COUNT : limitNanos;
        return Math.min(times.probeEvery().toNanos(), sampleNanos);
    }

    /** Hides the process from requests, unless one has just come. */
    private synchronized boolean release() {
        if (neededNanos() <= 0) {
            retired = child;
            child = Optional.empty();
        }
        return child.isEmpty();
    }

    /** A probe wakes threads of both processes, so an idle node gets few. */
    private void probeIfDue(HistoryChild running) {
        if (System.nanoTime() - probeNanos >= 0) {
            probeNanos = System.nanoTime() + times.probeEvery().toNanos();
            running.probe();
        }
    }

    private long startIfDue() {
        if (neededNanos() <= 0 && failure.isEmpty()) {
            return BackgroundTask.UNTIL_WOKEN;
        }
        long leftNanos = startNanos - System.nanoTime();
        if (leftNanos > 0) {
            return leftNanos;
        }
        startNanos = System.nanoTime();
        probeNanos = startNanos;
        keepFor(times.keptAfterWork());
        try {
            child = Optional.of(starter.start(task::wake));
            return 0;
        } catch (IOException e) {
            return failed("cannot be started: " + FailureText.of(e));
        }
    }

    private long failed(String how) {
        if (System.nanoTime() - startNanos > times.longestPause().toNanos()) {
            pause = times.firstPause();
        }
        LOG.warn("the history process {}; the next start is in {} s", how, pause.toSeconds());
        failure = "the history process " + how;
        failures.incrementAndGet();
        child = Optional.empty();
        long pauseNanos = pause.toNanos();
        startNanos = System.nanoTime() + pauseNanos;
        pause = Duration.ofNanos(Math.min(2 * pauseNanos, times.longestPause().toNanos()));
        return pauseNanos;
    }

    private static long seconds(long nanos) {
        return TimeUnit.NANOSECONDS.toSeconds(nanos);
    }

    /** The process, if it has started and has not ended. It may be frozen. */
    Optional<HistoryChild> ready() {
        return child.filter(running -> running.isReady() && !running.hasEnded());
    }

    /** The last process that was ended because it was idle. Its answers outlast it. */
    Optional<HistoryChild> retired() {
        return retired;
    }

    /** Starts the process at the first need, and waits until it is ready or has failed. */
    void awaitStart(Duration limit) {
        startSoon();
        Polling.await(limit, () -> ready().isPresent() || !trouble().isEmpty());
    }

    /**
     * The process, for a request. Starts it at the first need.
     *
     * @throws StartingException if it is still starting after {@code wait}
     * @throws RefusedException if it has failed, or does not answer
     */
    HistoryChild require(Duration wait) throws IOException {
        awaitStart(wait);
        String trouble = trouble();
        if (!trouble.isEmpty()) {
            throw new RefusedException(trouble, "see 'jpmxcfs health'");
        }
        return ready().orElseThrow(StartingException::new);
    }

    /**
     * Passes a request to the process. Its start and its answer share one time limit.
     *
     * @throws StartingException also if the first answer of a process is late: it loads classes
     */
    byte[] relay(byte[] request, Duration limit) throws IOException {
        long beginNanos = System.nanoTime();
        HistoryChild running = require(limit);
        try {
            byte[] reply = running.relay(request, limit.minusNanos(System.nanoTime() - beginNanos));
            warmProcessId = running.pid();
            return reply;
        } catch (SocketTimeoutException late) {
            throw warmProcessId == running.pid() ? late : new StartingException();
        }
    }

    /** Why the process does not work; empty while it does, and during a first start in time. */
    private String trouble() {
        Optional<HistoryChild> running = child.filter(process -> !process.hasEnded());
        boolean isReady = running.filter(HistoryChild::isReady).isPresent();
        long silenceNanos = running.map(HistoryChild::silenceNanos).orElse(0L);
        if (silenceNanos >= (isReady ? times.silentAfter() : times.killedAfter()).toNanos()) {
            return "the history process has not answered for %d s".formatted(seconds(silenceNanos));
        }
        return isReady ? "" : failure;
    }

    NodeStatus.HistoryProcess status() {
        String trouble = trouble();
        return new NodeStatus.HistoryProcess(
                child.map(HistoryChild::pid).orElse(0L),
                failures.get(),
                trouble.isEmpty() ? "" : trouble + MISSING);
    }

    /** Lets the process finish for some seconds, then kills it. */
    @Override
    public void close() {
        isStopping = true;
        if (trouble().isEmpty()) {
            ready().ifPresent(HistoryChild::askToStop);
        }
        task.close();
        child.ifPresent(HistoryChild::kill);
        child.ifPresent(HistoryChild::awaitGone);
    }
}
