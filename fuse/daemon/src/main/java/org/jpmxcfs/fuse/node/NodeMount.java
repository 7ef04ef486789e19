package org.jpmxcfs.fuse.node;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import org.jpmxcfs.fuse.data.DaemonCommands;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StrayFiles;
import org.jpmxcfs.fuse.machine.DaemonUser;
import org.jpmxcfs.fuse.machine.MountAccess;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.fuse.machine.libc.Libc;
import org.jpmxcfs.fuse.mount.ChangeScope;
import org.jpmxcfs.fuse.mount.Mount;
import org.jpmxcfs.fuse.mount.kernel.KernelMount;
import org.jpmxcfs.fuse.mount.kernel.KernelMounting;
import org.jpmxcfs.fuse.mount.kernel.MissedChanges;
import org.jpmxcfs.fuse.mount.ops.TreeOperations;
import org.jpmxcfs.fuse.mount.ops.WaitingSyncs;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.tree.TreeListeners;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The mount of a node, and the state of its mount point before and after. */
final class NodeMount implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeMount.class);

    private final NodeConfig.Mount settings;
    private final DataDirectory data;
    private final Consumer<String> notices;
    private final RunFiles runFiles;
    private final int gid;
    private final Handover handover;
    private final boolean isLeftBehind; // or waits for this process
    private Optional<MissedChanges> missed = Optional.empty();
    private volatile Mount mount; // null before it is mounted
    private volatile Optional<WaitingSyncs> syncs = Optional.empty(); // of the mount's clients
    private volatile boolean isEnding; // by this process
    private volatile boolean isHandedOver;

    /**
     * Makes sure that the node can be mounted.
     *
     * <p>The mount of a killed daemon stays until the last moment: clients get an error from it,
     * whereas in a bare directory they would find nothing, and write what the new mount hides.
     *
     * @param notices receives what an administrator should know, a paragraph each
     */
    NodeMount(NodeConfig config, NodeConfig.Mount settings, Consumer<String> notices)
            throws IOException {
        this.settings = settings;
        this.data = config.data();
        this.notices = notices;
        this.gid = groupId(settings.group());
        this.runFiles =
                new RunFiles(config.machine().access().isOwn(), config.machine().runDir(), gid);
        runFiles.awaitPredecessor(() -> DataDirLock.isTaken(data));
        handover = new Handover(config.machine().runDir());
        isLeftBehind =
                handover.isExpected()
                        || MountPoints.isLeftBehind(settings.point(), DaemonCommands::stopAt);
        if (!isLeftBehind) {
            MountPoints.requireDirectory(settings.point());
        }
        MountPoints.requireOutside(data.path(), settings.point());
        MountAccess.require();
    }

    /** The id of a group that must exist. An ordinary user's mount has no other readers. */
    static int groupId(String group) throws UserException {
        if (!DaemonUser.CURRENT.isRoot() && group.equals(NodeConfig.Mount.DEFAULT_GROUP)) {
            return DaemonUser.CURRENT.gid();
        }
        return Libc.groupId(group)
                .orElseThrow(() ->
                        new UserException(
                                "group %s: there is no such group; create it with 'groupadd --system %s', or name another with --group"
                                        .formatted(group, ShellWord.of(group))));
    }

    /** Whether it has mounted, so that clients may have written. */
    boolean hasMounted() {
        return mount != null;
    }

    /** Whether the next daemon would carry out the calls that wait if this one were killed. */
    boolean outlivesKill() {
        return handover.isProtected();
    }

    /** Whether it waits for the next daemon. */
    boolean isHandedOver() {
        return isHandedOver;
    }

    /** The group that may read the files. */
    int gid() {
        return gid;
    }

    /** Claims the mount point for the node that has locked the data directory. */
    void claim(DataDirLock lock) throws IOException {
        lock.recordMountPoint(settings.point());
        runFiles.starting();
        if (!isLeftBehind) {
            emptyPoint();
        }
    }

    /** Follows the changes of other nodes, if clients wait for the mount. */
    void follow(TreeListeners tree) {
        if (isLeftBehind) {
            missed = Optional.of(new MissedChanges(tree));
        }
    }

    /** Moves files away that the mount would hide, or refuses to start if it may not. */
    private void emptyPoint() throws IOException {
        Path point = settings.point();
        if (!settings.movesStrayFiles()) {
            MountPoints.requireEmpty(point);
            return;
        }
        try {
            new StrayFiles(data)
                    .collect(point, Instant.now())
                    .ifPresent(kept ->
                            notices.accept(
                                    "%s: files written there while nothing was mounted were moved to %s; list them with 'jpmxcfs stray list'"
                                            .formatted(point, kept)));
        } catch (IOException e) {
            notices.accept(
                    "%s: files written there while nothing was mounted could not be moved away, and are hidden by the mount; the next start will retry: %s"
                            .formatted(point, e.getMessage()));
        }
    }

    /**
     * Mounts, or takes over the mount of the last process, and returns what ends it. The mount
     * answers then.
     */
    AutoCloseable mount(TreeOperations operations, NodeEngine engine, NodeStorage storage)
            throws IOException {
        Path point = settings.point();
        syncs = Optional.of(operations.syncs());
        KernelMounting kernel =
                new KernelMounting(
                        operations,
                        engine.sequencer(),
                        gid,
                        engine.isSingle() ? ChangeScope.OWN : ChangeScope.SHARED,
                        storage.tree().listeners(),
                        handover.notes().filter(any -> engine.remembersChanges()),
                        missed.filter(any -> !engine.isSingle()));
        Mounting mounting = new Mounting(settings, kernel);
        Optional<Mount> taken = handover.receive(mounting);
        missed.ifPresent(MissedChanges::end);
        if (taken.isEmpty() && isLeftBehind) {
            MountPoints.clear(point, DaemonCommands::stopAt);
            emptyPoint();
        }
        mount = taken.isPresent() ? taken.get() : mounting.mount();
        if (mount instanceof KernelMount served) {
            handover.protect(served);
        }
        engine.beforeNextEngine(handover::discard);
        LOG.info(
                "{}: {}, binding {}",
                point,
                taken.isPresent() ? "mounted as before" : "mounted",
                mounting.binding());
        return () -> {
            isEnding = true;
            isHandedOver =
                    handover.end(
                            mount,
                            () -> storage.isWaitingForDisk() || operations.syncs().isAnyWaiting());
            if (isHandedOver) {
                storage.handOver();
            }
        };
    }

    /** Returns when the clients' present calls of fsync have ended, within 20 s. */
    void awaitSyncs() {
        if (syncs.filter(WaitingSyncs::isAnyWaiting).isPresent()) {
            LOG.info("the stop waits for calls of fsync, for 20 s at most");
            syncs.get().awaitPresentOnes();
        }
    }

    /** The files that show Proxmox's clients whether the mount answers or is about to stop. */
    RunFiles runFiles() {
        return runFiles;
    }

    /** Takes the mount away at once, and leaves everything else as it is. */
    void detach() {
        if (mount != null) {
            MountPoints.detach(settings.point());
        }
    }

    /**
     * Waits until it is unmounted, from outside or by the node.
     *
     * @throws UserException if the kernel has ended it
     */
    void awaitGone() throws InterruptedException, UserException {
        mount.awaitGone();
        if (!isEnding && MountPoints.isMounted(settings.point())) {
            throw new UserException(
                    settings.point()
                            + ": the kernel has aborted the mount, because a request had no answer for 10 minutes, or an administrator forced the abort");
        }
    }

    /** The node has stopped, or could not start. */
    @Override
    public void close() {
        runFiles.stopped();
    }
}
