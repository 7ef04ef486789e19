package org.jpmxcfs.log;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.opentest4j.TestAbortedException;

/**
 * Keeps a skip from becoming a failure. JUnit calls {@code @AfterEach} and {@code @AfterAll} also
 * after a skip in the preparation, and they then find fields that were never set.
 */
public final class CleanUpAfterSkip implements LifecycleMethodExecutionExceptionHandler {
    @Override
    public void handleAfterEachMethodExecutionException(ExtensionContext context, Throwable thrown)
            throws Throwable {
        boolean isSkipped =
                context.getExecutionException().orElse(null) instanceof TestAbortedException;
        if (!isSkipped || !(thrown instanceof NullPointerException)) {
            throw thrown;
        }
    }

    @Override
    public void handleAfterAllMethodExecutionException(ExtensionContext context, Throwable thrown)
            throws Throwable {
        handleAfterEachMethodExecutionException(context, thrown);
    }
}
