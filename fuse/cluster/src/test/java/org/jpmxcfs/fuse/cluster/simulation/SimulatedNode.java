package org.jpmxcfs.fuse.cluster.simulation;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.materializer.tree.FakeStore;
import org.jpmxcfs.transport.raft.core.Arbiter;
import org.jpmxcfs.transport.raft.core.ContradictionException;
import org.jpmxcfs.transport.raft.core.Identity;
import org.jpmxcfs.transport.raft.core.Input;
import org.jpmxcfs.transport.raft.core.QuorumLease;
import org.jpmxcfs.transport.raft.core.Replica;
import org.jpmxcfs.transport.raft.core.ReplicaRecovery;
import org.jpmxcfs.transport.raft.core.RequestNumbers;
import org.jpmxcfs.transport.raft.core.Source;
import org.jpmxcfs.transport.raft.core.Step;
import org.jpmxcfs.transport.raft.core.Submission;
import org.jpmxcfs.transport.raft.node.BackgroundReads;
import org.jpmxcfs.transport.raft.node.PipelinedArbiter;
import org.jpmxcfs.transport.raft.wire.ClientRequest;
import org.jpmxcfs.transport.raft.wire.Message;
import org.jpmxcfs.transport.seeds.Violation;

/** A node around the real replica: carries out its effects on a simulated disk and network. */
final class SimulatedNode implements Source, Arbiter, Step.Storage<RuntimeException>, Step.World {
    private static final long MILLIS = 1_000_000;

    /** The others close their connections to a node that does not answer for so long. */
    private static final long DISCONNECT_NANOS = 2500 * MILLIS;

    /** The longest time for which an idle node collects replies. */
    private static final long BATCH_NANOS_MAX = MILLIS;

    /** One of so many writes is followed by fsync. */
    private static final int FSYNC_ONE_OF = 16;

    /** The kinds of I/O on a node, each with its longest time on a healthy machine. */
    enum Io {
        /** Into the page cache: an entry, or a part of a snapshot. */
        WRITE(MILLIS / 50),
        /** Of entries or the tree, on another thread. */
        BACKGROUND_SYNC(4 * MILLIS),
        /** Among the replica's writes: of a vote, a truncation or a change of members. */
        BLOCKING_SYNC(4 * MILLIS),
        APPLY(MILLIS / 50),
        /** Of old entries or a part of a snapshot for a peer, on another thread. */
        READ(MILLIS),
        /** Taking or installing one, on another thread. */
        SNAPSHOT(55 * MILLIS);

        private final long healthyNanosMax;

        Io(long healthyNanosMax) {
            this.healthyNanosMax = healthyNanosMax;
        }
    }

    private final Simulation simulation;
    private final RandomGenerator random;
    private final int id;
    private final SimulatedDisk disk;
    private SimulatedDisk copy; // an older one, to be put back; null before the first
    private final Map<Io, Latency> latencies = new EnumMap<>(Io.class);
    private final Map<Long, Long> tokens = new HashMap<>(); // of clients, by number of the request
    private final List<Input.Received> replies = new ArrayList<>(); // of the present batch
    private long repliedNanos; // when the newest of them has arrived
    private Replica replica; // null while down
    private SimulatedLoop loop; // of the newest start
    private SimulatedLoop writer; // likewise; it carries out the replica's writes
    private int writingCount; // steps whose writes the replica waits for
    private BackgroundReads<Long, List<Entry>> entryReads;
    private BackgroundReads<List<Long>, byte[]> snapshotReads;
    private Claims claims; // likewise
    private QuorumLease lease; // as of the last step that is carried out
    private QuorumLease readLease; // likewise
    private RequestNumbers numbers;
    private AppliedState state;
    private AppliedTree tree;
    private ByteArrayOutputStream incoming;
    private byte[] incomingDigest;
    private byte[] snapshot;
    private long snapshotIndex;
    private long dueAtNanos; // when it has to do something by itself
    private long alarmAtNanos; // next time that this is checked
    private boolean diesSoon;
    private boolean dies; // in this step
    private boolean isDiskHanging;
    private boolean wasCloned;
    private long repeatedTerm; // after a rollback: as its leader, it uses indexes a second time

    SimulatedNode(Simulation simulation, RandomGenerator random, int id, List<Member> founders) {
        this.simulation = simulation;
        this.random = random;
        this.id = id;
        this.disk = new SimulatedDisk(founders);
        for (Io io : Io.values()) {
            latencies.put(io, new Latency(simulation, random, io.healthyNanosMax));
        }
    }

    int id() {
        return id;
    }

    boolean isUp() {
        return replica != null;
    }

