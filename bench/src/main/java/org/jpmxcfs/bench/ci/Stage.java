package org.jpmxcfs.bench.ci;

import java.util.List;
import java.util.Locale;

/**
 * A part of the write path, with the JMH benchmark that measures it.
 *
 * <p>An iteration is a fixed number of operations, not a time. So periodic work, such as a flush or
 * a new segment, has the same share on any machine.
 */
enum Stage {
    APPEND("AppendBenchmark.append", 200_000, 2, 2),
    SUBMIT("SubmitBenchmark.submit", 200_000, 2, 2),
    APPLY("ApplyBenchmark.apply", 1_000_000, 2, 2),
    /** A call writes the rows of 1,000 files; the figures are for one file. */
    FLUSH("FlushBenchmark.flush", 50, 3, 2),
    /** One replay in a new JVM, as at a start; the figures are for one entry. */
    REPLAY("ReplayBenchmark.replay", 100_000, 0, 1),
    REPLICATE("ReplicationBenchmark.replicate", 10_000, 4, 2);

    private final String benchmark;
    private final int iterationSize;
    private final int warmUpCount;
    private final int iterationCount;

    Stage(String benchmark, int iterationSize, int warmUpCount, int iterationCount) {
        this.benchmark = benchmark;
        this.iterationSize = iterationSize;
        this.warmUpCount = warmUpCount;
        this.iterationCount = iterationCount;
    }

    /** The name in the table and in the budgets. */
    String key() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The full name of the benchmark method. */
    String benchmark() {
        return "org.jpmxcfs.bench.jmh." + benchmark;
    }

    /** The number of operations whose time is JMH's score. */
    int iterationSize() {
        return iterationSize;
    }

    List<String> jmhOptions() {
        int callCount = this == REPLAY ? 1 : iterationSize;
        return List.of(
                "-bm=ss",
                "-wi=" + warmUpCount,
                "-wbs=" + callCount,
                "-i=" + iterationCount,
                "-bs=" + callCount,
                "-p=entries=" + iterationSize, // of the replay
                "-p=metrics=on"); // of the submit, as in the daemon
    }
}
