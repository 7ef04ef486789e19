package org.jpmxcfs.fuse.cli.commands.service;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.backup.ReadableDatabase;
import org.jpmxcfs.fuse.cli.commands.service.SwitchPlan.Handover;
import org.jpmxcfs.fuse.cli.commands.service.SwitchPlan.Step;
import org.jpmxcfs.fuse.cluster.membership.ClusterFiles;
import org.jpmxcfs.fuse.cluster.switchover.DiskCheck;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.DatabaseFingerprint;
import org.jpmxcfs.fuse.data.HiddenFiles;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.fuse.machine.systemd.AliasDropIns;
import org.jpmxcfs.fuse.machine.systemd.AliasDropIns.Finding;
import org.jpmxcfs.fuse.machine.systemd.Diversion;
import org.jpmxcfs.fuse.machine.systemd.RunningProgram;
import org.jpmxcfs.fuse.machine.systemd.ServiceUnit;
import org.jpmxcfs.fuse.machine.systemd.Systemctl;
import org.jpmxcfs.fuse.status.ProgramVersion;
import org.jpmxcfs.log.util.Flock;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin;

/**
 * Plans the installation and removal of the units, by who serves the node. It holds a lock, so that
 * no second command changes that meanwhile.
 *
 * <p>Where nothing serves {@code /etc/pve}, an installation starts nothing: the administrator may
 * have stopped the node to let it join a cluster first.
 */
public final class NodeSwitch implements AutoCloseable {
    private static final Path LOCK = Path.of("/run/jpmxcfs/switch.lock");
    private static final String JPMXCFS = "jpmxcfs";
    private static final String PMXCFS = "pmxcfs";

    /** Who has the node's data directory. */
    private enum Server {
        NONE,
        PMXCFS,
        PMXCFS_BY_HAND,
        SERVICE,
        JPMXCFS_BY_HAND
    }

    private final Path root;
    private final Systemctl systemctl;
    private final ServiceUnit service;
    private final ServiceUnit observer;
    private final SwitchSteps steps;
    private final Optional<Flock> lock;

    /** Works on the system with this root directory; {@code notices} receives warnings. */
    public NodeSwitch(Path root, Consumer<String> notices) throws IOException {
        this.root = root;
        systemctl = new Systemctl(root);
        service = new ServiceUnit(root, ServiceUnit.NAME);
        observer = new ServiceUnit(root, ServiceUnit.OBSERVER);
        steps = new SwitchSteps(root, notices);
        lock = systemctl.isRunning() ? Optional.of(lock()) : Optional.empty();
    }

    private static Flock lock() throws IOException {
        if (!Files.isWritable(LOCK.getParent().getParent())) {
            throw new UserException("only root may change the services; run it as root");
        }
        Files.createDirectories(LOCK.getParent());
        return Flock.tryTakePrivate(LOCK)
                .orElseThrow(() ->
                        new UserException(
                                "another command is installing or uninstalling a service of jpmxcfs; wait for it"));
    }

    @Override
    public void close() {
        lock.ifPresent(Flock::close);
    }

    private Server server() throws IOException {
        if (!systemctl.isRunning()) {
            return Server.NONE;
        }
        // Once the service is enabled, both names are one unit, whichever program it runs.
        boolean isUnitRunning = systemctl.isRunning(ServiceUnit.ALIAS);
        if (DataDirLock.isTakenByPmxcfs(DataDirectory.OF_SYSTEM)) {
            return isUnitRunning ? Server.PMXCFS : Server.PMXCFS_BY_HAND;
        }
        if (systemctl.isRunning(ServiceUnit.NAME)) {
            return Server.SERVICE;
        }
        if (isUnitRunning) {
            return Server.PMXCFS;
        }
        return DataDirLock.isTaken(DataDirectory.OF_SYSTEM) ? Server.JPMXCFS_BY_HAND : Server.NONE;
    }

