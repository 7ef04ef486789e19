package org.jpmxcfs.transport.raft.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.Journal;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.transport.Durability;
import org.jpmxcfs.transport.raft.core.LogOutline;
import org.jpmxcfs.transport.raft.core.Replica;
import org.jpmxcfs.transport.raft.core.ReplicaRecovery;
import org.jpmxcfs.transport.raft.core.Source;
import org.jpmxcfs.transport.raft.core.Step;
import org.jpmxcfs.transport.raft.wire.Message;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a replica has on this node's disk: journal, mark and snapshots. A {@link StepWriter} calls
 * the methods that write, and the loop thread the others. Syncs, reads and other long work run on
 * threads of their own and report to the loop thread.
 */
final class ReplicaStorage implements Step.Storage<IOException>, Source {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterSequencer.class);

    /** Entries after which an outline is saved: a start reads about as many. */
    static final int OUTLINE_INTERVAL = 32_768;

    private static final long RELEASE_SECONDS_MAX = 5;

    /** The disk space that a snapshot needs beside the state's own bytes. */
    private static final long SNAPSHOT_MARGIN_BYTES = 1 << 20;

    private record SnapshotPart(long markIndex, long offset) {}

    private final Journal journal;
    private final ReplicatedState state;
    private final MarkFile marks;
    private final RollbackDetector rollback;
    private final SnapshotFiles snapshots;
    private final BatchReader batches;
    private final boolean isDurableAtOnce;
    private final Executor loop;
    private final Supplier<Optional<SnapshotMetadata>> release;
    private final Supplier<Optional<SnapshotMetadata>> releaseOnLoop = this::releaseOnLoop;
    private final LongSupplier droppableIndex;
    private final ExecutorService syncThread = thread("cluster-sync");
    private final ExecutorService worker = thread("cluster-worker");
    private final ExecutorService readThread = thread("cluster-read");
    private final ExecutorService writeThread = thread("cluster-write"); // for a plain executor
    private final BlockingLoop blocking;
    private final BackgroundReads<Long, List<Entry>> entryReads;
    private final BackgroundReads<SnapshotPart, byte[]> snapshotReads;
    private final List<Entry> unwritten = new ArrayList<>(); // of the present writes
    private long outlinedIndex; // of the newest outline that was saved
    private volatile Consumer<JournalException> newestSync; // null before the first
    private volatile boolean isInstalling;
    private String installTrouble = ""; // as logged; by the worker

    /**
     * Storage below the directory of {@code config}.
     *
     * @param loop runs tasks on the loop thread; it may be a {@link BlockingLoop}
     * @param tick makes the replica take a step
     * @param release makes the replica give up the entries that may be dropped, and returns its
     *     mark; for the loop thread
     * @param droppableIndex the last entry that the journal may delete
     */
    ReplicaStorage(
            ClusterConfig config,
            Journal journal,
            ReplicatedState state,
            MarkFile marks,
            RollbackDetector rollback,
            Executor loop,
            Runnable tick,
            Supplier<Optional<SnapshotMetadata>> release,
            LongSupplier droppableIndex) {
        this.journal = journal;
        this.state = state;
        this.marks = marks;
        this.rollback = rollback;
        this.snapshots = new SnapshotFiles(config.directory());
        this.batches = new BatchReader(journal);
        this.isDurableAtOnce = config.durability() == Durability.BATCH;
        this.loop = loop;
        this.release = release;
        this.droppableIndex = droppableIndex;
        this.blocking = loop instanceof BlockingLoop own ? own : this::runOnWriteThread;
        this.entryReads = new BackgroundReads<>(readThread, this::report, tick);
        this.snapshotReads = new BackgroundReads<>(readThread, this::report, tick);
    }

    /** Runs a task on the loop thread, unless that has ended. */
    private void report(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException ended) {
            LOG.debug("this node is stopping", ended);
        }
    }

    /** See {@link BlockingLoop#runBlocking}. */
    void runBlocking(Runnable work, Runnable done) {
        blocking.runBlocking(work, done);
    }

    private void runOnWriteThread(Runnable work, Runnable done) {
        writeThread.execute(() -> {
            work.run();
            report(done);
        });
    }

    /** A thread that ignores tasks once it was stopped. */
    private static ExecutorService thread(String name) {
        return new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                DaemonThreads.factory(name),
                new ThreadPoolExecutor.DiscardPolicy());
    }

    /**
     * What a new replica starts from. It takes everything that it finds for as durable as this node
     * promises, so this completes a sync that the last process may have begun.
     *
     * @throws IOException when what is stored does not fit together, or cannot be written
     */
    ReplicaRecovery recover() throws IOException {
        snapshots.clear();
        batches.forgetPositions();
        marks.settle(journal, state.appliedIndex());
        SnapshotMetadata mark = marks.mark();
        ReplicaRecovery recovery =
                new ReplicaRecovery(
                        journal.ballot(),
                        mark,
                        state.appliedIndex(),
                        journal.committedIndex(),
                        doubt());
        outlinedIndex = mark.index();
        Optional<LogOutline> outline = marks.outline();
        if (outline.isPresent() && isOfJournal(outline.get())) {
            recovery.skip(outline.get());
            outlinedIndex = outline.get().index();
        }
        boolean endsWithMembers = false;
        try (JournalReader reader = journal.reader(outlinedIndex + 1)) {
            for (Entry entry = reader.next(); entry != null; entry = reader.next()) {
                recovery.accept(entry);
                endsWithMembers = entry.mutation() instanceof Mutation.MembersChanged;
            }
        }
        if (endsWithMembers || !isDurableAtOnce) {
            journal.sync(journal.lastIndex());
        }
        return recovery;
    }

    /** Two journals whose entries at an index have the same term are the same up to there. */
    private boolean isOfJournal(LogOutline outline) throws IOException {
        if (outline.index() > journal.lastIndex()) {
            return false;
        }
        try (JournalReader reader = journal.reader(outline.index())) {
            return reader.next().term() == outline.lastTerm();
        }
    }

    /** A journal that is synced before each answer has forgotten nothing when power was lost. */
    private Doubt doubt() {
        if (marks.isNewcomer() || rollback.isDoubtful()) {
            return Doubt.ANYTHING;
        }
        boolean isSynced = journal.doubt() == Doubt.UNSYNCED && !isDurableAtOnce;
        return isSynced ? Doubt.NONE : journal.doubt();
    }

    /** Fails if there is no space, before {@link #recover} does any work. */
    void checkSpace() throws IOException {
        write(() -> journal.saveCommitted(journal.committedIndex()), release);
    }

    @FunctionalInterface
    private interface JournalWrite {
        void run() throws JournalException;
    }

    private void write(JournalWrite write) throws JournalException {
        write(write, releaseOnLoop);
    }

    private Optional<SnapshotMetadata> releaseOnLoop() {
        return CompletableFuture.supplyAsync(release, this::report)
                .completeOnTimeout(Optional.empty(), RELEASE_SECONDS_MAX, TimeUnit.SECONDS)
                .join();
    }

    /**
     * On a full disk, drops the entries that may be dropped, and writes again. The usual request to
     * drop them may be served only after this write has ended the replica.
     */
    private void write(JournalWrite write, Supplier<Optional<SnapshotMetadata>> released)
            throws JournalException {
        try {
            write.run();
        } catch (JournalException e) {
            if (e.reason() != JournalException.Reason.FULL) {
                throw e;
            }
            SnapshotMetadata mark = released.get().orElseThrow(() -> e);
            try {
                drop(mark);
            } catch (IOException notDropped) {
                e.addSuppressed(notDropped);
                throw e;
            }
            write.run();
        }
    }

    @Override
    public void saveBallot(Ballot ballot) throws IOException {
        flush(0);
        write(() -> journal.saveBallot(ballot));
        rollback.voted(ballot);
    }

    @Override
    public void restartAt(SnapshotMetadata mark) throws IOException {
        flush(0);
        batches.forgetPositions();
        journal.restartAt(mark.index() + 1);
        rollback.endsAt(mark.index());
        marks.restartAt(mark);
        snapshots.discardIncoming();
    }

    @Override
    public void truncateFrom(long index) throws IOException {
        flush(0);
        batches.forgetPositions();
        rollback.endsAt(index - 1);
        write(() -> journal.truncateFrom(index));
    }

    /**
     * {@inheritDoc}
     *
     * <p>The entry waits for {@link #flush}. A change of the members is synced at once: a node that
     * forgot the other members would decide without them.
     */
    @Override
    public void append(Entry entry) throws IOException {
        unwritten.add(entry);
        if (entry.mutation() instanceof Mutation.MembersChanged) {
            flush(0);
            journal.sync(entry.index());
        }
    }

    @Override
    public void store(Message.SnapshotChunk chunk) {
        snapshots.store(chunk);
    }

    /**
     * Writes the appended entries, by as few calls as the journal can. It also records how far
     * entries are committed, so that the next start can apply them at once.
     *
     * @param committedIndex 0 for none
     */
    void flush(long committedIndex) throws IOException {
        for (int done = 0; done < unwritten.size(); ) {
            List<Entry> rest = unwritten.subList(done, unwritten.size());
            long lastIndex = journal.lastIndex();
            write(() -> journal.appendBatch(rest, committedIndex));
            done += (int) (journal.lastIndex() - lastIndex);
            rollback.endsAt(journal.lastIndex());
        }
        unwritten.clear();
        if (committedIndex > journal.committedIndex()) {
            write(() -> journal.saveCommitted(committedIndex));
        }
    }

    /** Forgets the appended entries after a failure: the next replica uses this storage too. */
    void discardUnwritten() {
        unwritten.clear();
    }

    /** Records the outline of the entries from time to time, so that a start need not read them. */
    void saveOutlineIfDue(Replica replica) {
        long index = replica.log().committedIndex();
        if (index - outlinedIndex >= OUTLINE_INTERVAL) {
            outlinedIndex = index;
            LogOutline outline = replica.log().outline();
            worker.execute(() -> saveOutline(outline));
        }
    }

    private void saveOutline(LogOutline outline) {
        try {
            marks.saveOutline(outline);
        } catch (IOException e) {
            LOG.warn(
                    "cannot save the summary of the Raft log, so the next start may take longer: {}",
                    e.getMessage());
        }
    }

    @Override
    public void recordTrust() throws IOException {
        flush(0);
        marks.recordTrust();
        journal.clearDoubt();
        journal.sync(journal.lastIndex()); // a power failure must not take it behind the record
        rollback.recordTrust();
    }

    @Override
    public void recordRollback() {
        rollback.recordRollback();
    }

    @Override
    public boolean isStoredAtOnce() {
        return false;
    }

    @Override
    public boolean isDurableAtOnce() {
        return isDurableAtOnce;
    }

    @Override
    public List<Entry> entries(long fromIndex, int bytesMax, int countMax) {
        return batches.read(fromIndex, bytesMax, countMax);
    }

    @Override
    public Optional<List<Entry>> pollEntries(long fromIndex, int bytesMax, int countMax) {
        return entryReads.poll(fromIndex, () -> entries(fromIndex, bytesMax, countMax));
    }

    /** Which entry could not be read for a peer, in one line; normally empty. Any thread. */
    Optional<String> damage() {
        return batches.damage();
    }

    @Override
    public long stateBytes() {
        return state.totalBytes();
    }

    @Override
    public byte[] snapshotBytes(SnapshotMetadata mark, long offset, int count) {
        return snapshots.read(mark, offset, count);
    }

    @Override
    public Optional<byte[]> pollSnapshotBytes(SnapshotMetadata mark, long offset, int count) {
        return snapshotReads.poll(
                new SnapshotPart(mark.index(), offset), () -> snapshotBytes(mark, offset, count));
    }

    // --- on other threads -----------------------------------------------------------------------

    /**
     * Syncs everything that was appended so far. A call that waits for its turn gives way to a
     * later one.
     *
     * @param done gets the failure, or null
     */
    void sync(Consumer<JournalException> done) {
        long index = journal.lastIndex();
        newestSync = done;
        syncThread.execute(() -> {
            if (newestSync == done) {
                JournalException failure = syncUpTo(index);
                report(() -> done.accept(failure));
            }
        });
    }

    private JournalException syncUpTo(long index) {
        try {
            journal.sync(index);
            return null;
        } catch (JournalException e) {
            return e;
        }
    }

    /**
     * Copies the state to a file, while entries go on being applied.
     *
     * @param done gets the copy, or null when it failed
     */
    void takeSnapshot(Consumer<SnapshotFiles.Taken> done) {
        worker.execute(() -> {
            SnapshotFiles.Taken taken = capture();
            report(() -> done.accept(taken));
        });
    }

    private SnapshotFiles.Taken capture() {
        try {
            return snapshots.capture(state);
        } catch (IOException | RuntimeException | Error e) {
            LOG.warn(
                    "cannot create a snapshot of the tree for a node that is behind: {}; retrying",
                    e.getMessage(),
                    e);
            journal.awaitSpace(2 * state.totalBytes() + SNAPSHOT_MARGIN_BYTES);
            return null;
        }
    }

    void offer(SnapshotFiles.Taken taken) {
        SnapshotFiles.Taken before = snapshots.offer(taken);
        readThread.execute(() -> SnapshotFiles.discard(before)); // freeing its blocks can wait
    }

    /**
     * Replaces the state by the received snapshot, with a record of that in the mark file.
     *
     * @param done gets whether the state is as of {@code mark} now
     */
    void install(SnapshotMetadata mark, Consumer<Boolean> done) {
        isInstalling = true;
        worker.execute(() -> {
            boolean isInstalled;
            try {
                isInstalled = install(mark);
            } finally {
                isInstalling = false;
            }
            report(() -> done.accept(isInstalled));
        });
    }

    /** Whether the state is being replaced: nothing may be concluded from its index. */
    boolean isInstalling() {
        return isInstalling;
    }

    private boolean install(SnapshotMetadata mark) {
        try {
            Path file = snapshots.complete();
            marks.beginInstall(mark);
            state.install(file, mark.index());
            installTrouble = "";
            return true;
        } catch (IOException e) {
            if (!installTrouble.equals(e.getMessage())) {
                installTrouble = String.valueOf(e.getMessage());
                LOG.warn(
                        "the leader's snapshot as of entry {} cannot be stored; this node requests it again until that succeeds: {}",
                        mark.index(),
                        installTrouble);
            }
        } catch (RuntimeException | Error e) {
            LOG.warn("cannot install the leader's snapshot as of entry {}", mark.index(), e);
        }
        if (state.appliedIndex() >= mark.index()) {
            return true;
        }
        journal.awaitSpace(snapshots.missingBytes() + SNAPSHOT_MARGIN_BYTES);
        try {
            marks.abandonInstall();
        } catch (IOException e) {
            LOG.warn(
                    "cannot roll back the failed installation of the leader's snapshot; the next start will do so: {}",
                    e.getMessage(),
                    e);
        }
        return false;
    }

    @Override
    public void dropUpTo(SnapshotMetadata mark) {
        batches.forgetDamageUpTo(mark.index());
        worker.execute(() -> {
            try {
                drop(mark);
            } catch (IOException | RuntimeException e) {
                LOG.warn(
                        "cannot delete old journal entries up to {}; the next cleanup will retry: {}",
                        mark.index(),
                        e.getMessage(),
                        e);
            }
        });
    }

    private void drop(SnapshotMetadata mark) throws IOException {
        marks.moveTo(mark);
        journal.dropBefore(Math.min(mark.index(), droppableIndex.getAsLong()) + 1);
    }

    /**
     * Waits for the work that changes what is stored, and deletes the snapshots. No thread is
     * interrupted that may use the journal's file, because that would close the file. Any thread.
     */
    void close() {
        syncThread.shutdown(); // closing the journal waits for a sync
        DaemonThreads.drain(writeThread, Long.MAX_VALUE);
        DaemonThreads.drain(worker, Long.MAX_VALUE);
        DaemonThreads.stop(readThread);
        snapshots.clear();
    }
}
