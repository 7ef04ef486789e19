package org.jpmxcfs.log;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;

/**
 * What a test needs of the machine. If it is missing, the test is skipped. With {@code CI=true} the
 * test fails instead, unless it only lacks the user root.
 */
public final class Prerequisites {
    static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));
    static final String NEEDS_ROOT = "needs root";

    private static final int CAP_IPC_LOCK = 14;
    private static final int CAP_SYS_ADMIN = 21;

    private Prerequisites() {}

    /**
     * Ends the test unless something is there.
     *
     * @param what continues the sentence "The test needs"
     */
    public static void require(boolean isThere, String what) {
        if (!isThere) {
            endForLackOf(what);
        }
    }

    /** Skips or fails the test, as {@link #require} does. */
    public static void endForLackOf(String what) {
        if ("true".equals(System.getenv("CI"))) {
            Assertions.fail("needs " + what);
        }
        Assumptions.abort("needs " + what);
    }

    /** Requires a program, by its absolute path or its name in {@code PATH}. */
    public static void requireProgram(String program, String debianPackage) {
        require(
                Stream.of(System.getenv("PATH").split(":", -1))
                        .anyMatch(path -> Files.isExecutable(Path.of(path).resolve(program))),
                "the package " + debianPackage);
    }

    /** Requires a shared library. */
    public static void requireLibrary(String soname, String debianPackage) {
        require(
                Stream.of("/usr/lib", "/lib", "/usr/lib64", "/lib64")
                        .anyMatch(directory -> contains(Path.of(directory), soname)),
                "the package " + debianPackage);
    }

    /** Skips a system test for other users. A unit test needs {@link NeedsRoot}, for its tag. */
    public static void requireRoot() {
        Assumptions.assumeTrue(IS_ROOT, NEEDS_ROOT);
    }

    /** Requires the right to mount and to create namespaces. Most containers deny it to root. */
    public static void requireSysAdmin() {
        requireRoot();
        require((capabilities() >> CAP_SYS_ADMIN & 1) == 1, "the capability CAP_SYS_ADMIN");
    }

    /** Requires the right to lock memory. Most containers deny it to root. */
    public static void requireIpcLock() {
        requireRoot();
        require((capabilities() >> CAP_IPC_LOCK & 1) == 1, "the capability CAP_IPC_LOCK");
    }

    /** Requires all that a mount of FUSE needs. */
    public static void requireFuse() {
        requireRoot();
        require(Files.isWritable(Path.of("/dev/fuse")), "/dev/fuse");
        requireSysAdmin();
    }

    private static long capabilities() {
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/status"))) {
            String line = lines.filter(it -> it.startsWith("CapEff:")).findAny().orElseThrow();
            return Long.parseUnsignedLong(line.substring("CapEff:".length()).strip(), 16);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Looks one level down, too. A walk would fail at a directory that only root may read. */
    private static boolean contains(Path directory, String soname) {
        try (Stream<Path> below = Files.list(directory)) {
            return Stream.concat(Stream.of(directory), below)
                    .anyMatch(it -> Files.exists(it.resolve(soname)));
        } catch (IOException absent) {
            return false;
        }
    }
}
