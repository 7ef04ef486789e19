package org.jpmxcfs.log.chronicle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalException.Reason;
import org.jpmxcfs.log.util.DiskProbe;
import org.jpmxcfs.log.util.DiskSpace;

/**
 * Ends, begins and resumes the segments of a {@link ChronicleJournal}.
 *
 * <p>A <em>segment</em> is one file of the journal: a {@link SegmentStart}, further records, and a
 * closing mark once it has ended. It is <em>open</em> while the {@link SegmentWriter} appends to
 * it. It ends at its size or age, on request, or when entries are truncated. The <em>found</em>
 * segment is the newest one of the previous writer: it is either resumed, and thus open again, or
 * closed before the next segment begins.
 *
 * <p>If the disk is full, failing or read-only, this writer's first segment may not begin. The
 * journal can then be read, {@link #obstacle} says why it cannot be changed, and {@link #begin} may
 * be called again.
 *
 * <p>After a disk error, the found segment is replaced by a copy. The kernel keeps a page that it
 * could not write in its cache, but marks it clean: reads show records that the disk lacks, and no
 * sync writes them. A power failure would leave a hole there, and cost all later entries. A found
 * segment that a person has gzipped is also replaced by a copy, because it cannot be closed.
 *
 * <p>Only the thread that appends may use this class, except where a method says otherwise.
 *
 * <p>These invariants hold:
 *
 * <ul>
 *   <li>At most one segment is open, and it is the newest.
 *   <li>A segment gets its name only after its first record and all earlier segments are on stable
 *       storage. A power failure can therefore shorten only the newest segment.
 *   <li>No record of a resumed segment counts as synced until this writer has synced it.
 *   <li>No sync of entries runs while one segment replaces another.
 * </ul>
 */
final class SegmentLifecycle {
    /** At this speed, an append can afford the syncs of a new segment. */
    static final Duration QUICK_SYNC_MAX = Duration.ofMillis(250);

    private static final Duration PROBE_VALID = Duration.ofSeconds(5);

    /** A segment from further in the future was begun while the clock was wrong. */
    private static final long CLOCK_ERROR_MILLIS_MAX = 86_400_000;

    /** When a resumed segment gives way to one of Chronicle's appender: well after the start. */
    private static final long RESUMED_MILLIS = 60_000;

    /** What a copy of the found segment must leave free, for the next segment and the database. */
    private static final long COPY_MARGIN_BYTES = 1 << 20;

    // An attempt may write a whole segment, so the pause after a failed one doubles in this range.
    private static final long PAUSE_MILLIS_MIN = 1_000;
    private static final long PAUSE_MILLIS_MAX = 30_000;

    private final JournalConfig config;
    private final InstantSource clock;
    private final UUID journalId;
    private final SegmentWriter writer;
    private final GroupSync sync;
    private final SegmentStore segments;
    private final DiskProbe probe;
    private final RecordCodec codec = new RecordCodec();
    private final long foundBytes; // size of the found segment, with its closing mark
    private Path unclosed; // that segment while it is neither resumed nor closed; otherwise null
    private boolean mustCopyFound; // it has failed or is gzipped, and no copy has replaced it yet
    private boolean isFoundSynced;
    private final long foundLastIndex;
    private Path unfinished; // a file after that segment, without entries; null for none
    private volatile JournalException obstacle; // null unless the first segment could not begin
    private volatile long neededBytes; // for the copy, if the last attempt has lacked them; else 0
    private long pausedMillis; // when the last pause between two attempts began
    private long pauseMillis; // its length; 0 before the first
    private volatile BooleanSupplier isDiskQuick = () -> true;
    private OptionalLong postponedMillis = OptionalLong.empty(); // since when a segment is due
    private long dueMillis = Long.MAX_VALUE; // when a resumed segment ends, if before its limits
    private volatile boolean isEndRequested;

    /** The state of the journal with which a segment begins; see {@link SegmentStart}. */
    record Beginning(
            long firstIndex,
            boolean isRestart,
            Ballot ballot,
            long committedIndex,
            SegmentStart.Boot boot) {}