    /** On a Raft member the record is stale, and its rollback would start pmxcfs. */
    private boolean isUnfinished() throws IOException {
        return systemctl.isRunning()
                && HaPause.isUnfinished()
                && !NodeState.isMember(DataDirectory.OF_SYSTEM);
    }

    /**
     * Warns if a handover would be slow, since both daemons sync many times. That is no reason to
     * refuse it: HA is stopped meanwhile, and the way back to pmxcfs must stay open.
     */
    public static Optional<String> busyDiskWarning() {
        if (DiskCheck.probeOf(DataDirectory.OF_SYSTEM).isQuick()) {
            return Optional.empty();
        }
        return Optional.of(
                "the disk is busy (a sync takes over %d s), so /etc/pve may be away for minutes; if you can, switch when no backup or restore runs"
                        .formatted(DiskCheck.SYNC_MAX.toSeconds()));
    }

    // --- service install ------------------------------------------------------------------------

    /**
     * Plans the installation of the service, and the switch to it if pmxcfs serves the node.
     *
     * @param given options that replace the stored ones
     */
    public SwitchPlan install(Optional<String> given, boolean diverts) throws IOException {
        Server server = server();
        if (server == Server.PMXCFS_BY_HAND) {
            throw new UserException(
                    "a pmxcfs that systemd has not started serves this node: stop it with 'killall pmxcfs', run 'systemctl start pve-cluster', and then this again");
        }
        boolean isObserved = isObserved();
        String options = serviceOptions(given, isObserved);
        requireNoHiddenFiles(server, inRoot(dataDir(options)), isObserved);
        boolean isHandover =
                server == Server.PMXCFS || (isUnfinished() && server != Server.JPMXCFS_BY_HAND);

        List<Step> plan = new ArrayList<>(List.of(steps.writeService(options)));
        if (!isObserved && !service.isEnabled() && observer.hasOptions()) {
            plan.add(steps.forgetObserver());
        }
        if (server == Server.PMXCFS) {
            plan.add(steps.stopPmxcfs());
        }
        if (isObserved && observer.file().isPresent()) {
            plan.add(steps.replaceObserver());
        }
        plan.add(steps.enableService());
        if (diverts || isDiverted()) { // they follow to another installation
            plan.add(steps.divert());
        }
        if (!isHandover) {
            return withoutHandover(server, plan, options);
        }
        requireSystemData(options);
        MountState before = MountState.read();
        plan.add(steps.startService(before));
        List<Step> rollback = backToPmxcfs(MountState.READ_ONLY);
        if (isObserved) {
            rollback.add(steps.startObserver());
        }
        rollback.add(steps.deleteService(service.options()));
        return new SwitchPlan(
                Optional.of(
                        new Handover(
                                PMXCFS, JPMXCFS, new HaPause(systemctl, before), plan, rollback)),
                List.of(),
                () -> List.of("jpmxcfs serves /etc/pve; to go back: jpmxcfs service uninstall"));
    }

    /**
     * Refuses a database that the first start would refuse, before pmxcfs is stopped. After a crash
     * of jpmxcfs, only the start can tell such a database from one that it rebuilds.
     */
    private static void requireNoHiddenFiles(Server server, DataDirectory data, boolean isObserved)
            throws IOException {
        if ((server != Server.PMXCFS && server != Server.NONE)
                || !Files.isReadable(data.database())
                || NodeState.isMember(data)) {
            return;
        }
        boolean hasJournal = Files.exists(data.journal());
        if (server == Server.NONE && hasJournal && DatabaseFingerprint.isLeftOpen(data)) {
            return;
        }
        Optional<String> refusal;
        try (ReadableDatabase readable = ReadableDatabase.of(data.database())) {
            Path file = readable.path();
            refusal =
                    HiddenFiles.refusalOfStart(
                            data, file, DatabaseOrigin.of(file), hasJournal || isObserved);
        } catch (IOException unreadable) {
            return; // the start reports that, and a handover is rolled back
        }
        if (refusal.isPresent()) {
            throw new UserException(refusal.get());
        }
    }

