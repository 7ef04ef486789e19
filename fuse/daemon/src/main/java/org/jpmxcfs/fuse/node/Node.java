package org.jpmxcfs.fuse.node;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.jpmxcfs.fuse.author.Processes;
import org.jpmxcfs.fuse.cluster.ordering.ReportStore;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.MovedHistory;
import org.jpmxcfs.fuse.data.OtherNodes;
import org.jpmxcfs.fuse.machine.PmxcfsCalls;
import org.jpmxcfs.fuse.machine.libc.Libc;
import org.jpmxcfs.fuse.machine.libc.ResidentMemory;
import org.jpmxcfs.fuse.machine.systemd.RestartTimeout;
import org.jpmxcfs.fuse.machine.systemd.ServiceJobs;
import org.jpmxcfs.fuse.machine.systemd.ServiceNotice;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node. It consists of its storage, the engine for its changes, and services, of which
 * the mount is one; they start in this order. A start that fails leaves nothing behind.
 */
public final class Node extends NodePart implements Mounted {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    private final long startMillis = System.currentTimeMillis();
    private final NodeConfig config;
    private final List<String> notices = new CopyOnWriteArrayList<>();
    private final CountDownLatch closing = new CountDownLatch(1);
    private Optional<NodeMount> mount = Optional.empty();
    private volatile NodeEngine engine;
    private volatile boolean isAwaitingSyncs; // for a restart
    private volatile boolean isRestart; // the stop began as part of one

    private Node(NodeConfig config) {
        this.config = config;
    }

    /**
     * Starts a node; the mount answers when this returns.
     *
     * @param progress follows the replay of the journal
     * @throws UserException when something is missing, in use or damaged; nothing is left behind
     *     then
     */
    public static Node start(NodeConfig config, ProgressListener progress) throws UserException {
        Node node = new Node(config);
        try {
            node.start(progress);
            return node;
        } catch (IOException e) {
            node.close();
            throw e instanceof UserException known ? known : new UserException(e);
        }
    }

    /** Removes the status entries that the observer of this machine has left in pmxcfs. */
    public static void withdrawObserver() throws IOException {
        new ReportStore.OfPmxcfs(new PmxcfsCalls(NodeConfig.Mount.POINT_OF_SYSTEM)).withdrawAll();
    }

    private synchronized void start(ProgressListener progress) throws IOException {
        ResidentMemory memory = started(lockMemory()); // first: clients wait for a restart
        if (config.mount().isPresent()) {
            mount = Optional.of(new NodeMount(config, config.mount().get(), this::note));
        }
        Processes processes = started(new Processes());
        boolean isNew =
                Files.notExists(config.data().path()) && !MovedHistory.awaits(config.data());
        DataDirLock lock = started(DataDirLock.take(config.data()));
        if (mount.isPresent()) {
            if (isNew) {
                started(this::deleteUnusedData);
            }
            started(mount.get()).claim(lock);
        } else {
            lock.recordMountPoint(config.place());
        }
        NodeStorage storage = started(new NodeStorage(config, lock, this::note));
        storage.open(progress);
        mount.ifPresent(at -> at.follow(storage.tree().listeners()));
        engine = started(new NodeEngine(config, storage, this::note));
        started(() -> endIfRestarting(storage));
        if (engine.isSingle()) {
            OtherNodes others = new OtherNodes(storage.tree(), Names.ofText(config.nodeName()));
            others.lines().forEach(this::note);
            others.formerName()
                    .ifPresent(former ->
                            note(
                                    "all guests belong to node %s, but this node is %s; if this host was renamed, run 'jpmxcfs node rename %s %s'"
                                            .formatted(
                                                    Names.toText(former),
                                                    config.nodeName(),
                                                    ShellWord.ofTree(former),
                                                    ShellWord.of(config.nodeName()))));
        }
        storage.prepareUpkeep(engine, this::evicted);
        engine.begin();
        started(storage.watch().start());
        started(storage.retention().guardSpace());
        engine.announce();
        NodeServices services =
                started(
                        new NodeServices(
                                config, startMillis, storage, engine, processes, this::note));
        services.start(mount, this::prepareRestart);
        // Work that reads the journal must not delay clients: it begins after the mount and ends
        // before it.
        started(storage.retention()).start();
        storage.beginAudit(engine);
        started(() -> beginRestart(storage));
        engine.follow();
        memory.start(List.of(config.data().path(), config.data().journal())); // it may be a link
        // A script may use the web UI at once. At a boot, Corosync must not wait for it.
        if (!ServiceNotice.isAwaited()) {
            services.awaitHistoryServices().ifPresent(notices::add); // it is logged already
        }
    }

