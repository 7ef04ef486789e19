package org.jpmxcfs.fuse.it;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.util.DaemonThreads;

/**
 * Reads a file on every node while one node replaces it by renames, as Proxmox saves. Whatever
 * happens to the cluster, a read gives one whole version, or fails because there is no mount. A
 * fault is reported with its node and the time, which is that of the daemons' logs.
 */
public final class ConstantReaders implements AutoCloseable {
    private static final String DIRECTORY = "constantly-read";
    private static final String FILE = DIRECTORY + "/file";
    private static final long READ_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long SAVE_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** All versions have one size, since pmxcfs may serve each read(2) from another version. */
    private static final Pattern WHOLE = Pattern.compile("version \\d{9}\n");

    private static final Pattern WRONG_ERROR = Pattern.compile("Stale file|Input/output");

    private final List<Thread> threads = new ArrayList<>();
    private final Queue<String> faults = new ConcurrentLinkedQueue<>();
    private final Map<Integer, Long> wholeCounts = new ConcurrentHashMap<>(); // by node
    private int version;
    private volatile boolean isStopped;

    private ConstantReaders() {}

    /**
     * Starts the writer, and a reader for each node.
     *
     * @param mounts resolves a path on the present mount of a node; nodes count from 1
     */
    public static ConstantReaders start(
            int nodeCount, int writer, BiFunction<Integer, String, Path> mounts) {
        ConstantReaders readers = new ConstantReaders();
        Function<String, Path> written = path -> mounts.apply(writer, path);
        Until.holds(
                "the first version is saved",
                () -> {
                    written.apply(DIRECTORY).toFile().mkdir();
                    return readers.save(written);
                });
        readers.repeat(SAVE_PAUSE_NANOS, () -> readers.save(written));
        for (int i = 1; i <= nodeCount; i++) {
            int node = i;
            readers.repeat(READ_PAUSE_NANOS, () -> readers.read(node, mounts.apply(node, FILE)));
        }
        Until.holds("all nodes read it", () -> readers.wholeCounts.size() == nodeCount);
        return readers;
    }

    private void repeat(long pauseNanos, Runnable step) {
        Thread thread =
                DaemonThreads.create(
                        "constant-reader",
                        () -> {
                            while (!isStopped) {
                                step.run();
                                LockSupport.parkNanos(pauseNanos);
                            }
                        });
        threads.add(thread);
        thread.start();
    }

    private boolean save(Function<String, Path> mount) {
        version++;
        try {
            Path temporary = mount.apply(FILE + ".tmp." + version);
            Files.writeString(temporary, "version %09d\n".formatted(version));
            Files.move(temporary, mount.apply(FILE), ATOMIC_MOVE);
            return true;
        } catch (IOException withoutQuorumOrMount) {
            return false;
        }
    }

    private void read(int node, Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            if (WHOLE.matcher(text).matches()) {
                wholeCounts.merge(node, 1L, Long::sum);
            } else {
                fault(node, "read '" + text + "'");
            }
        } catch (IOException e) {
            if (WRONG_ERROR.matcher(e.toString()).find()) {
                fault(node, e.toString());
            }
        }
    }

    private void fault(int node, String what) {
        faults.add("%s, node %d: %s".formatted(LocalTime.now(ZoneId.systemDefault()), node, what));
    }

    /** Stops all threads, and fails if a read was wrong. */
    public void requireWholeReads() {
        close();
        for (Thread thread : threads) {
            assertTrue(DaemonThreads.join(thread, CommandRun.LIMIT.toMillis()), "a call hangs");
        }
        System.out.printf("%d versions; whole reads by node: %s%n", version, wholeCounts);
        assertEquals(List.of(), List.copyOf(faults));
    }

    @Override
    public void close() {
        isStopped = true;
    }
}
