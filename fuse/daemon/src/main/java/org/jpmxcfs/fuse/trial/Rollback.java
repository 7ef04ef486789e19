package org.jpmxcfs.fuse.trial;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.files.ClusterLock;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.files.SharedFiles.Kind;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.corosync.conf.ConfigVersion;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/**
 * Writes whole files back at the end of a trial. It runs in the daemon, so it parses no file but
 * corosync.conf and starts no program. Each step can be repeated by another node.
 */
record Rollback(SharedFiles files) {
    /** Deletes a file that did not exist when the trial began. */
    void deleteFile(String path) throws IOException {
        if (files.kind(path) == Kind.FILE) {
            ClusterLock.holdFor(files, List.of(path), locked -> locked.delete(path));
        }
    }

    /** Deletes a directory unless it holds something. */
    void deleteIfEmpty(String directory) throws IOException {
        if (files.kind(directory) == Kind.DIRECTORY && files.list(directory).isEmpty()) {
            files.delete(directory);
        }
    }

    /** Reads what a file is to contain; it is called with the file's lock held. */
    @FunctionalInterface
    interface Wanted {
        byte[] content() throws IOException;
    }

    /** Gives a file its saved content, whatever has taken its place or that of its directory. */
    void restore(String path, Wanted saved) throws IOException {
        for (int end = path.indexOf('/'); end > 0; end = path.indexOf('/', end + 1)) {
            deleteFile(path.substring(0, end));
        }
        if (files.kind(path) == Kind.DIRECTORY) {
            for (String inTheWay : files.pathsFrom(path)) {
                files.delete(inTheWay);
            }
        }
        files.makeDirectoriesAbove(path);
        ClusterLock.holdFor(files, List.of(path), locked -> write(locked, path, saved.content()));
    }

    /** Returns whether the file had to be written. */
    private boolean write(SharedFiles locked, String path, byte[] saved) throws IOException {
        Optional<byte[]> present = locked.read(path);
        if (ConfigVersion.isSameFile(path, saved, present.orElse(null))) {
            return false;
        }
        // Nodes ignore a corosync.conf whose number is not higher than the present one.
        byte[] wanted =
                path.equals(CorosyncConf.PATH) && present.isPresent()
                        ? ConfigVersion.successor(saved, present.get())
                        : saved;
        locked.replace(path, wanted);
        if (!Arrays.equals(wanted, files.read(path).orElse(null))) {
            throw new UserException(
                    "it was written, and changed again at once; 'jpmxcfs history' shows by whom");
        }
        return true;
    }
}
