package org.jpmxcfs.fuse.machine;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jpmxcfs.log.chronicle.SystemError;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.log.util.UserException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks, creates and clears mount points, and detaches mounts. */
public final class MountPoints {
    /** Name of the hidden file in each mount that holds the daemon's status. */
    public static final String STATUS_FILE = ".jpmxcfs";

    /** Name of the hidden file that holds the findings of {@code check}. */
    public static final String CHECK_FILE = ".jpmxcfs-check";

    private static final Logger LOG = LoggerFactory.getLogger(MountPoints.class);
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(5);

    private MountPoints() {}

    /** Detaches the mount of a daemon that died, and requires a place for the next one. */
    public static void clear(Path mountPoint, Function<Path, String> stopCommand)
            throws UserException {
        if (isLeftBehind(mountPoint, stopCommand)) {
            detach(mountPoint);
        }
        requireDirectory(mountPoint);
    }

    /**
     * Whether the mount of a daemon that died is still here; one that answers is refused.
     *
     * @param stopCommand gives the remedy for that refusal
     */
    public static boolean isLeftBehind(Path mountPoint, Function<Path, String> stopCommand)
            throws UserException {
        if (!isMounted(mountPoint)) {
            return false;
        }
        if (isAnswering(mountPoint)) {
            throw new UserException(mountPoint + ": " + describeOccupant(mountPoint, stopCommand));
        }
        return true;
    }

    private static String describeOccupant(Path mountPoint, Function<Path, String> stopCommand) {
        if (Files.exists(mountPoint.resolve(STATUS_FILE))) {
            return "jpmxcfs is mounted here already; mount elsewhere, or first stop it with "
                    + stopCommand.apply(mountPoint);
        }
        return isPmxcfsAt(mountPoint)
                ? "pmxcfs serves this node; record its changes with 'jpmxcfs observe --install', which also takes options such as --web, or replace it with 'jpmxcfs service install'"
                : "something else is mounted here already; stop its daemon, or mount elsewhere";
    }

    /** Whether pmxcfs answers here: its mount has the same special files, but for our status. */
    public static boolean isPmxcfsAt(Path point) {
        return Files.exists(point.resolve(".version"))
                && Files.notExists(point.resolve(STATUS_FILE));
    }

    /** Requires that a mount point is a directory, or can be created. */
    public static void requireDirectory(Path mountPoint) throws UserException {
        if (!Files.isDirectory(mountPoint)
                && (Files.exists(mountPoint, LinkOption.NOFOLLOW_LINKS)
                        || !Files.isDirectory(mountPoint.toAbsolutePath().getParent()))) {
            throw new UserException(
                    "%s: mount point is not a directory; create it with 'mkdir -p %s'"
                            .formatted(mountPoint, ShellWord.of(mountPoint)));
        }
    }

    /** Creates a mount point if it is missing. Returns whether it did. */
    public static boolean makeIfMissing(Path mountPoint) throws UserException {
        if (Files.isDirectory(mountPoint)) {
            return false;
        }
        try {
            Files.createDirectory(mountPoint);
            return true;
        } catch (AccessDeniedException e) {
            throw new UserException(
                    mountPoint
                            + ": this user may not create the mount point; name one in a directory that you own, such as ~/pve",
                    e);
        } catch (IOException e) {
            throw new UserException(
                    mountPoint + ": mount point cannot be created (" + e + "); create it by hand",
                    e);
        }
    }

    /** Removes a directory that {@link #makeIfMissing} has created. */
    public static void remove(Path mountPoint) {
        try {
            Files.deleteIfExists(mountPoint);
        } catch (IOException e) {
            LOG.warn(
                    "{}: cannot remove the mount point directory that jpmxcfs had created: {}",
                    mountPoint,
                    e.toString());
        }
    }

    /** Detaches the mount at once, even while it is in use. Returns whether there was one. */
    public static boolean detach(Path mountPoint) {
        return MountAccess.unmount(mountPoint, true) == null;
    }

    /**
     * A mount that this process has made. Other mounts at the same path, below or above it, are not
     * touched.
     *
     * @param path without links
     * @param id of the mount in the kernel; empty without /proc
     */
    public record OwnMount(Path path, Optional<String> id) {
        public static OwnMount at(Path path) {
            return new OwnMount(path, idAt(path));
        }

        public boolean isThere() {
            return idAt(path).equals(id);
        }

        /**
         * Detaches it at once, if it is still there.
         *
         * @param isOver whether the kernel sends no more requests. If it was unmounted, the next
         *     mount may have its id already, and answers
         */
        public void detach(boolean isOver) {
            if (isThere() && !(isOver && isOther())) {
                MountPoints.detach(path);
            }
        }

        private boolean isOther() {
            try {
                return isAnswering(path);
            } catch (UserException late) {
                return true;
            }
        }

        private static Optional<String> idAt(Path path) {
            return MountTable.read().at(path).map(MountTable.Mounted::id);
        }
    }

    /** A mount point without links. Call it before the mount, which would have to answer. */
    public static Path resolved(Path mountPoint) {
        try {
            return mountPoint.toRealPath();
        } catch (IOException unreadable) {
            return mountPoint;
        }
    }

    /** Whether a FUSE file system is mounted exactly here, whether or not it answers. */
    public static boolean isMounted(Path mountPoint) {
        return MountTable.read().at(mountPoint).filter(MountTable.Mounted::isFuse).isPresent();
    }

