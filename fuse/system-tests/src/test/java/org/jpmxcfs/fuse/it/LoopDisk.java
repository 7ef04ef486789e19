package org.jpmxcfs.fuse.it;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.log.Prerequisites;

/** A file system of its own in a file, which can be filled, frozen, and lose its power. */
public final class LoopDisk implements AutoCloseable {
    private static final Path MKFS_DIRECTORY = Path.of("/usr/sbin");
    private static final int BLOCK_BYTES_MIN = 1 << 10; // of any file system

    /** Kinds that Proxmox nodes have their data on. */
    public enum Kind {
        EXT4("-q", "-F"),
        XFS("-q", "-f"),
        BTRFS("-q", "-f");

        private final String[] options;

        Kind(String... options) {
            this.options = options;
        }

        private String program() {
            return "mkfs." + name().toLowerCase(Locale.ROOT);
        }

        private void require() {
            Prerequisites.require(Files.isExecutable(MKFS_DIRECTORY.resolve(program())), program());
            // A mount that fails lets the kernel load the module, also from a container.
            String loadBtrfs =
                    "grep -qw btrfs /proc/filesystems || { mount -t btrfs none /mnt; grep -qw btrfs /proc/filesystems; }";
            Prerequisites.require(
                    this != BTRFS || CommandRun.of("sh", "-c", loadBtrfs).status() == 0,
                    "a kernel with btrfs");
            // It may name one that this container cannot see.
            Prerequisites.require(
                    CommandRun.of("sh", "-c", "test -b \"$(losetup --find)\"").status() == 0,
                    "loop devices");
        }
    }

    private final Kind kind;
    private final Path image;
    private final Path mount;
    private Process freezer; // of the last freeze

    private LoopDisk(Kind kind, Path image, Path mount) {
        this.kind = kind;
        this.image = image;
        this.mount = mount;
    }

    /**
     * Makes one of this many bytes and mounts it; where this cannot be done the test is skipped.
     */
    public static LoopDisk make(Kind kind, long bytes, Path image, Path mount) throws IOException {
        kind.require();
        Files.deleteIfExists(image); // who has the old one mounted somewhere keeps that
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(0);
            file.setLength(bytes);
        }
        // The variables let mkfs.xfs make one that is smaller than people should have.
        List<String> small = List.of("env", "TEST_DIR=1", "TEST_DEV=1", "QA_CHECK_FS=1");
        List<String> command = new ArrayList<>(small);
        command.add(MKFS_DIRECTORY.resolve(kind.program()).toString());
        command.addAll(List.of(kind.options));
        command.add(image.toString());
        CommandRun.of(CommandRun.LIMIT, command).requireSuccess();
        LoopDisk disk = new LoopDisk(kind, image, mount);
        disk.mount("loop");
        return disk;
    }

    /** Moves the files of a directory to a new file system, which is mounted in its place. */
    public static LoopDisk under(Path directory, Kind kind, long bytes) throws IOException {
        Path old =
                Files.move(directory, directory.resolveSibling(directory.getFileName() + ".old"));
        Path image = directory.resolveSibling(directory.getFileName() + ".img");
        LoopDisk disk = make(kind, bytes, image, Files.createDirectory(directory));
        CommandRun.of("cp", "-a", old + "/.", directory.toString()).requireSuccess();
        return disk;
    }

    /**
     * Lets all writes wait until {@link #thaw}, or the end of this process: one that writes to a
     * frozen disk cannot be killed.
     */
    public void freeze() {
        String script =
                "fsfreeze --freeze \"$0\" && echo && { read -r _; fsfreeze --unfreeze \"$0\"; }";
        // Without the variable and in a session of its own, it outlasts the clean-up of bench/run.
        ProcessBuilder command = new ProcessBuilder("setsid", "sh", "-c", script, mount.toString());
        command.environment().remove("TMPDIR");
        try {
            freezer = command.start();
            if (freezer.getInputStream().read() < 0) {
                throw new IOException(mount + " cannot be frozen");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void thaw() {
        try {
            freezer.getOutputStream().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        freezer.onExit().join();
    }

    public Path image() {
        return image;
    }

    /** Mounts it again through another file that serves the bytes of its {@link #image}. */
    public void remountFrom(Path served) {
        CommandRun.of("umount", mount.toString()).requireSuccess();
        String options = kind == Kind.EXT4 ? "loop,noinit_itable" : "loop";
        CommandRun.of("mount", "-o", options, served.toString(), mount.toString()).requireSuccess();
    }

    private void mount(String options) {
        CommandRun.of("mount", "-o", options, image.toString(), mount.toString()).requireSuccess();
    }

    /** From now on nothing reaches the disk, and what no sync has covered is lost. XFS only. */
    public void losePower() {
        CommandRun.of("xfs_io", "-x", "-c", "shutdown", mount.toString()).requireSuccess();
    }

    /**
     * After {@link #losePower}: has what had reached it. It is another disk to the kernel, since a
     * container that was started meanwhile keeps the dead one mounted.
     */
    public void regainPower() throws IOException {
        CommandRun.of("umount", mount.toString()).requireSuccess();
        Path copy = image.resolveSibling(image.getFileName() + ".copy");
        CommandRun.of("cp", "--sparse=always", image.toString(), copy.toString()).requireSuccess();
        Files.move(copy, image, StandardCopyOption.REPLACE_EXISTING);
        mount("loop,nouuid");
    }

    /** Moves the files of a directory, which is not in use, onto a new disk in its place. */
    public static LoopDisk replacing(Path directory, long bytes) throws IOException {
        Path files = Files.move(directory, Path.of(directory + ".before"));
        Files.createDirectory(directory);
        LoopDisk disk = make(Kind.EXT4, bytes, Path.of(directory + ".img"), directory);
        CommandRun.of("cp", "-a", files + "/.", directory.toString()).requireSuccess();
        return disk;
    }

    public Path resolve(String name) {
        return mount.resolve(name);
    }

    /** Keeps the present blocks of all files from being freed or overwritten. btrfs only. */
    void snapshot() {
        CommandRun.of("btrfs", "subvolume", "snapshot", "-r", mount + "", resolve("snapshot") + "")
                .requireSuccess();
    }

    /**
     * As {@link #fill}, and also takes what a sync frees. After the sync, each store into a mapped
     * page asks for space again.
     */
    void fillUp(String name) throws IOException {
        for (int round = 0; round < 3; round++) {
            fill(name);
            CommandRun.of("sync", "--file-system", mount.toString()).requireSuccess();
        }
    }

    /** Takes all the room that is left, in a file of this name. */
    public void fill(String name) throws IOException {
        Path ballast = mount.resolve(name);
        byte[] block = new byte[64 << 10];
        try (RandomAccessFile file = new RandomAccessFile(ballast.toFile(), "rw")) {
            file.seek(file.length());
            for (int size = block.length; size >= BLOCK_BYTES_MIN; size /= 4) {
                writeUntilFull(file, block, size);
            }
        }
    }

    private static void writeUntilFull(RandomAccessFile file, byte[] block, int size) {
        try {
            while (true) {
                file.write(block, 0, size);
            }
        } catch (IOException full) {
            return;
        }
    }

    @Override
    public void close() {
        CommandRun.of("umount", "--lazy", mount.toString());
    }
}
