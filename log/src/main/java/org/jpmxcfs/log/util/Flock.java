package org.jpmxcfs.log.util;

import java.io.IOException;
import java.nio.file.AccessMode;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import jnr.ffi.LibraryLoader;

/**
 * An exclusive lock on a file or directory, taken with flock(2). An instance holds the lock from
 * its creation until it is closed or the process ends. Any thread may close it, and closing it
 * again has no effect.
 *
 * <p>The JDK's file locks are unsuitable, because they use fcntl(2). pmxcfs does not see such a
 * lock, it does not exclude the process that holds it, and it is released as soon as that process
 * closes any descriptor of the file.
 */
public final class Flock implements AutoCloseable {
    private static final int O_RDONLY = 0;
    private static final int O_RDWR = 2;
    private static final int O_CLOEXEC = 02000000;
    private static final int LOCK_EX_NONBLOCKING = 2 | 4;
    private static final int LOCK_UN = 8;
    private static final int EWOULDBLOCK = 11;
    private static final int EROFS = 30;

    /** The functions of the C library; public for jnr-ffi. */
    public interface Calls {
        int open(String path, int flags);

        int flock(int descriptor, int operation);

        int close(int descriptor);

        String strerror(int error);
    }

    private static final Calls CALLS = LibraryLoader.create(Calls.class).load("libc.so.6");

    private final int descriptor;
    private boolean isReleased; // guarded by this

    private Flock(int descriptor) {
        this.descriptor = descriptor;
    }

    /** Takes the lock without waiting; empty if any process holds it, including this one. */
    public static Optional<Flock> tryTake(Path path) throws IOException {
        int access = Files.isDirectory(path) ? O_RDONLY : O_RDWR; // NFS needs a writer
        int descriptor = CALLS.open(path.toString(), access | O_CLOEXEC);
        if (descriptor < 0 && lastError() == EROFS) {
            descriptor = CALLS.open(path.toString(), O_RDONLY | O_CLOEXEC);
        }
        if (descriptor >= 0 && CALLS.flock(descriptor, LOCK_EX_NONBLOCKING) == 0) {
            return Optional.of(new Flock(descriptor));
        }
        int error = lastError();
        if (descriptor >= 0) {
            CALLS.close(descriptor);
        }
        if (error != EWOULDBLOCK) {
            throw new IOException(path + " cannot be locked: " + CALLS.strerror(error));
        }
        return Optional.empty();
    }

    private static int lastError() {
        return jnr.ffi.Runtime.getRuntime(CALLS).getLastError();
    }

    /**
     * As {@link #tryTake}, for a lock file that is created if it is missing. Only its owner can
     * open it, because any user who can open a file or directory can also hold its lock.
     */
    public static Optional<Flock> tryTakePrivate(Path file) throws IOException {
        try {
            Files.createFile(file, FileTree.OWNER_FILE);
        } catch (FileAlreadyExistsException _) {
            // It remains after its holder has ended.
        }
        file.getFileSystem().provider().checkAccess(file, AccessMode.READ); // says why it fails
        return tryTake(file);
    }

    @Override
    public synchronized void close() {
        if (!isReleased) {
            isReleased = true;
            CALLS.flock(descriptor, LOCK_UN); // a child that is being started shares the descriptor
            CALLS.close(descriptor);
        }
    }
}
