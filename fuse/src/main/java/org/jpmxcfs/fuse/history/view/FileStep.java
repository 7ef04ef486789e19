package org.jpmxcfs.fuse.history.view;

import java.util.Optional;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;

/**
 * What one entry did to one path.
 *
 * @param source the path that it was renamed from
 * @param isUnchanged whether its content is known to be the same: only its time was set, or it was
 *     saved as it was
 */
record FileStep(
        String path, Version before, Version after, Optional<String> source, boolean isUnchanged) {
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
            return !isUnchanged;
        }
        return !before.objects().get().otherLines().equals(after.objects().get().otherLines());
    }
}
