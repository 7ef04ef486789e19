package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.proxmox.objects.SdnAccess;
import org.jpmxcfs.fuse.proxmox.objects.SdnObjects;

/**
 * Moves the {@linkplain SdnAccess entries of VNets} in past versions of {@code user.cfg} to the
 * zones that the VNets have in a draft. An undo of a permission then finds it after an apply has
 * moved it, and the move itself is nothing to revert.
 */
record SdnVersions(ChangeUndo.Context context, Draft draft) {

    /** The version of a file before its change, with the zones of the draft. */
    Optional<byte[]> before(ChangedFile file, Optional<byte[]> content) throws IOException {
        return moved(file, content, file.indexBefore());
    }

    /** The version after the change. An apply writes its own file after {@code user.cfg}. */
    Optional<byte[]> after(Change change, ChangedFile file, Optional<byte[]> content)
            throws IOException {
        return moved(file, content, change.head().number());
    }

    private Optional<byte[]> moved(ChangedFile file, Optional<byte[]> content, long index)
            throws IOException {
        return context.target().movesSdnAccess()
                        && file.objects().stream().anyMatch(SdnAccess::isTouchedBy)
                ? SdnAccess.moved(content, appliedAt(index), SdnObjects.of(draft::content))
                : content;
    }

    /** The objects that were applied as of an entry. */
    SdnObjects appliedAt(long index) throws IOException {
        List<Change> next = new ArrayList<>();
        context.view()
                .forEach(
                        ChangeQuery.includingQuiet(
                                new Subject.OfPath(SdnObjects.APPLIED),
                                ChangeFilter.after(index, SdnObjects.APPLIED::equals)),
                        change -> !next.add(change));
        if (next.isEmpty()) {
            return SdnObjects.applied(draft.present(SdnObjects.APPLIED));
        }
        context.versions().load(next);
        return SdnObjects.applied(context.versions().before(next.getFirst().files().getFirst()));
    }
}
