package org.jpmxcfs.fuse.history;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.Map;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.past.StoredHistory;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.materializer.views.LogLine;

/**
 * Says when a {@link LogSearch} for new lines is worth its cost. It follows the end of the journal,
 * and asks nothing of the daemon. One thread.
 */
public final class LogWatch implements AutoCloseable {
    private final DataDirectory data;
    private StoredHistory stored; // null while there is no journal to follow
    private JournalReader reader; // likewise
    private Map<String, Object> directoryState = Map.of();
    private long awaitedIndex; // the newest line that was seen, which may not be final yet
    private boolean isLost; // lines may have come that the reader has not seen

    /** Begins at the present end. */
    public LogWatch(DataDirectory data) throws IOException {
        this.data = data;
        reopenIfChanged();
        isLost = false;
    }

    /** Whether there may be lines that no search has found yet. */
    public boolean hasNews() throws IOException {
        reopenIfChanged();
        try {
            for (Entry entry = next(); entry != null; entry = next()) {
                awaitedIndex = Math.min(awaitedIndex, entry.index() - 1); // after a truncation
                if (entry.mutation() instanceof LogMessage line
                        && !LogLine.of(0, entry, line).isBookkeeping()) {
                    awaitedIndex = entry.index();
                }
            }
        } catch (JournalException replacedOrDamaged) {
            close(); // the search reports what is wrong
            directoryState = Map.of();
        }
        return isLost || awaitedIndex > 0;
    }

    private Entry next() throws JournalException {
        return reader == null ? null : reader.next();
    }

    /** Notes a search that has covered the entries up to an index. */
    public void searchedUpTo(long index) {
        isLost = false;
        awaitedIndex = awaitedIndex > index ? awaitedIndex : 0;
    }

    /** A new segment, a snapshot, a repair and another journal all change the directory. */
    private void reopenIfChanged() throws IOException {
        Map<String, Object> state;
        try {
            state = Files.readAttributes(data.journal(), "basic:fileKey,lastModifiedTime");
        } catch (NoSuchFileException none) {
            state = Map.of();
        }
        if (state.equals(directoryState)) {
            return;
        }
        close();
        directoryState = state;
        isLost = true;
        awaitedIndex = 0;
        try {
            stored = StoredHistory.open(data).guidedByIndex().unlock();
            long lastIndex = stored.journal().lastIndex();
            reader = stored.journal().reader(lastIndex + 1);
            awaitedIndex = lastIndex; // of which some may not be final yet
        } catch (JournalException noneYet) {
            close();
        }
    }

    @Override
    public void close() throws IOException {
        if (reader != null) {
            reader.close();
            reader = null;
        }
        if (stored != null) {
            stored.close();
            stored = null;
        }
    }
}
