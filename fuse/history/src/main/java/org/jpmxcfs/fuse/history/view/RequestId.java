package org.jpmxcfs.fuse.history.view;

import org.jpmxcfs.fuse.history.change.UndoNote;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.materializer.history.LateAuthor;

/**
 * Tells the requests of one process apart, without their values.
 *
 * @param code as stored: positive for the hash of a text or the inode of a note, negative for a
 *     logged request
 */
record RequestId(long code) {
    static final RequestId NONE = new RequestId(0);

    /** Hashes only the part of the request that other nodes are told. */
    static RequestId of(Author by) {
        String told = Disclosure.HARMLESS.ofRequest(by.apiRequest());
        return new RequestId(Integer.toUnsignedLong(told.hashCode()));
    }

    /**
     * The access log has no parameters, so its requests often have equal texts. But each has a late
     * author of its own.
     */
    static RequestId of(LateAuthor late) {
        return late.source() == LateAuthor.Source.ACCESS_LOG
                ? new RequestId(-late.firstIndex())
                : of(late.by());
    }

    /** The requests of an undo in the tab have several processes, but one note. */
    static RequestId of(UndoNote.Claim claim) {
        return claim.tabNote().isPresent()
                ? new RequestId(claim.tabNote().getAsLong())
                : of(claim.entry().by());
    }

    /** Whether it stands for exactly one request in pveproxy's access log. */
    boolean isLogged() {
        return code < 0;
    }
}
