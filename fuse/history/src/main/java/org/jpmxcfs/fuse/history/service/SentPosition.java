package org.jpmxcfs.fuse.history.service;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.history.service.Subscription.Position;
import org.jpmxcfs.fuse.machine.ReportPosition;
import org.jpmxcfs.fuse.past.StoredHistory;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How far a subscriber has sent its reports, in a file of {@link ReportPosition}. One thread
 * advances it, and any thread may read it.
 *
 * <p>The index is written in place without a sync. That is exact after the death of the process,
 * and up to half a minute old after a power failure.
 */
public final class SentPosition {
    private static final Logger LOG = LoggerFactory.getLogger(SentPosition.class);

    /**
     * How many looks in a row a subscriber may skip while it is not {@linkplain #isBehind behind}.
     * The position must also pass locks and HA's status, before retention deletes their entries.
     */
    private static final int SKIPPED_LOOKS_MAX = 60;

    private final Path file;
    private volatile ReportPosition sent;
    private Optional<ReportPosition> stored; // differs from sent only after a failed write
    private int skippedCount = SKIPPED_LOOKS_MAX;

    /** Begins after {@code startIndex} if nothing was sent yet, and with all of another journal. */
    public SentPosition(DataDirectory data, Path file, long startIndex) throws IOException {
        this.file = file;
        boolean exists = Files.exists(file);
        stored = exists ? ReportPosition.read(file) : Optional.empty();
        if (exists && stored.isEmpty()) {
            LOG.warn("{} is damaged: changes up to entry {} may be missing", file, startIndex);
        }
        try (StoredHistory history = StoredHistory.open(data)) {
            ReadOnlyJournal entries = history.journal();
            String journal = entries.id().toString();
            if (stored.isEmpty()) {
                sent = new ReportPosition(journal, startIndex, List.of(), 0);
            } else if (stored.get().journal().equals(journal)) {
                sent = stored.get().upTo(entries.lastIndex()); // an older state may be back
            } else {
                sent = new ReportPosition(journal, entries.firstIndex() - 1, List.of(), 0);
            }
        }
        store();
    }

    public Position get() {
        ReportPosition now = sent;
        return new Position(now.index(), now.held());
    }

    /** When the last mail was sent, in milliseconds since 1970; 0 if none was. */
    public long mailedMillis() {
        return sent.mailedMillis();
    }

    /** Whether a change is held, or more than locks and the status of HA services has followed. */
    public boolean isBehind(LongPredicate hasLastingChangeAfter) {
        return !sent.held().isEmpty() || hasLastingChangeAfter.test(sent.index());
    }

    /** Whether the subscriber must read the history now. If not, the look counts as skipped. */
    public boolean isLookDue(boolean hasWork) {
        boolean isDue = hasWork || skippedCount >= SKIPPED_LOOKS_MAX;
        skippedCount = isDue ? 0 : skippedCount + 1;
        return isDue;
    }

    /** Advances also if the file cannot be written, so that a full disk repeats no report. */
    public void advance(Position next) throws IOException {
        advance(next, sent.mailedMillis());
    }

    /** The same after a mail. */
    public void advance(Position next, long mailedMillis) throws IOException {
        sent = new ReportPosition(sent.journal(), next.index(), next.held(), mailedMillis);
        store();
    }

    private void store() throws IOException {
        if (stored.filter(sent::differsOnlyInIndex).isEmpty()) {
            DurableFiles.replace(file, sent.toBytes());
        } else if (stored.get().index() != sent.index()) {
            // In place, as the length stays.
            Files.write(file, sent.toBytes(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        }
        stored = Optional.of(sent);
    }
}
