/**
 * Membership of a cluster: invitations, enrolment, the authority in the tree, the files of a
 * member, and {@code corosync.conf} in the tree. {@code fuse.cluster.ordering} orders entries.
 */
package org.jpmxcfs.fuse.cluster.membership;
