package org.jpmxcfs.transport.local;

import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import org.jpmxcfs.log.Journal;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.transport.Durability;
import org.jpmxcfs.transport.Sequencer;
import org.jpmxcfs.transport.StateMachine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Orders the mutations of a node without a cluster, in the order of their arrival. The submitting
 * thread appends and applies its mutation itself, under a lock. A separate writer thread would cost
 * two context switches, more than the work.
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

    private final ReentrantLock lock = new ReentrantLock();
    private final Journal journal;
    private final StateMachine machine;
    private final Durability durability;
    private final UnaryOperator<Mutation> decide;

    private volatile String trouble; // set once: nothing is acknowledged after it
    private volatile Runnable quorumListener = () -> {};
    private volatile ChangeWatch watch = ChangeWatch.NONE;
    private boolean isClosed; // guarded by lock

    /**
     * Orders into {@code journal}, which has been replayed into {@code machine}.
     *
     * @param decide may replace a request before it is logged, for example turn {@code utime} on an
     *     expired lock into an unlock. It sees the state before the new entry
     */
    public LocalSequencer(
            Journal journal,
            StateMachine machine,
            Durability durability,
            UnaryOperator<Mutation> decide) {
        this.journal = journal;
        this.machine = machine;
        this.durability = durability;
        this.decide = decide;
    }

    @Override
    public Outcome submit(Mutation mutation, Author by) {
        Entry entry;
        Outcome outcome;
        lock.lock();
        try {
            if (isClosed || trouble != null) {
                return Outcome.refused(Refusal.IO_ERROR);
            }
            Mutation decided = decide.apply(mutation);
            watch.begins(decided);
            entry =
                    new Entry(
                            journal.lastIndex() + 1,
                            TERM,
                            NODE_ID,
                            NEVER_RETRIED,
                            System.currentTimeMillis(),
                            by,
                            decided);
            outcome = order(entry);
            watch.ended(outcome);
        } catch (JournalException e) {
            Outcome refused = refused(e);
            watch.ended(refused);
            return refused;
        } finally {
            lock.unlock();
        }
        boolean isSynced = durability == Durability.ALWAYS && trouble == null;
        return isSynced ? synced(entry.index(), outcome) : outcome;
    }

    private Outcome order(Entry entry) throws JournalException {
        try {
            journal.append(entry);
        } catch (RuntimeException | Error e) {
            return failed(e); // the entry may be in the journal
        }
        try {
            return machine.apply(entry);
        } catch (RuntimeException | Error e) {
            String where = "entry " + entry.index() + " is in the journal and cannot be applied: ";
            return stopped(where + reason(e), e);
        }
    }

    @Override
    public Outcome sync() {
        return synced(journal.lastIndex(), Outcome.done());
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
            lock.unlock();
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
        if (e.reason() == JournalException.Reason.FULL) {
            LOG.warn("refused a change: {}", e.getMessage());
            return Outcome.refused(Refusal.NO_SPACE);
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
