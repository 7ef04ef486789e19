package org.jpmxcfs.materializer.history;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.chronicle.SystemError;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.jpmxcfs.materializer.tree.ContentSource;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.OpenTransfer;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeLoader;
import org.jpmxcfs.materializer.views.LogLine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The states of a journal, from the one that it starts with. Another process may append to the
 * journal meanwhile. One thread.
 *
 * <p>A timeline can {@linkplain #extendBy begin with an archive}, which is a timeline of its own.
 * The states from the journal's base on never depend on the archive.
 */
public final class Timeline implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Timeline.class);
    private static final int NEAR_ENTRIES = 64 << 10;

    private final EntrySource entries;
    private final UUID journalId;
    private final Path baseFile;
    private final DatabaseReader base; // null if the journal starts from an empty tree
    private final long baseIndex;
    private final HistoryIndex historyIndex;
    private final TimeLookup times;
    private long lastIndex;
    private LiveHistory history; // null until it is needed
    private Timeline archive; // null if the history begins with the journal

    private Timeline(
            EntrySource entries,
            UUID journalId,
            Path baseFile,
            DatabaseReader base,
            long baseIndex,
            long lastIndex,
            HistoryIndex historyIndex) {
        this.historyIndex = historyIndex.with(this);
        this.entries = entries;
        this.journalId = journalId;
        this.baseFile = baseFile;
        this.base = base;
        this.baseIndex = baseIndex;
        this.lastIndex = lastIndex;
        this.times = new TimeLookup(entries, this.historyIndex, baseIndex);
    }

    /**
     * Opens the history. If the base is missing, it begins with an empty tree. The directory of the
     * index may be missing, or null to use none. The journal is not closed by this timeline.
     */
    public static Timeline open(
            EntrySource entries, UUID journalId, Path baseFile, Path indexDirectory)
            throws IOException {
        DatabaseReader base =
                SystemError.exists(baseFile) ? DatabaseReader.openFrozen(baseFile) : null;
        try {
            DatabasePosition start = base == null ? DatabasePosition.NONE : base.position();
            long reached = start.appliedIndex();
            Optional<UUID> owner = start.journalId();
            if (owner.isPresent() && !owner.get().equals(journalId)) {
                throw new UserException(
                        baseFile + " belongs to another journal; put back the one of this journal");
            }
            long last = entries.lastIndex();
            if (entries.firstIndex() > reached + 1 || last < reached) {
                throw new UserException(
                        "the journal holds entries %d to %d, which do not follow entry %d of %s: only the present tree is known"
                                .formatted(entries.firstIndex(), last, reached, baseFile));
            }
            HistoryIndex historyIndex =
                    HistoryIndex.open(indexDirectory, journalId, entries, reached);
            return new Timeline(entries, journalId, baseFile, base, reached, last, historyIndex);
        } catch (IOException e) {
            if (base != null) {
                base.close();
            }
            throw e;
        }
    }

    /**
     * Lets the history begin with an archive, if that begins earlier and reaches the journal's
     * base. Call it before the first question. The archive is not closed by this timeline.
     */
    public void extendBy(Timeline archived) {
        if (archived.baseIndex < baseIndex && archived.lastIndex >= baseIndex) {
            archive = archived;
        }
    }

    /** Index of the last entry of the oldest available state; 0 for an empty tree. */
    public long baseIndex() {
        return archive == null ? baseIndex : archive.baseIndex;
    }

    /** As {@link #baseIndex}, but without the archive. */
    public long journalBaseIndex() {
        return baseIndex;
    }

    /** Whether the base was advanced over entries that are still there, and about to be deleted. */
    public boolean isBaseAdvanced() throws JournalException {
        return entries.firstIndex() <= baseIndex;
    }

    /** Whether the state after an entry comes from the archive, and so lacks HA's status files. */
    public boolean isArchived(long index) {
        return archive != null && index < baseIndex;
    }

    /** The archive; empty if the history begins with the journal. */
    Optional<Timeline> archive() {
        return Optional.ofNullable(archive);
    }

    /** Whether this is the timeline of an archive. */
    boolean isArchive() {
        return entries instanceof ArchivedEntries;
    }

    /** Index of the last entry when this timeline was opened, or as set by {@link #endAt}. */
    public long lastIndex() {
        return lastIndex;
    }

    /**
     * Moves the end to a final entry, of a journal whose readers follow the writer. It may move
     * back only before the first question.
     */
    public void endAt(long index) {
        lastIndex = index;
    }

    /** The changes up to the last entry. They are read once, and closed with this timeline. */
    public LiveHistory history(ProgressListener progress) throws IOException {
        return historyUpTo(lastIndex, progress);
    }

    /** The changes as far as questions have needed them; empty if none has. */
    public Optional<LiveHistory> historyIfRead() {
        return Optional.ofNullable(history);
    }

    /** As {@link #history}, but later changes may be missing. */
    LiveHistory historyUpTo(long index, ProgressListener progress) throws IOException {
        if (history == null) {
            history = LiveHistory.open(this, index, progress);
            return history;
        }
        try {
            history.advance(index, progress);
            return history;
        } catch (IOException | RuntimeException halfDone) {
            history.close();
            history = null;
            throw halfDone;
        }
    }

    /** The last entry at a time, also if clocks of some nodes were wrong. */
    public EntryAtTime entryAt(long timeMillis) throws IOException {
        long nowMillis = System.currentTimeMillis();
        long future = nowMillis + TimeUnit.DAYS.toMillis(1); // by any good clock
        if (timeMillis >= future && lastIndex > baseIndex) {
            return new EntryAtTime(lastIndex, false);
        }
        EntryAtTime found = times.find(timeMillis, future, lastIndex);
        if (found.index() <= baseIndex && archive != null) {
            EntryAtTime archived = archive.times.find(timeMillis, future, baseIndex);
            found =
                    new EntryAtTime(
                            Math.min(baseIndex, archived.index()),
                            found.isUncertain() || archived.isUncertain());
        }
        if (found.index() <= baseIndex()) {
            throw new BeforeHistoryException(describeBeginning(), baseIndex());
        }
        // No entry needs to follow a step of the clock, so the present time is evidence, too.
        return isNextNewer(found.index(), nowMillis + TimeSearch.WAIT_MILLIS_MAX)
                ? new EntryAtTime(found.index(), true)
                : found;
    }

    private boolean isNextNewer(long index, long timeMillis) throws IOException {
        if (index == lastIndex) {
            return false;
        }
        try (JournalReader reader = entriesFrom(index + 1)) {
            return reader.nextTime().filter(next -> next.toEpochMilli() > timeMillis).isPresent();
        }
    }

    private String describeBeginning() throws IOException {
        if (lastIndex == baseIndex()) {
            return "the history is empty";
        }
        return "the history begins at " + timeTextOf(baseIndex() + 1);
    }

    private String timeTextOf(long index) throws IOException {
        try (JournalReader reader = entriesFrom(index)) {
            return reader.nextTime()
                    .map(time -> "%tF %<tT".formatted(time.atZone(ZoneId.systemDefault())))
                    .orElse("an unknown time");
        }
    }

    /** The state as of one entry, in memory. The replayer can continue from there. */
    public Replayer at(long index, ProgressListener progress) throws IOException {
        requireHeld(index);
        return isArchived(index)
                ? archive.replayerInto(this, index, baseIndex, progress)
                : replayed(historyIndex.stateUpTo(index), index, progress);
    }

    /**
     * A replayer of this archive that continues in its journal.
     *
     * @param seamIndex the last entry to take from the archive; both must hold it
     */
    public Replayer replayerInto(
            Timeline journal, long index, long seamIndex, ProgressListener progress)
            throws IOException {
        requireHeld(index);
        Replayer.Successor successor = last -> journal.at(last, ProgressListener.NONE);
        StateFile state = historyIndex.stateUpTo(index);
        return advanced(replayerFrom(state).followedBy(seamIndex, successor), index, progress);
    }

    /**
     * As {@link #at}, with all contents in memory, so that the tree needs no open file.
     *
     * @param database of the node, which speeds this up; it may be in use, outdated or missing
     */
    public Replayer loadedAt(long index, Path database, UUID journalId) throws IOException {
        requireHeld(index);
        StateFile state = historyIndex.stateUpTo(index);
        try (StoredContents contents =
                new StoredContents(state == null ? base : new IndexedContents(this).of(state))) {
            if (state != null) {
                contents.use(database, journalId, state.index(), index);
            }
            Replayer replayer = state == null ? replayer() : replayerFrom(state, contents);
            try {
                replayer.to(index, ProgressListener.NONE);
                contents.loadAll(replayer.tree());
                return replayer;
            } catch (IOException | RuntimeException e) {
                replayer.close();
                throw e;
            }
        }
    }

    /** As {@link #at}, but not from a stored state of this very entry, which has no contents. */
    Replayer replayedThrough(long index) throws IOException {
        return replayed(historyIndex.stateUpTo(index - 1), index, ProgressListener.NONE);
    }

    private Replayer replayed(StateFile state, long index, ProgressListener progress)
            throws IOException {
        return advanced(replayerFrom(state), index, progress);
    }

    /** Starts from the base if the state is null. */
    private Replayer replayerFrom(StateFile state) throws IOException {
        return state == null
                ? replayer()
                : replayerFrom(state, new IndexedContents(this).of(state));
    }

    private static Replayer advanced(Replayer replayer, long index, ProgressListener progress)
            throws IOException {
        try {
            replayer.to(index, progress);
            return replayer;
        } catch (IOException | RuntimeException e) {
            replayer.close();
            throw e;
        }
    }

    /** A replayer in memory that starts from the journal's base. */
    public Replayer replayer() throws IOException {
        // Contents that are not in the base are only in memory, so none may be evicted.
        TreeLoader loader = new TreeLoader();
        if (base != null) {
            base.load(loader);
        }
        Tree tree = loader.load(inode -> base.read(inode), new LockTable(() -> 0), Long.MAX_VALUE);
        return new Replayer(tree, entries.reader(baseIndex + 1));
    }

    private Replayer replayerFrom(StateFile state, ContentSource contents) throws IOException {
        TreeLoader loader = new TreeLoader();
        state.load(loader);
        Tree tree = loader.load(contents, new LockTable(() -> 0), Long.MAX_VALUE);
        return new Replayer(tree, entriesAfter(state));
    }

    JournalReader entriesAfter(StateFile state) throws IOException {
        return entries.reader(state.index() + 1, historyIndex.placeBehind(state.index()));
    }

    /** A replayer for the sizes of files up to {@code last}, which starts at or before an entry. */
    private Replayer replayerOfSizes(long index, long last) throws IOException {
        StateFile state = historyIndex.stateUpTo(index);
        if (state == null) {
            return replayer();
        }
        // The commit of a transfer is refused unless the contents are right.
        boolean needsContents = historyIndex.mayHaveTransfer(state.index(), last);
        return replayerFrom(
                state, needsContents ? new IndexedContents(this).of(state) : state::zeros);
    }

    /** Reads a part of the index from the journal, with all changes after the oldest state. */
    IndexPart readPart(long from, long last) throws IOException {
        if (isArchived(last - 1)) {
            return archive.readPart(from, last);
        }
        long first = Math.max(from, baseIndex + 1);
        IndexPart.Builder part = new IndexPart.Builder(first);
        try (Replayer replayer = replayerOfSizes(first - 1, last)) {
            replayer.to(first - 1, ProgressListener.NONE);
            while (replayer.tree().appliedIndex() < last) {
                Entry entry = replayer.next(last);
                part.apply(entry, replayer.position(), replayer);
            }
            part.nameFromLater(this, last, replayer.position());
            return part.whole(last);
        }
    }

    /**
     * Whether the present state is available quickly, because few entries follow a stored state.
     */
    public boolean isNearNow() {
        return lastIndex - Math.max(baseIndex, historyIndex.through()) <= NEAR_ENTRIES;
    }

    public HistoryIndex historyIndex() {
        return historyIndex;
    }

    EntrySource source() {
        return entries;
    }

    /** All entries after the oldest state; of an archive, those that it has kept. */
    public JournalReader entries() throws IOException {
        return entriesFrom(baseIndex() + 1);
    }

    /** The entries from an index on; of an archive, those that it has kept. */
    public JournalReader entriesFrom(long index) throws IOException {
        if (!isArchived(index - 1)) {
            return entries.reader(index);
        }
        JournalReader archived = archive.entries.reader(index);
        return new JournalReader() {
            private JournalReader reader = archived;

            @Override
            public Entry next() throws JournalException {
                Entry entry = reader.next();
                if (reader == archived && (entry == null || entry.index() > baseIndex)) {
                    reader = entries.reader(baseIndex + 1);
                    archived.close();
                    return reader.next();
                }
                return entry;
            }

            @Override
            public void close() {
                reader.close();
            }
        };
    }

    /** Writes the state as of one entry to a database. Memory use does not grow with the state. */
    public long writeTo(Path target, long index, UUID journalId, ProgressListener progress)
            throws IOException {
        requireHeld(index);
        if (isArchived(index)) {
            return archive.writeTo(target, index, journalId, progress);
        }
        if (!writeFromCheckpoint(target, index, List.of(), progress, /* isBackup= */ true)) {
            fullReplay().exportTo(target, index, progress);
        }
        return index;
    }

    /**
     * The entry of the stored state from which a rebuild starts; {@link #baseIndex} if there is
     * none.
     */
    public long checkpointUpTo(long index) {
        StateFile state = checkpoint(index);
        return state == null ? baseIndex : state.index();
    }

    /** The entries whose states the index stores, without those of an archive before it. */
    public NavigableSet<Long> checkpoints() {
        return historyIndex.stateIndexes();
    }

    /**
     * The newest lines of the cluster log as of one of the {@link #checkpoints}, oldest first.
     *
     * @return empty if its state cannot be read, or the journal does not confirm it
     */
    public Optional<List<LogLine>> logAt(long checkpoint) {
        return Optional.ofNullable(historyIndex.stateAt(checkpoint))
                .filter(state -> historyIndex.isConfirmedAt(checkpoint))
                .map(StateFile::readLog);
    }

    /** The newest stored state up to an entry that the journal confirms; null if there is none. */
    private StateFile checkpoint(long index) {
        StateFile state = historyIndex.stateUpTo(index);
        while (state != null && !historyIndex.isConfirmedAt(state.index())) {
            state = historyIndex.stateUpTo(state.index() - 1);
        }
        return state;
    }

    /**
     * Writes a database that the journal continues after one entry. It starts from {@link
     * #checkpointUpTo}; if that fails, it starts again from the base, and so does the progress. The
     * target is replaced atomically.
     *
     * @param databases that may save reading old entries; they are not changed, and may be missing,
     *     outdated, edited or damaged
     */
    public void rebuild(Path target, long index, List<Path> databases, ProgressListener progress)
            throws IOException {
        requireHeld(index);
        if (!writeFromCheckpoint(target, index, databases, progress, /* isBackup= */ false)) {
            if (base != null) {
                DatabaseOrigin.requireIntact(baseFile);
            }
            fullReplay().write(target, index, progress, /* isBackup= */ false);
        }
    }

    /** Returns false if a replay from the base has to do it. */
    private boolean writeFromCheckpoint(
            Path target,
            long index,
            List<Path> databases,
            ProgressListener progress,
            boolean isBackup)
            throws IOException {
        StateFile state = checkpoint(index);
        if (state == null) {
            return false;
        }
        try {
            DatabaseRebuild.writeThroughScratch(
                    target,
                    isBackup,
                    scratch -> {
                        try (SqliteStore store = SqliteStore.open(scratch);
                                CheckpointReplay replay =
                                        new CheckpointReplay(this, state, store)) {
                            store.setJournal(journalId);
                            replay.to(index, databases, progress);
                            return index;
                        } catch (UncheckedIOException e) {
                            throw e.getCause();
                        }
                    });
            return true;
        } catch (StoreException e) {
            throw e; // of the target or the base, which a full replay needs, too
        } catch (IOException | RuntimeException e) {
            LOG.debug("the state of entry {} is unusable", state.index(), e);
            return false;
        }
    }

    /** The failure for a file of a stored state whose content neither entries nor base provide. */
    IOException lackOf(String path) {
        String lack = "the journal does not hold the content of " + Names.toText(path);
        // Then the tree was not empty at the beginning, as a full replay would assume.
        return base == null
                ? new StoreException(
                        StoreException.Reason.DAMAGED,
                        "%s is missing, and %s".formatted(baseFile, lack))
                : new IOException(lack);
    }

    private DatabaseRebuild fullReplay() {
        return new DatabaseRebuild(
                entries, journalId, this::copyBase, /* readsAhead= */ !isArchive());
    }

    private boolean copyBase(Path target) throws StoreException {
        if (base != null) {
            base.copyTo(target);
        }
        return base != null;
    }

    /** Rejects an entry whose state is not available. */
    public void requireHeld(long index) throws UserException {
        if (index < baseIndex() || index > lastIndex) {
            throw new UserException(
                    "entry %d is outside the retained history (%d to %d)"
                            .formatted(index, baseIndex(), lastIndex));
        }
    }

    /**
     * Rejects an entry within a gap that damage has left. A replay gives the tree before the gap
     * there, which is not the one that the node served.
     */
    public void requireKnown(long index) throws IOException {
        requireHeld(index);
        OptionalLong end = OptionalLong.empty();
        if (index < lastIndex && index == baseIndex) {
            // The base's own entry may be gone.
            end = Bridge.continuesAt(entries, index + 1) ? endOfGapWith(index + 1) : end;
        } else if (index < lastIndex && index != baseIndex()) {
            end = (isArchived(index) ? archive : this).endOfGapWith(index);
        }
        if (end.isPresent()) {
            throw new UserException(
                    "the history has a gap there, which ends at entry %d (%s); 'jpmxcfs history' shows the changes before and after it"
                            .formatted(end.getAsLong(), timeTextOf(end.getAsLong())));
        }
    }

    /** The entry that ends a gap, if the tree after this earlier entry is lost with it. */
    private OptionalLong endOfGapWith(long index) throws IOException {
        long checkpoint = checkpointUpTo(index);
        // A gap of an archive can span intact segments, so this reads all that a replay would.
        try (JournalReader reader =
                isArchive()
                        ? entries.reader(Math.min(checkpoint + 1, index))
                        : entries.reader(index, historyIndex.placeBehind(checkpoint))) {
            Entry entry = reader.next();
            while (entry != null && entry.index() < index) {
                entry = reader.next();
            }
            if (reader instanceof ArchivedEntries.Reader archived && archived.lack().isPresent()) {
                return entry.index() > index
                        ? OptionalLong.of(entry.index())
                        : OptionalLong.empty();
            }
            while (entry != null && Bridge.isPadding(entry)) {
                entry = reader.next();
            }
            if (entry == null || !isPartOfBridge(entry)) {
                return OptionalLong.empty();
            }
            while (entry != null && !(entry.mutation() instanceof Transfer.Committed)) {
                entry = entry.mutation() instanceof Transfer ? reader.next() : null;
            }
            return entry == null ? OptionalLong.empty() : OptionalLong.of(entry.index());
        }
    }

    /** False for a commit. A bridge that has only a commit stands for no change. */
    private boolean isPartOfBridge(Entry entry) throws IOException {
        if (entry.mutation() instanceof Transfer.Begun begun) {
            return Bridge.isBegunBy(begun);
        }
        if (!(entry.mutation() instanceof Transfer)
                || entry.mutation() instanceof Transfer.Committed) {
            return false;
        }
        try (Replayer replayer = at(entry.index(), ProgressListener.NONE)) {
            OpenTransfer open = replayer.tree().openTransfer();
            return open != null && Bridge.isBegunBy(open.begun());
        }
    }

    /** False for a lock or a status file of HA in a state that comes from the archive. */
    public boolean isKept(String path, long index) {
        return !isArchived(index) || !BackgroundPaths.isEphemeral(path);
    }

    /** Rejects a path that is not {@linkplain #isKept kept}. */
    public void requireKept(String path, long index) throws UserException {
        if (!isKept(path, index)) {
            throw new UserException(
                    "%s was not kept: the history has locks and HA's status only from entry %d on; give that or a later one"
                            .formatted(Names.toText(path), baseIndex));
        }
    }

    @Override
    public void close() throws StoreException {
        if (history != null) {
            history.close();
        }
        if (base != null) {
            base.close();
        }
    }
}
