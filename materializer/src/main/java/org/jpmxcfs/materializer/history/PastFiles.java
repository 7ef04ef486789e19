package org.jpmxcfs.materializer.history;

import java.io.IOException;
import java.util.Optional;

/**
 * Reads single files of past states without replaying those, however long the history is. It keeps
 * contents, which a redaction may remove from the history, so each question needs a new one. One
 * thread.
 */
public final class PastFiles {
    private final Timeline timeline;
    private final ProgressListener progress;
    private final IndexedContents contents;

    public PastFiles(Timeline timeline, ProgressListener progress) {
        this.timeline = timeline;
        this.progress = progress;
        this.contents = new IndexedContents(timeline);
    }

    /** What was at a path after an entry; empty if nothing was. */
    public Optional<PathVersion> at(String path, long index) throws IOException {
        timeline.requireHeld(index);
        if (path.isEmpty()) {
            return Optional.of(new PathVersion(path, Optional.empty()));
        }
        return contents.read(timeline.historyUpTo(index, progress).searched(), path, index);
    }

    /** As {@link #at}; else the file that had this path before, or has it later. */
    public Optional<PathVersion> underAnyName(String path, long index) throws IOException {
        Optional<PathVersion> here = at(path, index);
        return here.isPresent() ? here : at(timeline.history(progress).nameAt(path, index), index);
    }
}
