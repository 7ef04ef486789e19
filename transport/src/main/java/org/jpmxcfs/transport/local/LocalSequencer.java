package org.jpmxcfs.transport.local;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jpmxcfs.log.Journal;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.transport.Durability;
import org.jpmxcfs.transport.OwnDiskSync;
import org.jpmxcfs.transport.Sequencer;
import org.jpmxcfs.transport.StateMachine;
import org.jpmxcfs.transport.WaitLimit;
import org.jpmxcfs.transport.raft.node.ReplicatedState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Orders the mutations of a node without a cluster, in the order of their arrival. The submitting
 * thread appends and applies its mutation itself, under a lock. A separate writer thread would cost
 * two context switches, more than the work.
 *
 * <p>Callers that find the lock taken wait in a queue, and the first to get the lock stores their
 * changes by one write. A change joins a write only if no earlier one in it concerns its paths, so
 * it is decided as if those were applied. Such changes have request numbers, as in a cluster: after
 * a kill, the version of the state cannot show which changes of a write were refused.
 *
 * <p>The state must hold everything that the journal holds. If an entry may be in the journal and
 * was not applied, nothing more is ordered, because a replay of the journal would then give another
 * state.
 */
public final class LocalSequencer implements Sequencer {
    private static final Logger LOG = LoggerFactory.getLogger(LocalSequencer.class);
    private static final int NODE_ID = 0;
    private static final long TERM = 0;
    private static final long NEVER_RETRIED = 0;
    private static final long NUMBER_MIN = 1L << 48; // above any version of a tree
    private static final int BATCH_COUNT_MAX = 128; // the state remembers 256 outcomes

    /** A change in the queue. The holder of the lock answers it. */
    private static final class Waiter {
        final Thread thread = Thread.currentThread();
        final Mutation mutation;
        final Author by;
        final WaitingWatch watch;
        long index; // of its entry; 0 without one
        volatile Outcome outcome; // null until it is known
        volatile RuntimeException failure; // why it cannot be decided; null if it can

        Waiter(Mutation mutation, Author by, WaitingWatch watch) {
            this.mutation = mutation;
            this.by = by;
            this.watch = watch;
        }

        boolean isAnswered() {
            return outcome != null || failure != null;
        }

        void answer(Outcome result) {
            outcome = result;
            LockSupport.unpark(thread);
        }

        void fail(RuntimeException cause) {
            failure = cause;
            LockSupport.unpark(thread);
        }
    }

    private final ReentrantLock lock = new ReentrantLock();
    private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>(); // removed under the lock
    private final ReplicatedState state; // null if each change has a write of its own
    private final Journal journal;
    private final StateMachine machine;
    private final Durability durability;
    private final UnaryOperator<Mutation> decide;
    private final OwnDiskSync ownDisk;

    private volatile String trouble; // set once: nothing is acknowledged after it
    private volatile Runnable quorumListener = () -> {};
    private volatile ChangeWatch watch = ChangeWatch.NONE;
    private boolean isClosed; // guarded by lock

