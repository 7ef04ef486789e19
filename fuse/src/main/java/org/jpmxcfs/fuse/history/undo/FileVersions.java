package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jpmxcfs.fuse.history.PastState;
import org.jpmxcfs.fuse.history.view.ChangedFile;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Timeline;

/** The contents of files before and after changes, with their secrets, from the journal. */
final class FileVersions {
    /** Beyond this distance it is faster to begin from a stored state. */
    private static final long NEAR_ENTRIES = 32 << 10;

    private record Place(long index, String path) {}

    private final Timeline timeline;
    private final ProgressListener progress;
    private final Map<Place, Optional<byte[]>> contents = new HashMap<>();

    FileVersions(Timeline timeline, ProgressListener progress) {
        this.timeline = timeline;
        this.progress = progress;
    }

    /** Reads both versions of these files in one pass. */
    void load(Collection<ChangedFile> files) throws IOException {
        SortedMap<Long, Set<Place>> missing = new TreeMap<>();
        for (ChangedFile file : files) {
            for (Optional<Place> place : List.of(placeBefore(file), placeAfter(file))) {
                if (place.isPresent() && !contents.containsKey(place.get())) {
                    missing.computeIfAbsent(place.get().index, index -> new HashSet<>())
                            .add(place.get());
                }
            }
        }
        while (!missing.isEmpty()) {
            try (PastState state =
                    new PastState(timeline, timeline.at(missing.firstKey(), progress))) {
                while (!missing.isEmpty() && missing.firstKey() - state.index() <= NEAR_ENTRIES) {
                    state.replayer().to(missing.firstKey(), ProgressListener.NONE);
                    for (Place place : missing.remove(missing.firstKey())) {
                        contents.put(place, state.content(place.path));
                    }
                }
            }
        }
    }

    /** The earlier content of a file that was loaded; empty if it did not exist. */
    Optional<byte[]> before(ChangedFile file) {
        return placeBefore(file).flatMap(contents::get);
    }

    Optional<byte[]> after(ChangedFile file) {
        return placeAfter(file).flatMap(contents::get);
    }

    private Optional<Place> placeBefore(ChangedFile file) {
        long index = Math.max(timeline.baseIndex(), file.indexBefore());
        return file.pathBefore().map(path -> new Place(index, path));
    }

    private static Optional<Place> placeAfter(ChangedFile file) {
        return file.pathAfter().map(path -> new Place(file.indexAfter(), path));
    }
}
