/** A node gets another name, in the tree and on its machine. */
package org.jpmxcfs.fuse.cluster.rename;
