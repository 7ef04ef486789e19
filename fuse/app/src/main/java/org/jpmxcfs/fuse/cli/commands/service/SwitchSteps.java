package org.jpmxcfs.fuse.cli.commands.service;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jpmxcfs.fuse.cli.commands.service.SwitchPlan.Step;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.machine.ProgramRun;
import org.jpmxcfs.fuse.machine.systemd.BareDirectory;
import org.jpmxcfs.fuse.machine.systemd.Diversion;
import org.jpmxcfs.fuse.machine.systemd.Installation;
import org.jpmxcfs.fuse.machine.systemd.ServiceUnit;
import org.jpmxcfs.fuse.machine.systemd.Systemctl;
import org.jpmxcfs.fuse.node.NodeConfig;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.log.util.UserException;

/** The steps of which {@link NodeSwitch} makes its plans. Each can be repeated. */
final class SwitchSteps {
    // In a Corosync cluster, changes can wait for half a minute after a start.
    private static final Duration READY_WITHIN = Duration.ofSeconds(60);

    private final Path root;
    private final Systemctl systemctl;
    private final ServiceUnit service;
    private final ServiceUnit observer;
    private final Consumer<String> notices;

    // The units conflict, so both must never be enabled. This file outlasts a boot between them.
    private final Path observerRecord;

    SwitchSteps(Path root, Consumer<String> notices) {
        this.root = root;
        this.notices = notices;
        observerRecord = root.resolve("var/lib/jpmxcfs/replacing-observer");
        systemctl = new Systemctl(root);
        service = new ServiceUnit(root, ServiceUnit.NAME);
        observer = new ServiceUnit(root, ServiceUnit.OBSERVER);
    }

    Step writeService(String options) {
        return new Step(
                "install " + ServiceUnit.NAME + suffix(options),
                () -> {
                    if (!options.equals(service.options())) {
                        service.setOptions(options);
                    }
                    service.write();
                });
    }

    /** Enables a unit that was written, and says what the administrator's files make of it. */
    private void enable(ServiceUnit unit, String name) throws IOException {
        systemctl.enable(name);
        unit.edited().ifPresent(file -> notices.accept(file + " was edited, so it stays"));
        if (!unit.startsOwn()) {
            notices.accept(
                    "%s starts %s: to run this version, name %s in the file that 'systemctl cat %1$s' shows, and run this again"
                            .formatted(name, unit.started().program(), unit.own().program()));
        }
    }

    /** A unit that starts another program may run the copy through a script. */
    Step deleteCopy() {
        return new Step(
                "delete the copy of a clone or tarball, unless a unit still names it",
                () -> {
                    if (service.startsOwn()) {
                        service.deleteUnusedCopy();
                    }
                });
    }

    /** Stored options mean that the way back starts the observer again. */
    Step forgetObserver() {
        return new Step("remove the options of a former observer", observer::removeOptions);
    }

    Step enableService() {
        return new Step(
                "enable %s, also under the name %s".formatted(ServiceUnit.NAME, ServiceUnit.ALIAS),
                () -> {
                    enable(service, ServiceUnit.NAME);
                    Files.deleteIfExists(observerRecord);
                    new BareDirectory(root).protect();
                });
    }

    Step divert() {
        return new Step(
                "divert pmxcfs and corosync-quorumtool to jpmxcfs, and keep the originals as *"
                        + Diversion.ASIDE_SUFFIX,
                () -> {
                    for (Diversion diversion : Diversion.all(root)) {
                        diversion.make(service.own().program());
                    }
                });
    }

    Step startService(MountState before) {
        return new Step(
                "start jpmxcfs, and check that it serves",
                () -> {
                    boolean hasIpc = !UnitOptions.parse(service.options()).has("--no-ipc");
                    start(ServiceUnit.NAME, before, () -> isServiceAnswering(hasIpc));
                });
    }

    /** The old daemon hands its mount over; a witness has none. */
    Step restartService(MountState before) {
        return new Step(
                "restart jpmxcfs, which runs another installation, and check that it serves",
                () -> {
                    if (!service.startsOwn()) {
                        return; // it would start the same program again
                    }
                    notices.accept("restarting the service; /etc/pve stays mounted");
                    restart(ServiceUnit.NAME);
                    if (!isRunningOwn()) {
                        throw new UserException(
                                "%s still does not run %s: see 'systemctl cat %1$s'"
                                        .formatted(ServiceUnit.NAME, service.own().program()));
                    }
                    if (!Polling.await(
                            READY_WITHIN, () -> MountState.read().compareTo(before) >= 0)) {
                        throw notReady(ServiceUnit.NAME, "does not serve /etc/pve as before");
                    }
                });
    }

    /** Whether the service runs from the installation that this command installs. */
    boolean isRunningOwn() throws IOException {
        Installation own = service.own();
        return systemctl
                .programOf(ServiceUnit.NAME)
                .filter(running -> running.installation().isSame(own))
                .isPresent();
    }

    private void restart(String unit) throws IOException {
        Instant began = Instant.now();
        if (systemctl.run(notices, "restart", unit).status() != 0) {
            throw failedStart(unit, began);
        }
    }

    private static boolean isServiceAnswering(boolean hasIpc) {
        try {
            LiveMount mount = LiveMount.at(NodeConfig.Mount.POINT_OF_SYSTEM);
            return !mount.isObserved() && (!hasIpc || mount.status().ipc() != null);
        } catch (UserException notYet) {
            return false;
        }
    }

    Step stopService() {
        return new Step(
                "stop jpmxcfs",
                () -> {
                    // The guard detaches a dead mount before it ends.
                    systemctl.stop(ServiceUnit.NAME);
                    systemctl.stop(ServiceUnit.GUARD);
                });
    }

