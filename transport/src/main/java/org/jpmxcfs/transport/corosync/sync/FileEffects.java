package org.jpmxcfs.transport.corosync.sync;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.transport.corosync.wire.Envelope;
import org.jpmxcfs.transport.corosync.wire.FileChange;
import org.jpmxcfs.transport.corosync.wire.GroupMember;
import org.jpmxcfs.transport.corosync.wire.TreeIndex;
import org.jpmxcfs.transport.corosync.wire.WireRow;

/** What the tree's group has its node do after a step. */
public interface FileEffects extends GroupEffects {
    /**
     * Send the index of this node's tree, as it is at this place among the effects, as a STATE,
     * after all earlier messages. All members wait for it, so it must be made from stored digests,
     * not from contents.
     *
     * @param state the message without its payload
     */
    void sendState(Envelope state);

    /**
     * Send these rows, as they are before any later effect, each as an UPDATE, after all earlier
     * messages.
     *
     * @param update the message without its payload
     * @param inodes which, in ascending order; all of them are there
     */
    void sendRows(Envelope update, List<Long> inodes);

    /**
     * Apply a change by the rules of the tree, which may refuse it. The outcome is the same on all
     * nodes.
     *
     * @param from the requesting process: its node becomes the writer
     * @param seconds its clock, unsigned 32 bit: becomes the modification time
     * @param token the caller on this node that waits for the outcome; 0 for none
     */
    void apply(GroupMember from, int seconds, FileChange change, long token);

    /** {@link #apply} all changes of one step in their order. They may be stored together. */
    default void applyAll(List<OrderedChange> changes) {
        changes.forEach(each -> apply(each.from(), each.seconds(), each.change(), each.token()));
    }

    /**
     * Report to a caller that its change was not applied, or with {@code TIMED_OUT} that others may
     * have applied it.
     */
    void denied(long token, Refusal why);

    /**
     * Check whether this lock has been in this state for longer than its lifetime; if so, {@link
     * FileGroup#unlock} follows. The lifetime of a lock that is not known in this state starts now.
     */
    void askLock(String path, byte[] digest);

    /**
     * These members have left. Until then they had the tree of this node, except possibly for
     * changes just before they were cut off.
     */
    void separated(List<GroupMember> members);

    /** These members have other trees, and are about to take over that of this node. */
    void followed(Map<GroupMember, TreeIndex> trees);

    /**
     * Replace the tree by that of a leader in one step, after a check against its index. {@link
     * FileGroup#transferDone} is the next input. The lifetimes of locks restart.
     *
     * @param leader owner of the tree
     * @param having all members that have it
     * @param rows those that this node's tree lacks
     * @param dropped inodes of this node's tree that the target lacks, in ascending order
     * @param target index of the resulting tree
     */
    void commitTransfer(
            GroupMember leader,
            List<GroupMember> having,
            Collection<WireRow> rows,
            List<Long> dropped,
            TreeIndex target);

    /**
     * Take the checksum of the tree as it is now, for {@link FileGroup#checksumTaken}. May be
     * computed later and elsewhere, of a state that is kept.
     */
    void takeChecksum(long ticket);

    /**
     * A verification has ended on this node.
     *
     * @param asker member that started it
     * @param matches whether this node's tree equals that of the asker; if not, this node leaves
     *     and gets the leader's tree. For the asker: whether no member has left
     * @param left members that left during the check: their trees differ, or they ended
     */
    void verified(GroupMember asker, boolean matches, List<GroupMember> left);

    /** All states have arrived, and the leader is known. */
    void leaderFound(GroupMember leader, List<GroupMember> synced, List<GroupMember> members);

    /**
     * The trees of these members were this node's as it is at this place among the effects: their
     * states have shown it. For {@link CommonAncestors}.
     */
    void sameTree(List<GroupMember> members);
}
