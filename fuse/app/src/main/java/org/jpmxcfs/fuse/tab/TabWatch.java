package org.jpmxcfs.fuse.tab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.history.view.Coverage;
import org.jpmxcfs.fuse.machine.ProgramRun;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.log.util.UserException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a script of the tab's package each minute, and when this node's periods change. The script
 * tells the other nodes which periods those are, and fails if Proxmox no longer shows the tab.
 */
public final class TabWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TabWatch.class);
    private static final Duration RUN_EVERY = Duration.ofMinutes(1);
    private static final Duration START_AFTER = Duration.ofSeconds(10);
    private static final Duration LOOK_EVERY = Duration.ofSeconds(5);
    private static final long RUN_SECONDS_MAX = 20;

    /** Keeps the status entry small. */
    private static final int PERIODS_MAX = 200;

    /** Gives the periods to announce, the oldest first. */
    @FunctionalInterface
    public interface Periods {
        List<Coverage.Period> get() throws IOException;
    }

    private final Path script;
    private final Periods periods;
    private final BackgroundTask task =
            new BackgroundTask(
                    "tab-watch",
                    RUN_EVERY.toNanos(),
                    this::look,
                    (reason, cause) -> LOG.warn("the History tab does not work: {}", reason));

    private String lastAnnounced = ""; // of the task's thread, as is the time
    private long lastRunNanos;

    public TabWatch(Path script, Periods periods) {
        this.periods = periods;
        this.script = script;
    }

    /** The first look comes a little later, when Proxmox's tools can connect. */
    public void start() {
        task.startAfter(START_AFTER.toNanos());
    }

    /** What {@code health} says; empty if the tab works or is not installed. Any thread. */
    public Optional<String> warning() {
        return task.trouble().isEmpty() || Files.notExists(script)
                ? Optional.empty()
                : Optional.of("the History tab does not work: " + task.trouble());
    }

    /** Looks now, in the calling thread. */
    void attempt() {
        task.attempt();
    }

    private long look() throws IOException {
        if (Files.notExists(script)) {
            return LOOK_EVERY.toNanos();
        }
        List<Coverage.Period> all = periods.get();
        String announced =
                all.stream()
                        .skip(Math.max(0, all.size() - PERIODS_MAX))
                        .map(one -> one.after() + "-" + one.last() + "@" + one.endMillis())
                        .collect(Collectors.joining(" ", "covers ", ""));
        if (announced.equals(lastAnnounced)
                && System.nanoTime() - lastRunNanos < RUN_EVERY.toNanos()) {
            return LOOK_EVERY.toNanos();
        }
        ProgramRun run =
                ProgramRun.of(List.of("perl", script.toString(), announced), RUN_SECONDS_MAX);
        if (run.status() != 0) {
            // Warnings of Proxmox's modules come before the script's own line.
            throw new UserException(
                    run.text().lines().reduce(script + " has failed", (first, last) -> last));
        }
        lastAnnounced = announced;
        lastRunNanos = System.nanoTime();
        return LOOK_EVERY.toNanos();
    }

    @Override
    public void close() {
        task.close();
    }
}
