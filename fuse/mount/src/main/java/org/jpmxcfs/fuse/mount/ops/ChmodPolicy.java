package org.jpmxcfs.fuse.mount.ops;

/** How to answer a chmod or chown to something else than the fixed mode or owner. */
public enum ChmodPolicy {
    /** Refused with EPERM, as in pmxcfs. */
    STRICT,

    /**
     * Succeeds without effect, like vfat with {@code quiet}. It suits programs that always set
     * modes and owners, such as rsync, tar and install.
     */
    IGNORE
}
