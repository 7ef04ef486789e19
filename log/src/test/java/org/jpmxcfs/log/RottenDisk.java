package org.jpmxcfs.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.Random;

/**
 * A btrfs on which any block of any file can become unreadable. One block fails its checksum on the
 * device, and files get it by a reflink.
 */
public final class RottenDisk implements AutoCloseable {
    public static final int BLOCK_BYTES = 4 << 10;

    private static final String MOUNT = "mount -o loop,max_inline=0,nodiscard image disk";

    private final Path parent;

    private RottenDisk(Path parent) {
        this.parent = parent;
    }

    /** Mounts one below a directory; where that cannot be done, the test is skipped. */
    public static RottenDisk in(Path parent) throws IOException {
        Prerequisites.requireSysAdmin();
        RottenDisk disk = new RottenDisk(parent);
        Files.createDirectory(disk.path());
        Prerequisites.require(
                disk.run("xfs_io -V && truncate -s 1G image && mkfs.btrfs -q image && " + MOUNT)
                        == 0,
                "xfs_io, mkfs.btrfs, a kernel with btrfs, and loop devices");
        byte[] block = new byte[BLOCK_BYTES];
        new Random(1).nextBytes(block);
        Files.write(disk.rotten(), block);
        // An unmount would write nothing while another mount namespace has a copy of the mount.
        assertEquals(0, disk.run("xfs_io -c fsync -c 'fadvise -d 0 4k' disk/rotten"));
        disk.flipBitOf(block);
        assertThrows(IOException.class, () -> Files.readAllBytes(disk.rotten()));
        return disk;
    }

    public Path path() {
        return parent.resolve("disk");
    }

    private Path rotten() {
        return path().resolve("rotten");
    }

    private void flipBitOf(byte[] block) throws IOException {
        try (RandomAccessFile image =
                new RandomAccessFile(parent.resolve("image").toFile(), "rw")) {
            byte[] found = new byte[BLOCK_BYTES];
            do {
                image.readFully(found);
            } while (!Arrays.equals(found, block));
            image.seek(image.getFilePointer() - BLOCK_BYTES);
            image.write(block[0] ^ 1);
        }
    }

    /**
     * Makes the block with a byte unreadable. The file keeps its time; its last block is filled.
     */
    public void rot(Path file, long offset) throws IOException {
        FileTime time = Files.getLastModifiedTime(file);
        long start = offset - offset % BLOCK_BYTES;
        assertEquals(
                0,
                run(
                        "xfs_io -c 'reflink %s 0 %d %d' '%s'"
                                .formatted(rotten(), start, BLOCK_BYTES, file)));
        Files.setLastModifiedTime(file, time);
    }

    private int run(String script) throws IOException {
        return new ProcessBuilder("sh", "-c", script)
                .directory(parent.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .onExit()
                .join()
                .exitValue();
    }

    @Override
    public void close() throws IOException {
        assertEquals(0, run("umount --lazy disk"));
    }
}
