package org.jpmxcfs.transport.raft.core;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.log.util.Invariants;
import org.jpmxcfs.transport.raft.core.LogOutline.TermStart;

/**
 * The journal as this replica sees it: its entries and their terms, and up to which entry they are
 * stored, durable, committed and delivered to the state machine.
 */
public final class Log {
    /** Term of an entry that the journal does not hold. */
    static final long UNKNOWN = -1;

    /**
     * Delivered entries that stay in memory, in case this node becomes the leader. More would
     * outlive young garbage collections, and then cause full ones.
     */
    static final int DELIVERED_TAIL_COUNT_MAX = 256;

    private static final int DELIVERY_COUNT_MAX = 512;

    /** Pending writes stay in memory, so they get only a part of a leader's backlog. */
    private static final int BACKLOG_PER_PENDING_WRITES = 4;

    private final Source source;
    private final int deliveryBytesMax;
    private final List<TermStart> terms; // never empty
    private final Membership membership;
    private final int tailBytesMax;
    private final Tail tail = new Tail(); // ends at lastIndex, and has all after storedIndex
    private final PendingWrites writes = new PendingWrites();
    private final int pendingBytesMax;
    private SnapshotMetadata mark;
    private long lastIndex; // mark.index() <= lastIndex

    private long lastTicket; // each entry that is appended has the next one
    private long requestedTicket = -1; // of the newest call of requestSync
    private long storedIndex;
    private long syncedIndex;
    private long committedIndex; // committedIndex <= lastIndex
    private long deliveredIndex; // deliveredIndex <= committedIndex
    private boolean isReading; // the next entries to deliver, on another thread
    boolean isInstalling; // a snapshot is replacing the state; journal and state stay as they are

    Log(ReplicaRecovery recovery, Source source, RaftSettings settings) {
        this.source = source;
        this.deliveryBytesMax = settings.batchBytesMax();
        this.tailBytesMax = settings.tailBytesMax();
        this.terms = recovery.terms;
        this.membership = recovery.membership;
        this.mark = recovery.mark;
        this.lastIndex = recovery.lastIndex;
        this.pendingBytesMax = settings.backlogBytesMax() / BACKLOG_PER_PENDING_WRITES;
        this.storedIndex = lastIndex;
        this.syncedIndex = source.isDurableAtOnce() ? 0 : lastIndex;
        this.committedIndex = recovery.committedIndex();
        this.deliveredIndex = recovery.appliedIndex;
        Invariants.check(
                mark.index() <= deliveredIndex && deliveredIndex <= lastIndex,
                "applied up to %d, journal ends at %d",
                deliveredIndex,
                lastIndex);
    }

    public SnapshotMetadata mark() {
        return mark;
    }

    Membership membership() {
        return membership;
    }

    public long lastIndex() {
        return lastIndex;
    }

    long lastTerm() {
        return terms.get(terms.size() - 1).term();
    }

    /** The first entry of {@link #lastTerm}, or the mark if that entry is unknown. */
    long lastTermIndex() {
        return terms.get(terms.size() - 1).index();
    }

    PendingWrites writes() {
        return writes;
    }

    /** Whether further entries or parts of a snapshot may wait for the disk. */
    boolean hasRoom() {
        return writes.bytes() < pendingBytesMax;
    }

    /** Entry up to which the journal survives the death of this process. */
    long storedIndex() {
        return storedIndex;
    }

    /** Entry up to which the journal is as durable as this node promises. */
    long durableIndex() {
        return source.isDurableAtOnce() ? storedIndex : syncedIndex;
    }

    /** Entry up to which the journal is known to survive a power failure. */
    long syncedIndex() {
        return syncedIndex;
    }

    public long committedIndex() {
        return committedIndex;
    }

    public long deliveredIndex() {
        return deliveredIndex;
    }

    // --- terms ----------------------------------------------------------------------------------

