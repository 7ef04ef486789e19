package org.jpmxcfs.fuse.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import jnr.constants.platform.Errno;
import org.jpmxcfs.fuse.machine.libc.Libc;
import org.jpmxcfs.log.util.UserException;

/**
 * The right of this process to mount and unmount. Root makes the system calls itself; another user
 * needs the system's set-user-ID programs.
 */
public final class MountAccess {
    private static final Path DEVICE = Path.of("/dev/fuse");
    private static final String CONTAINER_OPTIONS =
            "(Docker: --device /dev/fuse --cap-add SYS_ADMIN --security-opt apparmor=unconfined)";

    private MountAccess() {}

    /** Refuses a machine on which this user can mount nowhere. */
    public static void require() throws UserException {
        if (!Files.isWritable(DEVICE)) {
            throw new UserException(DEVICE + ": cannot be opened; " + remedyForDevice());
        }
        if (!DaemonUser.CURRENT.isRoot() && ProgramRun.onPath("fusermount").isEmpty()) {
            throw new UserException(
                    "fusermount: not found, and a user other than root needs it to mount; run 'sudo apt-get install fuse3'");
        }
    }

    /** The remedy if {@code /dev/fuse} cannot be opened. */
    public static String remedyForDevice() {
        return Files.exists(DEVICE) && !DaemonUser.CURRENT.isRoot()
                ? "run it as root, or let all users open the device with 'sudo chmod 666 /dev/fuse'"
                : "load the kernel's module with 'modprobe fuse', or give the container this device "
                        + CONTAINER_OPTIONS;
    }

    /** The remedy if a mount is refused. */
    public static String remedyForRefusal() {
        String remedy =
                DaemonUser.CURRENT.isRoot()
                        ? "choose a directory that is not a mount point"
                        : "fusermount's line above has the reason; choose a directory that you own"
                                + " (on Ubuntu: below your home, /tmp, /mnt or /media), run it as root";
        return remedy + ", or give the container the right to mount " + CONTAINER_OPTIONS;
    }

    /** Unmounts, lazily even while the mount is in use. Returns null, or the error. */
    public static Errno unmount(Path mountPoint, boolean lazy) {
        Errno error = Libc.unmount(mountPoint.toString(), lazy);
        return error == Errno.EPERM && !DaemonUser.CURRENT.isRoot()
                ? unmountByProgram(mountPoint.toString(), lazy)
                : error;
    }

    /** umount(8) lets users end their own FUSE mounts. fusermount fails without /etc/mtab. */
    private static Errno unmountByProgram(String mountPoint, boolean lazy) {
        try {
            ProgramRun run =
                    ProgramRun.of(
                            lazy
                                    ? List.of("umount", "--lazy", "--", mountPoint)
                                    : List.of("umount", "--", mountPoint));
            if (run.status() == 0) {
                return null;
            }
            return run.text().endsWith("target is busy.") ? Errno.EBUSY : Errno.EPERM;
        } catch (IOException notRun) {
            return Errno.EPERM;
        }
    }
}
