package org.jpmxcfs.fuse.node;

import java.io.IOException;
import org.jpmxcfs.fuse.machine.DaemonUser;
import org.jpmxcfs.fuse.mount.Binding;
import org.jpmxcfs.fuse.mount.Mount;
import org.jpmxcfs.fuse.mount.kernel.KernelMounting;
import org.jpmxcfs.fuse.mount.libfuse2.FuseMount;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mounts by the binding that is asked for.
 *
 * @param kernel what to serve
 */
record Mounting(NodeConfig.Mount settings, KernelMounting kernel) {
    private static final Logger LOG = LoggerFactory.getLogger(Mounting.class);

    /** The binding that serves here. Only libfuse mounts through the system's helper. */
    Binding binding() {
        return settings.binding() != Binding.LIBFUSE
                        && KernelMounting.isSupported()
                        && DaemonUser.CURRENT.isRoot()
                ? Binding.KERNEL
                : Binding.LIBFUSE;
    }

    /** Mounts; the mount answers when this returns. */
    Mount mount() throws IOException {
        if (binding() == Binding.KERNEL) {
            return kernel.mount(settings.point());
        }
        if (settings.binding() != Binding.LIBFUSE && DaemonUser.CURRENT.isRoot()) {
            LOG.warn(
                    "{}: mounting through libfuse instead of using /dev/fuse directly, because Linux {} is too old for --binding=kernel",
                    settings.point(),
                    System.getProperty("os.version"));
        }
        return FuseMount.mount(
                settings.point(),
                kernel.operations(),
                kernel.sequencer().isWaiting(),
                kernel.ownerGid(),
                kernel.changes());
    }

    /** As {@link KernelMounting#takeOver}. */
    Mount takeOver(int device, byte[] passed) throws IOException {
        if (binding() != Binding.KERNEL) {
            throw new IOException("libfuse cannot take over the mount of the previous daemon");
        }
        return kernel.takeOver(device, passed);
    }
}
