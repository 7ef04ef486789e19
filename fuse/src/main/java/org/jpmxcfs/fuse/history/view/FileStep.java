package org.jpmxcfs.fuse.history.view;

import java.util.Optional;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;

/**
 * What one entry did to one path.
 *
 * @param source the path that it was renamed from
 * @param isTouch whether only its time was set
 */
record FileStep(
        String path, Version before, Version after, Optional<String> source, boolean isTouch) {
    /** A path at one moment. Its objects are empty if it is only lines, or cannot be read. */
    record Version(PathState state, Optional<ObjectFile> objects) {}

    /** Whether it is a file of Proxmox, and one of its versions cannot be read as such. */
    boolean isOpaque() {
        return ObjectFile.hasObjects(path)
                && (before.objects().isEmpty() || after.objects().isEmpty());
    }

    /** Whether something changed that is no setting. */
    boolean hasOtherLines() {
        if (before.objects().isEmpty() || after.objects().isEmpty()) {
            return !isTouch;
        }
        return !before.objects().get().otherLines().equals(after.objects().get().otherLines());
    }
}
