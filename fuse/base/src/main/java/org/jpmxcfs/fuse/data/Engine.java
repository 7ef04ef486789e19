package org.jpmxcfs.fuse.data;

import java.util.Locale;

/** What gives the changes of a node their order. */
public enum Engine {
    /** Chosen by the data directory, and by the {@code corosync.conf} of tree and machine. */
    AUTO,
    /** The groups of a Corosync cluster, which pmxcfs takes part in as well. */
    COROSYNC,
    /** Raft, over links of its own. Files and JSON have this name, options accept both. */
    NETTY,
    /** This node alone. */
    LOCAL;

    /** Its name in options. */
    public String word() {
        return this == NETTY ? "raft" : name().toLowerCase(Locale.ROOT);
    }

    /** Its name in messages. */
    public String title() {
        return word().substring(0, 1).toUpperCase(Locale.ROOT) + word().substring(1);
    }
}
