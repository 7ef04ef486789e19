package org.jpmxcfs.fuse.history;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.materializer.history.PastFiles;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.PathVersion;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.history.Timeline;

/**
 * Reads what changes did to the contents of their files: each version by itself, or if the changes
 * are close together, all in one pass over the journal.
 */
public final class EditContents {
    /** Beyond this distance it is faster to begin from a stored state. */
    private static final long NEAR_ENTRIES = 32 << 10;

    /** Reading one version by itself takes as long as replaying so many entries. */
    private static final long VERSION_ENTRIES = 512;

    /** The contents of files, which are asked for in the order of the entries. */
    private interface Versions extends AutoCloseable {
        /** Null if no file was at the path. */
        byte[] at(String path, long index) throws IOException;

        @Override
        default void close() {}
    }

    private EditContents() {}

    public static void forEach(
            Timeline timeline,
            List<PathChange> changes,
            ProgressListener progress,
            BiConsumer<PathChange, FileDifference> out)
            throws IOException {
        TreeMap<Long, List<PathChange>> starts = new TreeMap<>(); // by the entry before each
        TreeMap<Long, List<PathChange>> ends = new TreeMap<>();
        for (PathChange change : changes) {
            long start = Math.max(timeline.baseIndex(), change.firstIndex() - 1);
            starts.computeIfAbsent(start, index -> new ArrayList<>()).add(change);
            ends.computeIfAbsent(change.index(), index -> new ArrayList<>()).add(change);
        }
        TreeMap<Long, List<PathChange>> all = new TreeMap<>(starts);
        all.putAll(ends);
        if (all.isEmpty()) {
            return;
        }
        long replayed = NEAR_ENTRIES / 2 + all.lastKey() - all.firstKey();
        boolean areFew = 2 * changes.size() * VERSION_ENTRIES < replayed;
        Map<PathChange, byte[]> before = new HashMap<>();
        try (Versions versions =
                areFew ? single(timeline, progress) : new Replayed(timeline, progress)) {
            for (long index : all.keySet()) {
                for (PathChange change : ends.getOrDefault(index, List.of())) {
                    byte[] now = versions.at(change.place(), index);
                    String path = change.path();
                    byte[] then = before.remove(change);
                    out.accept(change, new FileDifference(path, then, change.place(), now));
                }
                for (PathChange change : starts.getOrDefault(index, List.of())) {
                    before.put(change, versions.at(change.path(), index));
                }
            }
        }
    }

    private static Versions single(Timeline timeline, ProgressListener progress) {
        PastFiles files = new PastFiles(timeline, progress);
        return (path, index) ->
                timeline.isKept(path, index)
                        ? files.at(path, index).flatMap(PathVersion::content).orElse(null)
                        : null;
    }

    private static final class Replayed implements Versions {
        private final Timeline timeline;
        private final ProgressListener progress;
        private Replayer replayer; // null before the first version

        Replayed(Timeline timeline, ProgressListener progress) {
            this.timeline = timeline;
            this.progress = progress;
        }

        @Override
        public byte[] at(String path, long index) throws IOException {
            if (replayer == null || index - replayer.tree().appliedIndex() > NEAR_ENTRIES) {
                close();
                replayer = timeline.at(index, progress);
            }
            replayer.to(index, ProgressListener.NONE);
            return PastState.content(replayer.tree(), path).orElse(null);
        }

        @Override
        public void close() {
            if (replayer != null) {
                replayer.close();
                replayer = null;
            }
        }
    }
}
