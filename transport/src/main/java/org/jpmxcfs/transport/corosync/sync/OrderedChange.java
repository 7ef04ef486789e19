package org.jpmxcfs.transport.corosync.sync;

import org.jpmxcfs.transport.corosync.wire.FileChange;
import org.jpmxcfs.transport.corosync.wire.GroupMember;

/**
 * A change of the tree as its group has delivered it.
 *
 * @param from the requesting process: its node becomes the writer
 * @param seconds the requester's clock as an unsigned 32-bit number, which becomes the modification
 *     time
 * @param token the caller on this node that waits for the outcome; 0 for none
 */
public record OrderedChange(GroupMember from, int seconds, FileChange change, long token) {}
