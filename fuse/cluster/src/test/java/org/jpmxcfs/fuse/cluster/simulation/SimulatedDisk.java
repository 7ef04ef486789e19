package org.jpmxcfs.fuse.cluster.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.materializer.tree.FakeStore;
import org.jpmxcfs.transport.raft.core.ReplicaRecovery;
import org.jpmxcfs.transport.raft.core.Weight;
import org.jpmxcfs.transport.seeds.Violation;

/** What survives a crash of a node, and how much of it survives a power cut. */
final class SimulatedDisk {
    private final List<Entry> entries = new ArrayList<>(); // after mark
    private Ballot ballot = Ballot.NONE;
    private SnapshotMetadata mark;
    private long syncedIndex;
    private int generation; // counts truncations: a sync begun before one covers nothing after it
    private AppliedState view;
    private FakeStore tree;
    private Doubt doubt;
    private boolean forgetful; // in doubt for another reason than being new
    private long unreadableIndex; // of an entry that the view holds; 0 for none
    private long requestBlock; // counts the starts
    private Outside outside = new Outside(Ballot.NONE, 0, false);

    /** What is known of the disk's content on another one; null after a power cut. */
    private record Outside(Ballot ballot, long lastIndex, boolean doubtful) {}

    /**
     * The disk of a founding member, or that of a node which is none yet when there are no members.
     */
    SimulatedDisk(List<Member> founders) {
        this.mark = new SnapshotMetadata(0, 0, founders);
        this.view = new AppliedState(founders);
        this.tree = AppliedTree.founded();
        this.doubt = founders.isEmpty() ? Doubt.ANYTHING : Doubt.NONE;
    }

    /** The content as it is now, to be put back later. */
    SimulatedDisk copy() {
        SimulatedDisk copy = new SimulatedDisk(mark.members());
        copy.putBack(this);
        return copy;
    }

    /** Everything is as it was when {@code copy} was made. */
    void putBack(SimulatedDisk copy) {
        entries.clear();
        entries.addAll(copy.entries);
        ballot = copy.ballot;
        mark = copy.mark;
        syncedIndex = copy.syncedIndex;
        view = copy.view.copy();
        tree = copy.tree;
        doubt = copy.doubt;
        requestBlock = copy.requestBlock;
        unreadableIndex = copy.unreadableIndex;
        generation++;
    }

    /**
     * A new disk, on which only the identity of the node was restored. Numbers of requests follow
     * the clock, so that they are still new.
     */
    void replace() {
        long usedRequestBlocks = requestBlock;
        putBack(new SimulatedDisk(List.of()));
        requestBlock = usedRequestBlocks;
        forget(true);
    }

    /** The whole machine is as at the copy. Numbers of requests follow the clock, as above. */
    void rollBackTo(SimulatedDisk copy) {
        long usedRequestBlocks = requestBlock;
        putBack(copy);
        requestBlock = usedRequestBlocks;
        forgetCopy();
    }

    /** Everything is gone but the ballot, so that no vote is given twice. */
    void rejoin() {
        Ballot kept = ballot;
        replace();
        ballot = kept;
    }

    /** No record outside the disk shows that this is an earlier copy. */
    void forgetCopy() {
        outside = new Outside(ballot, lastIndex(), false);
    }

    /** Whether it keeps an entry even if the power fails. */
    boolean hasSynced(long index, long term) {
        if (index <= mark.index()) {
            return true;
        }
        return index <= syncedIndex && entries.get(position(index)).term() == term;
    }

    /** Numbers for the requests of one start. */
    long nextRequestId() {
        requestBlock++;
        return requestBlock * 1_000_000;
    }

    private void note() {
        if (outside != null && !outside.doubtful()) {
            outside = new Outside(ballot, lastIndex(), false);
        }
    }

    /** It does not hold any more what it held. */
    void forget(boolean outsideToo) {
        forgetful = true;
        if (outsideToo) {
            outside = null;
            doubt = Doubt.ANYTHING;
        }
    }

    void saveBallot(Ballot newBallot) {
        ballot = newBallot;
        note();
    }

    void append(Entry entry) {
        Violation.unless(
                entry.index() == lastIndex() + 1,
                "journal: %d appended after %d",
                entry.index(),
                lastIndex());
        entries.add(entry);
        if (entry.mutation() instanceof Mutation.MembersChanged) {
            syncedIndex = entry.index();
        }
        note();
    }

    void truncateFrom(long index) {
        entries.subList(position(index), entries.size()).clear();
        syncedIndex = lastIndex();
        generation++;
        note();
    }

    void restartAt(SnapshotMetadata newMark) {
        entries.clear();
        mark = newMark;
        syncedIndex = newMark.index();
        generation++;
        note();
    }

    void dropUpTo(SnapshotMetadata newMark) {
        entries.subList(0, position(newMark.index() + 1)).clear();
        mark = newMark;
    }

    int generation() {
        return generation;
    }

