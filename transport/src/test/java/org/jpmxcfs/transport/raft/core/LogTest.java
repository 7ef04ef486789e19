package org.jpmxcfs.transport.raft.core;

import static org.jpmxcfs.transport.raft.core.CommitNoticeTest.members;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.changed;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.junit.jupiter.api.Test;

class LogTest {
    private static final int ALL = Integer.MAX_VALUE;
    private static final int ON_DISK = 99; // an origin

    private final List<Entry> onDisk = new ArrayList<>();

    private final Source disk =
            new Source() {
                @Override
                public List<Entry> entries(long fromIndex, int bytesMax, int countMax) {
                    int from = (int) fromIndex - 1;
                    int to = (int) Math.min(onDisk.size(), (long) from + countMax);
                    return onDisk.subList(from, to);
                }

                @Override
                public byte[] snapshotBytes(SnapshotMetadata mark, long offset, int count) {
                    throw new AssertionError("no snapshot here");
                }
            };

    @Test
    void shouldNotReadBackEntriesThatAreBeingReplaced() {
        // given five entries of term 1 on disk, none in memory
        Log log = logWithEntriesOfTerm(1, 5);

        // when the last two are replaced, but the effects are not carried out yet
        Step step = new Step(0);
        log.truncateFrom(4, step);
        log.append(entry(4, 2), step);

        // then what is read from disk ends before them
        assertEquals(List.of(1L, 1L, 1L), terms(log.pollEntries(1, ALL, ALL).orElseThrow()));
        assertEquals(List.of(2L), terms(log.pollEntries(4, ALL, ALL).orElseThrow()));
        assertEquals(2, log.termAt(4));
        assertEquals(Log.UNKNOWN, log.termAt(5));
    }

    @Test
    void shouldNotTakeOldSyncForEntriesThatReplacedThoseSynced() {
        // given an entry that is being synced when it is replaced
        Log log = logWithEntriesOfTerm(1, 5);
        Step step = new Step(0);
        log.append(entry(6, 1), step);
        long oldTicket = step.ticket;
        log.truncateFrom(6, step);
        log.append(entry(6, 2), step);

        // when that sync ends
        log.persisted(oldTicket);

        // then the new one is not taken for durable before its own has
        assertEquals(5, log.durableIndex());
        log.persisted(step.ticket);
        assertEquals(6, log.durableIndex());
    }

