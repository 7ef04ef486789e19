package org.jpmxcfs.materializer.history;

import java.io.IOException;
import java.util.Optional;
import org.jpmxcfs.log.util.UserException;

/**
 * Reads single files as they were in past states. It finds the writes of a file through the history
 * index, instead of replaying the journal up to that state.
 *
 * <p>An instance caches contents, which a redaction may later remove from the history. Create a new
 * instance for each request, so that removed contents are not served. Like its {@link Timeline}, it
 * is for one thread.
 */
public final class PastFiles {
    private final Timeline timeline;
    private final ProgressListener progress;
    private final IndexedContents contents;
    private final Optional<PastFiles> archived;

    public PastFiles(Timeline timeline, ProgressListener progress) {
        this.timeline = timeline;
        this.progress = progress;
        this.contents = new IndexedContents(timeline);
        this.archived = timeline.archive().map(archive -> new PastFiles(archive, progress));
    }

    /**
     * What was at a path after an entry; empty if nothing was.
     *
     * @throws UserException for a lock or a status file of HA in an archived state
     */
    public Optional<PathVersion> at(String path, long index) throws IOException {
        timeline.requireHeld(index);
        if (timeline.isArchived(index)) {
            timeline.requireKept(path, index);
            return archived.orElseThrow().at(path, index);
        }
        if (path.isEmpty()) {
            return Optional.of(new PathVersion(path, Optional.empty()));
        }
        return contents.read(timeline.historyUpTo(index, progress).searched(), path, index);
    }

    /**
     * As {@link #at}, but follows renames: if nothing was at the path then, it returns the file
     * that had this path earlier or gets it later.
     */
    public Optional<PathVersion> underAnyName(String path, long index) throws IOException {
        Optional<PathVersion> here = at(path, index);
        return here.isPresent() ? here : at(timeline.history(progress).nameAt(path, index), index);
    }
}
