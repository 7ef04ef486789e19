package org.jpmxcfs.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.jpmxcfs.bench.cluster.NodesBenchmark;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Runs {@code bench/run nodes} in a short form. */
@Tag("timed")
class ShortNodesIT {
    @Test
    void shouldCostANodeNoMoreAmongFourTimesAsMany() {
        int status =
                new CommandLine(new NodesBenchmark())
                        .execute(
                                "--seconds=2",
                                "--growth-max=2.5",
                                "--line-prefix=" + ShortBenchmarksIT.PREFIX,
                                "3",
                                "12");

        assertEquals(0, status);
    }
}
