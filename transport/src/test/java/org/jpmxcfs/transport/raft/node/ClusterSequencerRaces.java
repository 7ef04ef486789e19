package org.jpmxcfs.transport.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.log.InMemoryJournal;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.Race;
import org.jpmxcfs.log.Racers;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.transport.Durability;
import org.jpmxcfs.transport.raft.wire.Message;

/**
 * Callers that wait for the loop of a cluster with one member. Each gets its own outcome, at once,
 * and not before its entry is synced. What members do among themselves is left to the simulation.
 */
final class ClusterSequencerRaces {
    private static final Member SELF = new Member(1, "n1", "10.0.0.1", 1, true);
    private static final long SUBMIT_NANOS = TimeUnit.MINUTES.toNanos(1); // longer than a scenario
    private static final Path DIRECTORY = Racers.newDirectory();

    private final InMemoryJournal journal = new InMemoryJournal();
    private final ScheduledThreadPoolExecutor loop =
            new ScheduledThreadPoolExecutor(1, DaemonThreads.factory("cluster"));
    private final RecordedState state;
    private final ClusterSequencer sequencer;

    private static final class NoLinks implements Links {
        @Override
        public void connect(List<Member> others) {}

        @Override
        public void send(int to, Message message) {}

        @Override
        public void flush() {}
    }

    ClusterSequencerRaces() throws IOException {
        FileTree.delete(DIRECTORY);
        Path markFile = Files.createDirectory(DIRECTORY).resolve("mark.json");
        MarkFile.found(markFile, new SnapshotMetadata(0, 0, List.of(SELF)));
        loop.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        state = new RecordedState(DIRECTORY.resolve("state"));
        sequencer =
                new ClusterSequencer(
                        new ClusterConfig(SELF.id(), DIRECTORY, Durability.ALWAYS, SUBMIT_NANOS),
                        journal,
                        state,
                        MarkFile.open(markFile),
                        TestNode.rollbackDetector(DIRECTORY, journal),
                        loop,
                        new NodeEnvironment(
                                System::nanoTime,
                                System::currentTimeMillis,
                                new SplittableRandom(1)));
        sequencer.start(new NoLinks(), new ClusterListener() {});
        assertTrue(Polling.await(Duration.ofSeconds(5), sequencer::isQuorate));
    }

    /** Submits a change, and checks that its outcome is true. */
    private Outcome create(String name) throws JournalException {
        Mutation mutation = TestCluster.create(name);
        Outcome outcome = sequencer.submit(mutation);
        long syncedIndex = journal.syncedIndex();
        if (outcome.isDone()) {
            assertEquals(Outcome.written(state.names().indexOf(name)), outcome);
            assertTrue(indexOf(mutation) <= syncedIndex, name + " is not synced");
        } else if (outcome.refusal() != Refusal.TIMED_OUT) {
            assertEquals(Long.MAX_VALUE, indexOf(mutation), name + " is stored though refused");
        }
        return outcome;
    }

    private long indexOf(Mutation mutation) throws JournalException {
        try (JournalReader reader = journal.reader(1)) {
            for (Entry entry = reader.next(); entry != null; entry = reader.next()) {
                if (entry.mutation().equals(mutation)) {
                    return entry.index();
                }
            }
        }
        return Long.MAX_VALUE;
    }

    private void stop() {
        sequencer.close();
        loop.shutdown();
    }

    @Race(schedules = 20, millisMax = 10_000)
    void shouldAnswerEachCallerAfterItsEntryIsStored() throws InterruptedException {
        Racers.together(
                () -> assertTrue(create("a").isDone() && create("b").isDone()),
                () -> assertTrue(create("c").isDone()),
                () -> assertTrue(create("d").isDone()));

        assertEquals(4, state.names().size());
        stop();
    }

    @Race(schedules = 15, millisMax = 10_000)
    void shouldAnswerEachCallerWhenTheNodeStops() throws InterruptedException {
        Racers.together(() -> create("a"), () -> create("b"), this::stop);
    }

    /** These callers have passed the last check before the loop ended. */
    @Race(schedules = 3, millisMax = 10_000)
    void shouldAnswerCallersThatComeTooLate() throws InterruptedException {
        stop();

        Racers.together(this::submitUnchecked, this::submitUnchecked);
    }

    private void submitUnchecked() {
        long deadlineNanos = System.nanoTime() + SUBMIT_NANOS;
        PendingCalls.Call call =
                new PendingCalls.Call(
                        TestCluster.create("late"), Author.UNKNOWN, 0, deadlineNanos, _ -> {});
        assertEquals(Outcome.refused(Refusal.IO_ERROR), sequencer.submit(call));
    }
}
