package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A single node whose file system holds an append up, as under a backup. */
class StalledDiskIT {
    private static final long DISK_BYTES = 64 << 20;
    private static final Duration STALL = Duration.ofMillis(300);
    private static final Path JCMD = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    private static final int CRITICAL = 2;

    private Daemon daemon;
    private LoopDisk disk;

    @BeforeEach
    void start() throws IOException {
        daemon = Daemon.of(StalledDiskIT.class);
        disk =
                LoopDisk.make(
                        LoopDisk.Kind.EXT4, DISK_BYTES, daemon.beside("disk.img"), daemon.data());
        daemon.start();
    }

    @AfterEach
    void clear() throws IOException {
        daemon.close();
        if (disk != null) {
            disk.close();
        }
    }

    @Test
    void shouldAnswerReadsAndNameTheDiskWhileAnAppendWaitsAndLoseNothing() throws Exception {
        // given a first stall, in which a safepoint could still stop the daemon
        Files.createDirectory(daemon.mount("other")); // the kernel locks the directory of a change
        Files.writeString(daemon.mount("file"), "content");
        Future<Path> first;
        disk.freeze();
        try {
            first = stallCreationOf("first");
        } finally {
            disk.thaw();
        }
        first.get();

        // when
        Future<Path> second;
        disk.freeze();
        try {
            second = stallCreationOf("second");
            String pid = Long.toString(daemon.process().pid());
            assertEquals(0, CommandRun.of(JCMD.toString(), pid, "GC.run").status());

            // then
            assertEquals("content", Files.readString(daemon.mount("file")));
            assertTrue(Files.readString(daemon.mount(".members")).contains("nodename"));
            Until.holds(
                    "health names the disk",
                    () -> health().out().matches("(?s).*waited \\d+ s for the disk.*"));
            assertEquals(CRITICAL, health().status());
            assertFalse(second.isDone());
        } finally {
            disk.thaw();
        }
        second.get();
        daemon.kill();
        daemon.start();
        assertTrue(Files.exists(daemon.mount("other", "first")));
        assertTrue(Files.exists(daemon.mount("other", "second")));
    }

    private CommandRun health() {
        return daemon.run("health", daemon.mount().toString());
    }

    /** Returns when a thread of the mount has waited for the disk for a while. */
    private Future<Path> stallCreationOf(String name) throws IOException {
        Path threads = Path.of("/proc", Long.toString(daemon.process().pid()), "task");
        FutureTask<Path> creation =
                new FutureTask<>(() -> Files.createDirectory(daemon.mount("other", name)));
        new Thread(creation).start();
        Until.holds("the append waits", () -> isWaitingForDisk(threads));
        long endNanos = System.nanoTime() + STALL.toNanos();
        Until.holds("it has stalled", () -> System.nanoTime() - endNanos > 0);
        return creation;
    }

    private static boolean isWaitingForDisk(Path threads) throws IOException {
        List<Path> all;
        try (Stream<Path> listed = Files.list(threads)) {
            all = listed.toList();
        }
        for (Path thread : all) {
            try {
                if (Files.readString(thread.resolve("stat"))
                        .matches("(?s).*\\(fuse-\\d+\\) D .*")) {
                    return true;
                }
            } catch (NoSuchFileException ended) {
                // It waits for nothing.
            }
        }
        return false;
    }
}
