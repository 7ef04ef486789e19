package org.jpmxcfs.fuse.mount.ops;

/** Attributes of an entry for stat(2). Reused for each request; one thread. */
public final class FileStatus {
    /** Inode number to report, not 0. */
    public long inode;

    /** File type and permission bits as in {@code st_mode}. */
    public int mode;

    /** 2 for a directory, otherwise 1. */
    public int links;

    /** Size of the content in bytes. */
    public long size;

    /** Number of blocks of 4096 bytes; 0 for entries outside the tree. */
    public long blocks;

    /** Seconds since 1970; also reported as access and change time. */
    public long mtime;

    /** Sets all attributes. */
    public void set(
            long newInode, int newMode, int newLinks, long newSize, long newBlocks, long newMtime) {
        inode = newInode;
        mode = newMode;
        links = newLinks;
        size = newSize;
        blocks = newBlocks;
        mtime = newMtime;
    }

    /** Whether it is a directory. */
    public boolean isDirectory() {
        return (mode & FileModes.TYPE) == FileModes.DIRECTORY;
    }
}
