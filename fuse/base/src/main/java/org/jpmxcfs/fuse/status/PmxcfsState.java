package org.jpmxcfs.fuse.status;

import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Optional;

/** What an observer finds of pmxcfs. Programs rely on the names in JSON. */
public enum PmxcfsState {
    @JsonProperty("writable")
    WRITABLE(""),
    /** It stands still, so the observer has all that it has. */
    @JsonProperty("no-quorum")
    NO_QUORUM(
            "pmxcfs has no quorum, so the changes of other nodes are not recorded; see 'pvecm status'"),
    /** It answers, with or without quorum, but a fault keeps the observer from following it. */
    @JsonProperty("ahead")
    @JsonEnumDefaultValue
    AHEAD(""),
    /** The directory is bare, or has the mount of a pmxcfs that was killed. */
    @JsonProperty("not-running")
    NOT_RUNNING("pmxcfs is not running; start it with 'systemctl start pve-cluster'"),
    @JsonProperty("hung")
    HUNG(
            "pmxcfs does not answer; if that lasts, check its disk and Corosync, and see 'journalctl -u pve-cluster'");

    private final String trouble;

    PmxcfsState(String trouble) {
        this.trouble = trouble;
    }

    /** The state of an observer of 1.0.0+20270105093205, which sends only these sentences. */
    static PmxcfsState ofTrouble(String trouble) {
        if (trouble.startsWith("pmxcfs has no quorum,")) {
            return NO_QUORUM;
        }
        if (trouble.startsWith("pmxcfs is not running;")) {
            return NOT_RUNNING;
        }
        if (trouble.startsWith("pmxcfs does not answer;")) {
            return HUNG;
        }
        return trouble.isEmpty() ? WRITABLE : AHEAD;
    }

    /** What is wrong with pmxcfs, and the remedy. */
    public Optional<String> trouble() {
        return Optional.of(trouble).filter(text -> !text.isEmpty());
    }

    /** Whether the files of the mount can be read. */
    public boolean isReadable() {
        return this != NOT_RUNNING && this != HUNG;
    }
}
