package org.jpmxcfs.fuse.history.redaction;

import static org.jpmxcfs.fuse.proxmox.redaction.RedactionSearch.lines;
import static org.jpmxcfs.fuse.proxmox.redaction.RedactionSearch.text;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.EditContents;
import org.jpmxcfs.fuse.history.legacy.EditGrouping;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.proxmox.redaction.RedactionSearch.Sought;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Timeline;

/** Finds what to redact if the user names a change instead of a text. */
public final class SoughtLines {
    private SoughtLines() {}

    /** Refuses a mistyped number, which would stand for an earlier change and destroy that. */
    public static void requireChangeOf(OpenPast past, String path, long index) throws IOException {
        past.timeline().requireHeld(index);
        boolean isChange =
                index == past.timeline().baseIndex() // for what was written before the history
                        // begins
                        || past.changesOf(path).stream()
                                .anyMatch(step ->
                                        step.firstIndex() <= index && index <= step.index());
        if (!isChange) {
            throw new RefusedException(
                    "%s has no change %d".formatted(Printable.path(path), index),
                    "'jpmxcfs history PATH' lists them");
        }
    }

    /**
     * The lines that an edit brought into a file, and that it no longer has.
     *
     * @throws UserException if the present file still has them all
     */
    public static Sought linesOf(OpenPast past, String path, long index) throws IOException {
        Timeline timeline = past.timeline();
        timeline.requireHeld(index);
        List<PathChange> steps = past.changesOf(path);
        List<PathChange> edits =
                EditGrouping.of(steps).stream().filter(edit -> edit.firstIndex() <= index).toList();
        Set<String> lines = new HashSet<>();
        long before = timeline.baseIndex();
        if (edits.isEmpty()) { // it was written before the history begins
            lines.addAll(lines(content(past, path, before)));
        } else {
            PathChange edit = edits.getLast();
            // Of each step: the next one may have replaced a line at once.
            EditContents.forEach(
                    timeline,
                    steps.stream()
                            .filter(step -> step.index() >= edit.firstIndex())
                            .filter(step -> step.index() <= edit.index())
                            .toList(),
                    ProgressListener.NONE,
                    (_, file) -> lines.addAll(lines(text(file.after()))));
            before = Math.max(before, edit.firstIndex() - 1);
            lines.removeAll(lines(content(past, path, before)));
        }
        lines.removeAll(lines(content(past, path, timeline.lastIndex())));
        if (lines.isEmpty()) {
            throw new UserException(
                    "%s still holds all that came in with that entry; change the file first, or name the entry that brought the password in"
                            .formatted(Printable.path(path)));
        }
        return new Sought(lines, true, before);
    }

    private static String content(OpenPast past, String path, long index) throws IOException {
        try (PastState then = past.at(index, ProgressListener.NONE)) {
            return text(then.findName(path).flatMap(then::content).orElse(null));
        }
    }
}
