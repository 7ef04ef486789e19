package org.jpmxcfs.log;

import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Prints the class and the reason of each skip, for the summary of {@code jpmxcfs test}. Surefire
 * prints no reasons, and does not count a class that is skipped in {@code @BeforeAll}.
 */
public final class SkipReporter implements TestExecutionListener {
    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        print(test, reason);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
            print(test, result.getThrowable().map(Throwable::getMessage).orElse(""));
        }
    }

    private static void print(TestIdentifier test, String reason) {
        UniqueId.Segment testClass = test.getUniqueIdObject().getSegments().get(1);
        // One call for the line: printf writes pieces, which would mix with those of other forks.
        System.out.println(
                "[SKIPPED] %s: %s"
                        .formatted(
                                testClass.getValue().replaceFirst(".*\\.", ""),
                                reason.replaceFirst("^Assumption failed: ", "")
                                        .lines()
                                        .findFirst()
                                        .orElse("no reason is given")));
    }
}