    @Test
    void shouldFindTermsAndHintsAsPlainSearchDoes() {
        SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 500; round++) {
            // given entries 1 to 60; 0 stands for what came before
            List<Long> terms = new ArrayList<>(List.of(0L));
            ReplicaRecovery recovery = recovery();
            long term = 1;
            for (int i = 1; i <= 60; i++) {
                term += random.nextInt(4) == 0 ? 1 + random.nextInt(3) : 0;
                recovery.accept(entry(i, term));
                terms.add(term);
            }
            Log log = new Log(recovery, disk, RaftSettings.defaults());

            for (int i = 0; i <= 60; i++) {
                assertEquals(terms.get(i), log.termAt(i));
                long most = random.nextLong(term + 1);
                int expected = i;
                while (terms.get(expected) > most) {
                    expected--;
                }
                assertEquals(expected, log.newestWithTermUpTo(most, i));
            }
        }
    }

    @Test
    void shouldNotKeepEntriesInMemoryThatWereReplaced() {
        // given
        Log log = logWithEntriesOfTerm(1, 0);
        Step step = new Step(0);
        LongStream.rangeClosed(1, 3).forEach(index -> log.append(entry(index, 1), step));

        // when, then
        log.truncateFrom(3, step);
        assertEquals(List.of(1L, 1L), terms(log.pollEntries(1, ALL, ALL).orElseThrow()));

        log.restartAt(new SnapshotMetadata(0, 0, List.of()), step);
        log.append(entry(1, 2), step);
        assertEquals(List.of(2L), terms(log.pollEntries(1, ALL, ALL).orElseThrow()));
    }

    @Test
    void shouldLimitABatchAndItsMemoryByBytes() {
        // given three entries, which the disk shows with another origin
        int bytes = Weight.of(entry(1, 1));
        RaftSettings small = new RaftSettings(ALL, ALL, ALL, 2 * bytes, ALL, ALL, ALL);
        Log log = new Log(recovery(), disk, small);
        for (int index = 1; index <= 3; index++) {
            log.append(entry(index, 2), new Step(0));
            onDisk.add(new Entry(index, 2, ON_DISK, 0, 0, DrivenReplica.CHANGE));
        }
        log.writes().endStep(0);
        log.stored(1);
        assertEquals(2, log.pollEntries(1, 2 * bytes, ALL).orElseThrow().size());
        assertEquals(1, log.pollEntries(1, 1, ALL).orElseThrow().size());

        // when
        log.trim(0);

        // then
        assertEquals(List.of(true), areFromDisk(log.pollEntries(1, ALL, ALL).orElseThrow()));
        assertEquals(
                List.of(false, false), areFromDisk(log.pollEntries(2, ALL, ALL).orElseThrow()));
    }

    @Test
    void shouldKeepAllUndeliveredEntriesInMemoryButFewDeliveredOnes() {
        // given many entries, which the disk shows with another origin
        Log log = new Log(recovery(), disk, RaftSettings.defaults());
        for (int index = 1; index <= 3 * Log.DELIVERED_TAIL_COUNT_MAX; index++) {
            log.append(entry(index, 2), new Step(0));
            onDisk.add(new Entry(index, 2, ON_DISK, 0, 0, DrivenReplica.CHANGE));
        }
        log.writes().endStep(0);
        log.stored(1);

        // when one more is delivered than may stay
        log.commit(Log.DELIVERED_TAIL_COUNT_MAX + 1);
        assertEquals(log.committedIndex(), log.takeUndelivered().size());

        // then the first stays only while a peer lacks it
        log.trim(0);
        assertEquals(List.of(false), areFromDisk(log.pollEntries(1, ALL, 1).orElseThrow()));
        log.trim(log.lastIndex());
        assertEquals(List.of(true), areFromDisk(log.pollEntries(1, ALL, ALL).orElseThrow()));
        assertEquals(List.of(false), areFromDisk(log.pollEntries(2, ALL, 1).orElseThrow()));
    }

    private static List<Boolean> areFromDisk(List<Entry> entries) {
        return entries.stream().map(entry -> entry.origin() == ON_DISK).toList();
    }

    @Test
    void shouldNotTakeEntriesThatWereReplacedWhileTheyWereRead() {
        Log log = logWithEntriesOfTerm(1, 2);
        onDisk.set(1, entry(2, 2));

        assertEquals(Optional.empty(), log.pollEntries(1, ALL, ALL));
    }

    @Test
    void shouldDeliverOnlyWhatIsCommitted() {
        Log log = logWithEntriesOfTerm(1, 9);
        log.commit(2);
        assertEquals(2, log.takeUndelivered().size());

        log.commit(3);

        assertEquals(List.of(onDisk.get(2)), log.takeUndelivered());
    }

    @Test
    void shouldKnowTermsAndMembersAfterADropAndAfterAStartFromItsOutline() {
        // given entries that each open a term and add a member, of which the last is not committed
        ReplicaRecovery recovery = recovery();
        for (int i = 1; i <= 4; i++) {
            recovery.accept(DrivenReplica.changed(i, i, CommitNoticeTest.members(i)));
        }
        Log log = new Log(recovery, disk, RaftSettings.defaults());
        log.commit(3);

        // when
        log.dropUpTo(1, new Step(0));
        LogOutline outline = log.outline();
        ReplicaRecovery next = new ReplicaRecovery(Ballot.NONE, log.mark(), 1, 0, Doubt.NONE);
        next.skip(outline);
        Log restarted = new Log(next, disk, RaftSettings.defaults());

        // then
        assertEquals(3, outline.lastTerm());
        assertEquals(CommitNoticeTest.members(3), restarted.membership().members());
        for (int i = 1; i <= 3; i++) {
            SnapshotMetadata mark = new SnapshotMetadata(i, i, CommitNoticeTest.members(i));
            assertEquals(
                    List.of(mark, mark, mark),
                    List.of(log.markAt(i), outline.markAt(i), restarted.markAt(i)));
        }
    }

    @Test
    void shouldStopAtAGapAnEarlierTermAndACommitBeyondItsEnd() {
        Step step = new Step(0);

        assertThrows(
                IllegalStateException.class,
                () -> logWithEntriesOfTerm(2, 2).append(entry(4, 2), step));
        assertThrows(
                IllegalStateException.class,
                () -> logWithEntriesOfTerm(2, 2).append(entry(3, 1), step));
        assertThrows(IllegalStateException.class, () -> logWithEntriesOfTerm(2, 2).commit(3));
        assertThrows(IllegalStateException.class, () -> recovery().accept(entry(2, 1)));
    }

    @Test
    void shouldStartFromAnOutlineThatIsOlderThanItsMark() {
        // given an outline that was stored before two entries were dropped
        Log log = logWithChangesOfTermAndMembers(4);
        LogOutline outline = log.outline();
        log.dropUpTo(2, new Step(0));

        // when
        ReplicaRecovery next = new ReplicaRecovery(Ballot.NONE, log.mark(), 4, 4, Doubt.NONE);
        next.skip(outline);

        // then
        assertEquals(log.outline(), new Log(next, disk, RaftSettings.defaults()).outline());
    }

    @Test
    void shouldKeepOnlyTheTermAndMembersOfASnapshot() {
        Log log = logWithChangesOfTermAndMembers(4);

        log.restartAt(new SnapshotMetadata(9, 5, members(2)), new Step(0));

        assertEquals(List.of(new LogOutline.TermStart(9, 5)), log.outline().terms());
        assertEquals(List.of(new LogOutline.MembersSince(9, members(2))), log.outline().members());
    }

    @Test
    void shouldNotGrowItsOutlineWithEachEntry() {
        Log log = logWithEntriesOfTerm(1, 100);
        log.commit(1);
        LogOutline first = log.outline();

        log.commit(100);

        assertEquals(first.terms(), log.outline().terms());
    }

    @Test
    void shouldNotStartWithAStateThatIsAheadOfItsJournal() {
        SnapshotMetadata mark = new SnapshotMetadata(3, 1, members(3));
        ReplicaRecovery recovery = new ReplicaRecovery(Ballot.NONE, mark, 4, 4, Doubt.NONE);

        assertThrows(
                IllegalStateException.class,
                () -> new Log(recovery, disk, RaftSettings.defaults()));
    }

    @Test
    void shouldStopRatherThanTruncateWhatASnapshotHolds() {
        Log log = logWithEntriesOfTerm(1, 4);
        log.dropUpTo(2, new Step(0));

        assertThrows(IllegalStateException.class, () -> log.truncateFrom(2, new Step(0)));
    }

    @Test
    void shouldTolerateAnUnreadableEntryAsSoonAsItIsDelivered() {
        Log log = logWithEntriesOfTerm(1, 2);
        log.commit(2);
        log.takeUndelivered();

        onDisk.remove(1);

        assertEquals(List.of(), log.pollEntries(2, ALL, ALL).orElseThrow());
    }

    /** Each of its committed entries opens a term and adds a member. */
    private Log logWithChangesOfTermAndMembers(int count) {
        ReplicaRecovery recovery = recovery();
        for (int i = 1; i <= count; i++) {
            recovery.accept(changed(i, i, members(i)));
        }
        Log log = new Log(recovery, disk, RaftSettings.defaults());
        log.commit(count);
        return log;
    }

    private Log logWithEntriesOfTerm(long term, int count) {
        ReplicaRecovery recovery = recovery();
        for (int i = 1; i <= count; i++) {
            onDisk.add(entry(i, term));
            recovery.accept(entry(i, term));
        }
        return new Log(recovery, disk, RaftSettings.defaults());
    }

    private static ReplicaRecovery recovery() {
        return new ReplicaRecovery(
                Ballot.NONE, new SnapshotMetadata(0, 0, List.of()), 0, 0, Doubt.NONE);
    }

    private static Entry entry(long index, long term) {
        return new Entry(index, term, 1, 0, 0, new Mutation.TermOpened());
    }

    private static List<Long> terms(List<Entry> entries) {
        return entries.stream().map(Entry::term).toList();
    }
}
