package org.jpmxcfs.fuse.mount;

/** The implementation that talks to the kernel for a mount. */
public enum Binding {
    /** {@link #KERNEL} if the running kernel is new enough, else {@link #LIBFUSE}. */
    AUTO,

    /** This program itself, by the kernel's own protocol; the kernel caches what is read. */
    KERNEL,

    /** The system's libfuse 2. */
    LIBFUSE
}
