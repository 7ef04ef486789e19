package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import org.jpmxcfs.fuse.data.files.Printable;
import org.jpmxcfs.fuse.history.PastState;
import org.jpmxcfs.log.util.UserException;

/** What a command is about: a path, or a guest. {@link GuestFinder#subject} finds it. */
public sealed interface Subject {

    /** Its present or last path in the tree; empty for the whole tree. */
    String path();

    /** Its path in a past state; fails if it was not there. */
    String pathIn(PastState then) throws IOException;

    /** Whether an entry that changed its path may be about it, and not about another guest. */
    default boolean mayHave(long index) {
        return true;
    }

    /** A file, also under its former names, or all below a directory. */
    record OfPath(String path) implements Subject {
        public static final Subject EVERYTHING = new OfPath("");

        @Override
        public String pathIn(PastState then) throws IOException {
            return then.nameOf(path);
        }
    }

    /** One guest, with its firewall. */
    record OfGuest(GuestLife guest) implements Subject {
        @Override
        public String path() {
            return guest.path().toString();
        }

        @Override
        public String pathIn(PastState then) throws UserException {
            return guest.pathIn(then.tree())
                    .orElseThrow(
                            () ->
                                    new UserException(
                                            "%s did not exist after entry %d; 'jpmxcfs history %d' shows when it did"
                                                    .formatted(
                                                            Printable.line(guest.toString()),
                                                            then.index(),
                                                            guest.path().id())));
        }

        @Override
        public boolean mayHave(long index) {
            return guest.existsAt(index) || guest.existsAt(index - 1);
        }
    }
}
