package org.jpmxcfs.fuse.history.git.baseline;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Selection;

/**
 * A file that differs from the directory with the intended configuration, and the change since
 * which it does.
 *
 * @param since the change that made it differ, or its newest one if it never had the intended
 *     content; null if the history has none
 */
public record Deviation(FileDifference file, PathChange since, NodeNames nodes) {
    /** States that are read for one file at most; each can take a while. */
    private static final int STATES_MAX = 16;

    public enum Kind {
        CHANGED,
        /** The directory lacks it. */
        ADDED,
        /** The tree lacks it. */
        MISSING;
    }

    public static Deviation of(FileDifference file, OpenPast past, ProgressListener progress)
            throws IOException {
        LiveHistory history = past.history(progress);
        return new Deviation(file, first(file, history, past), history.nodes());
    }

    private static PathChange first(FileDifference file, LiveHistory history, OpenPast past)
            throws IOException {
        byte[] intended = file.after();
        int size = intended == null ? PathChange.ABSENT : intended.length;
        // The changes are not all kept: there may be millions.
        AtomicReference<PathChange> newest = new AtomicReference<>();
        Deque<PathChange> ofSize = new ArrayDeque<>(); // newest first
        history.forEach(
                file.pathBefore(),
                0,
                Long.MAX_VALUE,
                Selection.ALL,
                change -> {
                    newest.set(change);
                    if (change.sizeBefore() == size) {
                        ofSize.addFirst(change);
                    }
                    if (ofSize.size() > STATES_MAX) {
                        ofSize.removeLast();
                    }
                    return true;
                });
        for (PathChange change : ofSize) {
            if (intended == null
                    || hadContent(intended, change.firstIndex() - 1, file, history, past)) {
                return change;
            }
        }
        return newest.get();
    }

    private static boolean hadContent(
            byte[] content, long index, FileDifference file, LiveHistory history, OpenPast past)
            throws IOException {
        if (index < past.timeline().baseIndex()) {
            return false;
        }
        try (PastState then = past.at(index, ProgressListener.NONE)) {
            Optional<byte[]> had = then.content(history.nameAt(file.pathBefore(), index));
            return had.isPresent() && Arrays.equals(content, had.get());
        }
    }

    public Kind kind() {
        return file.after() == null
                ? Kind.ADDED
                : file.before() == null ? Kind.MISSING : Kind.CHANGED;
    }
}
