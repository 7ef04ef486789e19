package org.jpmxcfs.fuse.history;

import java.io.IOException;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Asks the view whether an id still stands for the same guest. Ids are used again, and so are the
 * names of disks: an old configuration would name the new guest's data.
 */
@FunctionalInterface
public interface GuestLives {
    /** Whether the guest that has an id now had it after an entry. */
    boolean isSame(long id, long index) throws IOException;

    /** The refusal to give the present guest what another one had after an entry. */
    static RefusedException anotherGuest(GuestPath past, GuestPath present, long index) {
        return new RefusedException(
                "%s is another guest now, which was given the same id"
                        .formatted(ObjectFile.keyOf(present)),
                "'jpmxcfs restore %s --at=%d --into=DIR' saves the old configuration elsewhere"
                        .formatted(past, index));
    }
}
