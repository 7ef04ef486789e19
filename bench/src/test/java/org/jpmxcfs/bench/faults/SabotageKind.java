package org.jpmxcfs.bench.faults;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.jpmxcfs.bench.faults.ChangedProgram.Change;
import org.jpmxcfs.fuse.cluster.simulation.ClusterScenario;

/**
 * Known faults, each built in by changing one place of a source file. A new one names a program
 * that had it or a paper that warns of it, and the scenario in which it does harm.
 */
enum SabotageKind {
    SHORTER_JOURNAL_ELECTED(
            "a vote ignores how complete the journal is",
            "Raft, 5.4.1",
            "transport.raft.core.Log",
            "otherLastIndex >= lastIndex",
            "true",
            ClusterScenario.RANDOM,
            50),

    VOTE_FORGOTTEN(
            "a vote is not stored before the answer",
            "akka-raft#56",
            "transport.raft.core.TermState",
            "step.ballot = newBallot;",
            "",
            ClusterScenario.RANDOM,
            200),

    STALE_VOTE_COUNTED(
            "a candidate counts a vote that was given for an earlier term",
            "little-raft#44",
            "transport.raft.core.TermState",
            "|| reply.term() != requestedTerm",
            "",
            ClusterScenario.LATE_VOTE,
            20),

    PREVIOUS_TERM_IGNORED(
            "a follower appends without comparing the entry before",
            "Raft, 5.3",
            "transport.raft.core.Follower",
            "log.termAt(prev) != append.prevTerm()",
            "log.termAt(prev) == Log.UNKNOWN",
            ClusterScenario.RANDOM,
            200),

    ACKNOWLEDGED_BEYOND_MESSAGE(
            "a follower acknowledges entries that the leader did not compare",
            "CCF#6016",
            "transport.raft.core.Follower",
            "recordMatch(Math.max(log.committedIndex(), received));",
            "recordMatch(log.lastIndex());",
            ClusterScenario.RANDOM,
            200),

    COMMITTED_BEYOND_MATCH(
            "a follower commits beyond what it has in common with the leader",
            "Raft, 5.3",
            "transport.raft.core.Follower",
            "Math.min(heardCommitted, matched())",
            "Math.min(heardCommitted, log.lastIndex())",
            ClusterScenario.RANDOM,
            100),

    OLDER_TERM_COMMITTED(
            "a leader commits entries of older terms by counting",
            "Raft, 5.4.2",
            "transport.raft.core.Leader",
            "|| log.termAt(index) != termState.term()",
            "",
            ClusterScenario.ENTRY_OF_AN_OLDER_TERM,
            50),

    OLDER_TERM_CONCLUDED(
            "a follower concludes that an entry of an older term is committed",
            "Raft, 5.4.2",
            "transport.raft.core.Follower",
            "&& log.termAt(both) == termState.term()",
            "",
            ClusterScenario.FOLLOWER_OF_AN_OLDER_TERM,
            50),

    REPLACED_ENTRY_SYNCED(
            "the sync of a replaced entry counts for the next one",
            "etcd, hashicorp/raft",
            "transport.raft.core.Log",
            "lastIndex - (lastTicket - ticket)",
            "lastIndex",
            ClusterScenario.REPLACED_DURING_SYNC,
            50),

    TWO_CHANGES_OF_MEMBERS(
            "members change while an earlier change is not committed",
            "Raft, 4.1",
            "transport.raft.core.Reconfiguration",
            "log.membership().changedAt() <= log.committedIndex()",
            "true",
            ClusterScenario.MAJORITY_TO_BE_REMOVED,
            20),

    CHANGE_BY_A_FRESH_LEADER(
            "members change before the leader has committed an entry of its term",
            "axon-server-se#120",
            "transport.raft.core.Reconfiguration",
            "!leader.isEstablished()",
            "!leader.isActive()",
            ClusterScenario.CHANGE_BY_A_FRESH_LEADER,
            20),

