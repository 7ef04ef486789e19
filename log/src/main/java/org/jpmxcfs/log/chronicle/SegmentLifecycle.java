package org.jpmxcfs.log.chronicle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalException.Reason;
import org.jpmxcfs.log.util.DiskProbe;

/**
 * Ends, begins and resumes the segments of a {@link ChronicleJournal}.
 *
 * <p>A <em>segment</em> is one file of the journal: a {@link SegmentStart}, further records, and a
 * closing mark once it has ended. It is <em>open</em> while the {@link SegmentWriter} appends to
 * it. It ends at its size or age, on request, or when entries are truncated. The <em>found</em>
 * segment is the newest one of the previous writer: it is either resumed, and thus open again, or
 * closed before the next segment begins. On a full disk, no segment may be open.
 *
 * <p>After a disk error, the found segment is replaced by a copy. The kernel keeps a page that it
 * could not write in its cache, but marks it clean: reads show records that the disk lacks, and no
 * sync writes them. A power failure would leave a hole there, and cost all later entries.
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
    private boolean mustCopyFound; // its writer has failed, and no copy has replaced it yet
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
        if (found.newest != null && found.newest.end() != SegmentScan.End.CLOSED) {
            unclosed = table.newest().file();
        }
    }

    /** The journal that each segment names. Any thread may ask. */
    UUID journalId() {
        return journalId;
    }

    // --- the found segment ----------------------------------------------------------------------

    /** Opens the found segment again. Returns false if the disk is too full even for that. */
    boolean resume(JournalScan found) throws JournalException {
        try {
            writer.resume(unclosed, found.newest.offset());
        } catch (IOException e) {
            if (SystemError.isDiskFull(e)) {
                return false;
            }
            throw writer.fail("continuing " + unclosed, e);
        }
        unclosed = null;
        dueMillis = writer.hasAppender() ? clock.millis() + RESUMED_MILLIS : Long.MAX_VALUE;
        long lastIndex = found.records.lastIndex;
        long syncedIndex = segments.segments().newest().start().firstIndex() - 1;
        sync.segmentBegun(syncedIndex);
        sync.appended(lastIndex, lastIndex - syncedIndex);
        if (found.records.endsWithBallot()) {
            sync.syncRecords(); // the caller may give this vote, which must not be lost then
        }
        return true;
    }

    /** Begins this writer's first segment, which continues the found one, if the disk has space. */
    void beginFirst(Beginning beginning) throws JournalException {
        if (unclosed == null) {
            syncFound(); // its writer may have been killed between the closing mark and its sync
        }
        try {
            begin(beginning, () -> {});
        } catch (JournalException e) {
            // On a full disk the node still serves reads. The first append begins the segment.
            if (e.reason() != Reason.FULL || segments.segments().isEmpty()) {
                throw e;
            }
            syncFound(); // without space for the mark
        }
    }

    /** The entries of the last segment of the previous run count as synced. */
    private void syncFound() throws JournalException {
        SegmentTable table = segments.segments();
        try {
            if (!table.isEmpty()) {
                DurableFiles.sync(JournalDirectory.storedFile(table.newest().file()));
            }
        } catch (IOException e) {
            throw notSynced("cannot prepare the journal " + config.directory(), e);
        }
    }

    /** Closes the last segment of the previous run. With copy-on-write, that needs space. */
    private void closeFound() throws JournalException {
        try {
            if (unclosed != null && Files.exists(unclosed)) {
                SegmentFile.close(unclosed, foundBytes - JournalDirectory.CLOSE_MARK_BYTES);
            }
            unclosed = null;
        } catch (IOException e) {
            throw notSynced("cannot close " + unclosed, e);
        }
    }

    private JournalException notSynced(String what, IOException cause) {
        if (!SystemError.isDiskFull(cause)) {
            JournalDirectory.markFailed(config.directory());
        }
        return IoErrors.notWritten(what, config.directory(), cause);
    }

    /**
     * Replaces the found segment, if any, by a closed copy. The mark stays until that is synced.
     */
    private void copyFound() throws JournalException {
        SegmentTable table = segments.segments();
        try {
            if (!table.isEmpty() && Files.exists(table.newest().file())) {
                replaceByCopy(table.newest());
            }
            Files.deleteIfExists(config.directory().resolve(JournalDirectory.FAILED));
        } catch (IOException e) {
            throw IoErrors.notWritten(
                    "cannot copy the newest segment of %s after a disk error"
                            .formatted(config.directory()),
                    config.directory(),
                    e);
        }
        mustCopyFound = false;
        unclosed = null;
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
            SegmentScan.Found copied = SegmentScan.walk(copy, (offset, record) -> true);
            if (copied.end() != SegmentScan.End.CLOSED || copied.offset() != end) {
                throw new IOException("records that the disk has not written are lost");
            }
            DurableFiles.move(copy, found.file());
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
    void stopProbing() {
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
        if (mustCopyFound) {
            copyFound();
        }
        closeFound();
        Segment segment = nextSegment(beginning);
        int length = codec.encodeStart(segment.start(), writer.frame);
        SegmentFile file = writer.create(segment.file(), length);
        postponedMillis = OptionalLong.empty();
        dueMillis = Long.MAX_VALUE;
        isEndRequested = false; // not before: on a full disk the present segment goes on
        sync.exclusively(
                () -> {
                    try {
                        writer.begin(file, segment.cycle(), length);
                        Files.deleteIfExists(config.directory().resolve(JournalDirectory.REPAIRED));
                    } catch (JournalException fullOrFailed) {
                        isEndRequested = true; // it is still due
                        throw fullOrFailed;
                    } catch (Exception | InternalError e) {
                        throw writer.fail("beginning " + segment.file(), e);
                    }
                    begun.run();
                    segments.add(segment);
                    sync.segmentBegun(beginning.firstIndex() - 1);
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
