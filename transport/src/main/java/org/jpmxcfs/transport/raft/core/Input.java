package org.jpmxcfs.transport.raft.core;

import java.util.List;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.transport.raft.wire.Message;

public sealed interface Input {
    /** Time has passed. Due every few milliseconds: a timeout is noticed by the next input. */
    record Tick() implements Input {}

    /** A message of a peer, which is authenticated as node {@code from}. */
    record Received(int from, Message message) implements Input {}

    /**
     * Replies of followers that have arrived together. A leader's step looks at all peers, so a
     * step for each reply would cost time that is quadratic in the number of members.
     */
    record Replied(List<Received> replies) implements Input {
        /** Whether a message may be one of them. */
        public static boolean takes(Message message) {
            return message instanceof Message.AppendReply
                    || message instanceof Message.HeartbeatReply;
        }
    }

    /** There is a new connection to a node: what was sent before may be lost. */
    record Connected(int node) implements Input {}

    record Submitted(List<Submission> submissions) implements Input {}

    /** A caller waits until another node has applied all that this one has, or has no quorum. */
    record AwaitApplied(long waitId, int node) implements Input {}

    /**
     * A caller waits until a majority has synced all that this node has applied: see {@link
     * Replica#majoritySyncedIndex}.
     */
    record SyncWanted() implements Input {}

    /** The disk has finished the {@linkplain Step#write writes} of the oldest steps with any. */
    record Stored(int stepCount) implements Input {}

    /**
     * What earlier effects asked to be persisted is synced.
     *
     * @param ticket of the last entry that is synced; covers all before it
     */
    record Persisted(long ticket) implements Input {}

    /**
     * The members that the configuration of the cluster asks for, as this node has applied it.
     * While it leads, the replica changes the members to these, one at a time (4.1).
     */
    record Wanted(List<Member> members) implements Input {}

    /** This node is about to stop, or has reason not to lead: hand leadership over (3.10). */
    record TransferLeadership() implements Input {}

    /** The snapshot that effects asked for is there, of the state after entry {@code index}. */
    record SnapshotTaken(long index, long totalBytes, byte[] digest) implements Input {}

    /** The snapshot that effects asked for could not be taken; the replica asks again later. */
    record SnapshotFailed() implements Input {}

    /**
     * The received snapshot at {@code mark} was checked.
     *
     * @param usable whether it has become the state of this node; otherwise it is fetched once more
     */
    record SnapshotInstalled(SnapshotMetadata mark, boolean usable) implements Input {}

    /** The journal may drop entries up to {@code index}: a durable state contains them. */
    record DropAllowed(long index) implements Input {}
}
