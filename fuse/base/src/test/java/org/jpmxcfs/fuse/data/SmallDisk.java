package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.log.util.DiskSpace;

/** A mounted file system that a test can fill. */
public record SmallDisk(Path path) implements AutoCloseable {
    public static SmallDisk tmpfs(Path parent, int mebibytes) throws IOException {
        return mount(
                parent,
                "mount -t tmpfs -o size=" + mebibytes + "m tmpfs disk",
                "the right to mount");
    }

    /** Has blocks of 1 KiB, and calls about 2 MiB free that nobody can write. */
    public static SmallDisk smallBlocks(Path parent) throws IOException {
        return mount(
                parent,
                "truncate -s 100M image && mkfs.ext4 -q -b 1024 -m 0 image && mount -o loop image disk",
                "mkfs.ext4 and loop devices");
    }

    /** About 80 MiB of it are for data. */
    public static SmallDisk btrfs(Path parent) throws IOException {
        return mount(
                parent,
                "truncate -s 160M image && mkfs.btrfs -q image && mount -o loop image disk",
                "mkfs.btrfs, a kernel with btrfs, and loop devices");
    }

    private static SmallDisk mount(Path parent, String script, String needs) throws IOException {
        SmallDisk disk = new SmallDisk(Files.createDirectory(parent.resolve("disk")));
        Prerequisites.require(disk.run(script) == 0, needs);
        return disk;
    }

    /** Takes all free space, as another program would, also the space that a sync frees. */
    public void fill() throws IOException {
        String script = "for round in 1 2 3; do cat /dev/zero >>disk/ballast; sync -f disk; done";
        assertEquals(0, run(script));
    }

    /** As {@link #fill}, and also takes the blocks that are too few for a large write. */
    public void fillToLastBlock() throws IOException {
        fill();
        assertEquals(0, run("dd if=/dev/zero of=disk/rest bs=512; sync -f disk"));
    }

    /** Takes the free space except for some bytes. */
    public void fillExcept(long bytes) throws IOException {
        assertEquals(0, run("sync -f disk"));
        long taken = DiskSpace.freeBytes(path) - bytes;
        assertEquals(0, run("head -c " + taken + " /dev/zero >>disk/ballast && sync -f disk"));
    }

    /** Gives back the space that {@link #fill} has taken. */
    public void free() throws IOException {
        Files.delete(path.resolve("ballast"));
    }

    /** As the kernel does after an error of the disk. */
    public void makeReadOnly() throws IOException {
        assertEquals(0, run("mount -o remount,ro disk"));
    }

    /** Keeps the present blocks of all files from being freed. btrfs only. */
    public void snapshot() throws IOException {
        assertEquals(0, run("btrfs subvolume snapshot -r disk disk/snapshot"));
    }

    private int run(String script) throws IOException {
        return new ProcessBuilder("sh", "-c", script)
                .directory(path.getParent().toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .onExit()
                .join()
                .exitValue();
    }

    @Override
    public void close() throws IOException {
        BaseDraft.create(new DataDirectory(path)).delete(); // replaces one that a node has left
        assertEquals(0, run("umount --lazy disk"));
    }
}
