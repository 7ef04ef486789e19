package org.jpmxcfs.fuse.machine.libc;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jpmxcfs.log.util.BackgroundTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the memory of a daemon small, and optionally in RAM, so that no call waits for swap or for
 * evicted code.
 *
 * <p>A page is locked when the process first touches it. Once a minute, the shared mappings are
 * unlocked again: they are the journal, the index and the buffers of IPC clients, which can be
 * large. Memory that Java unmaps, as when its heap shrinks, loses its lock at once.
 */
public final class ResidentMemory implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ResidentMemory.class);

    private static final long RELEASE_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long SMALL_HEAP_BYTES = 48 << 20;
    private static final Path MAPPINGS = Path.of("/proc/self/maps");

    private static final int RLIMIT_MEMLOCK = 8;
    private static final int MCL_CURRENT_FUTURE_ONFAULT = 1 | 2 | 4;

    /** A line of {@link #MAPPINGS}. */
    private record Mapping(long start, long end, boolean isShared, boolean isOfMalloc) {
        static Mapping parse(String line) {
            String[] fields = line.split("[- ]", 3);
            return new Mapping(
                    Long.parseUnsignedLong(fields[0], 16),
                    Long.parseUnsignedLong(fields[1], 16),
                    fields[2].charAt(3) == 's',
                    line.endsWith(" [heap]")); // the launcher allows malloc no other arena
        }
    }

    private final boolean isLocked;
    private final BackgroundTask task =
            new BackgroundTask(
                    "memory",
                    RELEASE_EVERY_NANOS,
                    this::release,
                    (reason, failure) -> LOG.warn("unused memory is not released: {}", reason));

    private ResidentMemory(boolean isLocked) {
        this.isLocked = isLocked;
    }

    /** Leaves this process swappable. */
    public static ResidentMemory unlocked() {
        return new ResidentMemory(false);
    }

    /**
     * Locks this process in memory if it has {@code CAP_IPC_LOCK}. A high {@code RLIMIT_MEMLOCK}
     * must not suffice: Java would crash once its address space has grown to that limit.
     */
    public static ResidentMemory lockedIfPrivileged() {
        long[] limits = new long[2]; // struct rlimit: soft and hard
        Libc.FUNCTIONS.getrlimit(RLIMIT_MEMLOCK, limits);
        boolean isLocked =
                Libc.FUNCTIONS.setrlimit(RLIMIT_MEMLOCK, new long[] {0, limits[1]}) == 0
                        && lockAll();
        Libc.FUNCTIONS.setrlimit(RLIMIT_MEMLOCK, limits);
        return new ResidentMemory(isLocked);
    }

    public boolean isLocked() {
        return isLocked;
    }

    /** Releases what the start of the daemon has left, and from then on what becomes unused. */
    public void start() {
        Runtime java = Runtime.getRuntime();
        if (java.totalMemory() - java.freeMemory() > SMALL_HEAP_BYTES) {
            System.gc(); // after a large replay; a quiet daemon might not collect for days
        }
        task.start();
    }

    @Override
    public void close() {
        task.close();
        if (isLocked) {
            Libc.FUNCTIONS.munlockall();
        }
    }

    private long release() throws IOException {
        if (!isLocked) {
            trimMalloc();
            return RELEASE_EVERY_NANOS;
        }
        unlock(Mapping::isOfMalloc); // the kernel discards no locked page
        trimMalloc();
        if (!lockAll()) {
            throw new IOException("mlockall has failed, so the daemon may be swapped out");
        }
        unlock(Mapping::isShared);
        return RELEASE_EVERY_NANOS;
    }

    /** Returns freed native memory to the system, such as the 10 MiB of Java's compiler. */
    private static void trimMalloc() {
        Libc.FUNCTIONS.malloc_trim(0);
    }

    private static boolean lockAll() {
        return Libc.FUNCTIONS.mlockall(MCL_CURRENT_FUTURE_ONFAULT) == 0;
    }

    /** A mapping may be gone by now. What has taken its place is locked again a minute later. */
    private static void unlock(Predicate<Mapping> isChosen) throws IOException {
        for (Mapping mapping : readMappings()) {
            if (isChosen.test(mapping)) {
                Libc.FUNCTIONS.munlock(mapping.start(), mapping.end() - mapping.start());
            }
        }
    }

    private static List<Mapping> readMappings() throws IOException {
        // The names of files may be any bytes.
        try (BufferedReader in = Files.newBufferedReader(MAPPINGS, StandardCharsets.ISO_8859_1)) {
            return in.lines().map(Mapping::parse).toList();
        }
    }
}
