package org.jpmxcfs.transport.corosync.sync;

/** The state of a group, with the names of pmxcfs. Later errors are worse. */
public enum Mode {
    START, // about to join
    START_SYNC, // the members have changed; all announce their state
    SYNCED, // equal to the leader
    UPDATE, // waiting for rows of the leader
    LEAVE, // an inconsistency was found: leave, and join again
    VERSION_ERROR, // a member uses a newer protocol: stay away until the daemon is replaced
    ERROR; // the tree or its database failed: stay away until the daemon is started again

    /** Whether nothing is received or sent any more. */
    public boolean isError() {
        return this.ordinal() >= LEAVE.ordinal();
    }

    public boolean canRejoin() {
        return this != VERSION_ERROR && this != ERROR;
    }
}
