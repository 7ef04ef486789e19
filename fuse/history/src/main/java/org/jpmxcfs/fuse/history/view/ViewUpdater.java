package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.jpmxcfs.fuse.archive.ArchiveFiles;
import org.jpmxcfs.fuse.audit.PastRevision;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.DiskLimits;
import org.jpmxcfs.fuse.history.view.StepReader.Applied;
import org.jpmxcfs.fuse.history.view.StepReader.Step;
import org.jpmxcfs.fuse.past.ChangeBounds;
import org.jpmxcfs.fuse.past.StoredHistory;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.jpmxcfs.materializer.tree.Tree;

/**
 * Brings a view up to the end of the journal, and rebuilds it if it does not match. One thread.
 *
 * <p>Each transaction ends at an entry and notes it, so the work may stop at any moment. Entries
 * that change nothing in the view cause no write. The updater keeps no segment from being deleted.
 *
 * <p>It replays the journal on a tree of its own until it can subscribe to a {@link
 * JournalFollower}. A new view is built from the archive as far as that reaches, which takes time
 * by changes and not by HA's entries.
 */
final class ViewUpdater implements AutoCloseable {
    /**
     * What a view was made of. A redaction changes entries that it has read.
     *
     * @param settings see {@link KnownSettings#digest}; that table says what is a secret
     * @param lastGap see {@link ArchiveFiles#gapRevision}
     */
    private record Source(String journal, long redactions, String settings, String lastGap) {}

    /** The row of the table {@code state}. */
    private record State(Source source, long base, long position, String tree) {}

    private final DataDirectory data;
    private final Path file;
    private final Path boundsFile;
    private final Optional<JournalFollower> follower;

    // All null while nothing is open.
    private DerivedDatabase database;
    private ChangeBounds bounds;
    private StoredHistory history; // also null while it is subscribed, as the timeline
    private Timeline timeline;
    private StepReader steps;
    private ChangeRecorder recorder;
    private StepWindow window;

    private Source source;
    private PastRevision revision; // when it was opened
    private long firstIndex; // of the journal at that time
    private long stored; // the position in the file
    private Map<Integer, String> nodes = Map.of(); // as they are in the file
    private volatile long base;
    private volatile long position;
    private volatile long defectCount;
    private String fingerprint; // of the tree at the position
    private boolean isWriting;

    ViewUpdater(
            DataDirectory data, Path file, Path boundsFile, Optional<JournalFollower> follower) {
        this.data = data;
        this.boundsFile = boundsFile;
        this.file = file;
        this.follower = follower;
    }

    /** The last entry that was read; 0 while nothing is open. Any thread. */
    long position() {
        return position;
    }

    /** The entry after which the view begins. Any thread. */
    long base() {
        return base;
    }

    /** See {@link ChangeRecorder#countDefects}. Any thread. */
    long defectCount() {
        return defectCount;
    }

    /** The position that readers see. No entry from there to {@link #position} changed the view. */
    long storedPosition() {
        return stored;
    }

    /**
     * Reads entries in one transaction, until the journal ends or {@code shouldStop} is true. After
     * a failure the next call begins from what is stored.
     *
     * @param entries final entries only
     */
    void advance(EntrySource entries, UUID journal, BooleanSupplier shouldStop) throws IOException {
        try {
            PastRevision now = PastRevision.of(data);
            Source present =
                    new Source(
                            journal.toString(),
                            now.redactionCount(),
                            KnownSettings.digest(),
                            data.archive().gapRevision());
            boolean mayHaveNewBase = firstIndex != entries.firstIndex() || !now.equals(revision);
            boolean isOfJournal =
                    database != null
                            && database.isInPlace()
                            && bounds.isInPlace()
                            && present.equals(source)
                            && position <= entries.lastIndex();
            if (isOfJournal && mayHaveNewBase) {
                store(); // the base may have passed the stored position
            }
            if (!isOfJournal || mayHaveNewBase) {
                release();
                revision = now;
                source = present;
                open(entries, journal);
            }
            if (position < entries.lastIndex()) {
                read(entries, shouldStop);
            }
        } catch (IOException | RuntimeException e) {
            boolean isDamaged = database != null && database.isDamaged();
            release();
            if (isDamaged || e instanceof IllegalStateException) {
                DerivedDatabase.delete(file);
            }
            throw e;
        }
    }

