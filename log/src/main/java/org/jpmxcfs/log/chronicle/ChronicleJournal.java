package org.jpmxcfs.log.chronicle;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.IntUnaryOperator;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import net.openhft.chronicle.core.Jvm;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.EntryLookup;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.Journal;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalException.Reason;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.SyncRule;
import org.jpmxcfs.log.chronicle.SegmentLifecycle.Beginning;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.util.BackgroundSync;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.log.util.DirtyPages;
import org.jpmxcfs.log.util.DiskSpace;
import org.jpmxcfs.log.util.Invariants;
import org.jpmxcfs.log.util.Polling;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The journal on Chronicle Queue: numbered entries, and the ballot and commit index of Raft.
 *
 * <p>A <em>segment</em> is one file of the journal, with consecutive records. The newest segment is
 * <em>open</em> while this journal appends to it; all others have ended, and get no further record.
 * {@link SegmentLifecycle} ends, begins and resumes segments, {@link SegmentWriter} appends to the
 * open one, {@link GroupSync} syncs it, and {@link SegmentStore} keeps the ended ones.
 *
 * <p>One thread at a time may append, save a ballot or a commit index, truncate or restart. All
 * other methods may be called from any thread, also those that drop or compress segments. {@link
 * #close} waits for a change or sync that is under way, and later ones fail.
 *
 * <p>These invariants hold:
 *
 * <ul>
 *   <li>A directory has at most one writer, in any process.
 *   <li>The entries from {@link #firstIndex} to {@link #lastIndex} have no gap, and those up to
 *       {@link #syncedIndex} survive a power failure. Committed entries are never truncated.
 *   <li>A change that a full disk refuses has no effect, and can be repeated. After any other
 *       failure of the storage, all changes and syncs fail.
 *   <li>A journal that can be read opens even if it cannot be written. It refuses changes until one
 *       of its attempts to begin a segment succeeds; see {@link #requireWritable}.
 * </ul>
 */
public final class ChronicleJournal implements Journal, BackgroundSync {
    private static final Logger LOG = LoggerFactory.getLogger(ChronicleJournal.class);
    private static final Duration RESUMED_WITHIN = Duration.ofSeconds(5);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Making space may take two steps: the newest segment ends, and then it is deleted. */
    private static final int FULL_DISK_RETRIES = 2;

    /** Well below the silence that causes an election. */
    private static final Duration STALL = Duration.ofMillis(100);

    private final JournalConfig config;
    private final InstantSource clock;
    private final WriterLock lock;
    private final SegmentWriter writer;
    private final RecordCodec codec = new RecordCodec();
    private final ByteBuffer frame; // where a record is encoded before it is appended
    private final Object writing = new Object(); // held by each change and by close
    private final GroupSync sync;
    private final SegmentStore segments;
    private final SegmentLifecycle lifecycle;
    private final BackgroundTask retries =
            new BackgroundTask("journal-retry", RETRY_NANOS, this::retryFirst, (reason, e) -> {});
    private volatile long appendingSinceNanos; // 0 while no record is being appended
    private volatile SegmentStart.Boot boot;
    private volatile long lastIndex;
    private volatile Ballot ballot;
    private boolean endsWithBallot; // no record has followed the last one that was saved
    private volatile long committedIndex;
    private volatile Runnable segmentListener = () -> {};
    private volatile Runnable placeCheck = () -> {};
    private volatile Runnable spaceCheck = () -> {};
    private long checkedBytes; // what the writer had allocated at the last space check
    private volatile long refusedBytes;
    private volatile boolean isSuspended;
    private volatile String obstacle = ""; // why deleted files are not restored, if that is known
    private JournalException leaving; // null before handOver; guarded by writing
    private volatile boolean isClosed;

    private ChronicleJournal(
            JournalConfig config, InstantSource clock, WriterLock lock, JournalScan found)
            throws IOException {
        SegmentTable table = new SegmentTable(found.segments);
        int newestCycle =
                table.isEmpty() ? JournalDirectory.cycleOf(clock.millis()) : table.newest().cycle();
        this.config = config;
        this.clock = clock;
        this.lock = lock;
        this.boot = found.nextBoot();
        this.lastIndex = table.isEmpty() ? config.coveredIndex() : found.records.lastIndex;
        this.ballot = found.records.ballot;
        this.committedIndex = found.records.committedIndex;
        this.writer = new SegmentWriter(config.directory(), newestCycle, config.writeMethod());
        this.frame = writer.frame;
        this.sync = new GroupSync(config, writer, this::lastIndex);
        this.segments = new SegmentStore(config.directory(), table, this::lastIndex);
        this.lifecycle = new SegmentLifecycle(config, clock, found, writer, sync, segments);
    }

    // --- opening --------------------------------------------------------------------------------

    /**
     * Opens a journal for writing, or creates it. {@link ReadOnlyJournal} reads one.
     *
     * @throws JournalException {@code IN_USE} if it has a writer, in any process
     * @throws IllegalStateException if Java runs without the options that the message names
     */
    public static ChronicleJournal open(JournalConfig config, InstantSource clock)
            throws JournalException {
        return open(config, clock, false);
    }

    /**
     * As {@link #open}, but continues the newest segment if its writer was killed or has
     * {@linkplain #handOver handed over} since the machine's boot, and had met no disk error. That
     * needs no sync, whereas a new segment needs three. The directory must be as that writer left
     * it, and not an older copy.
     */
    public static ChronicleJournal resume(JournalConfig config, InstantSource clock)
            throws JournalException {
        try {
            return open(config, clock, true);
        } catch (JournalException e) {
            if (e.reason() != Reason.FAILED
                    || Files.notExists(config.directory().resolve(JournalDirectory.FAILED))) {
                throw e;
            }
            return open(config, clock, false); // the sync of a resumed vote has failed
        }
    }

    private static ChronicleJournal open(JournalConfig config, InstantSource clock, boolean resumes)
            throws JournalException {
        requireJvmOptions();
        JournalDirectory.createDirectory(config.directory());
        WriterLock lock = WriterLock.take(config.directory());
        try {
            return open(config, clock, lock, resumes);
        } catch (JournalException | RuntimeException | Error e) {
            lock.close();
            throw e;
        }
    }

    private static ChronicleJournal open(
            JournalConfig config, InstantSource clock, WriterLock lock, boolean resumes)
            throws JournalException {
        Path directory = config.directory();
        JournalDirectory.deleteLeftOvers(directory);
        JournalScan found = JournalScan.of(config);
        if (found.damage != null) {
            throw new JournalException(
                    Reason.DAMAGED, found.damage.sentence() + "; run 'jpmxcfs journal verify'");
        }
        ChronicleJournal journal;
        try {
            found.starts.update(directory, found.segments);
            journal = new ChronicleJournal(config, clock, lock, found);
        } catch (IOException e) {
            throw IoErrors.notWritten("cannot prepare the journal " + directory, directory, e);
        }
        journal.start(found, resumes && found.isResumable());
        return journal;
    }

    /** Chronicle uses internals of the JDK, and its own errors do not name the remedy. */
    private static void requireJvmOptions() {
        Module jdk = Object.class.getModule();
        Module chronicle = Jvm.class.getModule();
        if (!jdk.isOpen("java.lang.reflect", chronicle)
                || !jdk.isOpen("sun.nio.ch", chronicle)
                || !jdk.isExported("jdk.internal.ref", chronicle)) {
            throw new IllegalStateException(
                    "the journal needs access to internals of the JDK; start Java with"
                            + " --add-opens java.base/java.lang.reflect=ALL-UNNAMED"
                            + " --add-opens java.base/sun.nio.ch=ALL-UNNAMED"
                            + " --add-exports java.base/jdk.internal.ref=ALL-UNNAMED");
        }
    }

    private void start(JournalScan found, boolean resumes) throws JournalException {
        try {
            if (!resumes || !lifecycle.resume(found)) {
                lifecycle.beginFirst(beginningAt(lastIndex + 1, false));
            }
        } catch (JournalException e) {
            close();
            throw e;
        }
        sync.task.start();
        if (lifecycle.obstacle().isPresent()) {
            LOG.warn(lifecycle.obstacle().get().getMessage());
            retries.startAfter(RETRY_NANOS);
        }
    }

    /** Makes the journal writable although no change asks for that, and without making space. */
    private long retryFirst() throws JournalException {
        synchronized (writing) {
            if (!isClosed && lifecycle.obstacle().isPresent()) {
                beginSegment(lastIndex + 1, false);
            }
        }
        return BackgroundTask.END;
    }

    @Override
    public void requireWritable() throws JournalException {
        Optional<JournalException> refusal = lifecycle.obstacle();
        if (refusal.isPresent()) {
            throw IoErrors.repeated(refusal.get());
        }
    }

    /** Frees the space that a journal sets aside, if the disk has little. */
    public static void releaseReserve(Path directory) {
        new DiskReserve(directory.resolve(JournalDirectory.QUEUE)).releaseForStart();
    }

    /** Checks what is stored; the latest appends of an active writer may be missed. */
    public static JournalSummary summarize(JournalConfig config) throws JournalException {
        return JournalSummary.of(JournalScan.of(config));
    }

    // --- state ----------------------------------------------------------------------------------

    /** The settings that it was opened with. */
    public JournalConfig config() {
        return config;
    }

    /** Identity of this journal, chosen when it was created. */
    public UUID id() {
        return lifecycle.journalId();
    }

    @Override
    public long firstIndex() {
        SegmentTable table = segments.segments();
        return table.isEmpty() ? config.coveredIndex() + 1 : table.firstIndex();
    }

    @Override
    public long lastIndex() {
        return lastIndex;
    }

    public JournalStat stat() {
        SegmentFile newest = writer.file();
        long newestBytes = newest == null ? 0 : newest.allocatedTo();
        return JournalStat.of(
                config.directory(),
                segments.segments(),
                segments::compressedBytes,
                newestBytes,
                lastIndex);
    }

    @Override
    public JournalReader reader(long fromIndex, RecordPosition near) throws JournalException {
        if (fromIndex < firstIndex() || fromIndex > lastIndex + 1) {
            throw new IllegalArgumentException(
                    "no entry %d; the journal holds %d to %d"
                            .formatted(fromIndex, firstIndex(), lastIndex));
        }
        return near != null && holds(fromIndex, near)
                ? new SegmentReader(segments, fromIndex, near)
                : segments.reader(fromIndex);
    }

    @Override
    public EntryLookup lookup() {
        return new SegmentLookup(this, segments.segments());
    }

    @Override
    public boolean holds(long index, RecordPosition position) {
        return index <= lastIndex && segments.segments().holds(index, position);
    }

    /** The entries that exist at present. Reading those that are dropped meanwhile fails. */
    public EntrySource snapshot(long lastIndex) {
        return new ReadOnlyJournal.Snapshot(
                segments.segments(), Math.min(lastIndex, this.lastIndex), segments.onDamage());
    }

    /** Calls {@code listener} whenever a later reader or a rewrite meets a damaged segment. */
    public void onDamage(Runnable listener) {
        segments.onDamage(listener);
    }

    // --- appending ------------------------------------------------------------------------------

    @Override
    public void append(Entry entry) throws JournalException {
        requireIndex(entry, lastIndex + 1);
        synchronized (writing) {
            appendRecords(record -> codec.encodeEntry(entry, frame), 1);
            lastIndex = entry.index();
        }
        sync.appended(lastIndex, 1);
    }

    /** {@inheritDoc} Chronicle's appender takes one entry at a time, as it makes no calls. */
    @Override
    public int appendBatch(List<Entry> entries, long newCommittedIndex) throws JournalException {
        long firstIndex = lastIndex + 1;
        int count = entries.size();
        IntUnaryOperator encoder =
                record -> {
                    if (record == count) {
                        return codec.encodeCommitted(
                                newCommittedIndex, firstIndex + count - 1, frame);
                    }
                    requireIndex(entries.get(record), firstIndex + record);
                    return codec.encodeEntry(entries.get(record), frame);
                };
        int added;
        synchronized (writing) {
            int written =
                    appendRecords(encoder, newCommittedIndex > committedIndex ? count + 1 : count);
            added = Math.min(written, count);
            lastIndex = firstIndex + added - 1;
            if (written > count) {
                committedIndex = newCommittedIndex;
            }
        }
        sync.appended(lastIndex, added);
        return added;
    }

    private static void requireIndex(Entry entry, long index) {
        if (entry.index() != index) {
            throw new IllegalArgumentException(
                    "entry " + entry.index() + " cannot follow entry " + (index - 1));
        }
    }

    @Override
    public Ballot ballot() {
        return ballot;
    }

    @Override
    public void saveBallot(Ballot newBallot) throws JournalException {
        synchronized (writing) {
            requireStaying();
            appendRecords(record -> codec.encodeBallot(newBallot, lastIndex, frame), 1);
            sync.syncRecords();
            ballot = newBallot;
            endsWithBallot = true;
        }
    }

    @Override
    public long committedIndex() {
        return committedIndex;
    }

    @Override
    public void saveCommitted(long index) throws JournalException {
        synchronized (writing) {
            appendRecords(record -> codec.encodeCommitted(index, lastIndex, frame), 1);
            committedIndex = index;
        }
    }

    /**
     * Calls {@code check} on the thread that appends: after the journal has grown, and before a
     * record is refused for lack of space. It may block while another thread makes space.
     */
    public void setSpaceCheck(Runnable check) {
        spaceCheck = check;
    }

    @Override
    public void awaitSpace(long bytes) {
        synchronized (writing) {
            if (!isClosed && DiskSpace.freeBytes(config.directory()) < bytes) {
                refusedBytes = bytes;
                spaceCheck.run();
                refusedBytes = 0;
            }
        }
    }

    /** See {@link SegmentWriter#append}. */
    private int appendRecords(IntUnaryOperator encoder, int count) throws JournalException {
        endsWithBallot = false;
        appendingSinceNanos = System.nanoTime();
        try {
            return appendOrMakeSpace(encoder, count);
        } finally {
            appendingSinceNanos = 0;
        }
    }

    /** For how long the present append has waited, as for a disk that hangs; 0 if none runs. */
    public long runningAppendMillis() {
        long sinceNanos = appendingSinceNanos;
        return sinceNanos == 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNanos);
    }

    private int appendOrMakeSpace(IntUnaryOperator encoder, int count) throws JournalException {
        writer.requireUsable();
        awaitFiles();
        if (checkedBytes != writer.allocatedBytes()) {
            checkedBytes = writer.allocatedBytes();
            spaceCheck.run();
        }
        for (int attempt = 0; ; attempt++) {
            try {
                prepare();
                return writer.append(encoder, count, lifecycle.positionLimit());
            } catch (JournalException e) {
                makeSpace(e, attempt, () -> encoder.applyAsInt(0));
            }
        }
    }

    /** Runs the space check for a refused record, or throws if no further attempt is due. */
    private void makeSpace(JournalException refusal, int attempt, IntSupplier recordBytes)
            throws JournalException {
        if (refusal.reason() != Reason.FULL || isSuspended || attempt == FULL_DISK_RETRIES) {
            throw refusal;
        }
        refusedBytes = recordBytes.getAsInt() + lifecycle.neededBytes();
        spaceCheck.run();
        refusedBytes = 0;
    }

    /**
     * The free space that a refused record needs while it waits for the space check; else 0. After
     * a disk error, that includes the copy of the newest segment.
     */
    public long refusedBytes() {
        return refusedBytes;
    }

    /** Begins a segment if there is none or the newest has reached its age or size. */
    private void prepare() throws JournalException {
        boolean isUsable = lifecycle.isAppendable();
        if (!isUsable || (leaving == null && lifecycle.isDue())) {
            try {
                beginSegment(lastIndex + 1, false);
            } catch (JournalException e) {
                if (!isUsable || writer.file() == null || e.reason() != Reason.FULL) {
                    throw e;
                } // otherwise the newest segment may still have space
            }
        }
    }

    // --- syncing --------------------------------------------------------------------------------

    @Override
    public void sync(long index) throws JournalException {
        sync.sync(index);
    }

    @Override
    public long syncedIndex() {
        return sync.syncedIndex();
    }

    public void setSyncRule(SyncRule rule) {
        sync.setRule(rule);
    }

    public SyncStatus syncStatus() {
        return sync.status(
                writer.failure().or(() -> lifecycle.obstacle().map(JournalException::getMessage)));
    }

    /** For how long the disk has not finished the present sync of entries; 0 if none runs. */
    public long runningSyncMillis() {
        return sync.runningSyncMillis();
    }

    // --- segments -------------------------------------------------------------------------------

    /** Calls {@code listener} for each new segment, on the thread that appends. */
    public void onSegment(Runnable listener) {
        segmentListener = listener;
    }

    /**
     * Keeps a slow disk, as during a backup, from holding up more than it must. Once the host has
     * many dirty pages, or an append has stalled, the rest of the segment is written by system
     * calls, which stop no other thread. And a segment may exceed its age and size, since the next
     * one would cost several slow syncs.
     */
    public void adaptToSlowDisk() {
        WriteMethod method = config.writeMethod();
        avoidStores(
                STALL,
                method == WriteMethod.AUTO
                        ? new DirtyPages()::areMany
                        : () -> method == WriteMethod.CALLS);
        lifecycle.postponeOnSlowDisk();
    }

    void avoidStores(Duration stall, BooleanSupplier isDiskBusy) {
        writer.avoidStores(stall, isDiskBusy);
    }

    void postponeSegmentsUnless(BooleanSupplier isQuick) {
        lifecycle.postponeUnless(isQuick);
    }

    private void beginSegment(long firstIndex, boolean isRestart) throws JournalException {
        requireStaying();
        placeCheck.run();
        awaitFiles();
        Beginning beginning = beginningAt(firstIndex, isRestart);
        boolean wasRefusing = lifecycle.obstacle().isPresent();
        lifecycle.begin(
                beginning,
                () -> {
                    lastIndex = firstIndex - 1;
                    committedIndex = beginning.committedIndex();
                });
        if (wasRefusing) {
            LOG.info("the journal {} accepts changes again", config.directory());
        }
        segmentListener.run();
    }

    private Beginning beginningAt(long firstIndex, boolean isRestart) {
        return new Beginning(
                firstIndex, isRestart, ballot, isRestart ? firstIndex - 1 : committedIndex, boot);
    }

    @Override
    public void truncateFrom(long index) throws JournalException {
        if (index < firstIndex() || index > lastIndex + 1) {
            throw new IllegalArgumentException(
                    "cannot truncate from " + index + ", the last entry is " + lastIndex);
        }
        writer.requireUsable();
        Invariants.check(
                index > committedIndex, "truncated from %d, final up to %d", index, committedIndex);
        if (index <= lastIndex) {
            changeSegment(index, false);
        }
    }

    @Override
    public void restartAt(long nextIndex) throws JournalException {
        changeSegment(nextIndex, true);
    }

    private void changeSegment(long firstIndex, boolean isRestart) throws JournalException {
        synchronized (writing) {
            writer.requireUsable();
            for (int attempt = 0; ; attempt++) {
                try {
                    beginSegment(firstIndex, isRestart);
                    return;
                } catch (JournalException e) {
                    makeSpace(e, attempt, () -> RecordCodec.HEADER_BYTES);
                }
            }
        }
    }

    /** Number of the segment that began with the last restart; 0 if there is none any more. */
    public long restartSegment() {
        return segments.segments().restartNumber();
    }

    /** Whether it had entries before its first one, which were dropped. */
    public boolean hasDroppedEntries() {
        return segments.segments().hasDroppedEntries();
    }

    @Override
    public Doubt doubt() {
        return boot.doubt();
    }

    @Override
    public void clearDoubt() throws JournalException {
        writer.requireUsable();
        SegmentStart.Boot before = boot;
        if (before.doubt() == Doubt.NONE) {
            return;
        }
        boot = new SegmentStart.Boot(before.id(), Doubt.NONE);
        try {
            changeSegment(lastIndex + 1, false);
        } catch (JournalException e) {
            boot = before;
            throw e;
        }
    }

    @Override
    public void dropBefore(long index) throws JournalException {
        writer.requireUsable();
        segments.dropBefore(index);
    }

    /**
     * As {@link #dropBefore}, for a full disk: it does not wait for readers in any process, and
     * frees the space of segments that they have open. Those readers fail.
     */
    public void discardBefore(long index) throws JournalException {
        writer.requireUsable();
        segments.discardBefore(index);
    }

    /** What {@link #firstIndex} would be after {@link #dropBefore}, with present readers. */
    public long firstIndexAfterDrop(long index) throws JournalException {
        return segments.firstIndexAfterDrop(index);
    }

    /**
     * Compresses the oldest closed segment that is not compressed yet. Returns whether there may be
     * more to do at once. {@code pace} gets the nanoseconds of each part of a few milliseconds;
     * false ends the work, and the next call begins again.
     */
    public boolean compressNext(LongPredicate pace) throws JournalException {
        writer.requireUsable();
        return segments.compressNext(pace);
    }

    /**
     * Replaces entries in the ended segments, to remove a content. After a crash or an error, call
     * it again. Readers that have a segment open still see its old entries.
     *
     * @param sinceMillis segments that ended before this time are left out
     * @param edit returns the replacement of an entry, which takes as many bytes, or the entry
     *     itself. It also gets entries that were truncated
     * @return false if {@code pace} has ended the work, or the disk has no space for a copy
     * @throws JournalException {@code DAMAGED} if a segment is, after all others were rewritten
     */
    public boolean rewrite(long sinceMillis, UnaryOperator<Entry> edit, LongPredicate pace)
            throws JournalException {
        writer.requireUsable();
        return segments.rewrite(sinceMillis, edit, pace);
    }

    /** Replaces the files of ended segments, as {@link JournalFiles#fill} does. */
    @FunctionalInterface
    public interface SegmentRepair {
        void run() throws IOException;
    }

    /** Runs a repair, beside which no segment is compressed, rewritten or deleted. */
    public void repairEnded(SegmentRepair repair) throws IOException {
        segments.repair(repair);
    }

    /** Index of the first entry that may have been appended at a time or later. */
    public long firstIndexSince(long timeMillis) {
        return segments.segments().firstIndexSince(timeMillis);
    }

    /** Makes the next append begin a new segment, so that the present one can be rewritten. */
    public void endSegment() {
        lifecycle.requestEnd();
    }

    /** Carries out a pending {@link #endSegment}, for a writer that appends nothing at present. */
    public void finishSegmentEnd() throws JournalException {
        synchronized (writing) {
            if (!isClosed && lifecycle.isEndRequested()) {
                writer.requireUsable();
                prepare();
            }
        }
    }

    /** Whether {@link #endSegment} waits for an append. */
    public boolean isSegmentEnding() {
        return lifecycle.isEndRequested();
    }

    // --- deleted files --------------------------------------------------------------------------

    /**
     * Calls {@code check} after each sync and before each new segment, on the thread that does
     * either. It must not block, and may {@link #suspend}.
     */
    public void setPlaceCheck(Runnable check) {
        placeCheck = check;
        sync.onSync(check);
    }

    /** Whether the path of the newest segment still leads to it. */
    public boolean isInPlace() {
        try {
            // Only a new segment or a copy can make it look otherwise, and those hold the lock.
            return isNewestInPlace() || sync.exclusively(this::isNewestInPlace);
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether all segments exist. */
    public boolean isWhole() {
        return isInPlace() && segments.isWhole();
    }

    /** Delays changes until {@link #restoreFiles} or {@link #resume}, each for 5 s at most. */
    public void suspend() {
        isSuspended = true;
    }

    /** Notes why the files could not be restored, for the changes that are refused meanwhile. */
    public void explainSuspension(String reason) {
        obstacle = reason;
    }

    public void resume() {
        isSuspended = false;
        obstacle = "";
    }

    private void awaitFiles() throws JournalException {
        if (isSuspended && !Polling.await(RESUMED_WITHIN, () -> !isSuspended)) {
            sync.syncRecords(); // throws if the disk has failed, where all files look deleted
            throw new JournalException(
                    Reason.FULL,
                    "the files of the journal %s were deleted and cannot be written again yet: %s"
                            .formatted(
                                    config.directory(),
                                    obstacle.isEmpty()
                                            ? "the files are still being restored; try again"
                                            : obstacle));
        }
    }

    /**
     * Writes deleted, moved or replaced files again, as far as they are still open, and accepts
     * changes again. Files in their place are kept under dated names. Returns the closed segments
     * that are lost; the journal begins after them.
     */
    public List<Path> restoreFiles() throws JournalException {
        Path directory = config.directory();
        JournalDirectory.createDirectory(directory);
        try {
            sync.syncRecords();
            List<Path> lost = sync.exclusively(this::restoreSegments);
            resume();
            return lost;
        } catch (IOException e) {
            throw IoErrors.failed("cannot restore the journal " + directory, e);
        }
    }

    private boolean isNewestInPlace() {
        return writer.file() == null || writer.file().isInPlace();
    }

    private List<Path> restoreSegments() throws IOException {
        if (!isNewestInPlace()) {
            JournalDirectory.putAside(segments.segments().newest().file(), clock.instant());
            writer.file().copyInPlace(writer.position());
        }
        return segments.forgetMissing(clock.instant());
    }

    // --- closing --------------------------------------------------------------------------------

    /**
     * Also ends the probes of the disk, and syncs the last entries if the disk has been quick. Call
     * it before {@link #handOver}.
     */
    @Override
    public void stopSyncing() throws JournalException {
        retries.stopWithoutLimit();
        lifecycle.stopSyncing();
        sync.stop();
        boolean isBusy;
        synchronized (writing) {
            isBusy = writer.isDiskBusy();
        }
        if (!isBusy && sync.isQuickerThan(SegmentLifecycle.QUICK_SYNC_MAX)) {
            sync.sync(lastIndex);
        }
    }

    /**
     * Prepares the end of this process without {@link #close}, for a successor that will {@link
     * #resume}. No sync begins from here on, because a process cannot end during one; the successor
     * syncs first thing. Entries can still be appended, but whatever needs a sync is refused as
     * {@code UNAVAILABLE}.
     */
    public void handOver() throws JournalException {
        synchronized (writing) {
            leaving =
                    new JournalException(
                            Reason.UNAVAILABLE,
                            "the journal %s is being handed over to the next daemon; try again"
                                    .formatted(config.directory()));
            sync.refuse(leaving);
            if (endsWithBallot) {
                saveCommitted(committedIndex); // shows the successor that the ballot is synced
            }
        }
    }

    /** Whether {@link #handOver} was called, so that this process must begin no sync. */
    public boolean isHandedOver() {
        synchronized (writing) {
            return leaving != null;
        }
    }

    private void requireStaying() throws JournalException {
        if (leaving != null) {
            throw IoErrors.repeated(leaving);
        }
    }

    /** Syncs, records that the journal was closed, and closes it. Open readers fail afterwards. */
    @Override
    public void close() throws JournalException {
        retries.askToStop();
        synchronized (writing) {
            if (!isClosed) {
                isClosed = true;
                closeFiles();
            }
        }
    }

    private void closeFiles() throws JournalException {
        try {
            sync.stop();
            if (writer.file() != null && writer.failure().isEmpty() && leaving == null) {
                writer.appendLast(codec.encodeStopped(lastIndex, frame));
                sync.syncRecords();
            }
        } finally {
            try (lock) {
                sync.exclusively(() -> {
                    writer.close();
                    return null;
                });
            }
        }
    }
}
