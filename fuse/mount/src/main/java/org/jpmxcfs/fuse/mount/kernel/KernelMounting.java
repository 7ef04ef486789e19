package org.jpmxcfs.fuse.mount.kernel;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import jnr.constants.platform.Errno;
import org.jpmxcfs.fuse.machine.MountAccess;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.fuse.machine.MountPoints.OwnMount;
import org.jpmxcfs.fuse.mount.ChangeScope;
import org.jpmxcfs.fuse.mount.RequestThreads;
import org.jpmxcfs.fuse.mount.kernel.KernelCache.NameCaching;
import org.jpmxcfs.fuse.mount.kernel.protocol.FuseRequest;
import org.jpmxcfs.fuse.mount.kernel.protocol.Negotiation;
import org.jpmxcfs.fuse.mount.kernel.protocol.Opcode;
import org.jpmxcfs.fuse.mount.ops.TreeOperations;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.tree.TreeListeners;
import org.jpmxcfs.transport.Sequencer;

/**
 * Makes mounts that {@link KernelMount} serves, or takes over those of other processes.
 *
 * @param operations what to serve
 * @param sequencer reports changes of the permission bits, and each change before it is stored
 * @param ownerGid group that owns everything shown
 * @param changes origin of the changes that a mount shows
 * @param tree reports each change to the mounts
 * @param notes directory in memory for what the next process needs if this one is killed; empty if
 *     a mount ends then
 * @param missed what happened since the last process was killed; empty without a cluster
 */
