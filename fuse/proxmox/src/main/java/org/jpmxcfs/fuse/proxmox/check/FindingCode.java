package org.jpmxcfs.fuse.proxmox.check;

/** The kinds of findings. Programs rely on their codes, which the manual lists. */
public enum FindingCode {
    UNREADABLE_FILE("unreadable-file", Weight.DROPPED),
    BYTE_ORDER_MARK("byte-order-mark", Weight.DROPPED),
    WINDOWS_LINE_ENDS("windows-line-ends", Weight.DROPPED),
    MISSING_EMPTY_LINE("missing-empty-line", Weight.DROPPED),
    IGNORED_LINE("ignored-line", Weight.DROPPED),
    IGNORED_FIREWALL_LINE("ignored-firewall-line", Weight.DROPPED),
    INVALID_VALUE("invalid-value", Weight.DROPPED),
    DEFINED_TWICE("defined-twice", Weight.DROPPED),
    EMPTY_GUEST("empty-guest", Weight.WRONG),
    DANGLING_REFERENCE("dangling-reference", Weight.WRONG),
    STORAGE_NOT_ON_NODE("storage-not-on-node", Weight.WRONG),
    STORAGE_WITHOUT_DISKS("storage-without-disks", Weight.WRONG),
    STORAGE_WITHOUT_BACKUPS("storage-without-backups", Weight.WRONG),
    CONFLICTING_SETTINGS("conflicting-settings", Weight.WRONG),
    SUBNET_NOT_IN_IPAM("subnet-not-in-ipam", Weight.WRONG),
    DUPLICATE_DISK("duplicate-disk", Weight.WRONG),
    DUPLICATE_MAC("duplicate-mac", Weight.WRONG),
    DUPLICATE_UUID("duplicate-uuid", Weight.WRONG),
    DUPLICATE_UID("duplicate-uid", Weight.WRONG),
    HA_LOCAL_DISK("ha-local-disk", Weight.WRONG),
    HA_LOCAL_DEVICE("ha-local-device", Weight.WRONG),
    COROSYNC_CONF("corosync-conf", Weight.WRONG),
    NODE_NOT_MEMBER("node-not-member", Weight.WRONG),
    GUESTS_OF_OTHER_NODE("guests-of-other-node", Weight.WRONG),
    WITNESS_IS_GUEST("witness-is-guest", Weight.WRONG),
    MEMBER_WITHOUT_DIRECTORY("member-without-directory", Weight.HINT),
    PERMISSION_WITHOUT_GUEST("permission-without-guest", Weight.HINT),
    OUTDATED_FIREWALL_LINE("outdated-firewall-line", Weight.HINT),
    TOKEN_VIOLATES_POLICY("token-violates-policy", Weight.HINT),
    NO_BACKUP("no-backup", Weight.HINT),
    NOT_CHECKED("not-checked", Weight.HINT);

    /** How bad a finding is. */
    public enum Weight {
        /** Proxmox ignores a part of the file. */
        DROPPED,
        WRONG,
        /** It may be intended. */
        HINT
    }

    private final String code;
    private final Weight weight;

    FindingCode(String code, Weight weight) {
        this.code = code;
        this.weight = weight;
    }

    public String code() {
        return code;
    }

    public Weight weight() {
        return weight;
    }
}
