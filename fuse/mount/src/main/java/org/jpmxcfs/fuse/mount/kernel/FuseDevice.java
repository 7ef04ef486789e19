package org.jpmxcfs.fuse.mount.kernel;

import java.nio.file.Path;
import java.util.concurrent.atomic.LongAdder;
import jnr.constants.platform.Errno;
import jnr.ffi.LibraryLoader;
import jnr.ffi.Runtime;
import jnr.ffi.types.size_t;
import jnr.ffi.types.ssize_t;
import org.jpmxcfs.fuse.machine.MountAccess;
import org.jpmxcfs.log.util.UserException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open {@code /dev/fuse} of one mount. Each read and write is one message; channels of the JDK
 * may split a message. Any thread may use it.
 */
class FuseDevice implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FuseDevice.class);
    private static final String PATH = "/dev/fuse";
    private static final String NOTHING = "/dev/null";
    private static final int ANSWERED = 8; // offset of the request's number in an answer
    private static final int O_RDWR = 2;
    private static final int O_CLOEXEC = 02000000;

    /** The system calls by their C signatures; an address is a {@code long}. */
    public interface Functions {
        int open(String path, int flags);

        @ssize_t
        long read(int descriptor, @size_t long address, @size_t long count);

        @ssize_t
        long write(int descriptor, @size_t long address, @size_t long count);

        int dup3(int from, int to, int flags);

        int close(int descriptor);

        int mount(String source, String target, String type, @size_t long flags, String options);
    }

    private static final Functions FUNCTIONS =
            LibraryLoader.create(Functions.class).load("libc.so.6");
    private static final Runtime RUNTIME = Runtime.getRuntime(FUNCTIONS);

    private final int descriptor;
    private final UnansweredChanges unanswered;
    private final LongAdder notices = new LongAdder();

    /** Uses an open descriptor. Tests pass a socket, or replace the device by a model. */
    FuseDevice(int descriptor) {
        this(descriptor, UnansweredChanges.forgotten());
    }

    /** Uses an open descriptor, and notes which requests have an answer. */
    FuseDevice(int descriptor, UnansweredChanges unanswered) {
        this.descriptor = descriptor;
        this.unanswered = unanswered;
    }

    /**
     * Opens the device. Child processes do not inherit it.
     *
     * @throws UserException when it cannot be opened
     */
    static FuseDevice open() throws UserException {
        return open(PATH);
    }

    /** Opens another device in its place, for tests. */
    static FuseDevice open(String path) throws UserException {
        int descriptor = FUNCTIONS.open(path, O_RDWR | O_CLOEXEC);
        if (descriptor < 0) {
            throw new UserException(
                    path
                            + ": cannot be opened ("
                            + lastError()
                            + "); "
                            + MountAccess.remedyForDevice());
        }
        return new FuseDevice(descriptor);
    }

    /**
     * Mounts the file system that this device serves.
     *
     * @param flags such as MS_RDONLY
     * @param options in addition to those of the device itself
     * @return null, or the error
     */
    Errno mount(Path mountPoint, long flags, String options) {
        String all = "fd=" + descriptor + ",rootmode=40000," + options;
        return FUNCTIONS.mount(PATH, mountPoint.toString(), "fuse", flags, all) == 0
                ? null
                : lastError();
    }

    /**
     * Waits for the next request.
     *
     * @return its size; 0 if the request was withdrawn; negative if the mount is gone
     */
    int receive(NativeBuffer in) {
        int count = (int) FUNCTIONS.read(descriptor, in.address(), in.size());
        if (count > 0) {
            return count;
        }
        Errno reason = lastError();
        return switch (reason) {
            // The request was withdrawn while it was read.
            case ENOENT, EINTR, EAGAIN -> 0;
            case ENODEV, ECONNABORTED -> -1;
            default -> {
                LOG.error("cannot read /dev/fuse: {}", reason);
                yield -1;
            }
        };
    }

    /** Sends an answer from {@code out}. */
    void send(NativeBuffer out, int count) {
        if (!write(out, count)) {
            Errno reason = lastError();
            // ENOENT: the client no longer waits; ENODEV: the mount is gone.
            if (reason != Errno.ENOENT && reason != Errno.ENODEV) {
                LOG.error("the kernel rejected an answer of {} bytes: {}", count, reason);
            }
        }
        unanswered.answered(out.getLong(ANSWERED));
    }

    /** Sends an answer that was kept. */
    void send(byte[] answer) {
        NativeBuffer out = NativeBuffer.allocate(answer.length);
        try {
            out.bytes().put(answer);
            send(out, answer.length);
        } finally {
            out.free();
        }
    }

    /**
     * Sends a notice.
     *
     * @return whether the kernel knew the node or name; also true if the mount is gone
     */
    boolean notify(NativeBuffer notice, int count) {
        notices.increment();
        return write(notice, count) || lastError() != Errno.ENOENT;
    }

    private boolean write(NativeBuffer message, int count) {
        return FUNCTIONS.write(descriptor, message.address(), count) >= 0;
    }

    // The error of the last failed call of this thread.
    private static Errno lastError() {
        return Errno.valueOf(RUNTIME.getLastError());
    }

    UnansweredChanges unanswered() {
        return unanswered;
    }

    int descriptor() {
        return descriptor;
    }

    /** The number of notices that were sent. */
    long noticeCount() {
        return notices.sum();
    }

    /**
     * Closes the device. Its number stays taken until the process ends: another file that got it
     * would receive the notices of threads that are late.
     */
    @Override
    public void close() {
        int nothing = FUNCTIONS.open(NOTHING, O_RDWR | O_CLOEXEC);
        if (nothing >= 0) { // otherwise the device is closed with the process
            FUNCTIONS.dup3(nothing, descriptor, O_CLOEXEC);
            FUNCTIONS.close(nothing);
        }
    }
}
