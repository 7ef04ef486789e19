package org.jpmxcfs.log;

import org.junit.platform.launcher.LauncherInterceptor;

/** Runs the chosen tests N times for {@code -Drepeat=N}, to find a failure that is rare. */
public final class Repetition implements LauncherInterceptor {
    private static final int TIMES = Integer.parseInt(System.getProperty("repeat", "1"));

    @Override
    public <T> T intercept(Invocation<T> invocation) {
        T result = invocation.proceed();
        // JUnit also creates its launcher and discovers tests through here. Those have a result.
        boolean isExecution = result == null;
        for (int time = 2; isExecution && time <= TIMES; time++) {
            invocation.proceed();
        }
        return result;
    }

    @Override
    public void close() {}
}
