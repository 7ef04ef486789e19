package org.jpmxcfs.fuse.proxmox;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.ClusterLock;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.files.SharedFiles.Kind;
import org.jpmxcfs.fuse.machine.KeptFiles;
import org.jpmxcfs.log.util.UserException;

/**
 * A change of one file of the tree, or its removal. The new content follows from what the file
 * holds when it is written, so that no change of others is lost.
 *
 * @param lines what changes, for people
 */
public record FileEdit(String path, List<String> lines, Merge merge) {
    private static final Merge REMOVAL = present -> null;

    /** Makes the new content of a file. */
    @FunctionalInterface
    public interface Merge {
        /**
         * The new content, which may be the present one.
         *
         * @throws UserException if the file does not allow the change
         */
        byte[] of(Optional<byte[]> present) throws IOException;
    }

    public static FileEdit of(String path, String line, Merge merge) {
        return new FileEdit(path, List.of(line), merge);
    }

    /** Removes a file or an empty directory. */
    public static FileEdit removal(String path, String... lines) {
        return new FileEdit(path, List.of(lines), REMOVAL);
    }

    /** The lines, each with the path. */
    public Stream<String> text() {
        return lines.stream().map(line -> Printable.path(path) + ": " + line);
    }

    /** Whether there is something to change. */
    public boolean isNeeded(SharedFiles files) throws IOException {
        Optional<byte[]> present = files.read(path);
        return !isContent(merge.of(present), present);
    }

    /**
     * Makes changes in their order; after an interruption, the rest can be planned again. All of
     * them are tried first, so that a full disk or an unreadable file stops them before they begin.
     *
     * @param isShared as in {@link #carryOut(SharedFiles, boolean)}
     * @param replaced receives copies of the files that change
     */
    public static void carryOut(
            List<FileEdit> edits, SharedFiles files, boolean isShared, KeptFiles replaced)
            throws IOException {
        for (FileEdit edit : edits) {
            Optional<byte[]> present = edit.present(files);
            if (!isContent(edit.merge.of(present), present) && present.isPresent()) {
                replaced.copy(edit.path, present.get());
            }
        }
        for (FileEdit edit : edits) {
            edit.carryOut(files, isShared);
        }
    }

    /**
     * Changes the file at one instant, if that is still needed.
     *
     * @param isShared whether others may change the tree meanwhile: it then takes the lock that
     *     Proxmox takes for the file
     */
    public void carryOut(SharedFiles files, boolean isShared) throws IOException {
        if (isShared) {
            ClusterLock.holdFor(files, List.of(path), this::write);
        } else {
            write(files);
        }
    }

    private Optional<byte[]> present(SharedFiles files) throws IOException {
        return files.kind(path) == Kind.FILE ? files.read(path) : Optional.empty();
    }

    /** Returns whether something has changed. */
    private boolean write(SharedFiles files) throws IOException {
        Optional<byte[]> present = present(files);
        byte[] wanted = merge.of(present);
        if (wanted == null) {
            try {
                return files.kind(path) != Kind.NOTHING && files.delete(path);
            } catch (DirectoryNotEmptyException hasMore) {
                throw new UserException(
                        Printable.path(path)
                                + " is not removed, because it has got a new file meanwhile; run the command again",
                        hasMore);
            }
        }
        boolean isChange = !isContent(wanted, present);
        if (isChange) {
            files.makeDirectoriesAbove(path);
            try {
                files.replace(path, wanted);
            } catch (FileAlreadyExistsException isTaken) {
                throw new UserException(
                        Printable.path(path)
                                + ": another guest has got its id meanwhile; try it again",
                        isTaken);
            }
        }
        return isChange;
    }

    /** A missing file counts as an empty one. */
    private static boolean isContent(byte[] wanted, Optional<byte[]> present) {
        return Arrays.equals(wanted, present.orElse(new byte[0]));
    }
}
