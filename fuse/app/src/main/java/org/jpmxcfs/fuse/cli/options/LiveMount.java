package org.jpmxcfs.fuse.cli.options;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.author.UserNames;
import org.jpmxcfs.fuse.cli.hosted.HostedRun;
import org.jpmxcfs.fuse.cluster.membership.MemberRemoval;
import org.jpmxcfs.fuse.cluster.membership.MembershipFile;
import org.jpmxcfs.fuse.control.ControlClient;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.data.DaemonCommands;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.files.MountedFiles;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.health.Health;
import org.jpmxcfs.fuse.machine.DaemonSockets;
import org.jpmxcfs.fuse.machine.DaemonUser;
import org.jpmxcfs.fuse.machine.DaemonWait;
import org.jpmxcfs.fuse.machine.DemoDirectory;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.fuse.machine.systemd.ServiceUnit;
import org.jpmxcfs.fuse.machine.systemd.Systemctl;
import org.jpmxcfs.fuse.node.NodeConfig;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.status.PmxcfsState;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.log.util.UserException;

/** A mount on this machine, or the place of a daemon without one, and the status of its daemon. */
public record LiveMount(Path point, NodeStatus status) {
    // A daemon that is stopped or stuck leaves its readers waiting in the kernel.
    private static final Duration ANSWER_WITHIN = Request.ANSWER_WITHIN;

    /**
     * All mounts of this machine: a silent daemon is slow or stuck, a denied one is another user's.
     */
    public record All(List<LiveMount> live, List<Path> silent, List<Path> dead, List<Path> denied) {
        public All() {
            this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        }

        /** The mount at the system's mount point, otherwise the only one apart from past states. */
        public Optional<LiveMount> main() {
            List<LiveMount> present =
                    live.stream()
                            .filter(mount -> !mount.status.isPast() && !isOfDemo(mount.point))
                            .toList();
            return live.stream()
                    .filter(mount -> mount.point.equals(NodeConfig.Mount.POINT_OF_SYSTEM))
                    .findFirst()
                    .or(() -> present.stream().filter(mount -> present.size() == 1).findFirst());
        }
    }

    /** A mount for commands that change the node itself; fails if pmxcfs serves it. */
    public static LiveMount served(Path point) throws UserException {
        LiveMount mount = at(point);
        if (mount.isObserved()) {
            throw new UserException(
                    "%s: pmxcfs serves this node, and jpmxcfs only observes it: use Proxmox's own tools, or let jpmxcfs serve it with 'jpmxcfs service install'"
                            .formatted(point));
        }
        return mount;
    }

    /** The mount at a given mount point; for null the default mount, otherwise the system's. */
    public static LiveMount atOrDefault(Path given) throws UserException {
        if (given != null) {
            return at(given.toAbsolutePath().normalize());
        }
        Optional<LiveMount> usual = defaultMount();
        try {
            return usual.isPresent() ? usual.get() : at(NodeConfig.Mount.POINT_OF_SYSTEM);
        } catch (UserException missing) {
            throw demoAdvice()
                    .map(advice ->
                            new UserException(
                                    missing.getMessage() + "; " + advice, missing.getCause()))
                    .orElse(missing);
        }
    }

    /**
     * The mount that a command uses if none is given: the one that contains the working directory,
     * otherwise the system's, otherwise the only one. Fails if it could be one of several.
     */
    static Optional<LiveMount> defaultMount() throws UserException {
        Optional<Path> around = MountPoints.above(HostedRun.workingDirectory());
        if (around.isEmpty()) {
            around = DataDirLock.mountPoint(DataDirectory.usual());
        }
        if (around.isEmpty()) {
            around =
                    DataDirLock.mountPoint(DataDirectory.OBSERVED).filter(DaemonSockets::hasDaemon);
        }
        return around.isPresent() ? Optional.of(at(around.get())) : only(candidates(points()));
    }

    /** The mounts that can be the default. A demo's mounts never are, even if only one is left. */
    private static All candidates(List<Path> points) throws UserException {
        List<Path> others = points.stream().filter(point -> !isOfDemo(point)).toList();
        if (others.isEmpty() && !points.isEmpty() && !hasOwnNode()) {
            throw ambiguity(points);
        }
        return all(others);
    }

