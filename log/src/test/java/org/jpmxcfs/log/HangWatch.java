package org.jpmxcfs.log;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.Timer;
import java.util.TimerTask;
import org.junit.jupiter.api.Timeout;
import org.junit.platform.engine.ConfigurationParameters;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Ends the JVM if a test hangs although JUnit has a timeout. That timeout only interrupts a method:
 * a loop can ignore the interrupt, and constructors, argument sources and dynamic tests get none.
 *
 * <p>The watch fires when no test or class has begun or ended for a fifth longer than JUnit's
 * longest default timeout, or than a longer {@link Timeout} of the test's method. So an interrupted
 * test can still clean up. JUnit calls the watch from one thread.
 */
public final class HangWatch implements TestExecutionListener {
    static final String TIMEOUT = "junit.jupiter.execution.timeout.";

    private TestPlan plan;
    private Optional<Duration> defaultTimeout = Optional.empty();
    private Timer timer;
    private Optional<TimerTask> alarm = Optional.empty();

    @Override
    public void testPlanExecutionStarted(TestPlan started) {
        plan = started;
        defaultTimeout = defaultTimeoutOf(started.getConfigurationParameters());
        timer = new Timer("hang-watch", true);
    }

    @Override
    public void testPlanExecutionFinished(TestPlan finished) {
        timer.cancel();
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        watch(test);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        plan.getParent(test).ifPresent(this::watch);
    }

    /** Takes timeouts in the units {@code s}, {@code m} and {@code h}. */
    private static Optional<Duration> defaultTimeoutOf(ConfigurationParameters settings) {
        if (settings.get(TIMEOUT + "mode").filter(mode -> !mode.equals("enabled")).isPresent()) {
            return Optional.empty();
        }
        return settings.get(TIMEOUT + "lifecycle.method.default")
                .or(() -> settings.get(TIMEOUT + "default"))
                .map(text -> Duration.parse("PT" + text.replace(" ", "")));
    }

    private static Duration limitOf(TestIdentifier test, Duration defaultTimeout) {
        Duration timeout =
                test.getSource()
                        .filter(MethodSource.class::isInstance)
                        .map(source -> ((MethodSource) source).getJavaMethod())
                        .map(method -> method.getAnnotation(Timeout.class))
                        .map(own -> Duration.of(own.value(), own.unit().toChronoUnit()))
                        .filter(own -> own.compareTo(defaultTimeout) > 0)
                        .orElse(defaultTimeout);
        return timeout.plus(timeout.dividedBy(5));
    }

    private void watch(TestIdentifier test) {
        alarm.ifPresent(TimerTask::cancel);
        alarm = defaultTimeout.map(timeout -> schedule(test, limitOf(test, timeout)));
    }

    private TimerTask schedule(TestIdentifier test, Duration time) {
        TimerTask task =
                new TimerTask() {
                    @Override
                    public void run() {
                        report(test, time);
                        ProcessHandle.current()
                                .descendants()
                                .forEach(ProcessHandle::destroyForcibly);
                        Runtime.getRuntime().halt(1); // a shutdown hook could wait for the test
                    }
                };
        timer.schedule(task, time.toMillis());
        return task;
    }

    /** Has the form of JUnit's own thread dump, which {@code jpmxcfs test} recognizes. */
    private static void report(TestIdentifier test, Duration time) {
        StringBuilder text = new StringBuilder();
        text.append(
                "[ERROR] %s: hangs for %d s, so its JVM is ended\n"
                        .formatted(nameOf(test), time.toSeconds()));
        Thread.getAllStackTraces()
                .forEach((thread, stack) -> {
                    text.append("\"%s\" %s\n".formatted(thread.getName(), thread.getState()));
                    for (StackTraceElement frame : stack) {
                        text.append("\tat ").append(frame).append('\n');
                    }
                });
        // Surefire buffers System.err, and the halt would discard that buffer.
        new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8)
                .print(text);
    }

    private static String nameOf(TestIdentifier test) {
        Object source = test.getSource().orElse(null);
        if (source instanceof MethodSource method) {
            return withoutPackage(method.getClassName()) + "." + method.getMethodName();
        }
        return source instanceof ClassSource type
                ? withoutPackage(type.getClassName())
                : test.getDisplayName();
    }

    private static String withoutPackage(String className) {
        return className.substring(className.lastIndexOf('.') + 1);
    }
}
