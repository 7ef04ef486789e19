package org.jpmxcfs.fuse.history.syslog;

import java.io.IOException;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.PathChange;

/** Describes the files of a change by the released fields: a kind, sizes and the API request. */
final class ChangeSteps {
    private ChangeSteps() {}

    /** What a change did to one file, all steps taken together. */
    static PathChange ofFile(ChangeHead head, ChangedFile file, LiveHistory steps)
            throws IOException {
        String from = file.pathBefore().orElse(file.path());
        PathChange first = step(steps, from, file.indexBefore() + 1);
        PathChange last = step(steps, file.path(), file.indexAfter());
        // A rename has the size of the moved file as that afterwards.
        boolean isMovedAway = first.target() != null && first.path().equals(from);
        int sizeBefore = isMovedAway ? first.sizeAfter() : first.sizeBefore();
        return new PathChange(
                head.number(),
                head.firstIndex(),
                head.origin(),
                head.timeMillis(),
                withRequest(head.by(), last.by()),
                kind(file, first, last),
                from,
                from.equals(file.path()) ? null : file.path(),
                false,
                file.pathBefore().isPresent() ? sizeBefore : PathChange.ABSENT,
                file.pathAfter().isPresent() ? last.sizeAfter() : PathChange.ABSENT,
                null);
    }

    static PathChange ofTransfer(ChangeHead head, LiveHistory steps) throws IOException {
        return step(steps, "", head.number());
    }

    private static PathChange step(LiveHistory steps, String path, long index) throws IOException {
        PathChange step = steps.changeWith(path, index);
        if (step == null) {
            throw new UserException(
                    "entry %d has left the journal since the view was read".formatted(index));
        }
        return step;
    }

    /** The view keeps a request only if it is a task. */
    private static Author withRequest(Author ofChange, Author ofStep) {
        boolean isMissing =
                ofChange.apiRequest().isEmpty() && ofChange.apiUser().equals(ofStep.apiUser());
        return isMissing ? ofChange.workingFor(ofStep.apiUser(), ofStep.apiRequest()) : ofChange;
    }

    private static PathChange.Kind kind(ChangedFile file, PathChange first, PathChange last) {
        if (file.pathAfter().isEmpty()) {
            return PathChange.Kind.DELETE;
        }
        if (file.pathBefore().isEmpty()) {
            return file.isDirectory() ? PathChange.Kind.MAKE_DIRECTORY : PathChange.Kind.CREATE;
        }
        if (file.paths().size() > 1) {
            return PathChange.Kind.RENAME;
        }
        boolean isTouch = first.index() == last.index() && last.kind() == PathChange.Kind.SET_MTIME;
        return isTouch ? PathChange.Kind.SET_MTIME : PathChange.Kind.WRITE;
    }
}
