package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.undo.reversal.Versions;
import org.jpmxcfs.fuse.history.view.ChangeContents;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Timeline;

/** Keeps the contents of files before and after changes, with their secrets, for one undo. */
final class FileVersions {
    private record Contents(Optional<byte[]> before, Optional<byte[]> after) {}

    private final Timeline timeline;
    private final ProgressListener progress;
    private final Map<ChangedFile, Contents> loaded = new HashMap<>();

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
                (part, contents) ->
                        add(
                                part.files().getFirst(),
                                Optional.ofNullable(contents.before()),
                                Optional.ofNullable(contents.after())));
    }

    /** Adds the versions of a file; those of a part of a change are not in the journal. */
    void add(ChangedFile file, Optional<byte[]> before, Optional<byte[]> after) {
        loaded.put(file, new Contents(before, after));
    }

    private Optional<ChangedFile> ifMissing(ChangedFile file) {
        return loaded.containsKey(file) ? Optional.empty() : Optional.of(file);
    }

    /** The earlier content of a file that was loaded; empty if it did not exist. */
    Optional<byte[]> before(ChangedFile file) {
        return file.pathBefore().flatMap(_ -> loaded.get(file).before());
    }

    Optional<byte[]> after(ChangedFile file) {
        return file.pathAfter().flatMap(_ -> loaded.get(file).after());
    }

    /**
     * Whether two versions differ at most as Proxmox's API rewrites a file: in order and spelling.
     */
    static boolean haveSameSettings(String path, Optional<byte[]> one, Optional<byte[]> other) {
        if (one.isEmpty() || other.isEmpty() || Versions.isSame(one, other)) {
            return Versions.isSame(one, other);
        }
        Optional<ObjectFile> first = ObjectFile.read(path, one);
        Optional<ObjectFile> second = ObjectFile.read(path, other);
        return first.isPresent()
                && second.isPresent()
                && first.get().changesTo(second.get()).isEmpty()
                && first.get().otherLines().equals(second.get().otherLines());
    }
}
