package org.jpmxcfs.fuse.cluster.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.tree.FakeStore;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.raft.core.Role;
import org.jpmxcfs.transport.raft.wire.Message;
import org.jpmxcfs.transport.seeds.Violation;

/**
 * Situations in which known faults do harm: each plays a seed, and throws if it does. Where chance
 * would hardly lead to them, they are played step by step.
 */
public enum ClusterScenario implements LongConsumer {
    /** Anything that can go wrong. */
    RANDOM(Simulation::run),

    /** The same, where a majority continues from earlier disks in the end. */
    RANDOM_ROLLBACK(seed -> Simulation.run(seed, p -> p.ending() == Plan.Ending.ROLLBACK)),

    /** The same, where an administrator changes members and makes slips in the end. */
    RANDOM_OPERATOR(seed -> Simulation.run(seed, p -> p.ending() == Plan.Ending.OPERATOR)),

    /**
     * A leader has an entry on one other node, and another one leads in between. Figure 3.7 of
     * Ongaro's dissertation: the entry reaches a majority later, and does not count by itself.
     */
    ENTRY_OF_AN_OLDER_TERM(ClusterScenario::replicateOlderEntry),

    /** The same in a cluster of three, where a follower concludes by itself what is committed. */
    FOLLOWER_OF_AN_OLDER_TERM(ClusterScenario::concludeOlderEntry),

    /** A vote arrives during the next election. */
    LATE_VOTE(ClusterScenario::voteLate),

    /** A leader is cut off with one other node, and is to remove the majority. */
    MAJORITY_TO_BE_REMOVED(ClusterScenario::removeThoseCutOff),

    /** A leader changes the members before it knows which change of an earlier one counts. */
    CHANGE_BY_A_FRESH_LEADER(seed -> changeMembersTwice(seed, false)),

    /** The same after the earlier change was replaced in the journal of the node that made it. */
    CHANGE_AFTER_A_REPLACED_ONE(seed -> changeMembersTwice(seed, true)),

    /** Two members restart before they know that a change is committed, and miss the next one. */
    RESTART_BETWEEN_CHANGES(ClusterScenario::restartBetweenChanges),

    /** A leader is cut off with members that have no vote. */
    LEADER_WITH_STANDBYS(ClusterScenario::leadStandbys),

    /** A member hears of two new ones by a snapshot, and is cut off with an old one. */
    MEMBERS_IN_A_SNAPSHOT(ClusterScenario::joinBesideAnAbsentOne),

    /** A leader dies beside members that have no vote. */
    ELECTION_WITH_STANDBYS(ClusterScenario::electBesideStandbys),

    /** A follower does not hear the leader, which the others hear. */
    PARTIAL_PARTITION(ClusterScenario::cutOffFromLeader),

    /** The thread of a member hangs, as on its disk, while the others go on. */
    HANGING_MEMBER(ClusterScenario::hangOneAfterAnother),

    /** Guests are moved, some to a member that is cut off. */
    SILENT_TARGET(ClusterScenario::moveToCutOff),

    /** One caller moves many guests to a member that is lost, in each way that it can be. */
    LOST_TARGET(LostTargets::play),

    /** Networks and disks stall for up to 5 s. */
    SHORT_STALLS(Outages::playShort),

    /** A leader is lost while each sync takes up to 1 s. */
    SLOW_SYNCS(Outages::playSlowSyncs),

    /** Syncs and messages of a majority take up to seconds, and the others fail. */
    SLOW_MAJORITY(Liveness::play),

    /** Each sync of one follower takes seconds, while the others are fast and busy. */
    SLOW_FOLLOWER(Outages::playSlowFollower),

    /** A backup stalls appends for seconds, and syncs for longer than the quorum lasts. */
    BACKUP(Outages::playBackup),

    /** The disk of the leader finishes no write any more. */
    HANGING_LEADER_DISK(Outages::playHangingLeaderDisk),

    /** Networks and disks stall for longer than the quorum lasts. */
    LONG_STALL(Outages::playLong),

