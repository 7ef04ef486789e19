package org.jpmxcfs.fuse.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.archive.WholeTree;
import org.jpmxcfs.materializer.history.ArchivedEntries;
import org.jpmxcfs.materializer.history.DatabaseRebuild;
import org.jpmxcfs.materializer.history.HistoryIndex;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.StoreException;

/**
 * An archive as it is at one moment, for reading. Another process may be writing it. Its damage
 * shows as gaps. One thread.
 *
 * @param records its journal, which keeps its segments until it is unlocked or closed
 * @param hasBase whether its base is usable; otherwise it begins with its first whole tree
 */
public record OpenArchive(
        ArchiveFiles files,
        UUID journalId,
        ReadOnlyJournal records,
        ArchivedEntries entries,
        Timeline timeline,
        boolean hasBase)
        implements AutoCloseable {

    /** Opens an archive for its entries. It must exist. */
    public static OpenArchive of(ArchiveFiles files, UUID journalId) throws IOException {
        return open(files, journalId, Optional.empty(), /* checksBase= */ false);
    }

    /**
     * Opens an archive for its trees, which costs a check of all rows of its base.
     *
     * @param journal that it leads into, if that is available
     */
    public static OpenArchive toReplay(
            ArchiveFiles files, UUID journalId, Optional<Timeline> journal) throws IOException {
        return open(files, journalId, journal, /* checksBase= */ true);
    }

    private static OpenArchive open(
            ArchiveFiles files, UUID journalId, Optional<Timeline> journal, boolean checksBase)
            throws IOException {
        // The records first: they stay from then on, and the base can only become newer.
        ReadOnlyJournal records = ReadOnlyJournal.open(files.records());
        try {
            Runnable onDamage = new CheckNote(files)::requestCheck;
            OptionalLong base = baseIndex(files, journalId, checksBase);
            if (base.isEmpty() && Files.exists(files.base())) {
                onDamage.run();
            }
            ArchivedEntries entries =
                    new ArchivedEntries(
                            records.snapshot(),
                            records.stat(),
                            base,
                            new ArchivedEntries.Fallback(
                                    WholeTree.listIn(files.trees()), journal, onDamage));
            Timeline timeline =
                    Timeline.open(
                            entries,
                            journalId,
                            base.isPresent() ? files.base() : noBase(files),
                            HistoryIndex.in(files.records()));
            return new OpenArchive(files, journalId, records, entries, timeline, base.isPresent());
        } catch (IOException | RuntimeException e) {
            records.close();
            throw e;
        }
    }

    /** A file that does not exist stands for the empty tree. */
    private static Path noBase(ArchiveFiles files) {
        return files.directory().resolve(".no-base");
    }

    /** Empty if the base is missing or damaged. */
    private static OptionalLong baseIndex(ArchiveFiles files, UUID journalId, boolean checksRows)
            throws IOException {
        DatabasePosition position;
        try {
            position =
                    checksRows
                            ? DatabaseOrigin.requireIntact(files.base()).position()
                            : DatabasePosition.of(files.base()).orElse(DatabasePosition.NONE);
        } catch (StoreException e) {
            if (e.reason() != StoreException.Reason.DAMAGED) {
                throw e;
            }
            return OptionalLong.empty();
        }
        if (position.journalId().isPresent() && !position.follows(journalId)) {
            throw new IOException(files.base() + " belongs to another journal");
        }
        return position.follows(journalId)
                ? OptionalLong.of(position.appliedIndex())
                : OptionalLong.empty();
    }

    /**
     * Replaces the base by the tree after the first entry from an index on. It never lies within a
     * gap, whose trees are unknown.
     *
     * @return false if there is no such entry
     */
    boolean advanceBase(long index, ProgressListener progress) throws IOException {
        long last;
        try (ArchivedEntries.Reader reader = entries.reader(timeline.baseIndex() + 1, null)) {
            Entry entry = reader.next();
            while (entry != null && entry.index() < index) {
                entry = reader.next();
            }
            if (entry == null) {
                return false;
            }
            last = entry.index();
        }
        if (hasBase) {
            DatabaseRebuild.run(files.base(), files.base(), entries, journalId, last, progress);
        } else {
            try (Timeline unindexed = Timeline.open(entries, journalId, noBase(files), null)) {
                unindexed.rebuild(files.base(), last, List.of(), progress);
            }
        }
        return true;
    }

    /** Whether history before its base was recorded, and has been deleted. */
    public boolean hasDeletedHistory() throws IOException {
        // See ArchiveFilling.create.
        return records.firstIndex() > 1 || timeline.isBaseAdvanced();
    }

    /**
     * Whether the journal has the archive's last entry, or begins after it. A rejoin or a repair
     * may have given other entries the indexes of archived ones.
     */
    public boolean matches(EntrySource journal) throws IOException {
        long last = entries.lastArchivedIndex();
        if (last < journal.firstIndex() || last > journal.lastIndex()) {
            return last <= journal.lastIndex();
        }
        Entry archived = entries.entry(last, null);
        Entry original = journal.entry(last, null);
        return archived == null
                || archived.mutation()
                        instanceof Transfer.Committed // that of a gap has no original
                || (archived.timeMillis() == original.timeMillis()
                        && archived.origin() == original.origin()
                        && (archived.mutation() instanceof Mutation.TermOpened // for an omitted one
                                || original.mutation() instanceof Transfer.Committed // of a bridge
                                || archived.mutation().kind() == original.mutation().kind()));
    }

    @Override
    public void close() throws IOException {
        try (records) {
            timeline.close();
        }
    }
}
