package org.jpmxcfs.fuse.files;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.DiskNames;
import org.jpmxcfs.log.util.UserException;

/**
 * Files of the tree as any program reaches them, through the mount. Nothing can be changed for a
 * moment after a cluster has lost its leader: these wait for the next one. No change is synced.
 *
 * @param afterChange runs after each change, except that of a lock
 */
public record MountedFiles(Path mountPoint, Runnable afterChange) implements SharedFiles {
    private static final long PATIENCE_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long PAUSE_NANOS = Duration.ofMillis(100).toNanos();

    private static final Set<String> COMPUTED =
            Set.of(".version", ".members", ".vmlist", ".clusterlog", ".rrd", ".debug");

    @FunctionalInterface
    private interface Access<T> {
        T make() throws IOException;
    }

    public MountedFiles(Path mountPoint) {
        this(mountPoint, () -> {});
    }

    @Override
    public Kind kind(String path) {
        Path file = file(path);
        if (Files.isDirectory(file)) {
            return Kind.DIRECTORY;
        }
        return Files.exists(file) ? Kind.FILE : Kind.NOTHING;
    }

    @Override
    public long inode(String path) throws IOException {
        try {
            return inode(file(path));
        } catch (NoSuchFileException missing) {
            return 0;
        }
    }

    private static long inode(Path file) throws IOException {
        return (Long) Files.getAttribute(file, "unix:ino", LinkOption.NOFOLLOW_LINKS);
    }

    @Override
    public List<String> list(String directory) throws IOException {
        try (Stream<Path> children = Files.list(file(directory))) {
            return children.filter(child -> !directory.isEmpty() || isOfTree(child))
                    .map(child -> DiskNames.ofPath(child.getFileName()))
                    .toList();
        } catch (NoSuchFileException | NotDirectoryException none) {
            return List.of();
        } catch (AccessDeniedException denied) {
            throw notAllowed(denied);
        }
    }

    // Computed files and links, which only the root has, are not part of the tree. In pmxcfs, only
    // their names show that.
    private static boolean isOfTree(Path file) {
        try {
            return !Files.isSymbolicLink(file)
                    && !COMPUTED.contains(file.getFileName().toString())
                    && !ComputedInodes.includes(inode(file));
        } catch (IOException gone) {
            return false;
        }
    }

    @Override
    public Optional<byte[]> read(String path) throws IOException {
        try {
            return Optional.of(Files.readAllBytes(file(path)));
        } catch (NoSuchFileException missing) {
            return Optional.empty();
        } catch (AccessDeniedException denied) {
            throw notAllowed(denied);
        }
    }

    @Override
    public void replace(String path, byte[] content) throws IOException {
        patiently(() -> replaceNow(path, content));
        changed(path);
    }

    private Path replaceNow(String path, byte[] content) throws IOException {
        Path unfinished = file(path + ".tmp." + ProcessHandle.current().pid());
        try {
            Files.write(unfinished, content);
            return Files.move(unfinished, file(path), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    @Override
    public boolean makeDirectory(String path) throws IOException {
        try {
            patiently(() -> Files.createDirectory(file(path)));
            changed(path);
            return true;
        } catch (FileAlreadyExistsException there) {
            return false;
        }
    }

    @Override
    public boolean delete(String path) throws IOException {
        boolean isDeleted = patiently(() -> Files.deleteIfExists(file(path)));
        if (isDeleted) {
            changed(path);
        }
        return isDeleted;
    }

    @Override
    public boolean move(String from, String to) throws IOException {
        try {
            patiently(() -> Files.move(file(from), file(to), StandardCopyOption.ATOMIC_MOVE));
            changed(to);
            return true;
        } catch (NoSuchFileException missing) {
            return false;
        }
    }

    @Override
    public void setLockTime(String path, long seconds) throws IOException {
        try {
            Files.setLastModifiedTime(file(path), FileTime.from(seconds, TimeUnit.SECONDS));
        } catch (AccessDeniedException | NoSuchFileException heldOrGone) {
            // Its time is not over yet, or it is free already: the caller looks again.
        }
    }

    private void changed(String path) {
        if (!TreePaths.isWithin(path, TreePaths.LOCKS)) {
            afterChange.run();
        }
    }

    /** Tries it again until the cluster takes changes, for 10 s at most. */
    private <T> T patiently(Access<T> access) throws IOException {
        long end = System.nanoTime() + PATIENCE_NANOS;
        boolean wasQuorate = false;
        while (true) {
            try {
                return access.make();
            } catch (AccessDeniedException denied) {
                boolean isQuorate = isQuorate();
                if (wasQuorate && isQuorate || System.nanoTime() - end > 0) {
                    throw notAllowed(denied);
                }
                wasQuorate = isQuorate;
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    // Without quorum the modes have no write bits.
    private boolean isQuorate() throws IOException {
        return Files.getPosixFilePermissions(mountPoint).contains(PosixFilePermission.OWNER_WRITE);
    }

    private Path file(String path) {
        return mountPoint.resolve(DiskNames.toPath(path));
    }

    private UserException notAllowed(AccessDeniedException denied) throws IOException {
        String why =
                isQuorate()
                        ? ": permission denied; run it as root"
                        : " cannot be changed: the cluster has no quorum now; see 'jpmxcfs cluster"
                                + " status'";
        return new UserException(denied.getFile() + why, denied);
    }
}