    REPLACED_CHANGE_STAYS(
            "a replaced change of members stays in force",
            "camunda#57393",
            "transport.raft.core.Log",
            "membership.truncateFrom(index);",
            "",
            ClusterScenario.CHANGE_AFTER_A_REPLACED_ONE,
            20),

    MEMBERS_KEPT_AFTER_SNAPSHOT(
            "a snapshot does not bring its members",
            "openraft#1808",
            "transport.raft.core.Log",
            "membership.restartAt(newMark);",
            "",
            ClusterScenario.MEMBERS_IN_A_SNAPSHOT,
            20),

    UNCOMMITTED_CHANGE_FORGOTTEN(
            "a restart forgets a change of members that is not committed",
            "camunda#63163",
            "transport.raft.core.ReplicaRecovery",
            "membership.appended(entry);",
            "if (entry.index() <= committedIndex()) { membership.appended(entry); }",
            ClusterScenario.RESTART_BETWEEN_CHANGES,
            20),

    STANDBYS_COUNTED(
            "members without a vote count for a commit",
            "rqlite#1545",
            "transport.raft.core.Membership",
            "if (member.voter()) { values[",
            "{ values[",
            ClusterScenario.LEADER_WITH_STANDBYS,
            20),

    STANDBY_ELECTED(
            "a member without a vote stands for election",
            "hashicorp/raft#483",
            "transport.raft.core.Membership",
            "if (isVoter(id)) { return true; }",
            "if (id != 0) { return true; }",
            ClusterScenario.ELECTION_WITH_STANDBYS,
            50),

    LEADER_DISTURBED(
            "members vote while they hear a leader",
            "Raft, 4.2.3",
            "transport.raft.core.TermState",
            "hearsLeader(step.nowNanos) && !request.ordered()",
            "false",
            ClusterScenario.PARTIAL_PARTITION,
            20),

    NEWCOMER_VOTES_AT_ONCE(
            "a new member votes before it has caught up",
            "Raft, 4.2.1",
            "transport.raft.core.Reconfiguration",
            "member.withVote(false)",
            "member.withVote(true)",
            ClusterScenario.SLOW_NEWCOMER,
            20),

    NO_DOUBT_AFTER_POWER_FAILURE(
            "a member counts though its last entries were not synced",
            "own rule",
            "transport.raft.core.RecoveryDoubt",
            "this.doubt = doubt;",
            "this.doubt = Doubt.NONE;",
            ClusterScenario.UNSYNCED_FOLLOWER,
            20),

    VOUCHED_TOO_EARLY(
            "a leader vouches for a member that may have elected its successor",
            "own rule",
            "transport.raft.core.Leader",
            "isVouched ? peer.incarnation : 0",
            "peer.incarnation",
            ClusterScenario.OLDER_COPY_MEETS_OLD_LEADER,
            20),

    DOUBT_OF_COPIES_ENDS(
            "a member with an older copy of its disk counts after a minute",
            "own rule",
            "transport.raft.core.RecoveryDoubt",
            "doubt == Doubt.UNSYNCED &&",
            "isDoubtful() &&",
            ClusterScenario.MAJORITY_OF_OLDER_COPIES,
            20),

    LONGER_JOURNAL_BELIEVED(
            "a leader ends at a member whose journal is longer than its own",
            "own rule",
            "transport.raft.core.Leader",
            "return index <= log.lastIndex();",
            "return true;",
            ClusterScenario.RANDOM_ROLLBACK,
            50),

    ELECTION_RENEWS_QUORUM(
            "a member keeps its quorum while others answer its pre-votes",
            "own rule",
            "transport.raft.core.Replica",
            "if (termState.voteReceived(from, reply, step)) {",
            "contact.heardLeader(0); if (termState.voteReceived(from, reply, step)) {",
            ClusterScenario.PARTIAL_PARTITION,
            1),

    QUORUM_OUTLASTS_HANG(
            "a member keeps its quorum while its thread hangs",
            "own rule",
            "transport.raft.core.LeaderContact",
            "new QuorumLease.Until(endNanos)",
            "QuorumLease.UNLIMITED",
            ClusterScenario.HANGING_MEMBER,
            1),

