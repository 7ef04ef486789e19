package org.jpmxcfs.transport.raft.node;

import static org.jpmxcfs.transport.raft.node.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jpmxcfs.log.InMemoryJournal;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.transport.Durability;
import org.jpmxcfs.transport.Sequencer.ChangeWatch;
import org.jpmxcfs.transport.WaitLimit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What callers of a cluster are told, while nothing fails. */
class ClusterSequencerTest {
    private static final int REMEMBERED = 256; // requests of each node

    @TempDir private Path directory;

    @Test
    void shouldApplyWhatAnyNodeSubmitsOnAllNodes() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 3)) {
            List<String> acknowledged = new ArrayList<>();

            for (TestNode node : cluster.nodes()) {
                for (int i = 0; i < 20; i++) {
                    String name = node.id() + "-" + i;
                    assertTrue(node.submit(name).isDone());
                    assertTrue(node.state().names().contains(name), "not applied here: " + name);
                    acknowledged.add(name);
                }
            }

            cluster.awaitAgreement(acknowledged);
        }
    }

    @Test
    void shouldOrderAlone() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 1)) {
            TestNode node = cluster.leader();

            assertTrue(node.submit("a").isDone());
            assertTrue(node.sequencer().sync(WaitLimit.NONE).isDone());

            assertEquals(List.of("a"), node.state().names());
            assertTrue(node.sequencer().isWaiting());
        }
    }

    @Test
    @Tag("slow")
    void shouldRefuseAtOnceWithoutQuorum() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 3)) {
            TestNode lonely = cluster.leader();
            cluster.network().cut(lonely.id());
            cluster.clock().hurryUntil("quorum is lost", () -> !lonely.sequencer().isQuorate());

            long began = cluster.clock().nanos();
            Outcome outcome = lonely.submit("a");

            assertEquals(Refusal.NO_QUORUM, outcome.refusal());
            long took = cluster.clock().nanos() - began;
            assertTrue(took < TimeUnit.SECONDS.toNanos(1), took + " ns");
            assertEquals(1, lonely.sequencer().quorumLossesLastDay());
        }
    }

    @Test
    void shouldAnswerTimedOutWhenThereIsNoOutcomeInTime() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3, Durability.BATCH)) {
            for (TestNode node : cluster.nodes()) {
                node.submitNanos(TimeUnit.MILLISECONDS.toNanos(50));
                node.start();
            }
            cluster.awaitQuorum();
            TestNode leader = cluster.leader();

            cluster.network().cut(leader.id());
            Outcome outcome = leader.submit("a");

            assertEquals(Refusal.TIMED_OUT, outcome.refusal());
        }
    }

    @Test
    void shouldWarnOfAChangeThatTimesOutDespiteQuorumUntilOneSucceeds() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 3)) {
            TestNode node = cluster.follower();
            assertEquals(Optional.empty(), node.sequencer().warning());

            assertEquals(Refusal.TIMED_OUT, node.submit(RecordedState.LATE).refusal());
            assertTrue(node.sequencer().warning().orElseThrow().contains("has timed out"));

            assertTrue(node.submit("a").isDone());
            assertEquals(Optional.empty(), node.sequencer().warning());
        }
    }

    @Test
    void shouldOrderWhatTheLeaderDecides() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 3)) {
            TestNode follower = cluster.follower();

            assertTrue(follower.submit("clock").isDone());

            assertEquals(List.of("clock-decided"), follower.state().names());
        }
    }

    @Test
    void shouldAcknowledgeOnlyWhatMajoritiesHaveSyncedWhenAlways() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 3, Durability.ALWAYS)) {
            TestNode follower = cluster.follower();

            for (int i = 0; i < 10; i++) {
                assertTrue(follower.submit("a" + i).isDone());
                long last = follower.state().appliedIndex();
                long synced =
                        cluster.nodes().stream()
                                .filter(n -> n.journal().syncedIndex() >= last)
                                .count();
                assertTrue(synced >= 2, synced + " nodes have synced entry " + last);
            }
        }
    }

    @Test
    void shouldGrowAndShrinkWithTheConfiguration() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 1)) {
            assertTrue(cluster.leader().submit("first").isDone());
            TestNode second = cluster.addStranger();
            TestNode third = cluster.addStranger();
            List<Member> three = cluster.nodes().stream().map(TestNode::member).toList();
            for (TestNode node : cluster.nodes()) {
                node.want(three);
            }

            second.start();
            third.start();

            await("three voters", () -> cluster.nodes().stream().allMatch(n -> hasVoters(n, 3)));
            assertTrue(third.submit("second").isDone());
            await("trust", () -> cluster.nodes().stream().noneMatch(n -> n.status().doubtful()));
            cluster.awaitAgreement(List.of("first", "second"));

            List<Member> two = three.subList(1, 3);
            for (TestNode node : cluster.nodes()) {
                node.want(two);
            }
            await("two voters", () -> hasVoters(second, 2) && hasVoters(third, 2));
            cluster.nodes().get(0).kill();
            await("quorum", () -> second.sequencer().isQuorate());
            cluster.awaitQuorum();
            assertTrue(second.submit("third").isDone());
            assertTrue(!third.marks().isNewcomer(), "still a newcomer");
        }
    }

    @Test
    void shouldHandLeadershipOverBeforeItStops() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 3)) {
            TestNode leader = cluster.leader();
            long term = leader.status().term();
            assertTrue(leader.submit("a").isDone());

            ClusterSequencer other = cluster.follower().sequencer();
            await("it knows the leader", () -> other.status().leader() != 0);

            long began = System.nanoTime();
            await("handed over", leader.sequencer()::transferLeadership);
            long millis = (System.nanoTime() - began) / 1_000_000;
            leader.stop();

            System.out.println("leadership handed over in " + millis + " ms");
            cluster.awaitQuorum();
            assertEquals(term + 1, cluster.leader().status().term());
            await("the election is counted", () -> other.electionsLastDay() == 1);
            assertEquals(0, other.quorumLossesLastDay());
            assertEquals(
                    Refusal.IO_ERROR, leader.sequencer().submit(TestCluster.create("b")).refusal());
        }
    }

    @Test
    void shouldFindOutWhatBecameOfTheRequestsOfAKilledProcess() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory, 3)) {
            // given
            TestNode node = cluster.follower();
            List<Long> numbers = noteNumbers(node);
            assertTrue(node.submit("a").isDone());
            long made = numbers.get(0);
            long unsent = made + 1;

            // when
            node.kill();
            node.start();
            await("quorum", () -> node.sequencer().isQuorate());
            CompletableFuture<Set<Long>> found = node.sequencer().carriedOut(Set.of(made, unsent));

            // then
            assertFalse(found.isDone(), "the leader may still get a request of the old process");
            List<Long> next = noteNumbers(node);
            assertTrue(node.submit("b").isDone());
            assertEquals(Set.of(made), found.get(10, TimeUnit.MINUTES));
            assertTrue(next.get(0) - unsent > REMEMBERED, "it would not be refused as too late");
        }
    }

    private static List<Long> noteNumbers(TestNode node) {
        List<Long> numbers = new CopyOnWriteArrayList<>();
        node.sequencer()
                .watchChanges(
                        new ChangeWatch() {
                            @Override
                            public LongConsumer submits(Mutation mutation) {
                                return numbers::add;
                            }
                        });
        return numbers;
    }

    private static boolean hasVoters(TestNode node, int count) {
        List<Member> members = node.status().members();
        return members.size() == count && members.stream().allMatch(Member::voter);
    }

    /** A time-out would say that the change may still be applied. */
    @Test
    void shouldRefuseARequestThatComesWhenTheReplicaHasJustEnded(@TempDir Path home)
            throws Exception {
        // given
        ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
        InMemoryJournal journal = new InMemoryJournal();
        ClusterSequencer sequencer =
                new ClusterSequencer(
                        ClusterConfig.of(1, home, Durability.BATCH),
                        journal,
                        null,
                        null,
                        TestNode.rollbackDetector(home, journal),
                        thread,
                        new NodeEnvironment(
                                System::nanoTime, System::currentTimeMillis, new SecureRandom()));
        PendingCalls.Call call =
                new PendingCalls.Call(
                        TestCluster.create("a"),
                        Author.UNKNOWN,
                        0,
                        System.nanoTime() + TimeUnit.MINUTES.toNanos(10),
                        id -> {});

        // when
        Outcome outcome = sequencer.submit(call);

        // then
        assertEquals(Refusal.NO_QUORUM, outcome.refusal());
        sequencer.close();
        thread.shutdown();
    }
}
