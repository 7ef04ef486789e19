package org.jpmxcfs.fuse.mount.libfuse2;

import java.nio.file.Path;
import jnr.ffi.Memory;
import jnr.ffi.Pointer;
import org.jpmxcfs.fuse.machine.DaemonUser;
import org.jpmxcfs.fuse.machine.MountAccess;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.fuse.machine.MountPoints.OwnMount;
import org.jpmxcfs.fuse.mount.ChangeScope;
import org.jpmxcfs.fuse.mount.Mount;
import org.jpmxcfs.fuse.mount.RequestThreads;
import org.jpmxcfs.fuse.mount.ops.Errnos;
import org.jpmxcfs.fuse.mount.ops.TreeOperations;
import org.jpmxcfs.log.util.UserException;

/** A mounted file system in a session of libfuse. */
public final class FuseMount implements Mount {
    /**
     * The kernel checks permissions. It caches names and attributes for a second, and drops them
     * when they are changed through the same mount. Writes have up to 128 KiB (big_writes). The
     * mount appears in /proc/mounts as {@code /dev/fuse} of type {@code fuse}, as health scripts
     * for pmxcfs expect. Only root's mount lets other users in.
     */
    private static final String OPTIONS =
            "fsname=/dev/fuse,default_permissions,big_writes,use_ino"
                    + (DaemonUser.CURRENT.isRoot() ? ",allow_other,nonempty" : "");

    /**
     * If other nodes change the tree, the kernel looks up each name each time and takes the
     * attributes from the same answer. If the attributes expired at once, the kernel would request
     * them separately, for a file that may have been replaced meanwhile, and libfuse would report
     * that the name does not exist.
     */
    private static final String SHARED_OPTIONS = "entry_timeout=0,attr_timeout=0.1," + OPTIONS;

    private static final int EAGAIN = 11;
    private static final int GONE = -1;
    private static final int STACK_BYTES = 1 << 20;

    private final LibFuse2 libfuse;
    private final FuseCalls calls; // keeps the functions alive that libfuse calls
    private final RequestThreads threads;
    private final OwnMount own;
    private final Pointer fuse;
    private final Pointer session;
    private final Pointer channel;

    private FuseMount(
            LibFuse2 libfuse, FuseCalls calls, RequestThreads threads, OwnMount own, Pointer fuse) {
        this.libfuse = libfuse;
        this.calls = calls;
        this.threads = threads;
        this.own = own;
        this.fuse = fuse;
        this.session = libfuse.fuse_get_session(fuse);
        this.channel = libfuse.fuse_session_next_chan(session, null);
    }

    /**
     * Mounts and starts to serve. The mount is usable when this returns.
     *
     * @param mountPoint an empty directory; created if it is missing and its parent exists
     * @param operations what to serve
     * @param isWaiting whether every change waits for the disk or for other nodes
     * @param ownerGid group that owns everything shown
     * @param changes origin of the changes that it shows. With {@link ChangeScope#SHARED}, only the
     *     size and mode of open files and of the root can be outdated, by a tenth of a second
     * @throws UserException when libfuse is missing or the mount is refused
     */
    public static FuseMount mount(
            Path mountPoint,
            TreeOperations operations,
            boolean isWaiting,
            int ownerGid,
            ChangeScope changes)
            throws UserException {
        LibFuse2 libfuse = LibFuse2.load();
        // Libfuse keeps a request waiting while another one changes the name of its file.
        RequestThreads threads =
                isWaiting
                        ? RequestThreads.ofWaitingBinding(mountPoint)
                        : new RequestThreads(mountPoint, false);
        operations.onWait(threads::passTurn);
        FuseCalls calls = new FuseCalls(libfuse, operations, ownerGid);
        boolean isMade = MountPoints.makeIfMissing(mountPoint);
        Path resolved = MountPoints.resolved(mountPoint);
        Pointer fuse = attach(libfuse, mountPoint, options(changes), calls);
        if (fuse == null) {
            if (isMade) {
                MountPoints.remove(mountPoint);
            }
            throw new UserException(
                    mountPoint
                            + ": the kernel refused the mount; "
                            + MountAccess.remedyForRefusal());
        }
        FuseMount mount = new FuseMount(libfuse, calls, threads, OwnMount.at(resolved), fuse);
        threads.start(STACK_BYTES, () -> mount.new Receiver());
        return mount;
    }

    private static Pointer attach(
            LibFuse2 libfuse, Path mountPoint, String options, FuseCalls calls) {
        String[] arguments = {"jpmxcfs", mountPoint.toString(), "-f", "-o", options};
        Pointer mountPointFound = Memory.allocateDirect(FuseCalls.RUNTIME, Long.BYTES);
        Pointer isMultithreaded = Memory.allocateDirect(FuseCalls.RUNTIME, Integer.BYTES);
        return libfuse.fuse_setup(
                arguments.length,
                arguments,
                calls.table,
                calls.table.size(),
                mountPointFound,
                isMultithreaded,
                null);
    }

    private static String options(ChangeScope changes) {
        return switch (changes) {
            case OWN -> OPTIONS;
            case SHARED -> SHARED_OPTIONS;
            case ELSEWHERE -> "ro," + SHARED_OPTIONS;
            case NONE -> "ro," + OPTIONS;
        };
    }

    @Override
    public void awaitGone() throws InterruptedException {
        threads.awaitEnd();
    }

    /**
     * {@inheritDoc} Files and directories that are still open fail with an error when this process
     * ends.
     */
    @Override
    public void close() {
        // Detach first: the threads then get "no such device" and end by themselves.
        own.detach(threads.areWithoutMount());
        calls.operations.refuseWaitingWrites();
        try {
            if (threads.finish()) {
                libfuse.fuse_destroy(fuse);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Receives and answers the requests of one thread. */
    private final class Receiver implements RequestThreads.Receiver {
        private final long bufferSize = libfuse.fuse_chan_bufsize(channel);
        private final long buffer = FuseCalls.allocate(bufferSize);
        private final long channelReference = FuseCalls.allocate(Long.BYTES);

        @Override
        public int receive() {
            if (libfuse.fuse_session_exited(session) != 0) {
                return GONE;
            }
            FuseCalls.MEMORY.putAddress(channelReference, channel.address());
            int received = libfuse.fuse_chan_recv(channelReference, buffer, bufferSize);
            if (received > 0) {
                return received;
            }
            return received == -Errnos.EINTR || received == -EAGAIN ? 0 : GONE;
        }

        @Override
        public void answer(int size) {
            long from = FuseCalls.MEMORY.getLong(channelReference);
            libfuse.fuse_session_process(session, buffer, size, from);
        }

        @Override
        public void close() {
            FuseCalls.MEMORY.freeMemory(buffer);
            FuseCalls.MEMORY.freeMemory(channelReference);
        }
    }
}
