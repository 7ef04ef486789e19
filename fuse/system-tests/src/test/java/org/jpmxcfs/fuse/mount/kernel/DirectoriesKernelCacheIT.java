package org.jpmxcfs.fuse.mount.kernel;

/** The same on a kernel of Proxmox VE 9.1, which has epochs and cannot evict a node. */
class DirectoriesKernelCacheIT extends SharedKernelCacheIT {
    @Override
    KernelVersion kernel() {
        return KernelVersion.of("6.17.13-1-pve");
    }
}
