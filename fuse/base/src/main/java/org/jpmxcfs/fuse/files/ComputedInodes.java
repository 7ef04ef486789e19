package org.jpmxcfs.fuse.files;

/** The inodes of the mount's links and virtual files, which the tree does not store. */
public final class ComputedInodes {
    public static final long FIRST = 1L << 62;

    private ComputedInodes() {}

    public static boolean includes(long inode) {
        return inode >= FIRST;
    }
}