    boolean isPaused() {
        return loop.isPaused();
    }

    /** Whether it is paused, or blocked while it applies an entry. */
    boolean isHanging() {
        return loop.isHanging();
    }

    boolean isWriting() {
        return writingCount > 0;
    }

    Latency latency(Io io) {
        return latencies.get(io);
    }

    QuorumLease lease() {
        return lease;
    }

    QuorumLease readLease() {
        return readLease;
    }

    /** The time for its replica. */
    long now() {
        return loop.now();
    }

    Replica replica() {
        return replica;
    }

    Claims claims() {
        return claims;
    }

    SimulatedDisk disk() {
        return disk;
    }

    AppliedState state() {
        return state;
    }

    /** Equal on all nodes after the same entry. */
    long checksum() {
        return 31 * state.checksum() + tree.checksum();
    }

    void start() {
        if (isUp()) {
            crash();
        }
        startLoop();
        ReplicaRecovery recovery = disk.recover();
        state = disk.view().copy();
        tree = new AppliedTree(disk.tree());
        Identity identity = new Identity(id, random.nextLong() | 1, disk.nextRequestId());
        numbers = new RequestNumbers(identity, this);
        replica =
                new Replica(
                        identity,
                        simulation.plan().settings(),
                        recovery,
                        this,
                        new PipelinedArbiter(
                                this,
                                () -> state.index(),
                                () -> replica.log().lastIndex(),
                                index -> replica.log().termAt(index)),
                        random,
                        simulation.now());
        claims = new Claims(simulation, this);
        startWork();
    }

    private void startLoop() {
        loop = new SimulatedLoop(simulation, this::wasBlocked);
        writer = new SimulatedLoop(simulation, nanos -> {});
        writingCount = 0;
        Executor reader = read -> loop.later(draw(Io.READ), read);
        entryReads = new BackgroundReads<>(reader, loop::execute, this::tick);
        snapshotReads = new BackgroundReads<>(reader, loop::execute, this::tick);
        lease = QuorumLease.NONE;
        readLease = QuorumLease.UNLIMITED;
        alarmAtNanos = Long.MAX_VALUE;
        diesSoon = false;
        isDiskHanging = false;
        replies.clear();
    }

    private void startWork() {
        simulation.oracle().started(this);
        step(new Input.Wanted(simulation.wanted()));
        flushLater();
    }

    void crash() {
        loop.end();
        writer.end();
        replica = null;
        state = null;
        tree = null;
        incoming = null;
        snapshot = null;
    }

    /** An orderly stop: it tells the others. */
    void stop() {
        Message last = replica.lastMessage();
        List<Member> members = replica.members();
        crash();
        members.forEach(member -> simulation.network().send(id, member.id(), last));
    }

    /** Gives its journal up for that of the others, as a node does that contradicts the leader. */
    void rejoin() {
        crash();
        disk.rejoin();
        start();
    }

    /** Another machine with a copy of its disk, which has not started. */
    SimulatedNode cloneMachine() {
        SimulatedNode clone = new SimulatedNode(simulation, random, id, List.of());
        clone.disk.putBack(disk);
        clone.disk.forget(true);
        wasCloned = true;
        return clone;
    }

    /** A snapshot of the running machine with its RAM. No I/O may be under way when it is taken. */
    final class MachineSnapshot {
        private final SimulatedDisk savedDisk = disk.copy();
        private final AppliedState savedState = state.copy();
        private final FakeStore savedTree = tree.flushed();
        private final Replica savedReplica = replica;
        private final RequestNumbers savedNumbers = numbers;
        private final Claims savedClaims = claims;
        private final byte[] savedSnapshot = snapshot;
        private final long savedSnapshotIndex = snapshotIndex;
        private final MemoryImage memory = new MemoryImage(replica, numbers, claims);

        /** The process continues from the snapshot, and takes the time in between for a pause. */
        void rollBack() {
            crash();
            startLoop();
            disk.rollBackTo(savedDisk);
            state = savedState.copy();
            tree = new AppliedTree(savedTree);
            replica = savedReplica;
            numbers = savedNumbers;
            claims = savedClaims;
            snapshot = savedSnapshot;
            snapshotIndex = savedSnapshotIndex;
            memory.restore();
            repeatedTerm = replica.termState().term();
            simulation.network().reconnect(id);
            startWork();
        }
    }

    /** Takes a copy of its disk. */
    void copyDisk() {
        copy = disk.copy();
    }

    /** Whether there is a copy of its disk. */
    boolean hasCopy() {
        return copy != null;
    }

    /** Its disk is again as it was when it was copied. */
    void putCopyBack() {
        disk.putBack(copy);
    }

