package org.jpmxcfs.fuse.machine.libc;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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
 * <p>A page is locked when the process first touches it. Once a minute, the journal, the index and
 * the buffers of IPC clients are unlocked again, because they can be large. Memory that Java
 * unmaps, as when its heap shrinks, loses its lock at once.
 *
 * <p>Only locked memory gets {@link HugePages}: swapping would split them, and each collapse would
 * read the swapped pages back.
 */
public final class ResidentMemory implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ResidentMemory.class);

    private static final long RELEASE_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long SMALL_HEAP_BYTES = 48 << 20;
    private static final String IPC_BUFFERS = "/shm/qb-"; // libqb's files in /dev/shm

    private static final int RLIMIT_MEMLOCK = 8;
    private static final int MCL_CURRENT_FUTURE_ONFAULT = 1 | 2 | 4;

    private final boolean isLocked;
    private final List<String> dataPrefixes = new ArrayList<>(); // complete before the task starts
    private final HugePages hugePages = new HugePages();
    private final BackgroundTask task =
            new BackgroundTask(
                    "memory",
                    RELEASE_EVERY_NANOS,
                    this::release,
                    (reason, _) -> LOG.warn("unused memory is not released: {}", reason));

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

    /**
     * Releases what the start of the daemon has left, and from then on what becomes unused.
     *
     * @param dataDirectories mapped files below these do not stay locked
     */
    public void start(List<Path> dataDirectories) throws IOException {
        for (Path directory : dataDirectories) {
            if (Files.exists(directory)) {
                dataPrefixes.add(directory.toRealPath() + "/");
            }
        }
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
        List<MemoryMapping> mappings = MemoryMapping.readAll();
        unlock(mappings, MemoryMapping::isOfMalloc); // the kernel discards no locked page
        trimMalloc();
        if (!lockAll()) {
            throw new IOException("mlockall has failed, so the daemon may be swapped out");
        }
        unlock(mappings, this::isDataOrIpcBuffer);
        hugePages.collapse(mappings, task::isStopped);
        return RELEASE_EVERY_NANOS;
    }

    private boolean isDataOrIpcBuffer(MemoryMapping mapping) {
        String file = mapping.name();
        return mapping.isShared()
                && (file.contains(IPC_BUFFERS) || dataPrefixes.stream().anyMatch(file::startsWith));
    }

    /** Returns freed native memory to the system, such as the 10 MiB of Java's compiler. */
    private static void trimMalloc() {
        Libc.FUNCTIONS.malloc_trim(0);
    }

    private static boolean lockAll() {
        return Libc.FUNCTIONS.mlockall(MCL_CURRENT_FUTURE_ONFAULT) == 0;
    }

    /** A mapping may be gone by now. What has taken its place is locked again a minute later. */
    private static void unlock(List<MemoryMapping> mappings, Predicate<MemoryMapping> isChosen) {
        for (MemoryMapping mapping : mappings) {
            if (isChosen.test(mapping)) {
                Libc.FUNCTIONS.munlock(mapping.start(), mapping.end() - mapping.start());
            }
        }
    }
}
