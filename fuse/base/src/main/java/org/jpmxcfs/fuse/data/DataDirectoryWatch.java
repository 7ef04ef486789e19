package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.util.BackgroundSync;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that the files of a running node were deleted, moved or replaced, and writes them again.
 * Changes wait meanwhile.
 *
 * <p>After each sync of the journal, the newest segment and the database are compared with what
 * their paths lead to. All files are compared every 20 s, and once more when the node stops.
 */
public final class DataDirectoryWatch implements BackgroundSync, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DataDirectoryWatch.class);
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final DataDirectory data;
    private final DataDirLock lock;
    private final ChronicleJournal journal;
    private final Materializer materializer;
    private final InstantSource clock;
    private final Owner owner;
    final BackgroundTask task =
            new BackgroundTask("data-directory", RETRY_NANOS, this::check, this::report);
    private boolean isEvicted;
    private volatile String restored = "";

    public interface Owner {
        /** Writes missing files of a member of a cluster, before any other file is written. */
        void restoreMembership() throws IOException;

        void restored();

        /** Another process owns the data directory: this one must end and write nothing there. */
        void evicted();
    }

    public DataDirectoryWatch(
            DataDirectory data,
            DataDirLock lock,
            ChronicleJournal journal,
            Materializer materializer,
            InstantSource clock,
            Owner owner) {
        this.data = data;
        this.lock = lock;
        this.journal = journal;
        this.materializer = materializer;
        this.clock = clock;
        this.owner = owner;
    }

    public DataDirectoryWatch start() {
        materializer.repair().setOwner(lock::takeAgain);
        journal.setPlaceCheck(this::checkNewest);
        task.startAfter(PERIOD_NANOS);
        return this;
    }

    /** What was restored and what was lost, in one line; empty if nothing was. */
    public String restored() {
        return restored;
    }

    private void checkNewest() {
        if (!journal.isInPlace()) {
            journal.suspend();
            task.wake();
        } else if (!materializer.store().isInPlace()) {
            task.wake();
        }
    }

    private synchronized long check() throws IOException {
        if (isEvicted) {
            return BackgroundTask.END;
        }
        try {
            if (lock.isInPlace() && journal.isWhole()) {
                journal.resume(); // a check that ran beside a repair may have been too late
                lock.completeNote();
                owner.restoreMembership();
                SqliteStore store = materializer.store();
                // A write has just made this check, and may take long on a busy disk.
                if (!store.isWriting() || !store.isInPlace()) {
                    store.repairIfTouched();
                }
            } else {
                restore();
            }
            return PERIOD_NANOS;
        } catch (DataDirLock.InUseException e) {
            isEvicted = true;
            LOG.error(
                    "this daemon stops, because another process has taken over its data directory: {}",
                    e.getMessage());
            owner.evicted();
            return BackgroundTask.END;
        } catch (IOException | RuntimeException e) {
            journal.explainSuspension(FailureText.of(e));
            throw e;
        }
    }

    private void report(String reason, Exception failure) {
        LOG.error(
                "{}: files of this data directory were deleted or replaced and cannot be rewritten, so changes are refused for now; back up the files in the mount before you stop this node: {}",
                data,
                reason);
    }

    /**
     * Restores all files. After a crash at any point, a start must find a usable state: a database
     * without a journal is usable, a journal without a database is not.
     */
    private void restore() throws IOException {
        journal.suspend();
        lock.takeAgain();
        owner.restoreMembership();
        materializer.store().repairIfTouched();
        materializer.flush();
        List<Path> segments = journal.restoreFiles();
        Optional<String> history = JournalBase.renew(data, journal, materializer, clock);
        report(segments, history);
        owner.restored();
    }

    private void report(List<Path> segments, Optional<String> history) {
        String lost =
                segments.isEmpty()
                        ? ""
                        : " Lost from the journal: %s, up to %s."
                                .formatted(
                                        Plural.of(segments.size(), "file"),
                                        segments.get(segments.size() - 1));
        restored =
                "files in the data directory %s were deleted, moved or replaced while this node was running; they were rewritten, and no change is lost.%s %s"
                        .formatted(data, lost, history.orElse(""))
                        .strip();
        LOG.warn(restored);
    }

    /**
     * Restores now what is missing. The watch goes on, and syncs only if files are deleted later:
     * the tree matters more than the wait.
     */
    @Override
    public void stopSyncing() {
        task.attempt();
    }

    @Override
    public void close() {
        task.close();
        task.attempt();
    }
}