    OLD_MESSAGE_RENEWS_QUORUM(
            "a member gets quorum from messages that have waited while it hung",
            "own rule",
            "transport.raft.core.LeaderContact",
            "backlogNanos > 0 ? pausedAtNanos : nowNanos",
            "nowNanos",
            ClusterScenario.HANGING_MEMBER,
            1),

    QUORUM_FAR_BEHIND(
            "a member has quorum though it is far behind",
            "own rule",
            "transport.raft.core.LeaderContact",
            "oldest.committedIndex() <= index",
            "index >= 0",
            ClusterScenario.LAGGING_MEMBER,
            5),

    ELECTION_ENDS_QUORUM(
            "a member loses its quorum during an election",
            "own rule",
            "transport.raft.core.Replica",
            "return recoveryDoubt.isSettled() ?",
            "return recoveryDoubt.isSettled() && termState.leader() != 0 ?",
            ClusterScenario.SHORT_STALLS,
            5),

    SILENCE_TIMEOUT_FIXED(
            "the timeout for a leader or its majority never grows",
            "own rule",
            "transport.raft.core.Timeouts",
            "return silenceFactor;",
            "return 1;",
            ClusterScenario.SLOW_MAJORITY,
            20),

    ONE_WINDOW_FOR_EACH_SYNC(
            "a follower gets only one window of entries for each sync",
            "own rule",
            "transport.raft.core.Leader",
            "peer.received(reply.prevIndex(), step.nowNanos);",
            "",
            ClusterScenario.SLOW_FOLLOWER,
            1),

    HEARTBEATS_WAIT_FOR_THE_DISK(
            "a leader sends no heartbeat while an append waits for the disk",
            "own rule",
            "transport.raft.core.Leader",
            "if (!isMuted) {",
            "if (!isMuted && log.writes().isEmpty()) {",
            ClusterScenario.BACKUP,
            5),

    HANGING_LEADER_STAYS(
            "a leader whose disk hangs never gives way",
            "own rule",
            "transport.raft.core.Leader",
            "if (isLeftBehind(now)) {",
            "if (false) {",
            ClusterScenario.HANGING_LEADER_DISK,
            1),

    MOVE_ANSWERED_AT_ONCE(
            "a move is answered before its target has applied it",
            "own rule",
            "transport.raft.core.Receipts",
            "waitedNanos >= RaftSettings.RECEIPT_NANOS_MAX",
            "waitedNanos >= 0",
            ClusterScenario.RANDOM,
            5),

    MOVE_OUTWAITS_NO_LEASE(
            "a move is answered while its silent target still has quorum",
            "own rule",
            "transport.raft.core.Receipts",
            "RaftSettings.RECEIPT_NANOS_MAX",
            "RaftSettings.LEASE_NANOS / 2",
            ClusterScenario.SILENT_TARGET,
            5),

    EACH_MOVE_WAITS_ANEW(
            "each move to a lost member waits for a lease",
            "own rule",
            "transport.raft.core.Receipts",
            "leader.hasLost(node, step.nowNanos)",
            "false",
            ClusterScenario.LOST_TARGET,
            1),

    TARGET_LOST_TOO_EARLY(
            "the leader takes a silent member for lost while that still has quorum",
            "own rule",
            "transport.raft.core.Leader",
            "RaftSettings.LOST_NANOS",
            "RaftSettings.LEASE_NANOS / 2",
            ClusterScenario.LOST_TARGET,
            1),

    STOP_OUTLASTS_A_START(
            "a member counts as stopped after its next start",
            "own rule",
            "transport.raft.core.Leader",
            "peer.incarnation == stop.incarnation()",
            "true",
            ClusterScenario.LOST_TARGET,
            5),

    APPEND_FROM_AN_OLD_TREE(
            "an append gets its offset from a tree that lacks an earlier one",
            "own rule",
            "transport.raft.node.PipelinedArbiter",
            "if (isOutdated) {",
            "if (false) {",
            ClusterScenario.RANDOM,
            5),

