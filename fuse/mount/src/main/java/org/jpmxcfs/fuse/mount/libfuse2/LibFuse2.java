package org.jpmxcfs.fuse.mount.libfuse2;

import jnr.ffi.LibraryLoader;
import jnr.ffi.Pointer;
import jnr.ffi.annotations.Delegate;
import jnr.ffi.types.size_t;
import org.jpmxcfs.log.util.UserException;

/**
 * The interface of libfuse 2: functions that mount and run a session, and the signature of the
 * functions that it calls. Addresses and 64-bit numbers are {@code long}. It is public because
 * jnr-ffi implements it at run time. The session runs on threads of this program. The loop of
 * jnr-fuse uses threads of libfuse, and each call would attach such a thread to the virtual machine
 * again.
 */
public interface LibFuse2 {
    /**
     * Mounts according to FUSE command line arguments and creates the file system. Returns null if
     * that failed, with the reason on standard error. {@code fuse_new} is not used because a lookup
     * by name finds its old, unversioned variant.
     */
    Pointer fuse_setup(
            int count,
            String[] arguments,
            Pointer operations,
            @size_t long operationsSize,
            Pointer mountPoint,
            Pointer isMultithreaded,
            Pointer userData);

    /** The first channel of a session when {@code channel} is null. */
    Pointer fuse_session_next_chan(Pointer session, Pointer channel);

    /** The session of a file system. */
    Pointer fuse_get_session(Pointer fuse);

    /** The buffer size that any request fits in. */
    @size_t
    long fuse_chan_bufsize(Pointer channel);

    /**
     * Waits for a request. Returns its size, 0 if the mount is gone, or a negative error number.
     */
    int fuse_chan_recv(long channelReference, long buffer, @size_t long size);

    /** Passes a request to the operations and answers it. */
    void fuse_session_process(Pointer session, long buffer, @size_t long size, long channel);

    /** Address of the {@code struct fuse_context} of the request that this thread handles. */
    long fuse_get_context();

    /** Whether the client of the request that this thread handles has received a signal. */
    int fuse_interrupted();

    /** Whether the session has ended. */
    int fuse_session_exited(Pointer session);

    /** Frees a file system. */
    void fuse_destroy(Pointer fuse);

    /**
     * Loads the system's library.
     *
     * @throws UserException when it is not installed
     */
    static LibFuse2 load() throws UserException {
        try {
            return LibraryLoader.create(LibFuse2.class).failImmediately().load("libfuse.so.2");
        } catch (UnsatisfiedLinkError e) {
            throw new UserException(
                    "libfuse.so.2: not found; install package libfuse2 (libfuse2t64 from Debian 13"
                            + " on)",
                    e);
        }
    }

    /**
     * Any function of {@code struct fuse_operations}: a path, and up to four integers or addresses.
     * On 64-bit Linux each of them is passed in a register of its own, so one signature fits all.
     * Arguments that a function does not have are undefined, and so is the upper half of an int.
     */
    interface Operation {
        /** Returns 0 or more, or a negative error number. */
        @Delegate
        int call(long path, long a, long b, long c, long d);
    }
}
