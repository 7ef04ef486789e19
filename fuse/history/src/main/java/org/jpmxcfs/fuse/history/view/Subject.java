package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.past.NotThereException;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.history.PastFiles;
import org.jpmxcfs.materializer.history.PathVersion;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.views.GuestPath;

/** What a command is about: a path, or a guest. {@link GuestFinder#subject} finds it. */
public sealed interface Subject {

    /** Its present or last path in the tree; empty for the whole tree. */
    String path();

    /** What it was after an entry; fails if it was not there. */
    PathVersion at(OpenPast past, long index, ProgressListener progress) throws IOException;

    /** Whether a file may have settings of it. */
    boolean includes(String file);

    /** Whether an entry that changed its path may be about it, and not about another guest. */
    default boolean mayHave(long index) {
        return true;
    }

    /** A file, also under its former names, or all below a directory. */
    record OfPath(String path) implements Subject {
        public static final Subject EVERYTHING = new OfPath("");

        @Override
        public boolean includes(String file) {
            return TreePaths.isWithin(file, path);
        }

        @Override
        public PathVersion at(OpenPast past, long index, ProgressListener progress)
                throws IOException {
            return new PastFiles(past.timeline(), progress)
                    .underAnyName(path, index)
                    .orElseThrow(() -> PastState.notThere(path, index));
        }
    }

    /** One guest, with its firewall. */
    record OfGuest(GuestLife guest) implements Subject {
        @Override
        public String path() {
            return guest.path().toString();
        }

        @Override
        public PathVersion at(OpenPast past, long index, ProgressListener progress)
                throws IOException {
            return guest.fileAt(past, index, progress)
                    .orElseThrow(() ->
                            new NotThereException(
                                    "%s did not exist after entry %d; 'jpmxcfs history %d' shows when it did"
                                            .formatted(
                                                    Printable.line(guest.toString()),
                                                    index,
                                                    guest.path().id())));
        }

        @Override
        public boolean includes(String file) {
            GuestPath other = GuestPath.parse(file);
            long id = guest.path().id();
            return other == null ? file.equals("firewall/" + id + ".fw") : other.id() == id;
        }

        @Override
        public boolean mayHave(long index) {
            return guest.existsAt(index) || guest.existsAt(index - 1);
        }
    }
}
