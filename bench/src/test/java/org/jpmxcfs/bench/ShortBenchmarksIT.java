package org.jpmxcfs.bench;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.Collection;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;

/**
 * Runs benchmarks in a short form, so that a broken one is noticed at once; each prints its table.
 * The figures are too short to quote, and no limit hangs on them, but on ratios of costs that
 * should not grow with guests or nodes: bench/run takes the figures that count. README runs the
 * benchmark of a mount. {@link ShortNodesIT}, {@link ShortScaleIT} and {@link ShortWritesIT} run
 * beside these.
 */
class ShortBenchmarksIT {
    /** The launcher shows lines with this word among those of all tests. */
    static final String PREFIX = "BENCH ";

    @Test
    void shouldMeasureEveryStageOfTheWritePath() {
        // given
        Options shortForm =
                new OptionsBuilder()
                        .include("\\.bench\\.jmh\\.(Encode|Append|Apply|Flush|Submit)Benchmark\\.")
                        .mode(Mode.Throughput)
                        .warmupIterations(1)
                        .warmupTime(TimeValue.milliseconds(200))
                        .measurementIterations(1)
                        .measurementTime(TimeValue.milliseconds(200))
                        .forks(1)
                        .shouldFailOnError(true)
                        .build();

        // when
        Collection<RunResult> results = run(shortForm);

        // then
        assertTrue(results.size() >= 5, "five stages");
        for (RunResult result : results) {
            assertTrue(result.getPrimaryResult().getScore() > 0, result::toString);
            print(result);
        }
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

    private static void print(RunResult result) {
        String name = result.getParams().getBenchmark();
        System.out.printf(
                Locale.ROOT,
                PREFIX + "%-24s %-22s %12.3f %s%n",
                name.substring(name.lastIndexOf('.', name.lastIndexOf('.') - 1) + 1),
                result.getParams().getMode().longLabel().replaceAll(",.*", ""),
                result.getPrimaryResult().getScore(),
                result.getPrimaryResult().getScoreUnit());
    }
}
