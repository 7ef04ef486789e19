package org.jpmxcfs.fuse.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.control.Handlers;
import org.jpmxcfs.fuse.control.LinkRequests;
import org.jpmxcfs.fuse.control.StartingException;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.util.RefusedException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The supervision of real processes: shell scripts that behave as a history process must not. */
@Tag("slow")
class HistorySupervisorTest {
    private static final Duration NEVER = Duration.ofDays(1);

    private static final String IDLE = "'viewTrouble':''";
    private static final Duration MOMENT = Duration.ofMillis(20);
    private static final HistorySupervisor.Times BRIEF =
            new HistorySupervisor.Times(NEVER, NEVER, NEVER, NEVER, NEVER, MOMENT, MOMENT, NEVER);

    private static final HistorySupervisor.Times RARE_LOOKS =
            new HistorySupervisor.Times(NEVER, NEVER, NEVER, NEVER, NEVER, NEVER, MOMENT, NEVER);

    /** Answers the first request, and no other. */
    private static final String FREEZES =
            """
            head -c 1 >/dev/null
            printf '\\377\\377\\377\\377\\377\\377\\377\\377\\000\\000\\000\\015{"result":{}}'
            exec sleep 600\
            """;

    /** Never answers, and gets a fiftieth of a processor beside a loop that ends with it. */
    private static final String STARVES =
            """
            cpu=$(sed -nE 's/^Cpus_allowed_list:\\s*([0-9]+).*/\\1/p' /proc/self/status)
            taskset -c $cpu sh -c "while kill -0 $$; do :; done" >/dev/null 2>&1 &
            exec taskset -c $cpu nice -n 19 sh -c 'while :; do :; done'\
            """;

    private final List<Long> startNanos = new CopyOnWriteArrayList<>();
    private final List<Long> processIds = new CopyOnWriteArrayList<>();
    private final AtomicBoolean hasWork = new AtomicBoolean();
    private final AtomicBoolean isUrgent = new AtomicBoolean();
    private final AtomicInteger looks = new AtomicInteger();

    @AutoClose private HistorySupervisor supervisor;

    @Test
    void shouldStartAtTheFirstNeedAndLeaveNoProcess() throws IOException {
        supervise(FREEZES, keeping(NEVER, NEVER, NEVER), NEVER);
        assertEquals(0, supervisor.status().processId());

        long pid = supervisor.require(NEVER).pid();
        assertEquals("", supervisor.status().trouble());
        supervisor.close();

        Until.holds("its end", () -> ProcessHandle.of(pid).isEmpty());
    }

    @Test
    void shouldLetAClientRetryWhileTheFirstAnswerIsLate() throws IOException {
        supervise(FREEZES, keeping(NEVER, NEVER, NEVER), NEVER);
        byte[] request = "{}\n".getBytes(StandardCharsets.UTF_8);

        assertThrows(StartingException.class, () -> supervisor.relay(request, Duration.ZERO));
        supervisor.require(NEVER);
        assertThrows(StartingException.class, () -> supervisor.relay(request, Duration.ZERO));
    }

    @ParameterizedTest
    @CsvSource({
        "exit 3, has run out of memory",
        "exit 1, exited with status 1",
        "kill -9 $$, was terminated by signal 9",
        "echo text instead of a message; exec sleep 600, was killed"
    })
    void shouldSayHowAProcessHasFailedAndRefuseRequests(String script, String expected) {
        supervise(script, keeping(NEVER, NEVER, NEVER), NEVER);

        RefusedException refused =
                assertThrows(RefusedException.class, () -> supervisor.require(NEVER));

        assertTrue(refused.reason().contains(expected), refused.reason());
        assertTrue(supervisor.status().trouble().startsWith(refused.reason()));
        assertEquals(1, startNanos.size());
    }

    @Test
    void shouldDoubleThePauseAfterEachFailureAlsoIfRequestsComeMeanwhile() {
        Duration first = Duration.ofMillis(20);
        supervise("exit 1", keeping(NEVER, NEVER, first), first);

        Until.holds(
                "five starts",
                () -> {
                    supervisor.startSoon();
                    return startNanos.size() >= 5;
                });

        for (int i = 0; i < 4; i++) {
            assertTrue(startNanos.get(i + 1) - startNanos.get(i) >= first.toNanos() << i);
        }
    }

    @Test
    void shouldReplaceAProcessThatStopsAnswering() {
        Duration soon = Duration.ofMillis(50);
        Duration later = Duration.ofMillis(500);
        supervise(FREEZES, keeping(soon, later, soon), soon);

        Until.holds("a second process", () -> processIds.size() >= 2);

        assertFalse(ProcessHandle.of(processIds.getFirst()).isPresent());
        assertTrue(supervisor.status().failures() >= 1);
    }

