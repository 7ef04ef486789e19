package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.view.ChangeContents;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Timeline;

/** Keeps the contents of files before and after changes, with their secrets, for one undo. */
final class FileVersions {
    private final Timeline timeline;
    private final ProgressListener progress;
    private final Map<ChangedFile, FileDifference> loaded = new HashMap<>();

    FileVersions(Timeline timeline, ProgressListener progress) {
        this.timeline = timeline;
        this.progress = progress;
    }

    /** Reads both versions of the files that it does not have yet, in one pass. */
    void load(List<Change> changes) throws IOException {
        List<Change> missing =
                changes.stream().map(change -> change.narrowed(this::ifMissing)).toList();
        ChangeContents.forEach(
                timeline,
                missing,
                progress,
                (part, contents) -> loaded.put(part.files().get(0), contents));
    }

    private Optional<ChangedFile> ifMissing(ChangedFile file) {
        return loaded.containsKey(file) ? Optional.empty() : Optional.of(file);
    }

    /** The earlier content of a file that was loaded; empty if it did not exist. */
    Optional<byte[]> before(ChangedFile file) {
        return file.pathBefore().map(path -> loaded.get(file).before());
    }

    Optional<byte[]> after(ChangedFile file) {
        return file.pathAfter().map(path -> loaded.get(file).after());
    }
}
