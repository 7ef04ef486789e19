package org.jpmxcfs.log.util;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import org.jpmxcfs.log.DurableFiles;

/** The free space of a disk. */
public final class DiskSpace {
    private static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));

    /**
     * Ext4 withholds a fiftieth of a disk, up to this limit, even from root, but still reports that
     * space as free.
     */
    private static final long EXT4_OWN_BYTES_MAX = 16 << 20;

    private static final int EXT4_OWN_PART = 50;

    private static final Path MOUNTS = Path.of("/proc/self/mounts");
    private static final Set<String> COPY_ON_WRITE = Set.of("btrfs", "zfs");

    private DiskSpace() {}

    /**
     * How much this process can still write below a directory; 0 if that is unknown. For root, that
     * includes the blocks that ext4 reserves for it, which df(1) does not show as available.
     */
    public static long freeBytes(Path directory) {
        File disk = directory.toFile();
        long usable = disk.getUsableSpace();
        if (!IS_ROOT || !fileSystem(directory).startsWith("ext")) {
            return usable;
        }
        long own = Math.min(EXT4_OWN_BYTES_MAX, disk.getTotalSpace() / EXT4_OWN_PART);
        return Math.max(usable, disk.getFreeSpace() - own);
    }

    /**
     * Whether a directory's file system never overwrites in place. Then every write needs free
     * space, and a deletion frees space late, or not at all while a snapshot holds the file.
     */
    public static boolean isCopyOnWrite(Path directory) {
        return COPY_ON_WRITE.contains(fileSystem(directory));
    }

    /** Whether a directory may have a quota that the figures of free space do not show. */
    public static boolean hidesQuota(Path directory) {
        return fileSystem(directory).equals("btrfs");
    }

    /**
     * The type of a directory's file system; empty if unknown, as for the root of a chroot. The
     * JDK's {@code FileStore} is not used, because it reports the hidden file system when two are
     * mounted at the same point.
     */
    private static String fileSystem(Path directory) {
        try {
            String path = (directory.toRealPath() + "/").replace(" ", "\\040");
            String table = new String(Files.readAllBytes(MOUNTS), StandardCharsets.UTF_8);
            String nearest = "";
            String type = "";
            for (String line : table.split("\n", -1)) {
                String[] fields = line.split(" ", 4); // source, mount point, type, options
                if (fields.length < 4) {
                    continue;
                }
                String point = fields[1].equals("/") ? "/" : fields[1] + "/";
                if (path.startsWith(point) && point.length() >= nearest.length()) {
                    nearest = point;
                    type = fields[2];
                }
            }
            return type;
        } catch (IOException unknown) {
            return "";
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