    /** The process dies in the middle of its next step. */
    void crashSoon() {
        diesSoon = true;
    }

    /** Its disk ends no sync any more before the next start. */
    void hangDisk() {
        isDiskHanging = true;
    }

    /** Ends slow phases, cancels a crash that is due soon, and stops a node whose disk hangs. */
    void spare() {
        latencies.values().forEach(Latency::heal);
        diesSoon = false;
        dies = false; // a slow disk may still hold up the step
        if (isDiskHanging) {
            crash();
        }
    }

    void pause(long nanos) {
        loop.pause();
        writer.pause();
        loop.later(nanos, this::resume);
    }

    void resume() {
        writer.resume();
        loop.resume();
    }

    /** Each sync of entries takes so long from here on. */
    void slowSync(long nanos) {
        latency(Io.BACKGROUND_SYNC).slowDown(nanos, nanos);
    }

    private void wasBlocked(long nanos) {
        if (nanos >= DISCONNECT_NANOS) {
            simulation.network().reconnect(id);
        }
    }

    /** Like the daemon, it collects replies, and passes them on after the inputs that wait. */
    void receive(int from, Message message) {
        Input.Received received = new Input.Received(from, message);
        if (!Input.Replied.takes(message)) {
            step(received);
        } else if (isUp()) {
            replies.add(received);
            repliedNanos = simulation.now();
            if (replies.size() == 1) {
                loop.later(random.nextLong(BATCH_NANOS_MAX), () -> loop.execute(this::takeReplies));
            }
        }
    }

    private void takeReplies() {
        Input batch = new Input.Replied(List.copyOf(replies));
        replies.clear();
        take(batch, repliedNanos);
    }

    void submit(long token, Mutation mutation, long deadlineNanos) {
        if (isUp()) {
            loop.execute(() -> takeCall(token, mutation, deadlineNanos));
        }
    }

    private void takeCall(long token, Mutation mutation, long deadlineNanos) {
        if (!replica.acceptsChanges()) {
            simulation.clients().refused(token);
            return;
        }
        long number = numbers.next();
        tokens.put(number, token);
        ClientRequest request = new ClientRequest(number, token, Author.UNKNOWN, mutation);
        take(new Input.Submitted(List.of(new Submission(request, deadlineNanos))), now());
    }

    void step(Input input) {
        if (isUp()) {
            long arrivedNanos = simulation.now();
            loop.execute(() -> take(input, arrivedNanos));
        }
    }

    private void take(Input input, long arrivedNanos) {
        simulation.moves().beforeStep(this);
        Step taken;
        try {
            taken = replica.step(input, now());
        } catch (ContradictionException outvoted) {
            rejoin();
            return;
        }
        // Of several hangs in a row, a node holds only the last against a message.
        claims.stepped(input, Math.max(arrivedNanos, loop.blockedAtNanos()));
        dies = diesSoon;
        loop.perform(this::beginStep);
        taken.proceed(this, this);
        if (taken.hasWrites()) {
            writingCount++;
            loop.perform(() -> writer.execute(() -> write(taken)));
        }
        loop.perform(this::finishStep);
    }

    private void tick() {
        take(new Input.Tick(), simulation.now());
    }

    private void beginStep() {
        if (!mayDie()) {
            simulation.oracle().stepped(this);
        }
    }

    /** One of the points at which a step can end the process; returns whether it has. */
    private boolean mayDie() {
        boolean isDying = dies && random.nextInt(3) == 0;
        if (isDying) {
            simulation.die(this);
        }
        return isDying;
    }

    private void write(Step step) {
        if (!mayDie()) {
            step.write(this);
            writer.perform(() -> loop.execute(() -> written(step)));
        }
    }

    private void written(Step step) {
        writingCount--;
        step.written(this);
        take(new Input.Stored(1), simulation.now());
    }

    private void finishStep() {
        if (dies) {
            simulation.die(this);
            return;
        }
        lease = replica.lease();
        readLease = replica.readLease();
        restUntilDue();
    }

    /** Sleeps until something happens or comes due, as the loop of a real node does. */
    private void restUntilDue() {
        long nanos = replica.log().hasUndelivered() ? 0 : replica.restNanos(now());
        dueAtNanos = nanos == Long.MAX_VALUE ? nanos : now() + Math.max(1, nanos);
        setAlarm();
    }

    private void setAlarm() {
        if (dueAtNanos < alarmAtNanos) {
            long at = dueAtNanos;
            alarmAtNanos = at;
            loop.later(at - simulation.now(), () -> ring(at));
        }
    }