    /** Term of an entry; -1 when the journal does not hold it. */
    public long termAt(long index) {
        boolean isHeld = index >= mark.index() && index <= lastIndex;
        return isHeld ? terms.get(positionOfTerm(terms, index)).term() : UNKNOWN;
    }

    /** Whether a journal with this last entry is at least as complete as this one (3.6.1). */
    boolean isUpToDate(long otherLastTerm, long otherLastIndex) {
        return otherLastTerm > lastTerm()
                || (otherLastTerm == lastTerm() && otherLastIndex >= lastIndex);
    }

    /**
     * The newest entry up to {@code index} with a term up to {@code term}: where two journals may
     * still agree, so that a round trip skips a whole term (3.5).
     */
    long newestWithTermUpTo(long term, long index) {
        long newest = Math.min(index, lastIndex);
        if (newest <= mark.index()) {
            return newest;
        }
        for (int i = positionOfTerm(terms, newest); i >= 0 && terms.get(i).term() > term; i--) {
            newest = terms.get(i).index() - 1;
        }
        return Math.max(mark.index(), newest);
    }

    /**
     * Position of an entry's term in {@code terms}. Starts at the end: most calls ask for new ones.
     */
    static int positionOfTerm(List<TermStart> terms, long index) {
        int i = terms.size() - 1;
        while (i > 0 && terms.get(i).index() > index) {
            i--;
        }
        return i;
    }

    static void appendTerm(List<TermStart> terms, long index, long term) {
        long last = terms.get(terms.size() - 1).term();
        Invariants.check(last <= term, "term %d follows term %d", term, last);
        if (last < term) {
            terms.add(new TermStart(index, term));
        }
    }

    // --- entries --------------------------------------------------------------------------------

    void append(Entry entry, Step step) {
        Invariants.check(
                entry.index() == lastIndex + 1, "entry %d after %d", entry.index(), lastIndex);
        lastIndex = entry.index();
        appendTerm(terms, entry.index(), entry.term());
        writes.addEntry(tail.add(entry));
        membership.appended(entry);
        lastTicket++;
        step.persist(entry, source.isDurableAtOnce() ? 0 : lastTicket);
    }

    /** Has the stored entries synced, unless that is done or under way. */
    void requestSync(Step step) {
        long ticket = lastTicket - (lastIndex - storedIndex);
        if (source.isDurableAtOnce() && syncedIndex < storedIndex && ticket != requestedTicket) {
            requestedTicket = ticket;
            step.storedTicket = OptionalLong.of(ticket);
        }
    }

    /**
     * The disk has finished the writes of some steps. Counted from the end, no entry that has taken
     * the place of a stored one is among them.
     */
    void stored(int stepCount) {
        writes.stored(stepCount);
        storedIndex = Math.max(storedIndex, lastIndex - writes.entryCount());
    }

    /**
     * Everything up to this ticket is synced. Counted from the end, no entry that has taken the
     * place of a synced one is among it.
     */
    void persisted(long ticket) {
        syncedIndex = Math.max(syncedIndex, lastIndex - (lastTicket - ticket));
    }

    void truncateFrom(long index, Step step) {
        Invariants.check(index > mark.index(), "truncation at %d, mark %d", index, mark.index());
        lastIndex = index - 1;
        while (terms.get(terms.size() - 1).index() >= index) {
            terms.remove(terms.size() - 1);
        }
        tail.removeFrom(index);
        membership.truncateFrom(index);
        storedIndex = Math.min(storedIndex, lastIndex);
        syncedIndex = Math.min(syncedIndex, lastIndex);
        step.truncateFrom = index;
    }

    /**
     * Frees the memory of entries that can be read from the journal.
     *
     * @param replicatedIndex entries after it are still needed for a peer, and stay if they fit
     */
    void trim(long replicatedIndex) {
        long countMax =
                lastIndex - Math.min(replicatedIndex, deliveredIndex - DELIVERED_TAIL_COUNT_MAX);
        long countMin = Math.max(1, lastIndex - storedIndex);
        while (tail.size() > countMax || (tail.bytes() > tailBytesMax && tail.size() > countMin)) {
            tail.removeOldest();
        }
    }

