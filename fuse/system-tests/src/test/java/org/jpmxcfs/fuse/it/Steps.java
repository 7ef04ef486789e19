package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.opentest4j.TestAbortedException;

/** A scenario whose steps build on each other, and are reported each by its own name. */
public final class Steps {
    // JUnit's own limit does not apply to dynamic tests.
    private static final Duration TIME_MAX = Duration.ofMinutes(20);

    private Steps() {}

    /** The steps for a test factory. Those after one that fails are skipped. */
    public static Stream<DynamicTest> inOrder(DynamicTest... steps) {
        AtomicReference<String> failed = new AtomicReference<>();
        return Stream.of(steps)
                .map(step ->
                        dynamicTest(
                                step.getDisplayName(),
                                () -> {
                                    assumeTrue(
                                            failed.get() == null,
                                            () -> "an earlier step has failed: " + failed.get());
                                    run(step, failure -> failed.set(step.getDisplayName()));
                                }));
    }

    /**
     * The same for steps that still say something after one has failed.
     *
     * @param recovery gets the failure, and undoes what that step has left behind
     */
    public static Stream<DynamicTest> recovering(
            Consumer<AssertionError> recovery, DynamicTest... steps) {
        return Stream.of(steps)
                .map(step -> dynamicTest(step.getDisplayName(), () -> run(step, recovery)));
    }

    private static void run(DynamicTest step, Consumer<AssertionError> onFailure) {
        try {
            assertTimeoutPreemptively(TIME_MAX, step.getExecutable());
        } catch (TestAbortedException skipped) {
            throw skipped;
        } catch (Exception | AssertionError failure) { // the console only numbers the steps
            AssertionError named =
                    new AssertionError(step.getDisplayName() + ": " + failure, failure);
            onFailure.accept(named);
            throw named;
        }
    }
}
