package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.fuse.author.UserNames;
import org.jpmxcfs.fuse.machine.DaemonUser;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.log.util.UserException;

/** Keeps a user's data directory usable for that user, who cannot open what root creates there. */
public record DataOwner(DataDirectory data) {
    /** Refuses root if the journal belongs to another user. */
    public void requireNotLockedOut() throws UserException {
        int owner = DaemonUser.ownerOf(data.journal()).orElse(DaemonUser.ROOT.uid());
        if (DaemonUser.CURRENT.isRoot() && owner != DaemonUser.ROOT.uid() && createsOwnFiles()) {
            throw new UserException(
                    "%s: data directory belongs to %s, who could not mount it after root; mount it as that user, or take it over with: %s"
                            .formatted(data, UserNames.nameOrId(owner), chownCommand()));
        }
    }

    /** Some file systems give root's files to another user, such as NFS with root_squash. */
    private boolean createsOwnFiles() {
        try {
            Path probe = Files.createTempFile(data.path(), ".owner", "");
            boolean isOwn = DaemonUser.CURRENT.owns(probe);
            Files.delete(probe);
            return isOwn;
        } catch (IOException readOnlyOrFull) {
            return false; // the start reports it
        }
    }

    /** Names the remedy if a start was denied a file in this user's own directory. */
    public UserException explain(UserException failure) {
        if (DaemonUser.CURRENT.isRoot() || !DaemonUser.CURRENT.owns(data.path())) {
            return failure;
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof AccessDeniedException denied
                    && Path.of(denied.getFile()).startsWith(data.path())) {
                return new UserException(
                        "%s may not be accessed by this user; if root has used this data directory, take it back with: sudo %s"
                                .formatted(denied.getFile(), chownCommand()),
                        failure);
            }
        }
        return failure;
    }

    /** With the slash, chown(1) follows a link to the directory. */
    private String chownCommand() {
        return "chown -R %s %s/"
                .formatted(UserNames.nameOrId(DaemonUser.CURRENT.uid()), ShellWord.of(data.path()));
    }
}