    APPEND_OVER_AN_EARLIER_TERM(
            "an append overwrites one that an earlier leader has ordered",
            "own rule",
            "transport.raft.node.PipelinedArbiter",
            "|| terms.applyAsLong(applied) != terms.applyAsLong(lastIndex.getAsLong())",
            "",
            ClusterScenario.RANDOM,
            50),

    OLD_TREE_SERVED(
            "a member serves reads though it knows that it is behind",
            "own rule",
            "transport.raft.core.LeaderContact",
            "unapplied.isEmpty() && !hasPaused",
            "!hasPaused",
            ClusterScenario.LAGGING_MEMBER,
            5),

    READS_WAIT_FOR_A_LEADER(
            "reads wait on a healthy member because its leader is silent",
            "own rule",
            "transport.raft.core.LeaderContact",
            "unapplied.isEmpty() && !hasPaused",
            "false",
            ClusterScenario.PARTIAL_PARTITION,
            1),

    LINK_MEANS_ONLINE(
            "a member counts as online because it has a link",
            "own rule",
            "transport.raft.node.Presence",
            "return quorate.contains(member)",
            "return contactNanos.containsKey(member)",
            ClusterScenario.PARTIAL_PARTITION,
            1),

    NEEDED_VOTER_REMOVED(
            "a leader removes a voter that the quorum needs",
            "own rule",
            "transport.raft.core.Reconfiguration",
            "!member.voter() || keepsQuorum(next, nowNanos)",
            "true",
            ClusterScenario.RANDOM_OPERATOR,
            50),

    TRUNCATED_VOTERS_KEPT(
            "a member keeps the voters of an entry that it has truncated",
            "Ongaro, 4.1",
            "transport.raft.core.Membership",
            "history.remove(history.size() - 1); } indexNewest();",
            "history.remove(history.size() - 1); }",
            ClusterScenario.RANDOM_OPERATOR,
            50),

    ROLLED_BACK_FOLLOWER_IGNORED(
            "a follower that was rolled back with its memory is not reminded of its entries",
            "own rule",
            "transport.raft.core.Leader",
            "reply.index() < peer.matchIndex",
            "false",
            ClusterScenario.RANDOM_OPERATOR,
            50),

    ROLLED_BACK_LEADER_KEEPS_ENTRIES(
            "a leader that was rolled back with its memory keeps what it has ordered since",
            "own rule",
            "transport.raft.core.Replica",
            "follower.discardUncommitted(step);",
            "",
            ClusterScenario.RANDOM_OPERATOR,
            100),

    OLD_DAMAGE_ENDS_LEADER(
            "a leader ends at an old entry that it cannot read",
            "own rule",
            "transport.raft.core.Log",
            "? fromIndex <= deliveredIndex",
            "? false",
            ClusterScenario.RANDOM_OPERATOR,
            50),

    CLONE_OVERTAKES_FOR_EVER(
            "the requests of a member stay behind those of its clone",
            "own rule",
            "transport.raft.core.RequestNumbers",
            "known >= next",
            "known >= next && next == identity.firstRequestId()",
            ClusterScenario.RANDOM_OPERATOR,
            50),

    ALL_ENTRIES_REPLAYED(
            "a member gets all entries that it has missed, however long that takes",
            "own rule",
            "transport.raft.core.CatchUpRate",
            "receivedCount > 0",
            "false",
            ClusterScenario.RANDOM_OPERATOR,
            50),

    CHANGE_AFTER_DECISION(
            "a change takes effect after the cluster has decided for its other engine",
            "own rule",
            "materializer.tree.Tree",
            "isSealed && isHeldBySeal(entry.mutation())",
            "false",
            ClusterScenario.CHANGE_AFTER_DECISION,
            1),

    DECISION_FORGOTTEN(
            "a restart forgets that the cluster has decided for its other engine",
            "own rule",
            "materializer.tree.Tree",
            "this.isSealed = find(SEAL) != null;",
            "",
            ClusterScenario.CHANGE_AFTER_DECISION,
            1),