    /**
     * Completes an installation where pmxcfs does not serve. A service that runs from another
     * installation is restarted, unless that is a downgrade, which needs steps of its own.
     */
    private SwitchPlan withoutHandover(Server server, List<Step> plan, String options)
            throws IOException {
        Optional<RunningProgram> running = systemctl.programOf(ServiceUnit.NAME);
        Optional<RunningProgram> other = steps.isRunningOwn() ? Optional.empty() : running;
        Optional<String> newer =
                other.map(RunningProgram::version)
                        .filter(version ->
                                ProgramVersion.isOlder(ProgramVersion.current(), version));
        if (other.isPresent() && newer.isEmpty()) {
            plan.add(steps.restartService(MountState.read()));
        }
        if (service.replacesCopy()
                && newer.isEmpty()
                && (running.isPresent() || server == Server.NONE)) {
            plan.add(steps.deleteCopy());
        }
        return new SwitchPlan(
                Optional.empty(),
                plan,
                () -> {
                    String next = nextStep(server);
                    if (other.isPresent() && service.startsOwn()) {
                        next =
                                newer.map(NodeSwitch::downgradeAdvice)
                                        .orElse(
                                                "it was restarted, and runs version "
                                                        + ProgramVersion.current());
                    }
                    String command = (service.started().program() + " " + options).strip();
                    return List.of(
                            "installed %s, which runs %s".formatted(service.target(), command),
                            "it starts with the system; " + next);
                });
    }

    private static String downgradeAdvice(String running) {
        return "the newer version %s runs until the next restart, so first read \"Downgrade\" in the manual's upgrade.md"
                .formatted(running);
    }

    /**
     * Returns what the administrator's files for {@code pve-cluster.service} will do to the
     * service, a sentence each. Refuses those with which it cannot start, unless it runs.
     */
    public List<String> checkFilesOfAlias(boolean isDryRun) throws IOException {
        Optional<Path> whole = service.unitInPlaceOfAlias();
        if (whole.isPresent()) {
            throw new UserException(
                    "%s is in the place of the link that gives jpmxcfs this name: move its changes into a drop-in ('systemctl edit pve-cluster'), and delete it"
                            .formatted(whole.get()));
        }
        if (!isDryRun) {
            systemctl.reload(); // the installation does so too, which brings in new drop-ins
        }
        List<Finding> findings = AliasDropIns.check(systemctl);
        Optional<Finding> fatal = findings.stream().filter(Finding::preventsStart).findFirst();
        if (fatal.isPresent() && server() != Server.SERVICE) {
            throw new UserException(fatal.get().text() + ", and run this again");
        }
        return findings.stream().map(Finding::text).toList();
    }

    private boolean isDiverted() throws IOException {
        return new Diversion(root, Diversion.PMXCFS).exists();
    }

    private boolean isObserved() throws IOException {
        return observer.isEnabled()
                || ((isUnfinished() || steps.isObserverBeingReplaced()) && observer.hasOptions());
    }

    /** What {@link #install} gives up, a sentence each. */
    public List<String> lossesOfInstall(Optional<String> given) throws IOException {
        boolean isObserved = isObserved();
        UnitOptions stored = UnitOptions.parse(service.options());
        UnitOptions next = UnitOptions.parse(serviceOptions(given, isObserved));
        if (isObserved) {
            return sentences(
                    stored.removalBy(next), UnitOptions.parse(observer.options()).loweringBy(next));
        }
        return sentences(
                stored.removalBy(next),
                stored.loweringBy(next).filter(_ -> service.file().isPresent()));
    }

    /** Warns if the first start after {@link #install} needs a long replay. */
    public Optional<String> replayOfInstall(Optional<String> given) throws IOException {
        Server server = server();
        if (server == Server.SERVICE || server == Server.JPMXCFS_BY_HAND) {
            return Optional.empty();
        }
        String options = serviceOptions(given, isObserved());
        DataDirectory data = inRoot(dataDir(options));
        boolean takesObserved = hasSystemData(options) && Files.notExists(data.journal());
        return ReplayForecast.warning(
                data.database(), takesObserved ? inRoot(DataDirectory.OBSERVED.path()) : data);
    }

