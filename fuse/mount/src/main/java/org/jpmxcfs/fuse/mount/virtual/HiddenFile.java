package org.jpmxcfs.fuse.mount.virtual;

/** A file for commands, which no listing shows. Its content may take some time. */
public interface HiddenFile extends VirtualFile {
    @Override
    default boolean isListed() {
        return false;
    }

    @Override
    default boolean isSlow() {
        return true;
    }
}