    /** A follower falls far behind. */
    LAGGING_MEMBER(Outages::playLagging),

    /** A member joins over a slow line while another one is down. */
    SLOW_NEWCOMER(ClusterScenario::joinSlowly),

    /** A follower loses power before it has synced what it acknowledged. */
    UNSYNCED_FOLLOWER(ClusterScenario::loseUnsynced),

    /** An old leader awakes, and meets a member that has forgotten its successor. */
    OLDER_COPY_MEETS_OLD_LEADER(ClusterScenario::meetOldLeader),

    /** An entry is replaced while it is being synced, and then the power fails. */
    REPLACED_DURING_SYNC(ClusterScenario::replaceDuringSync),

    /** All but one member come back with older copies of their disks. */
    MAJORITY_OF_OLDER_COPIES(ClusterScenario::returnToCopies),

    /** An engine orders a change after the cluster has decided for the other one. */
    CHANGE_AFTER_DECISION(ClusterScenario::changeAfterDecision);

    private static final long MILLIS = 1_000_000;
    private static final long SECONDS = 1000 * MILLIS;

    private final LongConsumer play;

    ClusterScenario(LongConsumer play) {
        this.play = play;
    }

    @Override
    public void accept(long seed) {
        play.accept(seed);
    }

    private static void replicateOlderEntry(long seed) {
        Simulation run = Simulation.settled(seed, Plan.oneByOne(5));
        // (a) an entry reaches one follower only
        SimulatedNode first = run.leader();
        List<SimulatedNode> others = others(run, first);
        SimulatedNode beside = others.remove(0);
        run.connectOnly(first, beside);
        run.clients().submit(first);
        long index = first.replica().log().lastIndex();
        run.runFor(100 * MILLIS);
        // (b) the others elect a rival, which dies with an entry that no other node has
        first.crash();
        beside.crash();
        SimulatedNode rival = electOneOf(run, others);
        run.connectOnly();
        run.runFor(50 * MILLIS);
        rival.crash();
        // (c) the first entry reaches a majority in a later term
        SimulatedNode third = others.stream().filter(node -> node != rival).findFirst().get();
        first.start();
        beside.start();
        run.connectOnly(first, beside, third);
        run.runUntil(
                "the entry is committed",
                10 * SECONDS,
                () ->
                        Stream.of(first, beside)
                                .anyMatch(node -> node.replica().log().committedIndex() >= index));
        run.connectOnly();
        // (d) the rival stands for election before three nodes that could elect it
        first.crash();
        beside.crash();
        rival.start();
        run.connectOnly(others.toArray(SimulatedNode[]::new));
        run.runFor(5 * SECONDS);
        run.settle();
    }

    private static void concludeOlderEntry(long seed) {
        Simulation run = Simulation.settled(seed, Plan.oneByOne(3));
        SimulatedNode first = run.leader();
        List<SimulatedNode> others = others(run, first);
        run.connectOnly();
        run.clients().submit(first);
        long index = first.replica().log().lastIndex();
        first.crash();
        SimulatedNode rival = electOneOf(run, others);
        run.connectOnly();
        run.runFor(50 * MILLIS);
        rival.crash();
        others.remove(rival);
        SimulatedNode follower = others.get(0);
        first.start();
        run.connectOnly(first, follower);
        run.runUntil(
                "the entry is committed",
                10 * SECONDS,
                () -> follower.replica().log().committedIndex() >= index);
        first.crash();
        rival.start();
        run.connectOnly(rival, follower);
        run.runFor(5 * SECONDS);
        run.settle();
    }