    private DataDirectory inRoot(Path path) {
        return new DataDirectory(root.resolve(Path.of("/").relativize(path)));
    }

    private static List<String> sentences(Optional<String> removal, Optional<String> lowering) {
        return Stream.concat(removal.stream(), lowering.stream()).toList();
    }

    /** Those that were given count most, then the observer's, then the stored ones. */
    private String serviceOptions(Optional<String> given, boolean isObserved) throws IOException {
        String own = given.isPresent() ? given.get().strip() : service.options();
        UnitOptions carried = UnitOptions.parse(isObserved ? observer.options() : "").shared();
        if (carried.isEmpty()) {
            return own;
        }
        UnitOptions parsed = UnitOptions.parse(own);
        return plain(given.isPresent() ? carried.with(parsed) : parsed.with(carried)).text();
    }

    private UnitOptions plain(UnitOptions options) throws UserException {
        if (!options.isPlain()) {
            throw new UserException(
                    "%s: options with quotes, backslashes or dollars cannot be carried over; write them without"
                            .formatted(service.defaults()));
        }
        return options;
    }

    private void requireSystemData(String options) throws UserException {
        if (!hasSystemData(options)) {
            throw new UserException(
                    "with --data-dir, the service would not serve the configuration of pmxcfs: name its options without that one, by --with");
        }
    }

    private static boolean hasSystemData(String options) {
        return dataDir(options).equals(DataDirectory.OF_SYSTEM.path());
    }

    private static Path dataDir(String options) {
        return UnitOptions.parse(options)
                .dataDir()
                .map(path -> Path.of("/").resolve(path).normalize())
                .orElse(DataDirectory.OF_SYSTEM.path());
    }

    private String nextStep(Server server) {
        return switch (server) {
            case SERVICE -> "apply changes with 'systemctl restart jpmxcfs'";
            case JPMXCFS_BY_HAND ->
                    "replace the daemon that was started by hand with 'jpmxcfs umount && systemctl start jpmxcfs'";
            default ->
                    systemctl.isRunning()
                            ? "start it now with 'systemctl start jpmxcfs'"
                            : "systemd is not running now";
        };
    }

    // --- service uninstall ----------------------------------------------------------------------

    /** Plans the removal of the service, and the switch to pmxcfs where that is installed. */
    public SwitchPlan uninstall(boolean allowsObserver) throws IOException {
        if (service.file().isEmpty() && !isUnfinished()) {
            throw new UserException(
                    ServiceUnit.NAME
                            + " is not installed: 'jpmxcfs service install' would install it");
        }
        String options = service.options();
        boolean hasPmxcfs = ServiceUnit.hasPmxcfs(root);
        requireNoMember(options, hasPmxcfs);
        Server server = server();
        boolean isInUse = service.isEnabled() || server == Server.SERVICE;
        boolean canStartPmxcfs =
                hasPmxcfs
                        && hasSystemData(options)
                        && server != Server.JPMXCFS_BY_HAND
                        && server != Server.PMXCFS_BY_HAND;
        boolean isHandover = canStartPmxcfs && systemctl.isRunning() && (isInUse || isUnfinished());

        UnitOptions own = UnitOptions.parse(options);
        boolean observes =
                allowsObserver
                        && canStartPmxcfs
                        && (observer.hasOptions() || (isInUse && !own.shared().isEmpty()));
        List<Step> first = new ArrayList<>();
        List<Step> last = new ArrayList<>();
        if (observes && isInUse) {
            UnitOptions stored = UnitOptions.parse(observer.options()).withoutShared();
            first.add(steps.keepObserverOptions(plain(stored.with(own.shared())).text()));
        }
        if (observes) {
            last.add(steps.startObserver());
        }
        boolean areCarried = observes && own.isPlain() && (isInUse || isHandover);
        last.add(steps.deleteService(areCarried ? own.withoutShared().text() : options));
        List<String> outcome = uninstalled(server, isHandover, observes, allowsObserver);
        DataDirectory data = inRoot(dataDir(options));
        HiddenFiles.warning(data, List.of(), HiddenFiles.stoppedRepair(data))
                .ifPresent(outcome::add);
        if (!isHandover) {
            first.add(steps.stopService());
            if (canStartPmxcfs) {
                first.add(steps.completeDatabase(data));
            }
            first.add(steps.disableService());
            first.addAll(last);
            return new SwitchPlan(Optional.empty(), first, () -> outcome);
        }
        MountState before = MountState.read();
        first.addAll(backToPmxcfs(before));
        return new SwitchPlan(
                Optional.of(
                        new Handover(
                                JPMXCFS,
                                PMXCFS,
                                new HaPause(systemctl, before),
                                first,
                                backToService())),
                last,
                () -> outcome);
    }

