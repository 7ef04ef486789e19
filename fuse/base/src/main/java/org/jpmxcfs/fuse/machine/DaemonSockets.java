package org.jpmxcfs.fuse.machine;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import org.jpmxcfs.log.util.Sha256;

/** Where daemons have their sockets. Each is named after the mount point of its tree. */
public final class DaemonSockets {
    private static final Path DIRECTORY = directoryIn(DaemonUser.ROOT.runDir());
    private static final Path SYSTEM_MOUNT = Path.of("/etc/pve");
    private static final int PATH_BYTES_MAX = 100; // the kernel allows 107
    private static final int HASH_DIGITS = 16;
    private static final Duration CONNECT_WITHIN = Duration.ofSeconds(1);

    private DaemonSockets() {}

    /**
     * The socket of a daemon: {@code etc-pve.socket} for {@code /etc/pve}. A slash becomes a
     * hyphen, and each byte but letters, digits, dots and underscores is written as {@code %XX}, so
     * that scripts can compute the name. One that is too long becomes a hash. A demo keeps its
     * sockets in its own directory.
     */
    public static Path of(Path mountPoint) {
        Optional<DemoDirectory> demo = DemoDirectory.ofMount(mountPoint);
        if (demo.isPresent()) {
            return demo.get().socket(mountPoint.getFileName().toString());
        }
        if (isOfRoot(mountPoint)) {
            return in(DIRECTORY, mountPoint);
        }
        // The daemon may have another environment, and a witness has no mount to ask.
        DaemonUser user = DaemonUser.CURRENT;
        return user.possibleRunDirs()
                .map(runDir -> in(directoryIn(runDir), mountPoint))
                .filter(user::owns)
                .findFirst()
                .orElseGet(() -> in(directoryIn(user.runDir()), mountPoint));
    }

    private static Path in(Path directory, Path mountPoint) {
        StringBuilder name = new StringBuilder();
        for (byte each : mountPoint.toString().substring(1).getBytes(StandardCharsets.UTF_8)) {
            if (each == '/') {
                name.append('-');
            } else if (each > 0
                    && (Character.isLetterOrDigit(each) || each == '.' || each == '_')) {
                name.append((char) each);
            } else {
                name.append('%').append(HexFormat.of().withUpperCase().toHexDigits(each));
            }
        }
        Path socket = directory.resolve(name + ".socket");
        return socket.toString().getBytes(StandardCharsets.UTF_8).length <= PATH_BYTES_MAX
                ? socket
                : directory.resolve("@" + hash(mountPoint) + ".socket");
    }

    private static Path directoryIn(Path runDir) {
        return runDir.resolve("jpmxcfs");
    }

    /** Root never looks at another user's sockets; a user may try those of root, and is refused. */
    private static boolean isOfRoot(Path mountPoint) {
        return DaemonUser.CURRENT.isRoot()
                || mountPoint.equals(SYSTEM_MOUNT)
                || MountPoints.userAt(mountPoint).equals(Optional.of(DaemonUser.ROOT.uid()));
    }

    private static String hash(Path mountPoint) {
        byte[] path = mountPoint.toString().getBytes(StandardCharsets.UTF_8);
        return HexFormat.of().formatHex(Sha256.of(path)).substring(0, HASH_DIGITS);
    }

    /** Whether a daemon runs for this mount point, and this user may ask it. */
    public static boolean hasDaemon(Path mountPoint) {
        return isServed(of(mountPoint));
    }

    /** Why no connection can be made: this user may not use the socket, or no daemon does. */
    public static IOException absenceAt(Path socket) {
        return Files.exists(socket) && !Files.isWritable(socket)
                ? new AccessDeniedException(socket.toString())
                : new NoSuchFileException(socket.toString());
    }

    /** Whether a process listens at a socket, whether or not it answers. */
    public static boolean isServed(Path socket) {
        try {
            LocalConnection.to(socket, CONNECT_WITHIN).close();
            return true;
        } catch (SocketTimeoutException hung) {
            return true;
        } catch (IOException absent) {
            return false;
        }
    }
}
