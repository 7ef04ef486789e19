package org.jpmxcfs.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import org.jpmxcfs.bench.mount.GrowthBenchmark;
import org.jpmxcfs.bench.mount.RecoveryBenchmark;
import org.jpmxcfs.bench.mount.ScaleBenchmark;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.Prerequisites;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Runs {@code bench/run scale}, {@code recovery} and {@code growth} in a short form. */
class ShortScaleIT {
    @BeforeAll
    static void prepareMounting() throws IOException {
        Prerequisites.requireFuse();
        Daemon.installLauncher();
    }

    @Test
    @Tag("timed")
    void shouldCostNoMoreAmongTenTimesAsManyGuests() {
        int status =
                new CommandLine(new ScaleBenchmark())
                        .execute(
                                "--app=" + Daemon.BUILT,
                                "--growth-max=2.5",
                                "--line-prefix=" + ShortBenchmarksIT.PREFIX,
                                "1000",
                                "10000");

        assertEquals(0, status);
    }

    @Test
    @LongTest(Subject.BENCH)
    void shouldServeTheSameGuestsAfterEachRebuild() {
        int status =
                new CommandLine(new RecoveryBenchmark())
                        .execute(
                                "--app=" + Daemon.BUILT,
                                "--line-prefix=" + ShortBenchmarksIT.PREFIX,
                                "--entries=40000",
                                "--guests=50");

        assertEquals(0, status);
    }

    @Test
    @LongTest(Subject.BENCH)
    void shouldMeasureEachCommand() {
        int status =
                new CommandLine(new GrowthBenchmark())
                        .execute(
                                "--app=" + Daemon.BUILT,
                                "--line-prefix=" + ShortBenchmarksIT.PREFIX,
                                "20");

        assertEquals(0, status);
    }
}
