/** A node leaves its cluster with its guests, and what is left of it there is removed. */
package org.jpmxcfs.fuse.cluster.separation;
