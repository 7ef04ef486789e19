package org.jpmxcfs.bench.jmh;

import java.util.List;
import java.util.Map;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.profile.InternalProfiler;
import org.openjdk.jmh.results.AggregationPolicy;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.ScalarResult;

/** Adds the costs of a {@link CountedBenchmark} to JMH's results, as secondary metrics. */
public final class CostProfiler implements InternalProfiler {
    // JMH creates profilers and benchmarks separately, and runs one benchmark in each JVM.
    private static volatile Map<Cost, Double> lastIteration = Map.of();

    static void report(Map<Cost, Double> costs) {
        lastIteration = costs;
    }

    @Override
    public String getDescription() {
        return "Allocation, journal bytes, syncs, SQLite rows and messages for each operation";
    }

    @Override
    public void beforeIteration(BenchmarkParams benchmark, IterationParams iteration) {
        report(Map.of());
    }

    @Override
    public List<ScalarResult> afterIteration(
            BenchmarkParams benchmark, IterationParams iteration, IterationResult result) {
        return lastIteration.entrySet().stream()
                .map(cost ->
                        new ScalarResult(
                                cost.getKey().key(),
                                cost.getValue(),
                                "#/op",
                                AggregationPolicy.AVG))
                .toList();
    }
}
