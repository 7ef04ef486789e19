package org.jpmxcfs.fuse.mount.ops;

/** The limits of the tree and what is left of them, for statfs(2). The root counts as an entry. */
public record TreeUsage(long blocks, long blocksFree, long entries, long entriesFree) {
    public static final int BLOCK_BYTES = 4096;
    public static final int NAME_BYTES_MAX = 256; // as pmxcfs reports it
}
