package org.jpmxcfs.fuse.machine.systemd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.fuse.machine.ProgramRun;
import org.jpmxcfs.log.util.FileTree;

/**
 * The directory below the service's mount. It is protected while nothing is mounted, because the
 * next mount would hide files that are written there.
 */
public final class BareDirectory {
    private final Path directory;

    public BareDirectory(Path root) {
        directory = root.resolve("etc/pve");
    }

    /**
     * Creates the directory if it is missing, and makes it immutable. Returns false if the file
     * system cannot do that, if a start has to move files away, or if something is mounted.
     */
    public boolean protect() throws IOException {
        if (MountPoints.isMounted(directory)) {
            return false;
        }
        Files.createDirectories(directory);
        return FileTree.isEmpty(directory) && chattr("+i");
    }

    /** Makes the directory writable again. */
    public void release() throws IOException {
        if (Files.isDirectory(directory) && !MountPoints.isMounted(directory)) {
            chattr("-i");
        }
    }

    private boolean chattr(String change) {
        try {
            return ProgramRun.of(List.of("chattr", change, directory.toString())).status() == 0;
        } catch (IOException missing) {
            return false; // the service works without
        }
    }
}
