package org.jpmxcfs.materializer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When the database is written, by a clock that the tests move. */
@Tag("slow")
class FlushTimingTest {
    private static final long DEADLINE_NANOS = 60_000_000_000L;
    private static final int DELAY_MILLIS = 100;
    private static final int FULL_BYTES = 64 << 10;

    @TempDir Path directory;

    private final ManualClock clock = new ManualClock();

    @Test
    void shouldFlushTheOldestChangeAfterTheDelayHoweverManyFollow() throws IOException {
        try (Workbench bench = bench(DELAY_MILLIS)) {
            // given changes that never pause
            for (int millis = 0; millis < DELAY_MILLIS; millis += 5) {
                clock.setMillis(millis);
                create(bench, "f" + millis);
            }
            clock.awaitDecision();
            assertEquals(0, bench.materializer.flushedIndex());

            // when
            clock.setMillis(DELAY_MILLIS);

            // then
            await(() -> bench.materializer.flushedIndex() == 20);
        }
    }

    @Test
    void shouldFlushOnceNothingHasChangedForTenSeconds() throws Exception {
        // given a flush thread that is busy while changes are made
        CountDownLatch isBusy = new CountDownLatch(1);
        CountDownLatch goesOn = new CountDownLatch(1);
        try (Workbench bench = bench(60_000)) {
            bench.materializer.onFlush(nanos -> {
                isBusy.countDown();
                awaitUninterrupted(goesOn);
            });
            bench.write("large", new byte[FULL_BYTES]);
            isBusy.await();
            long flushed = bench.materializer.flushedIndex();
            create(bench, "first");
            clock.setMillis(7_000);
            create(bench, "second");

            // when
            clock.setMillis(16_950);
            goesOn.countDown();
            clock.awaitDecision();
            assertEquals(flushed, bench.materializer.flushedIndex());
            clock.setMillis(17_000);

            // then
            await(() -> bench.materializer.flushedIndex() == flushed + 2);
        }
    }

    @Test
    void shouldFlushAtOnceWhenManyEntriesArePending() throws IOException {
        // given
        try (Workbench bench = bench(60_000)) {
            create(bench, "f");
            Mutation touch = new Mutation.SetMtime(Location.of("f"), 1);
            for (int i = 2; i < MaterializerConfig.FLUSH_ENTRIES; i++) {
                bench.apply(touch);
            }
            assertEquals(0, bench.materializer.flushedIndex());

            // when
            bench.apply(touch);

            // then
            await(() -> bench.materializer.flushedIndex() == MaterializerConfig.FLUSH_ENTRIES);
        }
    }

    @Test
    void shouldPauseAfterAFailureHoweverMuchIsPending() throws IOException {
        // given
        try (Workbench bench = bench(DELAY_MILLIS)) {
            bench.journal.failSyncs(true);
            create(bench, "f");
            clock.setMillis(DELAY_MILLIS);
            await(() -> bench.materializer.status().failureCount() == 1);

            // when
            bench.write("large", new byte[2 * FULL_BYTES]);
            clock.setMillis(DELAY_MILLIS + 99);
            clock.awaitDecision();

            // then
            assertEquals(1, bench.materializer.status().failureCount());
            assertEquals(DELAY_MILLIS + 99, bench.materializer.status().lagMillis());

            // and when
            bench.journal.failSyncs(false);
            clock.setMillis(DELAY_MILLIS + 100);

            // then
            await(() -> bench.materializer.flushedIndex() == 3);
        }
    }

    /** Locks and the status of HA services are of no use once the machine is down. */
    @ParameterizedTest
    @CsvSource({
        "priv/lock/x, 1000",
        "ha/manager_status, 1000",
        "nodes/n/lrm_status, 1000",
        "missing, 1000",
        "storage.cfg, 100",
    })
    void shouldFlushEphemeralChangesAfterTenDelays(String path, int expectedMillis)
            throws IOException {
        // given
        try (Workbench bench = bench(DELAY_MILLIS)) {
            for (String name : new String[] {"priv", "priv/lock", "ha", "nodes", "nodes/n"}) {
                bench.apply(new Mutation.MakeDirectory(Location.of(name)));
            }
            bench.apply(new Mutation.MakeDirectory(Location.of("priv/lock/x")));
            for (String name :
                    new String[] {"ha/manager_status", "nodes/n/lrm_status", "storage.cfg"}) {
                create(bench, name);
            }
            bench.materializer.flush();
            long flushed = bench.materializer.flushedIndex();

            // when changes never pause
            int millis = 0;
            while (millis < expectedMillis) {
                clock.setMillis(millis);
                bench.apply(new Mutation.SetMtime(Location.of(path), 1_000));
                millis += 10;
            }
            clock.awaitDecision();
            assertEquals(flushed, bench.materializer.flushedIndex());
            clock.setMillis(expectedMillis);

            // then
            await(() -> bench.materializer.flushedIndex() == bench.journal.lastIndex());
        }
    }

    private Workbench bench(int delayMillis) throws IOException {
        return new Workbench(
                directory.resolve("config.db"),
                new RecordingJournal(1),
                Workbench.JOURNAL_ID,
                new MaterializerConfig(delayMillis, FULL_BYTES, 100, 0),
                clock);
    }

    private static void create(Workbench bench, String path) {
        bench.apply(new Mutation.Create(Location.of(path)));
    }

    private static void awaitUninterrupted(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void await(BooleanSupplier condition) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - start < DEADLINE_NANOS, "not in time");
            LockSupport.parkNanos(1_000_000);
        }
    }
}
