package org.jpmxcfs.fuse.it.corosync;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A program that changes what it likes on one mount, where many other changes are refused. Files
 * and directories have names of their own.
 */
public final class RandomChanges {
    private static final List<String> DIRECTORIES = List.of("a", "b", "c", "d");
    private static final List<String> FILES = List.of("f", "g", "h");
    private static final Duration CALL_MAX = Duration.ofMinutes(1);

    private final GroupNode node;
    private final Random random;
    private final int count;
    private final AtomicLong longestNanos = new AtomicLong();
    private final Thread thread = new Thread(this::run);
    private volatile long beganNanos; // the call under way
    private volatile boolean isStopped;

    /** So many changes through the mount of a node. */
    public RandomChanges(GroupNode node, Random random, int count) {
        this.node = node;
        this.random = random;
        this.count = count;
    }

    /** Begins. */
    public void start() {
        thread.setDaemon(true); // a call that hangs must not hold up the test's process
        beganNanos = System.nanoTime();
        thread.start();
    }

    /** Returns when it has ended; fails when one of its calls takes longer than a minute. */
    public void join() throws InterruptedException {
        while (thread.isAlive()) {
            thread.join(100);
            long nanos = System.nanoTime() - beganNanos;
            if (thread.isAlive() && nanos > CALL_MAX.toNanos()) {
                throw new AssertionError(
                        "a call on "
                                + node.path("")
                                + " hangs: "
                                + List.of(thread.getStackTrace()));
            }
        }
    }

    /** Ends it after the call under way. */
    public void stop() {
        isStopped = true;
    }

    /** How long the longest call took since this was last asked, in nanoseconds. */
    public long takeLongest() {
        return longestNanos.getAndSet(0);
    }

    private void run() {
        for (int i = 0; i < count && !isStopped; i++) {
            beganNanos = System.nanoTime();
            try {
                change(random.nextInt(7));
            } catch (IOException refused) {
                // As it should be for most of them.
            }
            longestNanos.accumulateAndGet(System.nanoTime() - beganNanos, Math::max);
        }
    }

    // Directories are not renamed: one over another entry takes that entry from the memory of
    // pmxcfs, but not from its database, after which it cannot take a state over any more.
    private void change(int kind) throws IOException {
        switch (kind) {
            case 0 -> Files.createDirectory(directory());
            case 1 -> Files.write(file(), new byte[random.nextInt(5000)]);
            case 2 ->
                    Files.write(file(), new byte[random.nextInt(3000)], StandardOpenOption.APPEND);
            case 3 -> Files.delete(file());
            case 4 -> replace(file(), file());
            case 5 -> Files.delete(directory());
            default -> Files.write(file(), new byte[] {1, 2, 3});
        }
    }

    private static void replace(Path from, Path to) throws IOException {
        if (!from.equals(to)) {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    private Path file() {
        Path parent = random.nextInt(3) == 0 ? node.path("") : directory();
        return parent.resolve(FILES.get(random.nextInt(FILES.size())));
    }

    private Path directory() {
        Path path = node.path("");
        for (int depth = random.nextInt(2); depth >= 0; depth--) {
            path = path.resolve(DIRECTORIES.get(random.nextInt(DIRECTORIES.size())));
        }
        return path;
    }

    /** What all nodes must show alike: each name with size and content, in order. */
    static List<String> tree(Path mount) {
        List<String> entries = new ArrayList<>();
        try (var paths = Files.walk(mount)) {
            for (Path path : (Iterable<Path>) paths::iterator) {
                String name = mount.relativize(path).toString();
                if (!isOwnName(name)) {
                    boolean isFile = Files.isRegularFile(path);
                    int content = isFile ? Arrays.hashCode(Files.readAllBytes(path)) : 0;
                    entries.add(name + " " + content);
                }
            }
        } catch (IOException | UncheckedIOException changing) {
            entries.add(changing.toString());
        }
        entries.sort(null);
        return entries;
    }

    private static boolean isOwnName(String name) {
        return name.startsWith(".")
                || List.of("local", "lxc", "openvz", "qemu-server").contains(name);
    }
}
