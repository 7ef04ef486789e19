package org.jpmxcfs.transport.raft.node;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.jpmxcfs.transport.raft.node.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionService;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.transport.Durability;
import org.jpmxcfs.transport.WaitLimit;
import org.jpmxcfs.transport.raft.core.RaftSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that die, links that fail, disks that are full, while all nodes submit. */
@Tag("slow")
class ClusterFaultsTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void shouldLoseNothingAcknowledgedWhenNodesDie(int count) throws Exception {
        long seed = TestSeed.get();
        System.out.println("kills of " + count + " nodes, seed " + seed);
        Random random = new Random(seed);
        try (TestCluster cluster = TestCluster.started(directory, count)) {
            AtomicInteger turn = new AtomicInteger();
            Load load = new Load(8, () -> cluster.anySequencer(turn.getAndIncrement()));
            for (int kill = 0; kill < 4; kill++) {
                load.awaitMore(200);
                TestNode victim = kill % 2 == 0 ? cluster.leader() : cluster.follower();
                if (random.nextBoolean()) {
                    victim.state().flush();
                }
                victim.kill();
                cluster.clock().hurry(() -> load.awaitMore(100));
                victim.start();
            }
            cluster.awaitQuorum();

            List<String> acknowledged = load.stop();

            cluster.awaitAgreement(acknowledged);
        }
    }

    @Test
    void shouldNotWaitALeaseForEachMoveToAMemberThatHasStopped() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 3)) {
            TestNode target = cluster.follower();
            int targetId = target.id();
            target.stop();
            TestNode mover = cluster.follower();
            mover.sequencer().setTargets(mutation -> targetId);
            long startNanos = cluster.clock().nanos();

            for (int i = 0; i < 12; i++) {
                assertTrue(mover.submit("guest" + i).isDone());
            }

            long waitedNanos = cluster.clock().nanos() - startNanos;
            assertTrue(waitedNanos < RaftSettings.LEASE_NANOS, waitedNanos + " ns");
        }
    }

    @Test
    void shouldEndTheWaitOfAMoveWhoseTargetIsGivenUpMeanwhile() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 3)) {
            int silentId = 9;
            AtomicInteger askedCount = new AtomicInteger();
            TestNode mover = cluster.follower();
            mover.sequencer().setTargets(move -> askedCount.incrementAndGet() == 1 ? silentId : 0);

            assertTrue(mover.submit("guest").isDone());

            assertEquals(2, askedCount.get());
        }
    }

    @Test
    void shouldLoseNothingAcknowledgedOnBadLinks() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 3)) {
            AtomicInteger turn = new AtomicInteger();
            cluster.network().disturb(5, 10);
            Load load = new Load(8, () -> cluster.anySequencer(turn.getAndIncrement()));
            cluster.clock().hurry(() -> load.awaitMore(100));
            cluster.network().cut(cluster.leader().id());
            cluster.clock().hurry(() -> load.awaitMore(100));
            cluster.network().heal();
            load.awaitMore(200);

            cluster.awaitAgreement(load.stop());
        }
    }

    @Test
    void shouldBringANodeThatIsFarBehindUpWithASnapshot() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 3)) {
            TestNode late = cluster.follower();
            assertTrue(late.submit("before").isDone());
            late.kill();
            TestNode leader = cluster.leader();
            for (int i = 0; i < 50; i++) {
                assertTrue(leader.submit("a" + i).isDone());
            }
            cluster.clock().pass(SECONDS.toNanos(1)); // the leader then keeps no entries for it
            dropAll(leader);
            late.start();
            late.state().refuseInstall(true);
            assertTrue(leader.submit("after").isDone());
            await(
                    "the snapshot came",
                    () -> late.directory().resolve("incoming.snapshot").toFile().exists());
            late.state().refuseInstall(false);

            cluster.awaitAgreement(List.of("before", "a0", "a49", "after"));
            await("the journal begins anew", () -> late.journal().firstIndex() > 2);
            await("the mark moved", () -> markIndex(late) > 2);
            late.kill();
            late.start();
            cluster.awaitAgreement(List.of("before", "a0", "a49", "after"));
        }
    }

    private static void dropAll(TestNode leader) throws Exception {
        leader.state().flush();
        leader.sequencer().allowDropUpTo(leader.state().appliedIndex());
        await("entries are dropped", () -> markIndex(leader) >= 50);
    }

    private static long markIndex(TestNode node) {
        try {
            return node.marks().mark().index();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldTakePartAgainWhenThereIsSpaceAgain(boolean leads) throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 3)) {
            TestNode full = leads ? cluster.leader() : cluster.follower();
            TestNode other = leads ? cluster.follower() : cluster.leader();
            assertTrue(full.submit("a").isDone());
            await( // or that record would meet the full disk before the next change does
                    "the commit is stored",
                    () -> full.journal().committedIndex() == full.journal().lastIndex());

            List<Boolean> quorums = new CopyOnWriteArrayList<>();
            full.sequencer().onQuorumChange(() -> quorums.add(full.sequencer().isQuorate()));
            full.journal().trouble(JournalException.Reason.FULL);
            Refusal unknown = full.submit("b").refusal();
            await("quorum is lost", () -> !full.sequencer().isQuorate());
            Refusal refusal = full.submit("c").refusal();

            assertEquals(Refusal.TIMED_OUT, unknown);
            assertEquals(Refusal.NO_SPACE, refusal);
            await("others go on", () -> other.submit("d" + System.nanoTime()).isDone());
            full.journal().trouble(null);
            await("quorum", () -> full.sequencer().isQuorate());
            assertTrue(full.submit("e").isDone());
            cluster.awaitAgreement(List.of("a", "e"));
            assertEquals("", full.status().trouble());
            assertEquals(List.of(false, true), quorums);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldDropEntriesForAWriteThatFindsTheDiskFull(boolean leads) throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 2)) {
            TestNode full = leads ? cluster.leader() : cluster.follower();
            long index = storeOneChange(full);
            full.journal().fillUntilDropOf(index, () -> full.sequencer().allowDropUpTo(index));

            assertTrue(full.submit("b").isDone());

            assertEquals(index, markIndex(full));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldDropEntriesAfterAFullDiskHasEndedTheReplica(boolean leads) throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 2)) {
            TestNode full = leads ? cluster.leader() : cluster.follower();
            long index = storeOneChange(full);
            full.journal().fillUntilDropOf(index, () -> {});
            full.submit("b");
            await("quorum is lost", () -> !full.sequencer().isQuorate());

            full.sequencer().allowDropUpTo(index);

            await("changes resume", () -> full.submit("c" + System.nanoTime()).isDone());
            assertEquals(index, markIndex(full));
        }
    }

    @Test
    void shouldKeepEntriesThatItWithholdsFromOthers() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 2)) {
            TestNode node = cluster.follower();
            long firstIndex = node.journal().firstIndex();
            long index = storeOneChange(node);

            node.sequencer().withholdUpTo(index);

            await("the mark has moved", () -> markIndex(node) == index);
            assertTrue(node.submit("b").isDone());
            assertEquals(firstIndex, node.journal().firstIndex());
        }
    }

    private static long storeOneChange(TestNode node) throws Exception {
        assertTrue(node.submit("a").isDone());
        node.state().flush();
        return node.state().appliedIndex();
    }

    @Test
    void shouldLoseQuorumAndLetChangesWaitWhileItsDiskHangs() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Future<Outcome>> callers = new ArrayList<>();
        try (TestCluster cluster = TestCluster.started(directory, 3)) {
            // given
            TestNode hanging = cluster.follower();
            hanging.restartWithPatientCallers();
            ClusterSequencer sequencer = hanging.sequencer();
            List<Boolean> quorums = new CopyOnWriteArrayList<>();
            sequencer.onQuorumChange(() -> quorums.add(sequencer.isQuorate()));

            // when
            CompletableFuture<Void> answering = hanging.journal().hang();
            try {
                callers.add(threads.submit(() -> hanging.submit("with quorum")));

                // then
                cluster.clock().hurryUntil("cached modes are told", () -> quorums.contains(false));
                assertTrue(sequencer.acceptsChanges());
                callers.add(threads.submit(() -> hanging.submit("without")));
                await("it says why", () -> sequencer.trouble().orElse("").startsWith("the disk"));
                assertFalse(hanging.status().quorate());
            } finally {
                answering.complete(null);
                threads.shutdown();
            }
            for (Future<Outcome> caller : callers) {
                assertTrue(caller.get().isDone());
            }
            await("quorum", sequencer::isQuorate);
            cluster.awaitAgreement(List.of("with quorum", "without"));
            assertEquals("", hanging.status().trouble());
        }
    }

    /**
     * The mount has threads for these callers and for readers, and waits 5 s for its last answers.
     */
    @Test
    void shouldLimitTheCallersThatWaitAndEndTheirWaitBeforeAStop() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try (TestCluster cluster = TestCluster.started(directory, 1)) {
            // given the only voter, which keeps its quorum while its disk hangs
            TestNode node = cluster.leader();
            node.restartWithPatientCallers();
            cluster.network().stopWaitingFor(node.id());
            CompletableFuture<Void> answering = node.journal().hang();
            CompletionService<Refusal> callers = new ExecutorCompletionService<>(threads);

            try {
                // when
                for (int i = 0; i <= RaftSettings.REQUEST_COUNT_MAX; i++) {
                    var unused = callers.submit(() -> node.submit("a").refusal());
                }

                // then
                assertEquals(Refusal.BUSY, callers.take().get());
                node.sequencer().prepareStop();
                cluster.clock().pass(SECONDS.toNanos(5));
                for (int i = 0; i < RaftSettings.REQUEST_COUNT_MAX; i++) {
                    assertEquals(Refusal.TIMED_OUT, callers.take().get());
                }
            } finally {
                answering.complete(null);
            }
        } finally {
            threads.shutdown();
        }
    }

    @Test
    void shouldMakeNoSecondReplicaAfterARestartWithAFullDisk() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 1)) {
            // given
            TestNode full = cluster.leader();
            full.journal().trouble(JournalException.Reason.FULL);
            full.submit("a");
            await("quorum is lost", () -> !full.sequencer().isQuorate());

            // when
            full.sequencer().halt();
            full.journal().trouble(null);
            full.sequencer().restart();
            await("quorum", () -> full.status().quorate());
            long term = full.status().term();
            cluster.clock().pass(SECONDS.toNanos(2)); // a full disk is tried again after 1 s

            // then
            assertTrue(full.submit("b").isDone());
            assertEquals(term, full.status().term());
        }
    }

    /** That would end the links to nodes that have replaced all members that a node knows. */
    @Test
    void shouldNotConnectAnewWhenTheLeaderChanges() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 3)) {
            cluster.leader().kill();

            assertTrue(cluster.leader().isUp());

            assertEquals(3, cluster.network().connectCount.get());
        }
    }

    @Test
    void shouldDeleteTheSnapshotThatAnEarlierVersionOffered() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1, Durability.BATCH)) {
            TestNode node = cluster.nodes().get(0);
            Path left = Files.createFile(node.directory().resolve("offered.snapshot"));

            node.start();

            assertTrue(Files.notExists(left));
        }
    }

    @Test
    void shouldTakeNoPartOnceTheJournalFailed() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 3)) {
            TestNode broken = cluster.leader();
            assertTrue(broken.submit("a").isDone());

            broken.journal().trouble(JournalException.Reason.FAILED);
            assertTrue(!broken.submit("b").isDone());
            await("quorum is lost", () -> !broken.sequencer().isQuorate());
            broken.journal().trouble(null);

            TestNode other =
                    cluster.nodes().stream().filter(n -> n != broken).findFirst().orElseThrow();
            await("others go on", () -> other.submit("c" + System.nanoTime()).isDone());
            assertEquals(Refusal.IO_ERROR, broken.submit("d").refusal());
            assertTrue(broken.status().trouble().contains("test: FAILED"));
            assertEquals(List.of("a"), broken.state().names().subList(0, 1));
        }
    }

    @Test
    void shouldTakeNoPartOnceAnEntryCanNotBeApplied() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 3)) {
            TestNode broken = cluster.leader();
            TestNode other = cluster.follower();

            broken.state().breakDown();
            Refusal unknown = broken.submit("a").refusal();

            assertEquals(Refusal.TIMED_OUT, unknown);
            assertEquals(Refusal.IO_ERROR, broken.submit("b").refusal());
            assertEquals("test: broken", broken.status().trouble());
            await("others go on", () -> other.submit("c" + System.nanoTime()).isDone());
        }
    }

    @Test
    void shouldUndoAnInstallationThatADeathInterrupted() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 3)) {
            TestNode node = cluster.follower();
            assertTrue(node.submit("a").isDone());
            node.kill();
            node.state().flush();
            node.marks().beginInstall(new SnapshotMetadata(1000, 7, List.of(node.member())));

            node.start();

            await("quorum", () -> node.sequencer().isQuorate());
            assertTrue(node.submit("b").isDone());
            assertTrue(node.marks().installing().isEmpty(), "the note is still there");
            cluster.awaitAgreement(List.of("a", "b"));
        }
    }

    @Test
    void shouldNotTakeTheWordOfANodeThatLostPower() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 3)) {
            // given a change that only the leader and one follower have stored
            TestNode leader = cluster.leader();
            TestNode forgetful = cluster.follower();
            TestNode behind =
                    cluster.nodes().stream()
                            .filter(node -> node != leader && node != forgetful)
                            .findFirst()
                            .orElseThrow();
            assertTrue(leader.submit("before").isDone()); // after all syncs of the start
            cluster.awaitAgreement(List.of("before"));
            behind.kill();
            assertTrue(leader.submit("a").isDone());
            long index = leader.state().appliedIndex();

            // when that follower loses it, and is a majority with the node that never had it
            leader.kill();
            forgetful.kill();
            forgetful.losePower();
            assertTrue(forgetful.journal().lastIndex() < index, "it has synced the change");
            forgetful.start();
            behind.start();
            cluster.clock().pass(10 * RaftSettings.ELECTION_NANOS_MAX);

            // then they elect nobody
            assertTrue(forgetful.status().doubtful());
            assertEquals(0, forgetful.status().leader());
            assertEquals(0, behind.status().leader());

            // and the leader brings the change back
            leader.start();
            cluster.awaitQuorum();
            await("it is trusted again", () -> !forgetful.status().doubtful());
            assertTrue(forgetful.submit("b").isDone());
            assertTrue(forgetful.sequencer().sync(WaitLimit.NONE).isDone());
            cluster.awaitAgreement(List.of("before", "a", "b"));
        }
    }
}
