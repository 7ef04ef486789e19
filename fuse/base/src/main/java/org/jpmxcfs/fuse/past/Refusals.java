package org.jpmxcfs.fuse.past;

import java.io.IOException;
import java.util.Optional;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Replayer;

/**
 * Determines which entries of a journal were refused. The journal does not store that. It follows
 * from the state that an entry was applied to, so the entries are replayed here. One thread.
 */
public final class Refusals implements AutoCloseable {
    private final OpenPast past; // null if the state before the first entry is not available
    private Replayer replayer; // null from the entry on where this is unknown

    /**
     * Starts at entry {@code first}. If the state before it cannot be rebuilt, every refusal is
     * unknown.
     */
    public Refusals(DataDirectory data, long first) {
        OpenPast open = null;
        try {
            open = OpenPast.following(data);
            replayer = open.timeline().at(first - 1, ProgressListener.NONE);
        } catch (IOException | IllegalStateException unknown) {
            replayer = null;
        }
        past = open;
    }

    /**
     * Why an entry was refused; empty if it was not, or if that is unknown. Entries must be passed
     * in order.
     */
    public Optional<Refusal> of(Entry entry) {
        // In a cluster, entries that were not final may have been replaced.
        if (replayer == null || entry.index() != replayer.tree().appliedIndex() + 1) {
            forget();
            return Optional.empty();
        }
        try {
            return Optional.ofNullable(replayer.apply(entry).refusal());
        } catch (IOException | IllegalStateException defect) {
            // Ignored, so that a user can still see the entry that a node cannot apply.
            forget();
            return Optional.empty();
        }
    }

    private void forget() {
        if (replayer != null) {
            replayer.close();
            replayer = null;
        }
    }

    @Override
    public void close() throws IOException {
        forget();
        if (past != null) {
            past.close();
        }
    }
}
