package org.jpmxcfs.transport.raft.node;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jpmxcfs.log.Journal;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.transport.RareWarnings;
import org.jpmxcfs.transport.raft.core.ContradictionException;
import org.jpmxcfs.transport.raft.core.Identity;
import org.jpmxcfs.transport.raft.core.Input;
import org.jpmxcfs.transport.raft.core.QuorumLease;
import org.jpmxcfs.transport.raft.core.RaftSettings;
import org.jpmxcfs.transport.raft.core.Replica;
import org.jpmxcfs.transport.raft.core.ReplicaRecovery;
import org.jpmxcfs.transport.raft.core.RequestNumbers;
import org.jpmxcfs.transport.raft.core.Role;
import org.jpmxcfs.transport.raft.core.Step;
import org.jpmxcfs.transport.raft.wire.Message;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives the Raft replica of a node: it passes inputs to the replica one at a time, and carries out
 * the effects of each step. Only the loop thread may call it, except for the methods in the section
 * "any thread".
 *
 * <p>A {@link StepWriter} carries out the writes, so the replica answers its peers while the disk
 * is slow. If something cannot be stored, the replica is discarded at once, as if the process had
 * died. The node then takes no part in the cluster, and only serves reads. If the cause can
 * disappear, as a full disk can, a new replica is created from the stored state, as at a start.
 *
 * <p>There is at most one replica at a time. The result of a write, a sync or a snapshot reaches
 * only the replica that asked for it, and is dropped if that replica has ended. When a replica
 * ends, the node gives up its quorum and every waiting caller gets an answer.
 */
