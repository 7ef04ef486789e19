package org.jpmxcfs.fuse.history.view;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** What one task, request or save did. {@link ChangeWords} says it in words. */
public record Change(ChangeHead head, List<ChangedFile> files) {
    public Change {
        files = List.copyOf(files);
    }

    /** A part of this change: each file is replaced by a part of it, or left out. */
    public Change narrowed(Function<ChangedFile, Optional<ChangedFile>> part) {
        return new Change(head, files.stream().flatMap(file -> part.apply(file).stream()).toList());
    }
}