public record KernelMounting(
        TreeOperations operations,
        Sequencer sequencer,
        int ownerGid,
        ChangeScope changes,
        TreeListeners tree,
        Optional<Path> notes,
        Optional<MissedChanges> missed) {
    private static final String OPTIONS = "user_id=0,group_id=0,default_permissions,allow_other";
    private static final long MS_RDONLY = 1;
    private static final long MS_NOSUID = 2;
    private static final long MS_NODEV = 4;

    /** Whether the running kernel is new enough for this binding: Linux 6.6. */
    public static boolean isSupported() {
        return KernelVersion.RUNNING.isSupported();
    }

    /** Whether no mount keeps its notes in this directory, although the kernel could use them. */
    public static boolean lacksNotes(Path directory) {
        return lacksNotes(directory, KernelVersion.RUNNING);
    }

    /** The same as on another kernel. */
    static boolean lacksNotes(Path directory, KernelVersion kernel) {
        return kernel.canRepeatRequests() && !KillNotes.areIn(directory);
    }

    /**
     * Mounts and starts to serve. The mount is usable when this returns.
     *
     * @param mountPoint an empty directory; created if it is missing and its parent exists
     * @throws UserException when the kernel refuses the mount, or is too old
     */
    public KernelMount mount(Path mountPoint) throws UserException {
        return mount(mountPoint, KernelVersion.RUNNING);
    }

    /** Mounts as on another kernel. */
    KernelMount mount(Path mountPoint, KernelVersion kernel) throws UserException {
        FuseDevice device = FuseDevice.open();
        boolean isMade = MountPoints.makeIfMissing(mountPoint);
        try {
            OwnMount own = attach(device, mountPoint);
            Negotiation agreed = negotiate(device, mountPoint, kernel);
            if (!agreed.isEnough()) {
                own.detach(false);
                throw new UserException(
                        mountPoint
                                + ": the kernel supports only FUSE 7."
                                + agreed.minor()
                                + " and 7."
                                + Negotiation.MINOR_MIN
                                + " is needed; mount with --binding=libfuse");
            }
            NameCaching names = NameCaching.of(kernel);
            KillNotes notes = KillNotes.begin(notesDirectory(kernel));
            KernelMount mount = of(device.descriptor(), own, agreed, names, notes);
            mount.serve();
            return mount;
        } catch (UserException e) {
            device.close();
            if (isMade) {
                MountPoints.remove(mountPoint);
            }
            throw e;
        }
    }

    /**
     * Where to note what another process needs if this one is killed; empty if none can take the
     * mount over.
     */
    private Optional<Path> notesDirectory(KernelVersion kernel) {
        return notes.filter(any -> kernel.canRepeatRequests());
    }

    private KernelMount of(
            int descriptor, OwnMount own, Negotiation agreed, NameCaching names, KillNotes notes) {
        FuseDevice device = new FuseDevice(descriptor, notes.unanswered());
        Notifier notifier = new Notifier(device);
        return new KernelMount(
                this,
                device,
                own,
                agreed,
                new RequestThreads(own.path(), sequencer.isWaiting()),
                notifier,
                new KernelCache(operations, names, notifier, System::nanoTime, notes));
    }

    /**
     * Takes over a mount that another process has served. Its clients have waited, and keep the
     * files open that they had open.
     *
     * @param descriptor of the device
     * @param passed what {@link KernelMount#pass} returned in that process
     * @throws IOException if that is not possible; the mount then stays as it is
     */
    public KernelMount takeOver(int descriptor, byte[] passed) throws IOException {
        return takeOver(descriptor, passed, KernelVersion.RUNNING);
    }

    /** Takes a mount over as on another kernel. */
    KernelMount takeOver(int descriptor, byte[] passed, KernelVersion kernel) throws IOException {
        PassedMount last = PassedMount.of(passed);
        if (!last.own().isThere()) {
            throw new IOException("the file system was unmounted in the meantime");
        }
        if (last.isMember() != changes.isShared()) {
            throw new IOException("the node has joined or left a cluster");
        }
        NameCaching names = NameCaching.of(kernel);
        if (names != last.names()) {
            throw new IOException(
                    "the existing mount caches file names in a mode that this daemon cannot use");
        }
        Optional<Path> directory = notesDirectory(kernel);
        if (last.isKilled() && directory.isEmpty()) {
            throw new IOException("the previous daemon was killed");
        }
        KillNotes notes = KillNotes.takeOver(directory);
        KernelMount mount = of(descriptor, last.own(), last.agreed(), names, notes);
        mount.takeOver(last.isKilled() ? last.with(notes.everything(operations)) : last);
        return mount;
    }

    private OwnMount attach(FuseDevice device, Path mountPoint) throws UserException {
        long flags = MS_NOSUID | MS_NODEV | (changes.isReadOnly() ? MS_RDONLY : 0);
        Path resolved = MountPoints.resolved(mountPoint);
        Errno refusal = device.mount(mountPoint, flags, OPTIONS);
        if (refusal != null) {
            throw new UserException(
                    mountPoint
                            + ": the kernel refused the mount ("
                            + refusal
                            + "); "
                            + MountAccess.remedyForRefusal());
        }
        return OwnMount.at(resolved);
    }

    /** Answers the first request of the mount, in which the kernel offers its features. */
    private Negotiation negotiate(FuseDevice device, Path mountPoint, KernelVersion kernel)
            throws UserException {
        RequestContext context = new RequestContext(ownerGid);
        FuseRequest request = context.request;
        while (true) {
            int count = device.receive(context.in);
            if (count < 0) {
                throw new UserException(
                        mountPoint + ": unmounted before the daemon had finished mounting it");
            }
            if (count == 0
                    || request.decode(count) != FuseRequest.Verdict.REQUEST
                    || request.opcode() != Opcode.INIT) {
                continue;
            }
            context.reply.begin();
            if (Negotiation.major(request) > Negotiation.MAJOR) {
                Negotiation.putMajor(context.reply); // the kernel repeats the request
                device.send(context.out, context.reply.finish(request.unique()));
                continue;
            }
            Negotiation agreed = Negotiation.with(request);
            if (NameCaching.of(kernel).isByEpoch()) {
                // A new epoch does not invalidate names from a listing that is being read.
                agreed = agreed.withoutStatusInListings();
            }
            agreed.put(context.reply, NativeBuffer.PAGE_BYTES);
            device.send(context.out, context.reply.finish(request.unique()));
            return agreed;
        }
    }
}
