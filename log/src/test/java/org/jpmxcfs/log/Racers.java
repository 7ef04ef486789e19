package org.jpmxcfs.log;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.function.Executable;

/** Helpers for a {@link Race}. The scheduler reports what any thread throws. */
public final class Racers {
    private Racers() {}

    /** Runs each part in a thread of its own, and waits for all. */
    public static void together(Executable... parts) throws InterruptedException {
        List<Thread> threads = new ArrayList<>();
        for (Executable part : parts) {
            threads.add(start("racer-" + threads.size(), part));
        }
        for (Thread thread : threads) {
            thread.join();
        }
    }

    public static Thread start(String name, Executable part) {
        Thread thread = new Thread(() -> run(part), name);
        thread.start();
        return thread;
    }

    /**
     * Fails unless a scenario ends in time. The limit is simulated, since this class is
     * instrumented.
     */
    public static void within(long millisMax, Executable scenario) {
        CountDownLatch ended = new CountDownLatch(1);
        start(
                "scenario",
                () -> {
                    scenario.execute();
                    ended.countDown();
                });
        if (!unchecked(() -> ended.await(millisMax, TimeUnit.MILLISECONDS))) {
            throw new AssertionError("not ended after " + millisMax + " simulated ms");
        }
    }

    /** A new directory, which is deleted after the search. */
    public static Path newDirectory() {
        return unchecked(() -> Files.createTempDirectory("race"));
    }

    /** For fields and callbacks, where no checked exception may be thrown. */
    public static <T> T unchecked(Callable<T> call) {
        try {
            return call.call();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private static void run(Executable part) {
        try {
            part.execute();
        } catch (Throwable e) {
            throw new AssertionError(Thread.currentThread().getName() + " failed: " + e, e);
        }
    }
}
