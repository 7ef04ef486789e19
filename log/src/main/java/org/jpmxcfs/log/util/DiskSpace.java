package org.jpmxcfs.log.util;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jpmxcfs.log.DurableFiles;

/** The free space of a disk. */
public final class DiskSpace {
    private static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));

    // Ext4 keeps a fiftieth of a disk, but no more than this, even from root, and calls it free.
    private static final long EXT4_OWN_BYTES_MAX = 16 << 20;
    private static final int EXT4_OWN_PART = 50;

    private DiskSpace() {}

    /**
     * How much this process can still write below a directory; 0 if that is unknown. For root, that
     * includes the blocks that ext4 reserves for it, which df(1) does not show as available.
     */
    public static long freeBytes(Path directory) {
        try {
            FileStore disk = Files.getFileStore(directory);
            long usable = disk.getUsableSpace();
            if (!IS_ROOT || !disk.type().startsWith("ext")) {
                return usable;
            }
            long own = Math.min(EXT4_OWN_BYTES_MAX, disk.getTotalSpace() / EXT4_OWN_PART);
            return Math.max(usable, disk.getUnallocatedSpace() - own);
        } catch (IOException notListed) { // the table of mounts lacks the root of a chroot
            return directory.toFile().getUsableSpace();
        }
    }

    /**
     * Deletes a file if it exists, and frees its space even if another process has it open. That
     * process then reads an empty file, so it must not have it mapped. A file with a second name,
     * as in a backup made of hard links, keeps its content.
     */
    public static void reclaim(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            boolean isOnlyName =
                    (int) Files.getAttribute(file, "unix:nlink") == 1
                            && !Files.isSymbolicLink(file);
            Files.delete(file);
            if (isOnlyName) {
                // Otherwise a power failure could bring the name back with an empty file.
                DurableFiles.sync(file.toAbsolutePath().getParent());
                channel.truncate(0);
            }
        } catch (NoSuchFileException missing) {
            // There is nothing to free.
        }
    }
}