    private void ring(long at) {
        if (at != alarmAtNanos) {
            return; // an earlier one has taken its place
        }
        alarmAtNanos = Long.MAX_VALUE;
        if (dueAtNanos <= at) {
            step(new Input.Tick());
        } else {
            setAlarm();
        }
    }

    private void flushLater() {
        loop.later(
                random.nextInt(600) * MILLIS + draw(Io.BACKGROUND_SYNC),
                () -> {
                    if (!isPaused() && !isDiskHanging) {
                        flush();
                    }
                    if (isUp()) {
                        flushLater();
                    }
                });
    }

    private void flush() {
        disk.saveView(state, tree.flushed());
        if (disk.lastIndex() - disk.firstIndex() > simulation.plan().journalCountMax()) {
            step(new Input.DropAllowed(state.index()));
        }
    }

    @Override
    public void saveBallot(Ballot ballot) {
        perform(Io.BLOCKING_SYNC, () -> disk.saveBallot(ballot));
    }

    @Override
    public void restartAt(SnapshotMetadata mark) {
        perform(Io.BLOCKING_SYNC, () -> disk.restartAt(mark));
    }

    @Override
    public void truncateFrom(long index) {
        perform(Io.BLOCKING_SYNC, () -> disk.truncateFrom(index));
    }

    @Override
    public void append(Entry entry) {
        boolean isSynced = entry.mutation() instanceof Mutation.MembersChanged;
        perform(isSynced ? Io.BLOCKING_SYNC : Io.WRITE, () -> appendNow(entry));
    }

    private void appendNow(Entry entry) {
        long prevTerm = disk.lastTerm();
        disk.append(entry);
        if (entry.term() != repeatedTerm || disk.ballot().votedFor() != id) {
            simulation.oracle().persisted(entry, prevTerm);
        }
        if (isDurableAtOnce()) {
            syncLater(() -> {});
        }
        mayDie();
    }

    @Override
    public void send(int to, Message message) {
        if (message instanceof Message.SyncReply reply && !reply.ofMajority()) {
            Violation.unless(
                    reply.index() <= disk.view().index() // a snapshot is synced before the journal
                            || disk.hasSynced(reply.index(), reply.term()),
                    "fsync: node %d reports entry %d, which it has not synced",
                    id,
                    reply.index());
        }
        loop.perform(() -> {
            if (simulation.node(id) == this) { // otherwise a clone has its links
                simulation.network().send(id, to, message);
            }
        });
    }

    @Override
    public void refuse(long requestId, Refusal refusal) {
        loop.perform(() -> simulation.clients().refused(tokens.get(requestId)));
    }

    @Override
    public void persist(long ticket) {
        loop.perform(() -> syncLater(() -> step(new Input.Persisted(ticket))));
    }

    @Override
    public boolean isStoredAtOnce() {
        return false;
    }

    @Override
    public boolean isDurableAtOnce() {
        return !simulation.plan().syncsAlways();
    }

    private void syncLater(Runnable done) {
        long index = disk.lastIndex();
        int generation = disk.generation();
        loop.later(
                draw(Io.BACKGROUND_SYNC),
                () -> {
                    if (!isDiskHanging) {
                        disk.synced(index, generation);
                        done.run();
                    }
                });
    }

    @Override
    public void deliver(Entry entry, long requestId) {
        loop.perform(latency(Io.APPLY), () -> apply(entry, requestId));
    }

    private void apply(Entry entry, long requestId) {
        boolean effective = state.apply(entry);
        if (effective) {
            simulation.oracle().applying(entry, tree.appendedSize());
        }
        tree.apply(entry, effective);
        simulation.oracle().applied(id, entry, effective, checksum());
        if (requestId != 0 && !effective && (wasCloned || repeatedTerm != 0)) {
            // The clone has overtaken it, or a snapshot has hidden the first use of its number.
            simulation.clients().refused(tokens.get(requestId));
        } else if (requestId != 0) {
            long token = tokens.get(requestId);
            simulation.oracle().acknowledged(entry, token);
            simulation.clients().acknowledged(token);
            simulation.moves().applied(this, entry);
            if (entry.index() % FSYNC_ONE_OF == 0) {
                step(new Input.SyncWanted());
            }
        }
    }

    @Override
    public void release(long waitId) {
        loop.perform(() -> simulation.moves().answered(waitId));
    }

    @Override
    public void store(Message.SnapshotChunk chunk) {
        perform(Io.WRITE, () -> storeNow(chunk));
    }

