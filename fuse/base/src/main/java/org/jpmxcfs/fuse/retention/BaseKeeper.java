package org.jpmxcfs.fuse.retention;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.jpmxcfs.fuse.archive.StoppedException;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.DiskLimits;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.util.DiskSpace;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.history.Bridge;
import org.jpmxcfs.materializer.history.DatabaseRebuild;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the journal's base ahead of the entries that are deleted, so that base and journal always
 * give the whole state. Where no replay can do that, the present state becomes the base, and the
 * journal's history before it is lost. One thread.
 */
final class BaseKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(Retention.class);

    private final DataDirectory data;
    private final Path base;
    private final ChronicleJournal journal;
    private final Materializer materializer;
    private boolean isGivenUp; // on a full disk, also by an earlier run

    BaseKeeper(DataDirectory data, ChronicleJournal journal, Materializer materializer) {
        this.data = data;
        this.base = data.base();
        this.journal = journal;
        this.materializer = materializer;
        this.isGivenUp = Files.notExists(base);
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
                replayTo(index, shouldStop);
            }
        } catch (StoppedException e) {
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

    private void replayTo(long index, BooleanSupplier shouldStop) throws IOException {
        // No later replay could notice it.
        if (index >= journal.firstIndex() && Bridge.isTornBefore(journal, index + 1)) {
            throw Bridge.tornAt(index + 1);
        }
        ProgressListener progress = StoppedException.when(shouldStop);
        try {
            DatabaseRebuild.run(base, base, journal, journal.id(), index, progress);
        } catch (StoreException e) {
            if (e.reason() != StoreException.Reason.DAMAGED) {
                throw e;
            }
            // SQLite reports a single failed read as damage, for which the caller gives up history.
            DatabaseRebuild.run(base, base, journal, journal.id(), index, progress);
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
        if (isGivenUp) {
            isGivenUp = Files.notExists(base) && !tryToRenewBase();
        }
    }

    /** Writes the database if the disk has space for it. */
    void tryToFlush() throws IOException {
        tryToWrite(materializer::flush);
    }

    /**
     * Stores the state after an entry, or a later one, outside the journal. Returns the last entry
     * that it holds, which is an earlier one if the database cannot be written.
     */
    long storeUpTo(long index) throws IOException {
        materializer.baseLock().lock();
        try {
            if (hasBaseAt(index) || tryToRenewBase()) {
                return DatabasePosition.indexOf(base);
            }
            // The database alone holds the state until there is space for a base again.
            isGivenUp = true;
            DiskSpace.reclaim(base);
            tryToFlush();
            return materializer.store().sync();
        } finally {
            materializer.baseLock().unlock();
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
