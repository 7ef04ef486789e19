package org.jpmxcfs.fuse.history.git;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jpmxcfs.log.util.UserException;

/** Keeps a repository from showing other local users the files that the mount denies them. */
final class RepositoryAccess {
    /** Unlike the POSIX permissions, it has the set-group-ID bit of a shared repository. */
    private static final String MODE = "unix:mode";

    private static final int OF_OTHERS = 0b111;

    private RepositoryAccess() {}

    /** Takes all rights on a directory from those who are not its owner or in its group. */
    static void closeToOthers(Path directory, Consumer<String> notes) throws IOException {
        int mode = (Integer) Files.getAttribute(directory, MODE);
        if ((mode & OF_OTHERS) == 0) {
            return;
        }
        if (Path.of("/etc/pve").startsWith(directory.toRealPath())) {
            throw new UserException(
                    directory + " cannot be closed to other users; use a repository of its own");
        }
        try {
            Files.setAttribute(directory, MODE, mode & ~OF_OTHERS);
        } catch (FileSystemException refused) {
            throw new UserException(
                    "all users can read %s, and its mode cannot be changed; let its owner run 'chmod o-rwx' on it, or use another file system"
                            .formatted(directory),
                    refused);
        }
        notes.accept(
                "%s is now closed to other users, as the mount is; its owner and group keep their access"
                        .formatted(directory));
    }
}
