package org.jpmxcfs.fuse.machine.systemd;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.machine.ProgramRun;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What systemd is about to do with the service and with other units.
 *
 * @param types of the jobs, by unit
 * @param running the units whose jobs do not wait for another
 */
public record ServiceJobs(Map<String, String> types, Set<String> running) {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceJobs.class);
    private static final Systemctl SYSTEMCTL = new Systemctl(Path.of("/"));
    private static final Set<String> STOPPING = Set.of("stop", "restart");

    // HA waits for its workers, such as a migration, without a limit.
    private static final Duration DELAY_MAX = Duration.ofHours(1);
    private static final Duration STOP_MAX = Duration.ofSeconds(90); // as in the unit
    // Jobs that all wait for so long are waiting for this process.
    private static final Duration STANDSTILL_MAX = Duration.ofSeconds(10);
    private static final Duration PAUSE = Duration.ofMillis(250);

    /**
     * Waits until the units ordered after the mount have stopped, if they are stopped with it.
     *
     * <p>Each of Proxmox's daemons needs the service's tree for its stop. Systemd keeps that order
     * only if their jobs come first, and in {@code systemctl restart pve-cluster pvestatd} they do
     * not. An observer has to record what they save. It has no order in its unit, because that
     * would also make guests and HA wait for its start.
     */
    public static void awaitLaterUnits() {
        if (ServiceNotice.isService()) {
            awaitUnitsAfter(ServiceUnit.NAME, ServiceUnit.NAME, "serving");
        } else if (ServiceNotice.isOf(ServiceUnit.OBSERVER)) {
            awaitUnitsAfter(ServiceUnit.ALIAS, ServiceUnit.OBSERVER, "recording");
        }
    }

    private static void awaitUnitsAfter(String mountUnit, String ownUnit, String activity) {
        try {
            ServiceJobs jobs = list();
            Optional<String> awaited = jobs.awaited(mountUnit, ownUnit);
            awaited.ifPresent(unit -> LOG.info("{} until {} has stopped", activity, unit));
            long startNanos = System.nanoTime();
            long progressNanos = startNanos;
            while (awaited.isPresent()
                    && System.nanoTime() - startNanos < DELAY_MAX.toNanos()
                    && System.nanoTime() - progressNanos < STANDSTILL_MAX.toNanos()) {
                ServiceNotice.extendTimeout(
                        "%s until %s has stopped".formatted(activity, awaited.get()), STOP_MAX);
                LockSupport.parkNanos(PAUSE.toNanos());
                jobs = list();
                awaited = jobs.awaited(mountUnit, ownUnit);
                if (jobs.isRunningBeside(ownUnit)) {
                    progressNanos = System.nanoTime();
                }
            }
        } catch (IOException e) {
            LOG.warn("it is unknown whether other units still use the mount: {}", e.getMessage());
        }
    }

    /** Whether this process is the observer's, and systemd restarts it or stops pmxcfs with it. */
    public static boolean isObserverStopPlanned() {
        try {
            return ServiceNotice.isOf(ServiceUnit.OBSERVER) && list().hasPlannedObserverStop();
        } catch (IOException e) {
            LOG.warn("it is unknown whether the observer is restarted: {}", e.getMessage());
            return false;
        }
    }

    boolean hasPlannedObserverStop() {
        return "restart".equals(types.get(ServiceUnit.OBSERVER))
                || (isStopping(ServiceUnit.OBSERVER) && isStopping(ServiceUnit.ALIAS));
    }

    boolean isRunningBeside(String ownUnit) {
        return running.stream().anyMatch(unit -> !unit.equals(ownUnit));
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
        Set<String> running = new HashSet<>();
        for (String line : listing.lines().toList()) {
            String[] fields = line.strip().split("\\s+", -1);
            if (fields.length == 4) {
                types.put(fields[1], fields[2]);
                if (fields[3].equals("running")) {
                    running.add(fields[1]);
                }
            }
        }
        return new ServiceJobs(Map.copyOf(types), Set.copyOf(running));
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
        return awaited(ServiceUnit.NAME, ServiceUnit.NAME)
                .map(unit -> "the next daemon starts only after " + unit + " has stopped");
    }

    private Optional<String> awaited(String mountUnit, String ownUnit) throws IOException {
        if (!types.containsKey(mountUnit) || types.size() == 1) {
            return Optional.empty();
        }
        String later = ask("show", "--property=Before", "--value", mountUnit);
        return firstStopping(
                Stream.of(later.split(" ")).filter(unit -> !unit.equals(ownUnit)).toList());
    }

    /** The first of these units that has yet to stop. */
    Optional<String> firstStopping(List<String> units) {
        return units.stream().filter(this::isStopping).findFirst();
    }

    private boolean isStopping(String unit) {
        return STOPPING.contains(types.getOrDefault(unit, ""));
    }

    private static String ask(String... arguments) throws IOException {
        ProgramRun run = SYSTEMCTL.run(arguments);
        if (run.status() != 0) {
            throw new IOException("systemctl " + arguments[0] + ": " + run.text());
        }
        return run.text();
    }
}