    SegmentLifecycle(
            JournalConfig config,
            InstantSource clock,
            JournalScan found,
            SegmentWriter writer,
            GroupSync sync,
            SegmentStore segments) {
        SegmentTable table = segments.segments();
        this.config = config;
        this.clock = clock;
        this.journalId = table.isEmpty() ? UUID.randomUUID() : table.newest().start().journal();
        this.writer = writer;
        this.sync = sync;
        this.segments = segments;
        Path probed = config.directory().resolve(JournalDirectory.QUEUE).resolve("probe");
        this.probe =
                new DiskProbe(() -> DiskProbe.syncNewFile(probed), QUICK_SYNC_MAX, PROBE_VALID);
        this.foundBytes =
                found.newest == null ? 0 : JournalDirectory.closedBytes(found.newest.offset());
        this.mustCopyFound = found.hasWriterFailed;
        this.foundLastIndex = sync.syncedIndex();
        this.unfinished = found.unfinished;
        if (found.newest != null && found.newest.end() != SegmentScan.End.CLOSED) {
            unclosed = table.newest().file();
            mustCopyFound |= JournalDirectory.isGzipped(unclosed);
        }
    }

    /** The journal that each segment names. Any thread may ask. */
    UUID journalId() {
        return journalId;
    }

    // --- the found segment ----------------------------------------------------------------------

    /** Opens the found segment again. Returns false if the disk does not allow even that. */
    boolean resume(JournalScan found) throws JournalException {
        try {
            writer.resume(unclosed, found.newest.offset());
        } catch (IOException e) {
            noteDiskError(e);
            return false;
        }
        unclosed = null;
        dueMillis = writer.hasAppender() ? clock.millis() + RESUMED_MILLIS : Long.MAX_VALUE;
        long syncedIndex = indexBeforeFound();
        sync.syncedUpTo(syncedIndex);
        sync.appended(foundLastIndex, foundLastIndex - syncedIndex);
        if (found.records.endsWithBallot()) {
            sync.syncRecords(); // the caller may give this vote, which must not be lost then
        }
        return true;
    }

    private long indexBeforeFound() {
        return segments.segments().newest().start().firstIndex() - 1;
    }

    /**
     * Begins this writer's first segment, which continues the found one, or notes the {@link
     * #obstacle}. Without a found segment there is nothing to read, and a failure is thrown.
     */
    void beginFirst(Beginning beginning) throws JournalException {
        try {
            begin(beginning, () -> {});
        } catch (JournalException e) {
            if (!e.isTemporary() || segments.segments().isEmpty()) {
                throw e;
            }
            if (!isFoundSynced && (mustCopyFound || !trySyncFound())) {
                sync.syncedUpTo(indexBeforeFound());
                sync.refuse(e);
            }
        }
    }

    /** Why the first segment has not begun; empty if it has. Any thread may ask. */
    Optional<JournalException> obstacle() {
        return Optional.ofNullable(obstacle);
    }

    /** The free space for which the copy of the found segment waits; else 0. Any thread may ask. */
    long neededBytes() {
        return neededBytes;
    }

    /** Unlike closing the found segment, a sync needs neither space nor the right to write. */
    private boolean trySyncFound() {
        try {
            syncFound();
            return true;
        } catch (JournalException _) {
            return false;
        }
    }

    /** Leaves the found segment closed, synced, and the last file of the journal. */
    private void endFound() throws JournalException {
        try {
            if (unfinished != null) {
                Files.deleteIfExists(unfinished);
                unfinished = null;
            }
        } catch (IOException e) {
            throw notYetWritten("cannot delete " + unfinished, e);
        }
        if (mustCopyFound) {
            copyFound();
        } else if (unclosed != null) {
            closeFound();
        } else if (!isFoundSynced) {
            syncFound(); // its writer may have been killed between the closing mark and its sync
        }
        unclosed = null;
        isFoundSynced = true;
        sync.syncedUpTo(foundLastIndex);
    }

    private void syncFound() throws JournalException {
        SegmentTable table = segments.segments();
        try {
            if (!table.isEmpty()) {
                DurableFiles.sync(JournalDirectory.storedFile(table.newest().file()));
            }
        } catch (IOException e) {
            noteDiskError(e);
            throw notYetWritten("cannot sync the journal " + config.directory(), e);
        }
    }

    /** Closes the last segment of the previous run. With copy-on-write, that needs space. */
    private void closeFound() throws JournalException {
        try {
            if (Files.exists(unclosed)) {
                SegmentFile.close(unclosed, foundBytes - JournalDirectory.CLOSE_MARK_BYTES);
            }
        } catch (IOException e) {
            noteDiskError(e);
            throw notYetWritten("cannot close " + unclosed, e);
        }
    }

