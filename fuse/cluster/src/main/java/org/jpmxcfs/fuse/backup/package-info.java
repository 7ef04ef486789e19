/** Archives of a whole node, its tree and its files outside the tree, and their restoration. */
package org.jpmxcfs.fuse.backup;
