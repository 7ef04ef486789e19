package org.jpmxcfs.bench.disturbance;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The clients on all nodes of a cluster, which use it as Proxmox VE does. A call that waits blocks
 * the lookups in its directory, so each activity has a directory of its own where Proxmox has.
 */
final class ProxmoxClients {
    static final String COUNTER = "counter/value";
    static final String COUNTER_LOCK = "priv/lock/counter";
    static final String CONSTANT = "constant/file";
    static final String CONTENT = "x".repeat(2_000) + "\n"; // more than a small MTU

    private static final long SAVE_MILLIS = 300;
    private static final long COUNT_MILLIS = 700;
    private static final long MOVE_MILLIS = 1_000;
    private static final long RENEW_MILLIS = 5_000;
    private static final long READ_MILLIS = 200;

    /** After a move, ssh and Perl take at least this long to start a command on the target. */
    private static final long REMOTE_COMMAND_MILLIS = 200;

    private interface Activity {
        void run() throws IOException, InterruptedException;
    }

    private final DisturbedCluster cluster;
    private final Observations seen;
    private final Set<DisturbedNode> migrating = ConcurrentHashMap.newKeySet(); // by home
    private volatile boolean isStopped;

    ProxmoxClients(DisturbedCluster cluster, Observations seen) {
        this.cluster = cluster;
        this.seen = seen;
    }

    static String savesOf(DisturbedNode node) {
        return "nodes/node" + node.number() + "/saves";
    }

    static String guestsOf(DisturbedNode node) {
        return "nodes/node" + node.number() + "/qemu-server";
    }

    /** The file of the guest that starts on {@code home}, while it is on {@code holder}. */
    static String guest(DisturbedNode home, DisturbedNode holder) {
        return guestsOf(holder) + "/10" + home.number() + ".conf";
    }

    /** One task for each client; they return after {@link #stop}. */
    List<Callable<Void>> tasks() {
        List<Callable<Void>> tasks = new ArrayList<>();
        for (DisturbedNode node : cluster.nodes()) {
            AtomicInteger serial = new AtomicInteger();
            AtomicInteger quorateDaemon = new AtomicInteger(-1);
            tasks.add(every(SAVE_MILLIS, node, "save", () -> save(node, serial.incrementAndGet())));
            tasks.add(every(COUNT_MILLIS, node, "lock", () -> countUnderLock(node)));
            tasks.add(every(RENEW_MILLIS, node, "renewal", () -> renewAgentLock(node)));
            tasks.add(every(READ_MILLIS, node, "read", () -> read(node, quorateDaemon)));
            tasks.add(every(MOVE_MILLIS, node, "move", () -> moveGuest(node)));
        }
        return tasks;
    }

    void stop() {
        isStopped = true;
    }

    private Callable<Void> every(long millis, DisturbedNode node, String name, Activity activity) {
        return () -> {
            while (!isStopped) {
                attempt(node, name, activity);
                Thread.sleep(millis);
            }
            return null;
        };
    }

    /**
     * A call that the end of its own daemon interrupts fails with any program: it is no failure.
     */
    private void attempt(DisturbedNode node, String name, Activity activity)
            throws InterruptedException {
        int daemonEnds = node.daemonEnds();
        try {
            if (node.isUp()) {
                activity.run();
            }
        } catch (IOException e) {
            if (node.daemonEnds() == daemonEnds) {
                seen.failed(node, name, e);
            }
        }
    }

    private void save(DisturbedNode node, int serial) throws IOException {
        String path = savesOf(node) + "/" + serial;
        String content = serial + CONTENT;
        saveByRename(node, path, content);
        seen.saved(node, path, content);
    }

    private void countUnderLock(DisturbedNode node) throws IOException {
        if (lock(node.path(COUNTER_LOCK))) {
            int value = readCounter(node) + 1;
            saveByRename(node, COUNTER, String.valueOf(value));
            seen.counterValues.add(value);
            Files.delete(node.path(COUNTER_LOCK));
        }
    }

    private void renewAgentLock(DisturbedNode node) throws IOException {
        if (!lock(node.path("priv/lock/ha_agent_node" + node.number() + "_lock"))) {
            throw new IOException("refused");
        }
        saveByRename(node, "nodes/node" + node.number() + "/lrm_status", "{}");
        seen.renewed(node);
    }

    /** {@code quorateDaemon} names the run of the daemon that had quorum at the last read. */
    private void read(DisturbedNode node, AtomicInteger quorateDaemon) throws IOException {
        int daemon = node.daemonEnds();
        boolean isQuorate = node.isQuorate();
        if (quorateDaemon.getAndSet(isQuorate ? daemon : -1) == daemon && !isQuorate) {
            seen.quorumLosses.incrementAndGet();
        }
        if (!Files.readString(node.path(CONSTANT)).equals(CONTENT)) {
            throw new IOException("wrong content");
        }
    }

    /**
     * Moves one guest of this node to the next one, and looks for it there as a migration does. The
     * guest is claimed meanwhile, so that the target does not move it on.
     */
    private void moveGuest(DisturbedNode source) throws IOException, InterruptedException {
        DisturbedNode target = cluster.after(source, 1);
        for (DisturbedNode home : cluster.nodes()) {
            Path file = source.path(guest(home, source));
            if (Files.exists(file) && migrating.add(home)) {
                try {
                    Files.move(
                            file, source.path(guest(home, target)), StandardCopyOption.ATOMIC_MOVE);
                    seen.moves.incrementAndGet();
                    Thread.sleep(REMOTE_COMMAND_MILLIS);
                    attempt(target, "read", () -> lookForGuest(target, guest(home, target)));
                    return;
                } finally {
                    migrating.remove(home);
                }
            }
        }
    }

    private void lookForGuest(DisturbedNode target, String path) throws IOException {
        int daemon = target.daemonEnds();
        boolean wasQuorate = target.isQuorate();
        try {
            Files.readString(target.path(path));
        } catch (NoSuchFileException missing) {
            if (wasQuorate && target.isQuorate() && target.daemonEnds() == daemon) {
                seen.staleReads.incrementAndGet();
            }
        }
    }

    private static int readCounter(DisturbedNode node) throws IOException {
        try {
            return Integer.parseInt(Files.readString(node.path(COUNTER)));
        } catch (NumberFormatException e) {
            throw new IOException("wrong content", e);
        }
    }

    /** Takes a lock, or renews it if this node holds it. False if another node does. */
    private static boolean lock(Path lock) throws IOException {
        try {
            Files.createDirectory(lock);
            return true;
        } catch (FileAlreadyExistsException held) {
            try {
                Files.setLastModifiedTime(lock, FileTime.from(Instant.now()));
                return true;
            } catch (AccessDeniedException | NoSuchFileException notOurs) {
                return false;
            }
        }
    }

    private static void saveByRename(DisturbedNode node, String path, String content)
            throws IOException {
        Path temporary = Files.writeString(node.path(path + ".tmp." + node.number()), content);
        Files.move(temporary, node.path(path), StandardCopyOption.ATOMIC_MOVE);
    }
}
