package org.jpmxcfs.bench.simulation;

import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
import org.jpmxcfs.transport.raft.core.Replica;
import org.jpmxcfs.transport.raft.core.ReplicaRecovery;
import org.jpmxcfs.transport.raft.core.RequestNumbers;
import org.jpmxcfs.transport.raft.core.Source;
import org.jpmxcfs.transport.raft.core.Step;
import org.jpmxcfs.transport.raft.core.Submission;
import org.jpmxcfs.transport.raft.wire.ClientRequest;
import org.jpmxcfs.transport.raft.wire.Message;
import org.jpmxcfs.transport.seeds.Violation;

/** A node around the real replica: carries out its effects on a simulated disk and network. */
final class SimulatedNode
        implements Source,
                Arbiter,
                Step.Storage<SimulatedNode.Death>,
                Step.World<SimulatedNode.Death> {
    private static final long MILLIS = 1_000_000;

    private final Simulation simulation;
    private final RandomGenerator random;
    private final int id;
    private final SimulatedDisk disk;
    private SimulatedDisk copy; // an older one, to be put back; null before the first
    private final Deque<Runnable> whilePaused = new ArrayDeque<>();
    private final Map<Long, Long> tokens = new HashMap<>(); // of clients, by number of the request
    private Replica replica; // null while down
    private Claims claims; // of the newest start
    private RequestNumbers numbers;
    private AppliedState state;
    private AppliedTree tree;
    private ByteArrayOutputStream incoming;
    private byte[] incomingDigest;
    private byte[] snapshot;
    private long snapshotIndex;
    private long dueAtNanos; // when it has to do something by itself
    private long alarmAtNanos; // next time that this is checked
    private int start; // counts starts: what was under way before does not happen
    private boolean paused;
    private boolean diesSoon;
    private boolean dies; // in this step
    private int slowSyncMillis;
    private boolean isDiskHanging;

    SimulatedNode(Simulation simulation, RandomGenerator random, int id, List<Member> founders) {
        this.simulation = simulation;
        this.random = random;
        this.id = id;
        this.disk = new SimulatedDisk(founders);
    }

    int id() {
        return id;
    }

    boolean isUp() {
        return replica != null;
    }

    boolean isPaused() {
        return paused;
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
        start++;
        alarmAtNanos = Long.MAX_VALUE;
        diesSoon = false;
        paused = false;
        isDiskHanging = false;
        whilePaused.clear();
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
                        this,
                        random,
                        simulation.now());
        claims = new Claims(simulation, this);
        simulation.oracle().started(this);
        step(new Input.Wanted(simulation.wanted()));
        flushLater();
    }

    void crash() {
        replica = null;
        state = null;
        tree = null;
        incoming = null;
        snapshot = null;
    }

    /** Gives its journal up for that of the others, as a node does that contradicts the leader. */
    void rejoin() {
        crash();
        disk.rejoin();
        start();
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

    /** Cancels a crash that is due soon, and restarts a node whose disk hangs. */
    void spare() {
        diesSoon = false;
        if (isDiskHanging) {
            crash();
        }
    }

    void pause(long nanos) {
        paused = true;
        later(nanos, this::resume);
    }

    void resume() {
        paused = false;
        while (!whilePaused.isEmpty() && isUp()) {
            whilePaused.removeFirst().run();
        }
    }

    void slowSync(int millis) {
        slowSyncMillis = millis;
    }

    void receive(int from, Message message) {
        if (isUp()) {
            step(new Input.Received(from, message));
        }
    }

    void submit(long token, Mutation mutation, long deadlineNanos) {
        if (paused) {
            whilePaused.addLast(() -> submit(token, mutation, deadlineNanos));
        } else if (isUp() && !claims.isQuorate()) {
            simulation.clients().refused(token);
        } else if (isUp()) {
            long number = numbers.next();
            tokens.put(number, token);
            ClientRequest request = new ClientRequest(number, token, Author.UNKNOWN, mutation);
            step(new Input.Submitted(List.of(new Submission(request, deadlineNanos))));
        }
    }

    void step(Input input) {
        step(input, simulation.now());
    }

    private void step(Input input, long arrivedNanos) {
        if (!isUp()) {
            return;
        }
        if (paused) {
            whilePaused.addLast(() -> step(input, arrivedNanos));
            return;
        }
        try {
            Step taken = replica.step(input, simulation.now());
            claims.stepped(input, arrivedNanos);
            carryOut(taken);
        } catch (ContradictionException outvoted) {
            rejoin();
        }
        if (isUp() && replica.log().hasUndelivered()) {
            later(1, () -> step(new Input.Tick()));
        }
        if (isUp()) {
            restUntilDue();
        }
    }

    /** Sleeps until something happens or comes due, as the loop of a real node does. */
    private void restUntilDue() {
        long nanos = replica.restNanos(simulation.now());
        dueAtNanos = nanos == Long.MAX_VALUE ? nanos : simulation.now() + Math.max(1, nanos);
        setAlarm();
    }

    private void setAlarm() {
        if (dueAtNanos < alarmAtNanos) {
            long at = dueAtNanos;
            alarmAtNanos = at;
            later(at - simulation.now(), () -> ring(at));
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
        later(
                (1 + random.nextInt(600)) * MILLIS,
                () -> {
                    if (!paused && !isDiskHanging) {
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

    /** The process dies in the middle of a step; what would follow in it does not happen. */
    static final class Death extends Exception {
        private static final long serialVersionUID = 1L;
    }

    private void carryOut(Step taken) {
        dies = diesSoon;
        try {
            taken.carryOut(this, this);
        } catch (Death death) {
            simulation.die(this);
        }
    }

    @Override
    public void saveBallot(Ballot ballot) {
        disk.saveBallot(ballot);
    }

    @Override
    public void restartAt(SnapshotMetadata mark) {
        disk.restartAt(mark);
    }

    @Override
    public void truncateFrom(long index) {
        disk.truncateFrom(index);
    }

    @Override
    public void append(Entry entry) throws Death {
        disk.append(entry);
        simulation.oracle().persisted(entry, replica.log().termAt(entry.index() - 1));
        if (isDurableAtOnce()) {
            syncLater(() -> {});
        }
        if (dies && random.nextBoolean()) {
            throw new Death();
        }
    }

    @Override
    public void stored() throws Death {
        if (dies) {
            throw new Death();
        }
        simulation.oracle().stepped(this);
    }

    @Override
    public void send(int to, Message message) {
        simulation.network().send(id, to, message);
    }

    @Override
    public void refuse(long requestId, Refusal refusal) {
        simulation.clients().refused(tokens.get(requestId));
    }

    @Override
    public void persist(long ticket) {
        syncLater(() -> step(new Input.Persisted(ticket)));
    }

    @Override
    public boolean isDurableAtOnce() {
        return !simulation.plan().syncsAlways();
    }

    private void syncLater(Runnable done) {
        long index = disk.lastIndex();
        int generation = disk.generation();
        long delay = (random.nextInt(8) + slowSyncMillis) * MILLIS / 2;
        later(
                delay,
                () -> {
                    if (!isDiskHanging) {
                        disk.synced(index, generation);
                        done.run();
                    }
                });
    }

    @Override
    public void deliver(Entry entry, long requestId) {
        boolean effective = state.apply(entry);
        tree.apply(entry, effective);
        simulation.oracle().applied(id, entry, effective, checksum());
        if (requestId != 0) {
            long token = tokens.get(requestId);
            simulation.oracle().acknowledged(entry, token);
            simulation.clients().acknowledged(token);
        }
    }

    @Override
    public void store(Message.SnapshotChunk chunk) {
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
        byte[] taken = state.encode();
        long index = state.index();
        simulation.copies().put(index, tree.flushed());
        later((5 + random.nextInt(50)) * MILLIS, () -> snapshotTaken(index, taken));
    }

    @Override
    public void installSnapshot(SnapshotMetadata mark) {
        later((5 + random.nextInt(50)) * MILLIS, () -> install(mark));
    }

    @Override
    public void dropUpTo(SnapshotMetadata mark) {
        disk.dropUpTo(mark);
    }

    @Override
    public void recordTrust() {
        disk.recordTrust();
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

    /** Something that only happens to this start of the node. */
    private void later(long nanos, Runnable action) {
        int then = start;
        simulation.after(
                nanos,
                () -> {
                    if (isUp() && start == then) {
                        action.run();
                    }
                });
    }

    @Override
    public Mutation decide(Mutation request) {
        return request;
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
                paused ? ", paused" : "");
    }
}