    boolean isInMemory(long index) {
        return tail.contains(index);
    }

    /**
     * Consecutive entries from one that the journal holds; see {@link Source#pollEntries}. The list
     * is empty if that entry is unreadable, which is tolerated only after its delivery.
     */
    Optional<List<Entry>> pollEntries(long fromIndex, int bytesMax, int countMax) {
        if (tail.contains(fromIndex)) {
            return Optional.of(tail.from(fromIndex, bytesMax, countMax));
        }
        long limit = lastIndex + 1 - tail.size(); // those in the tail may be about to change
        int count = (int) Math.min(countMax, limit - fromIndex);
        Optional<List<Entry>> polled = source.pollEntries(fromIndex, bytesMax, count);
        if (polled.isEmpty()) {
            return polled;
        }
        List<Entry> read = polled.get().subList(0, Math.min(count, polled.get().size()));
        Invariants.check(
                read.isEmpty() ? fromIndex <= deliveredIndex : read.get(0).index() == fromIndex,
                "journal cannot read entry %d, last is %d",
                fromIndex,
                lastIndex);
        // If the last one was not replaced while it was read, none before it was.
        Entry last = read.isEmpty() ? null : read.get(read.size() - 1);
        return last == null || termAt(last.index()) == last.term()
                ? Optional.of(read)
                : Optional.empty();
    }

    // --- commit and delivery --------------------------------------------------------------------

    /** Marks entries up to {@code index} as committed; never goes back. */
    void commit(long index) {
        Invariants.check(index <= lastIndex, "commit %d beyond last %d", index, lastIndex);
        committedIndex = Math.max(committedIndex, index);
    }

    /** Whether a further step would deliver entries, without any input. */
    public boolean hasUndelivered() {
        return !isInstalling && !isReading && deliveredIndex < deliverableIndex();
    }

    /** The state never holds an entry that this node's own journal lacks. */
    private long deliverableIndex() {
        return Math.min(committedIndex, storedIndex);
    }

    /** Returns the next committed entries, a bounded number, and marks them as delivered. */
    List<Entry> takeUndelivered() {
        isReading = false;
        if (!hasUndelivered()) {
            return List.of();
        }
        int countMax = (int) Math.min(DELIVERY_COUNT_MAX, deliverableIndex() - deliveredIndex);
        List<Entry> batch =
                pollEntries(deliveredIndex + 1, deliveryBytesMax, countMax).orElse(List.of());
        isReading = batch.isEmpty();
        deliveredIndex += batch.size();
        return batch;
    }

    /** What the next start needs to know of the committed entries. */
    public LogOutline outline() {
        return new LogOutline(
                committedIndex,
                terms.stream().filter(start -> start.index() <= committedIndex).toList(),
                membership.historyUpTo(committedIndex));
    }

    // --- snapshots ------------------------------------------------------------------------------

    SnapshotMetadata markAt(long index) {
        return new SnapshotMetadata(index, termAt(index), membership.membersAt(index));
    }

    void dropUpTo(long index, Step step) {
        mark = markAt(index);
        while (terms.size() > 1 && terms.get(1).index() <= index) {
            terms.remove(0);
        }
        membership.dropBefore(index);
        step.droppedUpTo = mark;
    }

    /** Drops all entries and restarts after a snapshot, which has become the state. */
    void restartAt(SnapshotMetadata newMark, Step step) {
        mark = newMark;
        lastIndex = newMark.index();
        terms.clear();
        terms.add(new TermStart(newMark.index(), newMark.term()));
        tail.removeFrom(0);
        membership.restartAt(newMark);
        storedIndex = newMark.index();
        syncedIndex = newMark.index();
        committedIndex = newMark.index();
        deliveredIndex = newMark.index();
        step.restartAt = newMark;
    }
}
