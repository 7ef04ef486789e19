package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.BiConsumer;
import org.jpmxcfs.fuse.history.EditContents;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Timeline;

/** Reads both versions of the files of changes from the journal. They have their secrets. */
public final class ChangeContents {
    private ChangeContents() {}

    /**
     * Passes on each file with a change that has only this file, in the order of their last steps.
     */
    public static void forEach(
            Timeline timeline,
            List<Change> changes,
            ProgressListener progress,
            BiConsumer<Change, FileDifference> out)
            throws IOException {
        List<PathChange> edits = new ArrayList<>();
        IdentityHashMap<PathChange, Change> parts = new IdentityHashMap<>();
        for (Change change : changes) {
            for (ChangedFile file : change.files()) {
                PathChange edit = editOf(change.head(), file);
                edits.add(edit);
                parts.put(edit, change.withFiles(List.of(file)));
            }
        }
        EditContents.forEach(
                timeline, edits, progress, (edit, file) -> out.accept(parts.get(edit), file));
    }

    /** Only its entries and paths matter. */
    private static PathChange editOf(ChangeHead head, ChangedFile file) {
        return new PathChange(
                file.indexAfter(),
                file.indexBefore() + 1,
                head.origin(),
                head.timeMillis(),
                head.by(),
                PathChange.Kind.WRITE,
                file.pathBefore().orElse(file.path()),
                file.path(),
                false,
                PathChange.ABSENT,
                PathChange.ABSENT,
                null);
    }
}
