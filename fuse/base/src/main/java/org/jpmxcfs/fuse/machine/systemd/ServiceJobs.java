package org.jpmxcfs.fuse.machine.systemd;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.jpmxcfs.fuse.machine.ProgramRun;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What systemd is about to do with the service and with other units.
 *
 * @param types of the jobs, by unit
 */
public record ServiceJobs(Map<String, String> types) {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceJobs.class);
    private static final Systemctl SYSTEMCTL = new Systemctl(Path.of("/"));
    private static final Set<String> STOPPING = Set.of("stop", "restart");

    // HA waits for its workers, such as a migration, without a limit.
    private static final Duration DELAY_MAX = Duration.ofHours(1);
    private static final Duration STOP_MAX = Duration.ofSeconds(90); // as in the unit
    private static final Duration PAUSE = Duration.ofMillis(250);

    /**
     * Waits until the units ordered after the service have stopped, if they are stopped with it.
     * Systemd keeps that order only if their jobs come first, and in {@code systemctl restart
     * pve-cluster pvestatd} they do not. Each of Proxmox's daemons needs the tree for its stop.
     */
    public static void awaitLaterUnits() {
        if (!ServiceNotice.isService()) {
            return;
        }
        try {
            Optional<String> awaited = list().awaited();
            awaited.ifPresent(unit -> LOG.info("serving until {} has stopped", unit));
            long startNanos = System.nanoTime();
            while (awaited.isPresent() && System.nanoTime() - startNanos < DELAY_MAX.toNanos()) {
                ServiceNotice.extendTimeout(
                        "serving until " + awaited.get() + " has stopped", STOP_MAX);
                LockSupport.parkNanos(PAUSE.toNanos());
                awaited = list().awaited();
            }
        } catch (IOException e) {
            LOG.warn("it is unknown whether other units still need the mount: {}", e.getMessage());
        }
    }

    /** Whether this process is the service's, and systemd is about to start the next one. */
    public static boolean isRestarting() {
        try {
            return ServiceNotice.isService() && list().isRestart();
        } catch (IOException e) {
            LOG.warn("it is unknown whether the service is restarted: {}", e.getMessage());
            return false;
        }
    }

    /** The present jobs. */
    public static ServiceJobs list() throws IOException {
        return of(ask("list-jobs", "--no-legend", "--full"));
    }

    /** Parses lines with number, unit, type and state. */
    static ServiceJobs of(String listing) {
        Map<String, String> types = new HashMap<>();
        listing.lines()
                .map(line -> line.strip().split("\\s+"))
                .filter(fields -> fields.length == 4)
                .forEach(fields -> types.put(fields[1], fields[2]));
        return new ServiceJobs(Map.copyOf(types));
    }

    /** Whether the service is stopped in order to be started again. */
    public boolean isRestart() {
        return "restart".equals(types.get(ServiceUnit.NAME));
    }

    /** Why the mount must not wait for the next daemon; empty if it may. */
    public Optional<String> obstacle() throws IOException {
        String guard = ask("show", "--property=ActiveState", "--value", ServiceUnit.GUARD);
        if (!guard.equals("active")) {
            return Optional.of("%s is %s".formatted(ServiceUnit.GUARD, guard));
        }
        // Systemd delays the start for it, and its stop would wait in the mount.
        return awaited().map(unit -> "the next daemon starts only after " + unit + " has stopped");
    }

    private Optional<String> awaited() throws IOException {
        if (!types.containsKey(ServiceUnit.NAME) || types.size() == 1) {
            return Optional.empty();
        }
        String later = ask("show", "--property=Before", "--value", ServiceUnit.NAME);
        return firstStopping(List.of(later.split(" ")));
    }

    /** The first of these units that has yet to stop. */
    Optional<String> firstStopping(List<String> units) {
        return units.stream()
                .filter(unit -> STOPPING.contains(types.getOrDefault(unit, "")))
                .findFirst();
    }

    private static String ask(String... arguments) throws IOException {
        ProgramRun run = SYSTEMCTL.run(arguments);
        if (run.status() != 0) {
            throw new IOException("systemctl " + arguments[0] + ": " + run.text());
        }
        return run.text();
    }
}
