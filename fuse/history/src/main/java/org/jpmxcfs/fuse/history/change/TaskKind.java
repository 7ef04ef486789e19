package org.jpmxcfs.fuse.history.change;

/** The tasks of Proxmox whose effect the changed settings alone do not show. */
public enum TaskKind {
    CLONE("qmclone", "vzclone"),
    RESTORE("qmrestore", "vzrestore"),
    ROLLBACK("qmrollback", "vzrollback"),
    MOVE_DISK("qmmove", "move_volume");

    private final String ofVm;
    private final String ofContainer;

    TaskKind(String ofVm, String ofContainer) {
        this.ofVm = ofVm;
        this.ofContainer = ofContainer;
    }

    boolean hasType(String type) {
        return type.equals(ofVm) || type.equals(ofContainer);
    }
}
