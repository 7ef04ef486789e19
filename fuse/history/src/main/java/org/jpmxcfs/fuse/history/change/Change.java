package org.jpmxcfs.fuse.history.change;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * What one task, request or save did. {@link #objects} has its events, and {@link ChangeWords} its
 * text.
 *
 * @param reassignment the one event that spans two files; a part of the change keeps it
 */
public record Change(
        ChangeHead head, List<ChangedFile> files, Optional<Event.DiskReassigned> reassignment) {
    public Change {
        files = List.copyOf(files);
    }

    /** A whole change. */
    public Change(ChangeHead head, List<ChangedFile> files) {
        this(head, files, DiskEvents.reassignment(head, files));
    }

    /** This change for what leaves the node and cannot be redacted, such as a mail. */
    public Change withHarmlessValues() {
        return new Change(
                head, files.stream().map(ChangedFile::withHarmlessValues).toList(), reassignment);
    }

    /** A part of this change: each file is replaced by a part of it, or left out. */
    public Change narrowed(Function<ChangedFile, Optional<ChangedFile>> part) {
        return new Change(
                head,
                files.stream().flatMap(file -> part.apply(file).stream()).toList(),
                reassignment);
    }

    /** The objects with their events, in the order of the files. Each call computes them. */
    public List<ChangedObject> objects() {
        return new ChangeEvents(this).objects();
    }
}
