package org.jpmxcfs.fuse.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * The user whose daemons this process starts and looks for. A daemon's files and socket belong to
 * that user. Only root's daemon can be the machine's own.
 */
public record DaemonUser(int uid, int gid) {
    public static final DaemonUser ROOT = new DaemonUser(0, 0);

    /** The user of this process. */
    public static final DaemonUser CURRENT = ofThisProcess();

    /** The C library would know it too, but takes a tenth of a second to load. */
    private static DaemonUser ofThisProcess() {
        Path process = Path.of("/proc/self");
        try {
            return new DaemonUser(
                    (int) Files.getAttribute(process, "unix:uid"),
                    (int) Files.getAttribute(process, "unix:gid"));
        } catch (IOException withoutProc) {
            return ROOT;
        }
    }

    /** The id of the owner of a file, or of a link itself; empty if it cannot be read. */
    public static OptionalInt ownerOf(Path file) {
        try {
            return OptionalInt.of(
                    (int) Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS));
        } catch (IOException missing) {
            return OptionalInt.empty();
        }
    }

    public boolean isRoot() {
        return uid == ROOT.uid;
    }

    public boolean owns(Path file) {
        return ownerOf(file).equals(OptionalInt.of(uid));
    }

    /** Whether a process runs as this user. */
    public boolean runs(ProcessHandle process) {
        return owns(Path.of("/proc", Long.toString(process.pid())));
    }

    /** The parent of the directory {@code jpmxcfs} for sockets and other files of one boot. */
    public Path runDir() {
        if (isRoot()) {
            return Path.of("/run");
        }
        // After su(1), the variable can still name the directory of another user.
        return directoryIn("XDG_RUNTIME_DIR")
                .filter(this::owns)
                .orElseGet(() -> stateDir().resolve("run"));
    }

    /** An ordinary user's {@link #runDir} here, in a login session, and outside one, as in cron. */
    Stream<Path> possibleRunDirs() {
        return Stream.of(runDir(), Path.of("/run/user/" + uid), stateDir().resolve("run"));
    }

    /** The directory of files that outlast a boot. The launcher has the same rule for crashes. */
    public Path stateDir() {
        if (isRoot()) {
            return Path.of("/var/lib/jpmxcfs");
        }
        return directoryIn("XDG_STATE_HOME")
                .orElse(home().resolve(".local/state"))
                .resolve("jpmxcfs");
    }

    /** The home directory of this process's user. */
    public static Path home() {
        return directoryIn("HOME").orElse(Path.of(System.getProperty("user.home")));
    }

    private static Optional<Path> directoryIn(String variable) {
        return Optional.ofNullable(System.getenv(variable))
                .map(Path::of)
                .filter(Path::isAbsolute)
                .map(Path::normalize);
    }
}
