package org.jpmxcfs.fuse.mount.virtual;

import org.jpmxcfs.log.model.Author;

/** A file at the root that is not in the tree. Its content is computed at each open. */
public interface VirtualFile {
    /** Name at the root, with its leading dot. */
    String name();

    /** Permission bits. */
    default int permissions() {
        return isWritable() ? 0640 : 0440;
    }

    /** Whether a listing of the root shows it. */
    default boolean isListed() {
        return true;
    }

    /** Whether {@link #content} may wait for the disk or for other threads. */
    default boolean isSlow() {
        return false;
    }

    /** Whether its content follows from the tree, so that it is read as the tree is. */
    default boolean showsTree() {
        return false;
    }

    /** The present content, which the caller must not change. */
    byte[] content();

    /**
     * Whether the file can be written and truncated; otherwise these fail with EIO, as in pmxcfs.
     */
    default boolean isWritable() {
        return false;
    }

    /**
     * Handles a write, regardless of its offset.
     *
     * @param by the author of the write
     * @return the number of bytes that were accepted, or -1 if they are invalid
     */
    default int write(byte[] bytes, Author by) {
        return -1;
    }
}