    /** See {@link StepReader#guide}. */
    void guide(ReadOnlyJournal journal) throws IOException {
        if (steps != null) {
            steps.guide(journal);
        }
    }

    private DerivedDatabase openOrReplace() throws StoreException {
        try {
            return DerivedDatabase.toWrite(file);
        } catch (StoreException e) {
            if (e.reason() != StoreException.Reason.DAMAGED) {
                throw e;
            }
            DerivedDatabase.delete(file);
            return DerivedDatabase.toWrite(file);
        }
    }

    private void open(EntrySource entries, UUID journal) throws IOException {
        firstIndex = entries.firstIndex();
        history = StoredHistory.open(data).unlock();
        timeline = history.timeline(entries);
        base = timeline.baseIndex();
        if (Files.notExists(file.getParent())) {
            Files.createDirectory(file.getParent(), FileTree.OWNER_ONLY);
        }
        requireSpace();
        bounds = ChangeBounds.open(boundsFile, entries.lastIndex());
        bounds.adopt(data.view(), journal); // before a view of another release is replaced
        bounds.dropUpTo(history.lastDeletedIndex());
        database = openOrReplace();
        Optional<State> state = ViewSchema.isIn(database) ? state() : Optional.empty();
        if (state.isEmpty() || !resume(state.get(), entries)) {
            create(entries);
        }
        defectCount = recorder.countDefects();
    }

    private Optional<State> state() throws IOException {
        return database.first(
                "SELECT journal, redactions, base, position, tree, settings, last_gap FROM state",
                row ->
                        new State(
                                new Source(row.text(1), row.number(2), row.text(6), row.text(7)),
                                row.number(3),
                                row.number(4),
                                row.text(5)));
    }

    /** Continues a stored view; false if the journal does not lead to it. */
    private boolean resume(State state, EntrySource entries) throws IOException {
        if (!state.source().equals(source)
                || state.base() > base
                || state.position() < base
                || state.position() > timeline.lastIndex()) {
            return false;
        }
        long seam =
                state.tree().equals(StepReader.ARCHIVED)
                        ? history.lastReplaceableIndex(entries)
                        : 0;
        stored = state.position();
        nodes = new ChangeReader(database).nodes().names();
        RollbackLog log = new RollbackLog(database);
        long beforeWindow = Math.max(base, log.oldest().orElse(stored + 1) - 1);
        boolean hasNewBase = state.base() < base;
        if (hasNewBase) {
            // The log may name rows that are dropped, so its steps are recorded again.
            beginWriting();
            log.rollBack(beforeWindow + 1);
            ViewSchema.dropUpTo(database, base);
            replayTo(base, 0);
            recordStart();
        }
        recorder = new ChangeRecorder(database, bounds.firstEntry());
        window = new StepWindow(database, recorder, bounds, hasNewBase ? beforeWindow : stored);
        replayTo(beforeWindow, seam);
        steps.read(entries, stored, this::apply, () -> false);
        // After a power failure, other entries may have the indexes of those that were lost.
        if (!fingerprint.equals(state.tree())) {
            return false;
        }
        if (isWriting) {
            commit();
        }
        return true;
    }

    private void create(EntrySource entries) throws IOException {
        database.close();
        DerivedDatabase.delete(file);
        database = DerivedDatabase.toWrite(file);
        replayTo(base, history.lastReplaceableIndex(entries));
        begin();
        ViewSchema.create(database);
        database.run(
                "INSERT INTO state VALUES (?, ?, ?, 0, '', ?, ?)",
                source.journal(),
                source.redactions(),
                base,
                source.settings(),
                source.lastGap());
        nodes = Map.of();
        recorder = new ChangeRecorder(database, bounds.firstEntry());
        window = new StepWindow(database, recorder, bounds, base);
        recorder.recordBase(steps.everything(), base);
        recordStart();
        recordNodes();
        commit();
    }

    /** The steps that have led to the journal's base are a gap. The tree must be there. */
    private void recordStart() throws IOException {
        Tree start = steps.tree();
        if (start.nodeCount() > 1) {
            database.run(
                    "INSERT INTO gaps VALUES (?, 0, ?, 0, ?, ?, 0)",
                    position,
                    start.version(),
                    start.root().mtime() * 1_000,
                    history.hasDeletedHistory() ? 1 : 0);
        }
    }

