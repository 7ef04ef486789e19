package org.jpmxcfs.fuse.archive;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.history.ArchivedEntries;
import org.jpmxcfs.materializer.history.Bridge;
import org.jpmxcfs.materializer.history.DatabaseRebuild;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;

/**
 * Lets the archive serve the changes that a {@link Bridge} has replaced in the journal.
 *
 * <p>The archive serves all trees before the journal's base, so the base advances to the archive's
 * end. The bridge's own end would not do: the journal has placeholders from there on, until each of
 * those files changes again. That period loses only its locks and HA's status files.
 *
 * @param base of the journal; no other thread or process may replace it meanwhile
 * @param view of the history, which is discarded with the base: it may have read placeholders
 * @param journal its final entries
 */
public record BridgedPeriod(
        ArchiveFiles files, Path base, Path view, EntrySource journal, UUID journalId) {
    /**
     * Advances the base if the archive has changes that a bridge has replaced, and lacks none that
     * the journal has. Returns whether it did.
     *
     * @param lastIndex an entry that the base must not pass
     */
    public boolean leaveToArchive(long lastIndex, ProgressListener progress) throws IOException {
        Optional<DatabasePosition> start =
                DatabasePosition.of(base).filter(position -> position.follows(journalId));
        if (start.isEmpty() || !files.exists()) {
            return false;
        }
        long baseIndex = start.get().appliedIndex();
        long last;
        try (OpenArchive archive = OpenArchive.toReplay(files, journalId, Optional.empty())) {
            last = Math.min(lastIndex, archive.entries().lastArchivedIndex());
            Set<Long> archivedBridges = new HashSet<>();
            if (last <= baseIndex
                    || archive.timeline().baseIndex() > baseIndex
                    || !archive.matches(journal)
                    || !isWholeAfter(baseIndex, archive, archivedBridges, progress)
                    || !hasOtherBridge(baseIndex, last, archivedBridges, progress)) {
                return false;
            }
        }
        DatabaseRebuild.run(base, base, journal, journalId, last, progress);
        DerivedDatabase.discard(view);
        return true;
    }

    /** Also collects where bridges begin: the archive has copied those that were made earlier. */
    private static boolean isWholeAfter(
            long baseIndex, OpenArchive archive, Set<Long> bridges, ProgressListener progress)
            throws IOException {
        long last = archive.entries().lastArchivedIndex();
        long reached = 0;
        try (ArchivedEntries.Reader reader =
                archive.entries().reader(archive.timeline().baseIndex() + 1, null)) {
            for (Entry entry = reader.next(); entry != null; entry = reader.next()) {
                reached = entry.index();
                if (reached > baseIndex && reader.lack().isPresent()) {
                    return false;
                }
                if (beginsBridge(entry)) {
                    bridges.add(reached);
                }
                progress.advance(reached, last);
            }
        }
        return reached == last;
    }

    private boolean hasOtherBridge(
            long baseIndex, long last, Set<Long> known, ProgressListener progress)
            throws IOException {
        try (JournalReader reader = journal.reader(baseIndex + 1)) {
            for (long index = baseIndex + 1; index <= last; index++) {
                if (beginsBridge(reader.next()) && !known.contains(index)) {
                    return true;
                }
                progress.advance(index, last);
            }
        }
        return false;
    }

    private static boolean beginsBridge(Entry entry) {
        return entry.mutation() instanceof Transfer.Begun begun && Bridge.isBegunBy(begun);
    }
}