    /** No call waits for an observer, so it may be swapped out. */
    private ResidentMemory lockMemory() {
        if (config.observed().isPresent()) {
            return ResidentMemory.unlocked();
        }
        ResidentMemory memory = ResidentMemory.lockedIfPrivileged();
        if (!memory.isLocked() && ServiceNotice.isAwaited()) {
            LOG.info("the daemon lacks CAP_IPC_LOCK, so calls may wait when the host swaps");
        }
        return memory;
    }

    /** Runs under the lock, for a data directory that this start has created. */
    private void deleteUnusedData() throws IOException {
        if (!mount.orElseThrow().hasMounted()) {
            FileTree.delete(config.data().path());
        }
    }

    private void note(String paragraph) {
        LOG.warn(paragraph);
        notices.add(paragraph);
    }

    /** Lets a slow flush end while the other parts stop, and begins no further one. */
    private void beginRestart(NodeStorage storage) {
        if (isRestart) {
            RestartTimeout.ofService(() -> isAwaitingSyncs || storage.isWaitingForDisk()).start();
            storage.materializer().askToStopFlushing();
        }
    }

    /** Waits for the syncs of an election and of the background while clients are still served. */
    private void prepareRestart() {
        if (isRestart) {
            isAwaitingSyncs = true;
            stopSyncing();
            // Last, because a backup soon evicts them again.
            StartFiles.readIntoCache(config.data(), config.machine().stateDir());
            isAwaitingSyncs = false;
        }
    }

    /**
     * Ends the process like a kill if systemd is about to start the next daemon, for which clients
     * wait by now. Closing the storage takes a dozen syncs, which is minutes on a busy disk, and
     * the next daemon needs none of them.
     */
    private void endIfRestarting(NodeStorage storage) {
        // An administrator may have replaced the restart by a stop meanwhile.
        if (isRestart
                && (mount.filter(NodeMount::isHandedOver).isPresent()
                        || ServiceJobs.isRestarting())) {
            storage.handOver(); // first, so that the engine can begin no sync
            engine.close();
            mount.ifPresent(NodeMount::close);
            Libc.exit(0);
        }
    }

    /** Another process owns the data directory: a clean stop would write to its files. */
    private void evicted() {
        mount.ifPresent(NodeMount::detach);
        Libc.exit(1);
    }

    /**
     * What an administrator should know after the start: repairs, a paragraph for each, and files
     * of a cluster in which this node takes no part; normally empty.
     */
    public List<String> notices() {
        return List.copyOf(notices);
    }

    /**
     * Why changes are refused, for people; empty while they are accepted. Waits some seconds for
     * quorum.
     */
    public Optional<String> readOnlyReason() {
        return engine.readOnlyReason();
    }

    @Override
    public void awaitStop() throws UserException {
        try {
            if (mount.isPresent()) {
                mount.get().awaitGone();
            } else {
                closing.await();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Stops all parts; what was acknowledged is on stable storage then. At a restart of the
     * service, this ends the process instead.
     */
    @Override
    public void close() {
        closing.countDown();
        mount.ifPresent(NodeMount::awaitSyncs); // first, so that all else goes on meanwhile
        isRestart = isRestart || ServiceJobs.isRestarting();
        // Calls that the next daemon would take over need not be ended with an error.
        boolean areCallsKept = isRestart && mount.filter(NodeMount::outlivesKill).isPresent();
        if (engine != null && !areCallsKept) {
            engine.sequencer().prepareStop();
        }
        super.close();
    }
}
