package org.jpmxcfs.fuse.node;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jpmxcfs.fuse.control.Handlers;
import org.jpmxcfs.fuse.control.Link;
import org.jpmxcfs.fuse.control.LinkRequests;
import org.jpmxcfs.fuse.control.LinkRequests.Checked;
import org.jpmxcfs.fuse.control.LinkRequests.Report;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.machine.logging.LogSetup;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.log.util.DaemonThreads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One history process as its daemon sees it, from its start to its end. Any thread may call. */
final class HistoryChild {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryChild.class);

    private static final int OUT_OF_MEMORY = 3; // of -XX:+ExitOnOutOfMemoryError
    private static final long CHECK_MINUTES_MAX = 10;
    private static final int SIGNALLED = 128;
    private static final Duration END_WITHIN = Duration.ofSeconds(1);
    private static final Duration GONE_WITHIN = Duration.ofSeconds(20);

    private final Process process;
    private final Link link;
    private final HangTimer hangTimer;
    private final Answer<Report> report = new Answer<>();
    private final Answer<Checked> checked = new Answer<>();
    private volatile boolean hasEnded;

    private HistoryChild(Process process, Handlers handlers) {
        this.process = process;
        this.hangTimer = new HangTimer(process.pid());
        this.link =
                new Link(
                        "the history process",
                        process.getInputStream(),
                        process.getOutputStream(),
                        handlers);
    }

    /**
     * Starts the process and sends it its first request.
     *
     * @param handlers answer its requests
     * @param changed runs when it is ready, and when it has ended
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the supervisor looks at the result
    static HistoryChild start(
            ProcessBuilder builder, LinkRequests.Begin begin, Handlers handlers, Runnable changed)
            throws IOException {
        HistoryChild child = new HistoryChild(builder.start(), handlers);
        child.report
                .ask(begin)
                .thenRun(() -> {
                    if (!child.isReady()) { // it has logged the reason
                        child.hasEnded = true;
                    }
                    changed.run();
                });
        Runnable receive =
                () -> {
                    try {
                        child.link.receive();
                    } finally {
                        child.hasEnded = true;
                        changed.run();
                    }
                };
        DaemonThreads.create("link", receive).start();
        return child;
    }

    long pid() {
        return process.pid();
    }

    /** Whether its services have started. */
    boolean isReady() {
        return report.newest.isPresent();
    }

    /** Whether it can answer no more. The process may still exist. */
    boolean hasEnded() {
        return hasEnded;
    }

    /** How long it has owed a report; 0 if it owes none. */
    long silenceNanos() {
        return report.pendingNanos();
    }

    /** The part of {@link #silenceNanos} in which it could have answered. Only one thread calls. */
    long sampleHangNanos() {
        return hangTimer.sample(silenceNanos());
    }

    /** Asks for a report without waiting, so that {@link #silenceNanos} shows a freeze. */
    void probe() {
        probe(Duration.ZERO);
    }

    private Optional<Report> probe(Duration wait) {
        return report.refresh(new LinkRequests.AskReport(false, LogSetup.isDebug()), wait);
    }

    /** Asks for a report, and returns the newest one after {@code wait} at most. */
    Optional<Report> report(Duration wait) {
        return report.refresh(new LinkRequests.AskReport(true, LogSetup.isDebug()), wait);
    }

    /** Whether it has nothing to finish, and nothing that {@code health} would warn of. */
    boolean isIdle(Duration wait) {
        return probe(wait)
                        .filter(now -> now.viewTrouble().isEmpty() && now.tabTrouble().isEmpty())
                        .filter(now -> now.mail() == null || now.mail().trouble().isEmpty())
                        .filter(now -> now.alert() == null || isDone(now.alert()))
                        .isPresent()
                && silenceNanos() == 0
                && checked.pendingNanos() == 0;
    }

    private static boolean isDone(NodeStatus.Alert alert) {
        return !alert.pending() && alert.trouble().isEmpty();
    }

    /** Asks for a check, and returns the newest result after {@code wait} at most. */
    Optional<Checked> check(long changeCount, Duration wait) {
        return checked.refresh(new LinkRequests.Check(changeCount), wait);
    }

    /** The result of its last check, also of one that nobody has waited for. */
    Optional<Checked> lastCheck() {
        return checked.newest;
    }

    /** See {@link Report#defectCount}; 0 before its first report. */
    long defectCount() {
        return report.newest.map(Report::defectCount).orElse(0L);
    }

    /** Why the last check has failed or is overdue; empty if neither. */
    String checkTrouble() {
        long minutes = TimeUnit.NANOSECONDS.toMinutes(checked.pendingNanos());
        return minutes < CHECK_MINUTES_MAX
                ? checked.trouble
                : "the configuration check has returned no result for %d minutes"
                        .formatted(minutes);
    }

    <R extends Record> R ask(Request<R> request) throws IOException {
        return link.ask(request);
    }

    /** See {@link Link#relay}. */
    byte[] relay(byte[] request, Duration limit) throws IOException {
        try {
            return link.relay(request, limit);
        } catch (SocketTimeoutException late) {
            probe();
            throw late;
        }
    }

    void askToStop() {
        try {
            link.ask(new LinkRequests.Stop());
        } catch (IOException e) {
            LOG.debug("the history process did not stop by itself", e);
        }
    }

    /** Kills the process unless it ends by itself, and returns how it has ended. */
    String kill() {
        if (!(hasEnded && awaitEnd())) {
            // Not Process.destroyForcibly: it closes the pipes, which waits for their threads.
            process.toHandle().destroyForcibly();
            awaitEnd();
            return "has failed, and was killed";
        }
        int status = process.exitValue();
        if (status == OUT_OF_MEMORY) {
            return "has run out of memory";
        }
        return status > SIGNALLED
                ? "was terminated by signal " + (status - SIGNALLED)
                : "exited with status " + status;
    }

    /**
     * Waits until a killed process is gone, which takes as long as its last call to a busy disk.
     * Systemd starts no next daemon before that, so clients would wait if this one ended first.
     */
    void awaitGone() {
        awaitEnd(GONE_WITHIN);
    }

    private boolean awaitEnd() {
        return awaitEnd(END_WITHIN);
    }

    private boolean awaitEnd(Duration limit) {
        try {
            return process.waitFor(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** The newest answer to a recurring question. At most one question is pending. */
    private final class Answer<R extends Record> {
        private volatile Optional<R> newest = Optional.empty();
        private volatile String trouble = "";
        private CompletableFuture<Void> pending = CompletableFuture.completedFuture(null);
        private long askedNanos;

        synchronized CompletableFuture<Void> ask(Request<R> question) {
            if (pending.isDone()) {
                askedNanos = System.nanoTime();
                pending = link.askLater(question).handle(this::take);
            }
            return pending;
        }

        private Void take(R result, Throwable failure) {
            if (failure == null) {
                newest = Optional.of(result);
            }
            trouble = failure == null ? "" : failure.getCause().getMessage();
            return null;
        }

        synchronized long pendingNanos() {
            return pending.isDone() ? 0 : System.nanoTime() - askedNanos;
        }

        /** The wait counts from the pending question, so a frozen process costs it only once. */
        Optional<R> refresh(Request<R> question, Duration wait) {
            CompletableFuture<Void> answered = ask(question);
            try {
                answered.get(wait.toNanos() - pendingNanos(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException | ExecutionException late) {
                // The earlier answer stands.
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
            }
            return newest;
        }
    }
}
