package org.jpmxcfs.fuse.mount.ops;

/**
 * An entry of a directory.
 *
 * @param name with one char for each byte
 * @param inode inode number to report, not 0
 * @param mode file type as in {@code st_mode}
 */
public record DirectoryEntry(String name, long inode, int mode) {
    /** Whether it is the directory itself or its parent. */
    public boolean isDots() {
        return name.equals(".") || name.equals("..");
    }
}
