package org.jpmxcfs.transport.raft.node;

import java.util.List;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.transport.raft.wire.Message;

/** Carries messages to the other members. For the loop thread; no method waits. */
public interface Links {
    /**
     * Keeps connections to these members and to no others; a changed address causes a new
     * connection. Before the first call a node counts as joining: it accepts and dials any node of
     * its cluster.
     */
    void connect(List<Member> others);

    /**
     * Sends a message, if there is a connection with room for it; otherwise it is lost, and the
     * sender repeats it. Heartbeats and votes never queue behind entries.
     */
    void send(int to, Message message);

    void flush();

    /**
     * Whether the version of a member cannot answer a {@link Message.SyncQuery}. While such a
     * member is connected, the links answer in its place, as if it had synced. Any thread.
     */
    default boolean hasMemberWithoutSyncReports() {
        return false;
    }
}
