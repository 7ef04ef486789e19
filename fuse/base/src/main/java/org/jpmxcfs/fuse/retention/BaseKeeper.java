package org.jpmxcfs.fuse.retention;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jpmxcfs.fuse.archive.StoppedException;
import org.jpmxcfs.fuse.data.BaseDraft;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.DiskLimits;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.util.DiskSpace;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.history.Bridge;
import org.jpmxcfs.materializer.history.DatabaseRebuild;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the journal's base ahead of the entries that are deleted, so that base and journal always
 * give the whole state. Where no replay can do that, the present state becomes the base, and the
 * journal's history before it is lost. One thread.
 *
 * <p>A full disk has no space for the next base until the entries are deleted. That base is then a
 * {@link BaseDraft} in memory, and the old one is deleted first. A reboot before the draft is
 * stored costs the journal's history, but no state: the database holds that.
 */
final class BaseKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(Retention.class);

    /** A place at which the journal may be cut: its deletion up to an entry frees so much. */
    record Cut(long lastIndex, long freedBytes) {}

    private final DataDirectory data;
    private final Path base;
    private final ChronicleJournal journal;
    private final Materializer materializer;
    private boolean isGivenUp; // on a full disk, also by an earlier run
    private volatile BaseDraft draft; // null without one
    private boolean isDraftCovered; // the deletion of the entries frees its space, too

    BaseKeeper(DataDirectory data, ChronicleJournal journal, Materializer materializer) {
        this.data = data;
        this.base = data.base();
        this.journal = journal;
        this.materializer = materializer;
        this.isGivenUp = Files.notExists(base);
        this.draft = BaseDraft.recover(data, journal).orElse(null);
    }

    /**
     * Advances the base to an entry, and returns the entry that it has reached. A base never lies
     * within a transfer, so that may be an earlier one.
     *
     * @param shouldStop is asked after each entry, and may rest
     * @param mayWait whether a later call can continue a replay that was stopped
     */
    long advanceTo(long index, BooleanSupplier shouldStop, BooleanSupplier mayWait)
            throws IOException {
        materializer.baseLock().lock();
        try {
            if (!hasBaseAt(index)) {
                replayTo(base, base, index, shouldStop);
            }
        } catch (StoppedException _) {
            if (!mayWait.getAsBoolean()) {
                copyPresentTree(
                        "new journal entries arrive faster than old ones can be merged into base.db");
            }
        } catch (JournalException e) {
            if (e.reason() != JournalException.Reason.DAMAGED) {
                throw e;
            }
            copyPresentTree(e.getMessage());
        } catch (StoreException e) {
            if (e.reason() != StoreException.Reason.DAMAGED
                    && e.reason() != StoreException.Reason.MISMATCH) {
                throw e;
            }
            copyPresentTree(e.getMessage());
        } finally {
            materializer.baseLock().unlock();
        }
        return DatabasePosition.indexOf(base);
    }

    private void replayTo(Path from, Path to, long index, BooleanSupplier shouldStop)
            throws IOException {
        // No later replay could notice it.
        if (index >= journal.firstIndex() && Bridge.isTornBefore(journal, index + 1)) {
            throw Bridge.tornAt(index + 1);
        }
        ProgressListener progress = StoppedException.when(shouldStop);
        try {
            DatabaseRebuild.run(from, to, journal, journal.id(), index, progress);
        } catch (StoreException e) {
            if (e.reason() != StoreException.Reason.DAMAGED) {
                throw e;
            }
            // SQLite reports a single failed read as damage, for which the caller gives up history.
            DatabaseRebuild.run(from, to, journal, journal.id(), index, progress);
        }
    }

    /** Makes the present state the base, which has all entries that are about to be dropped. */
    private void copyPresentTree(String reason) throws IOException {
        LOG.warn(
                "{}: cannot replay the journal into this base database up to entry {} ({}); the current tree is copied instead, so earlier trees can no longer be rebuilt from this file",
                base,
                materializer.flushedIndex() + 1,
                reason);
        materializer.copyTo(base);
    }

    /**
     * Writes a base again that a full disk has cost. A replay would take its absence for damage.
     */
    void renewIfGivenUp() throws IOException {
        storeDraft();
        if (isGivenUp && draft == null) {
            isGivenUp = Files.notExists(base) && !tryToRenewBase();
        }
    }

    /** Whether the journal has no stored base, so that it cannot be replayed. */
    boolean isGivenUp() {
        return isGivenUp;
    }

    /** Writes the database; false if the disk has no space for that. */
    boolean tryToFlush() throws IOException {
        return tryToWrite(materializer::flush);
    }

    /** About how much space the next write of the database needs, with its write-ahead log. */
    long flushBytes() {
        return 2 * materializer.tree().pendingBytes();
    }

    /** The last entry that the database holds. */
    long flushedIndex() {
        return materializer.flushedIndex();
    }

    // --- a full disk ----------------------------------------------------------------------------

    /**
     * Advances the base without needing disk space, to the first cut that frees so many bytes and
     * the growth of the base; otherwise to the last cut. Call {@link #storeDraft} when the entries
     * are deleted.
     *
     * @param bytes that a write needs; with 0, the base is kept unless a draft can replace it
     * @return the last entry that may be deleted
     */
    long advanceInMemory(List<Cut> cuts, long bytes) throws IOException {
        materializer.baseLock().lock();
        try {
            discardOutdatedDraft();
            long index = 0;
            long growthBytes = 0;
            isDraftCovered = false;
            for (int i = 0; i < cuts.size() && !isDraftCovered; i++) {
                Cut cut = cuts.get(i);
                if (cut.freedBytes() - growthBytes >= bytes || i == cuts.size() - 1) {
                    index = cut.lastIndex();
                    if (hasBaseAt(index)) {
                        return index;
                    }
                    advanceDraft(index);
                    growthBytes = Math.max(0, draftBytes() - base.toFile().length());
                    isDraftCovered = cut.freedBytes() - growthBytes >= bytes;
                }
            }
            replaceBaseByDraft();
            if (hasBaseAt(index)) {
                return index;
            }
            if (bytes == 0 && draft == null && !isGivenUp) {
                return 0;
            }
            // The database alone holds the state until there is space for a base again.
            isGivenUp = true;
            DiskSpace.reclaim(base);
            return Math.min(index, materializer.store().sync());
        } finally {
            materializer.baseLock().unlock();
        }
    }

    /** Leaves no draft if there is no base to begin with, or the replay fails. */
    private void advanceDraft(long index) {
        Path from = draft == null ? base : draft.file();
        if (Files.notExists(from)) {
            return;
        }
        try {
            if (draft == null) {
                draft = BaseDraft.create(data);
            } else if (DatabasePosition.indexOf(draft.file()) >= index) {
                return;
            }
            replayTo(from, draft.file(), index, () -> false);
        } catch (IOException e) {
            LOG.warn(
                    "{}: cannot advance this base database in memory while the disk is full ({}); if a write needs the space, the current tree will replace it, and earlier trees can no longer be rebuilt from this file",
                    base,
                    FailureText.of(e));
            discardDraft();
        }
    }

    /** Whether a base in memory waits for disk space. */
    boolean hasDraft() {
        return draft != null;
    }

    private long draftBytes() {
        return draft == null ? 0 : draft.file().toFile().length();
    }

    /** Makes the draft the base, if there is one and the disk has space for it. */
    void storeDraft() throws IOException {
        if (draft == null) {
            return;
        }
        materializer.baseLock().lock();
        try {
            discardOutdatedDraft();
            replaceBaseByDraft();
        } finally {
            materializer.baseLock().unlock();
        }
    }

    private void replaceBaseByDraft() throws IOException {
        DiskLimits disk = DiskLimits.of(data);
        if (draft != null
                && disk.freeBytes() > draftBytes()
                && (isDraftCovered || disk.hasSpaceForBase())
                && tryToWrite(() -> Backups.copyWhole(draft.file(), base))) {
            isGivenUp = false;
            discardDraft();
        }
    }

    /** A snapshot or a repair may have replaced the base or the journal since. */
    private void discardOutdatedDraft() {
        if (draft != null && !draft.isNeeded(data, journal)) {
            discardDraft();
        }
    }

    private void discardDraft() {
        BaseDraft discarded = draft;
        draft = null;
        if (discarded != null) {
            discarded.delete();
        }
    }

    /** Stores the draft, or leaves it to the next start. Call it when the thread has ended. */
    void close() {
        try {
            storeDraft();
        } catch (IOException e) {
            LOG.debug("cannot write {}; the next start tries again", base, e);
        }
    }

    private boolean hasBaseAt(long index) {
        try {
            return DatabasePosition.of(base)
                    .filter(found -> found.follows(journal.id()) && found.appliedIndex() >= index)
                    .isPresent();
        } catch (StoreException unreadable) {
            return false; // it is replaced next
        }
    }

    /** Makes the present state the base; false if the disk has no space for it. */
    private boolean tryToRenewBase() throws IOException {
        materializer.baseLock().lock();
        try {
            return DiskLimits.of(data).hasSpaceForBase()
                    && tryToWrite(() -> materializer.copyTo(base));
        } finally {
            materializer.baseLock().unlock();
        }
    }

    @FunctionalInterface
    private interface Write {
        void run() throws IOException;
    }

    /** Returns false if the disk is full. */
    private static boolean tryToWrite(Write write) throws IOException {
        try {
            write.run();
            return true;
        } catch (StoreException e) {
            if (e.reason() != StoreException.Reason.FULL) {
                throw e;
            }
            return false;
        }
    }
}
