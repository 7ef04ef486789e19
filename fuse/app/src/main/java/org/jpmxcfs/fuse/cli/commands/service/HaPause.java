package org.jpmxcfs.fuse.cli.commands.service;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cli.commands.service.SwitchPlan.Step;
import org.jpmxcfs.fuse.machine.systemd.ServiceUnit;
import org.jpmxcfs.fuse.machine.systemd.Systemctl;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.log.util.UserException;

/**
 * Stops Proxmox's HA for a handover, since its watchdog resets a node after a minute without {@code
 * /etc/pve}. A file lists the stopped units until the handover has ended, and so tells the next
 * command that one was interrupted. A boot starts all units anyway, and removes the file.
 */
final class HaPause {
    private static final Path RECORD = Path.of("/run/jpmxcfs/handover");

    // HA waits for its workers, such as a migration, without a limit.
    private static final Duration STOP_WITHIN = Duration.ofMinutes(5);

    private final Systemctl systemctl;
    private final List<String> running = new ArrayList<>();
    private final List<String> paused = new ArrayList<>();

    /** Without a mount HA is left alone: it needs the mount to stop. */
    HaPause(Systemctl systemctl, MountState mount) throws IOException {
        this.systemctl = systemctl;
        List<String> recorded = isUnfinished() ? Files.readAllLines(RECORD) : List.of();
        for (String unit : ServiceUnit.HA) {
            if (mount != MountState.ABSENT && systemctl.isRunning(unit)) {
                running.add(unit);
            }
            if (running.contains(unit) || recorded.contains(unit)) {
                paused.add(unit);
            }
        }
    }

    /** Whether a handover has begun since the boot, and has not ended. */
    static boolean isUnfinished() {
        return Files.exists(RECORD);
    }

    void begin() throws IOException {
        DurableFiles.replace(RECORD, String.join("\n", paused).getBytes(StandardCharsets.UTF_8));
    }

    List<Step> stop() {
        return running.stream()
                .map(unit -> new Step("stop " + unit + "; guests keep running", () -> stop(unit)))
                .toList();
    }

    private void stop(String unit) throws IOException {
        systemctl.require("stop", "--no-block", unit);
        if (!Polling.await(STOP_WITHIN, () -> !systemctl.isRunning(unit))) {
            throw new UserException(
                    "%s has not stopped within %d minutes: wait for its tasks (see 'ha-manager status'), and run this again"
                            .formatted(unit, STOP_WITHIN.toMinutes()));
        }
    }

    /** What {@link #end} starts. */
    List<String> units() {
        return paused;
    }

    /** Starts the units again, and ends the handover. */
    void end() throws IOException {
        startAll("start");
    }

    /** Ends a handover whose {@link #stop()} has failed; each unit starts once it has stopped. */
    void cancel() throws IOException {
        startAll("start", "--no-block");
    }

    /** One call for all units, so that a failure of one keeps no other from starting. */
    private void startAll(String... command) throws IOException {
        if (!paused.isEmpty()) {
            systemctl.require(
                    Stream.concat(Stream.of(command), paused.stream()).toArray(String[]::new));
        }
        Files.deleteIfExists(RECORD);
    }
}
