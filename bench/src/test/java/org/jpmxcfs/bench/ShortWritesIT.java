package org.jpmxcfs.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import org.jpmxcfs.bench.mount.WritesBenchmark;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.Prerequisites;
import org.junit.jupiter.api.Test;

/** Runs {@code bench/run writes} in a short form. */
@LongTest(Subject.BENCH)
class ShortWritesIT {
    @Test
    void shouldCountWhatReachesTheDisk() throws Exception {
        // given
        ShortScaleIT.prepareMounting();
        Prerequisites.require(hasLoopDevice(), "loop devices");

        // when
        int status =
                WritesBenchmark.commandLine()
                        .execute(
                                "--app=" + Daemon.BUILT,
                                "--disk=EXT4",
                                "--sample=2",
                                "--edits=5",
                                "--dense=100",
                                "--line-prefix=" + ShortBenchmarksIT.PREFIX);

        // then
        assertEquals(0, status);
    }

    private static boolean hasLoopDevice() throws IOException, InterruptedException {
        return new ProcessBuilder("sh", "-c", "test -b \"$(losetup --find)\"").start().waitFor()
                == 0;
    }
}
