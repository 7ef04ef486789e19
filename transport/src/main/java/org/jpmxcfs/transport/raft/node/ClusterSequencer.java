package org.jpmxcfs.transport.raft.node;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jpmxcfs.log.Journal;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.transport.OwnDiskSync;
import org.jpmxcfs.transport.Sequencer;
import org.jpmxcfs.transport.WaitLimit;
import org.jpmxcfs.transport.raft.core.Input;
import org.jpmxcfs.transport.raft.core.RaftSettings;
import org.jpmxcfs.transport.raft.wire.Message;

/**
 * Orders the mutations of one node through the cluster. Outcomes:
 *
 * <ul>
 *   <li>An acknowledged mutation is in the journals of a majority, and this node has applied it.
 *       With {@code ALWAYS} these journals are synced up to it.
 *   <li>{@code NO_QUORUM}: this node has had no contact with a leader for 10 s, not counting the
 *       time in which it hung or waited for its disk, and nothing was done. Until then a mutation
 *       waits.
 *   <li>{@code TIMED_OUT}: the outcome is unknown; the mutation may still be applied.
 *   <li>{@code BUSY}: too many mutations wait, and nothing was done.
 *   <li>{@code NO_SPACE}, {@code IO_ERROR}: this node cannot store its journal, and takes no part.
 *       After the first it recovers by itself.
 * </ul>
 *
 * <p>Safe to use from any thread, but for the methods of {@link LinkListener}. The replica belongs
 * to the {@link ReplicaLoop}.
 */
public final class ClusterSequencer implements Sequencer, LinkListener {
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Longest wait of a caller once the node stops. A mount waits 5 s for its last answers. */
    private static final long STOPPING_NANOS = TimeUnit.SECONDS.toNanos(4);

    private static final long TRANSFER_SECONDS_MAX = 2;
    private static final String STALLED =
            "the thread that replicates the cluster's changes is not making progress: the machine is short of processor time (see 'uptime'), or the disk of the data directory hangs (see 'dmesg')";
    private static final String DISK_HANGS =
            "the disk of the data directory has not finished a write, so this node is behind the cluster: see 'dmesg'";
    private static final String TIMED_OUT =
            "the last change on this node has timed out, although the node has quorum: look for a slow member in 'jpmxcfs cluster status', and switch off any clone of this machine";

    private final ClusterConfig config;
    private final Journal journal;
    private final NodeEnvironment environment;
    private final QuorumWatch quorum;
    private final ReplicaLoop loop;
    private final OwnDiskSync ownDisk;
    private final Semaphore callers = new Semaphore(RaftSettings.REQUEST_COUNT_MAX);

    private volatile Runnable quorumListener = () -> {};
    private volatile ChangeWatch watch = ChangeWatch.NONE;
    private volatile ToIntFunction<Mutation> targets = mutation -> 0;
    private volatile String suspension = ""; // why no mutation is taken from this node
    private volatile boolean isStopping;
    private volatile boolean closed;

    /**
     * Ready to {@link #start}. Journal, state and thread stay those of the caller, to be closed
     * after this.
     *
     * @param journal settled by {@link MarkFile#settle}
     * @param state has applied nothing that is not known to be committed
     * @param rollback opened with {@code journal}
     * @param thread runs the loop, and also calls the methods of {@link LinkListener}. Unless it is
     *     a {@link BlockingLoop}, each write passes to another thread and back
     */
    public ClusterSequencer(
            ClusterConfig config,
            Journal journal,
            ReplicatedState state,
            MarkFile marks,
            RollbackDetector rollback,
            ScheduledExecutorService thread,
            NodeEnvironment environment) {
        this.config = config;
        this.journal = journal;
        this.environment = environment;
        this.ownDisk = new OwnDiskSync(journal, this::syncOwnDisk);
        this.quorum = new QuorumWatch(environment.nanoClock(), () -> quorumListener.run());
        this.loop =
                new ReplicaLoop(
                        config, journal, state, marks, rollback, thread, environment, quorum);
    }

    // --- start and stop -------------------------------------------------------------------------

    /**
     * Begins to take part.
     *
     * @param links their messages come to {@link #received}
     * @throws IOException when what is stored does not fit together, in one line with a remedy
     */
    public void start(Links links, ClusterListener listener) throws IOException {
        loop.start(links, listener);
    }

