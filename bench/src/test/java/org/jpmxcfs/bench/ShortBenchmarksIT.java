package org.jpmxcfs.bench;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.Collection;
import org.jpmxcfs.bench.jmh.Cost;
import org.jpmxcfs.bench.jmh.CostProfiler;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;

/**
 * Runs benchmarks in a short form, so that a broken one is noticed at once; each prints its table.
 * The figures are too short to quote, and no limit hangs on them, but on ratios of costs that
 * should not grow with guests or nodes: bench/run takes the figures that count. README runs the
 * benchmark of a mount. {@link ShortNodesIT}, {@link ShortScaleIT} and {@link ShortWritesIT} run in
 * {@code .ci/run long}.
 */
@LongTest(Subject.BENCH)
class ShortBenchmarksIT {
    /** The launcher shows lines with this word among those of all tests. */
    static final String PREFIX = "BENCH ";

    /** The budgets of {@code bench/run ci} would pass if a counter stood still. */
    @ParameterizedTest
    @CsvSource({
        "EncodeBenchmark, ALLOCATED_BYTES, 0, 511",
        "ApplyBenchmark, ALLOCATED_BYTES, 512, 1023",
        "AppendBenchmark, JOURNAL_BYTES, 512, 1023",
        "FlushBenchmark, ROWS, 2, 2.1",
        "ReplicationBenchmark, MESSAGES, 3, 8"
    })
    void shouldCountTheCostOfAnOperation(String benchmark, Cost cost, double min, double max) {
        // given
        Options shortForm =
                new OptionsBuilder()
                        .include("\\.bench\\.jmh\\." + benchmark + "\\.")
                        .mode(Mode.SingleShotTime)
                        .warmupIterations(1)
                        .measurementIterations(1)
                        .measurementBatchSize(benchmark.startsWith("Flush") ? 2 : 1_000)
                        .addProfiler(CostProfiler.class)
                        .forks(1)
                        .shouldFailOnError(true)
                        .build();

        // when
        RunResult result = run(shortForm).iterator().next();

        // then
        double counted = result.getSecondaryResults().get(cost.key()).getScore();
        assertTrue(min <= counted && counted <= max, cost.key() + " " + counted);
    }

    /** JMH's exception does not say what failed; its cause has that as suppressed exceptions. */
    private static Collection<RunResult> run(Options options) {
        try {
            return new Runner(options).run();
        } catch (RunnerException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new AssertionError(Arrays.toString(cause.getSuppressed()), e);
        }
    }
}
