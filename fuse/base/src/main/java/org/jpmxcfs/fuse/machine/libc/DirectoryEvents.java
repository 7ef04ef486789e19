package org.jpmxcfs.fuse.machine.libc;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import jnr.constants.platform.Errno;
import jnr.ffi.Memory;
import jnr.ffi.Pointer;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.log.util.DiskNames;

/**
 * Reports the processes that change what is in some directories, see fanotify(7).
 *
 * <p>Events have names and no descriptors, so nothing is opened and no mount is busy. A descriptor
 * would make libfuse rename a file to {@code .fuse_hidden*} before another one replaces it.
 */
public final class DirectoryEvents implements AutoCloseable {
    private static final int FAN_CLOEXEC = 1; // with FAN_CLASS_NOTIF, which is 0
    private static final int FAN_REPORT_DFID_NAME = 0xc00;
    private static final int FAN_MARK_ADD = 1;
    private static final int FAN_MARK_REMOVE = 2;
    private static final int FAN_MARK_ONLYDIR = 8;
    private static final long FAN_MODIFY = 0x2;
    private static final long FAN_ATTRIB = 0x4;
    private static final long FAN_OPEN = 0x20;
    private static final long FAN_MOVED_FROM = 0x40;
    private static final long FAN_CREATE = 0x100;
    private static final long FAN_DELETE = 0x200;
    private static final long FAN_Q_OVERFLOW = 0x4000;
    private static final long FAN_EVENT_ON_CHILD = 0x0800_0000;
    private static final long FAN_ONDIR = 0x4000_0000;
    private static final long CHANGES =
            FAN_MODIFY | FAN_ATTRIB | FAN_MOVED_FROM | FAN_CREATE | FAN_DELETE;

    private static final int MASK_OFFSET = 8; // in struct fanotify_event_metadata
    private static final int PROCESS_OFFSET = 20;
    private static final int HANDLE_OFFSET = 36; // behind it, in struct fanotify_event_info_fid
    private static final int HANDLE_HEADER_BYTES = 8; // struct file_handle: size and type
    private static final int HANDLE_BYTES_MAX = 128;
    private static final int BUFFER_BYTES = 16 << 10;

    private final int descriptor;
    private final Path root;
    private final Listener listener;
    private final Map<ByteBuffer, String> directories = new ConcurrentHashMap<>(); // by handle
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile int threadId; // 0 before it has begun
    private volatile boolean isClosed;

    /** Receives the events, one after the other. */
    public interface Listener {
        /**
         * A process has changed a file or directory. The kernel merges the events of one process
         * and name that are not read yet.
         *
         * @param path from the root, in the form of {@link Names}; for a rename, the former one
         * @param countMin the least number of changes that this event stands for
         */
        void changed(int process, String path, int countMin);

        /** The kernel has dropped events. */
        void overflowed();
    }

    private DirectoryEvents(int descriptor, Path root, Listener listener) {
        this.descriptor = descriptor;
        this.root = root;
        this.listener = listener;
    }

    /** Begins with one directory; fails if this process may not do that, or the kernel cannot. */
    public static DirectoryEvents of(Path root, Listener listener) throws IOException {
        int descriptor = Libc.FUNCTIONS.fanotify_init(FAN_CLOEXEC | FAN_REPORT_DFID_NAME, 0);
        if (descriptor < 0) {
            throw failure("fanotify_init");
        }
        DirectoryEvents events = new DirectoryEvents(descriptor, root, listener);
        if (!events.watch("")) {
            IOException reason = failure("fanotify_mark " + root);
            Libc.close(descriptor);
            throw reason;
        }
        DaemonThreads.create("authors", events::run).start();
        return events;
    }

    private static IOException failure(String call) {
        return new IOException(call + ": " + Errno.valueOf(Libc.RUNTIME.getLastError()));
    }

    /** Adds a directory by its path from the root, without those in it; false if it is gone. */
    public boolean watch(String path) {
        byte[] directory = terminated(path);
        Pointer handle = Memory.allocate(Libc.RUNTIME, HANDLE_HEADER_BYTES + HANDLE_BYTES_MAX);
        handle.putInt(0, HANDLE_BYTES_MAX);
        if (Libc.FUNCTIONS.name_to_handle_at(Libc.AT_FDCWD, directory, handle, new int[1], 0) < 0) {
            return false;
        }
        directories.put(handleAt(handle, 0), path);
        long mask = CHANGES | FAN_EVENT_ON_CHILD | FAN_ONDIR;
        return mark(FAN_MARK_ADD, mask, directory);
    }

    /** Whether the root is still watched. It is not after its file system was mounted again. */
    public boolean isWatching() {
        return mark(FAN_MARK_REMOVE, FAN_OPEN, terminated("")); // fails only without a mark
    }

    /** The path of a directory as a string of C. */
    private byte[] terminated(String path) {
        return Names.toBytes(DiskNames.ofPath(root.resolve(DiskNames.toPath(path))) + '\0');
    }

    private boolean mark(int action, long mask, byte[] directory) {
        int flags = action | FAN_MARK_ONLYDIR;
        return Libc.FUNCTIONS.fanotify_mark(descriptor, flags, mask, Libc.AT_FDCWD, directory) == 0;
    }

    private static ByteBuffer handleAt(Pointer memory, int offset) {
        byte[] handle = new byte[HANDLE_HEADER_BYTES + memory.getInt(offset)];
        memory.get(offset, handle, 0, handle.length);
        return ByteBuffer.wrap(handle);
    }

    private void run() {
        threadId = Libc.threadId();
        Pointer buffer = Memory.allocateDirect(Libc.RUNTIME, BUFFER_BYTES, true);
        try {
            while (!isClosed) {
                long count = Libc.FUNCTIONS.read(descriptor, buffer, BUFFER_BYTES);
                for (int at = 0; at < count; at += buffer.getInt(at)) {
                    report(buffer, at);
                }
            }
        } finally {
            Libc.close(descriptor);
            ended.countDown();
        }
    }

    private void report(Pointer buffer, int at) {
        long mask = buffer.getLong(at + MASK_OFFSET);
        if ((mask & FAN_Q_OVERFLOW) != 0) {
            listener.overflowed();
            return;
        }
        ByteBuffer handle = handleAt(buffer, at + HANDLE_OFFSET);
        String directory = directories.get(handle);
        if (directory == null) {
            return; // one in a watched directory, which reports its own attributes
        }
        int nameAt = at + HANDLE_OFFSET + handle.capacity();
        byte[] bytes = new byte[buffer.indexOf(nameAt, (byte) 0)];
        buffer.get(nameAt, bytes, 0, bytes.length);
        String name = Names.ofBytes(bytes);
        String inside = directory.isEmpty() ? name : directory + '/' + name;
        listener.changed(
                buffer.getInt(at + PROCESS_OFFSET),
                name.equals(".") ? directory : inside,
                Long.bitCount(mask & CHANGES));
    }

    @Override
    public void close() {
        isClosed = true;
        try {
            Libc.awaitEnd(ended, () -> List.of(threadId), Long.MAX_VALUE);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