    private static void voteLate(long seed) {
        Simulation run = Simulation.settled(seed, Plan.calm(3));
        SimulatedNode candidate = run.leader();
        SimulatedNode voter = others(run, candidate).get(0);
        run.connectOnly();
        // others want to elect it twice, and the vote for the first term comes in the second
        for (int i = 0; i < 2; i++) {
            run.runUntil(
                    "a pre-vote",
                    5 * SECONDS,
                    () -> candidate.replica().termState().role() == Role.PRE_CANDIDATE);
            long next = candidate.replica().termState().term() + 1;
            candidate.receive(voter.id(), new Message.VoteReply(next, true, true, false));
            run.runFor(10 * MILLIS); // it syncs its vote
        }
        long term = candidate.replica().termState().term();
        candidate.receive(voter.id(), new Message.VoteReply(term - 1, false, true, false));
        Violation.unless(
                candidate.replica().termState().role() == Role.CANDIDATE,
                "elected in term %d by a vote for the one before",
                term);
        run.settle();
    }

    private static void removeThoseCutOff(long seed) {
        Simulation run = Simulation.settled(seed, Plan.calm(5));
        SimulatedNode leader = run.leader();
        List<SimulatedNode> others = others(run, leader);
        SimulatedNode beside = others.remove(0);
        run.network().separate(List.of(leader.id(), beside.id()), ids(others));
        run.want(members(run, leader.id(), beside.id()));
        run.runFor(5 * SECONDS);
        run.settle();
    }

    private static void changeMembersTwice(long seed, boolean isReplaced) {
        Simulation run = Simulation.settled(seed, Plan.calm(4));
        SimulatedNode first = run.leader();
        SimulatedNode newcomer = run.node(5);
        List<SimulatedNode> others = others(run, first);
        // the first leader gives a newcomer a vote, and only that one hears of it
        run.want(members(run, 1, 2, 3, 4, 5));
        run.runUntil(
                "a vote for the newcomer",
                5 * SECONDS,
                () -> first.replica().members().contains(run.member(newcomer.id())));
        run.connectOnly(first, newcomer);
        run.runFor(100 * MILLIS);
        newcomer.crash();
        List<Member> next = new ArrayList<>(run.wanted());
        next.remove(run.member(first.id()));
        if (!isReplaced) {
            first.crash();
            run.want(next);
        }
        // a second leader removes the first one, and only one other node hears of it
        SimulatedNode second = electOneOf(run, others);
        if (isReplaced) {
            run.network().heal();
            run.runUntil(
                    "the first change is replaced",
                    5 * SECONDS,
                    () ->
                            first.replica().termState().leader() == second.id()
                                    && first.replica().log().deliveredIndex()
                                            == second.replica().log().lastIndex());
        }
        others.remove(second);
        run.connectOnly(second, others.get(0));
        run.want(next);
        run.runFor(300 * MILLIS);
        // the first leader meets those that have not heard of it
        newcomer.start();
        if (!isReplaced) {
            first.start();
        }
        run.connectOnly(first, newcomer, others.get(1));
        run.runFor(5 * SECONDS);
        run.settle();
    }

    private static void restartBetweenChanges(long seed) {
        Simulation run = Simulation.settled(seed, Plan.calm(3));
        SimulatedNode leader = run.leader();
        List<SimulatedNode> others = others(run, leader);
        run.want(members(run, 1, 2, 3, 4, 5));
        run.runUntil(
                "five voters",
                5 * SECONDS,
                () -> leader.replica().members().stream().filter(Member::voter).count() == 5);
        run.network().separate(List.of(leader.id(), 4, 5), ids(others));
        others.forEach(SimulatedNode::crash);
        others.forEach(SimulatedNode::start);
        run.submitMany(10);
        run.runFor(5 * SECONDS);
        run.settle();
    }

    private static void leadStandbys(long seed) {
        Simulation run = Simulation.settled(seed, Plan.calm(3).withObservers());
        SimulatedNode leader = run.leader();
        run.network().separate(List.of(leader.id(), 6, 7), ids(others(run, leader)));
        run.clients().submit(leader);
        run.runFor(5 * SECONDS);
        run.settle();
    }

    private static void joinBesideAnAbsentOne(long seed) {
        Simulation run = Simulation.settled(seed, Plan.calm(3).withJournalCountMax(30));
        SimulatedNode leader = run.leader();
        List<SimulatedNode> others = others(run, leader);
        SimulatedNode absent = others.get(0);
        absent.crash();
        run.want(members(run, 1, 2, 3, 4, 5));
        run.submitMany(100);
        absent.start();
        run.runUntil("all agree", 10 * SECONDS, run::isSettled);
        run.network().separate(List.of(leader.id(), 4, 5), ids(others));
        run.submitMany(10);
        run.runFor(5 * SECONDS);
        run.settle();
    }

