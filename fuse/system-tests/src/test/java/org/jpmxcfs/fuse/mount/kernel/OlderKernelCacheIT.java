package org.jpmxcfs.fuse.mount.kernel;

/** The same on a kernel of Proxmox VE 8, which cannot invalidate all names at once. */
class OlderKernelCacheIT extends SharedKernelCacheIT {
    @Override
    KernelVersion kernel() {
        return KernelVersion.of("6.8.12-17-pve");
    }
}