    /**
     * The mount point for a command that monitors, stops or reconfigures a node, if none is given.
     * On a machine with a node of its own, a mounted copy never stands in for that node.
     */
    static Path defaultNode() throws UserException {
        Path system = NodeConfig.Mount.POINT_OF_SYSTEM;
        Optional<Path> apart = enclosingDemoMount().or(LiveMount::mountOfOrdinaryUser);
        if (apart.isPresent() || MountPoints.isMounted(system)) {
            return apart.orElse(system);
        }
        if (hasOwnNode()) {
            return DataDirLock.mountPoint(DataDirectory.OF_SYSTEM).orElse(system);
        }
        Optional<Path> around =
                MountPoints.above(HostedRun.workingDirectory()).filter(MountPoints::isOurs);
        if (around.isPresent()) {
            return around.get();
        }
        // Dead mounts count, too: the survivor of several nodes is not the only one.
        List<Path> points = points();
        if (points.size() == 1 && !isOfDemo(points.get(0))) {
            return points.get(0);
        }
        All mounts = candidates(points);
        Optional<LiveMount> only = only(mounts);
        if (!mounts.dead().isEmpty()) {
            throw ambiguity(points);
        }
        return only.map(LiveMount::point).orElse(system);
    }

    /** The mount with the default data directory of this user, unless that is root. */
    private static Optional<Path> mountOfOrdinaryUser() {
        return DaemonUser.CURRENT.isRoot()
                ? Optional.empty()
                : DataDirLock.mountPoint(DataDirectory.of(DaemonUser.CURRENT));
    }

    /** Whether this machine is set up as a node, which may be stopped. */
    private static boolean hasOwnNode() {
        return Files.exists(DataDirectory.OF_SYSTEM.journal())
                || Files.exists(DataDirectory.OF_SYSTEM.database())
                || Files.exists(DataDirectory.OBSERVED.path())
                || ServiceUnit.hasPmxcfs(Path.of("/"))
                || ServiceUnit.isInPlaceOfPmxcfs()
                || DaemonSockets.hasDaemon(NodeConfig.Mount.POINT_OF_SYSTEM);
    }

    /** The mount of a demo that contains the working directory. */
    static Optional<Path> enclosingDemoMount() {
        return MountPoints.above(HostedRun.workingDirectory()).filter(LiveMount::isOfDemo);
    }

