package org.jpmxcfs.fuse.cluster.observer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.materializer.tree.Tree;

/** Makes changes through the mount of pmxcfs. */
final class MountedChanges {
    private static final String OWN_NODE = "local"; // a link that is always there

    private final Path mountPoint;
    private final Supplier<Tree> tree;

    MountedChanges(Path mountPoint, Supplier<Tree> tree) {
        this.mountPoint = mountPoint;
        this.tree = tree;
    }

    /** Whether pmxcfs answers at a mount point. */
    static boolean isRunning(Path mountPoint) {
        return Files.isSymbolicLink(mountPoint.resolve(OWN_NODE));
    }

    /** Whether pmxcfs is running, and has quorum. The mode of the root does not show that. */
    boolean isWritable() {
        try {
            return Files.getPosixFilePermissions(
                            mountPoint.resolve(OWN_NODE), LinkOption.NOFOLLOW_LINKS)
                    .contains(PosixFilePermission.OWNER_WRITE);
        } catch (IOException unreachable) {
            return false;
        }
    }

    /** Why pmxcfs accepts no changes; empty if it does. */
    Optional<String> trouble() {
        if (isWritable()) {
            return Optional.empty();
        }
        return Optional.of(
                isRunning(mountPoint)
                        ? "pmxcfs has no quorum, so the changes of other nodes are not recorded; see 'pvecm status'"
                        : "pmxcfs is not running; start it with 'systemctl start pve-cluster'");
    }

    Outcome make(Mutation mutation) throws IOException {
        if (!isWritable()) { // what is written to the bare directory would be lost
            return Outcome.refused(Refusal.NO_QUORUM);
        }
        Path file = file(ObservedTree.changedBy(mutation));
        try {
            if (mutation instanceof Mutation.Write write) {
                return Outcome.written(write(file, write));
            }
            if (mutation instanceof Mutation.Create) {
                Files.createFile(file);
            } else if (mutation instanceof Mutation.MakeDirectory) {
                Files.createDirectory(file);
            } else if (mutation instanceof Mutation.Truncate truncate) {
                truncate(file, truncate.size());
            } else if (mutation instanceof Mutation.Rename rename) {
                Files.move(file, file(rename.to()), StandardCopyOption.ATOMIC_MOVE);
            } else if (mutation instanceof Mutation.Delete) {
                Files.delete(file);
            } else if (mutation instanceof Mutation.SetMtime time) {
                Files.setLastModifiedTime(file, FileTime.from(time.mtime(), TimeUnit.SECONDS));
            } else {
                return Outcome.refused(Refusal.INVALID);
            }
            return Outcome.done();
        } catch (FileAlreadyExistsException there) {
            return Outcome.refused(Refusal.EXISTS);
        } catch (NoSuchFileException missing) {
            return Outcome.refused(Refusal.NOT_FOUND);
        } catch (DirectoryNotEmptyException full) {
            return Outcome.refused(Refusal.NOT_EMPTY);
        } catch (AccessDeniedException denied) {
            return Outcome.refused(isWritable() ? Refusal.FORBIDDEN : Refusal.NO_QUORUM);
        }
    }

    private Path file(Location at) {
        String path = tree.get().pathOf(at);
        return mountPoint.resolve(Names.toText(path == null ? at.path() : path));
    }

    private static int write(Path file, Mutation.Write write) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            ByteBuffer bytes = ByteBuffer.wrap(write.data());
            while (bytes.hasRemaining()) {
                channel.write(bytes, write.offset() + bytes.position());
            }
            return write.data().length;
        }
    }

    private static void truncate(Path file, long size) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(size);
        }
    }
}