    /**
     * pmxcfs reads only the database. That lacks the last changes after a crash of jpmxcfs, and
     * after a restart whose next daemon did not start.
     */
    Step completeDatabase(DataDirectory data) {
        return new Step(
                "make sure that config.db has all changes",
                () -> {
                    try {
                        if (!DataDirLock.isTaken(data)) {
                            StoppedNode.completeDatabase(data, notices);
                        }
                    } catch (IOException failed) {
                        // The way back must also be open where jpmxcfs cannot read its data.
                        notices.accept(
                                "config.db may lack the newest changes, which stay in the journal: "
                                        + FailureText.of(failed));
                    }
                });
    }

    /** The diversions go first: with them, a boot would run jpmxcfs from the unit of pmxcfs. */
    Step disableService() {
        boolean hasPmxcfs = ServiceUnit.hasPmxcfs(root);
        return new Step(
                "disable " + ServiceUnit.NAME + (hasPmxcfs ? ", and enable pmxcfs" : ""),
                () -> {
                    for (Diversion diversion : Diversion.all(root)) {
                        diversion.undo();
                    }
                    new BareDirectory(root).release();
                    if (service.file().isPresent()) {
                        systemctl.require("disable", ServiceUnit.NAME);
                    }
                    if (hasPmxcfs) {
                        systemctl.enable(ServiceUnit.ALIAS);
                    }
                });
    }

    /** Leaves the service with these options, and without a unit outside the package. */
    Step deleteService(String options) {
        return new Step(
                "uninstall " + ServiceUnit.NAME,
                () -> {
                    if (!options.equals(service.options())) {
                        service.setOptions(options);
                    }
                    delete(service);
                });
    }

    void delete(ServiceUnit unit) throws IOException {
        unit.delete();
        systemctl.reload();
        unit.edited()
                .ifPresent(file -> notices.accept(file + " was edited, so it stays, disabled"));
    }

    Step stopPmxcfs() {
        return new Step(
                "stop pmxcfs",
                () -> {
                    systemctl.stop(ServiceUnit.ALIAS);
                    if (DataDirLock.isTakenByPmxcfs(DataDirectory.OF_SYSTEM)) {
                        throw new UserException(
                                "pmxcfs still runs after 'systemctl stop pve-cluster': stop it with 'killall pmxcfs'");
                    }
                });
    }

    Step startPmxcfs(MountState before) {
        return new Step(
                "start pmxcfs, and check that it serves",
                () -> start(ServiceUnit.ALIAS, before, () -> true));
    }

    Step replaceObserver() {
        return new Step(
                "stop and disable the observer; jpmxcfs continues the history in "
                        + DataDirectory.OBSERVED.path(),
                () -> {
                    Files.createDirectories(observerRecord.getParent());
                    DurableFiles.replace(observerRecord, new byte[0]);
                    disableObserver();
                });
    }

    /** Whether a switch has disabled the observer, and has not enabled the service yet. */
    boolean isObserverBeingReplaced() {
        return Files.exists(observerRecord);
    }

    void disableObserver() throws IOException {
        systemctl.stop(ServiceUnit.OBSERVER);
        systemctl.require("disable", ServiceUnit.OBSERVER);
    }

    /** Stores the options early, so that a repeated command finds them. */
    Step keepObserverOptions(String options) {
        return new Step(
                "give the observer its options" + (options.isEmpty() ? "" : ": " + options),
                () -> {
                    if (!observer.hasOptions() || !options.equals(observer.options())) {
                        observer.setOptions(options);
                    }
                });
    }

    Step startObserver() {
        return new Step(
                "start the observer, which continues the history",
                () -> {
                    observer.write();
                    enable(observer, ServiceUnit.OBSERVER);
                    if (systemctl.isRunning()) {
                        restart(ServiceUnit.OBSERVER);
                    }
                });
    }

    /** Starts a unit, and waits until the mount is at least as good as before the switch. */
    private void start(String unit, MountState before, BooleanSupplier isAnswering)
            throws IOException {
        Instant began = Instant.now();
        systemctl.run("reset-failed", unit);
        if (systemctl.run(notices, "start", unit).status() != 0) {
            throw failedStart(unit, began);
        }
        if (!Polling.await(
                READY_WITHIN,
                () -> MountState.read() != MountState.ABSENT && isAnswering.getAsBoolean())) {
            throw notReady(unit, "does not serve /etc/pve and Proxmox's tools");
        }
        if (before == MountState.WRITABLE
                && !Polling.await(READY_WITHIN, () -> MountState.read() == before)) {
            throw notReady(unit, "has no quorum");
        }
    }

    private static UserException notReady(String unit, String fault) {
        return new UserException(
                "%s %s after %d s: see 'journalctl -u %1$s'"
                        .formatted(unit, fault, READY_WITHIN.toSeconds()));
    }

    private static UserException failedStart(String unit, Instant began) throws IOException {
        ProgramRun log =
                ProgramRun.of(
                        List.of(
                                "journalctl",
                                "_SYSTEMD_UNIT=" + unit,
                                "--since=@" + began.getEpochSecond(),
                                "--priority=err",
                                "--output=cat",
                                "--quiet"));
        String reason =
                log.text()
                        .lines()
                        .findFirst()
                        .map(line -> " (" + line.replaceFirst("^jpmxcfs: ", "") + ")")
                        .orElse("");
        return new UserException(
                "%s does not start%s: see 'journalctl -u %1$s'".formatted(unit, reason));
    }

    private static String suffix(String options) {
        return options.isEmpty() ? "" : " with " + options;
    }
}
