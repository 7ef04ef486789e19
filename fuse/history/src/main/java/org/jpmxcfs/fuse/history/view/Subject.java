package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.PastFiles;
import org.jpmxcfs.materializer.history.PathVersion;
import org.jpmxcfs.materializer.history.ProgressListener;

/** What a command is about: a path, or a guest. {@link GuestFinder#subject} finds it. */
public sealed interface Subject {

    /** Its present or last path in the tree; empty for the whole tree. */
    String path();

    /** What it was after an entry; fails if it was not there. */
    PathVersion at(OpenPast past, long index, ProgressListener progress) throws IOException;

    /** Whether an entry that changed its path may be about it, and not about another guest. */
    default boolean mayHave(long index) {
        return true;
    }

    /** A file, also under its former names, or all below a directory. */
    record OfPath(String path) implements Subject {
        public static final Subject EVERYTHING = new OfPath("");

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
                    .orElseThrow(
                            () ->
                                    new UserException(
                                            "%s did not exist after entry %d; 'jpmxcfs history %d' shows when it did"
                                                    .formatted(
                                                            Printable.line(guest.toString()),
                                                            index,
                                                            guest.path().id())));
        }

        @Override
        public boolean mayHave(long index) {
            return guest.existsAt(index) || guest.existsAt(index - 1);
        }
    }
}