    SEGMENT_WITHOUT_NAME(
            "the name of a new segment of the journal is not synced",
            "etcd#6368",
            "log.chronicle.SegmentFile",
            "DurableFiles.sync(directory);",
            "",
            JournalScenario.POWER_CUT,
            20),

    ACKNOWLEDGED_BEFORE_SYNC(
            "an entry counts as synced that came while the sync ran",
            "etcd#14370",
            "log.chronicle.GroupSync",
            "syncedIndex = covered;",
            "syncedIndex = lastIndex.getAsLong();",
            JournalScenario.POWER_CUT,
            50),

    TORN_RECORD_READ(
            "a record counts of which the disk has only a part",
            "hashicorp/raft-wal#10",
            "log.chronicle.RecordCodec",
            "return bytes.getInt(CRC_AT) == (int) crc.getValue();",
            "return true;",
            JournalScenario.POWER_CUT,
            200),

    BUSY_DISK_NOT_SYNCED(
            "a segment is not synced once system calls continue it",
            "own rule",
            "log.chronicle.SegmentWriter",
            "if (file == null) { return; }",
            "if (file == null || (usesCalls && isDiskBusy())) { return; }",
            JournalScenario.POWER_CUT,
            200),

    FOUND_ENTRIES_NOT_SYNCED(
            "what a killed writer has left counts as synced",
            "own rule",
            "log.chronicle.SegmentLifecycle",
            "sync.syncedUpTo(syncedIndex);",
            "",
            JournalScenario.POWER_CUT,
            200),

    FOUND_VOTE_NOT_SYNCED(
            "a vote counts whose sync a kill has interrupted",
            "own rule",
            "log.chronicle.SegmentLifecycle",
            "found.records.endsWithBallot()",
            "false",
            JournalScenario.POWER_CUT,
            400),

    HANGING_DISK_UNNOTICED(
            "a disk that hangs for ever is not reported",
            "hashicorp/raft#503",
            "log.chronicle.GroupSync",
            "syncingSinceNanos = unsyncedSinceNanos;",
            "",
            JournalScenario.HANGING_DISK,
            1);

    private final String text;
    private final String knownFrom;
    private final String type;
    private final String present;
    private final String replacement;
    private final Enum<?> scenario;
    private final int seedsMax;

    /**
     * A fault.
     *
     * @param text what goes wrong
     * @param knownFrom a program that had it, or a paper that warns of it
     * @param type class whose source is changed, below the program's package
     * @param present text in that source, there once
     * @param replacement what takes its place
     * @param scenario plays a seed, and throws when it notices something
     * @param seedsMax seeds within which that must happen
     */
    <E extends Enum<E> & LongConsumer> SabotageKind(
            String text,
            String knownFrom,
            String type,
            String present,
            String replacement,
            E scenario,
            int seedsMax) {
        this.text = text;
        this.knownFrom = knownFrom;
        this.type = type;
        this.present = present;
        this.replacement = replacement;
        this.scenario = scenario;
        this.seedsMax = seedsMax;
    }

    String text() {
        return text;
    }

    String knownFrom() {
        return knownFrom;
    }

    int seedsMax() {
        return seedsMax;
    }

    /** How a fault was noticed. */
    record Notice(long seed, Throwable failure) {}

    /** The first seed that notices the fault; empty if none does within the bound. */
    Optional<Notice> find() throws ClassNotFoundException {
        List<Change> changes = new ArrayList<>();
        changes.add(new Change(Class.forName("org.jpmxcfs." + type), present, replacement));
        if (scenario instanceof JournalScenario) {
            changes.addAll(LossyDisk.CALLS);
        }
        ChangedProgram program = ChangedProgram.with(changes);
        LongConsumer play = program.own(scenario, LongConsumer.class);
        for (long seed = 1; seed <= seedsMax; seed++) {
            try {
                play.accept(seed);
            } catch (RuntimeException | AssertionError noticed) {
                return Optional.of(new Notice(seed, noticed));
            }
        }
        return Optional.empty();
    }
}
