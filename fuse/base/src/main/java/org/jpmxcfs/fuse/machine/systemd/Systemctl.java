package org.jpmxcfs.fuse.machine.systemd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jpmxcfs.fuse.machine.ProgramRun;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.UserException;

/** The program systemctl(1), for one system. */
public record Systemctl(Path root) {
    private static final Path ROOT = Path.of("/");
    private static final Path RUNNING = Path.of("/run/systemd/system");

    // HA waits for its workers, such as a migration, without a limit.
    private static final long STOP_SECONDS_MAX = 3_600;
    private static final long START_SECONDS_MAX = 400; // a stop and a start of the units
    private static final long ANSWER_SECONDS_MAX = 5; // process 1 may be waiting in the mount

    /** Whether systemd runs this system, so that services can be started now. */
    public boolean isRunning() {
        return root.equals(ROOT) && Files.isDirectory(RUNNING);
    }

    /** Whether a unit runs, starts or stops. */
    public boolean isRunning(String unit) throws IOException {
        return isRunning()
                && !List.of("inactive", "failed")
                        .contains(run("show", "--property=ActiveState", "--value", unit).text());
    }

    /** Whether the program of a unit has begun, and is not ready yet; false if that is unknown. */
    public boolean isStarting(String unit) {
        try {
            return isRunning()
                    && run("show", "--property=SubState", "--value", unit).text().equals("start");
        } catch (IOException unknown) {
            return false;
        }
    }

    /**
     * Whether the last start or run of a unit has failed; false if systemd does not say so soon.
     */
    public boolean hasFailed(String unit) {
        List<String> asking = List.of("systemctl", "show", "--property=SubState", "--value", unit);
        try {
            return isRunning()
                    && ProgramRun.of(asking, ANSWER_SECONDS_MAX)
                            .text()
                            .matches("failed|auto-restart");
        } catch (IOException unknown) {
            return false;
        }
    }

    /**
     * The program that a unit runs now; empty if it runs none, or its launcher is still at work.
     */
    public Optional<RunningProgram> programOf(String unit) throws IOException {
        String pid = isRunning() ? run("show", "--property=MainPID", "--value", unit).text() : "";
        return pid.matches("\\d+") ? RunningProgram.of(Long.parseLong(pid)) : Optional.empty();
    }

    /** Runs one command; it gets 120 s, a start as long as the units allow, and a stop an hour. */
    public ProgramRun run(String... arguments) throws IOException {
        return run(report -> {}, arguments);
    }

    /** The same; during a start, {@code progress} receives the reports of {@link StartProgress}. */
    public ProgramRun run(Consumer<String> progress, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("systemctl"));
        if (!root.equals(ROOT)) {
            command.add("--root=" + root);
        }
        command.addAll(List.of(arguments));
        return switch (arguments[0]) {
            case "stop" -> ProgramRun.of(command, STOP_SECONDS_MAX);
            case "start", "restart" ->
                    ProgramRun.of(
                            command,
                            START_SECONDS_MAX,
                            StartProgress.follow(this::statusTexts, progress));
            default -> ProgramRun.of(command);
        };
    }

    /** What the service and the observer last told systemd. Other units wait for their start. */
    private String statusTexts() {
        try {
            return run(
                            "show",
                            "--property=StatusText",
                            "--value",
                            ServiceUnit.NAME,
                            ServiceUnit.OBSERVER)
                    .text();
        } catch (IOException unknown) {
            return "";
        }
    }

    /** Runs one command, which must succeed. */
    public void require(String... arguments) throws UserException {
        String command = "systemctl " + String.join(" ", arguments);
        ProgramRun said;
        try {
            said = run(arguments);
        } catch (IOException failed) {
            throw new UserException(
                    command + " failed: " + FailureText.of(failed) + "; is systemd installed?",
                    failed);
        }
        if (said.status() != 0) {
            String reason = said.text().lines().findFirst().orElse("status " + said.status());
            throw new UserException(command + " failed: " + reason);
        }
    }

    /** Stops a unit if it runs; it need not exist. */
    public void stop(String unit) throws IOException {
        if (isRunning(unit)) {
            require("stop", unit);
        }
    }

    /** Lets a unit start with the system; its file may be new. */
    public void enable(String unit) throws UserException {
        reload();
        require("enable", unit);
    }

    /** Lets systemd read the unit files again, if it runs. */
    public void reload() throws UserException {
        if (isRunning()) {
            require("daemon-reload");
        }
    }
}
