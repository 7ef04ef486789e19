package org.jpmxcfs.log.model;

/**
 * Where a mutation happens: a path relative to an inode, as in {@code openat(2)}. Base 0 is the
 * root, so {@code (0, "nodes/n1/f")} addresses by path, {@code (17, "")} by inode, and {@code (17,
 * "f")} by parent and name.
 *
 * @param base inode that the path starts from; 0 is the root
 * @param path components joined by single slashes, none at either end, in the form of {@link
 *     Names}; may be empty
 */
public record Location(long base, String path) {
    public Location {
        if (!isNormal(path)) {
            throw new IllegalArgumentException("path is not in normal form: " + path);
        }
    }

    public static Location of(String path) {
        return new Location(0, path);
    }

    public static Location of(long inode) {
        return new Location(inode, "");
    }

    /** Whether a path is not too long, and has single slashes between its components only. */
    public static boolean isNormal(String path) {
        return path.length() <= Limits.PATH_BYTES_MAX
                && !path.startsWith("/")
                && !path.endsWith("/")
                && !path.contains("//");
    }

    // Each request compares locations. The methods that Java generates for a record call method
    // handles, which only its second compiler inlines.

    @Override
    public boolean equals(Object other) {
        return other instanceof Location that && base == that.base && path.equals(that.path);
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(base) + path.hashCode();
    }
}