    @Test
    void shouldKeepAndReportAProcessThatOnlyWaitsForTheProcessor() {
        Duration limit = Duration.ofSeconds(1);
        supervise(STARVES, keeping(NEVER, limit, NEVER), Duration.ZERO);
        Pattern farBeyondLimit = Pattern.compile("has not answered for ([3-9]|\\d\\d+) s");

        Until.holds(
                "a long silence, or a kill",
                () ->
                        farBeyondLimit.matcher(supervisor.status().trouble()).find()
                                || supervisor.status().failures() > 0);

        assertEquals(0, supervisor.status().failures());
        assertEquals(processIds.getFirst(), supervisor.status().processId());
    }

    @ParameterizedTest
    @ValueSource(strings = {"while :; do :; done", "kill -STOP $$"})
    void shouldKillAProcessThatLoopsOrIsStoppedInItsStart(String script) {
        supervise(script, keeping(NEVER, Duration.ofMillis(300), NEVER), Duration.ZERO);

        Until.holds("a kill", () -> supervisor.status().trouble().contains("was killed after"));

        Until.holds("its end", () -> ProcessHandle.of(processIds.getFirst()).isEmpty());
    }

    @Test
    void shouldEndAnIdleProcessAndStartAnotherForWorkOrARequest() throws IOException {
        supervise(answering(IDLE), BRIEF, Duration.ZERO);

        for (int count = 1; count <= 2; count++) {
            int wanted = count;
            hasWork.set(true);
            Until.holds("a start", () -> processIds.size() == wanted);
            Until.holds("its end", () -> ProcessHandle.of(processIds.get(wanted - 1)).isEmpty());
        }
        long pid = supervisor.require(NEVER).pid();

        assertEquals(new NodeStatus.HistoryProcess(pid, 0, ""), supervisor.status());
        assertEquals(3, processIds.size());
    }

    @Test
    void shouldStartForUrgentWorkBeforeTheNextLook() {
        supervise(answering(IDLE), RARE_LOOKS, Duration.ZERO);
        Until.holds("the first look", () -> looks.get() == 1);

        isUrgent.set(true);

        Until.holds("a start", () -> !processIds.isEmpty());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'viewTrouble':'it is behind'",
                IDLE + ",'alert':{'kinds':[],'pending':true,'trouble':''}",
                IDLE + ",'alert':{'kinds':[],'pending':false,'trouble':'no sendmail'}"
            })
    void shouldKeepAProcessThatHasSomethingToFinish(String fields) {
        supervise(answering(fields), BRIEF, Duration.ZERO);
        hasWork.set(true);
        Until.holds("a start", () -> supervisor.ready().isPresent());

        int before = looks.get();
        Until.holds("further looks", () -> looks.get() > before + 10);

        assertEquals(processIds.getFirst(), supervisor.status().processId());
    }

    /** Answers each request with a report that has these fields. */
    private static String answering(String fields) {
        return """
        exec perl -e '$| = 1; while (read STDIN, $head, 12) {
            ($id, $size) = unpack "q>N", $head; read STDIN, $request, $size;
            print pack "q>N/a", -$id, q({"result":{%s,"tabTrouble":""}}) }'\
        """
                .formatted(fields.replace('\'', '"'));
    }

    /** The times for a process that stays once it is needed. */
    private static HistorySupervisor.Times keeping(
            Duration silent, Duration killed, Duration pause) {
        return new HistorySupervisor.Times(
                silent, silent, killed, pause, NEVER, NEVER, NEVER, NEVER);
    }

    private void supervise(String script, HistorySupervisor.Times times, Duration delay) {
        LinkRequests.Options options =
                new LinkRequests.Options("", 0, "", "", "", List.of(), List.of());
        LinkRequests.Begin begin =
                new LinkRequests.Begin(
                        "node1", "/data", "/mnt", LinkRequests.Role.NODE, 0, false, false, options);
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", script);
        supervisor =
                new HistorySupervisor(
                        changed -> {
                            startNanos.add(System.nanoTime());
                            // Work lasts until a start, which may come more than a moment later.
                            hasWork.set(false);
                            isUrgent.set(false);
                            HistoryChild child =
                                    HistoryChild.start(builder, begin, new Handlers(), changed);
                            processIds.add(child.pid());
                            return child;
                        },
                        _ -> {
                            boolean wasUrgent = isUrgent.get();
                            looks.incrementAndGet();
                            if (times.equals(RARE_LOOKS)) {
                                return wasUrgent;
                            }
                            return !times.equals(BRIEF) || hasWork.get();
                        },
                        new HistorySupervisor.Urgency(isUrgent::get, MOMENT),
                        times);
        supervisor.startAfter(delay);
    }
}
