package org.jpmxcfs.fuse.it;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.fuse.testing.CommandRun;

/** Makes {@code newer.deb}, the package with a higher version, in a shared directory. */
final class NewerPackage {
    static final String VERSION = "2.0.0";

    private NewerPackage() {}

    /** Its installation keeps the archives of loaded classes, which take long to make. */
    static void ofTheSameBuild(Path shared) throws IOException {
        pack(unpack(shared), shared);
    }

    /** Its installation has to make the archives of loaded classes. */
    static void ofAnotherBuild(Path shared) throws IOException {
        Path unpacked = unpack(shared);
        Files.writeString(unpacked.resolve("usr/share/jpmxcfs/build-id"), VERSION + '\n');
        pack(unpacked, shared);
    }

    private static Path unpack(Path shared) throws IOException {
        Path unpacked = shared.resolveSibling("newer");
        CommandRun.of("dpkg-deb", "--raw-extract", BootedSystem.PACKAGE + "", unpacked + "")
                .requireSuccess();
        Files.writeString(unpacked.resolve("usr/share/jpmxcfs/version"), VERSION + '\n');
        Path control = unpacked.resolve("DEBIAN/control");
        String text = Files.readString(control);
        Files.writeString(control, text.replaceFirst("(?m)^Version: .*", "Version: " + VERSION));
        return unpacked;
    }

    private static void pack(Path unpacked, Path shared) {
        String newer = shared.resolve("newer.deb").toString();
        CommandRun.of("dpkg-deb", "--root-owner-group", "-Znone", "-b", unpacked + "", newer)
                .requireSuccess();
    }
}