    private static void electBesideStandbys(long seed) {
        Simulation run = Simulation.settled(seed, Plan.calm(3).withObservers());
        run.leader().crash();
        run.runUntil("a leader", 5 * SECONDS, () -> run.leader() != null);
        Violation.unless(
                run.plan().kindOf(run.leader().id()) != Member.Kind.STANDBY, "a standby leads");
        run.settle();
    }

    private static void cutOffFromLeader(long seed) {
        Simulation run = Simulation.settled(seed, Plan.calm(3));
        SimulatedNode leader = run.leader();
        long term = leader.replica().termState().term();
        run.network().separate(List.of(leader.id()), ids(others(run, leader).subList(0, 1)));
        run.runFor(12 * SECONDS);
        run.settle();
        Violation.unless(
                run.leader() == leader && leader.replica().termState().term() == term,
                "one follower has disturbed the others");
    }

    private static void hangOneAfterAnother(long seed) {
        Simulation run = Simulation.settled(seed, Plan.calm(3));
        for (SimulatedNode node : List.of(others(run, run.leader()).get(0), run.leader())) {
            node.pause(12 * SECONDS);
            run.runFor(SECONDS);
            run.connectOnly(others(run, node).toArray(SimulatedNode[]::new));
            run.runFor(12 * SECONDS); // it awakes, and reads what was sent long ago
            run.settle();
        }
    }

    private static void moveToCutOff(long seed) {
        Simulation run = Simulation.settled(seed, Plan.calm(3));
        run.connectOnly(run.leader(), others(run, run.leader()).get(0));
        run.submitMany(100);
        run.runFor(12 * SECONDS);
        run.settle();
    }

    private static void joinSlowly(long seed) {
        Simulation run = Simulation.settled(seed, Plan.calm(3));
        run.submitMany(100);
        others(run, run.leader()).get(0).crash();
        run.network().slowLine(4, 2000);
        run.want(members(run, 1, 2, 3, 4));
        run.runFor(2 * SECONDS);
        long token = run.clients().submit(run.leader());
        run.runFor(SECONDS);
        Violation.unless(run.clients().isAcknowledged(token), "a change waits for a newcomer");
        run.settle();
    }

    private static void meetOldLeader(long seed) {
        // a leader sleeps unheard, while the others elect another and store a change
        Simulation run = Simulation.settled(seed, Plan.calm(3));
        SimulatedNode old = run.leader();
        List<SimulatedNode> others = others(run, old);
        SimulatedNode returning = others.get(0);
        SimulatedNode other = others.get(1);
        returning.copyDisk();
        run.connectOnly(returning, other);
        old.pause(60 * SECONDS);
        run.runUntil(
                "another leader",
                5 * SECONDS,
                () ->
                        run.leader() != old
                                && run.leader() != null
                                && returning.replica().termState().leader() == run.leader().id());
        long acknowledged = run.clients().submit(other);
        run.runFor(SECONDS);
        Violation.unless(run.clients().isAcknowledged(acknowledged), "two of three do not work");
        // one of them gets an older copy of its disk, and meets only the old leader
        returning.crash();
        returning.putCopyBack();
        other.crash();
        run.network().heal();
        returning.start();
        old.resume();
        long token = run.clients().submit(old);
        run.runFor(10 * SECONDS);
        Violation.unless(
                !run.clients().isAcknowledged(token) && !returning.replica().isQuorate(),
                "a change is stored without the newest one");
        run.settle();
    }