    /**
     * Checks that a path is not on a file system that should be mounted and is not: it would be
     * written to the disk below. The table {@code fstab} may be missing.
     */
    public static void requireMounted(Path path, Path fstab) throws IOException {
        if (!Files.exists(fstab)) {
            return;
        }
        List<ExpectedMount> mounts = new ArrayList<>();
        for (String line : Files.readAllLines(fstab, StandardCharsets.ISO_8859_1)) {
            MountTable.pointOf(line)
                    .ifPresent(
                            point -> mounts.add(new ExpectedMount(point, point, "mount " + point)));
        }
        requireMounted(path, mounts);
    }

    /**
     * A file system that should be mounted.
     *
     * @param directory whose files belong on it
     * @param point its mount point, mostly the same directory
     */
    public record ExpectedMount(Path directory, Path point, String command) {}

    /** Checks that a path is not in a directory whose file system is not mounted. */
    public static void requireMounted(Path path, List<ExpectedMount> mounts) throws IOException {
        MountTable present = MountTable.read();
        Path target = withoutLinks(path);
        for (ExpectedMount mount : mounts) {
            // Others are not touched: a share whose server is off would not answer.
            boolean isOnIt =
                    path.startsWith(mount.directory()) || target.startsWith(mount.directory());
            if (isOnIt && present.at(withoutLinks(mount.point())).isEmpty()) {
                throw new UserException(
                        "%s is on the file system of %s, which is not mounted: run '%s'"
                                .formatted(path, mount.point(), mount.command()));
            }
        }
    }

    /** An absolute path without links, whose last parts may be missing. */
    public static Path withoutLinks(Path path) throws IOException {
        Path existing = path;
        while (!Files.exists(existing)) {
            existing = existing.getParent();
        }
        return existing.toRealPath().resolve(existing.relativize(path));
    }

    /** Whether a mount of this program or of pmxcfs is here, whether or not it answers. */
    public static boolean isOurs(Path mountPoint) {
        return MountTable.read().at(mountPoint).filter(MountTable.Mounted::isOurs).isPresent();
    }

    /** The mount points of root's and this user's daemons, whether or not they answer. */
    public static List<Path> ours() throws IOException {
        return MountTable.load().ours(DaemonUser.CURRENT);
    }

    /** The id of the user who has made the FUSE mount that is here; empty without one. */
    public static Optional<Integer> userAt(Path mountPoint) {
        return MountTable.read()
                .at(mountPoint)
                .filter(MountTable.Mounted::isFuse)
                .map(MountTable.Mounted::uid);
    }

    /** The mount of this program that a path lies in, if there is one. */
    public static Optional<Path> holding(Path path) {
        return above(path.toAbsolutePath().normalize())
                .filter(mount -> Files.exists(mount.resolve(STATUS_FILE)));
    }

    /** The nearest mount point of FUSE that an absolute path is in or at, without asking it. */
    public static Optional<Path> above(Path path) {
        MountTable table = MountTable.read();
        for (Path at = path; at != null && at.getNameCount() > 0; at = at.getParent()) {
            if (table.at(at).filter(MountTable.Mounted::isFuse).isPresent()) {
                return Optional.of(at);
            }
        }
        return Optional.empty();
    }

    /** Checks that the data directory is not inside a mount that is served from it. */
    public static void requireOutside(Path data, Path mountPoint) throws UserException {
        Path mount = data.startsWith(mountPoint) ? mountPoint : holding(data).orElse(null);
        if (mount != null) {
            throw new UserException(
                    "%s: the data directory cannot be inside the mount %s; name another with --data-dir"
                            .formatted(data, mount));
        }
    }

    /**
     * Whether the daemon of a mount answers; false if it has died. It is asked for the free space,
     * which the kernel never answers from its cache. One that stays silent is refused.
     */
    private static boolean isAnswering(Path mountPoint) throws UserException {
        try {
            DaemonWait.call(
                    DaemonSockets.of(mountPoint),
                    ANSWER_WITHIN,
                    () -> Files.getFileStore(mountPoint).getUsableSpace());
            return true;
        } catch (DaemonWait.SlowException slow) {
            throw new UserException(mountPoint + ": the existing mount " + slow.getMessage(), slow);
        } catch (InterruptedIOException noAnswer) {
            throw new UserException(
                    "%s: the existing mount does not answer; stop its daemon, then unmount it with 'jpmxcfs umount --lazy %s'"
                            .formatted(mountPoint, ShellWord.of(mountPoint)),
                    noAnswer);
        } catch (IOException refused) {
            return !isDisconnection(refused);
        }
    }

    /** Whether the daemon of a mount has died; false if it answers, or may yet do so. */
    public static boolean isDead(Path mountPoint) {
        try {
            return !isAnswering(mountPoint);
        } catch (UserException late) {
            return false;
        }
    }

    /** Whether this error means that the mount's daemon has died, also during the request. */
    public static boolean isDisconnection(Throwable refused) {
        return SystemError.ENOTCONN.isReasonOf(refused)
                || SystemError.ECONNABORTED.isReasonOf(refused);
    }

    /** Checks that a mount would hide no files; a missing directory has none. */
    public static void requireEmpty(Path mountPoint) throws UserException {
        boolean isEmpty;
        try {
            isEmpty = FileTree.isEmpty(mountPoint);
        } catch (IOException e) {
            throw new UserException(mountPoint + ": mount point cannot be read: " + e, e);
        }
        if (!isEmpty) {
            throw new UserException(
                    mountPoint
                            + ": mount point is not empty; its files would be hidden: move them away, mount elsewhere, or let 'jpmxcfs mount --move-stray' keep them in the data directory");
        }
    }
}
