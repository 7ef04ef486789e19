package org.jpmxcfs.fuse.cluster.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.transport.raft.core.Input;
import org.jpmxcfs.transport.raft.core.Role;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Single situations, each played out on purpose. */
@Tag("slow")
class ScenarioTest {
    private static final long MILLIS = 1_000_000;
    private static final long SECONDS = 1000 * MILLIS;

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = "RANDOM.*")
    void shouldSurviveWhatHarmsWithAKnownFault(ClusterScenario scenario) {
        for (long seed = 1; seed <= 10; seed++) {
            scenario.accept(seed);
        }
    }

    @Test
    void shouldReachEveryVoterByRepeatedTransfers() {
        Simulation run = Simulation.settled(1, Plan.calm(5));
        Set<Integer> leaders = new HashSet<>();

        for (int i = 0; i < 5; i++) {
            run.runFor(SECONDS);
            leaders.add(run.leader().id());
            run.leader().step(new Input.TransferLeadership());
        }

        assertEquals(Set.of(1, 2, 3, 4, 5), leaders);
    }

    @Test
    void shouldServeLaggingFollowerFromLeaderRestartedBehindSnapshot() {
        // given a follower that missed what the leader's journal holds no more
        Simulation run = Simulation.settled(1, Plan.calm(3).withJournalCountMax(30));
        SimulatedNode lagging = follower(run);
        lagging.crash();
        run.submitMany(400);
        SimulatedNode leader = run.leader();
        assertTrue(leader.replica().log().mark().index() > 100, leader::toString);

        // when the leader restarts, and then the follower
        leader.crash();
        leader.start();
        run.runFor(2 * SECONDS);
        lagging.start();

        // then the follower gets everything
        run.settle();
        assertEquals(run.leader().checksum(), lagging.checksum());
    }

    @Test
    void shouldNeedNoSnapshotForFollowerThatMissedAnElectionOnly() {
        // given journals that begin after a mark
        Simulation run = Simulation.settled(1, Plan.calm(3).withJournalCountMax(100));
        run.submitMany(450);
        SimulatedNode away = follower(run);
        assertTrue(away.replica().log().mark().index() > 100, away::toString);

        // when a leader is elected while a follower is away, and probes it in vain
        away.crash();
        SimulatedNode leader = run.leader();
        leader.crash();
        leader.start();
        run.runFor(3 * SECONDS);
        away.start();

        // then the follower gets the entries that it has missed
        run.settle();
        assertEquals(run.leader().checksum(), away.checksum());
        assertTrue(run.nodes().stream().noneMatch(SimulatedNode::hasTakenSnapshot));
    }

    @Test
    void shouldNoticeDeathOfLeaderElectedDuringOwnTrial() {
        List<Long> gaps = new ArrayList<>();
        for (long seed = 1; seed <= 40; seed++) {
            // given a follower that asks for pre-votes, and hears nothing while another wins
            Simulation run = Simulation.settled(seed, Plan.calm(5));
            SimulatedNode asking = follower(run);
            run.leader().crash();
            run.nodes().forEach(n -> run.network().cutOneWay(n.id(), asking.id()));
            run.runUntil(
                    "a new leader and a pre-vote",
                    10 * SECONDS,
                    () -> run.leader() != null && has(asking, Role.PRE_CANDIDATE));

            // when the winner dies as soon as the others follow it
            run.network().heal();
            run.runFor(5 * MILLIS);
            long diedAt = run.now();
            run.leader().crash();

            // then there is another
            run.runUntil("a third leader", 5 * SECONDS, () -> run.leader() != null);
            gaps.add((run.now() - diedAt) / MILLIS);
        }
        assertTrue(median(gaps) < 1000, "gaps in ms: " + gaps);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5, 7})
    void shouldElectTypicallyWithin700MillisAndAlwaysWithin2500(int nodeCount) {
        List<Long> gaps = new ArrayList<>();
        for (long seed = 1; seed <= 40; seed++) {
            // given
            Simulation run = Simulation.settled(seed, Plan.calm(nodeCount));
            long diedAt = run.now();

            // when
            run.leader().crash();

            // then
            run.runUntil("a new leader", 5 * SECONDS, () -> run.leader() != null);
            gaps.add((run.now() - diedAt) / MILLIS);
        }
        assertTrue(median(gaps) < 700, "gaps in ms: " + gaps);
        assertTrue(Collections.max(gaps) < 2500, "gaps in ms: " + gaps);
    }

    @Test
    void shouldComeBackWhenAllLosePowerAtOnce() {
        // given a cluster that acknowledges before it syncs
        Simulation run = Simulation.settled(3, Plan.calm(3).withSyncsAlways(false));
        run.submitMany(100);
        long committed = run.oracle().committedIndex();
        SplittableRandom random = new SplittableRandom(3);

        // when everything was synced and then the power fails everywhere
        run.runFor(SECONDS);
        for (SimulatedNode node : run.nodes()) {
            node.crash();
            node.disk().losePower(random, true);
        }

        // then everybody comes back with everything, and doubts nobody
        run.settle();
        assertTrue(run.leader().replica().log().lastIndex() > committed);
    }

    @Test
    void shouldWaitForThirdVoterWhenTwoAreInDoubt() {
        // given two of three that may have forgotten something
        Simulation run = Simulation.settled(4, Plan.calm(3).withSyncsAlways(false));
        run.submitMany(50);
        SplittableRandom random = new SplittableRandom(4);
        for (SimulatedNode node : run.nodes()) {
            node.crash();
            if (node.id() <= 2) {
                node.disk().losePower(random, true);
            }
        }

        // when only they start
        run.node(1).start();
        run.node(2).start();
        run.runFor(10 * SECONDS);

        // then they elect nobody until the third is there
        assertFalse(run.node(1).replica().isQuorate());
        assertFalse(run.node(2).replica().isQuorate());
        run.settle();
    }

    @Test
    void shouldGoOnAfterAMinuteWhenThirdVoterStaysAwayAfterPowerFailure() {
        // given three that lost power with all synced
        Simulation run = Simulation.settled(4, Plan.calm(3).withSyncsAlways(false));
        run.submitMany(50);
        long committed = run.oracle().committedIndex();
        SplittableRandom random = new SplittableRandom(4);
        for (SimulatedNode node : run.nodes()) {
            node.crash();
            node.disk().losePower(random, true);
        }

        // when two of them start
        run.node(1).start();
        run.node(2).start();
        run.runFor(50 * SECONDS);
        assertFalse(run.node(1).replica().isQuorate() || run.node(2).replica().isQuorate());
        run.runFor(15 * SECONDS);

        // then they go on with all that there was
        assertTrue(run.node(1).replica().isQuorate() && run.node(2).replica().isQuorate());
        assertTrue(run.node(1).replica().recoveryDoubt().wasOverdue());
        assertTrue(run.leader().replica().log().committedIndex() > committed);
        run.settle();
    }

    @Test
    void shouldGoOnAfterAMinuteWhenOneIsAwayAndAnotherLosesPower() {
        // given a node in repair
        Simulation run = Simulation.settled(14, Plan.calm(3).withSyncsAlways(false));
        follower(run).crash();
        run.submitMany(50);
        SimulatedNode reset =
                run.nodes().stream()
                        .filter(n -> n.id() <= 3 && n.isUp() && n != run.leader())
                        .findFirst()
                        .orElseThrow();

        // when the machine of another one is reset
        reset.crash();
        reset.disk().losePower(new SplittableRandom(5), true);
        run.runFor(30 * SECONDS);
        reset.start();
        run.runFor(10 * SECONDS);
        assertFalse(reset.replica().isQuorate());
        run.runFor(55 * SECONDS);

        // then both work, and nothing is lost
        long token = run.clients().submit(reset);
        run.runFor(SECONDS);
        assertTrue(run.clients().isAcknowledged(token));
        run.settle();
    }

    @Test
    void shouldNotWaitAfterPowerFailureWhenEachChangeIsSynced() {
        Simulation run = Simulation.settled(15, Plan.calm(3));
        run.submitMany(50);
        for (SimulatedNode node : run.nodes()) {
            node.crash();
            node.disk().losePower(new SplittableRandom(4), false);
        }

        run.node(1).start();
        run.node(2).start();

        run.runUntil("quorum", 3 * SECONDS, () -> run.node(1).replica().isQuorate());
        run.settle();
    }

    /** The leader is elected by nodes that were rolled back, unnoticed, as with their machines. */
    @Test
    void shouldLeadWhenAMemberReturnsWithALongerJournal() {
        for (int seed = 1; seed <= 10; seed++) {
            Simulation run = Simulation.settled(seed, Plan.calm(3));
            run.submitMany(10);

            new Disasters(run, new SplittableRandom(seed)).rollBack();

            run.settle();
        }
    }

    @Test
    void shouldLetChangesWaitWhileALeaderIsChosen() {
        for (int seed = 1; seed <= 40; seed++) {
            // given a leader that is frozen
            Simulation run = Simulation.settled(seed, Plan.calm(3));
            SimulatedNode other = follower(run);
            run.leader().pause(20 * SECONDS);

            // when another node has a change every 20 ms until there is a new one
            long refused = run.clients().refusedCount();
            List<Long> tokens = new ArrayList<>();
            for (int i = 0; i < 75; i++) {
                tokens.add(run.clients().submit(other));
                run.runFor(20 * MILLIS);
            }
            run.runFor(SECONDS);

            // then all of them are stored
            assertEquals(refused, run.clients().refusedCount(), "seed " + seed);
            assertTrue(tokens.stream().allMatch(run.clients()::isAcknowledged));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100_000})
    void shouldSendEverythingOnceOverASlowLine(int journalCountMax) {
        // given a node that misses many entries, or a snapshot, over a line that takes seconds
        Simulation run =
                Simulation.settled(
                        16,
                        Plan.calm(3).withChunkBytesMax(20).withJournalCountMax(journalCountMax));
        SimulatedNode away = follower(run);
        away.crash();
        run.submitMany(100);
        SimulatedNode leader = run.leader();
        boolean hasSnapshot = leader.replica().log().mark().index() > away.disk().lastIndex();
        assertEquals(journalCountMax == 1, hasSnapshot);

        // when it comes back
        run.network().slowLine(away.id(), hasSnapshot ? 40 : 10_000);
        away.start();
        run.runUntil(
                "it has all",
                60 * SECONDS,
                () -> away.replica().log().deliveredIndex() == leader.replica().log().lastIndex());

        // then hardly anything came twice
        long needed = hasSnapshot ? away.state().encode().length : leader.disk().bytesAfter(3);
        long sent = run.network().sentBytes(leader.id(), away.id());
        assertTrue(sent < 1.5 * needed, sent + " bytes sent, " + needed + " needed");
        run.settle();
    }

    @Test
    void shouldGoOnWithOlderCopyInClusterOfTwo() {
        // given
        Simulation run = Simulation.settled(6, Plan.calm(2));
        SimulatedNode returning = follower(run);
        returning.copyDisk();
        run.submitMany(50);

        // when
        returning.crash();
        returning.putCopyBack();
        returning.start();
        run.settle();

        // then it has what the other one kept
        assertEquals(run.leader().checksum(), returning.checksum());
        assertTrue(run.oracle().acknowledgedCount() > 50);
    }

    @Test
    void shouldFollowWithACopyFromBeforeTheOthersJoined() {
        for (int seed = 1; seed <= 10; seed++) {
            // given a founder that others have joined, and that is away
            Simulation run = Simulation.settled(seed, Plan.calm(1));
            SimulatedNode founder = run.node(1);
            founder.copyDisk();
            run.want(List.of(run.member(1), run.member(2), run.member(3)));
            run.settle();
            run.submitMany(50);
            founder.crash();
            run.runUntil("another leader", 10 * SECONDS, () -> run.leader() != null);
            SimulatedNode leader = run.leader();

            // when it returns as the only voter that it knows
            founder.putCopyBack();
            founder.start();
            run.settle();

            // then it has not taken over
            assertEquals(leader, run.leader(), "seed " + seed);
            assertEquals(leader.checksum(), founder.checksum());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5})
    void shouldTakeBackMemberThatWasRestoredOnNewDisk(int nodeCount) {
        // given a change that the lost node and the leader have acknowledged
        Simulation run = Simulation.settled(7, Plan.calm(nodeCount));
        SimulatedNode lost = follower(run);
        run.submitMany(50);

        // when
        lost.crash();
        lost.disk().replace();
        lost.start();
        run.settle();

        // then
        assertEquals(run.leader().checksum(), lost.checksum());
        assertTrue(run.oracle().acknowledgedCount() > 50);
        assertEquals(Doubt.NONE, lost.replica().recoveryDoubt().doubt());
    }

    @Test
    void shouldWaitWhenAllMembersWereRestoredOnNewDisks() {
        // given
        Simulation run = Simulation.settled(8, Plan.calm(3));
        run.submitMany(50);
        run.nodes().forEach(SimulatedNode::crash);

        // when
        run.nodes().forEach(node -> node.disk().replace());
        run.nodes().forEach(SimulatedNode::start);
        run.runFor(60 * SECONDS);

        // then none of them takes the others' silence for a new cluster
        assertTrue(run.nodes().stream().noneMatch(node -> node.replica().isQuorate()));
    }

    @Test
    void shouldRefuseAtOnceWithoutMajority() {
        // given a leader cut off with one other of five
        Simulation run = Simulation.settled(5, Plan.calm(5));
        SimulatedNode old = run.leader();
        SimulatedNode beside = follower(run);
        List<Integer> few = List.of(old.id(), beside.id());
        List<Integer> many = new ArrayList<>();
        run.nodes().forEach(n -> many.add(n.id()));
        many.removeAll(few);
        run.network().separate(few, many);

        // when it has had time to notice
        run.runFor(11 * SECONDS);
        long onOld = run.clients().submit(old);
        long onBeside = run.clients().submit(beside);

        // then both refuse without delay, and the others have a leader
        assertTrue(run.clients().isAnswered(onOld) && !run.clients().isAcknowledged(onOld));
        assertTrue(run.clients().isAnswered(onBeside) && !run.clients().isAcknowledged(onBeside));
        assertTrue(many.contains(run.leader().id()));
        run.settle();
    }

    @Test
    void shouldLetChangesWaitOnANodeThatHangsBeyondItsQuorum() {
        for (int id = 1; id <= 3; id++) {
            // given
            Simulation run = Simulation.settled(6, Plan.calm(3));
            SimulatedNode hanging = run.node(id);
            run.runFor(SECONDS);

            // when
            long before = run.clients().submit(hanging);
            run.runFor(MILLIS / 10);
            hanging.pause(15 * SECONDS);
            run.runFor(14 * SECONDS);
            long during = run.clients().submit(hanging);
            assertFalse(hanging.claims().isQuorate());
            run.runFor(4 * SECONDS);

            // then
            assertTrue(run.clients().isAcknowledged(before));
            assertTrue(run.clients().isAcknowledged(during));
        }
    }

    @Test
    void shouldRefuseChangesWhenANodeFindsNoLeaderAfterItHung() {
        // given
        Simulation run = Simulation.settled(6, Plan.calm(3));
        SimulatedNode hanging = follower(run);
        run.runFor(SECONDS);

        // when
        run.connectOnly();
        hanging.pause(15 * SECONDS);
        run.runFor(24 * SECONDS);
        assertTrue(hanging.replica().acceptsChanges());
        run.runFor(2 * SECONDS);

        // then
        assertFalse(hanging.replica().acceptsChanges());
    }

    @Test
    void shouldKeepLeaderWhenFollowerHearsNobody() {
        // given
        Simulation run = Simulation.settled(6, Plan.calm(3));
        SimulatedNode leader = run.leader();
        SimulatedNode deaf = follower(run);
        long term = leader.replica().termState().term();

        // when one follower is heard but hears nothing, and then hears again
        run.nodes().forEach(n -> run.network().cutOneWay(n.id(), deaf.id()));
        run.runFor(11 * SECONDS);
        assertFalse(deaf.replica().isQuorate());
        run.settle();

        // then it has not disturbed anybody
        assertEquals(leader.id(), run.leader().id());
        assertEquals(term, run.leader().replica().termState().term());
    }

    @Test
    void shouldLoseQuorumAndGoOfflineWhenOnlyTheLineToTheLeaderFails() {
        for (long seed = 1; seed <= 20; seed++) {
            // given
            Simulation run = Simulation.settled(seed, Plan.calm(3));
            SimulatedNode leader = run.leader();
            SimulatedNode cut = follower(run);
            SimulatedNode third = run.node(6 - leader.id() - cut.id());
            run.runFor(SECONDS);
            assertTrue(third.claims().showsOnline(cut));

            // when
            run.network().separate(List.of(leader.id()), List.of(cut.id()));
            run.runFor(10_200 * MILLIS);

            // then it refuses at once, and the member that reaches both knows
            long token = run.clients().submit(cut);
            assertTrue(run.clients().isAnswered(token) && !run.clients().isAcknowledged(token));
            assertFalse(third.claims().showsOnline(cut));
            assertTrue(third.claims().showsOnline(leader));
            run.settle();
        }
    }

    @Test
    void shouldKeepQuorumAsTheOnlyVoterHoweverLongItRests() {
        Simulation run = Simulation.settled(1, Plan.calm(1));

        run.runFor(60 * SECONDS);

        assertTrue(run.node(1).claims().isQuorate());
    }

    @Test
    void shouldHandLeadershipOverWithinTwoHeartbeats() {
        // given
        Simulation run = Simulation.settled(7, Plan.calm(3));
        SimulatedNode leader = run.leader();

        // when
        leader.step(new Input.TransferLeadership());
        run.runFor(200 * MILLIS);

        // then
        assertNotEquals(leader.id(), run.leader().id());
        run.settle();
    }

    @Test
    void shouldReplaceAllMembersOneByOne() {
        // given three members and two spare nodes
        Simulation run = Simulation.settled(8, Plan.calm(3).withJournalCountMax(30));
        run.submitMany(100);
        int leader = run.leader().id();

        // when the two join, and the leader with another leaves
        List<Member> wanted = new ArrayList<>(run.wanted());
        wanted.add(run.member(4));
        wanted.add(run.member(5));
        run.want(List.copyOf(wanted));
        run.settle();
        wanted.removeIf(m -> m.id() == leader || m.id() == leader % 3 + 1);
        run.want(List.copyOf(wanted));
        run.settle();

        // then the new members rule
        assertEquals(3, run.leader().replica().members().size());
        assertNotEquals(leader, run.leader().id());
        assertTrue(run.node(4).state().index() > 100);
    }

    @Test
    void shouldTakeTheNewestChangeFromTheWitnessFirst() {
        for (long seed = 1; seed <= 20; seed++) {
            // given a change that a node has stored alone with the witness, before it died
            Simulation run = Simulation.settled(seed, Plan.calm(3).withObservers());
            SimulatedNode alone = run.leader();
            SimulatedNode older = run.node(3 - alone.id());
            older.crash();
            long token = run.clients().submit(alone);
            run.runFor(SECONDS);
            assertTrue(run.clients().isAcknowledged(token));
            long index = alone.state().index();
            alone.crash();

            // when the other node starts
            older.start();
            run.runUntil("it leads", 5 * SECONDS, () -> run.leader() == older);

            // then it has that change before it takes another
            assertTrue(older.replica().log().lastIndex() > index);
            run.runFor(SECONDS);
            long next = run.clients().submit(older);
            run.runFor(SECONDS);
            assertTrue(run.clients().isAcknowledged(next));
            run.settle();
        }
    }

    @Test
    void shouldElectTheOtherNodeAndNotTheWitnessWhenOneOfTwoNodesDies() {
        List<Long> gaps = new ArrayList<>();
        for (long seed = 1; seed <= 40; seed++) {
            Simulation run = Simulation.settled(seed, Plan.calm(3).withObservers());
            SimulatedNode other = run.node(3 - run.leader().id());
            long diedAt = run.now();
            run.leader().crash();

            run.runUntil("a new leader", 5 * SECONDS, () -> run.leader() != null);

            assertEquals(other, run.leader(), "seed " + seed);
            gaps.add((run.now() - diedAt) / MILLIS);
        }
        assertTrue(Collections.max(gaps) < 1000, "gaps in ms: " + gaps);
    }

    @Test
    void shouldNeitherWaitForStandbysNorCountThem() {
        // given two standbys that are cut off
        Simulation run = Simulation.settled(9, Plan.calm(3).withObservers());
        List<SimulatedNode> standbys = List.of(run.node(6), run.node(7));
        List<Integer> voters = List.of(1, 2, 3);
        run.network().separate(voters, List.of(6, 7));
        run.runFor(5 * SECONDS);

        // when a node changes something
        long token = run.clients().submit(run.leader());
        run.runFor(10 * MILLIS);
        assertTrue(run.clients().isAcknowledged(token));

        // then they did not keep it waiting, nor can they replace a majority
        run.network().heal();
        run.runFor(5 * SECONDS);
        SimulatedNode last = run.leader();
        voters.stream().map(run::node).filter(n -> n != last).forEach(SimulatedNode::crash);
        run.runFor(11 * SECONDS);
        assertFalse(last.replica().isQuorate());
        assertTrue(standbys.stream().noneMatch(node -> node.replica().isQuorate()));
        run.settle();
    }

    private static SimulatedNode follower(Simulation run) {
        return run.nodes().stream()
                .filter(n -> n.id() != run.leader().id() && !n.replica().members().isEmpty())
                .findFirst()
                .orElseThrow();
    }

    private static boolean has(SimulatedNode node, Role role) {
        return node.isUp() && node.replica().termState().role() == role;
    }

    private static long median(List<Long> values) {
        List<Long> sorted = new ArrayList<>(values);
        Collections.sort(sorted);
        return sorted.get(sorted.size() / 2);
    }
}
