package org.jpmxcfs.fuse.status;

import java.util.Optional;

/** What an observer finds at the mount point of pmxcfs. */
public enum PmxcfsState {
    WRITABLE(""),
    NO_QUORUM(
            "pmxcfs has no quorum, so the changes of other nodes are not recorded; see 'pvecm status'"),
    /** The directory is bare, or has the mount of a pmxcfs that was killed. */
    NOT_RUNNING("pmxcfs is not running; start it with 'systemctl start pve-cluster'"),
    HUNG(
            "pmxcfs does not answer; if that lasts, check its disk and Corosync, and see 'journalctl -u pve-cluster'");

    private final String trouble;

    PmxcfsState(String trouble) {
        this.trouble = trouble;
    }

    /** The {@linkplain NodeStatus#trouble trouble} of an observer in this state. */
    public Optional<String> trouble() {
        return Optional.of(trouble).filter(text -> !text.isEmpty());
    }

    /** Whether the files of the mount can be read. */
    public boolean isReadable() {
        return this == WRITABLE || this == NO_QUORUM;
    }
}
