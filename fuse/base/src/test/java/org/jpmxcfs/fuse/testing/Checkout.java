package org.jpmxcfs.fuse.testing;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;

/** The checkout that the tests run in, from the directory of any of its modules. */
public final class Checkout {
    /** Its directory {@code fuse}, with the launcher and the built program. */
    public static final Path FUSE =
            Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
                    .map(directory -> directory.resolve("fuse"))
                    .filter(fuse -> Files.exists(fuse.resolve("bin/jpmxcfs")))
                    .findFirst()
                    .orElseThrow();

    private Checkout() {}
}
