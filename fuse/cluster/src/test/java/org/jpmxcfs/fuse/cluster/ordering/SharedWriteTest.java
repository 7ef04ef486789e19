package org.jpmxcfs.fuse.cluster.ordering;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.transport.Durability;
import org.jpmxcfs.transport.Sequencer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes of a single node that wait for the same write. */
@Tag("slow")
class SharedWriteTest {
    private static final Outcome DONE = Outcome.done();

    private final Map<Mutation, Long> numbers = new ConcurrentHashMap<>();
    private final Set<Mutation> made = ConcurrentHashMap.newKeySet();
    @TempDir private Path directory;
    private StoredNode node;
    private WatchedJournal journal;
    private Sequencer sequencer;
    private Runnable afterSharedWrite = () -> {};
    private long unappliedIndex; // of an entry that cannot be applied

    @BeforeEach
    void open() throws IOException {
        node = StoredNode.withoutTimedFlush(Files.createDirectory(directory.resolve("data")));
        journal = new WatchedJournal(node.journal);
        TreeState state =
                new TreeState(node.materializer) {
                    @Override
                    public Outcome apply(Entry entry) {
                        if (entry.index() == unappliedIndex) {
                            throw new IllegalStateException("test: no");
                        }
                        return super.apply(entry);
                    }
                };
        sequencer = new SingleNode("node", journal.journal, state, Durability.BATCH).sequencer();
        sequencer.watchChanges(
                new Sequencer.ChangeWatch() {
                    @Override
                    public Sequencer.WaitingWatch waits() {
                        return new Notes();
                    }
                });
    }

    private final class Notes implements Sequencer.WaitingWatch {
        private Mutation begun;

        @Override
        public void begins(Mutation mutation, long number) {
            begun = mutation;
            numbers.put(mutation, number);
        }

        @Override
        public void made() {
            made.add(begun);
        }
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @Test
    void shouldGiveEachCallerOfOneWriteItsOwnOutcome() throws Exception {
        node.create("b");

        List<Outcome> outcomes = submitTogether(create("a"), create("b"), create("c"));

        assertEquals(List.of(DONE, Outcome.refused(Refusal.EXISTS), DONE), outcomes);
        assertEquals(List.of(1, 3), journal.writeCounts());
        assertEquals(Set.of(create("a"), create("c")), made);
    }

    @Test
    void shouldStoreTheRestIfAWriteTakesOnlySome() throws Exception {
        journal.batchCountMax = 2;

        List<Outcome> outcomes = submitTogether(create("a"), create("b"), create("c"));

        assertEquals(List.of(DONE, DONE, DONE), outcomes);
        assertEquals(List.of(1, 2, 1), journal.writeCounts());
    }

    @Test
    void shouldDecideAChangeAfterEarlierOnesOfItsFile() throws Exception {
        // given
        node.write("f", "0");
        Location file = Location.of(node.materializer.tree().find("f").inode());

        // when
        submitTogether(
                append(file, "1"),
                append(file, "2"),
                new Mutation.Rename(Location.of("f"), Location.of("g")),
                append(file, "3"));

        // then
        assertEquals("0123", node.read("g"));
    }

    @Test
    void shouldRefuseOnlyTheChangesThatDoNotFit() throws Exception {
        journal.lastIndexMax = node.lastIndex() + 2;

        List<Outcome> outcomes = submitTogether(create("a"), create("b"), create("c"));

        Outcome full = Outcome.refused(Refusal.NO_SPACE);
        assertEquals(List.of(DONE, full, full), outcomes);
        assertEquals(node.lastIndex(), node.materializer.tree().appliedIndex());
        assertTrue(sequencer.isQuorate());
    }

    @Test
    void shouldApplyNothingAfterAnEntryThatCannotBeApplied() throws Exception {
        unappliedIndex = node.lastIndex() + 3;

        List<Outcome> outcomes = submitTogether(create("a"), create("b"), create("c"));

        Outcome failed = Outcome.refused(Refusal.IO_ERROR);
        assertEquals(List.of(DONE, failed, failed), outcomes);
        assertEquals(unappliedIndex - 1, node.materializer.tree().appliedIndex());
        assertFalse(sequencer.isQuorate());
    }

    @Test
    void shouldKnowAfterAKillWhichChangesOfTheLastWriteWereMade() throws Exception {
        // given
        node.create("a");
        Path killed = directory.resolve("killed");
        afterSharedWrite =
                () -> {
                    try {
                        node.copyTo(killed);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                };
        submitTogether(create("a"), create("b"));

        // when
        try (StoredNode next = StoredNode.open(killed)) {
            TreeState state = new TreeState(next.materializer);
            Sequencer restarted =
                    new SingleNode("node", next.journal, state, Durability.BATCH).sequencer();
            Set<Long> carriedOut = restarted.carriedOut(Set.copyOf(numbers.values())).get();

            // then
            assertEquals(2, numbers.size());
            assertEquals(Set.of(numbers.get(create("b"))), carriedOut);
        }
    }

    @Test
    void shouldAnswerEveryCallerWhoeverStoresItsChange() {
        // given
        node.create("f");
        Runnable appends =
                () ->
                        IntStream.range(0, 200)
                                .forEach(_ -> sequencer.submit(append(Location.of("f"), "x")));

        // when
        Stream.generate(() -> CompletableFuture.runAsync(appends, task -> new Thread(task).start()))
                .limit(8)
                .toList()
                .forEach(caller -> caller.orTimeout(50, TimeUnit.SECONDS).join());

        // then
        assertEquals(8 * 200, node.read("f").length());
    }

    /** Submits changes in this order, while the write of another one is under way. */
    private List<Outcome> submitTogether(Mutation... mutations) throws Exception {
        CompletableFuture<Void> gate = new CompletableFuture<>();
        journal.afterWrite = () -> (gate.isDone() ? afterSharedWrite : (Runnable) gate::join).run();
        List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
        try {
            outcomes.add(startWaiting(create("first")));
            for (Mutation mutation : mutations) {
                outcomes.add(startWaiting(mutation));
            }
        } finally {
            gate.complete(null);
        }
        return outcomes.stream().map(CompletableFuture::join).toList().subList(1, outcomes.size());
    }

    private CompletableFuture<Outcome> startWaiting(Mutation mutation) throws Exception {
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        Thread caller = new Thread(() -> outcome.complete(sequencer.submit(mutation)));
        caller.start();
        Until.holds(
                "the caller waits",
                () -> !journal.writes.isEmpty() && caller.getState() == Thread.State.WAITING);
        return outcome.orTimeout(50, TimeUnit.SECONDS);
    }

    private static Mutation create(String path) {
        return new Mutation.Create(Location.of(path));
    }

    private static Mutation append(Location at, String text) {
        return new Mutation.Write(at, Mutation.Write.AT_END, text.getBytes(US_ASCII));
    }
}
