package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.jpmxcfs.fuse.audit.RedactedEntries;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.DiskLimits;
import org.jpmxcfs.fuse.history.view.StepReader.Step;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.HistoryIndex;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.jpmxcfs.materializer.tree.Tree;

/**
 * Brings a view up to the end of the journal, and rebuilds it if it does not match. One thread.
 *
 * <p>Each transaction ends at an entry and notes it, so the work may stop at any moment. Entries
 * that change nothing in the view cause no write. The updater keeps no segment from being deleted.
 */
final class ViewUpdater implements AutoCloseable {
    /** What a view was made of. A redaction changes entries that it has read. */
    private record Source(String journal, long redactions) {}

    /** The row of the table {@code state}. */
    private record State(Source source, long base, long position, String tree) {}

    private final DataDirectory data;
    private final Path file;

    // All null while nothing is open.
    private DerivedDatabase database;
    private Timeline timeline;
    private Replayer replayer;
    private StepReader steps;
    private ChangeRecorder recorder;
    private StepWindow window;

    private Source source;
    private long firstIndex; // of the journal when it was opened
    private long stored; // the position in the file
    private Map<Integer, String> nodes = Map.of(); // as they are in the file
    private RecordPosition place; // of the last entry that was read; null if it is unknown
    private boolean isWriting;

    ViewUpdater(DataDirectory data, Path file) {
        this.data = data;
        this.file = file;
    }

    /** The last entry that was read. */
    long position() {
        return replayer.tree().appliedIndex();
    }

    /** Where the journal has the last entry that was read, if that is known. */
    Optional<RecordPosition> place() {
        return Optional.ofNullable(place);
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
            Source present = new Source(journal.toString(), RedactedEntries.of(data).count());
            boolean isOfJournal =
                    database != null
                            && database.isInPlace()
                            && present.equals(source)
                            && position() <= entries.lastIndex();
            if (isOfJournal && firstIndex != entries.firstIndex()) {
                store(); // the base may have passed the stored position
            }
            if (!isOfJournal || firstIndex != entries.firstIndex()) {
                release();
                source = present;
                open(entries, journal);
            }
            if (position() < entries.lastIndex()) {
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
        timeline = Timeline.open(entries, journal, data.base(), HistoryIndex.in(data.journal()));
        if (Files.notExists(file.getParent())) {
            Files.createDirectory(file.getParent(), FileTree.OWNER_ONLY);
        }
        requireSpace();
        database = openOrReplace();
        Optional<State> state = ViewSchema.isIn(database) ? state() : Optional.empty();
        if (state.isEmpty() || !resume(state.get(), entries)) {
            create();
        }
    }

    private Optional<State> state() throws IOException {
        return database.first(
                "SELECT journal, redactions, base, position, tree FROM state",
                row ->
                        new State(
                                new Source(row.text(1), row.number(2)),
                                row.number(3),
                                row.number(4),
                                row.text(5)));
    }

    /** Continues a stored view; false if the journal does not lead to it. */
    private boolean resume(State state, EntrySource entries) throws IOException {
        long base = timeline.baseIndex();
        if (!state.source().equals(source)
                || state.base() > base
                || state.position() < base
                || state.position() > timeline.lastIndex()) {
            return false;
        }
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
            replayTo(base);
            recordStart();
        }
        recorder = new ChangeRecorder(database);
        window = new StepWindow(database, recorder, hasNewBase ? beforeWindow : stored);
        replayTo(beforeWindow);
        readUpTo(stored, entries, () -> false);
        // After a power failure, other entries may have the indexes of those that were lost.
        if (!fingerprint().equals(state.tree())) {
            return false;
        }
        if (isWriting) {
            commit();
        }
        return true;
    }

    private void create() throws IOException {
        database.close();
        DerivedDatabase.delete(file);
        database = DerivedDatabase.toWrite(file);
        long base = timeline.baseIndex();
        replayTo(base);
        begin();
        ViewSchema.create(database);
        database.run(
                "INSERT INTO state VALUES (?, ?, ?, 0, '')",
                source.journal(),
                source.redactions(),
                base);
        nodes = Map.of();
        recorder = new ChangeRecorder(database);
        window = new StepWindow(database, recorder, base);
        recorder.recordBase(steps.everything(), base);
        recordStart();
        recordNodes();
        commit();
    }

    /** The steps that have led to the journal's base are a gap. The replayer must be there. */
    private void recordStart() throws IOException {
        Tree base = replayer.tree();
        if (base.nodeCount() > 1) {
            database.run(
                    "INSERT INTO gaps VALUES (?, 0, ?, 0, ?)",
                    position(),
                    base.version(),
                    base.root().mtime() * 1_000);
        }
    }

    private void replayTo(long index) throws IOException {
        replayer = timeline.at(index, ProgressListener.NONE);
        replayer.close(); // only its reader; each call of advance brings entries of its own
        steps = new StepReader(replayer);
        place = null;
    }

    private String fingerprint() {
        Tree tree = replayer.tree();
        return "%d %d %d %d"
                .formatted(
                        tree.version(), tree.root().mtime(), tree.nodeCount(), tree.totalBytes());
    }

    private void read(EntrySource entries, BooleanSupplier shouldStop) throws IOException {
        long last = entries.lastIndex();
        readUpTo(last, entries, shouldStop);
        recordNodes();
        if (isWriting) {
            commit();
            if (position() == last) {
                recorder.rest();
            }
        }
    }

    private void readUpTo(long last, EntrySource entries, BooleanSupplier shouldStop)
            throws IOException {
        if (position() == last) {
            return;
        }
        boolean isNear = place != null && entries.holds(position(), place);
        try (JournalReader reader = entries.reader(position() + 1, isNear ? place : null)) {
            do {
                Entry entry = reader.next();
                if (entry == null) {
                    throw new UserException("the journal ends before entry " + last);
                }
                apply(entry);
            } while (position() < last && !shouldStop.getAsBoolean());
            place = reader.position();
        }
        replayer.handOver();
    }

    private void apply(Entry entry) throws IOException {
        Optional<Step> step = steps.apply(entry);
        Optional<LateAuthor> late = LateAuthor.of(entry);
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
        next.putAll(NodeNames.of(replayer.tree()).names());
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
        window.flush(position());
        database.run("UPDATE state SET position = ?, tree = ?", position(), fingerprint());
        database.commit();
        isWriting = false;
        stored = position();
    }

    /** Notes the position, so that the entries since the last change are not read again. */
    void store() throws IOException {
        if (database != null && stored != position()) {
            beginWriting();
            commit();
        }
    }

    private void release() throws IOException {
        if (database != null) {
            database.close();
        }
        Timeline open = timeline;
        database = null;
        timeline = null;
        replayer = null;
        steps = null;
        recorder = null;
        window = null;
        place = null;
        isWriting = false;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public void close() throws IOException {
        release();
    }
}
