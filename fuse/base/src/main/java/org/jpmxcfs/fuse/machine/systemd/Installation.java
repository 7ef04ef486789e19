package org.jpmxcfs.fuse.machine.systemd;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.machine.libc.Libc;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.util.FileTree;

/**
 * The files of one version of jpmxcfs: the package, an unpacked tarball, or the copy that a unit
 * starts if it was installed from a clone or a tarball.
 *
 * @param program the path by which people and units start it
 */
public record Installation(Path program) {
    public static final Installation PACKAGE = new Installation(Path.of("/usr/bin/jpmxcfs"));

    private static final Path PACKAGE_DIRECTORY = Path.of("/usr/share/jpmxcfs");
    private static final String LAUNCHER = "bin/jpmxcfs";
    private static final String VERSION = "version";
    private static final List<String> PARTS =
            List.of("jpmxcfs.jar", "build-id", VERSION, "lib", "native");

    /** The installed version, and since when it is there. */
    public record Release(String version, Instant installTime) {}

    /** The copy in the system with this root directory. */
    static Installation copyIn(Path root) {
        return new Installation(root.resolve("usr/local/lib/jpmxcfs").resolve(LAUNCHER));
    }

    /** The installation to which a launcher belongs, given by its real path. */
    static Installation ofLauncher(Path launcher) {
        return launcher.startsWith(PACKAGE_DIRECTORY) ? PACKAGE : new Installation(launcher);
    }

    Path directory() {
        return equals(PACKAGE) ? PACKAGE_DIRECTORY : program.resolve("../..").normalize();
    }

    /** Whether both are the same, also if a link leads to one of them. */
    public boolean isSame(Installation other) {
        try {
            return Files.isSameFile(program, other.program);
        } catch (IOException absent) {
            return false;
        }
    }

    /** Empty if no version is installed here. */
    public Optional<Release> release() {
        Path file = directory().resolve(VERSION);
        try {
            // dpkg sets the modification time to that of the build.
            FileTime installed = (FileTime) Files.getAttribute(file, "unix:ctime");
            return Optional.of(new Release(Files.readString(file).strip(), installed.toInstant()));
        } catch (IOException absent) {
            return Optional.empty();
        }
    }

    /**
     * Replaces the files with those of an application, so that later builds of a checkout do not
     * change a running service. The link to this Java serves if the launcher finds no other one.
     */
    void copyFrom(Path application, Path launcher) throws IOException {
        Path directory = directory();
        if (Files.exists(program) && Files.isSameFile(application, directory)) {
            return;
        }
        Path fresh = directory.resolveSibling("jpmxcfs.new");
        FileTree.delete(fresh);
        Files.createDirectories(fresh.resolve("bin"));
        for (String part : PARTS) {
            FileTree.copy(application.resolve(part), fresh.resolve(part));
        }
        Files.copy(launcher, fresh.resolve(LAUNCHER), StandardCopyOption.COPY_ATTRIBUTES);
        try (DirectoryStream<Path> scripts =
                Files.newDirectoryStream(launcher.getParent(), "jpmxcfs-*.{pl,sh}")) {
            for (Path script : scripts) {
                Files.copy(script, fresh.resolve("bin").resolve(script.getFileName()));
            }
        }
        Files.createSymbolicLink(fresh.resolve("java"), Path.of(System.getProperty("java.home")));
        DurableFiles.syncAll(fresh);
        if (Libc.exchange(fresh, directory)) {
            FileTree.delete(fresh);
        } else {
            FileTree.delete(directory);
            DurableFiles.moveExisting(fresh, directory);
        }
    }
}
