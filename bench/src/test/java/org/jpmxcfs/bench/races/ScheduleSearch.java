package org.jpmxcfs.bench.races;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Random;
import java.util.SplittableRandom;
import kotlin.Unit;
import org.jpmxcfs.log.Race;
import org.jpmxcfs.log.Racers;
import org.pastalab.fray.core.TestRunner;
import org.pastalab.fray.core.command.Configuration;
import org.pastalab.fray.core.command.ExecutionInfo;
import org.pastalab.fray.core.command.LambdaExecutor;
import org.pastalab.fray.core.command.NetworkDelegateType;
import org.pastalab.fray.core.command.SystemTimeDelegateType;
import org.pastalab.fray.core.randomness.ControlledRandom;
import org.pastalab.fray.core.randomness.Randomness;
import org.pastalab.fray.rmi.TestStatusObserver;

/**
 * Runs scenarios in a {@link ControlledJava}, one thread at a time. The number of a schedule is the
 * seed of all its choices, so a failure can be replayed.
 *
 * <p>Each line of the input is {@code CLASS METHOD FIRST COUNT}, and is answered by a line that
 * begins with {@link #PASSED}. A failure ends the process, whose threads are then in any state.
 */
final class ScheduleSearch implements TestStatusObserver {
    static final String PASSED = "no race in ";

    private static final PrintStream OUT = System.out;
    private static final long NANOS_PER_CLOCK_READ = 1_000; // the scheduler reads it at each step
    private static final int UNLIMITED = -1;

    private final Constructor<?> constructor;
    private final Method scenario;
    private final Path reports = Files.createTempDirectory("fray");
    private long schedule;
    private long choiceCount;
    private Configuration configuration;

    private ScheduleSearch(Class<?> type, String name) throws Exception {
        constructor = type.getDeclaredConstructor();
        scenario =
                Arrays.stream(type.getDeclaredMethods())
                        .filter(method -> method.getName().equals(name))
                        .findFirst()
                        .orElseThrow();
        constructor.setAccessible(true);
        scenario.setAccessible(true);
    }

    public static void main(String[] arguments) throws Exception {
        System.setOut(new PrintStream(OutputStream.nullOutputStream())); // Fray's progress
        BufferedReader in =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            String[] words = line.split(" ", -1);
            new ScheduleSearch(Class.forName(words[0]), words[1])
                    .search(Long.parseLong(words[2]), Integer.parseInt(words[3]));
        }
    }

    private void search(long first, int count) {
        schedule = first;
        long millisMax = scenario.getAnnotation(Race.class).millisMax();
        LambdaExecutor executor = new LambdaExecutor(() -> runOnce(millisMax));
        configuration =
                new Configuration(
                        new ExecutionInfo(executor, false, false, UNLIMITED),
                        reports,
                        count,
                        /* timeout, in real seconds */ Integer.MAX_VALUE,
                        new FairScheduler(randomness()),
                        this::randomness,
                        /* fullSchedule */ false,
                        /* exploreMode */ false,
                        /* noExitWhenBugFound */ false,
                        /* isReplay */ false,
                        /* noFray */ false,
                        /* dummyRun */ false,
                        NetworkDelegateType.NONE,
                        SystemTimeDelegateType.MOCK,
                        NANOS_PER_CLOCK_READ,
                        /* ignoreTimedBlock */ false,
                        /* sleepAsYield */ false,
                        /* resetClassLoader */ false,
                        /* redirectStdout */ false,
                        /* abortThreadExecutionAfterMainExit */ false,
                        /* resolveRacingOperationStackTraceHash */ false,
                        /* timelineCoverageType */ null);
        configuration.getTestStatusObservers().add(this);
        long startMillis = processorMillis();
        new TestRunner(configuration).run();
        OUT.printf(
                "%s%d schedules with %d choices, %d ms of processor time%n",
                PASSED, count, choiceCount, processorMillis() - startMillis);
    }

    private static long processorMillis() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis();
    }

    private FairScheduler scheduler() {
        return (FairScheduler) configuration.getScheduler();
    }

    private Randomness randomness() {
        // Random alone would begin alike for similar seeds.
        Random random = new Random(new SplittableRandom(schedule).nextLong());
        return new ControlledRandom(new ArrayList<>(), new ArrayList<>(), random);
    }

    private Unit runOnce(long millisMax) {
        Racers.within(millisMax, this::runScenario);
        return Unit.INSTANCE;
    }

    private void runScenario() throws Throwable {
        try {
            scenario.invoke(constructor.newInstance());
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    @Override
    public void onExecutionStart() {}

    @Override
    public void onExecutionDone(Throwable failure) {
        schedule++;
        choiceCount += scheduler().choiceCount();
    }

    @Override
    public void onReportError(Throwable failure) {
        OUT.println("schedule " + schedule + " fails: " + failure);
        failure.printStackTrace(OUT);
        for (Thread thread : scheduler().threads()) {
            Arrays.stream(thread.getStackTrace())
                    .filter(frame -> FairScheduler.isUnderTest(frame.getClassName()))
                    .filter(frame -> frame.getLineNumber() > 0) // no generated class
                    .filter(frame -> !frame.getClassName().equals(Racers.class.getName()))
                    .forEach(frame -> OUT.println(thread.getName() + " is at " + frame));
        }
        Runtime.getRuntime().halt(1);
    }

    @Override
    public void saveToReportFolder(Path folder) {}
}
