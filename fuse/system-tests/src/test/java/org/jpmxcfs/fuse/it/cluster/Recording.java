package org.jpmxcfs.fuse.it.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.jpmxcfs.fuse.it.cluster.Pace.Fault;
import org.jpmxcfs.fuse.it.linearizability.Call;
import org.jpmxcfs.fuse.it.linearizability.HistoryFile;
import org.jpmxcfs.fuse.it.linearizability.Linearizability;
import org.jpmxcfs.fuse.it.linearizability.ReplacedFiles;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;

/** What programs on the nodes of a cluster ask for and are told, to be held against one order. */
public final class Recording implements AutoCloseable {
    private static final int CALLS_MIN = 100;
    private static final int PROGRAMS_A_NODE = 2;
    private static final long PHASE_MILLIS = Long.getLong("cluster.phase.millis", 1_500);
    private static final int HURRIED_CALLS = Integer.getInteger("cluster.phase.calls", 200);
    private static final long JOIN_MILLIS_MAX = CommandRun.LIMIT.toMillis();

    private final Class<?> test;
    private final Random random;
    private final Pace pace = new Pace();
    private final Queue<Call> history = new ConcurrentLinkedQueue<>();
    private final AtomicLong sizes = new AtomicLong();
    private final Map<Recorder, Thread> threads = new HashMap<>();

    /**
     * A recording without programs. {@link Recorder#FILES} and {@link Recorder#LOCKS} must be
     * there, and empty.
     */
    public Recording(Class<?> test, Random random) {
        this.test = test;
        this.random = random;
    }

    /** Starts programs that work through a mount, until that is gone or all is over. */
    public void start(int node, Function<String, Path> mount) {
        for (int i = 0; i < PROGRAMS_A_NODE; i++) {
            Random own = new Random(random.nextLong());
            Recorder recorder = new Recorder(node, mount, own, pace, sizes, history);
            Thread thread = new Thread(recorder, "recorder");
            thread.setDaemon(true);
            threads.put(recorder, thread);
            thread.start();
        }
    }

    /** The pace of its programs, for others to keep. */
    Pace pace() {
        return pace;
    }

    /** Lets something happen in the middle of many calls, and the programs work on for a while. */
    public void meet(Fault fault) throws Exception {
        pace.hurryThrough(() -> {
            awaitCalls();
            fault.happen();
            awaitCalls();
        });
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PHASE_MILLIS));
    }

    /** Lets the programs make many calls in a short time. */
    public void hurry() throws Exception {
        pace.hurryThrough(this::awaitCalls);
    }

    private void awaitCalls() {
        int wanted = history.size() + HURRIED_CALLS;
        Until.holds("enough is recorded", () -> history.size() >= wanted);
    }

    /** Ends all programs; returns when they have ended. */
    public void join() throws InterruptedException {
        threads.keySet().forEach(Recorder::stop);
        for (Thread thread : threads.values()) {
            thread.join(JOIN_MILLIS_MAX);
            assertFalse(thread.isAlive(), "a program still waits");
        }
    }

    /** Fails where no order of all changes explains what the programs were told. */
    public void requireOneOrder() throws IOException {
        List<Call> calls = new ArrayList<>(history);
        calls.sort(Comparator.comparingLong(Call::beginNanos));
        Path file = HistoryFile.write(test, calls);
        Map<Object, Integer> counts = new HashMap<>();
        calls.forEach(call -> counts.merge(call.answer(), 1, Integer::sum));
        System.out.println("recorded calls by answer: " + counts);
        assertTrue(calls.size() > CALLS_MIN, () -> "only " + calls.size() + " calls");
        Optional<String> contradiction =
                Linearizability.contradiction(ReplacedFiles.withoutMisses(calls));
        assertEquals(Optional.empty(), contradiction, "all calls are in " + file);
    }

    @Override
    public void close() {
        threads.keySet().forEach(Recorder::stop);
    }
}