    private List<Step> backToPmxcfs(MountState before) {
        return new ArrayList<>(
                List.of(
                        steps.stopService(),
                        steps.completeDatabase(DataDirectory.OF_SYSTEM),
                        steps.disableService(),
                        steps.startPmxcfs(before)));
    }

    private List<Step> backToService() throws IOException {
        List<Step> back = new ArrayList<>(List.of(steps.stopPmxcfs(), steps.enableService()));
        back.add(steps.startService(MountState.READ_ONLY));
        if (isDiverted()) {
            back.add(steps.divert());
        }
        return back;
    }

    /** A witness without pmxcfs has no {@code /etc/pve} to lose. */
    private void requireNoMember(String options, boolean hasPmxcfs) throws IOException {
        DataDirectory data = inRoot(dataDir(options));
        if (NodeState.isMember(data) && (hasPmxcfs || ClusterFiles.hasMount(data))) {
            throw new UserException(
                    "this node is a member of a Raft cluster, where pmxcfs must not serve /etc/pve: first run 'jpmxcfs cluster switch-engine corosync' for the whole cluster, or 'jpmxcfs node separate' for this node");
        }
    }

    private List<String> uninstalled(
            Server server, boolean isHandover, boolean observes, boolean allowsObserver) {
        List<String> lines = new ArrayList<>(List.of("uninstalled " + ServiceUnit.NAME));
        if (isHandover) {
            lines.add("pmxcfs serves /etc/pve");
        } else if (server == Server.SERVICE) {
            lines.add("nothing serves /etc/pve now; its data stays");
        }
        if (observes) {
            lines.add("the observer continues the history");
        } else if (allowsObserver && ServiceUnit.hasPmxcfs(root)) {
            lines.add("to continue the history beside pmxcfs: jpmxcfs observe --install");
        }
        return lines;
    }

    // --- observe --install and --uninstall ------------------------------------------------------

    /** What {@link #installObserver} gives up, a sentence each. */
    public List<String> lossesOfObserver(String options) throws IOException {
        requireNoService();
        if (options.isEmpty() || !observer.hasOptions()) {
            return List.of();
        }
        UnitOptions stored = UnitOptions.parse(observer.options());
        UnitOptions next = UnitOptions.parse(options);
        return sentences(stored.removalBy(next), stored.loweringBy(next));
    }

    private void requireNoService() throws IOException {
        if (service.isEnabled() || server() == Server.SERVICE) {
            // The units conflict: its start would stop the service.
            throw new UserException(
                    "jpmxcfs serves this node and keeps the history itself; 'jpmxcfs service uninstall' gives it back to pmxcfs");
        }
    }

    /** Installs and starts the observer; without options, it keeps the stored ones. */
    public void installObserver(String options) throws IOException {
        requireNoService();
        steps.keepObserverOptions(options.isEmpty() ? observer.options() : options).action().run();
        steps.startObserver().action().run();
        if (observer.replacesCopy()) {
            observer.deleteUnusedCopy();
        }
    }

    /** Stops the observer, and removes its unit and its options. */
    public void uninstallObserver() throws IOException {
        steps.disableObserver();
        observer.removeOptions();
        steps.delete(observer);
    }
}
