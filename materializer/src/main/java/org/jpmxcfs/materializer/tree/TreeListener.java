package org.jpmxcfs.materializer.tree;

import java.util.function.Supplier;

/**
 * Receives every change of the tree that readers can see. The writer calls it after the change
 * became visible and before the outcome is returned, so a listener must never block, least of all
 * on a reader. What a listener does not override, it ignores.
 */
public interface TreeListener {
    /** A node appeared under a name: it is new, or it was moved there. */
    default void named(Attributes node) {}

    /** A node disappeared from its name; these are its last attributes there. */
    default void unnamed(Attributes node) {}

    /** Content, size or modification time of a node changed. */
    default void changed(Attributes node) {}

    /**
     * A node was removed. {@link #unnamed} is called for it, too, before or after. The supplier
     * loads its last content, during this call only; it is null for a directory.
     */
    default void removed(Attributes node, Supplier<Content> content) {}

    /**
     * The state is about to be replaced by one that lacks this file, or has its inode under another
     * name. Trees that have diverged give the same inode to different files. Unlike all other
     * calls, this one comes before the change is visible. The supplier is that of {@link #removed}.
     */
    default void displaced(Attributes file, Supplier<Content> content) {}

    /** The whole state was replaced; anything may differ. */
    default void replaced() {}

    /** An entry has made the checksum {@link Tree#UNKNOWN_CHECKSUM}. */
    default void checksumLost() {}
}