    /** How to choose a demo that is mounted beside this machine's own node; empty without one. */
    static Optional<String> demoAdvice() {
        try {
            return MountPoints.ours().stream()
                    .filter(LiveMount::isOfDemo)
                    .min(Comparator.naturalOrder())
                    .map(point -> "for the demo, add --mount=" + ShellWord.of(point));
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    private static boolean isOfDemo(Path point) {
        return DemoDirectory.ofMount(point).isPresent();
    }

    private static UserException ambiguity(List<Path> points) {
        return new UserException(
                "no node is the default among the mounts %s; choose one, as with --mount=%s"
                        .formatted(
                                String.join(
                                        ", ",
                                        points.stream().map(Path::toString).sorted().toList()),
                                ShellWord.of(points.get(0))));
    }

    /** Refuses a {@code --data-dir} that contradicts {@code --mount}. */
    void requireData(DataDirectory given) throws UserException {
        if (!MountPoints.resolved(given.path()).equals(MountPoints.resolved(data().path()))) {
            throw new UserException(
                    "the mount %s has its data in %s, not in %s; give either --mount or --data-dir"
                            .formatted(point, data(), given));
        }
    }

    /** Whether this machine has the history of an observer, and none of a node. */
    public static boolean isSystemObserved() {
        return Files.isDirectory(DataDirectory.OBSERVED.journal())
                && Files.notExists(DataDirectory.OF_SYSTEM.journal());
    }

    /** Whether the system's mount belongs to pmxcfs, so that our daemon there is an observer. */
    public static boolean isLeftToPmxcfs() {
        return DataDirLock.isTakenByPmxcfs(DataDirectory.OF_SYSTEM)
                || DaemonCommands.of(DataDirectory.OF_SYSTEM).isPmxcfs()
                || (isSystemObserved() && !ServiceUnit.isInPlaceOfPmxcfs());
    }

    /**
     * Whether pmxcfs runs on a machine that has an observer. The mount, which may hang, is not
     * asked.
     */
    private static boolean isObservedPmxcfsRunning() {
        return isSystemObserved() && DataDirLock.isTakenByPmxcfs(DataDirectory.OF_SYSTEM);
    }

    /** What to do where no observer answers. Mounting jpmxcfs would take the place of pmxcfs. */
    public static String observerAdvice() {
        return isObservedPmxcfsRunning()
                        || Files.exists(NodeConfig.Mount.POINT_OF_SYSTEM.resolve(".version"))
                ? observerStart()
                : "pmxcfs and its observer are not running; start them with %s and %s"
                        .formatted(
                                DaemonCommands.ofPmxcfs().start(),
                                DaemonCommands.ofObserver().start());
    }

    private static String observerStart() {
        return new Systemctl(Path.of("/")).isStarting(ServiceUnit.OBSERVER)
                ? "the observer is starting; try again in some seconds"
                : "the observer is not running; start it with "
                        + DaemonCommands.ofObserver().start();
    }

    /** The only live mount of these, apart from past states. */
    static Optional<LiveMount> only(All mounts) throws UserException {
        if (!mounts.denied().isEmpty()) {
            throw denial(mounts.denied().get(0));
        }
        if (!mounts.silent().isEmpty()) {
            throw new UserException(
                    "%s: its daemon does not answer in time; choose a node with --mount or --data-dir"
                            .formatted(mounts.silent().get(0)));
        }
        // A past state is mounted beside the live one, from the same directory.
        Map<String, LiveMount> byDataDir = new LinkedHashMap<>();
        mounts.live().stream()
                .filter(mount -> !mount.status.isPast())
                .forEach(mount -> byDataDir.put(mount.status.daemon().dataDir(), mount));
        if (byDataDir.size() > 1) {
            throw ambiguity(byDataDir.values().stream().map(LiveMount::point).toList());
        }
        return byDataDir.values().stream().findFirst();
    }

    /** Finds all mounts, and the daemon of the system without one, and asks them. */
    public static All all() throws UserException {
        return all(points());
    }

    private static List<Path> points() throws UserException {
        List<Path> points;
        try {
            points = new ArrayList<>(MountPoints.ours());
        } catch (IOException unreadable) {
            throw new UserException(FailureText.of(unreadable), unreadable);
        }
        Path usual = NodeConfig.Mount.POINT_OF_SYSTEM;
        if (!points.contains(usual) && DaemonSockets.hasDaemon(usual)) {
            points.add(usual); // a witness or standby
        }
        return points;
    }

    private static All all(List<Path> points) {
        All all = new All();
        for (Path point : points) {
            try {
                LiveMount mount = at(point);
                // Seen through another mount, such as a bind mount, it is not this one.
                if (mount.status.daemon().mountPoint().equals(point.toString())) {
                    all.live().add(mount);
                }
            } catch (UserException failed) {
                // Other failures are ignored, because the table also lists file systems of other
                // programs.
                if (failed.getCause() != null && MountPoints.isDisconnection(failed.getCause())) {
                    all.dead().add(point);
                } else if (isLate(failed)) {
                    all.silent().add(point);
                } else if (isDenied(failed)) {
                    all.denied().add(point);
                }
            }
        }
        return all;
    }

    /** The mount at a mount point, whose daemon must answer in time; see {@link DaemonWait}. */
    public static LiveMount at(Path point) throws UserException {
        try {
            return new LiveMount(point, statusAt(point));
        } catch (IOException failed) {
            throw failure(point, failed);
        }
    }

    /** Makes calls to the daemon at a mount point, but does not wait for a disk that hangs. */
    public static <T> T unlessBlocked(Path point, DaemonWait.Call<T> calls) throws UserException {
        try {
            // The client of a hosted command has its own limit.
            return HostedRun.current().isPresent()
                    ? calls.run()
                    : DaemonWait.callUnlessBlocked(DaemonSockets.of(point), calls);
        } catch (IOException failed) {
            throw failure(point, failed);
        }
    }

    private static NodeStatus statusAt(Path point) throws IOException {
        Optional<HostedRun> hosted = HostedRun.current();
        if (hosted.isPresent()) {
            hosted.get().requireOwn(point);
            return hosted.get().ask(new Request.Status());
        }
        // The socket comes first: no signal ends the wait for a mount whose daemon is stuck.
        Optional<NodeStatus> answered = statusBySocket(point);
        if (answered.isPresent() && !answered.get().daemon().hasMount()) {
            return answered.get();
        }
        if (point.equals(NodeConfig.Mount.POINT_OF_SYSTEM)
                && answered.isEmpty()
                && !DaemonSockets.hasDaemon(point)
                && isObservedPmxcfsRunning()) {
            throw DaemonSockets.absenceAt(DaemonSockets.of(point)); // pmxcfs has no status
        }
        try {
            return statusByFile(point); // it proves that the mount is there, and answers
        } catch (NoSuchFileException notMounted) {
            if (answered.isPresent()) {
                throw notMounted; // it was unmounted, and has not ended yet
            }
            return ControlClient.ask(point, new Request.Status()); // fails with the reason
        }
    }

    private static Optional<NodeStatus> statusBySocket(Path point) throws SocketTimeoutException {
        try {
            return DaemonSockets.isServed(DaemonSockets.of(point))
                    ? Optional.of(ControlClient.ask(point, new Request.Status()))
                    : Optional.empty();
        } catch (SocketTimeoutException late) {
            throw late;
        } catch (IOException stopping) {
            return Optional.empty(); // its mount may wait for the next daemon
        }
    }

    private static NodeStatus statusByFile(Path point) throws IOException {
        byte[] json =
                DaemonWait.call(
                        DaemonSockets.of(point),
                        ANSWER_WITHIN,
                        () -> Files.readAllBytes(point.resolve(MountPoints.STATUS_FILE)));
        return StatusJson.find(json, NodeStatus.class)
                .orElseThrow(() ->
                        new UserException(
                                point + ": what is mounted here is another version of jpmxcfs"));
    }

    private static UserException silence(Path point, Duration waited, SocketTimeoutException late) {
        // Beside an observer, the mount is that of pmxcfs, and must stay.
        boolean isObserver =
                point.equals(NodeConfig.Mount.POINT_OF_SYSTEM)
                        && DataDirLock.isTakenByPmxcfs(DataDirectory.OF_SYSTEM);
        if (isObserver && !DaemonSockets.hasDaemon(point)) {
            return new UserException(point + ": " + PmxcfsState.HUNG.trouble().orElseThrow(), late);
        }
        String daemon = point + (isObserver ? ": the observer " : ": its daemon ");
        if (late instanceof DaemonWait.SlowException
                || late instanceof DaemonWait.BlockedException) {
            return new UserException(daemon + late.getMessage(), late);
        }
        String finding =
                late instanceof DaemonWait.HungException
                        ? late.getMessage()
                        : "does not answer within %d s, and may only be slow; check the load and the disks of this machine"
                                .formatted(waited.toSeconds());
        String remedy =
                isObserver
                        ? "run " + DaemonCommands.ofObserver().restart()
                        : "kill it, and run " + DaemonCommands.at(point).start();
        return new UserException(daemon + finding + "; if it stays so, " + remedy, late);
    }

    private static UserException failure(Path point, IOException cause) {
        if (cause instanceof UserException known) {
            return known;
        }
        if (cause instanceof SocketTimeoutException late) {
            return silence(point, ANSWER_WITHIN, late);
        }
        if (MountPoints.isDisconnection(cause)) {
            return new UserException(deadMountAdvice(point), cause);
        }
        if (cause instanceof NoSuchFileException
                && point.equals(NodeConfig.Mount.POINT_OF_SYSTEM)
                && isLeftToPmxcfs()) {
            return new UserException(point + ": " + observerAdvice(), cause);
        }
        if (cause instanceof NoSuchFileException && MountPoints.isPmxcfsAt(point)) {
            return new UserException(point + ": " + observerStart(), cause);
        }
        if (cause instanceof NoSuchFileException) {
            return new UserException(
                    "%s: jpmxcfs is not mounted here; 'jpmxcfs status' lists the mounts, and %s mounts it here%s"
                            .formatted(
                                    point,
                                    DaemonCommands.at(point).start(),
                                    dataDirReminder(point)),
                    cause);
        }
        if (cause instanceof AccessDeniedException) {
            return denial(point);
        }
        return new UserException(FailureText.of(cause), cause);
    }

    /** What to do about a mount whose daemon has died. */
    public static String deadMountAdvice(Path point) {
        if (point.equals(NodeConfig.Mount.POINT_OF_SYSTEM) && isLeftToPmxcfs()) {
            return point + ": " + observerAdvice();
        }
        return "%s: the daemon of this mount has died; mount it again with %s%s"
                .formatted(point, DaemonCommands.at(point).start(), dataDirReminder(point));
    }

    /** Only a running daemon can say which data directory belongs to another mount point. */
    private static String dataDirReminder(Path point) {
        return point.equals(NodeConfig.Mount.POINT_OF_SYSTEM) || isOfDemo(point)
                ? ""
                : " (add its --data-dir, if it had one)";
    }

    public static UserException denial(Path point) {
        int owner = MountPoints.userAt(point).orElse(DaemonUser.ROOT.uid());
        return new UserException(
                "%s: this user may not read the status of this mount; run it as %s"
                        .formatted(point, UserNames.nameOrId(owner)),
                new AccessDeniedException(point.toString()));
    }

    public static boolean isDenied(UserException failed) {
        return failed.getCause() instanceof AccessDeniedException;
    }

    public static boolean isLate(UserException failed) {
        return failed.getCause() instanceof SocketTimeoutException;
    }

    /** How its daemon is stopped and started. */
    public DaemonCommands commands() {
        return DaemonCommands.ofProcess(status.daemon().processId(), ownPoint(), data());
    }

    /** Whether pmxcfs serves the tree, and the daemon only follows it. */
    public boolean isObserved() {
        return status.order().mode() == OrderStatus.Mode.OBSERVER;
    }

    /** What a healthy daemon does, in one word. */
    public String activity() {
        return Health.activity(isObserved());
    }

    /**
     * The files of the tree. A witness or standby has none, only a bare directory, and beside an
     * observer they need pmxcfs.
     */
    public SharedFiles files() throws UserException {
        return files(FinalSync.filesAt(point));
    }

    private SharedFiles files(MountedFiles served) throws UserException {
        Optional<String> unusable = status.whyPmxcfsIsUnusable();
        if (unusable.isPresent() && HostedRun.current().isEmpty()) {
            throw new UserException(point + ": " + unusable.get());
        }
        if (!isObserved() && !MountPoints.isMounted(point) && !status.daemon().hasMount()) {
            throw new UserException(
                    "this member of the cluster has no mount: run the command on a node that has one");
        }
        return HostedRun.current()
                .map(HostedRun::files)
                .orElseGet(() -> isObserved() ? new ObservedMount(point) : served);
    }

    /**
     * The files for a change of the members or the engine, which the nodes sync by themselves. No
     * {@link FinalSync} follows: this node may have no quorum by then.
     */
    public SharedFiles membershipFiles() throws UserException {
        return files(new MountedFiles(point));
    }

    /** Removes members of its cluster through this mount. */
    public MemberRemoval memberRemoval() throws UserException {
        return new MemberRemoval(
                new MembershipFile(membershipFiles()), () -> at(point).status().order());
    }

    public DataDirectory data() {
        return new DataDirectory(Path.of(status.daemon().dataDir()));
    }

    /** Whether this user may send requests to the daemon; a past state takes none. */
    public boolean takesRequests() {
        return HostedRun.current().isPresent()
                || (status.socket() != null && DaemonSockets.isServed(socket()));
    }

    /** The place of a user's socket depends on the daemon's environment, so its status decides. */
    private Path socket() {
        return Optional.ofNullable(status.socket())
                .map(NodeStatus.Server::url)
                .map(url -> Path.of(url.replaceFirst("^unix:", "")))
                .filter(named -> !DaemonUser.CURRENT.isRoot() && DaemonUser.CURRENT.owns(named))
                .orElseGet(() -> DaemonSockets.of(ownPoint()));
    }

    /** The point may be a link, a bind mount or a further mount of the daemon. */
    private Path ownPoint() {
        return Path.of(status.daemon().mountPoint());
    }

    /**
     * Sends a request to the daemon, and returns the result.
     *
     * @throws RefusedException with the daemon's reason and remedy
     */
    public <R extends Record> R ask(Request<R> request) throws UserException {
        if (status.isPast()) {
            throw new RefusedException(
                    point + " shows the tree of a past moment",
                    "name the mount of the running node");
        }
        try {
            Optional<HostedRun> hosted = HostedRun.current();
            return hosted.isPresent()
                    ? hosted.get().ask(request)
                    : ControlClient.ask(ownPoint(), socket(), request);
        } catch (AccessDeniedException denied) {
            throw new UserException(
                    point + ": only root may ask this of the daemon; run it as root", denied);
        } catch (SocketTimeoutException late) {
            throw silence(point, request.answerWithin(), late);
        } catch (NoSuchFileException noSocket) {
            at(point); // fails if the daemon has ended
            throw new RefusedException(
                    "nothing listens at %s, the socket of the daemon".formatted(socket()),
                    "the daemon opens it again within 20 s, and 'jpmxcfs health' says if it cannot");
        } catch (IOException failed) {
            throw failure(point, failed);
        }
    }

    /**
     * Makes the daemon that uses a data directory write its newest changes to the database. A
     * daemon that stops leaves nothing unwritten, so without one there is nothing to do.
     *
     * @return the daemon's mount; empty without one
     */
    public static Optional<LiveMount> flush(DataDirectory data) throws UserException {
        Optional<Path> point = DataDirLock.mountPoint(data);
        if (point.isEmpty()) {
            return Optional.empty();
        }
        LiveMount mount = at(point.get());
        if (!mount.data().equals(data)) {
            return Optional.empty();
        }
        mount.ask(new Request.Flush());
        return Optional.of(mount);
    }
}
