/**
 * Changes on trial: they are undone when their time is over, unless they are confirmed. The files
 * of a trial are in the tree, so each node of the cluster knows of it and can undo it. Not here:
 * how a node reaches the others by another {@code corosync.conf} ({@code fuse.cluster.ordering}).
 */
package org.jpmxcfs.fuse.trial;