    /** A write that was refused beforehand has left no page that the disk lacks. */
    private void noteDiskError(IOException cause) {
        if (!SystemError.isDiskFull(cause) && !SystemError.EROFS.isReasonOf(cause)) {
            mustCopyFound = true;
            JournalDirectory.markFailed(config.directory());
        }
    }

    private JournalException notYetWritten(String what, IOException cause) {
        return IoErrors.notYetWritten(what, config.directory(), cause);
    }

    /**
     * Replaces the found segment, if any, by a closed copy. The mark stays until that is synced.
     */
    private void copyFound() throws JournalException {
        SegmentTable table = segments.segments();
        boolean exists =
                !table.isEmpty() && (Files.exists(table.newest().file()) || isFoundGzipped());
        if (exists && lacksSpaceForCopy()) {
            throw noSpaceForCopy();
        }
        try {
            if (exists) {
                replaceByCopy(table.newest());
            }
            Files.deleteIfExists(config.directory().resolve(JournalDirectory.FAILED));
        } catch (IOException e) {
            if (SystemError.isDiskFull(e)) {
                pause(); // the free space has not shown it, as with a quota of btrfs
                throw noSpaceForCopy();
            }
            throw notYetWritten(
                    "cannot copy the newest segment of %s %s"
                            .formatted(config.directory(), reasonForCopy()),
                    e);
        }
        mustCopyFound = false;
    }

    private boolean isFoundGzipped() {
        SegmentTable table = segments.segments();
        return !table.isEmpty() && JournalDirectory.isGzipped(table.newest().file());
    }

    private String reasonForCopy() {
        return isFoundGzipped() ? "out of its gzip file" : "after a disk error";
    }

    /** A copy that does not fit would fill the disk, for other programs too. */
    private boolean lacksSpaceForCopy() {
        boolean isKnown = config.directory().toFile().getTotalSpace() > 0;
        return isKnown && DiskSpace.freeBytes(config.directory()) < foundBytes + COPY_MARGIN_BYTES;
    }

    private JournalException noSpaceForCopy() {
        neededBytes = foundBytes + COPY_MARGIN_BYTES;
        return new JournalException(
                Reason.FULL,
                "the journal %s needs %d MiB of free space to copy its newest segment %s; changes are refused until then: free that space on its disk"
                        .formatted(
                                config.directory(),
                                ((neededBytes - 1) >> 20) + 1,
                                reasonForCopy()));
    }

    /** Writing in place would not do: the file system may count those blocks as never written. */
    private void replaceByCopy(Segment found) throws IOException {
        Path queue = config.directory().resolve(JournalDirectory.QUEUE);
        Path copy = queue.resolve(JournalDirectory.COPYING);
        long end = foundBytes - JournalDirectory.CLOSE_MARK_BYTES;
        JournalDirectory.createDirectory(queue);
        try {
            Repair.copyClosed(found.file(), end, copy);
            // The kernel may have evicted such a page since the scan.
            SegmentScan.Found copied = SegmentScan.walk(copy, (_, _) -> true);
            if (copied.end() != SegmentScan.End.CLOSED || copied.offset() != end) {
                throw new IOException("records that the disk has not written are lost");
            }
            boolean wasGzipped = isFoundGzipped();
            DurableFiles.move(copy, found.file());
            if (wasGzipped) {
                Files.deleteIfExists(JournalDirectory.compressed(found.file()));
            }
        } finally {
            Files.deleteIfExists(copy); // it may have filled the disk
        }
    }

    // --- when a segment ends --------------------------------------------------------------------

    /** Lets a segment exceed its age and size while syncs are slow. Any thread may call it. */
    void postponeOnSlowDisk() {
        postponeUnless(probe::isQuick);
    }

    /** Waits for a running probe of the disk, which counts as slow from now on. Any thread. */
    void stopSyncing() {
        probe.stop();
    }

    void postponeUnless(BooleanSupplier isQuick) {
        isDiskQuick = isQuick;
    }

    /** Makes the open segment due, however slow the disk is. Any thread may call it. */
    void requestEnd() {
        isEndRequested = true;
    }

    /** Any thread may ask. */
    boolean isEndRequested() {
        return isEndRequested;
    }

