/**
 * A member of the program's own cluster: its parts, the exchange of status values, and the
 * detection and replacement of a tree that differs. {@code transport.raft} has the protocol, {@code
 * fuse.cluster.membership} the members.
 */
package org.jpmxcfs.fuse.cluster.ordering.raft;