    // Guarded by lock. The clock keeps it above the numbers that a killed process has not stored.
    private long lastNumber =
            NUMBER_MIN + TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis());

    /**
     * Orders into {@code journal}, which has been replayed into {@code machine}. Each change has a
     * write of its own.
     *
     * @param decide may replace a request before it is logged, for example turn {@code utime} on an
     *     expired lock into an unlock. It sees the state before the new entry
     */
    public LocalSequencer(
            Journal journal,
            StateMachine machine,
            Durability durability,
            UnaryOperator<Mutation> decide) {
        this(journal, machine, durability, decide, null);
    }

    /**
     * Orders into {@code journal}, which has been replayed into {@code state}. Changes that wait
     * together share a write.
     *
     * @param state decides a request only by what is at its paths, and may be asked again
     */
    public LocalSequencer(Journal journal, ReplicatedState state, Durability durability) {
        this(journal, state, durability, state::decide, state);
    }

    private LocalSequencer(
            Journal journal,
            StateMachine machine,
            Durability durability,
            UnaryOperator<Mutation> decide,
            ReplicatedState state) {
        this.state = state;
        this.journal = journal;
        this.machine = machine;
        this.durability = durability;
        this.decide = decide;
        this.ownDisk = new OwnDiskSync(journal, index -> synced(index, Outcome.done()));
    }

    @Override
    public Outcome submit(Mutation mutation, Author by) {
        Entry entry;
        Outcome outcome;
        if (state == null) {
            lock.lock();
        } else if (!waiters.isEmpty() || !lock.tryLock()) {
            return submitWaiting(new Waiter(mutation, by, watch.waits()));
        }
        try {
            if (isClosed || trouble != null) {
                return Outcome.refused(Refusal.IO_ERROR);
            }
            Mutation decided = decide.apply(mutation);
            watch.begins(decided);
            entry = entry(journal.lastIndex() + 1, NEVER_RETRIED, by, decided);
            outcome = order(entry);
            watch.ended(outcome);
        } catch (JournalException e) {
            Outcome refused = refused(e);
            watch.ended(refused);
            return refused;
        } finally {
            release();
        }
        return durable(entry.index(), outcome);
    }

    private static Entry entry(long index, long number, Author by, Mutation decided) {
        return new Entry(index, TERM, NODE_ID, number, System.currentTimeMillis(), by, decided);
    }

    private Outcome durable(long index, Outcome outcome) {
        boolean isSynced = durability == Durability.ALWAYS && trouble == null;
        return isSynced ? synced(index, outcome) : outcome;
    }

    // A waiter does not queue for the lock: each answered one would have to take it before the next
    // write, and on a busy machine each of those switches of threads takes milliseconds.
    private Outcome submitWaiting(Waiter own) {
        waiters.add(own);
        boolean wasInterrupted = false;
        while (!own.isAnswered()) {
            if (lock.tryLock()) {
                orderThrough(own);
            } else {
                LockSupport.park(this);
                wasInterrupted |= Thread.interrupted();
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
        if (own.failure != null) {
            throw own.failure;
        }
        return own.index == 0 ? own.outcome : durable(own.index, own.outcome);
    }

    /** Orders the queue up to this thread's change, and releases the lock. */
    private void orderThrough(Waiter own) {
        try {
            while (!own.isAnswered()) {
                if (isClosed || trouble != null) {
                    waiters.remove().answer(Outcome.refused(Refusal.IO_ERROR));
                } else {
                    orderWaiting();
                }
            }
        } catch (Error e) {
            waiters.remove(own); // or another thread would order it
            throw e;
        } finally {
            release();
        }
    }

    /** Releases the lock, and wakes the first waiter to take it. */
    private void release() {
        lock.unlock();
        Waiter first = waiters.peek();
        if (first != null) {
            LockSupport.unpark(first.thread);
        }
    }

    /** Stores the first changes of the queue by one write, and applies them. */
    private void orderWaiting() {
        List<Entry> batch = nextBatch();
        int count;
        try {
            count = batch.isEmpty() ? 0 : journal.appendBatch(batch, 0);
        } catch (JournalException e) {
            waiters.remove().answer(refused(e));
            return;
        } catch (RuntimeException | Error e) {
            waiters.remove().answer(failed(e)); // the entries may be in the journal
            return;
        }
        for (int i = 0; i < count && trouble == null; i++) {
            Waiter waiter = waiters.remove();
            waiter.index = batch.get(i).index();
            Outcome outcome = apply(batch.get(i));
            if (outcome.isDone()) {
                waiter.watch.made();
            }
            waiter.answer(outcome);
        }
    }

    /** The entries for the first changes of the queue, up to one that depends on an earlier one. */
    private List<Entry> nextBatch() {
        List<Entry> batch = new ArrayList<>();
        List<String> changed = new ArrayList<>();
        lastNumber = Math.max(lastNumber, state.newestRequestId(NODE_ID));
        Iterator<Waiter> queue = waiters.iterator();
        while (queue.hasNext() && batch.size() < BATCH_COUNT_MAX) {
            Waiter waiter = queue.next();
            try {
                Mutation decided = decide.apply(waiter.mutation);
                List<String> paths = pathsOf(decided);
                if (paths.stream().anyMatch(path -> overlaps(path, changed))) {
                    break;
                }
                changed.addAll(paths);
                waiter.watch.begins(decided, ++lastNumber);
                long index = journal.lastIndex() + batch.size() + 1;
                batch.add(entry(index, lastNumber, waiter.by, decided));
            } catch (RuntimeException e) {
                queue.remove();
                waiter.fail(e);
            }
        }
        return batch;
    }

    /** The paths that a mutation may change; the root stands for unknown ones. */
    private static List<String> pathsOf(Mutation mutation) {
        if (mutation instanceof Mutation.Rename rename) {
            return List.of(pathOf(rename.from()), pathOf(rename.to()));
        }
        return mutation instanceof Mutation.LogMessage ? List.of() : List.of(pathOf(mutation.at()));
    }

    private static String pathOf(Location at) {
        return at == null || at.base() != 0 ? "" : at.path();
    }

    private static boolean overlaps(String path, List<String> others) {
        return others.stream()
                .anyMatch(other ->
                        TreePaths.isWithin(path, other) || TreePaths.isWithin(other, path));
    }

    private Outcome order(Entry entry) throws JournalException {
        try {
            journal.append(entry);
        } catch (RuntimeException | Error e) {
            return failed(e); // the entry may be in the journal
        }
        return apply(entry);
    }

    private Outcome apply(Entry entry) {
        try {
            return machine.apply(entry);
        } catch (RuntimeException | Error e) {
            String where = "entry " + entry.index() + " is in the journal and cannot be applied: ";
            return stopped(where + reason(e), e);
        }
    }

    @Override
    public Outcome sync(WaitLimit limit) {
        return ownDisk.await(journal.lastIndex(), limit);
    }

    @Override
    public Outcome makeDurable() {
        return durable(journal.lastIndex(), Outcome.done());
    }

    @Override
    public boolean isQuorate() {
        return trouble == null;
    }

    @Override
    public void onQuorumChange(Runnable listener) {
        quorumListener = listener;
    }

    @Override
    public void watchChanges(ChangeWatch next) {
        watch = next;
    }

    /** {@inheritDoc} Here it is certain at once, because the journal has been replayed. */
    @Override
    public CompletableFuture<Set<Long>> carriedOut(Set<Long> requests) {
        lock.lock();
        try {
            return CompletableFuture.completedFuture(
                    requests.stream()
                            .filter(number -> state != null && state.isDone(NODE_ID, number))
                            .collect(Collectors.toSet()));
        } finally {
            release();
        }
    }

    @Override
    public Optional<String> trouble() {
        return Optional.ofNullable(trouble);
    }

    @Override
    public boolean isWaiting() {
        return durability == Durability.ALWAYS;
    }

    @Override
    public void close() {
        lock.lock();
        try {
            isClosed = true;
        } finally {
            release();
        }
    }

    private Outcome synced(long index, Outcome outcome) {
        try {
            journal.sync(index);
            return outcome;
        } catch (JournalException e) {
            return refused(e);
        } catch (RuntimeException | Error e) {
            return failed(e);
        }
    }

    private Outcome refused(JournalException e) {
        if (e.isTemporary()) {
            LOG.warn("refused a change: {}", e.getMessage());
            boolean isFull = e.reason() == JournalException.Reason.FULL;
            return Outcome.refused(isFull ? Refusal.NO_SPACE : Refusal.IO_ERROR);
        }
        return failed(e);
    }

    private Outcome failed(Throwable cause) {
        if (cause instanceof JournalException known
                && known.reason() == JournalException.Reason.FAILED) {
            return stopped(known.getMessage(), cause); // it names the journal and the remedy
        }
        return stopped(
                "the journal failed: " + reason(cause) + "; restart once that is fixed", cause);
    }

    private Outcome stopped(String why, Throwable cause) {
        if (trouble == null) {
            trouble = why;
            LOG.error("read-only from here on: {}", why, cause);
            quorumListener.run();
        }
        return Outcome.refused(Refusal.IO_ERROR);
    }

    private static String reason(Throwable cause) {
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }
}
