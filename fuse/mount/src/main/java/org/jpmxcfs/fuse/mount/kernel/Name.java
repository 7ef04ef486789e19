package org.jpmxcfs.fuse.mount.kernel;

import org.jpmxcfs.fuse.mount.ops.TreeOperations;
import org.jpmxcfs.materializer.tree.Attributes;

/**
 * A name in a directory.
 *
 * @param directory inode of the directory in the tree
 * @param name one char for each byte
 */
record Name(long directory, String name) {
    private static final long SPREAD = 0x9E3779B97F4A7C15L;
    private static final long PRIME = 0x100000001B3L;

    /** The name of a node. */
    static Name of(Attributes entry) {
        long parent = entry.parent() == 0 ? TreeOperations.ROOT : entry.parent();
        return new Name(parent, entry.name());
    }

    /**
     * A hash that stands for the name where storing all names would take too much memory; never 0.
     */
    long key() {
        long key = directory * SPREAD;
        for (int i = 0; i < name.length(); i++) {
            key = (key ^ name.charAt(i)) * PRIME;
        }
        return key | 1;
    }

    // The methods that Java adds to a record take three times as long until they are compiled
    // fully, which a daemon with few changes reaches after hours.

    @Override
    public boolean equals(Object other) {
        return other instanceof Name that && directory == that.directory && name.equals(that.name);
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(directory) + name.hashCode();
    }
}
