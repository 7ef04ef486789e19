package org.jpmxcfs.fuse.cluster.ordering.corosync;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cluster.ordering.corosync.FollowedTree.Applied;
import org.jpmxcfs.fuse.cluster.ordering.corosync.FollowedTree.Divergence;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.transport.corosync.sync.FileEffects;
import org.jpmxcfs.transport.corosync.sync.FileGroup;
import org.jpmxcfs.transport.corosync.sync.Mode;
import org.jpmxcfs.transport.corosync.sync.OrderedChange;
import org.jpmxcfs.transport.corosync.sync.StepTime;
import org.jpmxcfs.transport.corosync.wire.Envelope;
import org.jpmxcfs.transport.corosync.wire.FileChange;
import org.jpmxcfs.transport.corosync.wire.GroupMember;
import org.jpmxcfs.transport.corosync.wire.TreeIndex;
import org.jpmxcfs.transport.corosync.wire.WireRow;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives the group of the tree and carries out its effects. The thread that brings an input carries
 * out the effects, under one lock: a submitting thread sends by itself, and the thread of the group
 * applies. Nothing here waits for a peer, or for a sync of the disk.
 */
class FileGroupDriver extends GroupDriver<FileGroup> {
    private static final Logger LOG = LoggerFactory.getLogger(FileGroupDriver.class);

    /** Each attempt to join stops the changes of all members for a moment. */
    private static final long FULL_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Caller(Author by, CompletableFuture<Outcome> outcome) {}

    private final FileEffects effects = new Effects();
    private final GroupState tree;
    private final FollowedTree followed;
    private final Executor digests;
    private final FileGroupStatus groupStatus;
    private final LongSupplier pauseNanosMax;
    private final AtomicLong lastToken = new AtomicLong();
    volatile boolean isLargeEnough = true; // the group, to accept changes
    volatile Refusal diskRefusal; // null unless the disk keeps this node from taking part
    private boolean isClosed; // guarded by this
    private boolean hasLeft; // permanently, as the cluster uses another engine; guarded by this
    private final Map<Long, Caller> callers = new ConcurrentHashMap<>(); // by their tokens

    /**
     * A driver without a connection.
     *
     * @param pauseNanosMax the longest time for which a working Corosync delivers nothing
     */
    FileGroupDriver(
            GroupState tree,
            FollowedTree followed,
            Executor digests,
            Runnable wake,
            FileGroupStatus groupStatus,
            LongSupplier pauseNanosMax) {
        super(new FileGroup(FileGroup.IN_FLIGHT_MAX), FileGroup.NAME, wake);
        this.tree = tree;
        this.followed = followed;
        this.digests = digests;
        this.groupStatus = groupStatus;
        this.pauseNanosMax = pauseNanosMax;
        try {
            followed.requireWritable();
        } catch (JournalException e) {
            stayOut(e);
        }
    }

    Outcome submit(List<FileChange> changes, Author by) {
        List<Long> tokens = new ArrayList<>();
        CompletableFuture<Outcome> last = CompletableFuture.completedFuture(Outcome.done());
        for (FileChange change : changes) {
            long token = lastToken.incrementAndGet();
            last = new CompletableFuture<>();
            callers.put(token, new Caller(by, last));
            tokens.add(token);
            process(group -> group.submit(token, change));
        }
        try {
            return await(last);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Outcome.refused(Refusal.TIMED_OUT);
        } catch (ExecutionException | TimeoutException e) {
            return Outcome.refused(Refusal.TIMED_OUT);
        } finally {
            tokens.forEach(callers::remove);
        }
    }

