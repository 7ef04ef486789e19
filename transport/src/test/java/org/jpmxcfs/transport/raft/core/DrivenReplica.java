package org.jpmxcfs.transport.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.transport.raft.wire.ClientRequest;
import org.jpmxcfs.transport.raft.wire.Message;

/** The first of its members, with a disk in memory. A test plays the other nodes and the clock. */
final class DrivenReplica implements Source, Step.Storage<RuntimeException>, Step.World {
    static final long SELF_INCARNATION = 11;
    static final long PEER_INCARNATION = 42;

    /** Its election timeout, which is always the middle of the range. */
    static final long TIMEOUT_NANOS =
            (RaftSettings.ELECTION_NANOS_MIN + RaftSettings.ELECTION_NANOS_MAX) / 2;

    static final Mutation CHANGE = new Mutation.Create(Location.of("file"));

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    final Replica replica;
    final NavigableMap<Long, Entry> journal = new TreeMap<>();
    final Map<Long, Refusal> refusals = new TreeMap<>(); // by request
    final List<Long> answered = new ArrayList<>(); // requests
    final List<Long> released = new ArrayList<>(); // waits
    Ballot ballot;
    long now;
    long unreadableIndex; // 0 for none
    long stateBytes;
    boolean isDurableAtOnce;
    boolean failsToStore;
    boolean isReading; // entries for peers are not there yet

    // Of the last call that a test has made.
    final List<String> effects = new ArrayList<>();
    private final List<Step.Outgoing> sent = new ArrayList<>();

    private final boolean isStoredAtOnce;
    private final Deque<Step> unwritten = new ArrayDeque<>();
    private long ticket; // that waits for its sync; 0 for none

    /** With entries of these terms, of which none is known to be committed. */
    DrivenReplica(List<Member> members, long... terms) {
        this(RaftSettings.defaults(), Doubt.NONE, members, terms);
    }

    DrivenReplica(RaftSettings settings, Doubt doubt, List<Member> members, long... terms) {
        this(true, settings, doubt, members, terms);
    }

    /** As in the daemon, its writes wait for {@link #finishWrites}, and need no further sync. */
    static DrivenReplica withQueuedWrites(RaftSettings settings, List<Member> members) {
        return new DrivenReplica(false, settings, Doubt.NONE, members, 1);
    }

    private DrivenReplica(
            boolean isStoredAtOnce,
            RaftSettings settings,
            Doubt doubt,
            List<Member> members,
            long... terms) {
        this.isStoredAtOnce = isStoredAtOnce;
        isDurableAtOnce = !isStoredAtOnce;
        ballot = new Ballot(terms.length == 0 ? 0 : terms[terms.length - 1], 0);
        ReplicaRecovery recovery =
                new ReplicaRecovery(ballot, new SnapshotMetadata(0, 0, members), 0, 0, doubt);
        for (long term : terms) {
            Entry entry = entry(journal.size() + 1L, term);
            journal.put(entry.index(), entry);
            recovery.accept(entry);
        }
        RandomGenerator middle =
                new RandomGenerator() {
                    @Override
                    public long nextLong() {
                        throw new AssertionError("a timeout has a bound");
                    }

                    @Override
                    public long nextLong(long bound) {
                        return bound / 2;
                    }
                };
        replica =
                new Replica(
                        new Identity(members.getFirst().id(), SELF_INCARNATION, 1),
                        settings,
                        recovery,
                        this,
                        CommitNoticeTest.AS_ASKED,
                        middle,
                        0);
    }

    static Entry entry(long index, long term) {
        return new Entry(index, term, 2, 0, 0, CHANGE);
    }

    static Entry changed(long index, long term, List<Member> members) {
        return new Entry(index, term, 2, 0, 0, new Mutation.MembersChanged(members));
    }

    static Member voter(int id) {
        return CommitNoticeTest.member(id);
    }

    static Member witness(int id) {
        return new Member(id, "node" + id, "10.0.0." + id, 5410, true, Member.Kind.WITNESS);
    }

    // --- what happens to it ---------------------------------------------------------------------

    /** Takes an input, and syncs what that appends. */
    void take(Input input) {
        takeWithoutSync(input);
        sync();
    }

    void takeWithoutSync(Input input) {
        effects.clear();
        sent.clear();
        step(input);
    }

    void sync() {
        while (ticket != 0) {
            long synced = ticket;
            ticket = 0;
            step(new Input.Persisted(synced));
        }
    }

    /** The disk finishes the writes of the oldest step. */
    void finishWrite() {
        effects.clear();
        sent.clear();
        writeOldest();
    }

    /** The disk finishes all writes, including those that this causes. */
    DrivenReplica finishWrites() {
        effects.clear();
        sent.clear();
        while (!unwritten.isEmpty()) {
            writeOldest();
        }
        return this;
    }

    private void writeOldest() {
        Step oldest = unwritten.remove();
        oldest.write(this);
        oldest.written(this);
        step(new Input.Stored(1));
    }

    void receive(int from, Message message) {
        take(new Input.Received(from, message));
    }

    /** Lets time pass, in steps that it does not take for a suspension. */
    void pass(long nanos) {
        effects.clear();
        sent.clear();
        long end = now + nanos;
        while (now < end) {
            now = Math.min(end, now + TICK_NANOS);
            step(new Input.Tick());
        }
    }

    /** Callers on this node ask for changes, and wait for a minute. */
    void submit(long... requestIds) {
        long deadline = now + TimeUnit.MINUTES.toNanos(1);
        take(
                new Input.Submitted(
                        LongStream.of(requestIds)
                                .mapToObj(id ->
                                        new Submission(
                                                new ClientRequest(id, 0, Author.UNKNOWN, CHANGE),
                                                deadline))
                                .toList()));
    }

