package org.jpmxcfs.fuse.history.undo.reversal;

/** Proxmox's API has no safe way to a content. The reason names no object and no value. */
public final class NoRequestException extends Exception {
    private static final long serialVersionUID = 1L;

    public NoRequestException(String reason) {
        super(reason);
    }
}
