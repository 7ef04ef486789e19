package org.jpmxcfs.fuse.files;

import java.util.regex.Pattern;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.history.AtomicWrites;
import org.jpmxcfs.materializer.history.BackgroundPaths;

/**
 * Files that are never set to an earlier or prepared content as part of a larger change. Keys and
 * locks belong to their holders; an old state of HA, replication or addresses contradicts what runs
 * now; a guest whose configuration moves back to another node could be started twice.
 */
public final class ProtectedPaths {
    private static final Pattern GUESTS = path("nodes/[^/]+/(qemu-server|lxc|openvz)(/.*)?");

    /** Certificates, whose keys are secret, and configuration in which services keep state. */
    private static final Pattern OTHERS = path(".*\\.pem|replication\\.cfg");

    private ProtectedPaths() {}

    /** Whether a path is that of guests' configurations: a file, or a directory of them. */
    public static boolean isOfGuests(String path) {
        return GUESTS.matcher(AtomicWrites.targetOf(path)).matches();
    }

    /** Whether a path is that of a key, a lock or a state, or a directory of them. */
    public static boolean isKeyLockOrState(String path) {
        String target = AtomicWrites.targetOf(path);
        // Among the secrets are the locks, and the files of this program.
        return TreePaths.isSecret(target)
                || BackgroundPaths.isOfServices(target)
                || BackgroundPaths.isGenerated(target)
                || OTHERS.matcher(target).matches();
    }

    // Names may contain any byte, also a line feed.
    private static Pattern path(String form) {
        return Pattern.compile(form, Pattern.DOTALL);
    }
}
