package org.jpmxcfs.transport.raft.node;

import org.jpmxcfs.transport.raft.wire.Message;

/** Receives what other nodes send, on the loop thread. Must not wait. */
public interface LinkListener {
    void received(int from, Message message);

    /** A member has published a value, or removed it if the value is empty. */
    default void published(int from, String key, byte[] value) {}

    /** A member has restarted since it was last connected: its published values are void. */
    default void restarted(int member) {}

    /**
     * A second process claims to be a member, and is refused.
     *
     * @param warning one line with both addresses; empty when the process has stopped trying
     */
    default void duplicated(int member, String warning) {}

    /** {@link LinkStatus#isUp} of a member has changed. */
    default void changed(int member, boolean isUp) {}
}
