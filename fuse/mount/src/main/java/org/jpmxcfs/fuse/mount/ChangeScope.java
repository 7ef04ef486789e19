package org.jpmxcfs.fuse.mount;

/** The origin of the changes that a mount shows, which decides what the kernel may cache. */
public enum ChangeScope {
    /** Changes made through the mount, and few others. */
    OWN,
    /**
     * Also changes of other nodes. A client whose change is confirmed must see all earlier ones, so
     * the kernel is notified of them first.
     */
    SHARED,
    /** Changes that are made elsewhere: the mount is read-only. */
    ELSEWHERE,
    /** No changes: the mount is read-only. */
    NONE;

    /** Whether others change the tree, so that the kernel has to be notified. */
    public boolean isShared() {
        return this == SHARED || this == ELSEWHERE;
    }

    /** Whether the kernel refuses changes with EROFS. */
    public boolean isReadOnly() {
        return this == ELSEWHERE || this == NONE;
    }
}
