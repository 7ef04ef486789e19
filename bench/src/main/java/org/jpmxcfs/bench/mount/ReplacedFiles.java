package org.jpmxcfs.bench.mount;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Files of a mount that are replaced as Proxmox's tools do it: a new file beside the old one, then
 * a rename. Each load returns how many files it replaced.
 */
final class ReplacedFiles {
    private static final int BYTES = 512;
    private static final int GUESTS = 50;
    private static final int FIRST_GUEST = 200; // above those of the recordings of HA
    private static final double EDITS_PER_SECOND = 10;

    private final Path mount;
    private int count;

    ReplacedFiles(Path mount) {
        this.mount = mount;
    }

    /** Creates the files for {@link #edits} and {@link #dense}. */
    void createGuests() throws IOException {
        Files.createDirectories(guest(0).getParent());
        replace(status());
        for (int guest = 0; guest < GUESTS; guest++) {
            replace(guest(guest));
        }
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

    private Path status() {
        return mount.resolve("status.json");
    }

    private Path guest(int number) {
        return mount.resolve("nodes/bench/qemu-server/" + (FIRST_GUEST + number) + ".conf");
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