    /**
     * Ends the replica, so that what is stored can be changed until {@link #restart}. Waits for a
     * write that is under way, unless the thread is interrupted.
     */
    public void halt() {
        await(done -> loop.stop().thenAccept(done::complete), Long.MAX_VALUE);
        loop.closeStorage();
    }

    /** Begins again with what is stored now, as {@link #start} does. */
    public void restart() throws IOException {
        loop.restart();
    }

    @Override
    public void prepareStop() {
        isStopping = true;
        quorum.prepareStop();
    }

    /** Takes no more mutations, answers all callers, and stops as {@link #halt} does. */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            halt();
            quorum.close();
        }
    }

    /** Runs a task on the loop thread, and returns whether it completes its future in time. */
    private boolean await(Consumer<CompletableFuture<Void>> task, long seconds) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        return loop.execute(() -> task.accept(done)) && isDoneWithin(done, seconds);
    }

    private static boolean isDoneWithin(CompletableFuture<?> done, long seconds) {
        try {
            done.get(seconds, TimeUnit.SECONDS);
            return true;
        } catch (TimeoutException | ExecutionException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    // --- changes --------------------------------------------------------------------------------

    @Override
    public Outcome submit(Mutation mutation, Author by) {
        Optional<Refusal> refusal = refusal();
        if (refusal.isPresent()) {
            return Outcome.refused(refusal.get());
        }
        int target = targets.applyAsInt(mutation);
        Outcome outcome =
                submit(
                        new PendingCalls.Call(
                                mutation,
                                by,
                                environment.clockMillis().getAsLong(),
                                environment.nanoClock().getAsLong() + config.submitNanos(),
                                watch.submits(mutation)));
        if (target != 0 && outcome.isDone()) {
            awaitApplied(mutation, target);
        }
        return outcome;
    }

    /** Why this node refuses a call at once; normally empty. */
    private Optional<Refusal> refusal() {
        if (closed) {
            return Optional.of(Refusal.IO_ERROR);
        }
        Refusal why = loop.refusal();
        if (why != null && suspension.isEmpty()) {
            return Optional.of(why);
        }
        return acceptsChanges() ? Optional.empty() : Optional.of(Refusal.NO_QUORUM);
    }

    /**
     * Sets which other member must have applied a mutation, or be without quorum, before the caller
     * is answered. That adds 11 s at most, and nothing once the leader has lost that member.
     *
     * @param newTargets gives the node id, or 0 for none; runs in the caller's thread, before the
     *     mutation and each second of the wait, which it can end
     */
    public void setTargets(ToIntFunction<Mutation> newTargets) {
        targets = newTargets;
    }

    /** The replica limits the wait, too, but its thread may hang. */
    private void awaitApplied(Mutation mutation, int target) {
        CompletableFuture<Void> applied = new CompletableFuture<>();
        long startNanos = environment.nanoClock().getAsLong();
        boolean isWaiting = loop.execute(() -> loop.awaitApplied(target, applied));
        while (isWaiting && !isDoneWithin(applied, 1)) {
            long waitedNanos = environment.nanoClock().getAsLong() - startNanos;
            isWaiting =
                    targets.applyAsInt(mutation) == target
                            && waitedNanos < RaftSettings.RECEIPT_NANOS_MAX
                            && !isStopping
                            && !Thread.currentThread().isInterrupted();
        }
    }

    Outcome submit(PendingCalls.Call call) {
        if (!callers.tryAcquire()) {
            return Outcome.refused(Refusal.BUSY);
        }
        try {
            return loop.submit(call, () -> reasonToGiveUp(call));
        } finally {
            callers.release();
        }
    }

    private Optional<Refusal> reasonToGiveUp(PendingCalls.Call call) {
        long overdueNanos = environment.nanoClock().getAsLong() - call.deadlineNanos();
        long waitedNanos = overdueNanos + config.submitNanos();
        return overdueNanos >= GRACE_NANOS || (isStopping && waitedNanos >= STOPPING_NANOS)
                ? Optional.of(quorum.isStalled() ? Refusal.NO_QUORUM : Refusal.TIMED_OUT)
                : Optional.empty();
    }

    /**
     * Waits until a majority of the voters has synced the applied entries, so that any majority
     * that continues after a power failure has them. It is refused as a mutation is, and times out
     * when the quorum ends, or at the limit.
     *
     * <p>Beside a member that cannot report its syncs, only this node's own disk is certain.
     */
    @Override
    public Outcome sync(WaitLimit limit) {
        Optional<Refusal> refusal = refusal();
        if (refusal.isPresent()) {
            return Outcome.refused(refusal.get());
        }
        long index = loop.appliedIndex();
        CompletableFuture<Outcome> result = new CompletableFuture<>();
        if (!loop.execute(() -> loop.awaitSynced(result))) {
            return Outcome.refused(Refusal.TIMED_OUT);
        }
        Outcome outcome = limit.await(result);
        return outcome.isDone() && loop.hasMemberWithoutSyncReports()
                ? ownDisk.await(index, limit)
                : outcome;
    }

    private Outcome syncOwnDisk(long index) {
        try {
            journal.sync(index);
            return Outcome.done();
        } catch (JournalException e) {
            return Outcome.refused(Refusal.IO_ERROR);
        }
    }

    @Override
    public CompletableFuture<Set<Long>> carriedOut(Set<Long> requests) {
        return loop.carriedOut(requests);
    }

    /**
     * Takes no mutations from this node, though it takes part in the cluster.
     *
     * @param why what {@link #trouble} says; empty to take them again
     */
    public void suspend(String why) {
        suspension = why;
        quorumListener.run();
    }

    @Override
    public boolean isQuorate() {
        return quorum.isQuorate() && suspension.isEmpty();
    }

    @Override
    public boolean acceptsChanges() {
        return loop.acceptsChanges() && suspension.isEmpty();
    }

    @Override
    public boolean isBehind() {
        return quorum.isBehind() && suspension.isEmpty();
    }

    @Override
    public void awaitCurrent() {
        try {
            if (isBehind()) {
                quorum.awaitCurrent();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void onQuorumChange(Runnable newListener) {
        quorumListener = newListener;
    }

    @Override
    public void watchChanges(ChangeWatch next) {
        watch = next;
    }

    @Override
    public Optional<String> trouble() {
        return Stream.of(suspension, status().trouble()).filter(why -> !why.isEmpty()).findFirst();
    }

    /** A fault that does not keep this node from taking part, in one line; normally empty. */
    public Optional<String> warning() {
        return loop.hasTimedOut() ? Optional.of(TIMED_OUT) : loop.damage();
    }

    @Override
    public boolean isWaiting() {
        return true;
    }

    /** What this node knows of the cluster now. */
    public ClusterStatus status() {
        ClusterStatus last = loop.status();
        if (quorum.isStalled()) {
            return last.withTrouble(STALLED, last.appliedIndex());
        }
        boolean isDiskHanging =
                !quorum.isQuorate() && loop.storingNanos() >= RaftSettings.BEHIND_NANOS_MAX;
        return isDiskHanging ? last.withTrouble(DISK_HANGS, last.appliedIndex()) : last;
    }

    /** How often this node has lost its quorum in the last 24 hours, since its start. */
    public int quorumLossesLastDay() {
        return quorum.lossesLastDay();
    }

    /** How many new leaders this node has seen in the last 24 hours, after its first one. */
    public int electionsLastDay() {
        return loop.electionsLastDay();
    }

    /**
     * Sets the members that the applied configuration asks for; a joining node gets them before it
     * knows any.
     */
    public void setWantedMembers(List<Member> members) {
        loop.execute(() -> loop.want(List.copyOf(members)));
    }

    /**
     * Allows the journal to drop entries up to {@code index}, because the stored state contains
     * them. Those that another member needs stay.
     */
    public void allowDropUpTo(long index) {
        loop.allowDropUpTo(index);
    }

    /** As {@link #allowDropUpTo}, but only the mark moves, and the journal keeps the entries. */
    public void withholdUpTo(long index) {
        loop.withholdUpTo(index);
    }

    /**
     * Hands leadership over, if this node leads and another can; before an orderly stop. Returns
     * within 2 s.
     *
     * @return whether this node does not lead now
     */
    public boolean transferLeadership() {
        boolean isDone = await(loop::beginTransfer, TRANSFER_SECONDS_MAX);
        if (!isDone) {
            loop.execute(loop::cancelTransfer);
        }
        return isDone;
    }

    // --- inputs, on the loop thread -------------------------------------------------------------

    @Override
    public void received(int from, Message message) {
        loop.receive(new Input.Received(from, message));
    }

    @Override
    public void changed(int member, boolean isUp) {
        if (isUp) {
            loop.step(new Input.Connected(member));
        }
    }
}
