package org.jpmxcfs.fuse.past;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Timeline;

/**
 * The past trees of a data directory. Everything that exists at the opening remains available until
 * this is closed, even if the daemon drops old entries meanwhile. One thread.
 */
public record OpenPast(StoredHistory stored, Timeline timeline) implements AutoCloseable {
    @FunctionalInterface
    public interface Query<T> {
        T of(OpenPast past) throws IOException;
    }

    /** Opens the history up to the present. */
    public static OpenPast of(DataDirectory data) throws IOException {
        return of(data, StoredHistory::finalEntries);
    }

    /** Opens the history inside a daemon, which knows exactly which entries are final. */
    public static OpenPast upTo(DataDirectory data, long last) throws IOException {
        return of(data, stored -> stored.journal().snapshot(last)).withUnlockedArchive();
    }

    /** Opens the history so that replayers continue with entries that the daemon appends. */
    public static OpenPast following(DataDirectory data) throws IOException {
        return of(data, StoredHistory::journal).withUnlockedArchive();
    }

    private OpenPast withUnlockedArchive() {
        stored.unlockArchive();
        return this;
    }

    @FunctionalInterface
    private interface Choice {
        EntrySource of(StoredHistory stored) throws IOException;
    }

    private static OpenPast of(DataDirectory data, Choice choice) throws IOException {
        StoredHistory stored = StoredHistory.open(data);
        try {
            return new OpenPast(stored, stored.timeline(choice.of(stored.guidedByIndex())));
        } catch (IOException | RuntimeException e) {
            stored.close();
            throw e;
        }
    }

    public ReadOnlyJournal journal() {
        return stored.journal();
    }

    /** Finds a moment in the history. Fails if its state is lost or out of reach. */
    public PastMoment locate(Moment moment, RecordingCheck recording) throws IOException {
        return PastMoment.of(timeline, moment, PastMoment.entryAt(timeline, moment), recording);
    }

    /** As {@link #locate} for a time, which may also be among lost entries. */
    public PastMoment examine(Moment time, RecordingCheck recording) throws IOException {
        if (time.isNow()) {
            return locate(time, recording);
        }
        long millis = time.asTime().orElseThrow().toEpochMilli();
        return PastMoment.of(timeline, time, timeline.entryAt(millis), recording);
    }

    /** The oldest state has no entry, and an election has no time; the next entry stands in. */
    public Instant timeOf(long index) throws IOException {
        try (JournalReader entries =
                timeline.entriesFrom(Math.max(index, timeline.baseIndex() + 1))) {
            return entries.nextTime().orElseGet(Instant::now);
        }
    }

    /** As {@link #locate}, for a caller that shows no warnings. */
    public long indexAt(Moment moment) throws IOException {
        return PastMoment.entryAt(timeline, moment).index();
    }

    public PastState at(Moment moment, ProgressListener progress) throws IOException {
        return at(indexAt(moment), progress);
    }

    public PastState at(long index, ProgressListener progress) throws IOException {
        return new PastState(timeline, timeline.at(index, progress));
    }

    /** All changes of a file, including its former names, or below a directory. */
    public List<PathChange> changesOf(String path) throws IOException {
        return history(ProgressListener.NONE).changesOf(path, Long.MAX_VALUE, Integer.MAX_VALUE);
    }

    /** See {@link Timeline#history}. */
    public LiveHistory history(ProgressListener progress) throws IOException {
        return timeline.history(progress);
    }

    /** Whether the newest change was made on a node without a cluster. */
    public boolean isAlone() throws IOException {
        return journal().lastIndex() >= journal().firstIndex() && !stored.isOfCluster();
    }

    /**
     * The last entry of a written state, and the files whose content was removed from the history.
     */
    public record Copied(long index, List<String> leftOut) {
        public void requireWhole() throws UserException {
            if (!leftOut.isEmpty()) {
                throw new UserException(
                        "not written, because their contents were removed from the history: "
                                + leftOut.stream()
                                        .sorted()
                                        .map(Printable::path)
                                        .collect(Collectors.joining(", ")));
            }
        }
    }

    /** Writes what was at a path to a directory that is empty or missing, under the same path. */
    public Copied exportTo(Path directory, String path, Moment moment, ProgressListener progress)
            throws IOException {
        long index = indexAt(moment);
        PastState.requireEmpty(directory);
        try (PastState then = at(index, progress)) {
            return new Copied(index, then.exportTo(directory, path));
        }
    }

    /**
     * Writes a past state to a database that jpmxcfs and pmxcfs can start from; returns its last
     * entry.
     */
    public long writeTo(Path database, Moment moment, ProgressListener progress)
            throws IOException {
        return timeline.writeTo(database, indexAt(moment), journal().id(), progress);
    }

    @Override
    public void close() throws IOException {
        stored.close();
    }
}
