/**
 * Entries of the root that are not in the tree: files that are computed at each open, and links to
 * directories of this node.
 */
package org.jpmxcfs.fuse.mount.virtual;
