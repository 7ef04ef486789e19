package org.jpmxcfs.fuse.history.change;

import java.util.Locale;

/** Why a change deserves an auditor's attention. {@link MarkRules} decides which ones apply. */
public enum ChangeMark {
    /** Somebody has more rights: by a role, a group, a privilege, or the end of NoAccess. */
    GRANT,
    /** Data or rights are gone, as with a guest, a disk, a snapshot, a storage or a user. */
    REMOVAL,
    /** A protection was turned off or weakened, such as a firewall or a backup job. */
    PROTECTION,
    /** A password, token, key or second factor was added, changed or removed. */
    SECRET;

    /** The word in JSON, syslog and the option {@code --alert}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
