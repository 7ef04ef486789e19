package org.jpmxcfs.bench.races;

import java.lang.StackWalker.StackFrame;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.pastalab.fray.core.ThreadContext;
import org.pastalab.fray.core.randomness.Randomness;
import org.pastalab.fray.core.scheduler.PCTScheduler;
import org.pastalab.fray.core.scheduler.POSScheduler;
import org.pastalab.fray.core.scheduler.Scheduler;

/**
 * Chooses the next thread of one schedule, by one of two algorithms of Fray. Partial order sampling
 * finds narrow windows; probabilistic concurrency testing finds what needs a long delay of one
 * thread.
 *
 * <p>A call of a library is one step. Libraries are not instrumented, so Fray would not know of a
 * monitor that a thread holds in them, and the next thread could wait for it for ever.
 */
final class FairScheduler extends Scheduler {
    /** Then priorities are drawn again, or a thread that polls could starve all others. */
    private static final int CHOICES_PER_DRAW = 200;

    private static final int SWITCHES_PER_DRAW_MAX = 12;

    private static final List<String> TRANSPARENT =
            List.of(
                    "org.pastalab.fray.",
                    "kotlin.",
                    "org.jpmxcfs.bench.races.",
                    "java.util.",
                    "java.lang.Thread",
                    "java.lang.Object");

    private final boolean isDelaying;
    private Scheduler priorities;
    private int choiceCount;
    private Collection<ThreadContext> threads = List.of();

    FairScheduler(Randomness randomness) {
        super(randomness);
        isDelaying = randomness.nextInt() % 2 == 0;
    }

    /** Whether a class is instrumented, apart from those of the JDK. */
    static boolean isUnderTest(String className) {
        return className.startsWith("org.jpmxcfs.") && !className.startsWith("org.jpmxcfs.bench.");
    }

    @Override
    public ThreadContext scheduleNextOperation(
            List<ThreadContext> runnable, Collection<ThreadContext> all) {
        threads = all;
        if (runnable.size() == 1) {
            return runnable.getFirst();
        }
        for (ThreadContext context : runnable) {
            if (context.getThread().equals(Thread.currentThread())
                    && StackWalker.getInstance().walk(FairScheduler::isInLibrary)) {
                return context;
            }
        }
        if (choiceCount++ % CHOICES_PER_DRAW == 0) {
            int switches = 1 + nextInt() % SWITCHES_PER_DRAW_MAX;
            priorities =
                    isDelaying
                            ? new PCTScheduler(getRand(), switches, CHOICES_PER_DRAW)
                            : new POSScheduler(getRand());
        }
        return priorities.scheduleNextOperation(runnable, all);
    }

    private static boolean isInLibrary(Stream<StackFrame> frames) {
        return frames.takeWhile(frame -> !isUnderTest(frame.getClassName()))
                .anyMatch(frame -> !isTransparent(frame));
    }

    private static boolean isTransparent(StackFrame frame) {
        String name = frame.getClassName();
        // A class that is being initialized is locked, too.
        return TRANSPARENT.stream().anyMatch(name::startsWith)
                && !(name.startsWith("java.") && frame.getMethodName().equals("<clinit>"));
    }

    @Override
    public Scheduler nextIteration(Randomness randomness) {
        return new FairScheduler(randomness);
    }

    int choiceCount() {
        return choiceCount;
    }

    List<Thread> threads() {
        return threads.stream().map(ThreadContext::getThread).toList();
    }
}
