package org.jpmxcfs.bench.jmh;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import javax.management.JMException;
import javax.management.ObjectName;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * A benchmark that counts the {@link Cost}s of each iteration for {@link CostProfiler}.
 *
 * <p>A profiler cannot count by itself: it would include the set-up and the tear-down of the trial.
 */
@State(Scope.Thread)
public abstract class CountedBenchmark {
    private Counts before;

    /** The operations so far, and their costs other than allocation. */
    abstract Counts counts() throws IOException;

    @Setup(Level.Iteration)
    public void beginCounting() throws IOException, JMException {
        before = counts().add(Cost.ALLOCATED_BYTES, allocatedBytes());
    }

    @TearDown(Level.Iteration)
    public void endCounting() throws IOException, JMException {
        long allocatedBytes = allocatedBytes();
        CostProfiler.report(
                counts().add(Cost.ALLOCATED_BYTES, allocatedBytes).perOperationSince(before));
    }

    /** Includes threads that have ended. Java has this attribute since 17.0.9. */
    private static long allocatedBytes() throws JMException {
        ObjectName threads = new ObjectName(ManagementFactory.THREAD_MXBEAN_NAME);
        return (Long)
                ManagementFactory.getPlatformMBeanServer()
                        .getAttribute(threads, "TotalThreadAllocatedBytes");
    }
}
