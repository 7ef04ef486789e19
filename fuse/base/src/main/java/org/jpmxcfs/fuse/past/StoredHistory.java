package org.jpmxcfs.fuse.past;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jpmxcfs.fuse.archive.ArchiveCheck;
import org.jpmxcfs.fuse.archive.CheckNote;
import org.jpmxcfs.fuse.archive.OpenArchive;
import org.jpmxcfs.fuse.data.BootId;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.materializer.history.HistoryIndex;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The reader of what a data directory has stored of its history: the journal, and the archive
 * before it. It opens each part when that is first needed. The daemon may be running, in this
 * process or another one, and deletes nothing of an open part until {@link #unlock}. One thread.
 */
public final class StoredHistory implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoredHistory.class);
    private static final Duration RECORDED_WITHIN = Duration.ofSeconds(1);

    private final DataDirectory data;
    private final ReadOnlyJournal journal;
    private Timeline timeline; // null until it is needed
    private OpenArchive archive; // likewise, and if there is none that can be opened
    private boolean isArchiveSought;
    private boolean isUnlocked;

    private StoredHistory(DataDirectory data, ReadOnlyJournal journal) {
        this.data = data;
        this.journal = journal;
    }

    /** Whether a directory has a journal, readable or not. */
    public static boolean isIn(DataDirectory data) throws JournalException {
        return ReadOnlyJournal.isIn(data.journal());
    }

    /** Opens the journal. It keeps its entries from then on, and its base can only become newer. */
    public static StoredHistory open(DataDirectory data) throws JournalException {
        return new StoredHistory(
                data, ReadOnlyJournal.open(data.journal()).onDamage(data::markDamage));
    }

    /** Lets the index shorten the search for the journal's end, for a reader without a bookmark. */
    public StoredHistory guidedByIndex() {
        HistoryIndex.newest(HistoryIndex.in(data.journal()), journal.id(), journal::searchEndFrom);
        return this;
    }

    /** Lets retention delete segments. Reading their entries then fails. */
    public StoredHistory unlock() {
        journal.unlock();
        return unlockArchive();
    }

    /** Lets retention delete the oldest history, for a reader that may stay open for long. */
    StoredHistory unlockArchive() {
        isUnlocked = true;
        if (archive != null) {
            archive.records().unlock();
        }
        return this;
    }

    // --- the journal ----------------------------------------------------------------------------

    public ReadOnlyJournal journal() {
        return journal;
    }

    /**
     * The entries of the journal that are final. The journal of a cluster member may end with
     * entries that no majority has confirmed; they may still be replaced, so they are not part of
     * the history. A member records ten times a second how far the final ones reach. This waits for
     * that, so that a change which the mount has answered is in the history.
     */
    public EntrySource finalEntries() throws IOException {
        if (!(NodeState.of(data) instanceof NodeState.Member member) || member.hasServedAlone()) {
            return journal.snapshot();
        }
        // Before the first record, all entries that the node brought into the cluster or received
        // from it are final.
        long brought = MarkFile.open(data.mark()).mark().index();
        long last = journal.lastIndex();
        Polling.await(RECORDED_WITHIN, () -> last <= Math.max(brought, journal.committedIndex()));
        return journal.snapshot(Math.max(brought, journal.committedIndex()));
    }

    /** Whether the newest entry was made in a cluster. */
    boolean isOfCluster() throws IOException {
        long last = journal.lastIndex();
        return last >= journal.firstIndex() && journal.entry(last, null).origin() != 0;
    }

    /** The trees of the journal alone, up to the last of these entries. Call it once. */
    public Timeline journalTimeline(EntrySource entries) throws IOException {
        timeline =
                Timeline.open(entries, journal.id(), data.base(), HistoryIndex.in(data.journal()));
        return timeline;
    }

    // --- with the archive -----------------------------------------------------------------------

    /** All trees, up to the last of these entries. Call it once, and before {@link #archive}. */
    public Timeline timeline(EntrySource entries) throws IOException {
        journalTimeline(entries);
        archive().ifPresent(open -> timeline.extendBy(open.timeline()));
        return timeline;
    }

    /**
     * The archive, if there is one that can be opened. The recent history must not depend on it;
     * the daemon reports an archive that it cannot open.
     */
    public Optional<OpenArchive> archive() {
        if (!isArchiveSought) {
            isArchiveSought = true;
            try {
                archive = data.archive().exists() ? openArchive() : null;
            } catch (IOException | IllegalArgumentException e) {
                LOG.debug("the history begins with the journal", e);
            }
            if (isUnlocked) {
                unlockArchive();
            }
        }
        return Optional.ofNullable(archive);
    }

    private OpenArchive openArchive() throws IOException {
        return timeline == null
                ? OpenArchive.of(data.archive(), journal.id())
                : OpenArchive.toReplay(data.archive(), journal.id(), Optional.of(timeline));
    }

    /**
     * The last entry up to which the archive can be read in place of the journal, which takes time
     * by changes and not by HA's entries; 0 if there is none.
     */
    public long lastReplaceableIndex(EntrySource entries) throws IOException {
        if (archive().isEmpty()
                || archive.entries().isStartLost()
                || (timeline != null && archive.timeline().baseIndex() > timeline.baseIndex())
                || !new CheckNote(data.archive()).damagedFiles().isEmpty()) {
            return 0;
        }
        try {
            return archive.matches(entries) ? archive.entries().lastArchivedIndex() : 0;
        } catch (JournalException unreadable) {
            return 0;
        }
    }

    /** A replayer of the {@link #timeline} that stays in the archive up to an entry. */
    public Replayer replayerAt(long index, long lastFromArchive) throws IOException {
        return lastFromArchive > Math.max(index, timeline.journalBaseIndex())
                ? archive.timeline()
                        .replayerInto(timeline, index, lastFromArchive, ProgressListener.NONE)
                : timeline.at(index, ProgressListener.NONE);
    }

    /** Whether changes before the {@link #timeline} were recorded, and have been deleted. */
    public boolean hasDeletedHistory() throws IOException {
        return (archive != null && archive.timeline().baseIndex() == timeline.baseIndex())
                ? archive.hasDeletedHistory()
                : journal.hasDroppedEntries() || timeline.isBaseAdvanced();
    }

    /** The last entry whose changes are gone for good. An unusable archive may still return. */
    public long lastDeletedIndex() throws IOException {
        if (archive().isEmpty()) {
            return data.archive().exists() ? 0 : timeline.baseIndex();
        }
        return Math.min(timeline.baseIndex(), archive.timeline().baseIndex());
    }

    /**
     * The entries after one index and up to another, with the ranges that are missing.
     *
     * @param near the position in the journal of an entry at or shortly before the first one, or
     *     null
     */
    public EntryCursor entriesAfter(long afterIndex, long lastIndex, RecordPosition near)
            throws IOException {
        return new EntryCursor(this, journal.snapshot(lastIndex), afterIndex, lastIndex, near);
    }

    /** The check of the archive, in which the journal counts as far as it can be opened. */
    public ArchiveCheck archiveCheck() throws IOException {
        if (timeline == null && data.archive().exists()) {
            try {
                journalTimeline(journal.snapshot());
            } catch (IOException e) {
                LOG.debug("the archive is checked without the journal", e);
            }
        }
        return new ArchiveCheck(
                data.archive(), BootId.read(), journal.id(), Optional.ofNullable(timeline));
    }

    @Override
    public void close() throws IOException {
        Timeline ofJournal = timeline;
        OpenArchive archived = archive;
        try (journal;
                ofJournal;
                archived) {
            timeline = null;
            archive = null;
        }
    }
}
