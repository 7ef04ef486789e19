package org.jpmxcfs.bench.mount;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Files of a mount that are replaced as Proxmox's tools do it: a new file beside the old one, then
 * a rename. Each load returns how many files it replaced.
 */
public final class ReplacedFiles {
    private static final int BYTES = 512;
    private static final int GUESTS = 50;
    private static final double EDITS_PER_SECOND = 10;

    private static final int NODES = 3;
    private static final double ROUND_SECONDS = 5;
    private static final double BETWEEN_NODES_SECONDS = 1.2;
    private static final int ROUNDS_OF_MANAGER = 2;

    private final Path mount;
    private int count;

    public ReplacedFiles(Path mount) {
        this.mount = mount;
    }

    /** Creates the files for {@link #idleCluster}. */
    public void createStatusFiles() throws IOException {
        for (int node = 1; node <= NODES; node++) {
            Files.createDirectories(mount.resolve("nodes/node" + node));
            replaceNodeStatus(node);
        }
        Files.createDirectories(mount.resolve("ha"));
        Files.createDirectories(lock());
        replaceManagerStatus();
    }

    /** Creates the files for {@link #edits} and {@link #dense}. */
    void createGuests() throws IOException {
        Files.createDirectories(guest(0).getParent());
        replace(status());
        for (int guest = 0; guest < GUESTS; guest++) {
            replace(guest(guest));
        }
    }

    /**
     * Replaces what the HA services of three nodes write in a cluster where nothing happens: each
     * node its {@code lrm_status} every 5 s, and one the {@code manager_status} every 10 s, when it
     * also renews its lock.
     */
    public int idleCluster(int seconds) throws IOException, InterruptedException {
        int before = count;
        long startNanos = System.nanoTime();
        for (int round = 0; round * ROUND_SECONDS < seconds; round++) {
            double second = round * ROUND_SECONDS;
            for (int node = 1; node <= NODES; node++) {
                awaitSecond(startNanos, second + (node - 1) * BETWEEN_NODES_SECONDS);
                replaceNodeStatus(node);
            }
            if (round % ROUNDS_OF_MANAGER == 0) {
                awaitSecond(startNanos, second + NODES * BETWEEN_NODES_SECONDS);
                replaceManagerStatus();
                Files.setLastModifiedTime(lock(), FileTime.from(Instant.now()));
            }
        }
        awaitSecond(startNanos, seconds);
        return count - before;
    }

    /** Replaces configurations of guests in turn, ten in a second. */
    int edits(int times) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        for (int i = 0; i < times; i++) {
            replace(guest(i % GUESTS));
            awaitSecond(startNanos, (i + 1) / EDITS_PER_SECOND);
        }
        return times;
    }

    int dense(int times) throws IOException {
        for (int i = 0; i < times; i++) {
            replace(status());
        }
        return times;
    }

    private Path lock() {
        return mount.resolve("priv/lock/ha_manager_lock");
    }

    private Path status() {
        return mount.resolve("status.json");
    }

    private Path guest(int number) {
        return mount.resolve("nodes/bench/qemu-server/" + (100 + number) + ".conf");
    }

    private void replaceNodeStatus(int node) throws IOException {
        String text =
                "{\"mode\":\"active\",\"results\":{},\"state\":\"wait_for_agent_lock\","
                        + "\"timestamp\":%d}".formatted(Instant.now().getEpochSecond());
        replace(mount.resolve("nodes/node" + node + "/lrm_status"), ascii(text));
    }

    private void replaceManagerStatus() throws IOException {
        String text =
                "{\"master_node\":\"node1\",\"node_status\":{\"node1\":\"online\",\"node2\":"
                        + "\"online\",\"node3\":\"online\"},\"service_status\":{},\"timestamp\":%d}"
                                .formatted(Instant.now().getEpochSecond());
        replace(mount.resolve("ha/manager_status"), ascii(text));
    }

    private void replace(Path file) throws IOException {
        replace(file, Arrays.copyOf(ascii((count + "\n").repeat(BYTES)), BYTES));
    }

    private void replace(Path file, byte[] content) throws IOException {
        Path fresh = file.resolveSibling(file.getFileName() + ".tmp." + ++count);
        Files.write(fresh, content);
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private static void awaitSecond(long startNanos, double second) throws InterruptedException {
        long due = startNanos + (long) (second * TimeUnit.SECONDS.toNanos(1));
        TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
    }
}