    /** All others elect it. Nobody has answered the entry that opens its term. */
    DrivenReplica elected() {
        long end = now + TimeUnit.HOURS.toNanos(1);
        while (role() == Role.FOLLOWER) {
            assertTrue(now < end, "it does not ask for votes");
            pass(TICK_NANOS);
        }
        long next = term() + 1;
        for (boolean isPreVote : List.of(true, false)) {
            for (Member other : replica.members().subList(1, replica.members().size())) {
                receive(other.id(), new Message.VoteReply(next, isPreVote, true, false));
            }
            if (!isStoredAtOnce) {
                finishWrites();
            }
        }
        assertEquals(Role.LEADER, role());
        return this;
    }

    /** These followers say that they have all of its entries. */
    DrivenReplica acknowledgedBy(int... followers) {
        long last = lastIndex();
        IntStream.of(followers).forEach(follower -> acknowledge(follower, last));
        return this;
    }

    /** Lets at least so much time pass, in which these followers answer each heartbeat. */
    void leadFor(long nanos, int... followers) {
        long end = now + nanos;
        while (now < end) {
            pass(RaftSettings.HEARTBEAT_NANOS);
            acknowledgedBy(followers);
        }
    }

    /** The leader of term 1 has heard of this start, and sends one more committed entry. */
    DrivenReplica updatedBy(int leader) {
        long prev = lastIndex();
        long next = prev + 1;
        List<Entry> entries = List.of(entry(next, 1));
        receive(
                leader,
                new Message.Append(
                        1, prev, Math.min(prev, 1), next, next, SELF_INCARNATION, next, entries));
        return this;
    }

    void acknowledge(int follower, long index) {
        receive(
                follower,
                new Message.AppendReply(term(), true, index, index, 0, PEER_INCARNATION, false, 0));
    }

    private void step(Input input) {
        Step step = replica.step(input, now);
        if (isStoredAtOnce) {
            step.write(this);
            if (failsToStore) {
                throw new IllegalStateException("the disk has failed");
            }
            step.written(this);
            step.proceed(this, this);
            return;
        }
        if (step.hasWrites()) {
            unwritten.add(step);
        }
        step.proceed(this, this);
    }

    // --- what it has done -----------------------------------------------------------------------

    /** The messages of one kind that the last call has sent to a node. */
    <T extends Message> List<T> sent(int to, Class<T> kind) {
        return sent.stream()
                .filter(outgoing -> outgoing.to() == to)
                .map(Step.Outgoing::message)
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    /** The same, where there must be exactly one. */
    <T extends Message> T sentOne(int to, Class<T> kind) {
        List<T> messages = sent(to, kind);
        assertEquals(1, messages.size(), sent::toString);
        return messages.getFirst();
    }

    Role role() {
        return replica.termState().role();
    }

    long term() {
        return replica.termState().term();
    }

    long lastIndex() {
        return replica.log().lastIndex();
    }

    long committedIndex() {
        return replica.log().committedIndex();
    }

    List<Long> storedTerms() {
        return journal.values().stream().map(Entry::term).toList();
    }

    // --- its disk and its node ------------------------------------------------------------------

    @Override
    public List<Entry> entries(long fromIndex, int bytesMax, int countMax) {
        if (fromIndex == unreadableIndex) {
            return List.of();
        }
        return journal.tailMap(fromIndex).values().stream().limit(countMax).toList();
    }

    @Override
    public Optional<List<Entry>> pollEntries(long fromIndex, int bytesMax, int countMax) {
        return isReading ? Optional.empty() : Optional.of(entries(fromIndex, bytesMax, countMax));
    }

    @Override
    public boolean isStoredAtOnce() {
        return isStoredAtOnce;
    }

    @Override
    public boolean isDurableAtOnce() {
        return isDurableAtOnce;
    }

    @Override
    public long stateBytes() {
        return stateBytes;
    }

    @Override
    public byte[] snapshotBytes(SnapshotMetadata mark, long offset, int count) {
        return new byte[count];
    }

    @Override
    public void saveBallot(Ballot saved) {
        effects.add("ballot");
        ballot = saved;
    }

    @Override
    public void restartAt(SnapshotMetadata mark) {
        effects.add("restart");
        journal.clear();
    }

    @Override
    public void truncateFrom(long index) {
        effects.add("truncate");
        journal.tailMap(index).clear();
    }

    @Override
    public void append(Entry entry) {
        effects.add("append");
        journal.put(entry.index(), entry);
    }

    @Override
    public void store(Message.SnapshotChunk chunk) {
        effects.add("chunk");
    }

    @Override
    public void dropUpTo(SnapshotMetadata mark) {
        journal.headMap(mark.index(), true).clear();
    }

    @Override
    public void recordTrust() {
        effects.add("trust");
    }

    @Override
    public void recordRollback() {
        effects.add("rollback");
    }

    @Override
    public void persist(long newTicket) {
        ticket = newTicket;
    }

    @Override
    public void send(int to, Message message) {
        effects.add("send");
        sent.add(new Step.Outgoing(to, message));
    }

    @Override
    public void deliver(Entry entry, long requestId) {
        effects.add("deliver");
        if (requestId != 0) {
            answered.add(requestId);
        }
    }

    @Override
    public void refuse(long requestId, Refusal refusal) {
        refusals.put(requestId, refusal);
    }

    @Override
    public void release(long waitId) {
        released.add(waitId);
    }

    @Override
    public void takeSnapshot() {
        effects.add("snapshot");
    }

    @Override
    public void installSnapshot(SnapshotMetadata mark) {
        effects.add("install");
    }
}