    /** Begins after an entry, and reads the archive up to {@code seam} if that is later. */
    private void replayTo(long index, long seam) throws IOException {
        if (steps != null) {
            steps.close();
        }
        steps = new StepReader(history.replayerAt(index, seam));
        position = index;
        fingerprint = steps.fingerprint();
    }

    private void read(EntrySource entries, BooleanSupplier shouldStop) throws IOException {
        long last = entries.lastIndex();
        if (timeline != null) {
            steps.read(entries, last, this::apply, shouldStop);
        } else {
            do {
                Optional<Applied> next = follower.orElseThrow().next(entries);
                if (next.isEmpty()) {
                    store();
                    release();
                    return;
                }
                apply(next.get());
            } while (position < last && !shouldStop.getAsBoolean());
        }
        recordNodes();
        if (isWriting) {
            commit();
            if (position >= last) {
                recorder.rest();
            }
        }
    }

    /** Gives up its own tree if the follower has one at the same entry. */
    void trySubscribe() throws IOException {
        if (timeline == null || fingerprint.equals(StepReader.ARCHIVED)) {
            return;
        }
        Optional<StepReader> shared = follower.flatMap(one -> one.subscribe(position));
        if (shared.isPresent()) {
            steps = shared.get();
            closeTimeline();
        }
    }

    private void apply(Applied entry) throws IOException {
        position = entry.index();
        fingerprint = entry.fingerprint();
        Optional<Step> step = entry.step();
        Optional<LateAuthor> late = entry.late();
        boolean namesSteps = late.isPresent() && window.isAffectedBy(late.get());
        if (entry.index() > stored && (step.isPresent() || namesSteps)) {
            beginWriting();
        }
        if (step.isPresent()) {
            window.add(step.get());
        }
        if (namesSteps) {
            window.name(late.get(), entry.index());
        }
    }

    /** A node keeps its name in the view after it has left the cluster. */
    private void recordNodes() throws IOException {
        Map<Integer, String> next = new HashMap<>(nodes);
        next.putAll(NodeNames.of(steps.tree()).names());
        for (Map.Entry<Integer, String> node : next.entrySet()) {
            if (!node.getValue().equals(nodes.get(node.getKey()))) {
                beginWriting();
                database.run(
                        "INSERT OR REPLACE INTO nodes VALUES (?, ?)",
                        node.getKey(),
                        node.getValue());
            }
        }
        nodes = next;
    }

    private void beginWriting() throws IOException {
        if (isWriting) {
            return;
        }
        begin();
        if (database.number("SELECT position FROM state") != stored) {
            throw new StoreException(
                    StoreException.Reason.BUSY, file + " was updated by another process meanwhile");
        }
    }

    private void begin() throws IOException {
        long bytesMax = requireSpace();
        database.begin();
        database.limitGrowth(bytesMax);
        isWriting = true;
    }

    /** Returns how much the view may write. It leaves the rest of the disk to changes. */
    private long requireSpace() throws StoreException {
        long bytesMax = DiskLimits.of(data, file.getParent()).derivedBytesMax();
        if (bytesMax == 0) {
            throw new StoreException(
                    StoreException.Reason.FULL,
                    "the disk of %s is nearly full; free some space".formatted(file));
        }
        return bytesMax;
    }

    private void commit() throws IOException {
        window.flush(position);
        bounds.commit(); // before any reader sees the changes
        database.run("UPDATE state SET position = ?, tree = ?", position, fingerprint);
        database.commit();
        isWriting = false;
        stored = position;
        defectCount = recorder.countDefects();
    }

    /** Notes the position, so that the entries since the last change are not read again. */
    void store() throws IOException {
        if (database != null && stored != position) {
            beginWriting();
            commit();
        }
    }

    private void release() throws IOException {
        if (database != null) {
            database.close();
        }
        if (steps != null && timeline == null) {
            follower.orElseThrow().unsubscribe();
        } else if (steps != null) {
            steps.close();
        }
        database = null;
        steps = null;
        recorder = null;
        window = null;
        position = 0;
        stored = 0;
        isWriting = false;
        ChangeBounds open = bounds;
        bounds = null;
        try (open) {
            closeTimeline();
        }
    }

    private void closeTimeline() throws IOException {
        StoredHistory open = history;
        try (open) {
            history = null;
            timeline = null;
        }
    }

    @Override
    public void close() throws IOException {
        release();
    }
}