    private static void loseUnsynced(long seed) {
        Simulation run = Simulation.settled(seed, Plan.calm(3).withSyncsAlways(false));
        SimulatedNode leader = run.leader();
        List<SimulatedNode> others = others(run, leader);
        SimulatedNode follower = others.get(0);
        follower.slowSync(3 * SECONDS);
        run.connectOnly(leader, follower);
        for (int i = 0; i < 10; i++) {
            run.clients().submit(leader);
            run.runFor(5 * MILLIS);
        }
        leader.crash();
        follower.crash();
        follower.disk().losePower(new SplittableRandom(seed), true);
        follower.start();
        run.connectOnly(follower, others.get(1));
        run.runFor(10 * SECONDS);
        run.settle();
    }

    private static void replaceDuringSync(long seed) {
        Simulation run = Simulation.settled(seed, Plan.calm(5));
        SimulatedNode first = run.leader();
        List<SimulatedNode> others = others(run, first);
        SimulatedNode follower = others.remove(0);
        follower.slowSync(3 * SECONDS);
        run.connectOnly(first, follower);
        run.clients().submit(first);
        run.runFor(50 * MILLIS);
        first.crash();
        // the next leader replaces the entry, and gets the majority from that follower
        SimulatedNode second = electOneOf(run, others);
        others.remove(second);
        run.connectOnly(second, follower, others.get(0));
        long index = second.replica().log().lastIndex();
        run.runUntil(
                "it is committed",
                10 * SECONDS,
                () -> second.replica().log().committedIndex() >= index);
        // the follower loses power, and meets those that never had it
        Stream.of(second, follower, others.get(0)).forEach(SimulatedNode::crash);
        follower.disk().losePower(new SplittableRandom(seed), false);
        follower.start();
        first.start();
        run.connectOnly(first, follower, others.get(1));
        run.runFor(5 * SECONDS);
        run.settle();
    }

    private static void returnToCopies(long seed) {
        Simulation run = Simulation.settled(seed, Plan.calm(3));
        SimulatedNode away = run.leader();
        List<SimulatedNode> others = others(run, away);
        others.forEach(SimulatedNode::copyDisk);
        run.submitMany(20);
        Stream.of(away, others.get(0), others.get(1)).forEach(SimulatedNode::crash);
        others.forEach(SimulatedNode::putCopyBack);
        others.forEach(SimulatedNode::start);
        run.runFor(70 * SECONDS);
        Violation.unless(
                others.stream().noneMatch(node -> node.replica().isQuorate()),
                "members with older copies go on without the newest changes");
        run.settle();
    }

    private static void changeAfterDecision(long seed) {
        FakeStore store = new FakeStore();
        Tree tree = store.load(0);
        long index = 0;
        for (Mutation mutation :
                List.of(
                        new Mutation.MakeDirectory(Location.of("priv")),
                        new Mutation.MakeDirectory(Location.of(TreePaths.OWN)),
                        new Mutation.Create(Location.of(Tree.SEAL)))) {
            tree.apply(new Entry(++index, 0, 0, 0, 0, mutation));
        }
        Entry late = new Entry(++index, 0, 0, 0, 0, new Mutation.Create(Location.of("late")));
        Violation.unless(!tree.apply(late).isDone(), "a change that the next engine does not know");
        store.store(tree.drainChanges());
        Entry later = new Entry(++index, 0, 0, 0, 0, late.mutation());
        Violation.unless(!store.load(0).apply(later).isDone(), "the same after a restart");
    }

    /** The founders but one. */
    private static List<SimulatedNode> others(Simulation run, SimulatedNode one) {
        List<SimulatedNode> others =
                new ArrayList<>(run.nodes().subList(0, run.plan().nodeCount()));
        others.remove(one);
        return others;
    }

    private static SimulatedNode electOneOf(Simulation run, List<SimulatedNode> group) {
        run.connectOnly(group.toArray(SimulatedNode[]::new));
        run.runUntil("a leader", 5 * SECONDS, () -> group.contains(run.leader()));
        return run.leader();
    }

    private static List<Integer> ids(List<SimulatedNode> nodes) {
        return nodes.stream().map(SimulatedNode::id).toList();
    }

    private static List<Member> members(Simulation run, int... ids) {
        return IntStream.of(ids).mapToObj(run::member).toList();
    }
}
