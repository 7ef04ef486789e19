package org.jpmxcfs.bench.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.transport.Sequencer;

/** Threads that each write 600 bytes into a file of their own, repeatedly. */
final class SubmitLoad {
    private static final int BYTES = 600;

    /** The sorted latencies of all writes, and what the process has used for them. */
    record Result(long[] nanos, Usage usage) {
        double perSecond() {
            return nanos.length / usage.seconds();
        }

        double micros(double quantile) {
            return nanos[(int) (nanos.length * quantile)] / 1e3;
        }

        double cpuMicros() {
            return usage.cpuSeconds() * 1e6 / nanos.length;
        }
    }

    private final List<? extends Sequencer> targets;
    private final int threadCount;

    /** Thread i asks target i, modulo their number. */
    SubmitLoad(List<? extends Sequencer> targets, int threadCount) {
        this.targets = targets;
        this.threadCount = threadCount;
        for (int i = 0; i < threadCount; i++) {
            Outcome made = targets.get(0).submit(new Mutation.Create(at(i)));
            if (made.refusal() != Refusal.EXISTS) {
                require(made);
            }
        }
    }

    /** Runs for some seconds. */
    Result run(int seconds) throws InterruptedException, ExecutionException, IOException {
        ExecutorService threads = Executors.newFixedThreadPool(threadCount);
        try {
            Usage before = Usage.now();
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
            List<Callable<long[]>> tasks = new ArrayList<>();
            for (int i = 0; i < threadCount; i++) {
                int thread = i;
                tasks.add(() -> write(thread, end));
            }
            List<Future<long[]>> done = threads.invokeAll(tasks);
            Usage usage = Usage.now().since(before);
            LongStream all = LongStream.empty();
            for (Future<long[]> one : done) {
                all = LongStream.concat(all, Arrays.stream(one.get()));
            }
            return new Result(all.sorted().toArray(), usage);
        } finally {
            threads.shutdownNow();
        }
    }

    private long[] write(int thread, long endNanos) {
        Sequencer target = targets.get(thread % targets.size());
        Mutation write = new Mutation.Write(at(thread), 0, new byte[BYTES]);
        LongStream.Builder latencies = LongStream.builder();
        long before = System.nanoTime();
        do {
            require(target.submit(write));
            long after = System.nanoTime();
            latencies.add(after - before);
            before = after;
        } while (before - endNanos < 0);
        return latencies.build().toArray();
    }

    private static Location at(int thread) {
        return Location.of("bench-" + thread);
    }

    private static void require(Outcome outcome) {
        if (!outcome.isDone()) {
            throw new IllegalStateException("a write was refused: " + outcome.refusal());
        }
    }
}
