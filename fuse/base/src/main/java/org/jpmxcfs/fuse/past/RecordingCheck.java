package org.jpmxcfs.fuse.past;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.DatabaseFingerprint;
import org.jpmxcfs.fuse.status.NodeStatus;

/**
 * Tells whether a node records now. Only its daemon can confirm that, with the status that {@code
 * health} judges.
 *
 * @param daemon asks the daemon of the data directory; empty if none answers
 */
public record RecordingCheck(DataDirectory data, Supplier<Optional<NodeStatus>> daemon) {
    /** Why the history lacks the changes that are made now; empty if it lacks none. */
    public Optional<String> interruption() throws IOException {
        Optional<NodeStatus> status = daemon.get();
        if (status.isPresent()) {
            return status.get().whyNotRecording();
        }
        return hasOtherWriters() ? Optional.of("no daemon answers") : Optional.empty();
    }

    /** The tree of a single node stands still without its daemon, unless pmxcfs takes over. */
    private boolean hasOtherWriters() throws IOException {
        if (Files.exists(data.observerMark())
                || DataDirLock.isTakenByPmxcfs(data)
                || DatabaseFingerprint.isWrittenSinceStop(data)) {
            return true;
        }
        try (StoredHistory stored = StoredHistory.open(data).guidedByIndex()) {
            return stored.isOfCluster();
        }
    }

    /** Whether a list may lack the newest changes. It cannot if it ends with a given change. */
    public static boolean concernsList(Optional<Moment> until) {
        return until.isEmpty() || until.get().asTime().isPresent();
    }

    /** The warning for an answer that reaches to the present, during an {@link #interruption}. */
    public static String warningFor(String interruption) {
        return "this node does not record now, so the newest changes may be missing (%s)"
                .formatted(interruption);
    }
}
