package org.jpmxcfs.log.util;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskProbeTest {
    private static final Duration LONG = Duration.ofMinutes(10);

    private final AtomicInteger syncCount = new AtomicInteger();

    @Test
    void shouldReuseItsResultWhileThatIsValid() {
        DiskProbe probe = new DiskProbe(syncCount::incrementAndGet, LONG, LONG);

        assertTrue(probe.isQuick());
        assertTrue(probe.isQuick());

        assertEquals(1, syncCount.get());
    }

    @Test
    void shouldNeitherWaitForASlowSyncNorBeginAnotherBeforeItEnds() {
        // given
        CompletableFuture<Void> disk = new CompletableFuture<>();
        Runnable sync =
                () -> {
                    syncCount.incrementAndGet();
                    disk.join();
                };
        DiskProbe probe = new DiskProbe(sync, Duration.ofMillis(20), Duration.ZERO);

        // when
        assertFalse(probe.isQuick());
        assertTrue(Polling.await(LONG, () -> syncCount.get() > 0));
        assertFalse(probe.isQuick());

        // then
        assertEquals(1, syncCount.get());
        disk.complete(null);
        assertTrue(Polling.await(LONG, probe::isQuick));
    }

    @Test
    void shouldWaitForItsSyncAtAStopAndBeginNoOther() throws InterruptedException {
        // given
        CompletableFuture<Void> disk = new CompletableFuture<>();
        Runnable sync =
                () -> {
                    syncCount.incrementAndGet();
                    disk.join();
                };
        DiskProbe probe = new DiskProbe(sync, Duration.ofMillis(20), Duration.ZERO);
        assertFalse(probe.isQuick());

        // when
        Thread stop = new Thread(probe::stop);
        stop.start();

        // then
        assertTrue(
                Polling.await(
                        LONG, () -> !stop.isAlive() || stop.getState() == Thread.State.WAITING));
        assertTrue(stop.isAlive());
        assertFalse(probe.isQuick());
        disk.complete(null);
        stop.join();
        assertFalse(probe.isQuick());
        assertEquals(1, syncCount.get());
    }

    @Test
    void shouldLeaveNoFileAlsoAfterACrashHasLeftOne(@TempDir Path directory) throws IOException {
        Path file = Files.createFile(directory.resolve("probe"));

        for (int i = 0; i < 2; i++) {
            DiskProbe.syncNewFile(file);

            assertFalse(Files.exists(file));
        }
    }
}
