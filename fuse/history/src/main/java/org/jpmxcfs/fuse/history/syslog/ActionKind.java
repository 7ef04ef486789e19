package org.jpmxcfs.fuse.history.syslog;

import java.util.Locale;

/** What the log server gets from the cluster log on request, besides changes. */
public enum ActionKind {
    TASKS,
    LOGINS;

    /** The word in the option {@code --audit}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
