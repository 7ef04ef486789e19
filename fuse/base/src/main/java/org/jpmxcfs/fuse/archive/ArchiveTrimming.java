package org.jpmxcfs.fuse.archive;

import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalStat.SegmentStat;
import org.jpmxcfs.materializer.archive.WholeTree;
import org.jpmxcfs.materializer.history.HistoryIndexer;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes the oldest history of the {@link Archive}. Any thread. */
public final class ArchiveTrimming {
    private static final Logger LOG = LoggerFactory.getLogger(Archive.class);

    private final Archive archive;
    private final ArchiveFiles files;
    private final TreeKeeper trees;
    private final HistoryIndexer indexer;
    private final ChronicleJournal journal;

    ArchiveTrimming(
            Archive archive,
            ArchiveFiles files,
            TreeKeeper trees,
            HistoryIndexer indexer,
            ChronicleJournal journal) {
        this.archive = archive;
        this.files = files;
        this.trees = trees;
        this.indexer = indexer;
        this.journal = journal;
    }

    /** The first entry of the journal in a record or after it; 0 if that cannot be read. */
    public long firstIndexFrom(long record) {
        try (OpenArchive open = archive.open()) {
            return open.entries().firstIndexFrom(record);
        } catch (IOException e) {
            LOG.debug("the archive cannot be read", e);
            return 0;
        }
    }

    /**
     * Advances the base, and deletes the segments before a record, unless a process reads them.
     *
     * @param shouldStop is asked after each entry, and may rest
     * @return whether it has deleted any
     */
    public boolean dropBefore(long record, BooleanSupplier shouldStop) {
        return archive.attempt(() -> {
            archive.openRecords();
            long before = archive.records().firstIndex();
            if (archive.records().firstIndexAfterDrop(record) <= before) {
                return false;
            }
            try (Timeline source = archive.openJournal();
                    OpenArchive open = archive.openBefore(source)) {
                // Up to that entry itself, since its skip may begin in an earlier segment.
                long index = Math.min(archive.lastIndex(), open.entries().firstIndexFrom(record));
                if (index > open.timeline().baseIndex()
                        && !open.advanceBase(index, StoppedException.when(shouldStop))) {
                    return false;
                }
            }
            long baseIndex = DatabasePosition.indexOf(files.base());
            long needed;
            try (OpenArchive open = archive.open()) {
                needed = open.entries().firstRecordFrom(baseIndex + 1);
            }
            archive.records().dropBefore(Math.min(record, needed));
            indexer.drop(baseIndex);
            trees.delete(tree -> tree.index() < baseIndex);
            archive.chain().dropBefore(archive.records().firstIndex());
            archive.readState();
            return archive.records().firstIndex() > before;
        });
    }

    /** How much {@link #giveUpOldest} can free at least, and still keep a part of the archive. */
    public long bytesBeforeNewestTree() throws IOException {
        List<WholeTree> stored = WholeTree.listIn(files.trees());
        long record = stored.isEmpty() ? 0 : stored.getLast().record();
        List<SegmentStat> segments =
                archive.state().map(known -> known.records().segments()).orElse(List.of());
        long bytes = 0;
        for (int i = 1; i < segments.size() && segments.get(i).firstIndex() <= record; i++) {
            bytes += segments.get(i - 1).diskBytes();
        }
        return bytes;
    }

    /**
     * Frees space on a full disk, without needing any: first the index, then the history before a
     * whole tree, and all of it only if no tree leaves enough.
     *
     * @return the first entry that is left, if history was deleted
     */
    public OptionalLong giveUpOldest(long bytes) {
        long[] firstIndex = {0};
        archive.attempt(() -> {
            long lacking = bytes - files.indexBytes();
            indexer.dropAll();
            if (lacking > 0) {
                archive.closeRecords();
                archive.readState();
                archive.noteBaseGivenUp();
                firstIndex[0] =
                        files.reclaimOldest(
                                        archive.state().orElseThrow().records().segments(), lacking)
                                .orElse(journal.firstIndex());
                trees.reset();
            }
            archive.readState();
            return true;
        });
        return firstIndex[0] == 0 ? OptionalLong.empty() : OptionalLong.of(firstIndex[0]);
    }
}
