package org.jpmxcfs.bench.fuzz;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.log.FuzzTarget;

/** The methods that Jazzer calls by their names. They limit the cost of each input. */
public final class JazzerEntry {
    private static final long PROCESSOR_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private static final ThreadMXBean THREAD = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private static Parser parser;
    private static FuzzTarget target;

    private JazzerEntry() {}

    /** The arguments are the name of a {@link Parser}, and a directory for its target. */
    public static void fuzzerInitialize(String[] arguments) throws Exception {
        parser = Parser.valueOf(arguments[0]);
        target = parser.newTarget(Path.of(arguments[1]));
    }

    public static void fuzzerTestOneInput(byte[] input) throws Exception {
        if (isWithinLimits(input)) {
            return;
        }
        // The first attempt has also paid for the classes that were loaded and instrumented.
        if (!isWithinLimits(input)) {
            throw new AssertionError(input.length + " bytes take too much time or memory");
        }
    }

    private static boolean isWithinLimits(byte[] input) throws Exception {
        long nanos = THREAD.getCurrentThreadCpuTime();
        long bytes = THREAD.getCurrentThreadAllocatedBytes();
        target.accepts(input.clone());
        return THREAD.getCurrentThreadCpuTime() - nanos <= PROCESSOR_NANOS_MAX
                && THREAD.getCurrentThreadAllocatedBytes() - bytes <= parser.allocatedBytesMax();
    }
}