    /** Whether a segment is open, and its file has not been replaced by a copy. */
    boolean isAppendable() {
        return writer.file() != null && !writer.file().isCopied();
    }

    /** The position in the open segment at which a write takes no further record. */
    long positionLimit() {
        // A segment that has reached its size may wait for a quick disk until twice that.
        long size = config.segmentBytes();
        return writer.position() < size ? size : 2 * size;
    }

    /** Whether the open segment should end before the next append. */
    boolean isDue() {
        if (isEndRequested) {
            return true;
        }
        long now = clock.millis();
        long age = now - segments.segments().newest().start().timeMillis();
        boolean hasReachedLimit =
                writer.position() >= config.segmentBytes()
                        || age >= config.segmentMillis()
                        || now >= dueMillis
                        || age <= -CLOCK_ERROR_MILLIS_MAX;
        return hasReachedLimit && (isOverdue(now) || isDiskQuick.getAsBoolean());
    }

    /** A segment waits for a slow disk, but may not take twice its size, or half its time more. */
    private boolean isOverdue(long nowMillis) {
        if (postponedMillis.isEmpty()) {
            postponedMillis = OptionalLong.of(nowMillis);
        }
        return writer.position() / 2 >= config.segmentBytes()
                || Math.abs(nowMillis - postponedMillis.getAsLong()) >= config.segmentMillis() / 2;
    }

    // --- the next segment -----------------------------------------------------------------------

    /**
     * Ends the open or found segment, and begins the next one.
     *
     * @param begun runs once the segment is on stable storage, before any reader can see it
     */
    void begin(Beginning beginning, Runnable begun) throws JournalException {
        if (writer.hasBegun()) {
            beginNext(beginning, begun);
            return;
        }
        if (Math.abs(clock.millis() - pausedMillis) < pauseMillis) {
            throw IoErrors.repeated(obstacle);
        }
        try {
            neededBytes = 0;
            endFound();
            beginNext(beginning, begun);
            obstacle = null;
        } catch (JournalException e) {
            obstacle = e;
            if (e.reason() != Reason.FULL) {
                pause();
            }
            throw e;
        }
    }

    private void pause() {
        pausedMillis = clock.millis();
        pauseMillis = Math.clamp(2 * pauseMillis, PAUSE_MILLIS_MIN, PAUSE_MILLIS_MAX);
    }

    private void beginNext(Beginning beginning, Runnable begun) throws JournalException {
        Segment segment = nextSegment(beginning);
        int length = codec.encodeStart(segment.start(), writer.frame);
        SegmentFile file = writer.create(segment.file(), length);
        postponedMillis = OptionalLong.empty();
        dueMillis = Long.MAX_VALUE;
        isEndRequested = false; // not before: on a full disk the present segment goes on
        sync.exclusively(() -> {
            try {
                writer.begin(file, segment.cycle(), length);
                Files.deleteIfExists(config.directory().resolve(JournalDirectory.REPAIRED));
            } catch (Exception | InternalError e) {
                isEndRequested = writer.hasBegun(); // the open segment is still due
                if (!writer.hasBegun()) {
                    unfinished = writer.file() == null ? null : segment.file();
                    writer.discardFirst(file);
                }
                throw e instanceof JournalException fullOrFailed
                        ? fullOrFailed
                        : writer.fail("beginning " + segment.file(), e);
            }
            begun.run();
            segments.add(segment);
            sync.syncedUpTo(beginning.firstIndex() - 1);
            return null;
        });
    }

    private Segment nextSegment(Beginning beginning) {
        SegmentTable table = segments.segments();
        long now = clock.millis();
        int cycle = JournalDirectory.cycleOf(now);
        long number = 1;
        if (!table.isEmpty()) {
            cycle = Math.max(cycle, table.newest().cycle() + 1);
            number = table.newest().start().number() + 1;
        }
        SegmentStart start =
                new SegmentStart(
                        journalId,
                        number,
                        beginning.firstIndex(),
                        beginning.isRestart(),
                        writer.position() > 0
                                ? JournalDirectory.closedBytes(writer.position())
                                : foundBytes,
                        now,
                        beginning.ballot(),
                        beginning.committedIndex(),
                        beginning.boot());
        return new Segment(JournalDirectory.fileOf(config.directory(), cycle), cycle, start);
    }
}