final class ReplicaLoop {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaLoop.class);
    private static final Input TICK = new Input.Tick();
    private static final long RETRY_MILLIS = 1000;
    private static final long INSTALL_RETRY_MILLIS = 5_000; // the whole state is sent again
    private static final long STATUS_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long TIMEOUT_REPORT_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long MICROS_PER_MILLI = 1000;

    private final ClusterConfig config;
    private final Journal journal;
    private final ReplicatedState state;
    private final MarkFile marks;
    private final RollbackDetector rollback;
    private final ScheduledExecutorService loop;
    private final NodeEnvironment environment;
    private final QuorumWatch quorum;
    private final LastDayCounter elections;
    private final PendingCalls calls = new PendingCalls();
    private final Map<Long, CompletableFuture<Void>> receipts = new HashMap<>(); // by wait id
    private final SyncWaits syncWaits = new SyncWaits();

    /**
     * The replies of peers in the present batch of inputs, which are processed in a single step.
     */
    private final List<Input.Received> replies = new ArrayList<>();

    private final Effects effects = new Effects();
    private final Alarm alarm; // rings when the replica or the status is due
    private final RareWarnings warnings = new RareWarnings(LOG, System::nanoTime);
    // Completes when a request of this process is applied.
    private final CompletableFuture<Void> firstApplied = new CompletableFuture<>();

    // Other threads read these.
    private volatile ReplicaStorage storage; // a restart replaces it
    private volatile Refusal refusal; // why there is no replica; null while there is one
    private volatile boolean acceptsChanges; // as of the last step

    /** How long the oldest unfinished write had waited for the disk at the last step. */
    private volatile long storingNanos;

    private volatile ClusterStatus status;
    private volatile long appliedIndex; // newest entry that readers see

    /** The last entry that the journal may delete. Any thread may set it. */
    private volatile long droppableIndex;

    /** When this node's newest change timed out despite quorum; empty if it did not. */
    private volatile OptionalLong timedOutNanos = OptionalLong.empty();

    private Links links;
    private ClusterListener listener;
    private Replica replica; // null while this node takes no part

    /**
     * The same as {@link #replica}, but kept after a failure, so that entries can still be released
     * to free a full disk. It is null while the loop is stopped.
     */
    private Replica newestReplica;

    /** The writer of the newest replica, kept after a stop; null before the first replica. */
    private StepWriter writer;

    private RequestNumbers numbers;

    /** The members that the configuration asks for, which may differ from the replica's members. */
    private List<Member> wanted = List.of();

    /** The members that were last passed to {@code links.connect}; null before the first call. */
    private List<Member> linked;

    /** Whether a call of {@link #finishBatch} is already in the loop's queue. */
    private boolean isFinishScheduled;

    private long publishedAtNanos;

    /** The newest term in which this process has known a leader; 0 before the first. */
    private long ledTerm;

    /** Completes when this node no longer leads; null unless a transfer of leadership is wanted. */
    private CompletableFuture<Void> leadershipTransferred;

    private boolean stopped;
    private long lastWaitId;

    ReplicaLoop(
            ClusterConfig config,
            Journal journal,
            ReplicatedState state,
            MarkFile marks,
            RollbackDetector rollback,
            ScheduledExecutorService loop,
            NodeEnvironment environment,
            QuorumWatch quorum) {
        this.config = config;
        this.journal = journal;
        this.state = state;
        this.marks = marks;
        this.rollback = rollback;
        this.loop = loop;
        this.environment = environment;
        this.quorum = quorum;
        this.elections = new LastDayCounter(environment.nanoClock());
        this.storage = newStorage();
        this.status = ClusterStatus.before(config.self());
        this.alarm = new Alarm(loop, () -> guard(this::tick));
        this.publishedAtNanos = nanos() - STATUS_NANOS;
    }

    private ReplicaStorage newStorage() {
        return new ReplicaStorage(
                config,
                journal,
                state,
                marks,
                rollback,
                loop,
                () -> step(TICK),
                this::releaseEntries,
                () -> droppableIndex);
    }

    // --- any thread -----------------------------------------------------------------------------

    /**
     * Creates a replica from what is stored, and hands it to the loop. No replica may exist yet.
     * While the disk cannot be written, the node takes no part, as after a failed write.
     */
    void start(Links links, ClusterListener listener) throws IOException {
        this.links = links;
        this.listener = listener;
        Replica first;
        try {
            first = createReplica();
        } catch (IOException e) {
            if (!isTemporary(e)) {
                throw e;
            }
            execute(() -> startPaused(null, e));
            return;
        }
        status = ClusterStatus.of(config.self(), first, appliedIndex);
        try {
            journal.requireWritable();
        } catch (JournalException e) {
            execute(() -> startPaused(first, e));
            return;
        }
        execute(() -> {
            stopped = false;
            adopt(first);
        });
    }

    /** The replica, if there is one, gets no input. It only releases entries on a full disk. */
    private void startPaused(Replica unused, IOException cause) {
        stopped = false;
        newestReplica = unused;
        appliedIndex = state.appliedIndex();
        endReplica(cause);
    }

    /** Starts again, after {@link #stop} and {@link #closeStorage}. */
    void restart() throws IOException {
        storage = newStorage();
        droppableIndex = 0; // the state may have been replaced
        start(links, listener);
    }

    /** Waits for the worker threads, after {@link #stop}. */
    void closeStorage() {
        storage.close();
    }

    /** Runs a task on the loop thread. Returns false when that has ended. */
    boolean execute(Runnable task) {
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException ended) {
            return false;
        }
    }

    /** Passes a call to the loop, and waits for its answer; see {@link PendingCalls#await}. */
    Outcome submit(PendingCalls.Call call, Supplier<Optional<Refusal>> reasonToGiveUp) {
        if (calls.add(call) && !execute(() -> guard(this::takeCalls))) {
            calls.refuseNew(Refusal.IO_ERROR); // also those that rely on this task
        }
        return calls.await(call, reasonToGiveUp);
    }

    /** Which of these requests of the last process were carried out, once that is certain. */
    CompletableFuture<Set<Long>> carriedOut(Set<Long> requests) {
        // Check on the loop without delay: each new request displaces the record of an old one.
        return CompletableFuture.completedFuture(requests)
                .thenComposeAsync(ids -> firstApplied.thenApply(_ -> done(ids)), this::execute);
    }

    private Set<Long> done(Set<Long> requests) {
        return requests.stream()
                .filter(id -> state.isDone(config.self(), id))
                .collect(Collectors.toSet());
    }

    void allowDropUpTo(long index) {
        droppableIndex = index;
        withholdUpTo(index);
    }

    void withholdUpTo(long index) {
        execute(() -> step(new Input.DropAllowed(index)));
    }

    /** Why there is no replica; null while there is one. */
    Refusal refusal() {
        return refusal;
    }

    boolean acceptsChanges() {
        return acceptsChanges;
    }

    /** See {@link Replica#storingNanos}. */
    long storingNanos() {
        return storingNanos;
    }

    /** The status that the loop has published last. */
    ClusterStatus status() {
        return status;
    }

    /** Whether the newest change of this node has timed out lately, although it had quorum. */
    boolean hasTimedOut() {
        OptionalLong at = timedOutNanos;
        return at.isPresent() && nanos() - at.getAsLong() < TIMEOUT_REPORT_NANOS;
    }

    Optional<String> damage() {
        return storage.damage();
    }

    int electionsLastDay() {
        return elections.count();
    }

    /** See {@link Links#hasMemberWithoutSyncReports}. */
    boolean hasMemberWithoutSyncReports() {
        return links.hasMemberWithoutSyncReports();
    }

    long appliedIndex() {
        return appliedIndex;
    }

    // --- inputs ---------------------------------------------------------------------------------

    void step(Input input) {
        if (replica == null) {
            return;
        }
        try {
            Step step = replica.step(input, nanos());
            if (step.hasWrites()) {
                writer.add(step);
            }
            step.proceed(storage, effects);
        } catch (IOException e) {
            endReplica(e);
        } catch (RuntimeException | Error e) {
            breakDown(e);
        }
        publishQuorum();
        answerSyncWaits();
        scheduleFinishBatch();
    }

    private void answerSyncWaits() {
        if (acceptsChanges) {
            syncWaits.confirm(replica.majoritySyncedIndex());
        } else {
            syncWaits.abandon();
        }
    }

    private void written(List<Step> steps) {
        steps.forEach(step -> step.written(effects));
        step(new Input.Stored(steps.size()));
    }

    private void writeFailed(Throwable cause) {
        if (cause instanceof IOException failure) {
            endReplica(failure);
        } else {
            breakDown(cause);
        }
    }

    void receive(Input.Received received) {
        if (Input.Replied.takes(received.message())) {
            replies.add(received);
            scheduleFinishBatch();
        } else {
            step(received);
        }
    }

    private void tick() {
        step(
                leadershipTransferred != null && leadsOthers()
                        ? new Input.TransferLeadership()
                        : TICK);
    }

    private void takeCalls() {
        if (replica != null && replica.acceptsChanges()) {
            step(new Input.Submitted(calls.take(numbers)));
        } else {
            calls.refuseNew(refusal == null ? Refusal.NO_QUORUM : refusal);
        }
    }

    /** Completes {@code done} as {@link Input.AwaitApplied} says, or when the replica ends. */
    void awaitApplied(int node, CompletableFuture<Void> done) {
        if (replica == null) {
            done.complete(null);
            return;
        }
        receipts.put(++lastWaitId, done);
        step(new Input.AwaitApplied(lastWaitId, node));
    }

    /** Completes {@code result} once a majority has synced the applied entries, or quorum ends. */
    void awaitSynced(CompletableFuture<Outcome> result) {
        if (replica == null) {
            result.complete(Outcome.refused(refusal == null ? Refusal.NO_QUORUM : refusal));
            return;
        }
        syncWaits.add(replica.log().deliveredIndex(), result);
        step(new Input.SyncWanted());
    }

    /** Releases the droppable entries ahead of the inputs that wait, and returns the new mark. */
    private Optional<SnapshotMetadata> releaseEntries() {
        long index = droppableIndex;
        return Optional.ofNullable(newestReplica)
                .map(newest -> newest.dropUpTo(index, nanos()))
                // A later mark may be a snapshot's, at which the journal has not restarted yet.
                .filter(mark -> mark.index() <= index);
    }

    void want(List<Member> members) {
        wanted = members;
        if (replica != null && !wanted.isEmpty()) {
            step(new Input.Wanted(wanted));
        }
        if (replica != null) {
            linkMembers();
        }
    }

    /**
     * Keeps links to all members, current and wanted: the configuration has the newest addresses. A
     * node that knows no members keeps its links, because any member may send it the members.
     */
    private void linkMembers() {
        Map<Integer, Member> all = new LinkedHashMap<>();
        replica.members().forEach(member -> all.put(member.id(), member));
        wanted.forEach(member -> all.put(member.id(), member));
        // A removed member is refused only after the commit, so that it can rely on the refusal.
        replica.committedMembers().forEach(member -> all.putIfAbsent(member.id(), member));
        List<Member> others = all.values().stream().filter(m -> m.id() != config.self()).toList();
        // A needless call would end the link to a leader that this node does not know as a member.
        if (!all.isEmpty() && !others.equals(linked)) {
            linked = others;
            links.connect(others);
        }
    }

    /** Hands leadership over; {@code done} completes when this node does not lead. */
    void beginTransfer(CompletableFuture<Void> done) {
        leadershipTransferred = done;
        tick();
        completeTransfer();
    }

    /** Stops handing leadership over: this node may lead again. */
    void cancelTransfer() {
        leadershipTransferred = null;
    }

    private void completeTransfer() {
        if (leadershipTransferred != null && !leadsOthers()) {
            leadershipTransferred.complete(null);
            leadershipTransferred = null;
        }
    }

    private boolean leadsOthers() {
        return replica != null
                && replica.termState().role() == Role.LEADER
                && replica.members().stream()
                        .anyMatch(member -> member.voter() && member.id() != config.self());
    }

    /**
     * Ends this node's membership: no further effects follow, and all callers are answered. Worker
     * threads may still finish their work.
     *
     * @return completes when the last write has ended
     */
    CompletableFuture<Void> stop() {
        stopped = true;
        alarm.clear();
        if (replica != null) {
            saveCommitted();
        }
        discardReplica(refusal == null ? Refusal.IO_ERROR : refusal);
        newestReplica = null;
        status = status.withTrouble("this node is stopping", appliedIndex);
        answerAll();
        completeTransfer();
        return writer == null ? CompletableFuture.completedFuture(null) : writer.end();
    }

    // --- effects --------------------------------------------------------------------------------

    private final class Effects implements Step.World {
        @Override
        public void persist(long ticket) {
            Replica asking = replica;
            storage.sync(failure ->
                    runFor(
                            asking,
                            () -> {
                                if (failure == null) {
                                    step(new Input.Persisted(ticket));
                                } else {
                                    endReplica(failure);
                                }
                            }));
        }

        @Override
        public void send(int to, Message message) {
            links.send(to, message);
        }

        @Override
        public void deliver(Entry entry, long requestId) {
            Outcome outcome = state.apply(entry);
            appliedIndex = entry.index();
            if (requestId != 0) {
                firstApplied.complete(null);
                answer(requestId, outcome);
            }
        }

        @Override
        public void refuse(long requestId, Refusal why) {
            answer(requestId, Outcome.refused(why));
        }

        private void answer(long requestId, Outcome outcome) {
            boolean hasTimedOut =
                    outcome.refusal() == Refusal.TIMED_OUT && replica.acceptsChanges();
            timedOutNanos = hasTimedOut ? OptionalLong.of(nanos()) : OptionalLong.empty();
            calls.answer(requestId, outcome);
        }

        @Override
        public void release(long waitId) {
            receipts.remove(waitId).complete(null);
        }

        @Override
        public void takeSnapshot() {
            Replica asking = replica;
            storage.takeSnapshot(taken -> guard(() -> snapshotTaken(asking, taken)));
        }

        @Override
        public void installSnapshot(SnapshotMetadata mark) {
            Replica asking = replica;
            storage.install(mark, usable -> runFor(asking, () -> installed(mark, usable)));
        }
    }

    /**
     * Runs a task with the result of other work, unless the replica that asked for it has ended.
     */
    private void runFor(Replica asking, Runnable task) {
        if (replica == asking) {
            guard(task);
        }
    }

    private void snapshotTaken(Replica asking, SnapshotFiles.Taken taken) {
        if (replica != asking) {
            SnapshotFiles.discard(taken);
        } else if (taken == null) {
            stepLater(new Input.SnapshotFailed(), RETRY_MILLIS);
        } else {
            storage.offer(taken);
            step(new Input.SnapshotTaken(taken.index(), taken.totalBytes(), taken.digest()));
        }
    }

    private void installed(SnapshotMetadata mark, boolean usable) {
        if (usable) {
            appliedIndex = mark.index();
            LOG.info(
                    "this node was far behind: it continues from a snapshot of the leader's tree as of entry {}",
                    mark.index());
            step(new Input.SnapshotInstalled(mark, true));
        } else {
            stepLater(new Input.SnapshotInstalled(mark, false), INSTALL_RETRY_MILLIS);
        }
    }

    /** Reports a failure with a delay, so that a repeated failure costs little. */
    private void stepLater(Input input, long millis) {
        Replica asking = replica;
        var _ =
                loop.schedule(
                        () -> runFor(asking, () -> step(input)), millis, TimeUnit.MILLISECONDS);
    }

    // --- after each batch of inputs -------------------------------------------------------------

    /**
     * Schedules {@link #finishBatch} after all inputs that are waiting now, so that their messages
     * are sent together.
     */
    private void scheduleFinishBatch() {
        if (!isFinishScheduled) {
            isFinishScheduled = true;
            execute(() -> guard(this::finishBatch));
        }
    }

    /** Takes the replies of a batch, sends its messages, sets the next tick and the status. */
    private void finishBatch() {
        if (!replies.isEmpty()) {
            Input replied = new Input.Replied(List.copyOf(replies));
            replies.clear();
            step(replied);
        }
        isFinishScheduled = false;
        completeTransfer();
        if (replica == null) {
            return;
        }
        if (replica.log().hasUndelivered()) {
            step(TICK);
        }
        links.flush();
        if (replica != null) {
            long now = nanos();
            long restNanos = replica.restNanos(now);
            alarm.set(Math.min(restNanos, publishStatus(now)), now);
        }
    }

    /**
     * Publishes changed indexes every {@link #STATUS_NANOS}, all other changes at once. Returns the
     * time until there is more to publish.
     */
    private long publishStatus(long nowNanos) {
        boolean isChanged = !status.hasStateOf(replica);
        if (!isChanged && status.hasIndexesOf(replica, appliedIndex)) {
            return Long.MAX_VALUE;
        }
        long restNanos = publishedAtNanos + STATUS_NANOS - nowNanos;
        if (!isChanged && restNanos > 0) {
            return restNanos;
        }
        saveCommitted();
        status = ClusterStatus.of(config.self(), replica, appliedIndex);
        if (isChanged) {
            countElection();
            linkMembers();
            notifyListener();
        }
        return Long.MAX_VALUE;
    }

    /**
     * Counts a leader in a new term as an election. The first leader that a process finds is not
     * counted, since it may have been elected before the process started.
     */
    private void countElection() {
        if (status.leader() != 0 && status.term() != ledTerm) {
            if (ledTerm != 0) {
                elections.add();
            }
            ledTerm = status.term();
        }
    }

    private void saveCommitted() {
        publishedAtNanos = nanos();
        if (replica.log().committedIndex() > journal.committedIndex()) {
            writer.saveCommitted(replica.log().committedIndex());
        }
        storage.saveOutlineIfDue(replica);
    }

    private void publishQuorum() {
        acceptsChanges = replica != null && replica.acceptsChanges();
        storingNanos = replica == null ? 0 : replica.storingNanos();
        if (replica == null) {
            quorum.follow(QuorumLease.NONE, QuorumLease.UNLIMITED, nanos());
        } else {
            quorum.follow(replica.lease(), replica.readLease(), nanos());
        }
    }

    private void notifyListener() {
        try {
            listener.changed(status);
        } catch (RuntimeException e) {
            LOG.error("internal error while handling the new cluster status {}", status, e);
        }
    }

    // --- the end of a replica, and the next one -------------------------------------------------

    private void endReplica(IOException cause) {
        dropReplica(isFull(cause) ? Refusal.NO_SPACE : Refusal.IO_ERROR, cause.getMessage());
        if (!isTemporary(cause)) {
            logHalted(cause);
            return;
        }
        warnings.warn(this, "read-only until it can be stored again: " + cause.getMessage());
        resumeLater();
    }

    private static boolean isFull(IOException cause) {
        return cause instanceof JournalException failure
                && failure.reason() == JournalException.Reason.FULL;
    }

    /** Whether the cause can disappear, as a full disk can. */
    private static boolean isTemporary(IOException cause) {
        return !(cause instanceof JournalException failure) || failure.isTemporary();
    }

    /** Stops the replica if the task throws; otherwise it would stall silently. */
    private void guard(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            breakDown(e);
        }
    }

    /** An invariant is broken, or an entry cannot be applied. */
    private void breakDown(Throwable cause) {
        dropReplica(Refusal.IO_ERROR, String.valueOf(cause.getMessage()));
        if (cause instanceof ContradictionException contradiction) {
            listener.contradicted(contradiction.fromIndex());
            return;
        }
        LOG.error(
                "this node can no longer apply the cluster's changes: it is now read-only and has stopped replicating. Keep its data directory and report this; then remove the node from the cluster and let it join again",
                cause);
    }

    private void dropReplica(Refusal why, String trouble) {
        discardReplica(why);
        status = status.withTrouble(trouble, appliedIndex);
        answerAll();
        notifyListener();
    }

    /** Gives up the quorum, and then tells the members, so that no move waits for this node. */
    private void discardReplica(Refusal why) {
        Replica ended = replica;
        replica = null;
        refusal = why;
        publishQuorum();
        if (ended != null && linked != null) {
            linked.forEach(member -> links.send(member.id(), ended.lastMessage()));
        }
    }

    /** Answers all callers. Submitted requests time out, because others may still order them. */
    private void answerAll() {
        calls.refuseTaken(Refusal.TIMED_OUT);
        calls.refuseNew(refusal);
        receipts.values().forEach(done -> done.complete(null));
        receipts.clear();
        syncWaits.abandon();
    }

    private Replica createReplica() throws IOException {
        long micros = environment.clockMillis().getAsLong() * MICROS_PER_MILLI;
        ReplicaRecovery recovery = storage.recover();
        Identity identity =
                new Identity(
                        config.self(),
                        environment.random().nextLong() | 1,
                        new RequestRanges(marks, rollback.besideMemory(".requests")).take(micros));
        numbers = new RequestNumbers(identity, state);
        appliedIndex = state.appliedIndex();
        return new Replica(
                identity,
                RaftSettings.defaults(),
                recovery,
                storage,
                new PipelinedArbiter(
                        state,
                        () -> appliedIndex,
                        () -> replica.log().lastIndex(),
                        index -> replica.log().termAt(index)),
                environment.random(),
                nanos());
    }

    private void adopt(Replica newReplica) {
        replica = newReplica;
        newestReplica = newReplica;
        writer =
                new StepWriter(
                        storage,
                        this::execute,
                        steps -> runFor(newReplica, () -> written(steps)),
                        cause -> runFor(newReplica, () -> writeFailed(cause)));
        refusal = null;
        want(wanted);
        step(new Input.DropAllowed(droppableIndex));
        scheduleFinishBatch();
    }

    private void resumeLater() {
        ReplicaStorage failed = storage;
        var _ = loop.schedule(() -> resume(failed), RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void resume(ReplicaStorage failed) {
        if (stopped || storage != failed) { // a restart makes its own replica
            return;
        }
        if (storage.isInstalling() || (writer != null && !writer.end().isDone())) {
            resumeLater();
            return;
        }
        try {
            storage.checkSpace();
            adopt(createReplica());
            LOG.info("the journal is writable again; rejoining the cluster");
        } catch (IOException | RuntimeException e) {
            if (e instanceof IOException failure && isTemporary(failure)) {
                resumeLater();
            } else {
                refusal = Refusal.IO_ERROR;
                logHalted(e);
            }
        }
    }

    private static void logHalted(Exception cause) {
        LOG.error(
                "this node is now read-only and has stopped replicating: {}; fix the cause, then restart jpmxcfs",
                cause.getMessage(),
                cause);
    }

    private long nanos() {
        return environment.nanoClock().getAsLong();
    }
}
