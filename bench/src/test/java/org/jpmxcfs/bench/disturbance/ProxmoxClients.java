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
import java.util.stream.Stream;

/**
 * The clients on all nodes of a cluster, which use it as Proxmox VE does. A call that waits blocks
 * the lookups in its directory, so each activity has a directory of its own where Proxmox has.
 */
final class ProxmoxClients {
    static final String SAVE = "save";
    static final String READ = "read";
    static final String COUNTER = "counter/value";
    static final String COUNTER_LOCK = "priv/lock/counter";
    static final String CONSTANT = "constant/file";
    static final String CONTENT = "x".repeat(2_000) + "\n"; // more than a small MTU

    private static final long SAVE_MILLIS = 300;
    private static final long COUNT_MILLIS = 700;
    private static final long MOVE_MILLIS = 1_000;
    private static final long READ_MILLIS = 200;

    /** After a move, ssh and Perl take at least this long to start a command on the target. */
    private static final long REMOTE_COMMAND_MILLIS = 200;

    private final DisturbedCluster cluster;
    private final Observations seen;
    private final Attempts attempts;
    private final int slowdown;
    private final Set<String> migrating = ConcurrentHashMap.newKeySet();

    /** The pauses between writes are multiplied by {@code slowdown}. */
    ProxmoxClients(DisturbedCluster cluster, Observations seen, Attempts attempts, int slowdown) {
        this.slowdown = slowdown;
        this.cluster = cluster;
        this.seen = seen;
        this.attempts = attempts;
    }

    static String savesOf(DisturbedNode node) {
        return "nodes/node" + node.number() + "/saves";
    }

    static String guestsOf(DisturbedNode node) {
        return "nodes/node" + node.number() + "/qemu-server";
    }

    /** Creates the directories of the clients of {@code owner}, on the mount of {@code writer}. */
    static void makeDirectories(DisturbedNode writer, DisturbedNode owner) throws IOException {
        Files.createDirectories(writer.path(savesOf(owner)));
        Files.createDirectories(writer.path(guestsOf(owner)));
    }

    /** The name of the file of the migrating guest that starts on this node. */
    static String guestOf(DisturbedNode home) {
        return "10" + home.number() + ".conf";
    }

    /** The names of the guests' files of {@code holder}, as {@code reader} sees them. */
    static List<String> listGuests(DisturbedNode reader, DisturbedNode holder) throws IOException {
        try (Stream<Path> files = Files.list(reader.path(guestsOf(holder)))) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    /** One task for each client; they return after {@link Attempts#stop}. */
    List<Callable<Void>> tasks() {
        List<Callable<Void>> tasks = new ArrayList<>();
        for (DisturbedNode node : cluster.nodes()) {
            AtomicInteger serial = new AtomicInteger();
            AtomicInteger quorateDaemon = new AtomicInteger(-1);
            tasks.add(
                    attempts.every(
                            slowdown * SAVE_MILLIS,
                            node,
                            SAVE,
                            () -> save(node, serial.incrementAndGet())));
            tasks.add(
                    attempts.every(
                            slowdown * COUNT_MILLIS, node, "lock", () -> countUnderLock(node)));
            tasks.add(attempts.every(READ_MILLIS, node, READ, () -> read(node, quorateDaemon)));
            tasks.add(() -> {
                do {
                    migrateOneGuest(node);
                } while (attempts.pause(slowdown * MOVE_MILLIS));
                return null;
            });
        }
        return tasks;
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

    /** {@code quorateDaemon} names the run of the daemon that had quorum at the last read. */
    private void read(DisturbedNode node, AtomicInteger quorateDaemon) throws IOException {
        int daemon = node.daemonEnds();
        boolean isQuorate = node.isQuorate();
        if (quorateDaemon.getAndSet(isQuorate ? daemon : -1) == daemon && !isQuorate) {
            seen.quorumLosses.incrementAndGet();
        }
        node.calls().noteQuorum(isQuorate);
        Files.readAllBytes(node.path(".members"));
        if (!Files.readString(node.path(CONSTANT)).equals(CONTENT)) {
            throw new IOException("wrong content");
        }
    }

    /**
     * Moves one guest of this node to the next one, and looks for it there as a migration does. The
     * guest is claimed meanwhile, so that the target does not move it on.
     */
    private void migrateOneGuest(DisturbedNode source) throws InterruptedException {
        DisturbedNode target = cluster.after(source, 1);
        List<String> claimed = new ArrayList<>(); // one at most
        boolean hasSucceeded =
                attempts.runOnGuests(
                        source, "move", MOVE_MILLIS, () -> claimAndMove(source, target, claimed));
        for (String guest : claimed) {
            if (hasSucceeded) {
                Thread.sleep(REMOTE_COMMAND_MILLIS);
                String path = guestsOf(target) + "/" + guest;
                attempts.runOnGuests(
                        target, "arrival", MOVE_MILLIS, () -> lookForGuest(target, path));
            }
            migrating.remove(guest);
        }
    }

    private void claimAndMove(DisturbedNode source, DisturbedNode target, List<String> claimed)
            throws IOException {
        for (DisturbedNode home : cluster.nodes()) {
            String guest = guestOf(home);
            if (Files.exists(source.path(guestsOf(source)).resolve(guest))
                    && migrating.add(guest)) {
                claimed.add(guest);
                move(seen.moves, source, guest, source, target);
                return;
            }
        }
    }

    /** Moves a guest on the mount of {@code mover}, and records the outcome. */
    static void move(
            GuestMoves moves,
            DisturbedNode mover,
            String guest,
            DisturbedNode source,
            DisturbedNode target)
            throws IOException {
        try {
            Files.move(
                    mover.path(guestsOf(source)).resolve(guest),
                    mover.path(guestsOf(target)).resolve(guest),
                    StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            moves.failed(guest, source.number(), target.number());
            throw e;
        }
        moves.acknowledged(guest, source.number(), target.number());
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

    static void saveByRename(DisturbedNode node, String path, String content) throws IOException {
        Path temporary = Files.writeString(node.path(path + ".tmp." + node.number()), content);
        Files.move(temporary, node.path(path), StandardCopyOption.ATOMIC_MOVE);
    }
}
