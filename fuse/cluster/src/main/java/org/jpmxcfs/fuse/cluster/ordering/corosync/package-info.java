/**
 * A node of a Corosync cluster, which may have nodes of pmxcfs. The engine keeps the connections; a
 * driver for each group feeds its pure core in {@code transport.corosync.sync} and carries out the
 * effects on the tree.
 */
package org.jpmxcfs.fuse.cluster.ordering.corosync;