    private Outcome await(CompletableFuture<Outcome> outcome)
            throws InterruptedException, ExecutionException, TimeoutException {
        long deadline = System.nanoTime() + pauseNanosMax.getAsLong();
        link.dispatchUntil(() -> outcome.isDone() || System.nanoTime() - deadline >= 0);
        return outcome.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    private void answer(long token, Outcome outcome) {
        Caller caller = callers.remove(token);
        if (caller != null) {
            caller.outcome.complete(outcome);
        }
    }

    /** Answers all callers: the outcome of their changes is unknown. */
    void abandonCallers() {
        List.copyOf(callers.keySet())
                .forEach(token -> answer(token, Outcome.refused(Refusal.TIMED_OUT)));
    }

    @Override
    boolean tick() {
        try {
            return super.tick();
        } catch (RuntimeException unreadable) {
            process(handleFailure(unreadable));
            return false;
        }
    }

    synchronized void rejoin(String reason) {
        LOG.warn("leaving the Corosync process group, and joining it again: {}", reason);
        link.drop();
        abandonCallers();
        link.connectAfter(0);
    }

    /** Keeps a line of the cluster log on this node. */
    synchronized Outcome log(Author by, Mutation.LogMessage message) {
        try {
            if (isClosed) {
                return Outcome.refused(Refusal.IO_ERROR);
            }
            followed.log(link.nodeId, by, message);
            return Outcome.done();
        } catch (UncheckedIOException e) {
            return Outcome.refused(Refusal.IO_ERROR);
        }
    }

    /**
     * Stores the authors of earlier changes of other nodes. They are dropped while the engine
     * changes, because a journal that outgrows the agreed index is replaced by another member's.
     */
    synchronized void name(Queue<LateAuthor> unstored, String nodeName) {
        if (isClosed || tree.isEngineChanging()) {
            unstored.clear();
        } else {
            followed.name(unstored, nodeName);
        }
    }

    /** Stores a line of another node; false if it must wait, for the reason of {@link #name}. */
    synchronized boolean copyLine(long timeSeconds, Mutation.LogMessage line) {
        if (isClosed || tree.isEngineChanging()) {
            return false;
        }
        followed.copyLine(timeSeconds, line);
        return true;
    }

    synchronized boolean fillJournal(long lastIndex) {
        return isClosed || followed.fillJournal(lastIndex);
    }

    /** Nothing is added to the journal after this. */
    synchronized void close() {
        isClosed = true;
    }

    @Override
    boolean canJoin() {
        if (diskRefusal != null && followed.isWritable()) {
            diskRefusal = null;
            groupStatus.trouble = "";
            LOG.info("the journal is writable again: this node rejoins its cluster");
        }
        return diskRefusal == null;
    }

    synchronized boolean isReady() {
        return group.isReady() && !tree.joining.isPending();
    }

    /** The node ids of the group in ascending order; none unless it {@link #isReady}. */
    synchronized List<Integer> readyMembers() {
        return isReady() ? GroupMember.nodeIds(group.members()) : List.of();
    }

    /**
     * Lets a node that has begun without a tree find out whether it has that of its cluster.
     *
     * @param present ids of the nodes that Corosync reports
     */
    synchronized void settleJoin(Set<Integer> present) {
        try {
            if (group.isReady()) {
                List<Integer> members = GroupMember.nodeIds(group.members());
                tree.joining.settle(members.containsAll(present), present.size() == 1);
            }
        } catch (IOException e) {
            process(handleFailure(new UncheckedIOException(e)));
        } catch (UncheckedIOException e) {
            process(handleFailure(e));
        }
    }

    @Override
    void lost(String reason) {
        LOG.warn(
                "lost the connection to Corosync ({}): this node is read-only until it reconnects",
                reason);
        abandonCallers();
    }

    @Override
    void step(Consumer<? super FileGroup> input, StepTime now) {
        List<Consumer<? super FileEffects>> due = group.step(input, now);
        try {
            due.forEach(effect -> effect.accept(effects));
        } catch (RuntimeException e) {
            processNext(handleFailure(e));
        }
        group.setMembersMin(tree.membersMin());
        boolean isEnough = group.isLargeEnough();
        if (isEnough != isLargeEnough) {
            isLargeEnough = isEnough;
            wake.run(); // the engine's thread reports the change of quorum
        }
        groupStatus.mode = group.mode();
    }

    /** Logs a failure of the tree and answers all callers; the returned input leaves the group. */
    private Consumer<FileGroup> handleFailure(RuntimeException e) {
        boolean isExpected = e instanceof UncheckedIOException;
        String reason = isExpected ? e.getCause().getMessage() : "unexpected " + e;
        abandonCallers();
        if (e.getCause() instanceof JournalException failure && failure.isTemporary()) {
            stayOut(failure);
            return group -> group.fail(Mode.LEAVE, reason);
        }
        LOG.error("cannot store or update the tree of this node: {}", reason, e);
        return group -> group.fail(Mode.ERROR, reason);
    }

    /** Keeps this node out of the group, and without quorum, until the journal takes an entry. */
    private void stayOut(JournalException failure) {
        boolean isFull = failure.reason() == JournalException.Reason.FULL;
        diskRefusal = isFull ? Refusal.NO_SPACE : Refusal.IO_ERROR;
        groupStatus.trouble = failure.getMessage();
    }

    private final class Effects implements FileEffects {
        @Override
        public void multicast(byte[] message, long token) {
            if (hasLeft) {
                answer(token, Outcome.refused(Refusal.BUSY));
            } else {
                link.send(Stream.of(message), token);
            }
        }

        @Override
        public void sendState(Envelope state) {
            link.send(Stream.of(state.with(tree.index().encode()).encode()), 0);
        }

        @Override
        public void sendRows(Envelope update, List<Long> inodes) {
            if (Collections.disjoint(tree.sparse, inodes)) {
                link.send(tree.rows(inodes).map(row -> update.with(row.encode()).encode()), 0);
            } else {
                tree.sparse.clear(); // no row can say that: the zeros are content from now on
                link.drop();
                processNext(group ->
                        group.fail(
                                Mode.LEAVE,
                                "this node repeats the synchronisation automatically, to send another member the full content of a file that was extended by truncate"));
            }
        }

        @Override
        public void apply(GroupMember from, int seconds, FileChange change, long token) {
            applyAll(List.of(new OrderedChange(from, seconds, change, token)));
        }

        @Override
        public void applyAll(List<OrderedChange> changes) {
            try {
                int count = followed.applyAll(changes, this::authorOf, this::handleResult);
                changes.subList(count, changes.size())
                        .forEach(each -> answer(each.token(), Outcome.refused(Refusal.TIMED_OUT)));
            } catch (RuntimeException e) {
                processNext(handleFailure(e));
            }
        }

        private Author authorOf(OrderedChange ordered) {
            Caller caller = callers.get(ordered.token()); // null for a change of another node
            return caller == null ? Author.UNKNOWN : caller.by;
        }

        /** Answers the caller of a change. Returns false if this node leaves its group now. */
        private boolean handleResult(OrderedChange ordered, Applied applied) {
            FileChange change = ordered.change();
            Outcome outcome = applied.outcome();
            LOG.debug(
                    "processed a change from node {}: {}; result: {}",
                    ordered.from().nodeId(),
                    change,
                    outcome);
            answer(ordered.token(), outcome);
            if (outcome.isDone() && tree.isSealed()) {
                hasLeft = true; // what follows in this order has no effect on any node
                link.drop();
                abandonCallers();
                return false;
            }
            if (applied.divergence() != Divergence.NONE && group.members().size() > 1) {
                String reason =
                        "pmxcfs versions apply this operation differently, so the trees must be synchronised again: "
                                + change;
                // Applying more could put this tree ahead of changes that others acknowledge.
                boolean isLeaving = applied.divergence() == Divergence.STRUCTURE;
                processNext(
                        isLeaving ? g -> g.fail(Mode.LEAVE, reason) : g -> g.rejoinSoon(reason));
                return !isLeaving;
            }
            return true;
        }

        @Override
        public void denied(long token, Refusal why) {
            answer(token, Outcome.refused(why));
        }

        @Override
        public void askLock(String path, byte[] digest) {
            if (ChangeMutations.location(path)
                    .filter(at -> tree.isExpired(at, digest))
                    .isPresent()) {
                processNext(group -> group.unlock(path, digest));
            }
        }

        @Override
        public void separated(List<GroupMember> members) {
            followed.separated(GroupMember.nodeIds(members), pauseNanosMax.getAsLong());
        }

        @Override
        public void followed(Map<GroupMember, TreeIndex> trees) {
            trees.forEach((member, theirs) -> {
                long count = followed.overwrittenCount(member.nodeId(), theirs);
                groupStatus.overwritten(member.nodeId(), count);
                if (count > 0) {
                    LOG.warn(
                            "node {} replaces its tree with the cluster's tree and loses {} changes that no other member has",
                            member.nodeText(),
                            count);
                }
            });
        }

        @Override
        public void commitTransfer(
                GroupMember leader,
                List<GroupMember> having,
                Collection<WireRow> rows,
                List<Long> dropped,
                TreeIndex target) {
            OptionalInt overwrittenCount = OptionalInt.empty();
            try {
                overwrittenCount =
                        followed.takeOver(
                                leader.nodeId(),
                                GroupMember.nodeIds(having),
                                rows,
                                dropped,
                                target);
            } catch (RuntimeException e) {
                processNext(handleFailure(e));
            }
            overwrittenCount.ifPresent(count -> {
                groupStatus.tookOver(leader, rows.size(), dropped.size());
                groupStatus.overwritten(link.nodeId, count);
            });
            boolean isDone = overwrittenCount.isPresent();
            processNext(group -> group.transferDone(isDone));
        }

        @Override
        public void takeChecksum(long ticket) {
            Supplier<byte[]> checksum = tree.checksum();
            digests.execute(() -> {
                byte[] taken = checksum.get();
                process(group -> group.checksumTaken(ticket, taken));
            });
        }

        @Override
        public void verified(GroupMember asker, boolean matches, List<GroupMember> left) {
            groupStatus.verified(asker, matches, left);
        }

        @Override
        public void leaderFound(
                GroupMember leader, List<GroupMember> synced, List<GroupMember> members) {
            groupStatus.leaderFound(leader, synced, members);
        }

        @Override
        public void sameTree(List<GroupMember> members) {
            followed.sameTree(GroupMember.nodeIds(members));
        }

        @Override
        public void leave(String reason, boolean rejoins, long pauseNanos) {
            link.drop();
            if (rejoins) {
                LOG.warn("leaving the Corosync process group, and joining it again: {}", reason);
                link.connectAfter(diskRefusal != null ? FULL_PAUSE_NANOS : pauseNanos);
            } else {
                abandonCallers();
                LOG.error("this node is not participating in the cluster: {}", reason);
                groupStatus.trouble = reason;
            }
        }

        @Override
        public void warned(String warning) {
            LOG.warn(warning);
        }
    }
}