    /** A sync that began when {@code index} was the last entry has ended. */
    void synced(long index, int generationThen) {
        if (generationThen == generation) {
            syncedIndex = Math.max(syncedIndex, index);
        }
    }

    /** The view is flushed; the journal that it rests on goes first. */
    void saveView(AppliedState state, FakeStore flushed) {
        syncedIndex = Math.max(syncedIndex, Math.min(lastIndex(), state.index()));
        view = state.copy();
        tree = flushed;
    }

    AppliedState view() {
        return view;
    }

    /** The tree as of the same moment. */
    FakeStore tree() {
        return tree;
    }

    long firstIndex() {
        return mark.index() + 1;
    }

    long lastIndex() {
        return mark.index() + entries.size();
    }

    long lastTerm() {
        return entries.isEmpty() ? mark.term() : entries.get(entries.size() - 1).term();
    }

    Ballot ballot() {
        return ballot;
    }

    Doubt doubt() {
        return doubt;
    }

    /** Whether it may have forgotten something that was acknowledged. */
    boolean isForgetful() {
        return forgetful;
    }

    /**
     * The fewest voters of any cluster that a start may find here, whichever of the latest entries
     * are gone by then; {@link Integer#MAX_VALUE} where it finds no cluster.
     */
    int fewestVoters() {
        int fewest = voters(view.mark().members());
        for (Entry entry : entries) {
            if (entry.index() > view.index()
                    && entry.mutation() instanceof Mutation.MembersChanged changed) {
                fewest = Math.min(fewest, voters(changed.members()));
            }
        }
        return fewest;
    }

    private static int voters(List<Member> members) {
        int voters = (int) members.stream().filter(Member::voter).count();
        return voters == 0 ? Integer.MAX_VALUE : voters;
    }

    void recordTrust() {
        forgetful = false;
        doubt = Doubt.NONE;
        outside = new Outside(ballot, lastIndex(), false);
    }

    /** Size of the entries after one of them. */
    long bytesAfter(long index) {
        return entries.subList(position(index + 1), entries.size()).stream()
                .mapToLong(Weight::of)
                .sum();
    }

    List<Entry> entries(long from, int bytesMax, int countMax) {
        if (from == unreadableIndex) {
            return List.of();
        }
        List<Entry> found = new ArrayList<>();
        int bytes = 0;
        for (int i = position(from); i < entries.size() && found.size() < countMax; i++) {
            bytes += 200;
            if (entries.get(i).index() == unreadableIndex
                    || (!found.isEmpty() && bytes > bytesMax)) {
                break;
            }
            found.add(entries.get(i));
        }
        return found;
    }

    /** The unsynced tail is gone, or part of it. */
    void losePower(RandomGenerator random, boolean leavesDoubt) {
        boolean isOlder = isOlderCopy();
        long unsynced = lastIndex() - syncedIndex;
        long lost = unsynced == 0 ? 0 : random.nextLong(unsynced + 1);
        cutTo(lastIndex() - lost);
        if (isOlder) {
            forget(true); // its files still show that they were copied
            return;
        }
        note();
        if (leavesDoubt) {
            forgetful = true;
            doubt = doubt.or(Doubt.UNSYNCED);
        }
    }

    /** Any entries at the end may be gone. */
    void damage(RandomGenerator random) {
        cutTo(lastIndex() - (entries.isEmpty() ? 0 : random.nextInt(entries.size() + 1)));
        forget(true);
    }

    /**
     * One of the entries after {@code index} that the view holds, if any, can no longer be read.
     */
    void damageOldEntryAfter(long index, RandomGenerator random) {
        if (index < view.index()) {
            unreadableIndex = random.nextLong(index, view.index()) + 1;
        }
    }

    /** What a start finds; all of it is on stable storage then. */
    ReplicaRecovery recover() {
        SnapshotMetadata viewMark = view.mark();
        boolean continues =
                viewMark.index() == mark.index()
                        || (viewMark.index() <= lastIndex()
                                && entries.get(position(viewMark.index())).term()
                                        == viewMark.term());
        if (!continues) { // the end of the journal is lost, or it is older than the view
            restartAt(viewMark);
        }
        syncedIndex = lastIndex();
        if (isOlderCopy()) {
            doubt = Doubt.ANYTHING;
            forgetful = true;
            outside = new Outside(ballot, lastIndex(), true);
        }
        ReplicaRecovery recovery = new ReplicaRecovery(ballot, mark, view.index(), 0, doubt);
        entries.forEach(recovery::accept);
        return recovery;
    }

    private boolean isOlderCopy() {
        return outside == null
                || outside.doubtful()
                || ballot.term() < outside.ballot().term()
                || (ballot.term() == outside.ballot().term() && !ballot.equals(outside.ballot()))
                || lastIndex() < outside.lastIndex();
    }

    private void cutTo(long index) {
        entries.subList(position(index + 1), entries.size()).clear();
        syncedIndex = Math.min(syncedIndex, index);
        generation++;
    }

    private int position(long index) {
        return (int) (index - mark.index() - 1);
    }
}
