package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/** A scenario whose steps build on each other, and are reported each by its own name. */
public final class Steps {
    // JUnit's own limit does not apply to dynamic tests.
    private static final Duration TIME_MAX = Duration.ofMinutes(20);

    private Steps() {}

    /** The steps for a test factory. Those after one that fails are skipped. */
    public static Stream<DynamicTest> inOrder(DynamicTest... steps) {
        AtomicReference<String> unfinished = new AtomicReference<>();
        return Stream.of(steps)
                .map(
                        step ->
                                DynamicTest.dynamicTest(
                                        step.getDisplayName(), () -> run(step, unfinished)));
    }

    private static void run(DynamicTest step, AtomicReference<String> unfinished) {
        assumeTrue(
                unfinished.compareAndSet(null, step.getDisplayName()),
                () -> "an earlier step has failed: " + unfinished.get());
        try {
            assertTimeoutPreemptively(TIME_MAX, step.getExecutable());
        } catch (AssertionError failed) { // reports may only number the steps
            throw new AssertionError(step.getDisplayName() + ": " + failed.getMessage(), failed);
        }
        unfinished.set(null);
    }
}
