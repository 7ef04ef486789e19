package org.jpmxcfs.bench.races;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.jpmxcfs.log.LostWakeUp;
import org.jpmxcfs.log.Race;
import org.jpmxcfs.log.util.DaemonThreads;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs each {@link Race} with the same seeds every time, and with no limit in real time. {@code
 * -Draces.times=N} tries N times as many, {@code -Draces.first=N} begins with another one, and
 * {@code -Draces.only=WORD} selects scenarios by class or name.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RacesIT {
    private static final List<String> SCENARIOS =
            List.of(
                    "org.jpmxcfs.log.util.BackgroundTaskRaces",
                    "org.jpmxcfs.log.chronicle.GroupSyncRaces",
                    "org.jpmxcfs.materializer.FlushRaces",
                    "org.jpmxcfs.materializer.tree.ListingRaces",
                    "org.jpmxcfs.transport.raft.node.PendingCallsRaces",
                    "org.jpmxcfs.transport.raft.node.ClusterSequencerRaces",
                    "org.jpmxcfs.fuse.mount.RequestThreadsRaces",
                    "org.jpmxcfs.fuse.mount.kernel.KernelCacheRaces",
                    "org.jpmxcfs.fuse.http.api.FeedRaces");

    private static final int TIMES = Integer.getInteger("races.times", 1);
    private static final long FIRST = Long.getLong("races.first", 1);
    private static final String ONLY = System.getProperty("races.only", "");

    private static List<String> command;
    private static Process search; // serves all scenarios, unless one fails

    @BeforeAll
    static void prepare(@TempDir Path directory) throws IOException {
        command = new ArrayList<>(ControlledJava.prepare(directory));
        command.add(ScheduleSearch.class.getName());
    }

    @AfterAll
    static void endSearch() throws InterruptedException {
        if (search != null) {
            search.destroyForcibly().waitFor();
        }
    }

    static Stream<Named<Method>> scenarios() throws ClassNotFoundException {
        List<Method> all = new ArrayList<>();
        for (String name : SCENARIOS) {
            List<Method> found =
                    scenariosOf(Class.forName(name, false, RacesIT.class.getClassLoader()));
            assertFalse(found.isEmpty(), name);
            all.addAll(found);
        }
        return all.stream()
                .map(method -> Named.of(nameOf(method), method))
                .filter(scenario -> scenario.getName().contains(ONLY));
    }

    private static List<Method> scenariosOf(Class<?> type) {
        return Arrays.stream(type.getDeclaredMethods())
                .filter(method -> method.isAnnotationPresent(Race.class))
                .sorted(Comparator.comparing(Method::getName))
                .toList();
    }

    private static String nameOf(Method scenario) {
        return scenario.getDeclaringClass().getSimpleName() + "." + scenario.getName();
    }

    @Order(1)
    @ParameterizedTest(name = "{0}")
    @MethodSource("scenarios")
    void shouldFindNoRace(Method scenario) throws Exception {
        String result = search(scenario);

        assertTrue(result.startsWith(ScheduleSearch.PASSED), nameOf(scenario) + ": " + result);
    }

    /** Shows that the scheduler has control of this Java. It is last, for it ends the process. */
    @Order(2)
    @Test
    void shouldFindALostWakeUp() throws Exception {
        String result = search(scenariosOf(LostWakeUp.class).getFirst());

        assertTrue(result.contains("fails: java.lang.AssertionError: not ended after"), result);
    }

    /** Returns the line that says that it passed, or else all output. */
    private static String search(Method scenario) throws Exception {
        if (search == null || !search.isAlive()) {
            search = new ProcessBuilder(command).redirectErrorStream(true).start();
        }
        int count = TIMES * scenario.getAnnotation(Race.class).schedules();
        String type = scenario.getDeclaringClass().getName();
        Writer in = search.outputWriter(StandardCharsets.UTF_8);
        in.write(type + " " + scenario.getName() + " " + FIRST + " " + count + "\n");
        in.flush();
        FutureTask<String> answer = new FutureTask<>(RacesIT::readAnswer);
        DaemonThreads.create("answer", answer).start(); // no interrupt would end a read
        String result = "";
        try {
            result = answer.get();
        } finally {
            if (!result.startsWith(ScheduleSearch.PASSED)) {
                endSearch();
            }
        }
        System.out.println(nameOf(scenario) + ": " + result.lines().findFirst().orElse(""));
        return result;
    }

    private static String readAnswer() throws IOException {
        StringBuilder output = new StringBuilder();
        BufferedReader out = search.inputReader(StandardCharsets.UTF_8);
        for (String line = out.readLine(); line != null; line = out.readLine()) {
            if (line.startsWith(ScheduleSearch.PASSED)) {
                return line;
            }
            output.append(line).append('\n');
        }
        return output.toString();
    }
}
