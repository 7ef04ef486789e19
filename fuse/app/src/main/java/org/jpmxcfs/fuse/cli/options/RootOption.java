package org.jpmxcfs.fuse.cli.options;

import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The root directory of the system that a command changes, for tests and the package's scripts. */
public final class RootOption {
    @Option(names = "--root", paramLabel = "DIR", defaultValue = "/", hidden = true)
    private Path path;

    public Path path() {
        return path;
    }
}
