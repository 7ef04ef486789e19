package org.jpmxcfs.transport.corosync.wire;

import org.jpmxcfs.log.model.Coded;

/** The types of messages in both groups, with their numbers on the wire. */
public enum MessageType implements Coded {
    NORMAL(0), // a change of the tree, a status value, a line of the log
    SYNC_START(1),
    STATE(2), // the state of its sender
    UPDATE(3), // one row that a member lacks
    UPDATE_COMPLETE(4),
    VERIFY_REQUEST(5), // take a checksum here
    VERIFY(6); // the checksum of the member that started a verification

    private final int code;

    MessageType(int code) {
        this.code = code;
    }

    @Override
    public int code() {
        return code;
    }

    private static final MessageType[] ALL = values();

    /** The type with this number on the wire; null when there is none. */
    static MessageType of(int number) {
        return Coded.find(ALL, number).orElse(null);
    }
}