    private void storeNow(Message.SnapshotChunk chunk) {
        if (chunk.offset() == 0) {
            incoming = new ByteArrayOutputStream();
        }
        Violation.unless(
                incoming != null && incoming.size() == chunk.offset(), "gap in a snapshot");
        incoming.writeBytes(chunk.bytes());
        incomingDigest = chunk.digest();
    }

    @Override
    public void takeSnapshot() {
        loop.perform(this::beginSnapshot);
    }

    private void beginSnapshot() {
        byte[] taken = state.encode();
        long index = state.index();
        simulation.copies().put(index, tree.flushed());
        loop.later(draw(Io.SNAPSHOT), () -> snapshotTaken(index, taken));
    }

    @Override
    public void installSnapshot(SnapshotMetadata mark) {
        loop.perform(() -> loop.later(draw(Io.SNAPSHOT), () -> install(mark)));
    }

    @Override
    public void dropUpTo(SnapshotMetadata mark) {
        loop.perform(() -> disk.dropUpTo(mark));
    }

    @Override
    public void recordTrust() {
        perform(Io.BLOCKING_SYNC, disk::recordTrust);
    }

    @Override
    public void recordRollback() {
        Violation.unless(repeatedTerm != 0, "node %d sees a rollback that did not happen", id);
        perform(Io.BLOCKING_SYNC, () -> disk.forget(true));
    }

    /** Whether it has had to take a snapshot for somebody since it started. */
    boolean hasTakenSnapshot() {
        return snapshot != null;
    }

    private void snapshotTaken(long index, byte[] taken) {
        if (random.nextInt(10) == 0) {
            step(new Input.SnapshotFailed());
            return;
        }
        snapshot = taken;
        snapshotIndex = index;
        step(new Input.SnapshotTaken(index, taken.length, digest(taken)));
    }

    private void install(SnapshotMetadata mark) {
        byte[] bytes = incoming.toByteArray();
        incoming = null;
        boolean usable = Arrays.equals(digest(bytes), incomingDigest) && random.nextInt(10) != 0;
        if (usable) {
            state = AppliedState.decode(bytes);
            Violation.unless(state.mark().equals(mark), "snapshot of %s at %s", state.mark(), mark);
            FakeStore copy = simulation.copies().get(mark.index());
            tree = new AppliedTree(copy);
            simulation.oracle().installed(id, state.index(), checksum());
            disk.saveView(state, copy);
        }
        step(new Input.SnapshotInstalled(mark, usable));
    }

    private static byte[] digest(byte[] bytes) {
        return new byte[] {(byte) Arrays.hashCode(bytes), (byte) bytes.length};
    }

    private void perform(Io io, Runnable effect) {
        writer.perform(latency(io), effect);
    }

    private long draw(Io io) {
        return latency(io).draw();
    }

    @Override
    public Mutation decide(Mutation request) {
        return tree.decide(request);
    }

    @Override
    public long newestRequestId(int nodeId) {
        return state.newestRequestId(nodeId);
    }

    @Override
    public List<Entry> entries(long fromIndex, int bytesMax, int countMax) {
        return disk.entries(fromIndex, bytesMax, countMax);
    }

    @Override
    public Optional<List<Entry>> pollEntries(long fromIndex, int bytesMax, int countMax) {
        return entryReads.poll(fromIndex, () -> entries(fromIndex, bytesMax, countMax));
    }

    @Override
    public Optional<byte[]> pollSnapshotBytes(SnapshotMetadata mark, long offset, int count) {
        return snapshotReads.poll(
                List.of(mark.index(), offset), () -> snapshotBytes(mark, offset, count));
    }

    @Override
    public byte[] snapshotBytes(SnapshotMetadata mark, long offset, int count) {
        Violation.unless(
                snapshotIndex == mark.index(),
                "snapshot of %d wanted, have %d",
                mark.index(),
                snapshotIndex);
        return Arrays.copyOfRange(snapshot, (int) offset, (int) offset + count);
    }

    @Override
    public String toString() {
        if (!isUp()) {
            return id + " down";
        }
        return String.format(
                "%d %s of term %d, leader %d, after %d, last %d of term %d, committed %d,"
                        + " delivered %d, requests %d, members %s%s%s",
                id,
                replica.termState().role(),
                replica.termState().term(),
                replica.termState().leader(),
                replica.log().mark().index(),
                replica.log().lastIndex(),
                replica.log().termAt(replica.log().lastIndex()),
                replica.log().committedIndex(),
                replica.log().deliveredIndex(),
                replica.requestCount(),
                Simulation.ids(replica.members()),
                replica.recoveryDoubt().doubt() == Doubt.NONE
                        ? ""
                        : ", doubt " + replica.recoveryDoubt().doubt(),
                isHanging() ? ", hanging" : "");
    }
}
